"""Fields that the API server does not allow to change once an object exists.

Source: the functions ValidateUpdate in pkg/registry, and those called Validate...Update in pkg/apis/*/validation
"""

from __future__ import annotations

from base64 import b64encode
from collections.abc import Callable, Mapping
from fractions import Fraction

from attrs import field

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api.quantity import parse_quantity
from clusterproof.models.kubernetes.api.versions import Difference, has
from clusterproof.models.kubernetes.api.written import WrittenObject, is_part_of
from clusterproof.models.kubernetes.manifests.storage import VOLUME_SOURCES

MUTABLE_SELECTORS = ("apps/v1beta1", "extensions/v1beta1")
"""The API versions in which a Deployment's selector could still be changed."""

CLAIM_DEFAULTS = {"apiVersion": "v1", "kind": "PersistentVolumeClaim", "volumeMode": "Filesystem", "phase": "Pending"}


def is_selector_update_allowed(old: object, new: object, api_version: str = "apps/v1") -> bool:
    """Whether a Deployment's selector may change in a request with this API version."""
    return api_version in MUTABLE_SELECTORS or old == new


def _never(_: WrittenObject, __: WrittenObject) -> bool:
    return False


@frozen
class ImmutableField:
    """A field that may not be changed."""

    path: str
    default: object = None
    """The value if the manifest omits the field."""
    unless: Callable[[WrittenObject, WrittenObject], bool] = _never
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
        before, after = (written.value(self.path, self.defaults) or self.default for written in (old, new))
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


def _is_omitted(path: str) -> Callable[[WrittenObject, WrittenObject], bool]:
    """A test that allows a change if either manifest omits the field, whose assigned value is unknown here."""
    return lambda old, new: old.value(path) is None or new.value(path) is None


def _lacks_defaults(path: str) -> Callable[[WrittenObject, WrittenObject], bool]:
    """A test that allows a manifest to omit nested fields that the API server may have added to a stored object."""
    return lambda old, new: old.is_stored and is_part_of(new.value(path), old.value(path))


def _cluster_ip_may_change(old: WrittenObject, new: WrittenObject) -> bool:
    """Whether a different clusterIP is allowed. A Service keeps its IP if the new manifest names none.

    Source: pkg/registry/core/service/storage/storage.go (patchAllocatedValues), ValidateServiceClusterIPsRelatedFields
    """
    without_address = "ExternalName" in (old.value("spec.type"), new.value("spec.type"))
    return without_address or new.value("spec.clusterIP") is None


def _type_may_change(old: WrittenObject, new: WrittenObject) -> bool:
    """Whether a Service may change its type. A headless one stays headless, so it cannot become a NodePort or
    LoadBalancer.
    """
    is_headless = old.value("spec.clusterIP") == "None" and new.value("spec.clusterIP") is None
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

    Source: https://github.com/kubernetes/kubernetes/issues/100151
    """
    path = "spec.updateStrategy.rollingUpdate"
    return new.value("spec.updateStrategy.type") != "OnDelete" or old.has(path) or new.has(path)


def _is_no_load_balancer(old: WrittenObject, new: WrittenObject) -> bool:
    return {old.value("spec.type"), new.value("spec.type")} != {"LoadBalancer"}


_SELECTOR = ImmutableField("spec.selector", None, _selector_may_change)
_ROLE = ImmutableField("roleRef", defaults={"apiGroup": "rbac.authorization.k8s.io"})

IMMUTABLE_FIELDS: Mapping[tuple[str, str], tuple[ImmutableField, ...]] = {
    ("", "ConfigMap"): tuple(ImmutableField(name, None, _is_mutable) for name in ("immutable", "data", "binaryData")),
    ("", "PersistentVolume"): (
        *(ImmutableField(f"spec.{source}", None, _lacks_defaults(f"spec.{source}")) for source in VOLUME_SOURCES),
        ImmutableField("spec.volumeMode", "Filesystem"),
        ImmutableField("spec.nodeAffinity", None, lambda old, _: old.value("spec.nodeAffinity") is None),
    ),
    ("", "PersistentVolumeClaim"): (
        ImmutableField("spec.accessModes"),
        ImmutableField("spec.dataSource"),
        ImmutableField("spec.resources.requests", None, _is_no_smaller, instead="at least as much storage"),
        ImmutableField("spec.selector"),
        ImmutableField("spec.storageClassName", None, _is_omitted("spec.storageClassName")),
        ImmutableField("spec.volumeMode", "Filesystem"),
        ImmutableField("spec.volumeName", None, _is_omitted("spec.volumeName")),
    ),
    ("", "ResourceQuota"): (ImmutableField("spec.scopes"),),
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
        ImmutableField("spec.healthCheckNodePort", None, _is_omitted("spec.healthCheckNodePort")),
    ),
    ("apps", "DaemonSet"): (_SELECTOR,),
    ("apps", "Deployment"): (_SELECTOR,),
    ("apps", "ReplicaSet"): (_SELECTOR,),
    ("apps", "StatefulSet"): (
        _SELECTOR,
        ImmutableField("spec.serviceName"),
        ImmutableField("spec.podManagementPolicy", "OrderedReady"),
        ImmutableField(
            "spec.updateStrategy.type", "RollingUpdate", _loses_rolling_update, instead="rollingUpdate: null beside it"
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
    ("storage.k8s.io", "CSIDriver"): (ImmutableField("spec.volumeLifecycleModes", ["Persistent"]),),
    ("storage.k8s.io", "StorageClass"): (
        ImmutableField("provisioner"),
        ImmutableField("parameters"),
        ImmutableField("reclaimPolicy", "Delete"),
        ImmutableField("volumeBindingMode", "Immediate"),
    ),
}
"""The immutable fields, by API group and kind."""
