"""Writes the workloads and pods of a running cluster into a state, as they are. No controller or admission acts."""

from collections.abc import Sequence

from clusterproof import Timer, fresh
from clusterproof.checker.drill.model.present import Present
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.components import kubectl_apply, volumes
from clusterproof.models.kubernetes.components.initialization import stages
from clusterproof.models.kubernetes.setup.constants.documents import name_of
from clusterproof.models.kubernetes.setup.workloads import Workload, full_name, pods_of
from clusterproof.models.kubernetes.state import (
    Cluster,
    Container,
    ContainerState,
    DaemonSet,
    Deployment,
    Pod,
    PodPhase,
    ReplicaSet,
    StatefulSet,
)
from clusterproof.models.kubernetes.state.names import (
    DaemonSetId,
    DeploymentId,
    NodeId,
    OwnerId,
    PodId,
    ReplicaSetId,
    StatefulSetId,
)
from clusterproof.models.kubernetes.state.traffic import TargetState


def write_cluster(c: Cluster, present: Present, workloads: Sequence[Workload]) -> None:
    """Write some workloads with their pods, and the ConfigMaps that these have read."""
    for document in c.scope.documents:
        if document.kind == "ConfigMap" and document.version == 1:
            kubectl_apply.send(c, document)
    for workload in workloads:
        old = present.workloads[full_name(workload)].old if present.is_exact else ()
        pods = [p for p in pods_of(c.scope, workload) if p in c.scope.existing_pods]
        owner = _write_workload(c, workload)
        for p in pods:
            is_old = c.scope.existing_pods[p].pod.status.name in old
            _write_pod(c, p, old_replica_set(c, workload) if is_old else owner, present)
        if isinstance(workload, api.Deployment | api.ReplicaSet):
            _write_replica_sets(c, workload, ReplicaSetId(str(owner)), [c.pods[p] for p in pods])


def old_replica_set(c: Cluster, deployment: Workload) -> ReplicaSetId:
    """The ReplicaSet of the old pods of a Deployment whose rollout is under way."""
    return c.scope.replica_sets_of(DeploymentId(name_of(deployment)))[-1]


def _write_workload(c: Cluster, workload: Workload) -> OwnerId | None:
    """Return the owner of its new pods."""
    name = name_of(workload)
    match workload:
        case api.Deployment():
            d = DeploymentId(name)
            c.deployments[d] = Deployment(uid=fresh, replicas=workload.replicas, template=c.scope.templates[d][0])
            return c.scope.replica_sets_of(d)[0]
        case api.StatefulSet():
            revision = c.scope.stateful_sets[StatefulSetId(name)].revisions[0]
            c.stateful_sets[StatefulSetId(name)] = StatefulSet(uid=fresh, replicas=workload.replicas, template=revision)
            return revision
        case api.DaemonSet():
            revision = c.scope.daemon_sets[DaemonSetId(name)].revisions[0]
            c.daemon_sets[DaemonSetId(name)] = DaemonSet(uid=fresh, template=revision)
            return revision
    return ReplicaSetId(name) if isinstance(workload, api.ReplicaSet) else None


def _write_replica_sets(
    c: Cluster, of: api.Deployment | api.ReplicaSet, new: ReplicaSetId, pods: Sequence[Pod]
) -> None:
    """In a rollout, each wants the pods that it has. The Deployment's controller reads their status at once."""
    owners = dict.fromkeys((*(ReplicaSetId(str(each.owner)) for each in pods if each.owner != new), new))
    for revision, r in enumerate(owners, 1):
        active = [each for each in pods if each.owner == r and not each.deleting]
        c.replica_sets[r] = ReplicaSet(
            uid=fresh,
            revision=revision,
            replicas=len(active) if len(owners) > 1 else of.replicas,
            desired_annotation=of.replicas,
            available_replicas=sum(each.ready for each in active),
        )


def _write_pod(c: Cluster, p: PodId, owner: OwnerId | None, present: Present) -> None:
    existing = c.scope.existing_pods[p]
    status, spec, is_broken = existing.pod.status, existing.template.spec, existing.pod.is_broken
    n = NodeId(status.node) if status.node in c.scope.nodes else None
    is_up = n is not None and c.machines[n].up and not status.is_terminating
    is_ready, phase = is_up and status.is_ready and not is_broken, PodPhase.RUNNING
    if n is None or status.phase == PodPhase.PENDING.value:
        phase = PodPhase.PENDING
    c.pods[p] = Pod(owner=owner, uid=fresh, node=n, phase=phase, ready=is_ready, deleting=status.is_terminating)
    if n is not None:
        _attach_volumes(c, p, n)
    if not is_up or (phase is PodPhase.PENDING and is_broken):
        return
    # A pod that is starting needs the rest of its time, or all of it if that has passed.
    seconds = c.scope.startup_seconds_of(spec)
    left = seconds - (present.taken - (status.start_time or 0))
    c.containers[p] = Container(
        node=n,
        state=ContainerState.EXITED if is_broken else ContainerState.RUNNING,
        ready=is_ready,
        probe=Timer() if is_ready or is_broken else Timer(left if 0 < left < seconds else max(seconds, 1)),
        initialized=len(stages(spec)),
        configuration=(1,) * len(c.scope.config_maps_of(p, owner)),
    )


def _attach_volumes(c: Cluster, p: PodId, n: NodeId) -> None:
    for claim in c.scope.claims_of(p, c.pods[p].owner):
        held, free = c.claims[claim], volumes.available(c, claim)
        if held.volume is None and free:
            held.volume, held.home = max(free, key=lambda v: n in c.scope.volumes[v].nodes), n
        if held.volume is not None and c.scope.volumes[held.volume].attached and c.scope.claims[claim].one_node:
            held.attached = held.attached if c.pods[p].phase is PodPhase.PENDING else n


def trust_targets(c: Cluster) -> None:
    """The ready pods have passed the health checks of their load balancers long ago."""
    for group in c.target_groups.values():
        for p, target in group.targets.items():
            if target.state is TargetState.UNHEALTHY and p in c.scope.existing_pods and c.pods[p].ready:
                target.state, target.timer, group.has_had_target = TargetState.HEALTHY, Timer(), True
