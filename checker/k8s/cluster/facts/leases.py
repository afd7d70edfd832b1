"""Finds the workloads that may write Leases. They probably elect a leader, which exits without the API server.

Source: client-go's tools/leaderelection updates a Lease; https://kubernetes.io/docs/reference/access-authn-authz/rbac/
"""

from collections.abc import Collection, Iterator, Sequence

from clusterproof.checker.k8s.cluster.facts.permissions import account_of, accounts_with
from clusterproof.limits import Limit, LimitKind
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.needs import API_SERVER
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.api.written import at, items_of
from clusterproof.models.kubernetes.explain.limits import ObjectLimit
from clusterproof.models.kubernetes.explain.other_programs import has_election_switch
from clusterproof.models.kubernetes.setup.workloads import full_name, template_of, workloads_of

COORDINATION = "coordination.k8s.io"

_ADVICE = 'Annotate it with clusterproof/needs: "kubernetes: requests" (it exits) or "kubernetes: nothing".'


def likely_leaders(applied: Sequence[api.Manifests], declared: Collection[tuple[str, str]]) -> Iterator[ObjectLimit]:
    """A limit for each, unless its flags or the user say more. declared: as in `Dependencies`."""
    accounts = set(accounts_with((each for manifests in applied for each in manifests.written), _writes_leases))
    for workload in (each for manifests in applied for each in workloads_of(manifests)):
        spec, name = template_of(workload).spec, full_name(workload)
        is_known = (name, API_SERVER) in declared or has_election_switch(spec)
        if account_of(spec, workload.metadata.namespace) in accounts and not is_known:
            yield ObjectLimit(Ref.to(workload), Limit(LimitKind.LIKELY_LEADER, name, annotation_advice=_ADVICE))


def _writes_leases(rule: object) -> bool:
    """A right to everything suggests no election."""
    groups, resources, verbs = (items_of(at(rule, key)) for key in ("apiGroups", "resources", "verbs"))
    forms = ((COORDINATION, "leases"), (COORDINATION, "*"), ("*", "leases"))
    is_about_leases = any(group in groups and resource in resources for group, resource in forms)
    return is_about_leases and any(each in verbs for each in ("update", "patch", "*"))
