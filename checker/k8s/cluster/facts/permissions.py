"""Finds the ServiceAccounts that the roles in the manifests allow something.

Source: https://kubernetes.io/docs/reference/access-authn-authz/rbac/
"""

from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from functools import partial

from clusterproof.models.kubernetes.api import Manifests, PodSpec
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.api.written import WrittenObject, at, items_of
from clusterproof.models.kubernetes.manifests.pod_specs import pod_origins

RBAC = "rbac.authorization.k8s.io"


def account_of(spec: PodSpec, namespace: str) -> Ref:
    """The ServiceAccount with which a pod runs."""
    named = (ref.name for ref in map(Ref.named, spec.required_objects) if ref.kind == "ServiceAccount")
    return Ref("ServiceAccount", next(named, "default"), namespace)


def accounts_with(
    written: Iterable[WrittenObject], is_wanted: Callable[[object], bool], built_in: Iterable[str] = ()
) -> Iterator[Ref]:
    """Each ServiceAccount that is bound to a role with a wanted rule, or to one of some built-in ClusterRoles."""
    objects = [each for each in written if each.key[0] == RBAC]
    roles = (each for each in objects if any(map(is_wanted, items_of(each.value("rules")))))
    wanted = [_role(each.kind, each.metadata.name, each) for each in roles]
    wanted += (("ClusterRole", name, "") for name in built_in)
    for binding in objects:
        if _role(binding.value("roleRef.kind"), binding.value("roleRef.name"), binding) in wanted:
            for each in items_of(binding.value("subjects")):
                if at(each, "kind") == "ServiceAccount":
                    namespace = str(at(each, "namespace") or binding.metadata.namespace)
                    yield Ref("ServiceAccount", str(at(each, "name")), namespace)


def accounts_that_may_delete(target: WrittenObject, written: Iterable[WrittenObject]) -> Iterator[Ref]:
    """Each ServiceAccount with the right to delete one object."""
    group, kind, namespace, name = target.key
    resource = kind.lower() + ("es" if kind.endswith("s") else "s")

    def is_wanted(rule: object) -> bool:
        has_group = any(each in ("*", group) for each in items_of(at(rule, "apiGroups")))
        has_name = name in (items_of(at(rule, "resourceNames")) or [name])
        return has_group and has_name and allows(rule, verbs=("delete", "deletecollection"), resource=resource)

    near = (each for each in written if each.kind != "RoleBinding" or each.metadata.namespace == namespace)
    return accounts_with(near, is_wanted, built_in=("admin", "cluster-admin", "edit"))


def pods_may_create(applied: Sequence[Manifests], resource: str) -> bool:
    """Whether some pods, such as those of an operator or a hook, run with the right to create a resource."""
    pods = (origin for manifests in applied for origin in pod_origins(manifests))
    used = {account_of(each.template.spec, each.owner.namespace).name for each in pods}  # a namespace may be unwritten
    written = (each for manifests in applied for each in manifests.written)
    return any(
        each.name in used for each in accounts_with(written, partial(allows, verbs=("create",), resource=resource))
    )


def allows(rule: object, *, verbs: Collection[str], resource: str) -> bool:
    """Whether a rule of a role allows one of some verbs on a resource, such as `secrets`."""
    has_verb = any(each == "*" or each in verbs for each in map(str, items_of(at(rule, "verbs"))))
    return has_verb and any(each in ("*", resource) for each in items_of(at(rule, "resources")))


def _role(kind: object, name: object, named_in: WrittenObject) -> tuple[object, ...]:
    return kind, name, named_in.metadata.namespace if kind == "Role" else ""
