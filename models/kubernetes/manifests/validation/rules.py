"""The rules beside the schema, for manifests and for the API server of operators. They take decoded objects.

Source: staging/src/k8s.io/apimachinery/pkg/api/validation/objectmeta.go, pkg/apis/*/validation
"""

from collections.abc import Callable, Iterator

from clusterproof.models.kubernetes.api.rest.errors import Cause, invalid_value, required_value
from clusterproof.models.kubernetes.api.rest.kinds import Kind
from clusterproof.models.kubernetes.api.rest.values import Body
from clusterproof.models.kubernetes.manifests.names import (
    DNS_LABEL,
    DNS_SUBDOMAIN,
    LABEL_KEY,
    LABEL_VALUE,
    PATH_SEGMENT,
    SERVICE_NAME,
)

_NAMES = {"Namespace": DNS_LABEL, "Service": SERVICE_NAME, "StatefulSet": DNS_LABEL} | dict.fromkeys(
    (
        "ClusterRole",
        "ClusterRoleBinding",
        "Event",
        "IPAddress",
        "PodDisruptionBudget",
        "Role",
        "RoleBinding",
    ),
    PATH_SEGMENT,
)
_STANDARD_FINALIZERS = ("kubernetes", "orphan", "foregroundDeletion")
_SECRET_KEYS = {
    "kubernetes.io/dockercfg": (".dockercfg",),
    "kubernetes.io/dockerconfigjson": (".dockerconfigjson",),
    "kubernetes.io/ssh-auth": ("ssh-privatekey",),
    "kubernetes.io/tls": ("tls.crt", "tls.key"),
}


def metadata_causes(kind: Kind, metadata: Body) -> Iterator[Cause]:
    """The invalid names, labels, annotations and owners."""
    syntax = DNS_SUBDOMAIN if kind.is_custom else _NAMES.get(kind.kind, DNS_SUBDOMAIN)
    if kind.group.endswith(".openshift.io"):  # OpenShift has its own API server, with names such as sso:alice
        syntax = PATH_SEGMENT
    if "name" not in metadata:
        yield required_value("metadata.name", "name or generateName is required")
    elif not syntax(metadata["name"]):
        yield invalid_value("metadata.name", metadata["name"], f"is not {syntax.advice}")
    labels, finalizers = metadata.get("labels", {}), metadata.get("finalizers", ())
    for field, texts, expected in (
        ("labels", labels, LABEL_KEY),
        ("labels", labels.values(), LABEL_VALUE),
        ("annotations", map(str.lower, metadata.get("annotations", ())), LABEL_KEY),
        ("finalizers", finalizers, LABEL_KEY),
    ):
        why = f"is not {expected.advice}"
        yield from (invalid_value(f"metadata.{field}", text, why) for text in texts if not expected(text))
    owners = metadata.get("ownerReferences", ())
    for name in ("apiVersion", "kind", "name", "uid"):
        if not all(owner[name] for owner in owners):
            yield invalid_value(f"metadata.ownerReferences.{name}", "", f"{name} must not be empty")
    if sum(owner.get("controller", False) for owner in owners) > 1:
        yield invalid_value("metadata.ownerReferences", owners, "Only one reference can have Controller set to true")


def finalizer_causes(finalizers: list[str]) -> Iterator[Cause]:
    """The finalizers that lack a domain."""
    why = "name is neither a standard finalizer name nor is it fully qualified"
    for index, name in enumerate(finalizers):
        if "/" not in name and name not in _STANDARD_FINALIZERS:
            yield invalid_value(f"metadata.finalizers[{index}]", name, why)


def _secret_causes(secret: Body) -> Iterator[Cause]:
    needed = _SECRET_KEYS.get(secret["type"], ())
    return (required_value(f"data[{key}]") for key in needed if key not in secret.get("data", ()))


def _role_causes(role: Body) -> Iterator[Cause]:
    for index, rule in enumerate(role["rules"] or ()):
        needed = () if "nonResourceURLs" in rule else ("apiGroups", "resources")
        yield from (required_value(f"rules[{index}].{name}") for name in needed if name not in rule)


def _binding_causes(binding: Body) -> Iterator[Cause]:
    yield from (required_value(f"roleRef.{name}") for name in ("kind", "name") if not binding["roleRef"][name])
    for index, subject in enumerate(binding.get("subjects", ())):
        is_placed = binding["kind"] == "RoleBinding" or subject["kind"] != "ServiceAccount"
        needed = ("kind", "name") if is_placed else ("name", "namespace")
        yield from (required_value(f"subjects[{index}].{name}") for name in needed if not subject.get(name))


def _ingress_causes(ingress: Body) -> Iterator[Cause]:
    for index, rule in enumerate(ingress["spec"].get("rules", ())):
        if "host" in rule and not DNS_SUBDOMAIN(rule["host"].removeprefix("*.")):
            yield invalid_value(f"spec.rules[{index}].host", rule["host"], f"is not {DNS_SUBDOMAIN.advice}")
    if ingress["spec"].keys().isdisjoint(("defaultBackend", "rules")):
        yield invalid_value("spec", None, "either `defaultBackend` or `rules` must be specified")


RULES: dict[str, Callable[[Body], Iterator[Cause]]] = {
    "ClusterRole": _role_causes,
    "ClusterRoleBinding": _binding_causes,
    "RoleBinding": _binding_causes,
    "Ingress": _ingress_causes,
    "Role": _role_causes,
    "Secret": _secret_causes,
}
