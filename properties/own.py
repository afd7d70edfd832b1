"""Lets users write a property about one workload of their manifests.

Such a property gets a copy of what it may know instead of the cluster. So it cannot see beyond the workload's group,
and a proof for that group is one for the cluster.

Source: the project's own; see docs/guides/test-in-pytest.md.
"""

from collections.abc import Callable, Sequence
from typing import Any, Literal, NamedTuple, Self

import attrs

from clusterproof import Property, SpecError
from clusterproof.equal_names import helper_ignoring
from clusterproof.models.kubernetes.api.topology import ZONE
from clusterproof.models.kubernetes.components.container_runtime import runs
from clusterproof.models.kubernetes.components.endpoints import serves
from clusterproof.models.kubernetes.components.own import KINDS, possible_jobs, possible_pods
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.job_state import JobEnd
from clusterproof.models.kubernetes.state.names import (
    ControllerRevisionId,
    JobId,
    NodeId,
    PodId,
    ReplicaSetId,
    WorkloadId,
)
from clusterproof.models.kubernetes.state.scope import ClusterScope
from clusterproof.runtime.built_in import calls_user_code
from clusterproof.signatures import annotations_of, signature_of

_WORKLOAD = "__clusterproof_workload__"


class _PodItems(NamedTuple):
    """Users unpack these tuples, so their lengths must stay. As in `os.stat_result`, later fields have only names."""

    node: str
    """Empty until the pod is scheduled."""
    zone: str
    """The zone of its node; empty if it has none."""
    ready: bool
    """Whether it listens, passes its readiness probe and is not terminating, whatever its status says."""
    terminating: bool


class Pod(_PodItems):
    """A pod that exists in the API server. As a tuple, it is (node, zone, ready, terminating).

    Attributes:
        node, zone: empty until the pod is scheduled.
        ready: whether it really listens, passes its readiness probe and is not terminating.
        running: whether its containers really run.
        revision: the number of its pod template: 1, and 2 after a rollout.
    """

    running: bool = False
    """Whether its containers really run, whatever its status says."""
    revision: int = 1
    """The number of its pod template: 1 for the first, 2 after a rollout. A rollback returns to the earlier number."""

    def __new__(
        cls, node: str, zone: str, ready: bool, terminating: bool, *, running: bool = False, revision: int = 1
    ) -> Self:
        """Make a pod."""
        pod = super().__new__(cls, node, zone, ready, terminating)
        pod.running, pod.revision = running, revision
        return pod


class Container(NamedTuple):
    """The containers of one pod, which really run on a machine. `has_pod` is false once the pod is gone."""

    node: str
    zone: str
    has_pod: bool
    """False once the pod has left the API server, as after a forced deletion."""


class Job(NamedTuple):
    """The status of a Job that exists in the API server."""

    succeeded: int
    failed: int
    """The numbers of its pods that have ended so."""
    is_complete: bool
    has_failed: bool


class _WorkloadItems(NamedTuple):
    pods: tuple[Pod, ...]


class WorkloadState(_WorkloadItems):
    """A workload in one state of the cluster. As a tuple, it has only its pods.

    Attributes:
        pods: each `Pod` in the API server.
        containers: a `Container` for each pod that really runs.
        jobs: the `Job` itself, or the Jobs of a CronJob. A Job is applied when the check begins, so set the fault
            `stop-control-plane` to 0 if it must run. This is empty before that, and after `ttlSecondsAfterFinished`.
    """

    containers: tuple[Container, ...] = ()
    jobs: tuple[Job, ...] = ()

    def __new__(
        cls, pods: tuple[Pod, ...], *, containers: tuple[Container, ...] = (), jobs: tuple[Job, ...] = ()
    ) -> Self:
        """Make the state of a workload."""
        workload = super().__new__(cls, pods)
        workload.containers, workload.jobs = containers, jobs
        return workload

    @property
    def running(self) -> int:
        """The number of pods whose containers really run, also of those that have left the API server."""
        return len(self.containers)

    @property
    def ready(self) -> int:
        """The number of its ready pods."""
        return sum(pod.ready for pod in self.pods)


def about(workload: str) -> Callable[[Property[WorkloadState]], Property[Cluster]]:
    """Turn a property of a `WorkloadState` into one for `system_from(properties=[...])`.

        @about("StatefulSet/queue")
        @always
        def quorum(queue: WorkloadState) -> Claims:
            yield claim(queue.ready >= 2, "two servers are ready")

    Args:
        workload: KIND/NAME or, outside the default namespace, KIND/NAMESPACE/NAME.
    """
    if str(workload).partition("/")[0] not in KINDS:
        raise SpecError(f"about({workload!r}): this is no workload.\n  write KIND/NAME with one of {', '.join(KINDS)}")

    def decorate(prop: Property[WorkloadState]) -> Property[Cluster]:
        _refuse_mistakes(prop)
        function = prop.function

        @calls_user_code
        def of_cluster(c: Cluster, name: WorkloadId) -> Any:
            return function(_workload_in(c, name))

        of_cluster.__annotations__ = {"c": Cluster, "name": Literal[workload]}
        of_cluster.__doc__ = function.__doc__
        setattr(of_cluster, _WORKLOAD, workload)
        made: Property[Any] = attrs.evolve(prop, function=of_cluster, called=prop.name)
        return made

    return decorate


def workload_of(prop: Property[Any]) -> str:
    """The only workload that a property can see; empty if `about` has not made it."""
    if hasattr(prop.function, "__wrapped__"):  # `functools.wraps` copies the mark to a function that sees everything
        return ""
    return getattr(prop.function, _WORKLOAD, "")


def lacks_about(prop: Property[Any]) -> bool:
    """Whether a property expects a workload, but would get the cluster, which has a field `pods`, too."""
    return any(hint in (WorkloadState, WorkloadState.__name__) for hint in annotations_of(prop.function).values())


def _refuse_mistakes(prop: object) -> None:
    if not isinstance(prop, Property):
        raise SpecError("@about takes a property.\n  write @always or @eventually_always below it")
    if prop.kind in ("step", "reachable"):  # other groups add steps, and may prevent a witness
        raise SpecError(
            f"{prop.name}: @{prop.kind} depends on other workloads.\n  leave out @about, and take a Cluster"
        )
    if len(signature_of(prop.function).parameters) != 1:  # its type is known, so it needs no annotation
        wanted = f"def {prop.function.__name__}(workload: WorkloadState)"
        raise SpecError(f"{prop.name}: @about passes only the workload.\n  write {wanted}")


@helper_ignoring(PodId)
def _workload_in(c: Cluster, name: WorkloadId) -> WorkloadState:
    """The pods are sorted, because their names may depend on other workloads."""
    pool = possible_pods(c.scope, name)
    pods = (_pod_in(c, p) for p in pool if p in c.pods)
    return WorkloadState(
        pods=tuple(sorted(pods, key=lambda pod: (*pod, pod.running, pod.revision))),
        containers=tuple(sorted(_container_in(c, p) for p in pool if runs(c, p))),
        jobs=tuple(_job_in(c, j) for j in possible_jobs(c.scope, name) if j in c.jobs),
    )


def _pod_in(c: Cluster, p: PodId) -> Pod:
    pod = c.pods[p]
    return Pod(
        node=pod.node or "",
        zone=_zone(c.scope, pod.node),
        ready=not pod.deleting and serves(c, p),
        terminating=pod.deleting,
        running=runs(c, p),
        revision=_revision(c.scope, pod.owner or ""),
    )


def _container_in(c: Cluster, p: PodId) -> Container:
    node = c.containers[p].node
    return Container(node=node or "", zone=_zone(c.scope, node), has_pod=p in c.pods)


def _job_in(c: Cluster, j: JobId) -> Job:
    job = c.jobs[j]
    end = job.target if job.finished else JobEnd.OPEN
    return Job(job.succeeded, job.failed, is_complete=end is JobEnd.COMPLETE, has_failed=end is JobEnd.FAILED)


def _zone(scope: ClusterScope, node: NodeId | None) -> str:
    return "" if node is None else scope.nodes[node].labels.get(ZONE, "")


def _revision(scope: ClusterScope, owner: str) -> int:
    """The scope lists the templates of a workload in the order in which it can get them."""
    owners: Sequence[str] = [owner]
    if (replica_set := scope.replica_sets.get(ReplicaSetId(owner))) and replica_set.deployment:
        owners = scope.replica_sets_of(replica_set.deployment)
    elif own := scope.controller_revisions.get(ControllerRevisionId(owner)):
        owners = [
            r for r, each in scope.controller_revisions.items() if (each.kind, each.owner) == (own.kind, own.owner)
        ]
    return owners.index(owner) + 1
