"""Checks liveness on the explored graph, by searching for a fair lasso that violates the property.

A run takes steps forever, or stops in a state. It is fair if every weakly fair label that stays enabled is taken again
and again, and every strongly fair label that is enabled again and again is taken again and again. So staying in a state
forever is fair exactly if no fair label is enabled there: a run may end where only faults and the user's actions are
possible.

All searches use only expanded states. A run that they find is a true counterexample even if the graph is incomplete,
because all steps of an expanded state are known. Finding nothing is a proof only if `graph.complete`. The graph must
not be reduced by symmetry, because then one label stands for different actions.
"""

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from heapq import nsmallest
from itertools import pairwise

from attrs import evolve

from clusterproof.checker.search.graphs.fairness import FairnessConstraints
from clusterproof.checker.search.graphs.graph import Graph, StateSet
from clusterproof.checker.search.graphs.lasso import LabelledEdges, Steps, rotated, short_fair_loop
from clusterproof.checker.search.graphs.stalling import Stalling
from clusterproof.checker.search.graphs.strongly_connected import fair_components
from clusterproof.data_classes import frozen
from clusterproof.fairness import Fairness

# A shorter counterexample is worth some attempts, but not one for each state of a huge component.
LOOPS_TRIED = 16
STARTS_TRIED = 4  # in each component
STATES_VISITED_BY_TRIES = 100_000


@frozen
class Starved:
    """A label that the loop never takes, although it is enabled in some of its states."""

    label: int
    fairness: Fairness | None
    """WEAK if weak fairness does not help because the label is sometimes disabled; strong fairness would. None if the
    label has no fairness, and taking it would leave the loop.
    """
    enabled_in: int
    """The number of states of the loop in which the label is enabled."""
    loop_states: int


@frozen(kw_only=True)
class FairRun[State]:
    """A lasso: go from the start to `stem_state`, follow `path`, then repeat `loop` forever."""

    stem_state: int
    """For leads-to, the `given` state after which `then` never holds."""
    path: tuple[tuple[int, State], ...]
    """The steps from `stem_state` to the loop, each as its label and the next state."""
    loop: tuple[tuple[int, State], ...]
    """Empty if the run takes no more steps."""
    starved: tuple[Starved, ...]


@frozen(kw_only=True)
class FairLoop(FairRun[int]):
    """A lasso through the numbered states of a graph."""

    entry: int
    """The state in which the loop begins and ends."""

    @property
    def states(self) -> tuple[int, ...]:
        """The states that the run visits forever, in order, beginning with the entry."""
        return (self.entry, *(state for _, state in self.loop[:-1]))


def find_violation(
    kind: str,
    graph: Graph,
    fairness: Mapping[int, Fairness],
    good: StateSet,
    given: StateSet = (),
    stalling: Stalling | None = None,
) -> FairLoop | None:
    """Find a fair run that violates a property. For a response, `good` is `then`. Such a run visits:

    - eventually_always: a bad state infinitely often.
    - always_eventually: no good state from some point on.
    - again_and_again: the same, and `given` states infinitely often.
    - leads_to: a `given` state, and from then on (including this state) no good state.

    stalling: rules out the loops that stall a timer.
    """
    allowed = wanted = _states_where(graph, good, False)
    costs, parents = graph.depths(), dict[int, int]()
    if kind == "eventually_always":
        allowed = bytearray(b"\x01") * graph.expanded
    elif kind == "again_and_again":
        wanted = bytearray(map(int.__and__, allowed, _states_where(graph, given, True)))
    elif kind == "leads_to":
        costs, parents = _waiting_states(graph, costs, _states_where(graph, given, True), allowed)
        allowed = wanted = bytearray(cost >= 0 for cost in costs)
    else:
        assert kind == "always_eventually"
    found = _shortest_lasso(graph, fairness, allowed, wanted, costs, stalling)
    if found is None:
        return None
    states = [found.entry]
    while (parent := parents.get(states[-1], states[-1])) != states[-1]:
        states.append(parent)
    return evolve(found, stem_state=states[-1], path=steps_along(graph, states[::-1]))


def _states_where(graph: Graph, holds: StateSet, wanted: bool) -> bytearray:
    """A flag for each expanded state: whether its value in `holds` equals `wanted`."""
    if len(holds) < graph.expanded:
        raise ValueError(f"judged in {len(holds)} states, but {graph.expanded} are expanded: judge all of them")
    return bytearray(bool(holds[state]) is wanted for state in range(graph.expanded))


def _waiting_states(
    graph: Graph, depths: Sequence[int], given: bytearray, waiting: bytearray
) -> tuple[list[int], dict[int, int]]:
    """Find the states that a run can reach from a `given` state through waiting states only.

    Returns the distance of each from the start, -1 for other states, and the predecessor of each. A `given` state is
    its own predecessor, so that the violation begins as late as possible.
    """
    costs = [-1] * graph.expanded
    parents: dict[int, int] = {}
    starts: dict[int, list[int]] = {}
    for state in range(graph.expanded):
        if given[state] and waiting[state]:
            costs[state], parents[state] = depths[state], state
            starts.setdefault(depths[state], []).append(state)
    cost = 0
    frontier: list[int] = []
    while frontier or starts:
        frontier += starts.pop(cost, [])
        cost += 1
        reached: list[int] = []
        for state in frontier:
            for _, target in graph.edges(state):
                if target < graph.expanded and waiting[target] and costs[target] < 0:
                    costs[target], parents[target] = cost, state
                    reached.append(target)
        frontier = reached
    return costs, parents


def _shortest_lasso(
    graph: Graph,
    fairness: Mapping[int, Fairness],
    allowed: StateSet,
    wanted: StateSet,
    costs: Sequence[int],
    stalling: Stalling | None,
) -> FairLoop | None:
    """A fair run that stays in allowed states and visits wanted states infinitely often.

    It is the shortest among some candidates: first those that stop in a state, then loops.
    costs: the number of steps from the start to each allowed state.
    """
    constraints = FairnessConstraints.of(fairness)
    stutters = (state for state in graph.states_without(constraints.fair) if allowed[state] and wanted[state])
    entry = end = min(stutters, key=costs.__getitem__, default=-1)
    loop: Steps = ()
    fewest = costs[entry] if entry >= 0 else None
    components = fair_components(graph, constraints, allowed, wanted)
    for component, start in _candidates(components, wanted, costs):
        if fewest is not None and min(costs[state] for state in component) + 2 >= fewest:
            continue
        steps = short_fair_loop(graph, constraints, component, start)
        nearest = min((state for _, state in steps), key=lambda state: (costs[state], state))
        if fewest is None or costs[nearest] + len(steps) < fewest:
            entry, loop, fewest = nearest, rotated(steps, nearest), costs[nearest] + len(steps)
    if loop and stalling and stalling.stalled_by(loop):
        components.sort(key=lambda states: min(costs[state] for state in states))
        loop = () if end >= 0 else stalling.other_loop(graph, constraints, components, wanted, costs)
        entry = loop[-1][1] if loop else end
    if entry < 0:
        return None
    return FairLoop(
        stem_state=entry, path=(), entry=entry, loop=loop, starved=starved_labels(graph, fairness, entry, loop)
    )


def _candidates(components: list[set[int]], wanted: StateSet, costs: Sequence[int]) -> Iterator[tuple[set[int], int]]:
    """Some components with a wanted state each, those near the start first; at least one if there is any."""
    visited = 0
    tried = 0
    for component in sorted(components, key=lambda states: min(costs[state] for state in states)):
        starts = (state for state in component if wanted[state])
        for state in nsmallest(STARTS_TRIED, starts, key=lambda state: (costs[state], state)):
            if tried and (tried >= LOOPS_TRIED or visited + len(component) > STATES_VISITED_BY_TRIES):
                return
            yield component, state
            tried += 1
            visited += len(component)


def steps_along(graph: LabelledEdges, states: Sequence[int]) -> Steps:
    """The steps from each state to the next."""
    return tuple(next(edge for edge in graph.edges(state) if edge[1] == after) for state, after in pairwise(states))


def starved_labels(
    graph: LabelledEdges, fairness: Mapping[int, Fairness], entry: int, loop: Steps
) -> tuple[Starved, ...]:
    """The labels that are never taken: first those with weak fairness, then those enabled most often."""
    states = {entry, *(state for _, state in loop)}
    taken = {label for label, _ in loop}
    enabled_in: Counter[int] = Counter()
    leaving: set[int] = set()
    for state in states:
        enabled_in.update({label for label, _ in graph.edges(state)} - taken)
        leaving.update(label for label, target in graph.edges(state) if target not in states)
    starved = [
        Starved(label=label, fairness=fairness.get(label), enabled_in=count, loop_states=len(states))
        for label, count in enabled_in.items()
        if label in fairness or label in leaving
    ]
    return tuple(sorted(starved, key=lambda one: (one.fairness is None, -one.enabled_in, one.label)))
