"""State machines for Hypothesis: rules for actions, checks after every step,
and failures that can be pasted and run.
"""

import re
from contextlib import nullcontext
from typing import Any

import pytest
from hypothesis import HealthCheck, settings
from hypothesis.database import InMemoryExampleDatabase
from hypothesis.stateful import run_state_machine_as_test
from support.systems.small import (
    all_is_done,
    done_is_done,
    lease,
    nobody_notices,
    nothing_is_lost,
    only_workers_change_jobs,
    recover,
    shop,
)

from clusterproof import Component, SpecError, System, always, claim, reachable, state
from clusterproof.checker.search.replay.replay import ReplayError, replay_steps, steps_written
from clusterproof.checker.state_machine import SystemStateMachine, to_state_machine
from clusterproof.checker.testing import PropertyFailed, replay
from clusterproof.runtime.compiled import Compiled

QUICK = settings(
    SystemStateMachine.TestCase.settings, max_examples=100, database=None, derandomize=True, print_blob=False
)


def failure_of(machine: type[SystemStateMachine], how: settings = QUICK) -> PropertyFailed:
    """Return the failure of the state machine."""
    with pytest.raises(PropertyFailed) as failure:
        run_state_machine_as_test(machine, settings=how)
    return failure.value


def printed(failure: PropertyFailed) -> str:
    """Return the lines of Python that Hypothesis prints for a failure."""
    lines = "\n".join(failure.__notes__).splitlines()
    return "\n".join(line for line in lines if re.match(r"state\b", line))


@pytest.mark.parametrize(
    ("system", "says"),
    [
        (shop(nothing_is_lost, jobs=2), "no job is lost"),
        (shop(only_workers_change_jobs), "only workers change jobs"),
        (lease(nobody_notices), "nobody notices"),
        (shop(done_is_done, without=[recover], deadlock="forbidden"), "some step is possible"),
    ],
)
@pytest.mark.slow
def test_the_printed_lines_run_and_fail(system: System[Any], says: str) -> None:
    """The lines that Hypothesis prints for a failure can be pasted, and fail with the same steps."""
    machine = to_state_machine(system)
    failure = failure_of(machine)
    lines = printed(failure)

    assert f"expected  {says}" in str(failure)
    with pytest.raises(PropertyFailed, match=says):
        exec(lines, {machine.__name__: machine})


@pytest.mark.slow
def test_the_shortest_story_is_found() -> None:
    """Hypothesis finds the fewest steps that violate the property."""
    assert "REFUTED nothing-is-lost   2 steps, 1 fault" in str(
        failure_of(to_state_machine(shop(nothing_is_lost, jobs=3)))
    )


@pytest.mark.slow
def test_what_holds_passes_under_users_settings() -> None:
    """The TestCase of the class accepts settings, and passes if no property is violated."""
    case = to_state_machine(shop(done_is_done, jobs=2)).TestCase
    case.settings = settings(QUICK, max_examples=20, stateful_step_count=10)

    case("runTest").runTest()


@pytest.mark.slow
def test_users_database_is_used() -> None:
    """A failure is stored in the database of the user's settings, and tried first the next time."""
    database = InMemoryExampleDatabase()
    kept = settings(max_examples=200, deadline=None, database=database, suppress_health_check=list(HealthCheck))
    failure_of(to_state_machine(shop(nothing_is_lost)), kept)
    again = settings(kept, max_examples=1)

    assert any(database.data.values())
    failure_of(to_state_machine(shop(nothing_is_lost)), again)


def test_not_checked_is_named() -> None:
    """A goal needs all states, so it is listed as not checked, and a machine with only goals is refused."""

    @reachable
    def may_be_on(s: Lamp) -> Any:
        yield claim(s.on, "the lamp is on")

    assert to_state_machine(System(Lamp(), properties=[dark, may_be_on])).not_checked == ("may-be-on",)
    with pytest.raises(SpecError, match="may-be-on"):
        to_state_machine(System(Lamp(), properties=[may_be_on]))


@pytest.mark.slow
def test_a_run_ends_with_fair_steps() -> None:
    """Liveness fails without the step that repairs a crash, also when the lines are pasted, and passes with it."""
    flawed = to_state_machine(shop(all_is_done, without=[recover]))
    failure = failure_of(flawed)

    assert "REFUTED all-is-done" in str(failure)
    with pytest.raises(PropertyFailed, match="all-is-done"):
        exec(printed(failure), {flawed.__name__: flawed})
    run_state_machine_as_test(to_state_machine(shop(all_is_done)), settings=settings(QUICK, max_examples=20))


def test_a_step_that_is_not_possible_is_refused() -> None:
    """A pasted step that is not possible is an error."""
    machine: Any = to_state_machine(shop(nothing_is_lost))()
    with pytest.raises(ReplayError, match="not enabled"):
        machine.worker_finish(step="worker[j0].finish()")


@pytest.mark.slow
def test_every_initial_state_is_drawn() -> None:
    """Every initial state is tried, and the number of the one that fails is printed."""
    system = shop(nothing_is_lost)
    system.initial = [system.initial_states[0], replay(system, ["worker[j0].start()"])[1]]

    assert "state.start_in(number=1)" in printed(failure_of(to_state_machine(system)))


@state
class Lamp:
    """A lamp that is on or off."""

    on: bool = False


check = Component("check")


@check.action
def invariants(lamp: Lamp) -> None:
    """Has the name of a method of the state machine."""
    lamp.on = not lamp.on


@always
def dark(lamp: Lamp) -> Any:
    """Refuted at once."""
    yield claim(not lamp.on, "the lamp is off")


@pytest.mark.slow
def test_names_that_are_taken_are_told_apart() -> None:
    """An action with the name of a method of the state machine gets another name for its rule."""
    machine = to_state_machine(System(Lamp(), components=[check], properties=[dark]))

    assert "the lamp is off" in str(failure_of(machine))
    assert hasattr(machine, "check_invariants_")


def test_labels_may_hold_arrows() -> None:
    """The text of a step is read correctly even if its choice contains an arrow."""
    compiled = Compiled(shop(nothing_is_lost))
    steps = steps_written(compiled, ["worker[j0].start() -> a -> b"])

    assert steps[0][1] == "a -> b"
    with pytest.raises(ReplayError):
        replay_steps(compiled, compiled.initial_rows()[0], steps)


@pytest.mark.parametrize("constraint", [dark, None])
def test_the_constraint_causes_no_deadlock(constraint: Any) -> None:
    """A state beyond the constraint has no steps, but is no deadlock, as in a check."""
    machine = to_state_machine(System(Lamp(on=True), constraint=constraint, deadlock="forbidden"))()

    with pytest.raises(PropertyFailed) if constraint is None else nullcontext():
        machine.is_no_deadlock()
