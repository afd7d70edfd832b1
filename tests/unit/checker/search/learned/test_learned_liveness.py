"""Liveness in arrays: final states, loops and leads_to, and which inputs are refused."""

from functools import partial

import pytest
from support.strategies.compressed_graphs import chunk, compress, flags

from clusterproof.checker.search.engines.learned.graphs.compiled_liveness import find_violation
from clusterproof.checker.search.engines.learned.graphs.compressed_graph import RENAMED, CompressedGraph
from clusterproof.checker.search.graphs.liveness import Starved
from clusterproof.fairness import Fairness

A, B, MANY = 0, 1, 200
WEAK, STRONG = Fairness.WEAK, Fairness.STRONG


def where(*states, size=10):
    """Return the set of these states."""
    return flags(state in states for state in range(size))


def test_a_run_rests_where_nothing_fair_is_enabled():
    """A run may end in a state without enabled fair actions, and the nearest such state is shown."""
    graph = compress({0: [(A, 1)], 1: [(MANY, 2)], 2: [(A, 3)]})

    found = find_violation("eventually_always", graph, {A: WEAK}, where(0, 2))

    assert found is not None
    assert (found.stem_state, found.entry, found.loop) == (1, 1, ())
    assert found.starved == (Starved(label=MANY, fairness=None, enabled_in=1, loop_states=1),)
    assert find_violation("eventually_always", graph, {A: STRONG, MANY: WEAK}, where(3)) is None


def test_a_state_that_is_not_expanded_is_no_rest():
    """A state that was not expanded does not count as the end of a run."""
    graph = compress({0: [(A, 1)]}, unexpanded=[1])

    assert find_violation("eventually_always", graph, {A: WEAK}, where()) is None
    assert find_violation("leads_to", graph, {A: WEAK}, where(), where(0)) is None


def test_weak_and_strong_fairness():
    """A label that is enabled only now and then may be ignored with weak fairness, but not with strong fairness."""
    graph = compress({0: [(A, 1)], 1: [(A, 0), (MANY, 2)], 2: []})
    bad = where(2)

    found = find_violation("always_eventually", graph, {A: WEAK, MANY: WEAK}, bad)

    assert found is not None
    assert (found.entry, found.loop) == (0, ((A, 1), (A, 0)))
    assert found.starved == (Starved(label=MANY, fairness=WEAK, enabled_in=1, loop_states=2),)
    assert find_violation("always_eventually", graph, {A: WEAK, MANY: STRONG}, bad) is None


def test_a_promise_is_broken_along_a_path():
    """A counterexample to leads_to shows the state in which the premise holds, and the path from there to the loop."""
    graph = compress({0: [(A, 1)], 1: [(B, 2)], 2: [(A, 3)], 3: [(B, 2)]})

    found = find_violation("leads_to", graph, {A: WEAK, B: WEAK}, where(0), where(1))

    assert found is not None
    assert (found.stem_state, found.path, found.entry) == (1, ((B, 2),), 2)
    assert found.loop == ((A, 3), (B, 2))
    assert find_violation("leads_to", graph, {A: WEAK, B: WEAK}, where(2), where(1)) is None


def test_the_steps_before_a_late_start_count():
    """The shortest counterexample is chosen by all its steps, including those before the premise holds."""
    graph = compress({0: [(A, 2)], 1: [(A, 3)], 2: [(A, 4)], 3: [(A, 5)], 4: [(A, 6)], 6: [(A, 5)]}, initial=[0, 1])

    found = find_violation("leads_to", graph, {A: WEAK}, where(1), where(0, 3))

    assert found is not None
    assert (found.stem_state, found.path) == (3, ((A, 5),))


@pytest.mark.slow
def test_a_loop_takes_every_fair_label():
    """A loop in a component takes every fair label, even if there are as many as states."""
    states = 150
    graph = compress(
        {state: [(state, (state + 1) % states), (MANY, state - 1)][: 1 + (state > 0)] for state in range(states)}
    )

    found = find_violation("always_eventually", graph, dict.fromkeys(range(states), STRONG), where(size=states))

    assert found is not None
    assert [label for label, _ in found.loop] == list(range(states))


def test_a_graph_reduced_by_symmetry_is_refused():
    """A graph of merged states is refused, because one of its labels stands for several actions."""
    edges = chunk([(0, A, 1), (1, B + RENAMED, 0)])
    graph = CompressedGraph.of([edges], expanded=flags([1, 1]), initial_states=1, quotient=True)

    for search, sets in (
        (partial(find_violation, "eventually_always"), [where()]),
        (partial(find_violation, "always_eventually"), [where()]),
        (partial(find_violation, "leads_to"), [where(), where()]),
    ):
        with pytest.raises(ValueError, match="symmetry"):
            search(graph, {}, *sets)


def test_every_state_must_be_judged():
    """A set that does not cover every state is refused."""
    graph = compress({0: [(A, 1)]})

    with pytest.raises(ValueError, match="evaluated in 1 states of 2"):
        find_violation("eventually_always", graph, {}, where(size=1))
