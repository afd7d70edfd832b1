"""Cycles of urgent steps, which may repeat forever while the clock stands still."""

from __future__ import annotations

from collections.abc import Iterator

import numpy as np
from numpy.typing import NDArray

from clusterproof.checker.search.engines.learned.graphs.compiled_components import nontrivial_components
from clusterproof.checker.search.engines.learned.graphs.compressed_graph import CompressedGraph
from clusterproof.data_classes import frozen


@frozen
class Livelock:
    """States among which a run can cycle forever without time passing."""

    states: int
    """Their number."""
    labels: tuple[int, ...]
    """The labels of the steps between them, sorted."""


def livelocks(graph: CompressedGraph, urgent: NDArray[np.uint8]) -> Iterator[Livelock]:
    """Every livelock of the graph. `urgent` is the mask of the labels that the clock waits for."""
    urgent_graph = graph.only(urgent)
    components = nontrivial_components(urgent_graph)
    for index in range(len(components)):
        members = components[index]
        inside = set(members.tolist())
        taken = {label for state in inside for label, target in urgent_graph.edges(state) if target in inside}
        yield Livelock(states=members.size, labels=tuple(sorted(taken)))
