"""Liveness on graphs of millions of states: the searches of `checker/search/graphs/liveness.py`, with the same meaning.

Sets of states are masks with one byte for each state. A symmetry quotient is refused, because there one label stands
for different actions.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from itertools import islice

import numpy as np
from attrs import evolve, field
from numpy.typing import NDArray

from clusterproof.checker.search.engines.learned.graphs.compiled_components import (
    Components,
    cycles_among,
    nontrivial_components,
)
from clusterproof.checker.search.engines.learned.graphs.compiled_loops import ComponentPaths
from clusterproof.checker.search.engines.learned.graphs.compressed_graph import CompressedGraph
from clusterproof.checker.search.engines.learned.graphs.distances import Pending, depths
from clusterproof.checker.search.engines.learned.graphs.fair_components import (
    fair_components,
    fairness_codes,
    nearest_terminal,
)
from clusterproof.checker.search.graphs.fairness import FairnessConstraints
from clusterproof.checker.search.graphs.lasso import Steps, fair_loop, rotated
from clusterproof.checker.search.graphs.liveness import FairLoop, starved_labels, steps_along
from clusterproof.data_classes import frozen
from clusterproof.fairness import Fairness

# A shorter counterexample is worth some attempts, but not one for each state of a huge component.
LOOPS_TRIED = 64
STARTS_TRIED = 16  # in each component
STATES_VISITED_BY_TRIES = 3_000_000


@frozen(kw_only=True, eq=False)
class LoopQuery:
    """Asks for a fair run that ends in a wanted state, or stays in a component and visits wanted states forever."""

    graph: CompressedGraph
    fairness: Mapping[int, Fairness]
    cycles: Components
    """The strongly connected components in which the run may stay."""
    wanted: NDArray[np.uint8]
    """A mask of expanded states."""
    costs: NDArray[np.int32]
    """The length of the stem to each state."""
    codes: NDArray[np.uint8] = field(init=False)
    """`fairness` as an array: see `fairness_codes`."""

    def __attrs_post_init__(self) -> None:
        object.__setattr__(self, "codes", fairness_codes(self.graph, self.fairness))


def find_eventually_always_violation(
    graph: CompressedGraph, fairness: Mapping[int, Fairness], good: NDArray[np.uint8]
) -> FairLoop | None:
    """Find a fair run that visits a bad state infinitely often."""
    bad = states_where(graph, good, False)
    cycles = nontrivial_components(unreduced(graph))
    return find_fair_run(LoopQuery(graph=graph, fairness=fairness, cycles=cycles, wanted=bad, costs=depths(graph)))


def find_always_eventually_violation(
    graph: CompressedGraph, fairness: Mapping[int, Fairness], good: NDArray[np.uint8]
) -> FairLoop | None:
    """Find a fair run that visits no good state from some point on."""
    bad = states_where(graph, good, False)
    cycles = cycles_among(unreduced(graph), bad)
    return find_fair_run(LoopQuery(graph=graph, fairness=fairness, cycles=cycles, wanted=bad, costs=depths(graph)))


def find_again_and_again_violation(
    graph: CompressedGraph, fairness: Mapping[int, Fairness], given: NDArray[np.uint8], then: NDArray[np.uint8]
) -> FairLoop | None:
    """Find a fair run that visits `given` states infinitely often, and no `then` state from some point on."""
    without = states_where(graph, then, False)
    cycles = cycles_among(unreduced(graph), without)
    wanted = without & states_where(graph, given, True)
    return find_fair_run(LoopQuery(graph=graph, fairness=fairness, cycles=cycles, wanted=wanted, costs=depths(graph)))


def find_leads_to_violation(
    graph: CompressedGraph, fairness: Mapping[int, Fairness], given: NDArray[np.uint8], then: NDArray[np.uint8]
) -> FairLoop | None:
    """Find a fair run that visits a `given` state, and from then on (including this state) no `then` state."""
    pending = Pending.of(unreduced(graph), states_where(graph, given, True), states_where(graph, then, False))
    is_pending = (pending.costs >= 0).view(np.uint8)
    cycles = cycles_among(graph, is_pending)
    found = find_fair_run(
        LoopQuery(graph=graph, fairness=fairness, cycles=cycles, wanted=is_pending, costs=pending.costs)
    )
    if found is None:
        return None
    states = pending.path_to(found.entry)
    return evolve(found, stem_state=states[0], path=steps_along(graph, states))


def find_broken_promise(
    graph: CompressedGraph,
    fairness: Mapping[int, Fairness],
    idle: NDArray[np.uint8],
    promised: NDArray[np.bool_],
    *,
    strong: bool,
) -> FairLoop | None:
    """Find a fair run that avoids the `promised` edges although one is possible; see `reference/abstract_promises`."""
    redirected = evolve(
        unreduced(graph),
        offsets=np.append(graph.offsets, graph.offsets[-1]),
        targets=np.where(promised, np.uint32(graph.states), graph.targets),
        expanded=np.append(graph.expanded, np.uint8(1)),
    )
    possible = np.append(states_where(graph, idle, False), np.uint8(0))
    cycles = nontrivial_components(redirected) if strong else cycles_among(redirected, possible)
    costs = np.append(depths(graph), np.int32(-1))
    return find_fair_run(LoopQuery(graph=redirected, fairness=fairness, cycles=cycles, wanted=possible, costs=costs))


def unreduced(graph: CompressedGraph) -> CompressedGraph:
    """Return the graph. Raises ValueError if it is a symmetry quotient."""
    if graph.renamed.size:
        raise ValueError("a graph reduced by symmetry has other labels than its steps: unfold it")
    return graph


def states_where(graph: CompressedGraph, holds: NDArray[np.uint8], wanted: bool) -> NDArray[np.uint8]:
    """The mask of the expanded states in which `holds` has the value `wanted`."""
    if holds.size < graph.states:
        raise ValueError(f"evaluated in {holds.size} states of {graph.states}: evaluate all of them")
    found: NDArray[np.bool_] = ((holds[: graph.states] != 0) == wanted) & (graph.expanded != 0)
    return found.view(np.uint8)


def find_fair_run(query: LoopQuery) -> FairLoop | None:
    """The shortest fair run among some candidates: first runs that end in a state, then lassos."""
    graph, costs = query.graph, query.costs
    entry = nearest_terminal(graph, query.codes, query.wanted, costs)
    loop: Steps = ()
    fewest = int(costs[entry]) if entry >= 0 else None
    components = fair_components(graph, query.codes, query.cycles, query.wanted)
    constraints, paths = FairnessConstraints.of(query.fairness), None
    for component, start in _candidates(query, components):
        if fewest is not None and int(costs[component].min()) + 2 >= fewest:
            break
        paths = paths or ComponentPaths(graph, query.codes.size)
        paths.enter(component)
        steps = fair_loop(graph, constraints, paths.nearest, start)
        nearest = min((state for _, state in steps), key=lambda state: (int(costs[state]), state))
        if fewest is None or int(costs[nearest]) + len(steps) < fewest:
            entry, loop, fewest = nearest, rotated(steps, nearest), int(costs[nearest]) + len(steps)
    if fewest is None:
        return None
    return FairLoop(
        stem_state=entry, path=(), entry=entry, loop=loop, starved=starved_labels(graph, query.fairness, entry, loop)
    )


def _candidates(query: LoopQuery, components: Components) -> Iterator[tuple[NDArray[np.uint32], int]]:
    """Yield components with a wanted state to start from, the nearest first; at least one if there is any."""
    if not len(components):
        return
    costs = query.costs
    nearest = np.minimum.reduceat(costs[components.members], components.offsets[:-1])
    visited = tried = 0
    for index in np.argsort(nearest, kind="stable")[:LOOPS_TRIED].tolist():
        component = components[index]
        wanted = component[query.wanted[component] > 0].astype(np.int64)
        order = np.sort((costs[wanted].astype(np.int64) << 32) | wanted)
        for start in islice((order & 0xFFFFFFFF).tolist(), STARTS_TRIED):
            if tried and (tried >= LOOPS_TRIED or visited + component.size > STATES_VISITED_BY_TRIES):
                return
            yield component, start
            tried += 1
            visited += component.size
