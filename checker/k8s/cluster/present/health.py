"""Finds out what the pods of a workload show: their health, their start-up time and their use.

Where a status leaves doubt, the worse reading counts, because an answer must not be better than the truth.
"""

from collections import Counter
from collections.abc import Collection, Sequence
from statistics import median_high
from typing import Literal

from clusterproof.checker.k8s.cluster.present.owners import pods_by_workload
from clusterproof.checker.k8s.cluster.present.record import RealWorkload
from clusterproof.checker.k8s.cluster.present.successors import Successor
from clusterproof.data_classes import frozen
from clusterproof.groups import grouped
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.pods import MemoryUse
from clusterproof.models.kubernetes.api.status import NOT_READY, ClusterStatus, Identity, PodStatus
from clusterproof.models.kubernetes.components.initialization import long_running
from clusterproof.models.kubernetes.decisions.memory import is_killed_at_limit, memory_limit
from clusterproof.models.kubernetes.setup.workloads import (
    Workload,
    full_name,
    identity_of,
    replicas_of,
    template_of,
    waits_for_deletion,
)

STARTING = ("", "ContainerCreating", "PodInitializing")
"""The reasons for which the containers of a sound pod wait."""
CRASHING = "CrashLoopBackOff"
MIN_STARTING_SECONDS = 120
"""A pod that was never ready counts as starting for this long, or for twice the start-up time of its workload."""
MAX_STARTUP_SECONDS = 1800
"""A pod that became ready later than this has probably been ready before."""
OVERDUE_SECONDS = 600
"""A pod that is still there this long after its grace period is not expected to go by itself."""


def container_uses(workloads: Sequence[Workload], manifests: api.Manifests) -> dict[str, Counter[str]]:
    """The largest use of memory of each container, by workload."""
    found: dict[str, Counter[str]] = {}
    memory = manifests.status.memory
    for name, pods in pods_by_workload(workloads, manifests).items() if memory else ():
        for pod in pods:
            found[name] = found.get(name, Counter()) | Counter(memory.get((pod.namespace, pod.name), {}))
    return found


@frozen(kw_only=True)
class Observer:
    """Reads the workloads of one dump."""

    status: ClusterStatus
    dead_nodes: Collection[str]
    of_operators: Collection[Identity]
    """The workloads that stand for the pods of operators."""
    stored: Collection[Identity]
    """The workloads that were read from the cluster, and not from a manifest."""
    taken: int
    """The time of the dump."""

    def workload(self, workload: Workload, all_pods: Sequence[PodStatus]) -> RealWorkload:
        """What is known of a workload with these pods."""
        spec = template_of(workload).spec
        healthy = [each for each in all_pods if each.is_active and each.is_ready and each.node not in self.dead_nodes]
        names = frozenset(each.name for each in healthy)
        others = [each for each in all_pods if each.name not in names and self._holds_its_place(each, workload)]
        wanted, ready, existing = self._counts(
            workload, len(healthy), len(healthy) + len(others), has_pods=bool(all_pods)
        )
        missing, startup = max(wanted - ready, 0), _startup_seconds(spec, healthy)
        faulty = [each for each in others if each.node not in self.dead_nodes and not self._is_starting(each, startup)]
        broken = frozenset(each.name for each in faulty if each.node)
        unlisted = existing - len(healthy) - len(others)
        failing = min(missing, len(broken) + unlisted - (ready - len(healthy)))
        if spec.memory_use is not None and is_killed_at_limit(spec.memory_use.anywhere, memory_limit(spec)):
            wanted = missing = failing = wanted or replicas_of(workload) or 1
            broken |= names
        counted = self.status.workloads.get(identity_of(workload))
        return RealWorkload(
            spec=spec,
            pods=(*healthy, *others),
            all_pods=tuple(all_pods),
            healthy=names,
            wanted=wanted,
            missing=missing,
            broken=broken,
            unscheduled=frozenset(each.name for each in faulty if not each.node),
            overdue=frozenset(each.name for each in all_pods if is_overdue(each, self.taken)),
            is_stranded=any(each.node in self.dead_nodes for each in others),
            failing=failing,
            unlisted=unlisted,
            is_refused=counted is not None and counted.cannot_create_pods and existing < wanted,
            old=_of_old_revisions([*healthy, *others]) if isinstance(workload, api.Deployment) else frozenset(),
            cannot_start=self._cannot_start(workload, healthy, others),
            startup_seconds=startup,
            memory_use=spec.memory_use or self._memory_use(full_name(workload), healthy),
            successor=Successor.of(spec, [*healthy, *others]),
            is_unchanged=self._is_unchanged(workload, [*healthy, *others]),
            is_paused=isinstance(workload, api.Deployment) and workload.paused and existing > 0,
        )

    def _is_unchanged(self, workload: Workload, pods: Sequence[PodStatus]) -> bool:
        """A controller makes a pod of a new template at once, unless the user or admission holds it back."""
        identity = identity_of(workload)
        counted = self.status.workloads.get(identity)
        if not pods or not (counted or identity in self.stored or identity in self.of_operators):
            return False
        if counted is not None and counted.update_revision:
            return any(each.revision == counted.update_revision for each in pods)
        if counted is not None and counted.cannot_create_pods:
            return False
        is_paused = isinstance(workload, api.Deployment) and workload.paused
        return not (is_paused or waits_for_deletion(workload))

    def _holds_its_place(self, pod: PodStatus, workload: Workload) -> bool:
        """Whether a pod has no replacement. A StatefulSet waits for a terminating pod, even on a node that is down."""
        is_waited_for = pod.is_terminating and isinstance(workload, api.StatefulSet | api.DaemonSet)
        return pod.is_active or is_waited_for

    def _counts(self, workload: Workload, healthy: int, listed: int, *, has_pods: bool) -> tuple[int, int, int]:
        """The wanted, the ready and the existing pods. The controller's counters stand in for unlisted pods."""
        identity, replicas = identity_of(workload), replicas_of(workload) or listed
        counted = self.status.workloads.get(identity)
        if counted is None:  # the replicas of a manifest that was never applied may differ from the real ones
            size = replicas if identity in self.of_operators else self.status.sizes.get(identity, min(replicas, listed))
            return size * has_pods, healthy, listed
        if listed < counted.pods:
            return counted.wanted, min(counted.ready, counted.pods - listed + healthy), counted.pods
        return counted.wanted, healthy, listed

    def _is_starting(self, pod: PodStatus, startup_seconds: int | None) -> bool:
        """Whether a pod is new, and shows no fault yet. So is one that is leaving, because its successor will be."""
        if pod.is_terminating:
            return not is_overdue(pod, self.taken)
        if (
            pod.reason
            or pod.start_time is None
            or pod.restarts
            or any(c.waiting not in STARTING for c in pod.containers)
        ):
            return False
        was_ready = pod.ready_time is not None and pod.ready_time > pod.start_time + 1
        return not was_ready and self.taken - pod.start_time <= max(MIN_STARTING_SECONDS, 2 * (startup_seconds or 0))

    def _cannot_start(
        self, workload: Workload, healthy: Sequence[PodStatus], others: Sequence[PodStatus]
    ) -> Literal["", "released", "all"]:
        """Which new pods would fail. An image or a setting that is gone affects them all, and so does a bad release.

        Only a Deployment still makes pods of the old template.
        """
        working = {each.revision for each in healthy}
        broken = [each for each in others if each.node and each.node not in self.dead_nodes]
        never_ran = [each for each in broken if any(c.waiting not in (*STARTING, CRASHING) for c in each.containers)]
        if any(each.revision in working for each in never_ran):
            return "all"
        startup = _startup_seconds(template_of(workload).spec, healthy)
        oldest = min((each.start_time or 0 for each in healthy), default=None)
        newer = (each for each in broken if oldest is not None and (each.start_time or oldest) >= oldest)
        if any(each.revision not in working and not self._is_starting(each, startup) for each in newer):
            return "released" if isinstance(workload, api.Deployment) else "all"
        return ""

    def _memory_use(self, name: str, pods: Sequence[PodStatus]) -> MemoryUse | None:
        """The use on each node as it was measured. A pod elsewhere uses as much as the largest one."""
        uses = ((pod.node, self.status.memory.get((pod.namespace, pod.name))) for pod in pods)
        on = grouped((node, sum(use.values())) for node, use in uses if use is not None)
        measured = {node: tuple(uses) for node, uses in on.items()}
        return MemoryUse(anywhere=max(map(max, on.values())), workload=name, measured=measured) if on else None


def why_unready(pod: PodStatus, dead_nodes: Collection[str] = ()) -> str:
    """What `kubectl get pods` shows, or the condition of its node."""
    if pod.node in dead_nodes:
        return f"{pod.node} {NOT_READY}"
    waiting = [each.waiting for each in pod.containers if each.waiting not in STARTING]
    return "Terminating" if pod.is_terminating else next(iter(waiting), "Pending" if pod.phase == "Pending" else "")


def is_overdue(pod: PodStatus, now: int) -> bool:
    """Whether a pod should have been gone long ago."""
    return pod.deletion_time is not None and now - pod.deletion_time > OVERDUE_SECONDS


def _of_old_revisions(pods: Sequence[PodStatus]) -> frozenset[str]:
    """The names of all pods but those of the revision that has appeared last."""
    appeared = [*dict.fromkeys(each.revision for each in sorted(pods, key=lambda each: each.start_time or 0))]
    return frozenset(each.name for each in pods if each.revision != appeared[-1])


def _startup_seconds(spec: api.PodSpec, pods: Sequence[PodStatus]) -> int | None:
    """The typical time from getting a node to being ready. Without a probe, that says nothing about listening."""
    if not any(each.readiness_probe or each.startup_probe for each in long_running(spec)):
        return None
    times = [
        pod.ready_time - pod.start_time
        for pod in pods
        if pod.ready_time is not None and pod.start_time is not None and not pod.restarts
    ]
    plausible = [each for each in times if 0 < each <= MAX_STARTUP_SECONDS]
    return median_high(plausible) if plausible else None
