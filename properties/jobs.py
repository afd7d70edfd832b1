"""Jobs: they finish, run no more pods than allowed, stay finished, and count every finished pod once.

Source: https://kubernetes.io/docs/concepts/workloads/controllers/job/
"""

from clusterproof import Claims, StepInfo, Whenever, always, claim, eventually_always, leads_to, step
from clusterproof.models.kubernetes.components import job_controller
from clusterproof.models.kubernetes.components.container_runtime import runs
from clusterproof.models.kubernetes.decisions.job_indexes import parse_indexes_from_string, total
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.job_state import Job, JobEnd, PodCount
from clusterproof.models.kubernetes.state.names import JobId
from clusterproof.models.kubernetes.state.pods import ENDED, is_active
from clusterproof.properties.control_plane_loss import NO_WRITE, unwritten
from clusterproof.properties.lost_workers import lost_workers
from clusterproof.properties.spared_pods import excuses_only_pods
from clusterproof.properties.store import next_revision
from clusterproof.properties.workloads import CONVERGE, was_created, was_refused

PARALLELISM = "jobs-keep-their-parallelism"

# ---------------------------------------------------------------- completion


@leads_to
def jobs_finish(c: Cluster, j: JobId) -> Whenever:
    """A Job completes or fails in the end, unless it is suspended or deleted.

    Its pods are retried until enough have succeeded, or until backoffLimit or a deadline makes the Job fail.
    """
    job = c.jobs.get(j)
    if job is None:
        return Whenever(given=was_refused(c, j), then=not was_refused(c, j))
    manifest = job_controller.manifest_of(c, j)
    idle = manifest.suspend or manifest.parallelism == 0
    return Whenever(given=not idle, then=idle or job.finished or job.deleting)


@eventually_always(name=CONVERGE)
def jobs_converge(c: Cluster, j: JobId) -> Claims:
    """After the last fault, the status of a Job counts its active pods; a finished or suspended Job runs none.

    Source: https://kubernetes.io/docs/concepts/workloads/controllers/job/#suspending-a-job
    """
    job = c.jobs.get(j)
    if job is None or job.deleting:
        yield from was_created(c, j, j)
        return
    if lost_workers(c) and not excuses_only_pods(c):  # its controller counts and deletes the pods of a lost worker, too
        return
    active = [p for p, pod in job_controller.pods_of(c, j) if is_active(pod)]
    yield claim(job.active == len(active), "the status of the Job counts its active pods", j, *active)
    if job.finished or job_controller.manifest_of(c, j).suspend:
        running = [p for p in c.scope.jobs[j].pods if runs(c, p)]
        yield claim(not active and not running, "a Job that is finished or suspended runs no pod", j, *active, *running)


# ---------------------------------------------------------------- while it runs


@always(name=PARALLELISM)
def running_pods_keep_their_parallelism(c: Cluster, j: JobId) -> Claims:
    """At no time do more pods of a Job run than parallelism, nor two of one index; terminating pods count, too.

    With podReplacementPolicy TerminatingOrFailed, the default, Kubernetes does not promise this: a deleted pod is
    replaced at once. With several manifests the largest parallelism counts. Source:
    https://kubernetes.io/docs/concepts/workloads/controllers/job/#pod-replacement-policy
    """
    scope = c.scope.jobs[j]
    running = [p for p in scope.pods if runs(c, p)]
    limit = max(manifest.parallelism for manifest in scope.manifests)
    yield claim(len(running) <= limit, "no more pods run than parallelism", j, *running)
    for index in {scope.index_of.get(p) for p in running} - {None}:
        same = [p for p in running if scope.index_of.get(p) == index]
        yield claim(len(same) <= 1, "one pod per index runs", j, *same)


@step(name=PARALLELISM)
def jobs_keep_their_parallelism(before: Cluster, after: Cluster, by: StepInfo, j: JobId) -> Claims:
    """A Job gets no more pods than `parallelism` and its missing completions allow.

    With podReplacementPolicy Failed, terminating pods count. Two pods of one index are never active.
    """
    if by.component != job_controller.controller.name or j not in before.jobs:
        return
    new = [p for p, pod in job_controller.pods_of(after, j) if p not in before.pods]
    if not new:
        return
    manifest = job_controller.manifest_of(before, j)
    count_terminating = job_controller.view(before, j).only_replace_failed
    running = [
        p
        for p, pod in job_controller.pods_of(after, j)
        if pod.phase not in ENDED and (count_terminating or not pod.deleting)
    ]
    limit = manifest.parallelism
    if manifest.completions is not None:
        limit = min(limit, manifest.completions - before.jobs[j].succeeded)
    yield claim(len(running) <= limit, "no more pods than parallelism, and than completions are missing", j, *running)
    for index in {after.scope.jobs[j].index_of.get(p) for p in new} - {None}:
        same = [p for p in running if after.scope.jobs[j].index_of.get(p) == index]
        yield claim(len(same) <= 1, "one pod per index", j, *same)


@step
def finished_jobs_stay_finished(before: Cluster, after: Cluster, j: JobId) -> Claims:
    """A Job that has completed or failed stays so, and creates no more pods.

    Source: https://kubernetes.io/docs/concepts/workloads/controllers/job/#job-termination-and-cleanup
    """
    old, new = before.jobs.get(j), after.jobs.get(j)
    if old is None or old.target is JobEnd.OPEN or new is None or old.uid != new.uid:
        return
    same = new.target is old.target and (new.finished or not old.finished)
    yield claim(same, "a finished Job stays finished", j)
    created = [p for p, _ in job_controller.pods_of(after, j) if p not in before.pods]
    yield claim(not created, "a finished Job creates no pod", j, *created)


# ---------------------------------------------------------------- counting


@always(name="job-pods-count-once")
def no_more_succeed_than_are_wanted(c: Cluster, j: JobId) -> Claims:
    """A Job never counts more successes than `completions`; an Indexed Job counts its completed indexes."""
    job = c.jobs.get(j)
    if job is None:
        return
    manifest = job_controller.manifest_of(c, j)
    uncounted = [p for p in c.scope.jobs[j].pods if p in c.job_pods and c.job_pods[p].count is PodCount.SUCCEEDED]
    if manifest.completions is not None:
        within = job.succeeded + len(uncounted) <= manifest.completions
        yield claim(within, "no more pods count as succeeded than spec.completions", j, *uncounted)
    if manifest.indexed:
        done = total(parse_indexes_from_string(job.completed_indexes, manifest.completions or 0))
        yield claim(job.succeeded == done, "the value of status.succeeded is the number of completed indexes", j)


@step(name="job-pods-count-once")
def every_end_counts_once(before: Cluster, after: Cluster, j: JobId) -> Claims:
    """A Job counts every finished pod exactly once.

    Source: https://kubernetes.io/docs/concepts/workloads/controllers/job/#job-tracking-with-finalizers
    """
    old, new = before.jobs.get(j), after.jobs.get(j)
    if old is None or new is None or old.uid != new.uid:
        return
    free = [p for p in before.scope.jobs[j].pods if p in before.job_pods and not before.job_pods[p].finalizer]
    left = [p for p in free if p not in after.job_pods]
    counts = {kind: sum(before.job_pods[p].count is kind for p in left) for kind in PodCount}
    if not job_controller.manifest_of(before, j).indexed:
        risen = new.succeeded - old.succeeded == counts[PodCount.SUCCEEDED]
        yield claim(risen, "each pod that has succeeded adds one to status.succeeded", j, *left)
    risen = new.failed - old.failed == counts[PodCount.FAILED]
    yield claim(risen, "each pod that has failed adds one to status.failed", j, *left)


# ---------------------------------------------------------------- the store


def _stored(job: Job | None) -> object:
    """The stored part of a Job, without timers and the controller's memory."""
    if job is None:
        return None
    return (
        job.deleting,
        job.manifest,
        job.started,
        job.suspended,
        (job.active, job.succeeded, job.failed),
        (job.completed_indexes, job.failed_indexes),
        (job.target, job.reason, job.finished),
    )


@step(name=NO_WRITE)
def no_job_is_written(before: Cluster, after: Cluster, j: JobId) -> Claims:
    """No Job object changes while the control plane is down."""
    yield from unwritten(before, after, j, lambda c: _stored(c.jobs.get(j)))


@step(name="revisions-grow")
def job_revisions_grow(before: Cluster, after: Cluster, j: JobId) -> Claims:
    """Every write of a Job gives it the next revision of the store."""
    yield from next_revision(before, after, "Job", j, _stored)
