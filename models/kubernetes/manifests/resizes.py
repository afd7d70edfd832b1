"""Reads what a pod holds of its node while it is resized in place.

Source: staging/src/k8s.io/component-helpers/resource/helpers.go (PodRequests)
"""

from collections import Counter
from collections.abc import Mapping

from attrs import Factory

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.manifests.containers import read_resource_amounts
from clusterproof.models.kubernetes.manifests.fields import Fields
from clusterproof.models.kubernetes.manifests.yaml_tree import Parts

RESIZE_PENDING = "PodResizePending"
HELD_PARTS: Mapping[str, Parts] = {"allocatedResources": True, "resources": {"requests": True}}
"""The fields that say what is held, in the status of a pod and in that of a container."""

_RESIZABLE = ("cpu", "memory")


@frozen(kw_only=True)
class Held:
    """What the kubelet has given a pod. The scheduler counts that until a resize has released it."""

    by_container: Mapping[str, Mapping[str, int]] = Factory(dict)
    by_pod: Mapping[str, int] = Factory(dict)
    is_infeasible: bool = False
    """Whether the kubelet has refused the size in the spec for good."""

    def container_requests(self, name: str, written: Mapping[str, int]) -> Mapping[str, int]:
        """The requests of a container as the scheduler counts them."""
        return self._counted(written, self.by_container[name]) if name in self.by_container else written

    def pod_level_requests(self, written: Mapping[str, int]) -> Mapping[str, int]:
        """The same for the pod's own requests. A resource that they do not name is counted by container."""
        counted = self._counted(written, self.by_pod) if self.by_pod else written
        return {name: amount for name, amount in counted.items() if name in written}

    def _counted(self, written: Mapping[str, int], held: Mapping[str, int]) -> Mapping[str, int]:
        wanted = {name: amount for name, amount in written.items() if not (self.is_infeasible and name in _RESIZABLE)}
        return wanted | {name: max(amount, wanted.get(name, 0)) for name, amount in held.items()}


def read_held(pod: Fields) -> Held:
    """What a pod holds. Raises ManifestError."""
    status = pod.fields_or_empty("status")
    containers = (*status.items("containerStatuses"), *status.items("initContainerStatuses"))
    reasons = [
        each.text("reason", "") for each in status.items("conditions") if each.text("type", "") == RESIZE_PENDING
    ]
    return Held(
        by_container={each.text("name", ""): _amounts(each) for each in containers if any(map(each.has, HELD_PARTS))},
        by_pod=_amounts(status) if status.has("resources") else {},
        is_infeasible="Infeasible" in (*reasons, status.text("resize", "")),  # older kubelets write no condition
    )


def _amounts(status: Fields) -> Counter[str]:
    actual = read_resource_amounts(status.fields_or_empty("resources"), "requests")
    return Counter(actual) | Counter(read_resource_amounts(status, "allocatedResources"))
