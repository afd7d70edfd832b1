"""Liveness on graphs of millions of states: the searches of `checker/search/graphs/liveness.py`, with the same meaning.

Sets of states are masks with one byte for each state. A symmetry quotient is refused, because there one label stands
for different actions.
"""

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
from clusterproof.checker.search.graphs.stalling import Stalling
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
    pending: Pending | None = None
    """For leads_to, the paths from `given` states to the wanted ones."""
    stalling: Stalling | None = None
    """Rules out the loops that stall a timer."""
    codes: NDArray[np.uint8] = field(init=False)
    """`fairness` as an array: see `fairness_codes`."""

    def __attrs_post_init__(self) -> None:
        object.__setattr__(self, "codes", fairness_codes(self.graph, self.fairness))

    def stem_to(self, entry: int) -> list[int]:
        """The last states on the way to a wanted one: for leads_to all from a `given` state on, else only itself."""
        return [entry] if self.pending is None else self.pending.path_to(entry)


def query_for(
    kind: str,
    graph: CompressedGraph,
    fairness: Mapping[int, Fairness],
    good: NDArray[np.uint8],
    given: NDArray[np.uint8] | None = None,
) -> LoopQuery:
    """The query for the runs that violate a property: see `search.graphs.liveness.find_violation`."""
    wanted = inside = states_where(graph, good, False)
    pending = None
    if given is not None and kind == "leads_to":
        pending = Pending.of(graph, states_where(graph, given, True), wanted)
        wanted = inside = (pending.costs >= 0).view(np.uint8)
    elif given is not None:
        wanted = inside & states_where(graph, given, True)
    cycles = nontrivial_components(graph) if kind == "eventually_always" else cycles_among(graph, inside)
    costs = depths(graph) if pending is None else pending.costs
    return LoopQuery(graph=graph, fairness=fairness, cycles=cycles, wanted=wanted, costs=costs, pending=pending)


def find_violation(
    kind: str,
    graph: CompressedGraph,
    fairness: Mapping[int, Fairness],
    good: NDArray[np.uint8],
    given: NDArray[np.uint8] | None = None,
    stalling: Stalling | None = None,
) -> FairLoop | None:
    """Find a fair run that violates a property; see `query_for`."""
    query = evolve(query_for(kind, unreduced(graph), fairness, good, given), stalling=stalling)
    if (found := find_fair_run(query)) is None:
        return None
    stem = query.stem_to(found.entry)
    return evolve(found, stem_state=stem[0], path=steps_along(graph, stem))


def find_broken_promise(
    graph: CompressedGraph,
    fairness: Mapping[int, Fairness],
    idle: NDArray[np.uint8],
    promised: NDArray[np.bool_],
    *,
    strong: bool,
    stalling: Stalling | None = None,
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
    return find_fair_run(
        LoopQuery(graph=redirected, fairness=fairness, cycles=cycles, wanted=possible, costs=costs, stalling=stalling)
    )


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
    entry = end = nearest_terminal(graph, query.codes, query.wanted, costs)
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
    if loop and query.stalling and query.stalling.stalled_by(loop):
        in_order = (set(components[index].tolist()) for index in by_distance(components, costs).tolist())
        loop = () if end >= 0 else query.stalling.other_loop(graph, constraints, in_order, query.wanted, costs)
        entry = loop[-1][1] if loop else end
    if entry < 0:
        return None
    return FairLoop(
        stem_state=entry, path=(), entry=entry, loop=loop, starved=starved_labels(graph, query.fairness, entry, loop)
    )


def by_distance(components: Components, costs: NDArray[np.int32]) -> NDArray[np.intp]:
    """The numbers of one or more components, the nearest to the initial states first."""
    return np.argsort(np.minimum.reduceat(costs[components.members], components.offsets[:-1]), kind="stable")


def _candidates(query: LoopQuery, components: Components) -> Iterator[tuple[NDArray[np.uint32], int]]:
    """Yield components with a wanted state to start from, the nearest first; at least one if there is any."""
    if not len(components):
        return
    costs = query.costs
    visited = tried = 0
    for index in by_distance(components, costs)[:LOOPS_TRIED].tolist():
        component = components[index]
        wanted = component[query.wanted[component] > 0].astype(np.int64)
        order = np.sort((costs[wanted].astype(np.int64) << 32) | wanted)
        for start in islice((order & 0xFFFFFFFF).tolist(), STARTS_TRIED):
            if tried and (tried >= LOOPS_TRIED or visited + component.size > STATES_VISITED_BY_TRIES):
                return
            yield component, start
            tried += 1
            visited += component.size
