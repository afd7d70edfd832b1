"""Finds the ServiceAccounts that the roles in the manifests allow something.

Source: https://kubernetes.io/docs/reference/access-authn-authz/rbac/
"""

from collections.abc import Callable, Collection, Iterable, Iterator

from clusterproof.models.kubernetes.api import PodSpec
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.api.written import WrittenObject, at, items_of

RBAC = "rbac.authorization.k8s.io"


def account_of(spec: PodSpec, namespace: str) -> Ref:
    """The ServiceAccount with which a pod runs."""
    named = (ref.name for ref in map(Ref.named, spec.required_objects) if ref.kind == "ServiceAccount")
    return Ref("ServiceAccount", next(named, "default"), namespace)


def accounts_with(written: Iterable[WrittenObject], is_wanted: Callable[[object], bool]) -> Iterator[Ref]:
    """Each ServiceAccount that is bound to a role with a wanted rule."""
    objects = [each for each in written if each.key[0] == RBAC]
    roles = (each for each in objects if any(map(is_wanted, items_of(each.value("rules")))))
    wanted = [_role(each.kind, each.metadata.name, each) for each in roles]
    for binding in objects:
        if _role(binding.value("roleRef.kind"), binding.value("roleRef.name"), binding) in wanted:
            for each in items_of(binding.value("subjects")):
                if at(each, "kind") == "ServiceAccount":
                    namespace = str(at(each, "namespace") or binding.metadata.namespace)
                    yield Ref("ServiceAccount", str(at(each, "name")), namespace)


def allows(rule: object, *, verbs: Collection[str], resource: str) -> bool:
    """Whether a rule of a role allows one of some verbs on a resource, such as `secrets`."""
    has_verb = any(each == "*" or each in verbs for each in map(str, items_of(at(rule, "verbs"))))
    return has_verb and any(each in ("*", resource) for each in items_of(at(rule, "resources")))


def _role(kind: object, name: object, named_in: WrittenObject) -> tuple[object, ...]:
    return kind, name, named_in.metadata.namespace if kind == "Role" else ""
