"""Runs kube-proxy on a few representative nodes instead of on all.

Once an instant has settled, all nodes whose kube-proxy runs and reaches the API server have the same rules, so one
of them represents the others. A node that is cut off represents itself. Services with a `Local` traffic policy have
different rules on each node, so every node keeps its own rules for them.
"""

from collections.abc import Collection, Sequence

from clusterproof import Map, evolve
from clusterproof.checker.search.simulator import Simulator
from clusterproof.checker.search.simulator.memory import Cell
from clusterproof.models.kubernetes.components import apiserver
from clusterproof.models.kubernetes.state import Cluster, Proxy
from clusterproof.models.kubernetes.state.names import NodeId, PodId, ServiceId
from clusterproof.models.kubernetes.state.scope import ClusterScope


class ProxyRepresentatives:
    """The representative nodes of one simulation. The first one also represents all other running nodes."""

    def __init__(self, scope: ClusterScope) -> None:
        self._all = tuple(scope.nodes)
        self._nodes = Cell(self._all[-1:])  # upgrades go through the nodes in order, and so replace it only once
        policies = {
            s: (each.internal_traffic_policy, each.external_traffic_policy) for s, each in scope.services.items()
        }
        self._shared = {s: None for s, both in policies.items() if "Local" not in both}
        self._pods_of_service = scope.pods_of_service
        self._node_of = {p: n for d in scope.daemon_sets.values() for n, pods in d.pods.items() for p in pods}
        self._near: dict[tuple[NodeId, ServiceId], Sequence[PodId]] = {}

    def follow(self, simulator: Simulator[Cluster]) -> None:
        """Attach to a simulation."""
        self._simulator = simulator

    def of(self, s: ServiceId) -> Sequence[NodeId]:
        """The nodes that have rules of their own for a Service."""
        return self._simulator.read(self._nodes) if s in self._shared else self._all

    def pods_near(self, n: NodeId, s: ServiceId) -> Sequence[PodId]:
        """The pods of a Service, without those of DaemonSets that belong to other nodes."""
        if (n, s) not in self._near:
            self._near[n, s] = [p for p in self._pods_of_service[s] if self._node_of.get(p, n) == n]
        return self._near[n, s]

    def running(self) -> frozenset[NodeId]:
        """The nodes that run."""
        machines = self._simulator.state.machines
        return frozenset(n for n in self._all if machines[n].up)

    def needed(self, ran: Collection[NodeId]) -> tuple[NodeId, ...] | None:
        """The representatives that the last step needed; None if the present ones were right.

        ran: the nodes that ran before the step.
        """
        c, nodes = self._simulator.state, self._nodes.value
        first, others = nodes[0], [n for n in self._all if n not in nodes and c.machines[n].up]
        apart = [n for n in others if not _is_connected(c, n) or not (n in ran or apiserver.is_serving(c))]
        alike = [n for n in others if n not in apart]
        if not _is_connected(c, first) and alike:
            return (alike[0], *(n for n in nodes if n != first or c.machines[n].up), *apart)
        if first not in ran and alike:
            return (alike[0], *nodes, *apart)
        return (*nodes, *apart) if apart else None

    def change(self, nodes: tuple[NodeId, ...], c: Cluster) -> None:
        """Make these nodes the representatives. A new one that runs gets a copy of the shared rules."""
        old = self._nodes.value
        for s in self._shared:
            rules = tuple(c.proxies[old[0]].rules[s])
            for n in nodes:
                if n not in old and c.machines[n].up:
                    c.proxies[n].rules[s] |= frozenset(rules)
            if old[0] not in nodes:
                c.proxies[old[0]].rules[s] -= frozenset(rules)
        self._simulator.set(self._nodes, nodes)

    def with_all_rules(self, c: Cluster) -> Map[NodeId, Proxy]:
        """The rules of all nodes in a frozen state."""
        nodes = self._nodes.value
        shared = {s: c.proxies[nodes[0]].rules[s] for s in self._shared}
        if len(shared) == len(c.services):
            return Map({n: c.proxies[n if n in nodes or not c.machines[n].up else nodes[0]] for n in self._all})
        alike = [n for n in self._all if n not in nodes and c.machines[n].up]
        return Map(
            {**c.proxies, **{n: evolve(c.proxies[n], rules=Map({**c.proxies[n].rules, **shared})) for n in alike}}
        )


def _is_connected(c: Cluster, n: NodeId) -> bool:
    machine = c.machines[n]
    return machine.up and machine.link and machine.proxy
