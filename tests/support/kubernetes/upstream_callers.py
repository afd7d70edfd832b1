"""Functions of Kubernetes that call the decisions, where the model has actions instead.

Upstream's tests are written against these callers, so tests reach the model's decisions through them.
"""

from collections.abc import Callable, Hashable, Iterable, Mapping, Sequence
from functools import cmp_to_key

from attrs import define, frozen

from clusterproof.models.kubernetes.api import PodSpec, Taint, Toleration
from clusterproof.models.kubernetes.decisions import taint_eviction
from clusterproof.models.kubernetes.decisions.daemonset import NODE_NAME_FIELD
from clusterproof.models.kubernetes.decisions.garbage_collector import (
    Action,
    Decision,
    Dependent,
    LiveObject,
    OwnerReference,
    ReferenceState,
    decide_by_references,
    process_deleting_dependents_item,
)
from clusterproof.models.kubernetes.decisions.job import JobPod, JobView, has_valid_index
from clusterproof.models.kubernetes.decisions.job_indexes import indexes_text
from clusterproof.models.kubernetes.decisions.job_sync import (
    JobCounts,
    JobPlan,
    count_pods,
    failure_reason,
    has_ended,
    is_complete,
    manage_job,
)
from clusterproof.models.kubernetes.decisions.percent import IntOrPercent, max_unavailable
from clusterproof.models.kubernetes.decisions.replicaset import (
    PodView,
    compare_for_deletion,
    pods_ranked_by_related_pods_on_same_node,
)
from clusterproof.models.kubernetes.decisions.taint_eviction import get_no_execute_taints, process_pod_on_node


def slow_start_batch(count: int, call: Callable[[], bool], initial_batch_size: int = 1) -> tuple[int, int]:
    """(calls, successes) of making count calls in batches of 1, 2, 4..., stopping after a batch with a failure.

    Source: replica_set.go, slowStartBatch
    """
    calls = successes = 0
    size = min(count, initial_batch_size)
    while size > 0:
        succeeded = sum(1 for _ in range(size) if call())
        calls += size
        successes += succeeded
        if succeeded < size:
            break
        size = min(2 * size, count - calls)
    return calls, successes


def get_pods_to_delete(
    pods: Sequence[PodView], related: Iterable[PodView], count: int, now_seconds: float | None = None
) -> tuple[PodView, ...]:
    """The pods to delete when ties go to the pod that stands first. Source: replica_set.go, getPodsToDelete."""
    if count >= len(pods):
        return tuple(pods)

    def compare(a: tuple[PodView, int], b: tuple[PodView, int]) -> int:
        return compare_for_deletion(*a, *b, now_seconds)

    ranked = zip(pods, pods_ranked_by_related_pods_on_same_node(pods, related), strict=True)
    return tuple(pod for pod, _ in sorted(ranked, key=cmp_to_key(compare))[:count])


@frozen(kw_only=True)
class JobSync:
    """What one sync does, and the status that it writes.

    creations: pods asked for; created_indexes: theirs, of an indexed Job. deletions: pods that were deleted.
    finalizers_removed: pods whose end is counted from now on, or that are let go. condition, reason: what was added.
    """

    active: int = 0
    ready: int = 0
    terminating: int = 0
    succeeded: int = 0
    failed: int = 0
    creations: int = 0
    created_indexes: tuple[int, ...] = ()
    deletions: int = 0
    finalizers_removed: int = 0
    completed_indexes: str = ""
    condition: str = ""
    reason: str = ""


Request = Callable[[str], bool]
"""Asks the API server to create, patch or delete a pod; tells whether that succeeded."""


def sync_job(
    job: JobView, pods: Sequence[JobPod], request: Request = lambda _: True, *, expectations_met: bool = True
) -> JobSync:
    """What one sync comes to. expectations_met: whether earlier creations and deletions have been observed."""
    counts = count_pods(job, pods)
    sync = _Sync(job, pods, counts, request, len(counts.active))
    finished = failure_reason(job, pods, counts)
    if finished:
        deleted = sum(request("delete") for _ in counts.active)
        sync.deletions += deleted
        if deleted != sync.active or not expectations_met:
            finished = ""
        sync.active -= deleted
    else:
        if expectations_met and not job.deleting:
            sync.carry_out(manage_job(job, pods, counts))
        if is_complete(job, counts.succeeded, sync.active):
            finished = "Complete"
    return sync.result(finished, managed=expectations_met and not job.deleting)


@define
class _Sync:
    """The writes of one sync, and the status in the end."""

    job: JobView
    pods: Sequence[JobPod]
    counts: JobCounts
    request: Request
    active: int
    deletions: int = 0
    patches: int = 0
    creations: int = 0
    created: tuple[int, ...] = ()

    def carry_out(self, plan: JobPlan) -> None:
        """A surplus pod is let go before it is deleted, so that it does not count as failed. Source: deleteJobPods"""
        for _ in plan.delete:
            self.patches += 1
            deleted = self.request("patch") and self.request("delete")
            self.deletions += deleted
            self.active -= deleted
        self.created = plan.indexes
        self.creations, successes = slow_start_batch(plan.create, lambda: self.request("create"))
        self.active += successes

    def result(self, finished: str, *, managed: bool) -> JobSync:
        """The status; when the Job is over, whatever has not ended has failed. A count needs its finalizer removed."""
        job, over = self.job, finished not in ("", "Complete")
        done = [pod for pod in self.pods if finished or job.deleting or has_ended(job, pod)]
        removed = sum(self.request("patch") for _ in done) == len(done)
        left = [pod for pod in self.pods if not has_ended(job, pod) and has_valid_index(job, pod)]
        suspended = managed and job.suspend and not finished
        reason = {"": "JobSuspended" if suspended else "", "Complete": ""}.get(finished, finished)
        return JobSync(
            active=self.active,
            ready=sum(pod.ready for pod in self.counts.active),
            terminating=self.counts.terminating,
            succeeded=self.counts.succeeded if removed else job.succeeded,
            failed=self.counts.failed + (len(left) if over else 0) if removed else job.failed,
            creations=self.creations,
            created_indexes=self.created,
            deletions=self.deletions,
            finalizers_removed=self.patches + len(done),
            completed_indexes=indexes_text(self.counts.completed),
            condition="Failed" if over else finished or ("Suspended" if suspended else ""),
            reason=reason,
        )


def parse_completion_index(text: str) -> int | None:
    """The index in a pod's annotation; None if it is missing or invalid. Source: getCompletionIndex."""
    return int(text) if text.isascii() and text.isdecimal() else None


@frozen(kw_only=True)
class Item:
    """An object as the collector's graph knows it.

    deleting_dependents: it is being deleted, in the foreground.
    """

    uid: str
    deleting: bool = False
    deleting_dependents: bool = False
    dependents: tuple[Dependent, ...] = ()


class NotReadError(LookupError):
    """An object could not be read, for another reason than that it does not exist."""


class NamespacedOwnerOfClusterScopedObjectError(LookupError):
    """A cluster-scoped object names an owner of a namespaced kind, so the owner is ambiguous."""


def attempt_to_delete_item(
    item: Item,
    get_item: Callable[[], LiveObject | None],
    classify: Callable[[OwnerReference], ReferenceState],
) -> Decision:
    """What to do about an item; get_item reads it, classify reads an owner, and both are asked only where needed.

    They may raise NotReadError and NamespacedOwnerOfClusterScopedObjectError. Source: attemptToDeleteItem
    """
    if item.deleting and not item.deleting_dependents:
        return Decision(Action.NONE)
    try:
        latest = get_item()
        if latest is None or latest.uid != item.uid:
            return Decision(Action.VIRTUAL_DELETE_EVENT)
        if item.deleting_dependents:
            return process_deleting_dependents_item(item.dependents)
        states = [classify(reference) for reference in latest.owner_references]
    except NotReadError:
        return Decision(Action.NONE, retry=True)
    except NamespacedOwnerOfClusterScopedObjectError:
        return Decision(Action.UNRESOLVABLE)
    return decide_by_references(states, item.dependents, latest.finalizers)


def handle_node_update[PodKey: Hashable](
    pods: Mapping[PodKey, Sequence[Toleration]], taints: Iterable[Taint], scheduled: Iterable[PodKey] = ()
) -> dict[PodKey, taint_eviction.Decision]:
    """The decision for every pod on a node whose taints are these now.

    pods: the tolerations of each pod on the node; scheduled: the pods with a running timer.
    Source: taint_eviction.go, handleNodeUpdate
    """
    driving, timed = get_no_execute_taints(taints), frozenset(scheduled)
    return {pod: process_pod_on_node(tolerations, driving, pod in timed) for pod, tolerations in pods.items()}


def min_available(strategy: str, replicas: int, surge: IntOrPercent | None, unavailable: IntOrPercent | None) -> int:
    """How many of a Deployment's replicas must stay available during its rolling update; 0 for Recreate.

    Source: deployment_util.go, MinAvailable
    """
    if strategy != "RollingUpdate":
        return 0
    return replicas - max_unavailable(strategy, replicas, surge, unavailable)


def get_target_node_name(spec: PodSpec) -> str:
    """The node that a daemon pod is for, bound or not. Source: daemonset_util.go, GetTargetNodeName.

    Raises ValueError when its affinity does not pin it to one node.
    """
    if spec.node_name:
        return spec.node_name
    for term in spec.required_node_affinity or ():
        for field in term.match_fields:
            if field.key == NODE_NAME_FIELD and field.operator == "In":
                if len(field.values) != 1:
                    raise ValueError(f"the pod is pinned to {len(field.values)} nodes: a daemon pod is for one")
                return field.values[0]
    raise ValueError("the pod has no node, and no required node affinity to the name of one")
