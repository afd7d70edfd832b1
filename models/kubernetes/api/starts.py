"""What can keep a new pod from starting: a certain refusal, or a gate that is not judged."""

from collections.abc import Mapping
from enum import Enum, unique

from attrs import Factory

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api.metadata import Labels, Source
from clusterproof.models.kubernetes.api.refs import Ref


@unique
class Gate(Enum):
    """A check between a controller and a ready pod that is not modelled, with the words after "is assumed to"."""

    FINALIZER = "have the finalizers of old pods removed"
    VALIDATION = "pass the validation of pods"
    PRIORITY = "pass Priority admission"
    SERVICE_ACCOUNT = "pass ServiceAccount admission"
    POLICY = "pass admission policies"
    LIMIT_RANGE = "stay within the limits on PersistentVolumeClaims"
    QUOTA = "stay within a quota that the manifests may exceed"
    SCHEDULER = "be scheduled by the rules of the default scheduler"
    POD_GROUP = "pass gang scheduling"
    DEVICES = "pass dynamic resource allocation"
    CAPACITY = "fit beside pods that are not modelled"
    VOLUME_BINDING = "pass volume binding"
    EPHEMERAL_VOLUME = "get a new volume for each pod"
    VOLUME_LIMIT = "stay within the limits on attached volumes"
    MOUNT = "be able to mount its volumes on any node"
    RUNTIME = "find the container runtime on any node"
    KUBELET = "pass the kubelet's admission"
    IMAGE = "find its images on every node without pulling them"
    CONTAINER = "get a valid container configuration"
    LIFETIME = "run and restart as usual"
    READINESS = "pass readiness gates"


@frozen
class Unjudged:
    """A gate that a pod has to pass."""

    gate: Gate
    cause: str
    """The field or the object that leads there. It has no values, because these may be secret."""

    def __str__(self) -> str:
        return f"{self.gate.value} ({self.cause})"


@frozen
class PodRefusal:
    """Why the API server refuses every pod of a template."""

    by: Ref
    """The object whose rule the pod breaks; its owner if the pod is invalid."""
    why: str
    source: Source


@frozen(kw_only=True)
class Stated:
    """What the manifest of a pod says, before admission overwrites some of it."""

    priority: int | None = None
    preemption_policy: str | None = None
    runtime_class: str = ""
    overhead: Mapping[str, int] = Factory(dict)
    node_selector: Labels = Factory(dict)
    requests: Mapping[str, int] = Factory(dict)
    """The pod-level requests, without defaults."""
    container_requests: Mapping[str, int] = Factory(dict)
    """What the containers request together, without the defaults of LimitRanges."""
    is_admitted: bool = False
    """Whether it is a pod from a cluster, which shows what admission has made of its manifest."""
    invalid: tuple[str, ...] = ()
    """What is valid in a template, but not in a pod."""
    gates: tuple[Unjudged, ...] = ()
