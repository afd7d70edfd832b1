"""Brings a simulated cluster into the state of a real one.

The real placement has the pods of the dump, written into the state without admission or scheduling. Other placements
are deployed, and then as many of their pods fail as in reality.
"""

from collections import Counter
from collections.abc import Callable, Mapping, Sequence
from functools import partial

from clusterproof.checker.drill.model.present import Eviction, Present
from clusterproof.checker.drill.simulate.first_state import old_replica_set, trust_targets, write_cluster
from clusterproof.checker.search.cluster_simulator.simulated_cluster import SimulatedCluster
from clusterproof.checker.search.simulator.simulator import Taken
from clusterproof.models.kubernetes.components import container_runtime, eviction_manager, faults
from clusterproof.models.kubernetes.setup.workloads import Workload, full_name, pods_of, replicas_of
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import PodId, WorkloadId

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
        self._sim.edit(partial(write_cluster, present=self._present, workloads=[*self._written.values()]))
        self._sim.edit(partial(self._stop_new_pods, is_settled=False))

    def finish(self, settle: Callable[[], None], *, is_real: bool) -> None:
        """Let the pods fail that were deployed. settle: runs the cluster until events may begin. Raises LimitError."""
        sim, present = self._sim, self._present
        if is_real:
            sim.edit(partial(self._stop_new_pods, is_settled=True))
            sim.edit(trust_targets)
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
            old = old_replica_set(c, self._written[name]) if real.old else None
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


def evictions_in(history: Sequence[Taken], event: str, workload_of: Mapping[PodId, str]) -> list[Eviction]:
    """The evictions for lack of memory among some steps: the first of each workload, with their number."""
    steps = (each.arguments for each in history if each.action is eviction_manager.evict_pod)
    victims = [(workload_of.get(p), n) for n, p in steps]
    times, nodes = Counter(name for name, _ in victims), dict(reversed(victims))
    return [
        Eviction(workload=name, event=event, node=nodes[name], times=count) for name, count in times.items() if name
    ]
