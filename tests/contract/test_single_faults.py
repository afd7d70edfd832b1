"""Where a search with several faults is too large, it says what holds for each of them alone."""

import attrs
import pytest

from clusterproof import (
    Bounds,
    Claims,
    Component,
    System,
    always,
    claim,
    eventually_always,
    reachable,
    require,
    state,
    unbounded,
    weak,
)
from clusterproof.checker.results.verdict import Verdict

pytestmark = pytest.mark.slow

TOP = 30
LITTLE = Bounds(states=300, seconds=60.0)
"""Enough for the 62 states with one fault, but not for the 1,024 with both."""


@state
class Tanks:
    """Two tanks. Each begins to fill when its valve breaks."""

    first_broken: bool = False
    first: int = 0
    second_broken: bool = False
    second: int = 0


valves = Component("valves", urgent=False)
water = Component("water", fair=weak)


@valves.fault
def break_first(s: Tanks) -> None:
    """The first valve breaks."""
    s.first_broken = True


@valves.fault
def break_second(s: Tanks) -> None:
    """The second valve breaks."""
    s.second_broken = True


@water.action
def fill_first(s: Tanks) -> None:
    """Fill the first tank."""
    require(s.first_broken and s.first < TOP)
    s.first += 1


@water.action
def fill_second(s: Tanks) -> None:
    """Fill the second tank."""
    require(s.second_broken and s.second < TOP)
    s.second += 1


@always
def never_both_full(s: Tanks) -> Claims:
    """Only false after both faults."""
    yield claim(s.first < TOP or s.second < TOP, "a tank has room")


@always
def first_has_room(s: Tanks) -> Claims:
    """False 31 steps after the first fault."""
    yield claim(s.first < TOP, "the first tank has room")


@eventually_always
def stays_dry(s: Tanks) -> Claims:
    """False in the end after the second fault."""
    yield claim(s.second == 0, "the second tank is dry")


@reachable
def second_is_full(s: Tanks) -> Claims:
    """True 31 steps after the second fault."""
    yield claim(s.second == TOP, "the second tank is full")


@reachable
def both_are_full(s: Tanks) -> Claims:
    """Only true after both faults."""
    yield claim(s.first == s.second == TOP, "both tanks are full")


@reachable
def first_is_full(s: Tanks) -> Claims:
    """Makes a second claim, a false one, only after both faults."""
    yield claim(s.first == TOP, "the first tank is full")
    if s.first == s.second == TOP:
        yield claim(s.second < TOP, "the second tank has room")


@always
def one_has_room_if_both_fill(s: Tanks) -> Claims:
    """Says nothing before both faults."""
    if s.first and s.second:
        yield claim(s.first < TOP or s.second < TOP, "a tank has room")


def tanks(*properties, budget=1):
    """The tanks, each of whose valves may break so often."""
    return System(
        Tanks(), components=[valves, water], properties=properties, budgets=dict.fromkeys(valves.actions, budget)
    )


def test_says_what_holds_for_each_fault(check):
    """What only both faults can break is UNDETERMINED, and PROVED for each fault alone."""
    (result,) = check(tanks(never_both_full), bounds=LITTLE).properties

    assert result.verdict is Verdict.UNDETERMINED
    assert result.reason.endswith("; PROVED for each fault alone")


@pytest.mark.parametrize(("judged", "steps"), [(first_has_room, TOP + 1), (stays_dry, TOP + 1)])
def test_finds_what_one_fault_breaks(check, judged, steps):
    """A counterexample with one fault is found although it is deeper than the search with both, and it replays."""
    (result,) = check(tanks(judged), bounds=LITTLE).properties

    assert result.verdict is Verdict.REFUTED
    assert len(result.traces[0].steps) <= steps
    assert sum("FAULT" in str(step) for step in result.traces[0].steps) == 1


def test_one_fault_may_be_a_witness(check):
    """What a single fault reaches is PROVED, and what needs several is not REFUTED."""
    first, second = check(tanks(second_is_full, both_are_full), bounds=LITTLE).properties

    assert (first.verdict, len(first.traces[0].steps)) == (Verdict.PROVED, TOP + 1)
    assert second.verdict is Verdict.UNDETERMINED
    assert "PROVED" not in second.reason


def test_a_witness_with_one_fault_is_no_proof_if_several_faults_lead_to_more_claims(check):
    """A reachable property is not PROVED by a single fault if it may claim more after several."""
    (result,) = check(tanks(first_is_full), bounds=LITTLE).properties

    assert result.verdict is Verdict.UNDETERMINED


def test_a_property_that_says_nothing_after_one_fault_is_not_called_proved(check):
    """No single fault proves a property that makes no claim before both."""
    (result,) = check(tanks(one_has_room_if_both_fill), bounds=LITTLE).properties

    assert result.verdict is Verdict.UNDETERMINED
    assert "PROVED" not in result.reason


def test_a_fault_is_no_way_out_of_a_deadlock(check):
    """A state in which only faults can happen is a deadlock."""
    system = attrs.evolve(tanks(first_has_room), deadlock="forbidden")

    found = {one.name: one.verdict for one in check(system, bounds=LITTLE).properties}

    assert found == {"first-has-room": Verdict.REFUTED, "no-deadlock": Verdict.REFUTED}


def test_a_complete_search_says_nothing_about_single_faults(check):
    """Nothing is added where all states are known."""
    (result,) = check(tanks(first_has_room)).properties

    assert (result.verdict, result.reason) == (Verdict.REFUTED, "the first tank has room")


def test_unbounded_faults_are_never_used_up(check):
    """If a fault may happen any number of times, none can happen alone."""
    (result,) = check(tanks(never_both_full, budget=unbounded), bounds=LITTLE).properties

    assert result.verdict is Verdict.UNDETERMINED
    assert "alone" not in result.reason


def test_faults_with_the_same_name_are_told_apart(check):
    """Faults of two components happen alone, too, if they have the same name."""
    parts = [Component("left"), Component("right")]
    for part, fault in zip(parts, (break_first, break_second), strict=True):
        part.actions.append(attrs.evolve(fault, component=part, name="break_it"))
    budgets = {action: 1 for part in parts for action in part.actions}
    system = System(Tanks(), components=[*parts, water], properties=[never_both_full], budgets=budgets)

    (result,) = check(system, bounds=LITTLE).properties

    assert result.reason.endswith("; PROVED for each fault alone")


def stepwise(*properties):
    """The tanks, searched with more and more faults."""
    return attrs.evolve(tanks(*properties), stepwise=True)


def test_stepwise_search_says_what_it_has_finished(check):
    """A bound leaves the answers of the smaller searches."""
    (result,) = check(stepwise(never_both_full), bounds=Bounds(depth=TOP + 3)).properties

    assert result.verdict is Verdict.UNDETERMINED
    assert result.reason.endswith("; holds without faults and with one break-first or one break-second")


@pytest.mark.parametrize("judged", [first_has_room, stays_dry, never_both_full, second_is_full, both_are_full])
def test_stepwise_search_changes_no_verdict(check, judged):
    """Without a bound, it answers like the search with all faults."""
    (whole,), (result,) = (check(system).properties for system in (tanks(judged), stepwise(judged)))

    assert result.verdict is whole.verdict


def test_random_runs_follow_a_bound(check):
    """What needs all faults, and lies beyond the bound, is found by chance."""
    (result,) = check(stepwise(never_both_full), bounds=LITTLE).properties

    assert result.verdict is Verdict.REFUTED
    assert "audit" not in result.reason


@reachable
def both_break(s: Tanks) -> Claims:
    """Both valves may be broken."""
    yield claim(s.first_broken and s.second_broken, "both are broken")


@pytest.mark.parametrize("stop_at_first", [False, True])
def test_a_goal_that_needs_more_faults_is_not_reported_early(check, stop_at_first):
    """A search with fewer faults does not refute a goal, neither in the result nor before it."""
    reported = []

    (result,) = check(stepwise(both_break), on_refuted=reported.extend, stop_at_first=stop_at_first).properties

    assert (result.verdict, reported) == (Verdict.PROVED, [])


@reachable
def first_is_empty(s: Tanks) -> Claims:
    """True from the start."""
    yield claim(s.first == 0, "the first tank is empty")


def test_a_proved_goal_is_no_refutation(check):
    """A goal that is reached without faults does not end a check that should stop at the first refutation."""
    result = check(stepwise(first_is_empty, first_has_room), stop_at_first=True)
    alone = check(stepwise(first_is_empty), stop_at_first=True)

    assert [each.verdict for each in result.properties] == [Verdict.PROVED, Verdict.REFUTED]
    assert "refutation" not in alone.explorations[-1].cut.text


def test_calm_executions_refute_no_goal(check):
    """The first states of a system with an obstacle say nothing about a goal that needs two faults."""
    system = attrs.evolve(stepwise(both_break), obstacle="it may fail", calm_switch=("first_broken", "one is broken"))

    (result,) = check(system).properties

    assert result.verdict is Verdict.ERROR
