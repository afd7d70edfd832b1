"""The ends of runs, and which of them violate a liveness property: final
states, loops, fairness and open obligations.
"""

import pytest
from support.systems.deep_moments import cleaner, feud
from support.systems.small import (
    Number,
    all_is_done,
    arrive,
    box,
    crash,
    heart,
    it_settles,
    never_full,
    numbers,
    retry,
    shop,
    the_lost_are_done,
    the_machine_is_up,
    walk,
)
from unit.checker.explore.contexts import context_of

from clusterproof import Whenever, leads_to, strong, unbounded, weak
from clusterproof.checker.explore import explore_system
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.search.walks.fair_suffix import SuffixGraph


def explored(system, **options):
    """Return the only result of a short exploration."""
    (result,) = explore_system(system, seed=1, examples=20, steps=30, **options).properties
    return result


def steps(result):
    """Return the steps of the only trace, and where its loop begins."""
    (trace,) = result.traces
    return [str(step) for step in trace.steps], trace.loop_from


def test_a_rest_breaks_a_promise():
    """A run that stops in a state that violates a liveness property refutes it."""
    result = explored(shop(all_is_done, without=[retry]))

    assert result.verdict is Verdict.REFUTED
    assert steps(result) == (["worker[j0].start()", "FAULT crash()", "machine.recover()"], None)
    assert result.traces[0].stutters


@pytest.mark.slow
@pytest.mark.parametrize("judged", [all_is_done, the_machine_is_up, the_lost_are_done], ids=lambda one: one.name)
def test_a_rest_that_keeps_the_promise_is_fine(judged):
    """A run that ends in a good state does not refute a liveness property."""
    assert explored(shop(judged)).verdict is Verdict.UNDETERMINED


def test_a_loop_breaks_a_promise():
    """An endless loop refutes a property that needs a lasting state."""
    result = explored(heart(it_settles))

    assert result.verdict is Verdict.REFUTED
    assert steps(result)[1] is not None


@pytest.mark.slow
@pytest.mark.parametrize(("promise", "verdict"), [(weak, Verdict.REFUTED), (strong, Verdict.UNDETERMINED)])
def test_a_loop_must_be_fair(monkeypatch, promise, verdict):
    """An action that is enabled only now and then may never be taken with weak fairness, but is taken with strong
    fairness.
    """
    for action in cleaner.actions:
        monkeypatch.setattr(action, "fairness", promise)

    (result,) = explore_system(feud(), seed=1, examples=150, steps=100, stop_at_first=True).properties
    assert result.verdict is verdict


@leads_to
def one_leads_to_five(n: Number) -> Whenever:
    """One leads to five."""
    return Whenever(given=n.value == 1, then=n.value == 5)


@leads_to
def one_leads_to_two(n: Number) -> Whenever:
    """One leads to two."""
    return Whenever(given=n.value == 1, then=n.value == 2)


@pytest.mark.slow
def test_what_was_given_before_the_end_is_still_owed():
    """A leads_to whose premise held only once must still be answered later."""
    result = explored(numbers(one_leads_to_five, only=[walk, arrive]))

    assert result.verdict is Verdict.REFUTED
    assert steps(result)[0][:1] == ["chaos.walk()"]
    assert explored(numbers(one_leads_to_two, only=[walk, arrive])).verdict is Verdict.REFUTED  # no action is fair


@pytest.mark.slow
def test_nothing_is_owed_where_nothing_was_given():
    """A leads_to whose premise never holds is not refuted."""
    assert explored(shop(the_lost_are_done, without=[retry, crash])).verdict is not Verdict.REFUTED


@pytest.mark.slow
def test_a_pool_that_is_exhausted_is_no_rest():
    """A run that needs another id from an empty pool does not count as finished."""
    assert explored(box(never_full)).verdict is Verdict.UNDETERMINED


@pytest.mark.slow
def test_faults_without_a_budget_are_not_taken_for_ever():
    """Known limit: a run that violates a property only with endless faults is not found by random walks."""
    assert explored(shop(the_machine_is_up, crashes=unbounded)).verdict is Verdict.UNDETERMINED


def test_an_ending_knows_all_steps_of_its_states():
    """The end of a run knows every next state of its states, but not the steps after those."""
    context = context_of(shop(all_is_done))
    row = context.starts[0]
    ending = SuffixGraph(context, [row])

    assert ending.rows == [row]
    assert (ending.graph.expanded, ending.graph.states) == (1, 1 + len(context.compiled.steps(row).steps))
