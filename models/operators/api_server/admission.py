"""The admission plugins that are on by default, except the one for service accounts.

Source: plugin/pkg/admission, staging/src/k8s.io/apiserver/pkg/admission/plugin/namespace/lifecycle
"""

from clusterproof.models.kubernetes.api.quantity import parse_quantity
from clusterproof.models.kubernetes.api.rest.errors import NotModelledError, forbidden, not_found
from clusterproof.models.kubernetes.api.rest.kinds import Kind
from clusterproof.models.kubernetes.api.rest.values import Body, set_defaults, value_at
from clusterproof.models.operators.api_server.etcd import bodies, find, find_all
from clusterproof.models.operators.api_server.messages import Objects

CLAIM_PROTECTION = "kubernetes.io/pvc-protection"
VOLUME_PROTECTION = "kubernetes.io/pv-protection"

_CLASSES = "storageclasses.storage.k8s.io"
_SYSTEM_PRIORITIES = {"": 0, "system-cluster-critical": 2_000_000_000, "system-node-critical": 2_000_001_000}
_NODE_TAINTS = ("node.kubernetes.io/not-ready", "node.kubernetes.io/unreachable")


def require_namespace(objects: Objects, name: str) -> Body:
    """The namespace with this name. Raises StatusError."""
    namespace = find(objects, ("namespaces", "", name))
    if namespace is None:
        raise not_found("namespaces", name)
    return namespace.body()


def admit_new(objects: Objects, kind: Kind, new: Body) -> None:
    """Complete an object that is about to be created. Raises StatusError and NotModelledError."""
    metadata = new["metadata"]
    if kind.namespaced:
        place = metadata["namespace"]
        namespace = require_namespace(objects, place)["metadata"]
        if "deletionTimestamp" in namespace:
            why = f"unable to create new content in namespace {place} because it is being terminated"
            raise forbidden(kind.resource, metadata.get("name", ""), why)
        _refuse_policies(objects, kind, namespace)
    if kind.resource == "pods":
        admit_pod(new)
        _set_priority(objects, new)
    elif kind.resource == "persistentvolumeclaims":
        _protect(metadata, CLAIM_PROTECTION)
        for each in bodies(objects, _CLASSES):
            if each["metadata"].get("annotations", {}).get("storageclass.kubernetes.io/is-default-class") == "true":
                new["spec"].setdefault("storageClassName", each["metadata"]["name"])
    elif kind.resource == "persistentvolumes":
        _protect(metadata, VOLUME_PROTECTION)


def _refuse_policies(objects: Objects, kind: Kind, namespace: Body) -> None:
    name = namespace["name"]
    if kind.resource in ("pods", "persistentvolumeclaims"):
        for policy in ("limitranges", "resourcequotas"):
            if find_all(objects, policy, name):
                raise NotModelledError(f"{kind.plural} in a namespace with {policy} are not modelled")
    level = namespace.get("labels", {}).get("pod-security.kubernetes.io/enforce", "privileged")
    if kind.resource == "pods" and level != "privileged":
        raise NotModelledError("pods in a namespace that enforces a level of pod security are not modelled")


def _protect(metadata: Body, finalizer: str) -> None:
    if finalizer not in metadata.setdefault("finalizers", []):
        metadata["finalizers"].append(finalizer)


def admit_pod(pod: Body) -> None:
    """Let a pod stay for five minutes on a node that has failed, unless it has its own toleration."""
    tolerations = pod["spec"].setdefault("tolerations", [])
    for key in _NODE_TAINTS:
        if not any(
            each.get("key", key) == key and each.get("effect", "NoExecute") == "NoExecute" for each in tolerations
        ):
            tolerations.append({"key": key, "operator": "Exists", "effect": "NoExecute", "tolerationSeconds": 300})


def _set_priority(objects: Objects, pod: Body) -> None:
    spec = pod["spec"]
    classes = {each["metadata"]["name"]: each for each in bodies(objects, "priorityclasses.scheduling.k8s.io")}
    for name, each in classes.items():
        if each.get("globalDefault"):
            spec.setdefault("priorityClassName", name)
    name = spec.get("priorityClassName", "")
    if name not in classes and name not in _SYSTEM_PRIORITIES:
        raise forbidden("pods", pod["metadata"].get("name", ""), f"no PriorityClass with name {name} was found")
    chosen = classes.get(name) or {"value": _SYSTEM_PRIORITIES[name], "preemptionPolicy": "PreemptLowerPriority"}
    set_defaults(spec, priority=chosen["value"], preemptionPolicy=chosen["preemptionPolicy"])


def admit_update(kind: Kind, new: Body, old: Body) -> None:
    """Complete an object that is about to replace another one."""
    if kind.resource == "pods":
        admit_pod(new)
        set_defaults(new["spec"], **{name: old["spec"][name] for name in ("priority", "preemptionPolicy")})


def check_claim_resize(objects: Objects, new: Body, old: Body) -> None:
    """Refuse to enlarge a claim unless its storage class allows it. Raises StatusError."""
    before, after = (parse_quantity(value_at(each, "spec.resources.requests.storage")) for each in (old, new))
    storage_class = find(objects, (_CLASSES, "", old["spec"].get("storageClassName", "")))
    if after > before and not (storage_class and storage_class.body().get("allowVolumeExpansion")):
        why = (
            "only dynamically provisioned pvc can be resized and "
            "the storageclass that provisions the pvc must support resize"
        )
        raise forbidden("persistentvolumeclaims", new["metadata"]["name"], why)
