"""Selects the fields whose texts are read whole, so that a stored file has to keep them as they are."""

from collections.abc import Mapping
from typing import Any

from clusterproof.models.kubernetes.api.operators import PREFIX
from clusterproof.models.kubernetes.api.rest.kinds import served_kinds
from clusterproof.models.kubernetes.api.rest.schemas import Schema, built_in_schema
from clusterproof.models.kubernetes.api.written import at
from clusterproof.models.kubernetes.manifests.inventory import AUTOSCALER_STATUS, VERSION
from clusterproof.models.kubernetes.manifests.live_objects import ROLLOUT, STATUS_PARTS, only
from clusterproof.models.kubernetes.manifests.operator_kinds.generation import fields_read
from clusterproof.models.kubernetes.manifests.operator_kinds.table import table_of
from clusterproof.models.kubernetes.manifests.provisioners import parameters_read
from clusterproof.models.kubernetes.manifests.routes import ACTION_PREFIX, GATEWAY_ROUTES, TRAEFIK_ROUTES
from clusterproof.models.kubernetes.manifests.yaml_tree import Parts

_ANNOTATIONS_READ = (
    ACTION_PREFIX,
    PREFIX,
    "alb.ingress.kubernetes.io/target-type",
    "argocd.argoproj.io/hook",
    "argocd.argoproj.io/sync-",
    "cloud.google.com/neg",
    "container.apparmor.security.beta.kubernetes.io/",
    "helm.sh/",
    "kubernetes.io/enforce-mountable-secrets",
    "kubernetes.io/ingress.class",
    "kustomize.toolkit.fluxcd.io/",
    "service.beta.kubernetes.io/aws-load-balancer-nlb-target-type",
    "service.beta.kubernetes.io/aws-load-balancer-type",
    "volume.beta.kubernetes.io/storage-class",
)
"""The prefixes of the annotations whose value is read, and is more than a switch, a count or a name."""

_FREE_TEXTS = frozenset(
    """args command description gitRepo gmsaCredentialSpec mountOptions options password token url
    volumeAttributes""".split()  # noqa: SIM905
)
"""The fields of built-in kinds that Kubernetes only hands on to another program."""
_DATA = ("binaryData", "data", "stringData")
_FREE_INSIDE = {("env", "value"), ("httpGet", "path"), ("httpHeaders", "value"), ("terminated", "message")}
LABELS = frozenset({"labels", "matchLabels", "nodeSelector", "selector"})
"""Users choose the keys in these, so a key there is no field."""


def _whole(*names: str) -> dict[str, Parts]:
    return dict.fromkeys(names, True)


_RULES: Parts = {"matches": _whole("headers", "path"), "backendRefs": _whole("group", "kind", "name", "namespace")}
_MESH_RULES: Parts = {"match": _whole("uri"), "route": _whole("destination")}
_TRAEFIK: Parts = {"routes": _whole("services")}
_SERVICES = _whole("activeService", "canaryService", "previewService", "stableService")
_STRATEGY: Parts = {"blueGreen": _SERVICES, "canary": _SERVICES}
_TARGET: Parts = _whole("creationPolicy", "name") | {"template": _whole("mergePolicy")}
_SPECS_READ: Mapping[str, Parts] = {
    **dict.fromkeys(GATEWAY_ROUTES, _whole("hostnames", "parentRefs") | {"rules": _RULES}),
    **dict.fromkeys(TRAEFIK_ROUTES, _TRAEFIK),
    "Certificate": _whole("secretName"),
    "ExternalSecret": {"target": _TARGET},
    "Gateway": _whole("gatewayClassName", "listeners", "selector", "servers"),
    "GatewayClass": _whole("controllerName"),
    "IngressClassParams": _whole("targetType"),
    "NodePool": _whole("disruption", "limits", "template"),
    ROLLOUT: _whole("selector", "workloadRef") | {"strategy": _STRATEGY},
    "Route": _whole("alternateBackends", "host", "path", "port", "to"),
    "ScaledObject": _whole("advanced", "scaleTargetRef"),
    "VerticalPodAutoscaler": _whole("resourcePolicy", "targetRef", "updatePolicy"),
    "VirtualService": _whole("gateways", "hosts") | dict.fromkeys(("http", "tcp", "tls"), _MESH_RULES),
}
"""The parts of custom kinds that are read, besides those that the table of operators names."""


def read_fields(item: Any) -> Any:
    """A copy of an object with only the texts that are read whole. The other keys of its maps have None."""
    if not isinstance(item, dict):
        return None
    version, kind = str(item.get("apiVersion")), str(item.get("kind"))
    if version == VERSION or kind == "PodMetrics":
        return without_free_texts(item)
    if served := served_kinds().get((version, kind)):
        read = without_free_texts(_in_schema(item, served.recorded_schema))
        is_report = kind == "ConfigMap" and at(item, "metadata", "name") == AUTOSCALER_STATUS
        return read | only(item, {"data": _whole("status")}) if is_report else read
    read = only(item, {"apiVersion": True, "kind": True, "spec": _SPECS_READ.get(kind, {}), "status": STATUS_PARTS})
    if entry := table_of().get((version.rpartition("/")[0], kind)):
        read["spec"] = read.get("spec") or fields_read(entry, item.get("spec"))
    if kind == ROLLOUT and (template := at(item, "spec", "template")):
        read["spec"]["template"] = _in_schema(template, built_in_schema("core.v1.PodTemplateSpec"))
    read["metadata"] = _in_schema(item.get("metadata"), built_in_schema("meta.v1.ObjectMeta"))
    return without_free_texts(read)


def _in_schema(value: Any, schema: Schema) -> Any:
    """A value without what Kubernetes does not know, such as a misspelt `command`, or a text for a variable."""
    if isinstance(value, list):
        return [_in_schema(each, schema.items) for each in value]
    if not isinstance(value, dict):
        return None if schema.type in ("array", "object") else value
    if schema.values:
        return value
    known = {key: _in_schema(each, schema.fields[key]) for key, each in value.items() if key in schema.fields}
    return known | {key: each for key, each in value.items() if key in schema.other_fields}


def without_free_texts(value: Any, field: str = "") -> Any:
    """A part of an object with None for the texts that only guesses read. field: the key that it stands under."""
    if isinstance(value, list):
        return [without_free_texts(each, field) for each in value]
    if not isinstance(value, dict) or field in LABELS:
        return value
    return {
        key: _keys_of(each) if _is_free(key, value, field) else without_free_texts(each, key)
        for key, each in value.items()
    }


def _keys_of(value: Any) -> dict[str, None] | None:
    return dict.fromkeys(value) if isinstance(value, dict) else None


def _is_free(key: str, fields: Mapping[str, Any], parent: str) -> bool:
    if parent == "annotations":
        return not key.startswith(_ANNOTATIONS_READ)
    if parent == "parameters":
        return key.lower() not in parameters_read()
    if key == "value" and "name" in fields:
        return (parent, str(fields["name"]).lower()) != ("headers", "host")  # a route may name its address in this way
    return key in _FREE_TEXTS or (parent, key) in _FREE_INSIDE or (key in _DATA and not parent)
