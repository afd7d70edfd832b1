"""Fields that the API server does not allow to change once an object exists.

Source: the functions ValidateUpdate in pkg/registry, and those called Validate...Update in pkg/apis/*/validation
"""

from base64 import b64encode
from collections.abc import Callable, Mapping
from fractions import Fraction

from attrs import field

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api.quantity import parse_quantity
from clusterproof.models.kubernetes.api.versions import Difference, has
from clusterproof.models.kubernetes.api.written import NO_DEFAULTS, Defaults, WrittenObject, at, is_part_of, items_of
from clusterproof.models.kubernetes.manifests.storage import VOLUME_SOURCES

MUTABLE_SELECTORS = ("apps/v1beta1", "extensions/v1beta1")
"""The API versions in which a Deployment's selector could still be changed."""

CLAIM_DEFAULTS = {"apiVersion": "v1", "kind": "PersistentVolumeClaim", "volumeMode": "Filesystem", "phase": "Pending"}

_DATA_SOURCES = ("spec.dataSource", "spec.dataSourceRef")
_POINTERS = ("attachRequired", "revisionHistoryLimit", "storageClassName")
_TEXT_MAPS = (
    "annotations", "binaryData", "data", "labels", "matchLabels", "parameters", "stringData", "volumeAttributes",
)  # fmt: skip


def _without_zeros(value: object, name: str) -> object:
    """A field's value as Go compares it: "", 0 and false are like no value, except in pointers and in maps."""
    if name in (*_POINTERS, *_TEXT_MAPS):
        return value
    if isinstance(value, dict):
        return {key: kept for key in value if (kept := _without_zeros(value[key], key)) is not None} or None
    return [_without_zeros(each, name) for each in value] if isinstance(value, list) else value or None


def _value(written: WrittenObject, path: str, defaults: Defaults = NO_DEFAULTS) -> object:
    return _without_zeros(written.value(path, defaults), path.rpartition(".")[2])


def is_selector_update_allowed(old: object, new: object, api_version: str = "apps/v1") -> bool:
    """Whether a Deployment's selector may change in a request with this API version."""
    return api_version in MUTABLE_SELECTORS or old == new


@frozen
class ImmutableField:
    """A field that may not be changed."""

    path: str
    default: object = None
    """The value if the manifest omits the field."""
    unless: Callable[[WrittenObject, WrittenObject], bool] = lambda _old, _new: False
    """Says whether the change from the old to the new object is allowed after all."""
    defaults: Mapping[str, object] = field(factory=dict, kw_only=True)
    """The defaults of the nested fields."""
    mutable_where: Difference | None = field(default=None, kw_only=True)
    """The difference between Kubernetes versions that makes the field mutable."""
    instead: str = field(default="", kw_only=True)
    """The advice in the error message; empty for "the same value"."""

    def is_refused(self, old: WrittenObject, new: WrittenObject, version: str) -> bool:
        """Whether the API server of this Kubernetes version refuses an update because of this field."""
        if self.mutable_where is not None and has(version, self.mutable_where):
            return False
        values = (_value(written, self.path, self.defaults) for written in (old, new))
        before, after = (self.default if each is None else each for each in values)
        return before != after and not self.unless(old, new)


def _selector_may_change(old: WrittenObject, new: WrittenObject) -> bool:
    return is_selector_update_allowed(old.value("spec.selector"), new.value("spec.selector"), new.api_version)


def _is_mutable(old: WrittenObject, _: WrittenObject) -> bool:
    """Whether a ConfigMap or Secret is not immutable."""
    return old.value("immutable") is not True


def _has_same_data(old: WrittenObject, new: WrittenObject) -> bool:
    """Whether a Secret keeps its data, which may be in plain text or encoded."""
    return _is_mutable(old, new) or _secret_data(old) == _secret_data(new)


def _secret_data(secret: WrittenObject) -> dict[str, object]:
    data, texts = secret.value("data"), secret.value("stringData")
    encoded = {
        name: b64encode(str(text).encode()).decode()
        for name, text in (texts if isinstance(texts, dict) else {}).items()
    }
    return {**(data if isinstance(data, dict) else {}), **encoded}


def _is_set_once(path: str) -> Callable[[WrittenObject, WrittenObject], bool]:
    """A test that allows a first value. A stored one stays if it is omitted, but a tool removes one that it wrote."""
    return lambda old, new: _value(old, path) is None or (old.is_stored and new.value(path) is None)


def _leaves_health_port(old: WrittenObject, new: WrittenObject) -> bool:
    """Whether a manifest omits the port, which the API server assigns and keeps."""
    return not all(each.value("spec.healthCheckNodePort") for each in (old, new))


def _has_same_source(old: WrittenObject, new: WrittenObject) -> bool:
    """Whether a claim keeps the source of its data. The API server fills each of the two fields from the other."""
    before, after = ([*filter(None, (_value(each, path) for path in _DATA_SOURCES))] for each in (old, new))
    return all(each in before for each in after) if after else old.is_stored or len(before) == 1


def _has_same_storage(path: str) -> Callable[[WrittenObject, WrittenObject], bool]:
    """A test that allows a volume to omit what the API server may have added, and to get a first Secret for growing."""

    def test(old: WrittenObject, new: WrittenObject) -> bool:
        before, after = _value(old, path), _value(new, path)
        if isinstance(after, dict) and at(before, "controllerExpandSecretRef") is None:
            after.pop("controllerExpandSecretRef", None)
        return is_part_of(after, before) if old.is_stored else before == after

    return test


def _cluster_ip_may_change(old: WrittenObject, new: WrittenObject) -> bool:
    """Whether a different clusterIP is allowed. A Service keeps its IP if the new manifest names none.

    Source: pkg/registry/core/service/storage/storage.go (patchAllocatedValues), ValidateServiceClusterIPsRelatedFields
    """
    without_address = "ExternalName" in (old.value("spec.type"), new.value("spec.type"))
    return without_address or not new.value("spec.clusterIP")


def _type_may_change(old: WrittenObject, new: WrittenObject) -> bool:
    """Whether a Service may change its type. A headless one stays headless, so it cannot become a NodePort or
    LoadBalancer.
    """
    is_headless = old.value("spec.clusterIP") == "None" and not new.value("spec.clusterIP")
    return not is_headless or new.value("spec.type") not in ("NodePort", "LoadBalancer")


def _has_same_family(old: WrittenObject, new: WrittenObject) -> bool:
    """Whether the primary IP family is the same. A secondary one may be added or removed."""
    before, after = old.value("spec.ipFamilies"), new.value("spec.ipFamilies")
    return not isinstance(before, list) or not isinstance(after, list) or before[0] == after[0]


def _is_no_smaller(old: WrittenObject, new: WrittenObject) -> bool:
    """Whether a claim asks for at least as much storage as before."""
    before, after = (requested_storage(claim) for claim in (old, new))
    return before is None or after is None or after >= before


def requested_storage(claim: WrittenObject) -> Fraction | None:
    """How many bytes a claim asks for."""
    requests = claim.value("spec.resources.requests")
    text = requests.get("storage") if isinstance(requests, dict) else None
    return None if text is None else parse_quantity(str(text))


def _loses_rolling_update(old: WrittenObject, new: WrittenObject) -> bool:
    """Whether kubectl removes the settings of a rolling update, which it does if a manifest contained them.

    The API server adds them only if no type is written.
    Source: https://github.com/kubernetes/kubernetes/issues/100151
    """
    path, kind = "spec.updateStrategy.rollingUpdate", "spec.updateStrategy.type"
    return new.value(kind) not in ("OnDelete", "Recreate") or bool(old.value(kind)) or old.has(path) or new.has(path)


def _has_same_scopes(old: WrittenObject, new: WrittenObject) -> bool:
    return {*items_of(old.value("spec.scopes"))} == {*items_of(new.value("spec.scopes"))}


def _keeps_stored_version(old: WrittenObject, new: WrittenObject) -> bool:
    """Whether a CustomResourceDefinition still lists the version in which its objects are stored."""
    names = [at(each, "name") for each in items_of(new.value("spec.versions"))]
    return all(at(each, "name") in names for each in items_of(old.value("spec.versions")) if at(each, "storage"))


def _is_no_load_balancer(old: WrittenObject, new: WrittenObject) -> bool:
    return {old.value("spec.type"), new.value("spec.type")} != {"LoadBalancer"}


_SELECTOR = ImmutableField("spec.selector", None, _selector_may_change)
_ROLE = ImmutableField("roleRef", defaults={"apiGroup": "rbac.authorization.k8s.io"})

IMMUTABLE_FIELDS: Mapping[tuple[str, str], tuple[ImmutableField, ...]] = {
    ("", "ConfigMap"): tuple(ImmutableField(name, None, _is_mutable) for name in ("immutable", "data", "binaryData")),
    ("", "PersistentVolume"): (
        *(ImmutableField(f"spec.{source}", None, _has_same_storage(f"spec.{source}")) for source in VOLUME_SOURCES),
        ImmutableField("spec.volumeMode", "Filesystem"),
        ImmutableField("spec.nodeAffinity", None, lambda old, _: old.value("spec.nodeAffinity") is None),
    ),
    ("", "PersistentVolumeClaim"): (
        ImmutableField("spec.accessModes"),
        *(ImmutableField(path, None, _has_same_source) for path in _DATA_SOURCES),
        ImmutableField("spec.resources.limits"),
        ImmutableField("spec.resources.requests", None, _is_no_smaller, instead="at least as much storage"),
        ImmutableField("spec.selector"),
        ImmutableField("spec.storageClassName", None, _is_set_once("spec.storageClassName")),
        ImmutableField("spec.volumeMode", "Filesystem"),
        ImmutableField("spec.volumeName", None, _is_set_once("spec.volumeName")),
    ),
    ("", "ResourceQuota"): (ImmutableField("spec.scopes", None, _has_same_scopes),),
    ("", "Secret"): (
        ImmutableField("type", "Opaque"),
        ImmutableField("immutable", None, _is_mutable),
        ImmutableField("data", None, _has_same_data),
        ImmutableField("stringData", None, _has_same_data),
    ),
    ("", "Service"): (
        ImmutableField("spec.clusterIP", None, _cluster_ip_may_change),
        ImmutableField("spec.type", "ClusterIP", _type_may_change, instead="type ClusterIP, or another name"),
        ImmutableField("spec.ipFamilies", None, _has_same_family),
        ImmutableField("spec.loadBalancerClass", None, _is_no_load_balancer),
        ImmutableField("spec.healthCheckNodePort", None, _leaves_health_port),
    ),
    ("apiextensions.k8s.io", "CustomResourceDefinition"): (
        ImmutableField("spec.scope"),
        ImmutableField("spec.names.kind"),
        ImmutableField("spec.versions", None, _keeps_stored_version, instead="the stored version, too"),
    ),
    ("apps", "DaemonSet"): (_SELECTOR,),
    ("apps", "Deployment"): (_SELECTOR,),
    ("apps", "ReplicaSet"): (_SELECTOR,),
    ("apps", "StatefulSet"): (
        _SELECTOR,
        ImmutableField("spec.serviceName"),
        ImmutableField("spec.podManagementPolicy", "OrderedReady"),
        ImmutableField(
            "spec.updateStrategy.type",
            "RollingUpdate",
            _loses_rolling_update,
            instead="rollingUpdate with partition 0 first, and the new type in a later release",
        ),
        ImmutableField("spec.volumeClaimTemplates", defaults=CLAIM_DEFAULTS),
        ImmutableField("spec.revisionHistoryLimit", 10, mutable_where="MutableRevisionHistoryLimit"),
    ),
    ("batch", "Job"): (ImmutableField("spec.managedBy"),),
    ("discovery.k8s.io", "EndpointSlice"): (ImmutableField("addressType"),),
    ("networking.k8s.io", "IngressClass"): (ImmutableField("spec.controller"),),
    ("node.k8s.io", "RuntimeClass"): (ImmutableField("handler"),),
    ("rbac.authorization.k8s.io", "ClusterRoleBinding"): (_ROLE,),
    ("rbac.authorization.k8s.io", "RoleBinding"): (_ROLE,),
    ("scheduling.k8s.io", "PriorityClass"): (
        ImmutableField("value", 0),
        ImmutableField("preemptionPolicy", "PreemptLowerPriority"),
    ),
    ("storage.k8s.io", "CSIDriver"): (
        ImmutableField("spec.attachRequired", default=True),
        ImmutableField("spec.volumeLifecycleModes", ["Persistent"]),
    ),
    ("storage.k8s.io", "StorageClass"): (
        ImmutableField("provisioner"),
        ImmutableField("parameters"),
        ImmutableField("reclaimPolicy", "Delete"),
        ImmutableField("volumeBindingMode", "Immediate"),
    ),
}
"""The immutable fields, by API group and kind."""
