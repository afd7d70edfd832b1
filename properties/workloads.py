"""Workloads: the wanted replicas run in the end, and a rollout keeps its lower and upper limit.

Source: https://kubernetes.io/docs/concepts/workloads/controllers/deployment/
"""

from clusterproof import Claims, StepInfo, claim, eventually_always, step
from clusterproof.equal_names import ignores_names
from clusterproof.models.kubernetes.components import deployment_controller, ownership
from clusterproof.models.kubernetes.components.endpoints import really_ready
from clusterproof.models.kubernetes.components.locks import expected_ready, is_ready_or_standby
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import (
    BareReplicaSetId,
    DeploymentId,
    PodId,
    RefusablePodId,
    ReplicaSetId,
    WorkloadId,
)
from clusterproof.models.kubernetes.state.pods import is_active
from clusterproof.properties.excuses import excuse_of
from clusterproof.properties.lost_workers import lost_workers
from clusterproof.properties.spared_pods import spared_pods_run

CONVERGE = "replicas-converge"
_CONTROLLERS = ("deployment-controller", "replicaset-controller")


def was_refused(c: Cluster, workload: str) -> bool:
    """Whether admission has refused a workload, such as Deployment/web. kubectl does not send it again."""
    return c.refused.get(WorkloadId(workload), False)


def was_created(c: Cluster, workload: str, identity: str) -> Claims:
    """Yield a false claim if admission has refused a missing workload, which would otherwise count as converged."""
    if was_refused(c, workload):
        yield claim(False, "no quota or webhook keeps kubectl apply from creating the workload", identity)


@eventually_always(name=CONVERGE)
def bare_pods_are_created(c: Cluster, p: RefusablePodId) -> Claims:
    """A pod without an owner is created: if admission refuses it, nobody tries again.

    Source: https://kubernetes.io/docs/reference/access-authn-authz/admission-controllers/
    """
    yield claim(not was_refused(c, f"Pod/{p}"), "the API server admits the pod", p)


def _is_not_deleting(p: PodId, c: Cluster) -> bool:
    return not c.pods[p].deleting


def _is_no_ready_pod_of(p: PodId, c: Cluster, r: ReplicaSetId | None) -> bool:
    pod = c.pods[p]
    return not pod.deleting and not (pod.owner == r and is_ready_or_standby(c, p, pod))


@eventually_always(name=CONVERGE)
@ignores_names
def deployments_converge(c: Cluster, d: DeploymentId) -> Claims:
    """After the last fault, a Deployment has exactly the wanted pods, all ready, and its status says so.

    Pods that cannot be scheduled are no excuse. Source: Anvil's eventually stable reconciliation.
    """
    deployment = c.deployments.get(d)
    if deployment is None or deployment.deleting:
        yield from was_created(c, f"Deployment/{d}", d)
    elif excuse_of(c, name := c.scope.full_name_of(d)):
        yield from spared_pods_run(c, name, d, deployment_is_complete(c, d))
    else:
        yield from deployment_is_complete(c, d)


def deployment_is_complete(c: Cluster, d: DeploymentId) -> Claims:
    """The claims about an existing Deployment that has no excuse."""
    wanted = c.deployments[d].replicas
    up_to_date = deployment_controller.new_replica_set_of(c, d)
    pods = c.scope.pods_of_deployment[d]
    right = c.pods.count(_is_not_deleting, c, among=pods) == wanted
    right = right and not c.pods.count(_is_no_ready_pod_of, c, up_to_date, among=pods)
    yield claim(
        right,
        "exactly the desired pods are running and ready",
        d,
        lambda: c.pods.matching(_is_no_ready_pod_of, c, up_to_date, among=pods),
    )
    says = "the status is up to date, and all its counts equal spec.replicas"
    yield claim(c.deployments.count(_status_matches, c, wanted, among=(d,)) > 0, says, d)


def _status_matches(d: DeploymentId, c: Cluster, wanted: int) -> bool:
    """Whether the status of a Deployment counts the wanted pods."""
    it = c.deployments[d]
    status = (it.status_replicas, it.updated_replicas, it.ready_replicas, it.available_replicas)
    ready = expected_ready(c, c.scope.pods_of_deployment[d], wanted)
    return it.observed and status == (wanted, wanted, ready, ready)


def _is_ready_or_standby(p: PodId, c: Cluster) -> bool:
    return is_ready_or_standby(c, p, c.pods[p])


@eventually_always(name=CONVERGE)
def bare_replica_sets_converge(c: Cluster, r: BareReplicaSetId) -> Claims:
    """After the last fault, a ReplicaSet has exactly the wanted pods, all ready, and its status says so."""
    rs = c.replica_sets.get(r)
    owned = c.scope.replica_sets[r].deployment is not None and not ownership.is_orphaned(c, r)
    if rs is None or owned:
        yield from was_created(c, f"ReplicaSet/{r}", r)
    elif lost_workers(c):
        yield from spared_pods_run(c, f"ReplicaSet/{r}", r, replica_set_is_complete(c, r))
    else:
        yield from replica_set_is_complete(c, r)


def replica_set_is_complete(c: Cluster, r: ReplicaSetId) -> Claims:
    """The claims about an existing ReplicaSet that has no excuse."""
    rs, pods = c.replica_sets[r], c.scope.replica_sets[r].pods
    staying = c.pods.count(_is_not_deleting, c, among=pods)
    ready = c.pods.count(_is_ready_or_standby, c, among=pods)
    wanted = rs.replicas
    yield claim(ready == staying == wanted, "exactly the desired pods are running and ready", r)
    status = (rs.status_replicas, rs.ready_replicas, rs.available_replicas)
    expected = expected_ready(c, pods, wanted)
    yield claim(
        rs.observed and status == (wanted, expected, expected),
        "the status is up to date, and all its counts equal spec.replicas",
        r,
    )


# ---------------------------------------------------------------- rolling update


def really_available(p: PodId, c: Cluster) -> bool:
    """Whether a pod is really ready, and has been ready for minReadySeconds."""
    pod = c.pods[p]
    return pod.ready and really_ready(c, p, pod) and not pod.until_available.armed


def _is_lost(p: PodId, before: Cluster, after: Cluster) -> bool:
    return really_available(p, before) and not (p in after.pods and really_available(p, after))


def _is_active(p: PodId, c: Cluster) -> bool:
    return is_active(c.pods[p])


def _available(c: Cluster, d: DeploymentId) -> int:
    return c.pods.count(really_available, c, among=c.scope.pods_of_deployment[d])


def _active(c: Cluster, d: DeploymentId) -> int:
    return c.pods.count(_is_active, c, among=c.scope.pods_of_deployment[d])


def _uses_rolling_update(c: Cluster, d: DeploymentId) -> bool:
    return d in c.deployments and deployment_controller.manifest_of(c, d).strategy == "RollingUpdate"


@step(name="rollout-keeps-its-floor")
def rollout_keeps_its_floor(before: Cluster, after: Cluster, by: StepInfo, d: DeploymentId) -> Claims:
    """A rolling update never takes the number of available pods below replicas - maxUnavailable.

    The lower limit is replicas - maxUnavailable, with percentages rounded down.
    """
    if by.component not in _CONTROLLERS or not _uses_rolling_update(before, d) or d not in after.deployments:
        return
    floor = before.deployments[d].replicas - deployment_controller.unavailable(before, d)
    had, have = _available(before, d), _available(after, d)
    kept = have >= min(floor, had)
    lost = () if kept else before.pods.matching(_is_lost, before, after, among=before.scope.pods_of_deployment[d])
    yield claim(kept, "the controllers leave at least replicas - maxUnavailable pods available", d, *lost)


@step(name="rollout-keeps-its-ceiling")
def rollout_keeps_its_ceiling(before: Cluster, after: Cluster, by: StepInfo, d: DeploymentId) -> Claims:
    """A rolling update creates at most replicas + maxSurge pods; terminating pods do not count.

    The upper limit is replicas + maxSurge, with percentages rounded up.
    """
    if by.component not in _CONTROLLERS or not _uses_rolling_update(before, d) or d not in after.deployments:
        return
    ceiling = before.deployments[d].replicas + deployment_controller.surge(before, d)
    kept = _active(after, d) <= max(ceiling, _active(before, d))
    yield claim(kept, "the controllers create at most replicas + maxSurge pods", d)
