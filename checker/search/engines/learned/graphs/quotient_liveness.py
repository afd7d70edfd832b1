"""Exact liveness checking on a symmetry quotient, with the meaning of `checker/search/graphs/liveness.py`.

Renaming must change neither fairness nor the property; otherwise this search is not used. A property about one id is
checked with the renamings that fix this id. Then:

- A run that ends in a state needs no unfolding, because a fair label is enabled either in all renamings or in none.
- A component without a renamed edge inside is a part of the full graph, and its labels are exact.
- Every other component is unfolded. Its full states form strongly connected components that are renamings of each
  other, because repeating a cycle often enough leads back to its start. So one of them is enough.

If renaming does not exactly commute with the steps (see `FullStates`), the last two points fail. Then all full states
of a component's orbits are unfolded. They include the reachable ones, so nothing is missed; a violation that occurs
only in the others raises `UnreachedLoopError`.

Every violation is searched again from a reachable state, to get a real counterexample.
"""

from collections.abc import Hashable, Iterator, Mapping

import numpy as np
from attrs import evolve
from numpy.typing import NDArray

from clusterproof.checker.search.engines.learned.graphs.compiled_components import (
    Components,
    nontrivial_components,
)
from clusterproof.checker.search.engines.learned.graphs.compiled_liveness import (
    LoopQuery,
    by_distance,
    find_fair_run,
    query_for,
)
from clusterproof.checker.search.engines.learned.graphs.compressed_graph import CompressedGraph
from clusterproof.checker.search.engines.learned.graphs.distances import Pending
from clusterproof.checker.search.engines.learned.graphs.fair_components import nearest_terminal
from clusterproof.checker.search.engines.learned.graphs.unfolding import FullStates, Unfolded, check_symmetric
from clusterproof.checker.search.graphs.lasso import Steps
from clusterproof.checker.search.graphs.liveness import FairRun, steps_along
from clusterproof.checker.search.graphs.stalling import Stalling
from clusterproof.data_classes import frozen
from clusterproof.fairness import Fairness

UNFOLDED_AT_ONCE = 20_000
"""The number of quotient states that are unfolded in one batch."""

EDGES_AT_ONCE = 1 << 20


class UnreachedLoopError(Exception):
    """A fair run breaks the property, but may begin in an unreachable state, so the property is undetermined."""


@frozen(kw_only=True, eq=False)
class _Search[Key: Hashable]:
    """A `LoopQuery` on the quotient, with the full states behind it."""

    query: LoopQuery
    full: FullStates[Key]
    good: NDArray[np.uint8]
    """The mask of the quotient states that satisfy the property's goal."""
    given: NDArray[np.uint8] | None = None
    """The mask of the states that trigger a leads_to."""


@frozen
class _Candidate:
    """A violation, in state numbers of the quotient."""

    entry: int
    """The state in which the loop begins."""
    visited: list[int]
    """The states of the loop."""
    steps: int
    """The length of stem and loop."""


def find_violation[Key: Hashable](
    kind: str,
    graph: CompressedGraph,
    full: FullStates[Key],
    fairness: Mapping[int, Fairness],
    good: NDArray[np.uint8],
    given: NDArray[np.uint8] | None = None,
    stalling: Stalling | None = None,
) -> FairRun[Key] | None:
    """Find a fair run that violates a property; see `query_for`.

    Raises SpecError if the property is not symmetric, and UnreachedLoopError if a violation may be unreachable.
    """
    query = evolve(query_for(kind, graph, fairness, good, given), stalling=stalling)
    search = _Search(query=query, full=full, good=good, given=given)
    found = _find(search)
    return None if found is None else _counterexample(search, search.query.stem_to(found.entry), found)


def may_be_violated(
    kind: str,
    graph: CompressedGraph,
    fairness: Mapping[int, Fairness],
    good: NDArray[np.uint8],
    given: NDArray[np.uint8] | None = None,
) -> bool:
    """Whether a run may violate one of a family of properties, one for each id, under any fairness of cycles.

    In the quotient, a run about one id appears as a run about changing ids. So a run that violates one of the
    properties appears as a run through states that are not good.

    good: the mask of the states that satisfy the goals of all properties.
    given: for leads_to, the mask of the states in which a response of one of them becomes pending.
    """
    query = query_for(kind, graph, fairness, good, given)
    has_cycle = len(query.cycles.with_any(query.wanted)) > 0
    return has_cycle or nearest_terminal(graph, query.codes, query.wanted, query.costs) >= 0


def _find[Key: Hashable](search: _Search[Key]) -> _Candidate | None:
    """The shortest fair run among some candidates: first terminal states and exact components, then unfolded ones."""
    query, cycles, costs = search.query, search.query.cycles, search.query.costs
    unfolded = renamed_inside(query.graph, cycles) if search.full.commutes else np.ones(len(cycles), np.bool_)
    found, best = find_fair_run(evolve(query, cycles=cycles.chosen(~unfolded))), None
    if found is not None:
        best = _Candidate(found.entry, list(found.states), int(costs[found.entry]) + len(found.loop))
    for part in _nearest_first(cycles.chosen(unfolded).with_any(query.wanted), costs):
        if best is not None and int(costs[part.members].min()) + 2 >= best.steps:
            break
        candidate = _find_unfolded(search, part)
        if candidate is not None and (best is None or candidate.steps < best.steps):
            best = candidate
        if best is not None:
            break  # everything after it is farther from the start
    return best


def _find_unfolded[Key: Hashable](search: _Search[Key], components: Components) -> _Candidate | None:
    """Unfold some components, and find a short fair run in them."""
    group = components.numbers(search.query.graph.states)
    if search.full.commutes:
        firsts = components.members[components.offsets[:-1]]
        starts = [next(iter(search.full.orbit(number))) for number in firsts.tolist()]
    else:
        starts = [state for number in components.members.tolist() for state in search.full.orbit(number)]
    unfolded = Unfolded.of(search.full, starts, group)
    check_symmetric(search.full, unfolded, search.given, search.good)
    found = find_fair_run(_query(search, unfolded, np.append(search.query.costs[unfolded.numbers], np.int32(0))))
    if found is None:
        return None
    numbers = unfolded.numbers[list(found.states)].tolist()
    return _Candidate(numbers[0], numbers, int(search.query.costs[numbers[0]]) + len(found.loop))


def _query[Key: Hashable](search: _Search[Key], unfolded: Unfolded[Key], costs: NDArray[np.int32]) -> LoopQuery:
    stalling = search.query.stalling
    return LoopQuery(
        graph=unfolded.graph,
        fairness=search.query.fairness,
        cycles=nontrivial_components(unfolded.graph),
        wanted=unfolded.lifted(search.query.wanted),
        costs=costs,
        stalling=stalling and evolve(stalling, row_of=unfolded.states.__getitem__),
    )


def _counterexample[Key: Hashable](search: _Search[Key], stem: list[int], found: _Candidate) -> FairRun[Key]:
    """Turn a candidate into a run from a reachable state through the same orbits.

    stem: the quotient states from the beginning of the path to the entry of the loop.
    """
    numbers = search.query.cycles.numbers(search.query.graph.states)
    around = np.flatnonzero((numbers == numbers[found.entry]) & (numbers >= 0))
    for orbits in (found.visited, around.tolist()):
        run = _counterexample_within(search, stem, orbits)
        if run is not None:
            return run
    raise UnreachedLoopError("a fair run breaks the property, perhaps from a state that cannot be reached")


def _counterexample_within[Key: Hashable](
    search: _Search[Key], stem: list[int], orbits: list[int]
) -> FairRun[Key] | None:
    """A violation that stays within the orbits of the stem and these orbits; None if there is none."""
    group = np.full(search.query.graph.states, -1, np.int32)
    group[stem + orbits] = 0
    unfolded = Unfolded.of(search.full, [search.full.reached(stem[0])], group)
    check_symmetric(search.full, unfolded, search.given, search.good)
    graph = unfolded.graph
    start = np.zeros(graph.states, np.uint8)
    start[0] = 1
    pending = Pending.of(graph, start, graph.expanded)
    found = find_fair_run(_query(search, unfolded, pending.costs))
    if found is None:
        return None

    def in_full(steps: Steps) -> tuple[tuple[int, Key], ...]:
        return tuple((label, unfolded.states[state]) for label, state in steps)

    path = steps_along(graph, pending.path_to(found.entry))
    return FairRun(stem_state=stem[0], path=in_full(path), loop=in_full(found.loop), starved=found.starved)


def _nearest_first(components: Components, costs: NDArray[np.int32]) -> Iterator[Components]:
    """The components in batches of about UNFOLDED_AT_ONCE states, the nearest to the initial states first."""
    if not len(components):
        return
    order = by_distance(components, costs)
    parts = np.cumsum(components.sizes[order]) // UNFOLDED_AT_ONCE
    for part in np.unique(parts).tolist():
        which = np.zeros(len(components), np.bool_)
        which[order[parts == part]] = True
        yield components.chosen(which)


def renamed_inside(graph: CompressedGraph, components: Components) -> NDArray[np.bool_]:
    """The mask of the components that contain a renamed edge."""
    numbers = components.numbers(graph.states)
    inside = np.zeros(len(components), np.bool_)
    for first in range(0, graph.renamed.size, EDGES_AT_ONCE):
        edges = first + np.flatnonzero(graph.renamed[first : first + EDGES_AT_ONCE])
        sources = numbers[np.searchsorted(graph.offsets, edges, side="right") - 1]
        inside[sources[(sources >= 0) & (sources == numbers[graph.targets[edges]])]] = True
    return inside
