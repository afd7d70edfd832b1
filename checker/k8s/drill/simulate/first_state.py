"""Brings a simulated cluster into the state of a real one.

The real placement has the pods of the dump, written into the state without admission or scheduling. Other placements
are deployed, and then as many of their pods fail as in reality.
"""

from collections.abc import Callable, Sequence
from functools import partial

from clusterproof import Timer, fresh
from clusterproof.checker.k8s.cluster.present.record import Present
from clusterproof.checker.k8s.simulator.simulated_cluster import SimulatedCluster
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.components import (
    container_runtime,
    faults,
    kubectl_apply,
    volumes,
)
from clusterproof.models.kubernetes.components.initialization import stages
from clusterproof.models.kubernetes.setup.constants.documents import name_of
from clusterproof.models.kubernetes.setup.workloads import Workload, full_name, pods_of, replicas_of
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
    WorkloadId,
)
from clusterproof.models.kubernetes.state.traffic import TargetState

NOTICED_SECONDS = 10
"""How long after Kubernetes has noticed a node that is down the events begin. Its pods are not replaced by then."""


class RealState:
    """Sets up the present of a cluster in its simulator."""

    def __init__(self, sim: SimulatedCluster, present: Present, workloads: Sequence[Workload]) -> None:
        self._sim, self._present = sim, present
        self._workloads = {full_name(each): each for each in workloads if full_name(each) in present.workloads}
        listed = {each.pod.workload for each in sim.scope.existing_pods.values()}
        self._written = {n: w for n, w in self._workloads.items() if n in listed or present.workloads[n].is_refused}
        sim.edit(partial(_monitor_memory, is_on=False))

    @property
    def is_complete(self) -> bool:
        """Whether the dump shows every pod, so that none has to be deployed."""
        for name, workload in self._workloads.items():
            real = self._present.workloads[name]
            is_resized = replicas_of(workload) not in (None, real.wanted)
            if name not in self._written or real.unlisted or is_resized or set(real.nodes) - set(self._sim.scope.nodes):
                return False
        return self._present.is_exact

    def lose_nodes(self) -> None:
        """Take the nodes down that are NotReady, while they have no pods."""
        sim = self._sim
        lost = [sim.do(faults.crash_node, n) for n in sorted(self._present.dead_nodes)]
        if any(lost):
            sim.run(until=sim.now + sim.scope.grace_seconds + NOTICED_SECONDS)

    def write(self) -> None:
        """Write the workloads and pods of the dump."""
        self._sim.edit(partial(_write_cluster, present=self._present, workloads=[*self._written.values()]))
        self._sim.edit(partial(self._stop_new_pods, is_settled=False))

    def finish(self, settle: Callable[[], None], *, is_real: bool) -> None:
        """Let the pods fail that were deployed. settle: runs the cluster until events may begin. Raises LimitError."""
        sim, present = self._sim, self._present
        if is_real:
            sim.edit(partial(self._stop_new_pods, is_settled=True))
            sim.edit(_trust_targets)
        for name in sim.scope.failing_workloads:
            if name in self._workloads and not (is_real and name in self._written):
                sim.edit(partial(self._fail_deployed, name=name))
        if present.may_run_out_of_memory and (is_real or not present.has_placement):
            sim.edit(partial(_monitor_memory, is_on=True))
        settle()

    def _stop_new_pods(self, c: Cluster, *, is_settled: bool) -> None:
        """Say which new pods fail. All do if a real pod is refused or has no node, and the model sees no reason.

        is_settled: whether the controllers and the scheduler have had their turn, so that the model's view is known.
        """
        for name in (each for each in c.scope.failing_workloads if each in self._written):
            real, failing, existing = self._present.workloads[name], c.failing[name], c.scope.existing_pods
            own = {p: c.pods[p] for p in c.scope.pods_of_workload(name) if p in c.pods}
            homeless = [p for p in own if p in existing and existing[p].pod.status.name in real.unscheduled]
            is_unexplained = any(own[p].node or not is_settled for p in homeless)
            is_unexplained |= real.is_refused and not (is_settled and own.keys() <= existing.keys())
            failing.pods = 0 if real.cannot_start == "released" else real.failing
            failing.new_pods = is_unexplained or bool(real.cannot_start)
            old = _old_replica_set(c, self._written[name]) if real.old else None
            is_spared = real.cannot_start != "all" and all(own[p].owner != old for p in homeless)
            failing.spared = old if is_spared else None

    def _fail_deployed(self, c: Cluster, name: WorkloadId) -> None:
        """Stop as many pods as fail in reality, except those of which the model knows why they do not run."""
        real, workload = self._present.workloads[name], self._workloads[name]
        own = [p for p in pods_of(c.scope, workload) if p in c.pods]
        ready = [p for p in own if c.pods[p].ready]
        count = real.failing if self._present.has_placement else real.missing
        count -= (replicas_of(workload) or len(own)) - len(ready)
        stopped = ready[: max(min(count, len(ready) - (real.missing < real.wanted)), 0)]
        for p in stopped:
            container_runtime.exit_container(c, p)
        c.failing[name].pods, c.failing[name].new_pods = len(stopped), bool(real.cannot_start)
        if real.cannot_start == "released" and own:
            c.failing[name].spared = c.pods[own[0]].owner


def _monitor_memory(c: Cluster, *, is_on: bool) -> None:
    """Let the kubelets evict pods, or keep them from it."""
    for memory in c.memory.values():
        memory.is_monitored = is_on


def _write_cluster(c: Cluster, present: Present, workloads: Sequence[Workload]) -> None:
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
            _write_pod(c, p, _old_replica_set(c, workload) if is_old else owner, present)
        if isinstance(workload, api.Deployment | api.ReplicaSet):
            _write_replica_sets(c, workload, ReplicaSetId(str(owner)), [c.pods[p] for p in pods])


def _old_replica_set(c: Cluster, deployment: Workload) -> ReplicaSetId:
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
        held, free = c.claims[claim], volumes.available(c, claim, n) or volumes.available(c, claim)
        if held.volume is None and free:
            held.volume, held.home = free[0], n
        if held.volume is not None and c.scope.volumes[held.volume].attached and c.scope.claims[claim].one_node:
            held.attached = held.attached if c.pods[p].phase is PodPhase.PENDING else n


def _trust_targets(c: Cluster) -> None:
    """The ready pods have passed the health checks of their load balancers long ago."""
    for group in c.target_groups.values():
        for p, target in group.targets.items():
            if target.state is TargetState.UNHEALTHY and p in c.scope.existing_pods and c.pods[p].ready:
                target.state, target.timer, group.has_had_target = TargetState.HEALTHY, Timer(), True
