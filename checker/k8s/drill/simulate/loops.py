"""Detects a cluster that keeps taking steps without progress, such as a crash loop or a loop of evictions."""

from collections import Counter
from collections.abc import Hashable

from clusterproof.checker.k8s.simulator.simulated_cluster import SimulatedCluster
from clusterproof.checker.search.simulator.memory import frozen_value

FIRST_TEST_SECONDS = 600
"""Most runs end earlier, and need no test for an exact repetition."""

LOOP_SECONDS = 1800
"""Loops with different periods take long to repeat together. So at this interval, the places of pods are compared."""
LOOP_INSTANTS = 3


class Loop:
    """Follows a simulation from now on."""

    def __init__(self, sim: SimulatedCluster) -> None:
        self._sim, self._began, self._since, self._instants = sim, sim.now, sim.now, 0
        self._seen: set[Hashable] = set()
        self._ready: list[int] = []
        """The number of ready pods in each tested instant."""
        self._positions: dict[Hashable, int] = {}

    def is_closed(self) -> bool:
        """Count an instant, and return whether the cluster is as it was at an earlier test."""
        self._instants += 1
        if self._sim.now >= self._began + FIRST_TEST_SECONDS and self._repeats():
            return True
        if self._sim.now < self._since + LOOP_SECONDS or self._instants < LOOP_INSTANTS:
            return False
        self._since, self._instants = self._sim.now, 0
        pods = frozenset((p, pod.owner, pod.node) for p, pod in self._sim.state.pods.items())
        is_known = pods in self._seen
        self._seen.add(pods)
        return is_known

    def _repeats(self) -> bool:
        """Whether all timers, and the pods apart from their names, are as in an earlier instant.

        Only an instant with the fewest ready pods of the loop counts, because the last state stands for all later ones.
        """
        c = self._sim.state
        pods = Counter(
            (pod.owner, pod.node, pod.ready, pod.deleting, None if pod.ready else frozen_value(c.containers.get(p)))
            for p, pod in c.pods.items()
        )
        key, position = (self._sim.seconds_left(), frozenset(pods.items()), frozen_value(c.jobs)), len(self._ready)
        self._ready.append(sum(pod.ready for pod in c.pods.values()))
        earlier, self._positions[key] = self._positions.get(key), position
        return earlier is not None and self._ready[position] == min(self._ready[earlier:])
