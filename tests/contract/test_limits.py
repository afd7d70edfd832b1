"""An incomplete search proves nothing: bounds, empty pools, interrupts, and errors in the specification."""

import signal
import sys

import pytest
from support.systems.small import (
    a_job_may_be_lost,
    a_loss_is_noticed,
    all_is_done,
    at_most_one_thing,
    box,
    count,
    divide,
    done_is_done,
    done_while_down,
    inverse_is_small,
    lease,
    never_full,
    nobody_notices,
    nothing_is_lost,
    notices_in_time,
    numbers,
    remember,
    says_nothing,
    shop,
    small,
    the_machine_is_up,
    things_are_new,
    two_claims,
)

from clusterproof import Bounds, SpecError, unbounded
from clusterproof.checker.check.selection import instances_of, selected
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.search.engines.reference.engine import run as run_reference
from clusterproof.checker.search.shared import stopping
from clusterproof.checker.search.shared.options import Options
from clusterproof.runtime.compiled import Compiled

PROVED, REFUTED, UNDETERMINED, ERROR = Verdict.PROVED, Verdict.REFUTED, Verdict.UNDETERMINED, Verdict.ERROR
SHOP = (nothing_is_lost, done_is_done, all_is_done, the_machine_is_up, a_job_may_be_lost)


@pytest.mark.parametrize(
    ("bounds", "names_it"),
    [
        (Bounds(states=100), "the bound of 100 states"),
        (Bounds(depth=7), "the bound of depth 7"),
        (Bounds(seconds=0.0), "the bound of 0 seconds"),
        (Bounds(memory_bytes=1 << 20), "the bound of 1 MiB of memory"),
    ],
    ids=["states", "depth", "seconds", "memory"],
)
def test_a_bound_is_no_proof(check, bounds, names_it):
    """A search that stops at a bound is not exhaustive, proves nothing, and names the bound."""
    result = check(numbers(small, only=[count]), bounds=bounds)

    assert not result.exhaustive
    assert (result.properties[0].verdict, result.exit_code()) == (UNDETERMINED, 3)
    assert names_it in result.properties[0].reason


@pytest.mark.parametrize("calls", range(0, 60, 3))
def test_a_bound_on_calls_is_no_proof(calls):
    """A search that may call only so many functions ends with an answer, wherever the limit is reached."""
    compiled = Compiled(shop(*SHOP))
    options = Options(bounds=Bounds(states=5), max_calls=calls)
    run = run_reference(compiled, instances_of(compiled, selected(compiled.system, None)), options)

    assert run.cut is not None
    assert all(answer.verdict is not PROVED or answer.instance.prop.kind == "reachable" for answer in run.answers)


def test_a_search_ends_before_the_system_ends_it(check, monkeypatch):
    """If the machine or the container has almost no memory left, the search stops and says so, without any bound."""
    monkeypatch.setattr(stopping, "free_bytes", lambda: 10 << 20)
    result = check(numbers(small, only=[count]), bounds=Bounds())

    assert (result.properties[0].verdict, result.exit_code()) == (UNDETERMINED, 3)
    assert "no memory left" in result.properties[0].reason


@pytest.mark.slow
def test_a_field_that_grows_is_named(check):
    """A search that stops at its bound names the field that keeps growing, so that the user can limit it."""
    result = check(numbers(small, only=[count]), bounds=Bounds(states=100))

    assert "value grows: if it never stops, limit it with require(...)" in result.properties[0].reason


@pytest.mark.slow
@pytest.mark.parametrize("states", range(1, 30))
def test_truncated_is_never_proved(check, states):
    """No bound on states leads to a proof too early, or to a verdict that contradicts the complete search."""
    whole = {one.name: one.verdict for one in check(shop(*SHOP, jobs=2)).properties}
    result = check(shop(*SHOP, jobs=2), bounds=Bounds(states=states))

    for one in result.properties:
        assert one.verdict in (whole[one.name], UNDETERMINED)
        assert one.verdict is not PROVED or one.kind == "reachable" or result.exhaustive


def test_a_truncated_search_may_refute_liveness(check):
    """A loop among the expanded states refutes a liveness property, even if a bound stopped the search."""
    result = check(shop(all_is_done, jobs=3, crashes=unbounded), bounds=Bounds(states=16))

    assert not result.exhaustive
    assert result.properties[0].verdict is REFUTED


@pytest.mark.slow
def test_a_bound_that_is_not_reached_cuts_nothing(check):
    """A search is exhaustive if its bound is exactly the number of states, or one step more than the depth."""
    assert check(shop(done_is_done), bounds=Bounds(states=10)).exhaustive
    assert check(shop(done_is_done), bounds=Bounds(depth=check(shop()).depth + 1)).exhaustive
    assert not check(shop(done_is_done), bounds=Bounds(states=9)).exhaustive


def test_an_exhausted_pool_is_no_proof(check):
    """An action that finds no free id turns PROVED into UNDETERMINED, with the name of the pool; REFUTED stays."""
    proved, refuted = check(box(things_are_new, at_most_one_thing)).properties

    assert proved.verdict is UNDETERMINED
    assert "pool things" in proved.reason
    assert refuted.verdict is REFUTED


def test_an_exhausted_pool_is_no_end_of_the_world(check):
    """A run that stops because a pool is empty does not refute a liveness property."""
    (result,) = check(box(never_full)).properties

    assert result.verdict is UNDETERMINED


def test_after_the_bound_no_loops_are_looked_for(check, monkeypatch):
    """If the bound on seconds leaves no time to search for fair loops, liveness properties are undetermined."""
    after_the_search = ("shared.answers", "learned.exploration")
    asks = property(lambda _: sys._getframe(1).f_globals["__name__"].endswith(after_the_search))
    monkeypatch.setattr(Options, "is_late", asks)
    safe, live = check(shop(done_is_done, all_is_done), bounds=Bounds(seconds=600)).properties

    assert (safe.verdict, live.verdict) == (PROVED, UNDETERMINED)
    assert live.reason == "the bound on seconds left no time to look for endless runs"


def test_stopping_at_the_first_refutation(check):
    """With stop_at_first, the search ends at the first refutation, and the other properties are undetermined."""
    first = check(shop(two_claims, done_is_done, all_is_done), stop_at_first=True)

    assert [one.verdict for one in first.properties] == [REFUTED, UNDETERMINED, UNDETERMINED]
    assert len(first.properties[0].traces) == 1


def test_a_refuted_search_goes_on_for_a_while_only(check):
    """After the first refutation the search continues for a limited number of seconds, and the result says so."""
    result = check(shop(nothing_is_lost, done_is_done, jobs=3), more_seconds=0.0)

    assert result.properties[0].verdict is REFUTED
    assert (result.properties[1].verdict, result.exhaustive) == (UNDETERMINED, False)
    assert "after the first refutation" in result.properties[1].reason


def test_a_decided_search_stops_early(check):
    """The search stops as soon as every claim of every property is refuted."""
    assert check(shop(nothing_is_lost, jobs=3)).states < check(shop(jobs=3)).states


@pytest.mark.slow
def test_an_interrupt_leaves_what_was_found(check):
    """Ctrl-C gives the counts so far, and no proof."""

    def interrupt(progress):
        if progress.states > 50:
            signal.raise_signal(signal.SIGINT)

    result = check(numbers(small, only=[count]), progress=interrupt, bounds=Bounds(seconds=60))

    assert result.states > 50
    assert (result.properties[0].verdict, result.exit_code()) == (UNDETERMINED, 3)
    assert result.properties[0].reason.startswith("interrupted")


def test_exceptions_of_the_specification_are_errors(check):
    """An action or property that raises is an error with the steps that lead there; other properties keep their
    verdicts.
    """
    (in_action,) = check(numbers(small, only=[count, divide]), bounds=Bounds(states=10)).properties
    kept, in_property = check(numbers(small, inverse_is_small, only=[count]), bounds=Bounds(states=10)).properties

    assert in_action.verdict is in_property.verdict is ERROR
    assert in_action.reason.startswith("chaos.divide() raised ZeroDivisionError")
    assert "(after chaos.count(), chaos.count())\n  at small.py:" in in_property.reason
    assert kept.verdict is UNDETERMINED


def test_an_exception_needs_no_property_to_be_seen(check):
    """An action that raises is an ERROR even in a system without properties, which otherwise is not checked."""
    (raised,) = check(numbers(only=[count, divide]), bounds=Bounds(states=10)).properties

    assert (raised.name, raised.verdict) == ("actions", ERROR)
    assert raised.reason.startswith("chaos.divide() raised ZeroDivisionError")
    assert check(numbers(only=[count]), bounds=Bounds(states=10)).properties == ()


@pytest.mark.usefixtures("with_side_effects")
def test_impure_actions_are_errors(check):
    """An impure action is an error, which is found by calling every function twice."""
    result = check(numbers(small, only=[remember]), verify=10)
    found = result.properties[-1]

    assert result.exit_code() == 4
    assert (found.name, found.verdict) == ("verification", ERROR)
    assert found.reason.startswith("chaos.remember() gave another result the second time")


@pytest.mark.slow
def test_pure_systems_pass_verification(check):
    """A second exploration of a pure system changes no verdict and no count, and the result mentions it."""
    once, twice = (check(shop(*SHOP, jobs=2), verify=verify) for verify in (0, 1_000))

    assert [one.verdict for one in once.properties] == [one.verdict for one in twice.properties]
    assert (once.states, once.transitions) == (twice.states, twice.transitions)
    assert once.verified == ""
    assert twice.verified.startswith(f"all {twice.states} states")


def test_what_is_needed_and_missing_is_named(check, monkeypatch):
    """A property is not checked if an action that it needs is not in scope or never fires, and the result names the
    action.
    """
    monkeypatch.setattr(done_is_done, "needs", ("drain",))
    monkeypatch.setattr(done_while_down, "needs", ("explode",))
    missing, idle = check(shop(done_is_done, done_while_down)).properties[:2]
    monkeypatch.setattr(done_is_done, "needs", ("crash",))
    (able,) = check(shop(done_is_done)).properties
    (taken_out,) = check(shop(done_is_done, crashes=0)).properties

    assert str(missing) == "done-is-done [jobs/j0]: not checked: needs drain"
    assert idle.verdict is PROVED  # the result does not depend on the missing action
    assert able.verdict is PROVED
    assert taken_out.reason == "needs crash"


def test_a_needed_action_that_never_fires_proves_nothing(check, monkeypatch):
    """A property is not checked if the action that it needs exists but never fires."""
    monkeypatch.setattr(done_is_done, "needs", ("explode",))
    (result,) = check(shop(done_is_done)).properties

    assert str(result) == "done-is-done [jobs/j0]: not checked: explode never fired"


@pytest.mark.slow
def test_durations_mean_nothing_without_a_clock(check):
    """A property about durations is not checked in an untimed scope."""
    timed = check(lease(nobody_notices, notices_in_time, a_loss_is_noticed))
    untimed = check(lease(nobody_notices, notices_in_time, a_loss_is_noticed, timing="untimed"))

    assert [one.verdict for one in timed.properties] == [REFUTED, REFUTED, PROVED]
    assert [one.verdict for one in untimed.properties] == [REFUTED, None, PROVED]


def test_a_livelock_in_zero_time_is_reported(check):
    """Urgent steps that repeat forever while no time passes are reported as a diagnostic."""
    spinning, sound = (check(lease(a_loss_is_noticed, spinning=spinning)) for spinning in (True, False))

    assert [line for line in spinning.diagnostics if "watcher.spin()" in line and "zero time" in line]
    assert not [line for line in sound.diagnostics if "zero time" in line]


def test_unknown_names_are_refused(check):
    """An unknown property name is an error that suggests the right one."""
    with pytest.raises(SpecError, match="did you mean nothing-is-lost"):
        check(shop(nothing_is_lost), properties=["nothing-is-last"])
    with pytest.raises(SpecError, match="there are says-nothing"):
        check(shop(says_nothing), properties=["zzz"])


def test_what_never_happened_is_named(check):
    """The result lists actions that never fired, faults that never struck, and marks that were never reached."""
    result = check(shop(done_is_done))

    assert (result.never_fired, result.never_struck) == (("machine.explode",), ())
    assert (result.marks, result.marks_missing) == (("a job is retried",), ("the machine explodes",))
    assert check(numbers(small, only=[divide])).never_fired == ("chaos.divide",)
    assert check(shop(all_is_done, jobs=0)).never_fired == ("machine.explode",)
