"""Brings a simulated cluster into the state of a real one: pods where they are, as they are, and nodes that are down.

The cluster is first deployed as a healthy one, and then damaged, because a failing pod may have been healthy when its
siblings were created.
"""

from collections import Counter
from collections.abc import Callable, Mapping, Sequence
from functools import partial

from clusterproof.checker.drill.model.present import Eviction, Present, RealWorkload
from clusterproof.checker.search.cluster_simulator.simulated_cluster import SimulatedCluster
from clusterproof.checker.search.simulator.memory import Cell
from clusterproof.checker.search.simulator.simulator import Taken
from clusterproof.models.kubernetes.api import PodSpec
from clusterproof.models.kubernetes.api.refs import qualified
from clusterproof.models.kubernetes.components import container_runtime, eviction_manager, faults
from clusterproof.models.kubernetes.decisions.scheduling.pod_topology_spread import hard_constraints
from clusterproof.models.kubernetes.setup.workloads import Workload, full_name, pods_of, replicas_of, template_of
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import DaemonSetId, NodeId, PodId, pod_name

NOTICED_SECONDS = 10
"""How long after Kubernetes has noticed a node that is down the events begin. Its pods are not replaced by then."""


class RealState:
    """Sets up the present of a cluster in its simulator."""

    def __init__(self, sim: SimulatedCluster, present: Present, workloads: Sequence[Workload]) -> None:
        self._sim, self._present, self._workloads = sim, present, {full_name(each): each for each in workloads}
        self._pods_of = {name: pods_of(sim.scope, each) for name, each in self._workloads.items()}
        self._workload_of = {p: name for name, pods in self._pods_of.items() for p in pods}
        self._others_may_bind = Cell(False)
        self._nodes = {
            name: [NodeId(n) for n in present.workloads[name].nodes if n in sim.scope.nodes]
            for name in self._pods_of.keys() & present.workloads.keys()
        }
        sim.edit(partial(_monitor_memory, is_on=False))

    def pinned(self, p: PodId) -> Sequence[NodeId] | None:
        """The real node of a pod, whatever the filters say. A pod without one waits until the others have theirs."""
        node = self._real_node(p)
        if node is not None:
            return [node]
        return None if p in self._sim.scope.job_of or self._sim.read(self._others_may_bind) else []

    def release_other_pods(self) -> None:
        """Let the scheduler place the pods that have no real node."""
        self._sim.set(self._others_may_bind, True)

    def _real_node(self, p: PodId) -> NodeId | None:
        c, name = self._sim.state, self._workload_of.get(p, "")
        if not self._nodes.get(name):
            return None
        real, nodes = self._present.workloads[name], self._nodes[name]
        if _placement_rules(template_of(self._workloads[name]).spec) != _placement_rules(real.spec):
            return None
        if name.startswith("DaemonSet/"):
            pools = c.scope.daemon_sets[DaemonSetId(name.partition("/")[2])].pods
            return next((n for n in nodes if p in pools.get(n, ())), None)
        if name.startswith("StatefulSet/") and self._present.is_exact:
            named = {qualified(pod.namespace, pod.name): NodeId(pod.node) for pod in real.pods}
            if not named.keys().isdisjoint(map(pod_name, self._pods_of[name])):
                return named[pod_name(p)] if named.get(pod_name(p)) in nodes else None
        bound = Counter(pod.node for q in self._pods_of[name] if q in c.pods and (pod := c.pods[q]).node is not None)
        return min(Counter(nodes) - bound, key=bound.__getitem__, default=None)

    def damage(self, settle: Callable[[], None], *, is_real: bool) -> None:
        """Make a deployed cluster as bad as the real one. Raises LimitError.

        settle: runs the cluster until it is quiet.
        is_real: whether the pods are on their real nodes. What depends on these is left out of other placements.
        """
        sim, present = self._sim, self._present
        is_first = is_real or not present.has_placement
        sim.edit(partial(self._fail, is_real=is_real, is_first=is_first))
        if present.may_run_out_of_memory and is_first:
            sim.edit(partial(_monitor_memory, is_on=True))
        if sim.scope.failing_workloads or present.may_run_out_of_memory:
            settle()
        lost = [sim.do(faults.crash_node, n) for n in sorted(present.dead_nodes)]
        if any(lost):
            sim.run(until=sim.now + sim.scope.grace_seconds + NOTICED_SECONDS)

    def _fail(self, c: Cluster, *, is_real: bool, is_first: bool) -> None:
        """Stop as many pods as fail in reality, except those of which the model knows why they do not run."""
        dead = self._present.dead_nodes
        for name in c.scope.failing_workloads:
            real, own = self._present.workloads[name], [p for p in self._pods_of[name] if p in c.pods]
            wanted = replicas_of(self._workloads[name]) or len(own)
            alive = [p for p in own if p in c.containers and c.containers[p].ready and c.pods[p].node not in dead]
            on_dead_nodes = sum(each in dead for each in real.nodes)
            missing = real.missing if is_first else real.missing - real.unscheduled - on_dead_nodes
            count = min(missing - (wanted - len(alive)), len(alive) - (real.missing < real.wanted))
            stopped = (_least_healthy_first(c, real, alive) if is_real else alive)[: max(count, 0)]
            failing = stopped[: max(len(stopped) - max(real.starting - on_dead_nodes, 0), 0)]
            for p in stopped:  # a completed container is not restarted, and its pod's replacement works
                (container_runtime.exit_container if p in failing else container_runtime.complete)(c, p)
            has_no_place = is_first and real.unscheduled > wanted - sum(c.pods[p].node is not None for p in own)
            c.failing[name].pods, c.failing[name].new_pods = len(failing), has_no_place or bool(real.cannot_start)
            if real.cannot_start == "released" and not has_no_place and own:
                c.failing[name].spared = c.pods[own[0]].owner


def _least_healthy_first(c: Cluster, real: RealWorkload, pods: Sequence[PodId]) -> list[PodId]:
    """The pods, first those that stand for no healthy real one."""
    healthy = [each for each in real.pods if each.name in real.healthy]
    names, left = {qualified(each.namespace, each.name) for each in healthy}, Counter(each.node for each in healthy)
    others, matched = list[PodId](), list[PodId]()
    for p in sorted(pods, key=lambda p: pod_name(p) not in names):
        node = c.pods[p].node or ""
        (matched if left[node] > 0 else others).append(p)
        left[node] -= 1
    return [*others, *matched]


def _placement_rules(spec: PodSpec) -> tuple[object, ...]:
    """The parts of a specification with which a fix can move pods."""
    containers = [each.requests for each in spec.containers]
    spreads = [(each.topology_key, each.match_label_keys) for each in hard_constraints(spec)]
    return spec.required_pod_affinity, spec.required_pod_anti_affinity, spreads, containers


def _monitor_memory(c: Cluster, *, is_on: bool) -> None:
    """Let the kubelets evict pods, or keep them from it."""
    for memory in c.memory.values():
        memory.is_monitored = is_on


def evictions_in(history: Sequence[Taken], event: str, workload_of: Mapping[PodId, str]) -> list[Eviction]:
    """The evictions for lack of memory among some steps: the first of each workload, with their number."""
    steps = (each.arguments for each in history if each.action is eviction_manager.evict_pod)
    victims = [(workload_of.get(p), n) for n, p in steps]
    times, nodes = Counter(name for name, _ in victims), dict(reversed(victims))
    return [
        Eviction(workload=name, event=event, node=nodes[name], times=count) for name, count in times.items() if name
    ]
