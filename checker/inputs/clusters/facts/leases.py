"""Finds the workloads that may write Leases. They probably elect a leader, which exits without the API server.

Source: client-go's tools/leaderelection updates a Lease; https://kubernetes.io/docs/reference/access-authn-authz/rbac/
"""

from collections.abc import Collection, Iterator, Sequence

from clusterproof.limits import Limit, LimitKind
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.needs import API_SERVER
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.api.written import WrittenObject, at, items_of
from clusterproof.models.kubernetes.explain.limits import ObjectLimit
from clusterproof.models.kubernetes.explain.other_programs import has_election_switch
from clusterproof.models.kubernetes.setup.workloads import full_name, template_of, workloads_of

RBAC, COORDINATION = "rbac.authorization.k8s.io", "coordination.k8s.io"


def likely_leaders(applied: Sequence[api.Manifests], declared: Collection[tuple[str, str]]) -> Iterator[ObjectLimit]:
    """A limit for each, unless its flags or the user say more. declared: as in `Dependencies`."""
    rules = [each for manifests in applied for each in manifests.written if each.key[0] == RBAC]
    accounts = set(_writers(rules))
    for workload in (each for manifests in applied for each in workloads_of(manifests)):
        spec, name = template_of(workload).spec, full_name(workload)
        named = (ref.name for ref in map(Ref.named, spec.required_objects) if ref.kind == "ServiceAccount")
        is_known = (name, API_SERVER) in declared or has_election_switch(spec)
        if (workload.metadata.namespace, next(named, "default")) in accounts and not is_known:
            yield ObjectLimit(Ref.to(workload), Limit(LimitKind.LIKELY_LEADER, name))


def _writers(written: Sequence[WrittenObject]) -> Iterator[tuple[str, str]]:
    """The namespace and the name of each ServiceAccount that is bound to a role which writes Leases."""
    roles = (each for each in written if any(map(_writes_leases, items_of(each.value("rules")))))
    writing = [_role(each.kind, each.metadata.name, each) for each in roles]
    for binding in written:
        if _role(binding.value("roleRef.kind"), binding.value("roleRef.name"), binding) in writing:
            for each in items_of(binding.value("subjects")):
                if at(each, "kind") == "ServiceAccount":
                    yield str(at(each, "namespace") or binding.metadata.namespace), str(at(each, "name"))


def _role(kind: object, name: object, named_in: WrittenObject) -> tuple[object, ...]:
    return kind, name, named_in.metadata.namespace if kind == "Role" else ""


def _writes_leases(rule: object) -> bool:
    """A right to everything suggests no election."""
    groups, resources, verbs = (items_of(at(rule, key)) for key in ("apiGroups", "resources", "verbs"))
    forms = ((COORDINATION, "leases"), (COORDINATION, "*"), ("*", "leases"))
    is_about_leases = any(group in groups and resource in resources for group, resource in forms)
    return is_about_leases and any(each in verbs for each in ("update", "patch", "*"))
