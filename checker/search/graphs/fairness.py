"""Weak and strong fairness: decides whether a run that visits some states forever is fair.

A run may ignore a label without fairness forever. Source: L. Lamport, "Specifying Systems", chapter 8 (WF and SF).
"""

from collections.abc import Iterable, Mapping

from clusterproof.checker.search.graphs.graph import Graph
from clusterproof.data_classes import frozen
from clusterproof.fairness import Fairness


@frozen
class FairnessConstraints:
    """The weakly and the strongly fair labels, as two bitmasks."""

    weak: int
    strong: int

    @classmethod
    def of(cls, fairness: Mapping[int, Fairness]) -> FairnessConstraints:
        """Collect the labels with each kind of fairness."""
        weak = sum(1 << label for label, promise in fairness.items() if promise is Fairness.WEAK)
        strong = sum(1 << label for label, promise in fairness.items() if promise is Fairness.STRONG)
        return cls(weak, strong)

    @property
    def fair(self) -> int:
        """All fair labels. While one of them is enabled, a run cannot stay in a state forever."""
        return self.weak | self.strong

    def broken(self, enabled: Iterable[int], taken: int) -> tuple[int, int]:
        """The weak and the strong labels to which a run is unfair, as bitmasks.

        enabled: the labels that are enabled, by any edge, in each state that the run visits forever.
        taken: the labels that the run takes forever; none if it stays in one state.
        """
        always, ever = -1, 0
        for labels in enabled:
            always &= labels
            ever |= labels
        return always & self.weak & ~taken, ever & self.strong & ~taken


def labels_taken(graph: Graph, states: set[int]) -> int:
    """The labels of the edges inside the set of states, as a bitmask."""
    offsets, labels, targets = graph.offsets, graph.labels, graph.targets
    taken: set[int] = set()
    for state in states:
        for edge in range(offsets[state], offsets[state + 1]):
            if targets[edge] in states:
                taken.add(labels[edge])
    return sum(1 << label for label in taken)
