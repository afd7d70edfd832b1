"""The steps of the Job controller, pods that run to completion, and what a user does with Jobs.

Source: pkg/controller/job, https://kubernetes.io/docs/concepts/workloads/controllers/job/
"""

from functools import cache
from typing import Any

import pytest
from support.kubernetes.clusters import (
    PI,
    WORKER,
    after,
    busy_cluster,
    changed,
    disruption_budget,
    indexed_job,
    is_enabled,
    job,
    manifests,
    pod,
    small_system,
    topology,
)

from clusterproof import Timer
from clusterproof.checker.check import check_system
from clusterproof.checker.results.verdict import Verdict
from clusterproof.models.kubernetes.check_scope import Scope
from clusterproof.models.kubernetes.cluster import cluster_system
from clusterproof.models.kubernetes.components import (
    apiserver,
    application,
    disruption_controller,
    faults,
    garbage_collector,
    job_controller,
    job_status_controller,
    kubectl_jobs,
    kubelet,
    pod_gc,
    ttl_after_finished,
)
from clusterproof.models.kubernetes.decisions.job_failures import DEFAULT_BACKOFF_SECONDS
from clusterproof.models.kubernetes.explain.narration import describe
from clusterproof.models.kubernetes.kubectl.api_objects.instant import Instant
from clusterproof.models.kubernetes.kubectl.api_objects.jobs import jobs
from clusterproof.models.kubernetes.state import Cluster, ContainerState, PodPhase
from clusterproof.models.kubernetes.state.job_state import JobEnd, PodCount
from clusterproof.models.kubernetes.state.names import BudgetId, PodId

A, B = PodId("pi-a"), PodId("pi-b")
FIRST, SECOND = PodId("pi-0-a"), PodId("pi-1-a")
FAIL_ON_42 = "podFailurePolicy: {rules: [{action: FailJob, onExitCodes: {operator: In, values: [42]}}]}"


@cache
def busy(spec: str = "", pod: str = "restartPolicy: Never", version: str = "1.35") -> Cluster:
    """Return a Job whose pods already run."""
    return busy_cluster(job(spec, pod=pod), version=version)


def completed(c: Cluster, p: PodId = A) -> Cluster:
    """Return the state in which a pod has completed and its kubelet has reported it."""
    return after(after(c, application.complete, p), kubelet.report_status, c.pods[p].node, p)


def crashed(c: Cluster, p: PodId = A) -> Cluster:
    """Return the state in which a pod has failed and its kubelet has reported it."""
    return after(after(c, faults.crash_container, p), kubelet.report_status, c.pods[p].node, p)


def synced(c: Cluster) -> Cluster:
    """Return the state after all steps that the Job controller can take."""
    steps: list[tuple[Any, Any]] = [(job_controller.create_pod, PI), (job_status_controller.update_status, PI)]
    steps += [
        (action, p) for p in c.scope.job_of for action in (job_controller.remove_finalizer, job_controller.delete_pod)
    ]
    while ready := next(((action, each) for action, each in steps if is_enabled(c, action, each)), None):
        c = after(c, *ready)
    return c


# ---------------------------------------------------------------- pods that end


@pytest.mark.slow
@pytest.mark.parametrize(("policy", "phase"), [("Never", PodPhase.SUCCEEDED), ("OnFailure", PodPhase.SUCCEEDED)])
def test_a_pod_that_has_done_its_work_has_succeeded(policy: str, phase: PodPhase) -> None:
    """A pod that completes has succeeded: its container is not restarted, and it is not ready any more."""
    c = completed(busy(pod=f"restartPolicy: {policy}"))

    assert (c.pods[A].phase, c.pods[A].ready) == (phase, False)
    assert not is_enabled(c, kubelet.restart_container, WORKER, A)


@pytest.mark.slow
def test_a_pod_fails_for_good_where_it_is_not_restarted() -> None:
    """A failed pod stays failed with restartPolicy Never, and with OnFailure its container restarts."""
    assert crashed(busy()).pods[A].phase is PodPhase.FAILED

    again = crashed(busy(pod="restartPolicy: OnFailure"))
    assert again.pods[A].phase is PodPhase.RUNNING
    assert is_enabled(again, kubelet.restart_container, WORKER, A)


def test_a_bare_pod_runs_to_completion_too() -> None:
    """A bare pod whose restartPolicy is not Always also runs to completion."""
    bare = PodId("bare")
    c = completed(busy_cluster(pod("restartPolicy: OnFailure")), bare)

    assert c.pods[bare].phase is PodPhase.SUCCEEDED


@pytest.mark.slow
def test_what_a_reboot_takes_has_failed_where_it_is_not_restarted() -> None:
    """After a reboot, a running pod that is not restarted has failed, and one
    that had completed has still succeeded.
    """
    down = after(busy(), faults.reboot_node, WORKER)
    back = after(after(down, faults.start_node, WORKER), kubelet.sync, WORKER)
    assert not is_enabled(back, kubelet.start_container, WORKER, A)
    assert after(back, kubelet.report_status, WORKER, A).pods[A].phase is PodPhase.FAILED

    done = after(after(busy(), application.complete, A), faults.reboot_node, WORKER)
    assert done.containers[A].state is ContainerState.COMPLETED
    assert not after(after(busy(), application.complete, A), faults.crash_node, WORKER).containers


@pytest.mark.slow
def test_an_ended_pod_frees_its_place() -> None:
    """A finished pod frees its place on the node for the next one."""
    system = small_system(job("completions: 2"), pods=1, properties=["jobs-finish"])

    assert {p.verdict for p in check_system(system, sliced=False).properties} == {Verdict.PROVED}


# ---------------------------------------------------------------- counting


@pytest.mark.slow
def test_an_end_is_counted_in_three_writes() -> None:
    """The end of a pod is counted in three writes: it is noted, the finalizer is removed, and the counter increases."""
    c = completed(busy())
    assert c.job_pods[A].finalizer

    noted = after(c, job_status_controller.update_status, PI)
    assert (noted.jobs[PI].succeeded, noted.job_pods[A].count) == (0, PodCount.SUCCEEDED)
    assert (noted.jobs[PI].target, noted.jobs[PI].finished) == (JobEnd.COMPLETE, False)
    free = after(noted, job_controller.remove_finalizer, A)
    assert not free.job_pods[A].finalizer
    counted = after(free, job_status_controller.update_status, PI)
    assert (counted.jobs[PI].succeeded, counted.jobs[PI].finished) == (1, True)
    assert A in counted.pods
    assert A not in counted.job_pods


@pytest.mark.slow
def test_a_finalizer_is_removed_only_once_the_end_is_noted() -> None:
    """The finalizer of a pod is removed only after its end was noted, so that a restarted controller does not forget
    it.
    """
    assert not is_enabled(completed(busy()), job_controller.remove_finalizer, A)
    assert not is_enabled(busy(), job_controller.remove_finalizer, A)


@pytest.mark.slow
def test_completed_indexes_are_noted_by_their_numbers() -> None:
    """An Indexed Job notes the numbers of completed indexes, and needs no list of uncounted pods."""
    c = synced(completed(busy_cluster(indexed_job()), SECOND))
    assert (c.jobs[PI].completed_indexes, c.jobs[PI].succeeded, c.jobs[PI].finished) == ("1", 1, False)

    assert synced(completed(c, FIRST)).jobs[PI].completed_indexes == "0,1"


@pytest.mark.slow
def test_a_job_is_complete_before_1_31_though_a_pod_still_terminates() -> None:
    """Before 1.31 a Job is complete while a pod still terminates; from 1.31 on it waits."""
    for version, finished in (("1.30", True), ("1.35", False)):
        c = changed(busy("completions: 1", version=version), "pods", A, deleting=True)
        replaced = synced(changed(synced(c), "jobs", PI, back_off=Timer(0)))
        c = changed(replaced, "pods", B, phase=PodPhase.SUCCEEDED)
        assert synced(c).jobs[PI].finished is finished, version


# ---------------------------------------------------------------- failures


@pytest.mark.slow
def test_a_failed_pod_is_replaced_after_a_while() -> None:
    """A failed pod is replaced after ten seconds; a restarted controller forgets this wait."""
    c = synced(crashed(busy()))
    assert c.jobs[PI].failed == 1
    assert c.jobs[PI].back_off == Timer(DEFAULT_BACKOFF_SECONDS)
    assert not is_enabled(c, job_controller.create_pod, PI)

    due = changed(c, "jobs", PI, back_off=Timer(0))
    assert B in after(due, job_controller.create_pod, PI).pods
    (forgotten,) = faults.kill_process.outcomes(c, "kube-controller-manager").values()
    assert forgotten.jobs[PI].back_off == Timer()


@pytest.mark.slow
def test_one_failure_too_many_ends_the_job() -> None:
    """With backoffLimit 0 the first failure ends the Job: its running pods are deleted, and then it is Failed."""
    c = synced(crashed(busy("backoffLimit: 0\nparallelism: 2\ncompletions: 2")))

    assert (c.jobs[PI].target, c.jobs[PI].reason) == (JobEnd.FAILED, "BackoffLimitExceeded")
    assert c.pods[B].deleting
    assert not c.jobs[PI].finished
    assert not is_enabled(c, job_controller.create_pod, PI)


@pytest.mark.slow
def test_the_deadline_ends_the_job() -> None:
    """activeDeadlineSeconds ends a Job, counted from its startTime."""
    c = busy("activeDeadlineSeconds: 60")
    assert c.jobs[PI].deadline == Timer(60)

    over = synced(changed(c, "jobs", PI, deadline=Timer(0)))
    assert over.jobs[PI].reason == "DeadlineExceeded"
    assert over.pods[A].deleting


@pytest.mark.slow
def test_an_index_fails_by_itself() -> None:
    """With backoffLimitPerIndex 0, one failure ends only its own index."""
    c = crashed(busy_cluster(indexed_job("backoffLimitPerIndex: 0")), FIRST)
    c = synced(after(c, job_status_controller.note_failed_index, FIRST))

    assert (c.jobs[PI].failed_indexes, c.jobs[PI].target) == ("0", JobEnd.OPEN)
    ended = synced(completed(c, SECOND)).jobs[PI]
    assert (ended.reason, ended.failed_indexes, ended.completed_indexes) == ("FailedIndexes", "0", "1")
    assert not is_enabled(completed(c, SECOND), job_status_controller.note_failed_index, SECOND)


@pytest.mark.slow
def test_an_index_that_may_fail_again_waits_and_carries_its_count_on() -> None:
    """A failed pod keeps its finalizer until the next pod of its index has taken over the number of failures."""
    c = crashed(busy_cluster(indexed_job("backoffLimitPerIndex: 1")), FIRST)
    waiting = after(c, job_status_controller.note_failed_index, FIRST)
    assert waiting.job_pods[FIRST].back_off == Timer(DEFAULT_BACKOFF_SECONDS)
    assert not is_enabled(waiting, job_controller.create_pod, PI)
    assert not is_enabled(waiting, job_controller.remove_finalizer, FIRST)

    due = changed(waiting, "job_pods", FIRST, back_off=Timer(0))
    replaced = after(due, job_controller.create_pod, PI)
    assert replaced.job_pods[PodId("pi-0-b")].index_failures == 1
    assert is_enabled(replaced, job_controller.remove_finalizer, FIRST)


@pytest.mark.slow
def test_what_a_failure_means_depends_on_the_exit_code() -> None:
    """Both an exit code that podFailurePolicy names and one that it does not name are tried."""
    c = crashed(busy(FAIL_ON_42))
    outcomes = job_status_controller.update_status.outcomes(c, PI)

    assert set(outcomes) == {"exit code=42", "exit code=1"}
    assert outcomes["exit code=42"].jobs[PI].reason == "PodFailurePolicy"
    assert outcomes["exit code=1"].jobs[PI].target is JobEnd.OPEN


@pytest.mark.slow
def test_a_failure_that_is_ignored_does_not_count() -> None:
    """A pod with an ignored failure is replaced at once, and does not count."""
    ignore = (
        "backoffLimit: 0\npodFailurePolicy: {rules: [{action: Ignore, onExitCodes: {operator: NotIn, values: [1]}}]}"
    )
    outcomes = job_status_controller.update_status.outcomes(crashed(busy(ignore)), PI)
    ignored = next(c for c in outcomes.values() if c.jobs[PI].target is JobEnd.OPEN)

    assert (synced(ignored).jobs[PI].failed, B in synced(ignored).pods) == (0, True)


# ---------------------------------------------------------------- deletion


@pytest.mark.slow
def test_a_deleted_pod_is_replaced_at_once_or_when_it_has_ended() -> None:
    """podReplacementPolicy decides whether a deleted pod is replaced at once, or after it has ended."""
    at_once = changed(busy("podReplacementPolicy: TerminatingOrFailed"), "pods", A, deleting=True)
    assert synced(at_once).jobs[PI].failed == 1

    later = synced(changed(busy("podReplacementPolicy: Failed"), "pods", A, deleting=True))
    assert (later.jobs[PI].failed, later.jobs[PI].active) == (0, 0)
    assert not is_enabled(later, job_controller.create_pod, PI)


@pytest.mark.slow
def test_the_finalizer_keeps_an_object_that_is_deleted() -> None:
    """A deleted pod with a finalizer stays until the finalizer is removed."""
    c = changed(busy("podReplacementPolicy: Failed"), "pods", A, deleting=True)
    c = after(after(c, kubelet.hear_deletion, WORKER, A), kubelet.stop_container, WORKER, A)
    assert not is_enabled(c, kubelet.finish_deletion, WORKER, A)

    ended = after(c, kubelet.report_status, WORKER, A)
    assert ended.pods[A].phase is PodPhase.FAILED
    assert not is_enabled(ended, kubelet.finish_deletion, WORKER, A)
    assert apiserver.is_held(ended, A)
    assert A not in synced(ended).pods


@pytest.mark.slow
def test_the_pod_collector_fails_what_no_kubelet_takes_leave_of() -> None:
    """The pod garbage collector marks a deleted pod without a node as Failed, because its finalizer would keep it
    forever.
    """
    c = changed(busy("podReplacementPolicy: Failed"), "pods", A, deleting=True, node=None, phase=PodPhase.PENDING)
    assert synced(c).job_pods[A].count is PodCount.OPEN

    assert A not in synced(after(c, pod_gc.fail_unscheduled_pod, A)).pods
    assert not is_enabled(busy(), pod_gc.fail_unscheduled_pod, A)


@pytest.mark.slow
def test_the_pods_of_a_deleted_job_go() -> None:
    """After a Job is deleted, its pods lose their finalizers, and the garbage collector deletes them."""
    c = after(busy(), kubectl_jobs.delete_job, PI)

    assert not after(c, job_controller.remove_finalizer, A).job_pods
    assert after(c, garbage_collector.delete_pod, A).pods[A].deleting


@pytest.mark.slow
def test_a_job_goes_after_its_time_with_its_pods() -> None:
    """ttlSecondsAfterFinished after its end, a Job is deleted in the foreground with its pods."""
    c = synced(completed(busy("ttlSecondsAfterFinished: 60")))
    assert c.jobs[PI].ttl == Timer(60)
    assert not is_enabled(c, ttl_after_finished.delete_job, PI)

    going = after(changed(c, "jobs", PI, ttl=Timer(0)), ttl_after_finished.delete_job, PI)
    assert not is_enabled(going, garbage_collector.finish_job_deletion, PI)
    emptied = after(going, garbage_collector.delete_pod, A)
    assert not after(emptied, garbage_collector.finish_job_deletion, PI).jobs


# ---------------------------------------------------------------- suspension, parallelism


@pytest.mark.slow
def test_a_suspended_job_lets_its_pods_go() -> None:
    """When a Job is suspended, its pods lose their finalizers before they are deleted, so that they do not count as
    failed.
    """
    c = busy_cluster(job(), second=(job("suspend: true"),))
    suspended = synced(changed(c, "jobs", PI, manifest=1))

    assert (suspended.jobs[PI].suspended, suspended.jobs[PI].started) == (True, False)
    assert suspended.pods[A].deleting
    assert A not in suspended.job_pods
    assert suspended.jobs[PI].failed == 0


@pytest.mark.slow
def test_a_resumed_job_says_so() -> None:
    """After a Job is resumed, its condition Suspended is False; a Job that was
    never suspended has no such condition.
    """
    c = busy_cluster(job(), second=(job("suspend: true"),))
    assert c.jobs[PI].suspended is None
    suspended = synced(changed(c, "jobs", PI, manifest=1))
    resumed = synced(changed(suspended, "jobs", PI, manifest=0))

    assert (resumed.jobs[PI].suspended, resumed.jobs[PI].started) == (False, True)
    shown = [next(iter(jobs(Instant(cluster=each))))["status"]["conditions"] for each in (suspended, resumed)]
    assert [(one["status"], one["reason"]) for (one,) in shown] == [("True", "JobSuspended"), ("False", "JobResumed")]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("policy", "expected"),
    [("", Verdict.REFUTED), ("podReplacementPolicy: Failed", Verdict.PROVED)],
    ids=["the default", "Failed"],
)
def test_two_pods_of_an_index_run_at_a_time(policy: str, expected: Verdict) -> None:
    """A terminating pod of an index runs beside its replacement, unless podReplacementPolicy is Failed."""
    system = small_system(
        indexed_job(policy, completions=1),
        faults={"ignore-sigterm": 1},
        actions={"delete-pod": 1},
        properties=["jobs-keep-their-parallelism"],
    )

    assert {found.doc.split()[0]: found.verdict for found in check_system(system).properties}["At"] is expected


@pytest.mark.slow
def test_a_surplus_pod_goes_when_parallelism_shrinks() -> None:
    """When parallelism decreases, any one of equally ranked pods may be deleted."""
    two, one = job("completions: 3\nparallelism: 2"), job("completions: 3\nparallelism: 1")
    c = changed(busy_cluster(two, second=(one,)), "jobs", PI, manifest=1)
    assert [is_enabled(c, job_controller.delete_pod, p) for p in (A, B)] == [True, True]

    let_go = after(c, job_controller.delete_pod, B)
    assert not is_enabled(let_go, job_controller.delete_pod, A)
    assert after(let_go, job_controller.delete_pod, B).pods[B].deleting
    unready = changed(c, "pods", A, ready=False)
    assert not is_enabled(unready, job_controller.delete_pod, B)


@pytest.mark.slow
def test_a_work_queue_starts_no_new_pod_after_the_first_success() -> None:
    """A work queue starts no new pod after its first success, and is complete when no pod runs."""
    c = synced(completed(busy("parallelism: 2")))

    assert not is_enabled(c, job_controller.create_pod, PI)
    assert (c.jobs[PI].target, synced(completed(c, B)).jobs[PI].finished) == (JobEnd.OPEN, True)


# ---------------------------------------------------------------- around it


def test_jobs_are_applied_when_the_check_begins() -> None:
    """Jobs start when the check begins, while everything else is already deployed."""
    (start,) = small_system(job(), pod(), properties=()).initial_states

    assert list(start.pods) == ["bare"]
    assert (start.kubectl.applied, start.kubectl.to_apply) == (1, 2)


def test_the_first_deployed_state_has_jobs_that_are_over() -> None:
    """The first deployed state, which kubectl shows for manifests, has finished Jobs."""
    system, _ = cluster_system([manifests(job())], topology(), Scope(), first_only=True)

    assert [j.finished for c in system.initial_states for j in c.jobs.values()] == [True]


@pytest.mark.slow
def test_a_percentage_of_a_jobs_pods_cannot_be_told() -> None:
    """A budget with a percentage allows no disruption for the pods of a Job, because a Job has no scale."""
    budget = disruption_budget("maxUnavailable: 50%").replace("app: web", "app: pi")
    c = busy_cluster(job(), budget)

    assert disruption_controller.wanted_status(c, BudgetId("web")) is None


@pytest.mark.slow
def test_a_job_on_a_lost_machine_does_not_finish() -> None:
    """A Job with a pod on a lost machine does not finish from 1.31 on; before, it did."""
    options: Any = {"workers": 2, "faults": {"crash-node": 1}, "properties": ["jobs-finish"]}
    verdicts = {
        version: {p.verdict for p in check_system(small_system(job(), version=version, **options)).properties}
        for version in ("1.30", "1.35")
    }

    assert verdicts == {"1.30": {Verdict.PROVED}, "1.35": {Verdict.REFUTED}}


@pytest.mark.slow
def test_a_state_names_its_jobs() -> None:
    """The description of a state has the succeeded and the wanted pods of each Job, and their nodes."""
    assert describe(busy()) == ["Job/pi has 0/1 completions; pi-a runs on kind-worker"]
    assert describe(completed(busy())) == ["Job/pi has 0/1 completions; pi-a Succeeded"]
