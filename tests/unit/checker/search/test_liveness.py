"""Liveness: known wrong answers of other checkers, and what a counterexample shows."""

import pytest
from hypothesis import given
from support.strategies.graphs import explore, graphs, promises, state_sets

from clusterproof.checker.search.graphs import liveness
from clusterproof.checker.search.graphs.fairness import FairnessConstraints
from clusterproof.checker.search.graphs.graph import Graph
from clusterproof.checker.search.graphs.lasso import short_fair_loop
from clusterproof.checker.search.graphs.liveness import (
    Starved,
    find_violation,
)
from clusterproof.fairness import Fairness

A, B, C = 0, 1, 2
WEAK, STRONG = Fairness.WEAK, Fairness.STRONG


def where(*states, size=10):
    """Return the set of these states."""
    return [state in states for state in range(size)]


# Runs that stay in one state forever.


def test_a_state_without_steps_is_a_run_that_rests():
    """A bad state without steps violates every liveness property, even in a graph without cycles."""
    graph = explore({0: [(A, 1)]})

    for found in (
        find_violation("eventually_always", graph, {A: WEAK}, where(0)),
        find_violation("always_eventually", graph, {A: WEAK}, where(0)),
        find_violation("leads_to", graph, {A: WEAK}, where(9), where(0)),
    ):
        assert found is not None
        assert (found.entry, found.loop, found.states) == (1, (), (1,))


@pytest.mark.parametrize("promise", [WEAK, STRONG])
def test_a_run_does_not_rest_where_a_fair_label_is_enabled(promise):
    """A run may stay in a bad state forever only if no fair label is enabled there."""
    graph = explore({0: [(A, 1)]})

    assert find_violation("eventually_always", graph, {A: promise}, where(1)) is None
    assert find_violation("eventually_always", graph, {}, where(1)) is not None


def test_a_fault_with_budget_left_need_not_strike():
    """A run may stay in a bad state that only an unfair label leaves, for example a fault that need not strike."""
    fault, repair = B, A
    graph = explore({0: [(repair, 1), (fault, 2)], 1: [(fault, 2)], 2: [(repair, 3)]})

    found = find_violation("eventually_always", graph, {repair: WEAK}, where(0, 2, 3))

    assert found is not None
    assert (found.entry, found.loop) == (1, ())
    assert found.starved == (Starved(label=fault, fairness=None, enabled_in=1, loop_states=1),)


# Fairness depends only on the states that the run visits forever, and on all edges that leave them.


@pytest.mark.parametrize("promise", [WEAK, STRONG])
def test_labels_that_lead_out_of_the_bad_states_are_enabled(promise):
    """A cycle of bad states is no violation if a fair label leads out of each of them."""
    graph = explore({0: [(A, 1), (B, 2)], 1: [(A, 0), (B, 2)]})

    assert find_violation("always_eventually", graph, {A: WEAK, B: promise}, where(2)) is None
    assert find_violation("leads_to", graph, {A: WEAK, B: promise}, where(2), where(0)) is None
    assert find_violation("always_eventually", graph, {A: WEAK}, where(2)) is not None


def test_a_label_taken_only_among_good_states_is_not_taken_by_the_run():
    """If a fair label is taken only among the good states of a component, no fair run stays in its bad states."""
    graph = explore({0: [(A, 1), (B, 2)], 1: [(A, 0), (B, 2)], 2: [(A, 0)]})

    assert find_violation("always_eventually", graph, {A: WEAK, B: WEAK}, where(2)) is None


def test_a_label_disabled_only_in_good_states_is_enabled_for_the_run():
    """A label that is disabled only in good states counts as always enabled for a run through the bad ones.

    Label B is disabled in the good state 3, but enabled in both bad states, and leads out of the component.
    """
    graph = explore({0: [(A, 1), (B, 2)], 1: [(A, 0), (B, 2), (C, 3)], 3: [(A, 0)]})

    assert find_violation("always_eventually", graph, {A: WEAK, B: WEAK}, where(2, 3)) is None
    assert find_violation("eventually_always", graph, {A: WEAK, B: WEAK}, where(0, 2, 3)) is not None


def test_an_unfair_component_may_contain_a_fair_one():
    """With strong fairness, a part of a component may have a fair run although the whole component has none."""
    graph = explore({0: [(A, 1), (B, 2)], 1: [(A, 0), (A, 3)], 3: [(A, 1)]})

    found = find_violation("always_eventually", graph, {A: STRONG, B: STRONG}, where(2))

    assert found is not None
    assert set(found.states) == {1, 3}


def test_the_lock_that_starves_one():
    """If a label is enabled only now and then, it may never be taken with weak fairness, but is taken with strong
    fairness.
    """
    graph = explore({0: [(A, 1), (B, 2)], 1: [(C, 0)]})
    weak = {A: WEAK, B: WEAK, C: WEAK}

    found = find_violation("always_eventually", graph, weak, where(2))

    assert found is not None
    assert found.loop == ((A, 1), (C, 0))
    assert found.starved == (Starved(label=B, fairness=WEAK, enabled_in=1, loop_states=2),)
    assert find_violation("always_eventually", graph, {**weak, B: STRONG}, where(2)) is None


def test_a_fault_without_budget_may_strike_for_ever():
    """A loop may contain an unfair label forever, such as a fault without a budget."""
    graph = explore({0: [(A, 1)], 1: [(B, 0)]})

    found = find_violation("eventually_always", graph, {B: WEAK}, where(1))

    assert found is not None
    assert (found.entry, found.loop, found.starved) == (0, (), (Starved(A, None, 1, 1),))
    assert find_violation("eventually_always", graph, {A: WEAK, B: WEAK}, where(1)) is not None


# Cycles, and paths that meet.


def test_runs_that_meet_are_not_merged():
    """If a good and a bad path reach the same state, the bad path is still a violation."""
    graph = explore({0: [(A, 1), (A, 2)], 1: [(A, 3)], 2: [(A, 3)]})

    found = find_violation("leads_to", graph, {A: WEAK}, where(1), where(2))

    assert found is not None
    assert (found.stem_state, found.path, found.loop) == (2, ((A, 3),), ())
    assert find_violation("leads_to", graph, {A: WEAK}, where(3), where(0)) is None


def test_a_cycle_back_to_the_start_is_a_run_that_never_ends():
    """A cycle back to an earlier state is found as an endless run."""
    graph = explore({0: [(A, 1)], 1: [(A, 2)], 2: [(A, 0)]})

    found = find_violation("always_eventually", graph, {A: WEAK}, where())

    assert found is not None
    assert found.loop == ((A, 1), (A, 2), (A, 0))


def test_leads_to_ends_with_the_first_answer():
    """A leads_to is satisfied by the first state in which `then` holds, even if it is the state of the premise."""
    graph = explore({0: [(A, 1)], 1: [(A, 2)]})

    assert find_violation("leads_to", graph, {A: WEAK}, where(1), where(0)) is None
    assert find_violation("leads_to", graph, {A: WEAK}, where(0), where(0)) is None
    assert find_violation("leads_to", graph, {A: WEAK}, where(1), where(0, 1)) is None
    assert find_violation("leads_to", graph, {A: WEAK}, where(1), where(0, 2)) is not None


# Incomplete graphs.


def test_a_state_that_was_not_expanded_is_no_place_to_rest():
    """An incomplete search does not treat an unexpanded state as the end of a run."""
    graph = explore({0: [(A, 1)], 1: [(A, 2)]}, expand_at_most=1)

    assert find_violation("eventually_always", graph, {A: WEAK}, where(0)) is None
    assert not graph.complete


def test_a_label_that_leads_to_an_unexpanded_state_is_enabled():
    """A loop is no violation if a fair label leads from it to an unexpanded state."""
    graph = explore({0: [(A, 1)], 1: [(A, 0), (B, 2)]}, expand_at_most=2)

    assert find_violation("eventually_always", graph, {A: WEAK, B: STRONG}, where()) is None
    assert find_violation("eventually_always", graph, {A: WEAK, B: WEAK}, where()) is not None


def test_an_empty_graph_has_no_violation():
    """An empty graph has no violation."""
    for graph in (Graph(), explore({}, expand_at_most=0)):
        assert find_violation("eventually_always", graph, {}, where()) is None
        assert find_violation("always_eventually", graph, {}, where()) is None
        assert find_violation("leads_to", graph, {}, where(), where(0)) is None


def test_every_expanded_state_must_be_judged():
    """A set that does not cover every expanded state is refused."""
    graph = explore({0: [(A, 1)]})

    with pytest.raises(ValueError, match="judged in 1 states, but 2 are expanded"):
        find_violation("always_eventually", graph, {}, [True])


# Relations between the three kinds of liveness properties.


@given(graphs(), promises(), state_sets())
@pytest.mark.slow
def test_contradictory_promises_are_not_both_kept(graph, fairness, good):
    """Two contradictory liveness properties are never both proved, because every graph has a fair run."""
    bad = [not holds for holds in good]

    assert find_violation("eventually_always", graph, fairness, good) or find_violation(
        "eventually_always", graph, fairness, bad
    )
    assert find_violation("always_eventually", graph, fairness, where())


@pytest.mark.slow
@given(graphs(), promises(), state_sets())
def test_what_settles_returns(graph, fairness, good):
    """A property that holds forever in the end also holds again and again, and is then reached from every state."""
    settles = not find_violation("eventually_always", graph, fairness, good)
    returns = not find_violation("always_eventually", graph, fairness, good)
    answers = not find_violation("leads_to", graph, fairness, good, [True] * 6)

    assert returns or not settles
    assert returns == answers


# The counterexample that is shown.


def ring_with_a_short_cut(size):
    """Return a ring of many states, one of which also has a cycle of two steps."""
    steps = {state: [(A, (state + 1) % size)] for state in range(size)}
    steps[5].append((B, size))
    steps[size] = [(B, 5)]
    return explore(steps)


def test_the_loop_is_short():
    """The shown loop has two steps, although its component has fifty states."""
    graph = ring_with_a_short_cut(50)
    bad = max(target for label, target in graph.edges(5) if label == B)

    found = find_violation("eventually_always", graph, {}, [state != bad for state in range(51)])
    rests_nowhere = find_violation("eventually_always", graph, {B: STRONG}, where(*set(range(51)) - {5}, size=51))

    assert found is not None
    assert (found.entry, found.loop) == (bad, ())
    assert rests_nowhere is not None
    assert (rests_nowhere.entry, rests_nowhere.loop) == (5, ((B, bad), (B, 5)))


def test_the_loop_is_long_where_fairness_demands_it():
    """The loop contains the whole ring if a fair label is taken only there."""
    graph = ring_with_a_short_cut(50)
    bad = max(target for label, target in graph.edges(5) if label == B)

    found = find_violation("eventually_always", graph, {A: STRONG, B: STRONG}, [state != bad for state in range(51)])

    assert found is not None
    assert len(found.loop) == 52
    assert {label for label, _ in found.loop} == {A, B}
    assert found.loop[-1][1] == found.entry == 0


def test_the_nearest_rest_is_shown():
    """Of several states in which a run may stay forever, the nearest one is shown."""
    graph = explore({0: [(A, 1)], 1: [(A, 2), (A, 3)], 2: [(A, 4)], 4: [(A, 5)]})

    found = find_violation("always_eventually", graph, {A: WEAK}, where())

    assert found is not None
    assert found.entry == 3


def test_a_near_loop_is_preferred_to_a_far_rest():
    """The counterexample with the fewest steps is shown, with or without a loop."""
    graph = explore({0: [(A, 1), (A, 2)], 1: [(A, 0)], 2: [(A, 3)], 3: [(A, 4)], 4: [(A, 5)]})

    found = find_violation("always_eventually", graph, {A: WEAK}, where())

    assert found is not None
    assert found.loop == ((A, 1), (A, 0))


def test_leads_to_shows_the_way_with_the_fewest_steps_in_all():
    """For leads_to, the counterexample with the fewest steps in total is shown, including those before the premise.

    From state 0, a run stops in 6, after 1, 3 and 5. The other path reaches state 2, in which `then` holds, and state
    4, in which the premise holds again and which has no steps.
    """
    graph = explore({0: [(A, 1), (A, 2)], 1: [(A, 3)], 2: [(A, 4)], 3: [(A, 5)], 5: [(A, 6)]})

    found = find_violation("leads_to", graph, {A: WEAK}, where(2), where(0, 4))

    assert found is not None
    assert (found.stem_state, found.path, found.entry) == (4, (), 4)


def test_the_steps_before_a_late_start_count():
    """For leads_to, a premise that holds early is chosen if its counterexample has fewer steps in total."""
    graph = explore({0: [(A, 1), (A, 2)], 1: [(A, 3)], 2: [(A, 4)], 3: [(A, 5)], 4: [(A, 6)], 6: [(A, 7)]})

    found = find_violation("leads_to", graph, {A: WEAK}, where(), where(0, 6))

    assert found is not None
    assert (found.stem_state, found.path) == (0, ((A, 1), (A, 3), (A, 5)))


def test_a_loop_that_is_closed_is_not_gone_round_twice():
    """If the step that fairness requires leads back to the start, the loop ends there."""
    graph = explore({0: [(A, 1)], 1: [(A, 0), (B, 0)]})

    loop = short_fair_loop(graph, FairnessConstraints.of({A: WEAK, B: STRONG}), {0, 1}, start=0)

    assert loop == ((A, 1), (B, 0))


def test_starved_labels_are_named():
    """The labels that never get their turn are named: fair ones first, then unfair ones that would leave the loop.

    Label 4 is never taken either, but it stays in the loop and is not fair.
    """
    graph = explore({0: [(0, 1), (1, 2), (2, 2)], 1: [(0, 3), (2, 2)], 3: [(0, 0), (2, 2), (3, 1), (4, 1)]})

    found = find_violation("eventually_always", graph, {0: WEAK, 3: WEAK}, where(1, 2, 3))

    assert found is not None
    assert found.loop == ((0, 1), (0, 3), (0, 0))
    assert found.starved == (Starved(3, WEAK, 1, 3), Starved(2, None, 3, 3), Starved(1, None, 1, 3))


def two_cycles():
    """Return a graph with a near cycle, and a distant one that a depth-first search finds first."""
    return explore({0: [(A, 1)], 1: [(A, 0), (A, 2)], 2: [(A, 3)], 3: [(A, 2)]})


@pytest.mark.parametrize("limit", ["LOOPS_TRIED", "STATES_VISITED_BY_TRIES"])
def test_limits_on_searching_for_a_short_loop_change_no_verdict(limit, monkeypatch):
    """Limits for shortening a loop do not change the verdict, and the nearest component is still shown."""
    monkeypatch.setattr(liveness, limit, 0)

    found = find_violation("always_eventually", two_cycles(), {A: WEAK}, where())

    assert found is not None
    assert found.loop == ((A, 1), (A, 0))


def test_labels_of_wide_systems():
    """Labels above 64 work like others."""
    graph = explore({0: [(1000, 1)], 1: [(2000, 0)]})

    assert find_violation("always_eventually", graph, {1000: WEAK, 2000: STRONG}, where(0)) is None
    assert find_violation("eventually_always", graph, {1000: WEAK, 2000: STRONG}, where(0)) is not None
