"""The decisions of the StatefulSet controller: which ordinals a sync creates and deletes, at which revision.

A pod's identity is its name, <set>-<ordinal>: while an object of that name exists, no other one is created.
Source: pkg/controller/statefulset/{stateful_set_control,stateful_set_utils}.go
"""

from collections.abc import Iterable, Sequence
from typing import Literal

from clusterproof.data_classes import define, frozen
from clusterproof.models.kubernetes.api import IntOrPercent, Labels
from clusterproof.models.kubernetes.api.storage import PersistentVolumeClaim
from clusterproof.models.kubernetes.decisions.percent import get_scaled_value_from_int_or_percent

POD_NAME = "statefulset.kubernetes.io/pod-name"
"""The label with which a Service selects one pod of a StatefulSet."""


@frozen(kw_only=True)
class StatefulPod:
    """A pod of a StatefulSet."""

    ordinal: int
    revision: str
    """The revision of its template."""
    phase: str = "Running"
    ready: bool = True
    available: bool = True
    """Whether it has been ready for minReadySeconds."""
    terminating: bool = False


@frozen(kw_only=True)
class StatefulSetView:
    """The parts of a StatefulSet's spec and status that its controller uses."""

    replicas: int = 1
    start: int = 0
    """The first ordinal."""
    pod_management_policy: str = "OrderedReady"
    """OrderedReady or Parallel."""
    strategy: str = "RollingUpdate"
    """RollingUpdate, OnDelete or Recreate."""
    partition: int = 0
    """Lower ordinals, counted from `start`, keep the current revision."""
    max_unavailable: IntOrPercent | None = None
    current_revision: str = ""
    update_revision: str = ""
    gate: bool = False
    """The feature gate MaxUnavailableStatefulSet."""
    replaces_broken_pods: bool = False
    """Whether an update with policy Parallel replaces pods that are unavailable anyway."""


@frozen
class Write:
    """One request to the API server: create or delete the pod of an ordinal."""

    verb: Literal["create", "delete"]
    ordinal: int
    revision: str = ""
    """The revision of a created pod."""


@frozen(kw_only=True)
class StatefulSetCounts:
    """The counters and the current revision in a StatefulSet's status."""

    replicas: int = 0
    ready_replicas: int = 0
    available_replicas: int = 0
    current_replicas: int = 0
    updated_replicas: int = 0
    current_revision: str = ""


# One sync


def update_stateful_set(view: StatefulSetView, pods: Iterable[StatefulPod]) -> tuple[Write, ...]:
    """The writes of one sync, in their order; with policy Parallel they are sent in batches, in no particular order.

    A sync creates missing pods, then deletes surplus pods, then deletes old pods for an update. With policy
    OrderedReady, each write waits until all earlier pods are available. With Recreate, all old pods go first.

    Source: stateful_set_control.go, updateStatefulSet and recreateDeleteAndWait
    """
    sync = _Sync.of(view, pods)
    if view.strategy == "Recreate":
        old = [pod for pod in (*sync.replicas, *sync.condemned) if pod and pod.revision != view.update_revision]
        if old:
            return tuple(Write("delete", pod.ordinal) for pod in old if not pod.terminating)
    if sync.waits():
        return tuple(sync.writes)
    # An update may delete a pod that has ended and was just deleted. The second request changes nothing.
    return tuple(dict.fromkeys((*sync.writes, *_updates(view, sync.replicas))))


@define
class _Sync:
    """The working data of one sync."""

    view: StatefulSetView
    replicas: list[StatefulPod | None]
    """The pod of each wanted ordinal; None if it is missing."""
    condemned: list[StatefulPod]
    """The surplus pods, highest ordinal first."""
    writes: list[Write]

    @classmethod
    def of(cls, view: StatefulSetView, pods: Iterable[StatefulPod]) -> _Sync:
        by_ordinal = {pod.ordinal: pod for pod in pods}
        wanted = range(view.start, view.start + view.replicas)
        surplus = sorted((pod for n, pod in by_ordinal.items() if n not in wanted), key=lambda pod: -pod.ordinal)
        return cls(view, [by_ordinal.get(ordinal) for ordinal in wanted], surplus, [])

    @property
    def _monotonic(self) -> bool:
        return self.view.pod_management_policy != "Parallel"

    def waits(self) -> bool:
        """Go through all pods and collect the writes. Return whether the sync has to wait before an update."""
        for index in range(len(self.replicas)):
            if self._process_replica(index) and self._monotonic:
                return True
        return any(self._process_condemned(pod) and self._monotonic for pod in self.condemned)

    def _process_replica(self, index: int) -> bool:
        """Source: processReplica."""
        pod = self.replicas[index]
        if pod is None:
            ordinal = self.view.start + index
            self.writes.append(Write("create", ordinal, new_pod_revision(self.view, ordinal)))
            return True
        if pod.phase in ("Failed", "Succeeded"):
            if not pod.terminating:
                self.writes.append(Write("delete", pod.ordinal))
            return True
        return is_unavailable(pod)

    def _process_condemned(self, pod: StatefulPod) -> bool:
        """Source: processCondemned."""
        if pod.terminating:
            return True
        if self._monotonic and is_unavailable(pod) and pod is not self._first_unavailable():
            return True
        self.writes.append(Write("delete", pod.ordinal))
        return True

    def _first_unavailable(self) -> StatefulPod | None:
        """The unavailable surplus pod with the lowest ordinal. All wanted pods are available by now."""
        return next((pod for pod in reversed(self.condemned) if is_unavailable(pod)), None)


def is_unavailable(pod: StatefulPod | None) -> bool:
    """Whether a pod is missing, terminating, or not running, ready and available.

    Source: stateful_set_utils.go, isUnavailable.
    """
    return pod is None or pod.terminating or pod.phase != "Running" or not pod.ready or not pod.available


def new_pod_revision(view: StatefulSetView, ordinal: int) -> str:
    """The revision that a pod is created from. Source: newVersionedStatefulSetPod."""
    below = view.strategy == "RollingUpdate" and ordinal < view.start + view.partition
    return view.current_revision if below else view.update_revision


# Rolling update


def _updates(view: StatefulSetView, replicas: Sequence[StatefulPod | None]) -> tuple[Write, ...]:
    """The old pods to delete for an update. Without maxUnavailable: one, once all higher ordinals are available."""
    if view.strategy != "RollingUpdate":
        return ()
    if view.gate:
        return update_stateful_set_after_invariant_established(view, replicas)
    for pod in _targets(view, replicas):
        if pod is not None and _is_old(view, pod):
            return (Write("delete", pod.ordinal),)
        if is_unavailable(pod):
            return ()
    return ()


def update_stateful_set_after_invariant_established(
    view: StatefulSetView, replicas: Sequence[StatefulPod | None]
) -> tuple[Write, ...]:
    """The old pods to delete within maxUnavailable. Every unavailable pod counts, regardless of its revision.

    replicas: the pod of each wanted ordinal, None while it is missing.
    Source: stateful_set_control.go, updateStatefulSetAfterInvariantEstablished
    """
    limit = get_stateful_set_max_unavailable(view.max_unavailable, view.replicas)
    spare = max(0, limit - sum(is_unavailable(pod) for pod in replicas))
    old = [pod for pod in _targets(view, replicas) if pod is not None and _is_old(view, pod)]
    broken: list[StatefulPod] = []
    if view.replaces_broken_pods and view.pod_management_policy == "Parallel":
        broken = [pod for pod in old if is_unavailable(pod)]
        old = [pod for pod in old if not is_unavailable(pod)]
    return tuple(Write("delete", pod.ordinal) for pod in (*broken, *old[:spare]))


def _targets(view: StatefulSetView, replicas: Sequence[StatefulPod | None]) -> list[StatefulPod | None]:
    """The pods that an update may replace: from the highest ordinal down to the partition."""
    return list(reversed(replicas[view.partition :]))


def _is_old(view: StatefulSetView, pod: StatefulPod) -> bool:
    return pod.revision != view.update_revision and not pod.terminating


def get_stateful_set_max_unavailable(max_unavailable: IntOrPercent | None, replicas: int) -> int:
    """How many pods an update may have unavailable at once, at least one; percentages round down.

    Source: stateful_set_utils.go, getStatefulSetMaxUnavailable
    """
    value = 1 if max_unavailable is None else max_unavailable
    return max(1, get_scaled_value_from_int_or_percent(value, replicas, round_up=False))


# Status


def update_status(view: StatefulSetView, pods: Iterable[StatefulPod]) -> StatefulSetCounts:
    """The status that a sync writes; a finished update makes the update revision the current one.

    Source: stateful_set_control.go, computeReplicaStatus; stateful_set_utils.go, completeRollingUpdate
    """
    everyone = tuple(pods)
    ready = [pod for pod in everyone if pod.phase == "Running" and pod.ready]
    staying = [pod for pod in everyone if not pod.terminating]
    updated = sum(pod.revision == view.update_revision for pod in staying)
    is_complete = view.strategy != "OnDelete" and updated == len(ready) == len(everyone) == view.replicas
    current = view.update_revision if is_complete else view.current_revision
    return StatefulSetCounts(
        replicas=len(everyone),
        ready_replicas=len(ready),
        available_replicas=sum(pod.available for pod in ready),
        current_replicas=sum(pod.revision == current for pod in staying),
        updated_replicas=updated,
        current_revision=current,
    )


def claims_of_pod(templates: Iterable[PersistentVolumeClaim], pod: str) -> tuple[str, ...]:
    """The names of the claims that a StatefulSet creates for a pod. Source: getPersistentVolumeClaimName"""
    return tuple(f"{template.metadata.name}-{pod}" for template in templates)


def identity_labels(stateful_set: str, ordinal: int) -> Labels:
    """The labels that identify a pod of a StatefulSet.

    Source: stateful_set_utils.go, initIdentity (pod-name) and newStatefulSetPod (pod-index)
    """
    return {
        POD_NAME: f"{stateful_set}-{ordinal}",
        "apps.kubernetes.io/pod-index": str(ordinal),
    }
