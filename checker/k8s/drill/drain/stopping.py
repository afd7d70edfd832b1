"""Whether kubectl evicts a pod, whether the pod then goes away, and what that does to its Job."""

from collections.abc import Iterator, Sequence

from clusterproof.checker.k8s.cluster.present.admission import admission
from clusterproof.checker.k8s.cluster.present.factors import Condition, Factor, Obstacle
from clusterproof.checker.k8s.cluster.present.health import is_overdue
from clusterproof.checker.k8s.cluster.present.snapshot import LivePod, Snapshot
from clusterproof.checker.k8s.drill.drain.records import Treatment
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.api.status import PodStatus
from clusterproof.models.kubernetes.decisions import drain_filters, job_failures
from clusterproof.models.kubernetes.decisions.webhooks import DELETE, REPORT, UPDATE
from clusterproof.wording import counted, series

OWN_FINALIZERS = ("foregroundDeletion", "orphan")
"""Kubernetes removes these from a pod by itself."""
JOB_FINALIZERS = (*OWN_FINALIZERS, "batch.kubernetes.io/job-tracking")
LONG_GRACE_SECONDS = 600
"""Whoever sets a longer grace period expects the pod to use it."""
EXIT_CODES = (143, 137)
"""Those of a container that SIGTERM or SIGKILL ends."""


def treatment_of(cluster: Snapshot, pod: PodStatus) -> tuple[Treatment, Factor | None]:
    """What kubectl does with a pod, and why it refuses it."""
    if not cluster.is_read(pod.namespace):
        return Treatment.UNKNOWN, None
    if pod.is_mirror:
        return Treatment.SKIPS, None
    kind, name = pod.controller or ("", "")
    flags = drain_filters.needed_flags(
        has_ended=pod.has_ended,
        of_daemon_set=kind == "DaemonSet",
        has_controller=pod.controller is not None,
        has_empty_dir=pod.spec.has_empty_dir,
    )
    if drain_filters.FORCE in flags:
        return Treatment.REFUSES, Factor(Obstacle.NO_CONTROLLER, Ref("Pod", pod.name, pod.namespace))
    if drain_filters.IGNORE_DAEMON_SETS not in flags:
        return Treatment.EVICTS, None
    daemon_set = Ref(kind, name, pod.namespace)
    exists = cluster.inventory.exists(kind, pod.namespace, name)
    if exists is False:
        return Treatment.REFUSES, Factor(Obstacle.NO_DAEMON_SET, daemon_set)
    return Treatment.SKIPS, None if exists else Factor(Condition.EXISTS, daemon_set)


def stop_seconds(cluster: Snapshot, pod: PodStatus) -> int:
    """How long an evicted pod may take to stop."""
    if pod.has_ended:
        return 0
    if pod.deletion_time is not None:
        return max(pod.deletion_time - cluster.present.taken, 0)
    return pod.spec.termination_grace_period_seconds


def after_eviction(cluster: Snapshot, pod: LivePod) -> Iterator[Factor]:
    """What keeps an evicted pod in the API server, where kubectl waits for it to vanish."""
    status = pod.status
    own = JOB_FINALIZERS if pod.workload.kind in ("Job", "Pod") else OWN_FINALIZERS
    foreign = [each for each in status.finalizers if each not in own]
    if not status.has_ended and status.spec.termination_grace_period_seconds:  # otherwise no kubelet is needed
        if status.node in cluster.present.dead_nodes:
            yield Factor(Obstacle.NODE_DOWN, Ref("Node", status.node))
        yield from admission(cluster, REPORT, status.namespace, status.labels)
        yield from admission(cluster, DELETE, status.namespace, status.labels)
    if is_overdue(status, cluster.present.taken):
        yield Factor(Obstacle.OVERDUE, pod.ref, f", held by {series(foreign)}" if foreign else "")
        return
    yield from (Factor(Condition.FINALIZER, Ref("Finalizer", each)) for each in foreign)
    if status.finalizers:
        yield from admission(cluster, UPDATE, status.namespace, status.labels)
    yield from long_grace_period(cluster, pod)


def long_grace_period(cluster: Snapshot, pod: LivePod) -> Iterator[Factor]:
    """The condition for an evicted or preempted pod that may take long to stop."""
    seconds = stop_seconds(cluster, pod.status)
    if seconds > LONG_GRACE_SECONDS:
        length = counted(seconds // 60, "minute") if seconds % 3600 else counted(seconds // 3600, "hour")
        yield Factor(Condition.GRACE_PERIOD, pod.workload, length)


def is_running_job(pod: LivePod) -> bool:
    """Whether the eviction of a pod interrupts a Job."""
    return pod.workload.kind == "Job" and pod.status.is_active


def job_outcome(cluster: Snapshot, pod: LivePod, evicted: Sequence[LivePod]) -> Iterator[Factor]:
    """Whether the Job of a pod fails. Each evicted pod counts as a failure, unless the podFailurePolicy ignores it."""
    if not is_running_job(pod):
        return
    job = cluster.status.jobs.get((pod.workload.namespace, pod.workload.name))
    if job is None:
        yield Factor(Condition.JOB_RETRIES, pod.workload)
        return
    failures = sum(each.workload == pod.workload and each.status.is_active for each in evicted)
    for code in EXIT_CODES:
        ended = job_failures.EndedPod(
            containers=tuple(job_failures.EndedContainer(name=name, exit_code=code) for name in pod.status.resources),
            conditions=(job_failures.PodCondition(type="DisruptionTarget", status="True"),),
        )
        match = job_failures.match_pod_failure_policy(job.failure_policy, ended)
        if match.action in ("FailJob", "FailIndex"):
            yield Factor(Obstacle.JOB_FAILS, pod.workload, f"its podFailurePolicy says {match.action}")
        elif match.count_failed and failures > job.retries_left:
            yield Factor(Obstacle.JOB_FAILS, pod.workload, "the eviction exceeds its backoffLimit")
