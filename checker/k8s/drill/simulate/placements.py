"""The placements that a drill tries: the real one, the worst ones that it can find, and some at random.

Kubernetes leaves three things open: the order in which pods reach the scheduler, the node among those with the best
score, and the order in which lost nodes are tainted. A placement decides them, for the deployment and for all events.
"""

from collections import Counter
from collections.abc import Mapping, Sequence
from typing import Any

from clusterproof import Action
from clusterproof.checker.k8s.simulator.simulated_cluster import SimulatedCluster
from clusterproof.models.kubernetes.components import replicaset_controller, scheduler
from clusterproof.models.kubernetes.state.names import NodeId, PodId


class Colocation:
    """Breaks every tie so that the pods of each workload end up on one node, or at least in one zone.

    Other ties go to the last node, which is drained and tainted last, so an outage there is longest. Nothing is random,
    so equal applications get equal outcomes. `reverse` prefers the first node, and schedules the last workload of the
    manifests first. Pods that share a volume are kept apart instead, except while the reverse placement is deployed.
    A pod of a bad release joins the old pod on their volume, because only there can it start and replace that pod.
    """

    def __init__(self, sim: SimulatedCluster, pods_of: Mapping[str, Sequence[PodId]], *, reverse: bool) -> None:
        self._state, self._zone_of = sim.state, sim.scope.zone_of
        self.separates_volumes = not reverse
        sign = -1 if reverse else 1
        self._position = {n: sign * number for number, n in enumerate(sim.scope.nodes)}
        self._siblings = {p: pods for pods in pods_of.values() for p in pods}
        self._turn = {p: sign * number for number, pods in enumerate(pods_of.values()) for p in pods}

    def option(self, action: Action[Any], arguments: tuple[Any, ...], options: Sequence[Any]) -> Any:
        """Pick the option of a choice. A rollout first stops the old pod next to the new ones, to free that place."""
        if action is scheduler.bind and all(n in self._position for n in options):  # it also chooses volumes
            p = arguments[0]
            owner, staying = self._state.pods[p].owner, self._staying(p)
            joins = bool(staying) and not self._state.scope.template(p, owner).spec.listens
            holders = self._holders(p) if self.separates_volumes else ()
            options = [n for n in options if (n in holders) == joins] or options
            return self._nearest(options, [pod.node for pod in staying if pod.owner == owner])
        if action is not replicaset_controller.delete_pod:
            return options[0]
        on = {self._state.pods[p].node: p for p in reversed(options)}
        owner = self._state.pods[options[0]].owner
        new = [pod.node for pod in self._staying(options[0]) if pod.owner != owner]
        return options[0] if None in on else on[self._nearest([n for n in on if n is not None], new)]

    def arrival(self, p: PodId) -> int:
        """The key that orders pods of equal priority on their way to the scheduler."""
        return self._turn.get(p, 0)

    def tainted(self, n: NodeId) -> int:
        """The key that orders the tainting of lost nodes."""
        return self._position[n]

    def _holders(self, p: PodId) -> set[NodeId | None]:
        """The nodes of the pods that use a volume of this one."""
        c = self._state
        claims = set(c.scope.claims_of(p, c.pods[p].owner))
        others = c.pods.items() if claims else ()
        return {pod.node for q, pod in others if not claims.isdisjoint(c.scope.claims_of(q, pod.owner))}

    def _staying(self, p: PodId) -> list[Any]:
        pods = (self._state.pods.get(q) for q in self._siblings.get(p, ()))
        return [pod for pod in pods if pod is not None and pod.node is not None and not pod.deleting]

    def _nearest(self, nodes: Sequence[NodeId], taken: Sequence[NodeId]) -> NodeId:
        on, within = Counter(taken), Counter(self._zone_of[n] for n in taken)
        return max(nodes, key=lambda n: (on[n], within[self._zone_of[n]], self._position[n]))
