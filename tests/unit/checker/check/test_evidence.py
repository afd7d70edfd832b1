"""Traces: the steps that are shown, the explanation of the violation, and replaying."""

from __future__ import annotations

import pytest
from support.systems.small import (
    Number,
    all_is_done,
    at_most_one_thing,
    box,
    heart,
    it_settles,
    lease,
    never_two,
    nobody_notices,
    nothing_is_lost,
    numbers,
    only_workers_change_jobs,
    pick,
    remember,
    retry,
    shop,
    two_claims,
)

from clusterproof import Claims, Component, System, choose, claim, eventually_always, require, state, weak
from clusterproof.checker.check import check_system
from clusterproof.checker.results.trace import Change, Witness
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.search.replay.differences import Differences
from clusterproof.checker.search.replay.replay import ReplayError, replay_steps, steps_named
from clusterproof.runtime.compiled import Compiled
from clusterproof.system import Narration


def only_trace(system):
    """Return the trace of a system with one refuted property."""
    (trace,) = check_system(system).traces
    return trace


def test_a_step_names_lane_arguments_and_changes():
    """A step has its lane with the id, its arguments, and the changed fields; the name of a fault has dashes."""
    start, crash = only_trace(shop(nothing_is_lost)).steps

    assert (start.lane, start.component, start.action, start.arguments) == ("worker[j0]", "worker", "start", ())
    assert start.changes == (Change(object_name="jobs/j0", path="", before="waiting", after="running"),)
    assert (crash.fault, str(crash)) == (True, "FAULT crash()")
    assert [change.object_name for change in crash.changes] == ["jobs/j0", "up"]
    assert start.source[0].endswith("small.py")


def test_witnesses_know_since_when():
    """Each named object has the last step that changed what the claim has read of it."""
    trace = only_trace(box(at_most_one_thing))

    assert trace.why.witnesses == (Witness(text="n0", since_step=1), Witness(text="n1", since_step=2))
    assert trace.steps[0].changes == (Change(object_name="things/n0", path="", before=None, after="(old false)"),)


def test_a_step_property_blames_what_the_step_changed():
    """For a step property, the explanation names the objects that the violating step has changed."""
    why = only_trace(shop(only_workers_change_jobs)).why

    assert why.witnesses == (Witness(text="j0", since_step=2),)


def test_the_clock_shows_as_time_only():
    """Steps of the clock are shown only as the time of the next step, and running timers not as changes."""
    trace = only_trace(lease(nobody_notices))

    assert [(str(step), step.at_seconds) for step in trace.steps] == [
        ("FAULT let-go()", 0),
        ("watcher.notice()", 40),
    ]
    assert [change.object_name for change in trace.steps[1].changes] == ["timer", "noticed"]
    assert [name for name, _ in trace.run["steps"]] == ["holder.let_go()", "clock.advance()", "watcher.notice()"]


def test_there_is_a_state_for_every_step_shown():
    """A trace has an initial state, and one more state for each step."""
    for system in (shop(two_claims), lease(nobody_notices), box(at_most_one_thing), shop(all_is_done, without=[retry])):
        for trace in check_system(system).traces:
            assert len(trace.states) == len(trace.steps) + 1
            assert all(trace.states)


def test_a_rest_for_ever_is_told():
    """If a run stops forever, the trace says so, and explains the violation by its last state."""
    trace = only_trace(shop(all_is_done, without=[retry]))

    assert (trace.stutters, trace.loop_from, trace.shortest) == (True, None, False)
    assert trace.why.says == "the job is done"


def test_a_loop_with_time_in_it_keeps_its_place():
    """In a trace with a loop, the last state equals the first state of the loop, and the time increases."""
    trace = only_trace(heart(it_settles))

    assert trace.states[-1] == trace.states[trace.loop_from]
    assert [step.at_seconds for step in trace.steps] == sorted(step.at_seconds for step in trace.steps)
    assert trace.steps[-1].at_seconds > (trace.steps[trace.loop_from - 1].at_seconds if trace.loop_from else 0)


def test_the_system_may_explain():
    """The explanation contains the notes of the system's own `explain` function."""
    system = shop(nothing_is_lost, narration=Narration(explain=lambda s, says: [f"{says}: {'up' if s.up else 'down'}"]))

    assert only_trace(system).why.notes == ("no job is lost: down",)


def test_a_narration_gets_and_returns_changes_of_four_parts():
    """A `tidy` function may unpack each change, and return plain tuples."""
    shouting = Narration(tidy=lambda changes: [(name, "LOUD", old, new) for name, _, old, new in changes])

    steps = only_trace(shop(nothing_is_lost, narration=shouting)).steps

    assert {change.path for step in steps for change in step.changes} == {"LOUD"}


def test_every_trace_replays_by_name():
    """The steps in a trace lead to the same states in a newly built system."""
    for make_system in (lambda: shop(two_claims), lambda: lease(nobody_notices), lambda: box(at_most_one_thing)):
        for trace in check_system(make_system()).traces:
            compiled = Compiled(make_system())
            rows = replay_steps(
                compiled, compiled.initial_rows()[trace.run["initial"]], steps_named(compiled, trace.run["steps"])
            )
            values = {slot.path: compiled.schema.value_at(rows[-1], slot.number) for slot in compiled.schema.slots}
            for path, value in trace.states[-1].items():
                assert str(value) in (str(values[path]), getattr(values[path], "value", ""))


def test_a_step_that_is_not_enabled_does_not_replay():
    """Replaying a step that is not enabled is an error with this step and the enabled ones."""
    compiled = Compiled(shop())
    (start,) = compiled.initial_rows()

    with pytest.raises(ReplayError, match=r"step 1, worker\[j0\].finish\(\), is not enabled; enabled are worker"):
        replay_steps(compiled, start, steps_named(compiled, [["worker[j0].finish()", ""]]))
    with pytest.raises(ReplayError, match=r"step 1, worker\[j9\].start\(\), is not an action of this system"):
        steps_named(compiled, [["worker[j9].start()", ""]])


def test_a_step_that_leads_elsewhere_does_not_replay():
    """Replaying a step with another result is an error with the field that differs."""
    compiled = Compiled(numbers(only=[pick]))
    (start,) = compiled.initial_rows()
    first, second = compiled.steps(start).steps

    with pytest.raises(ReplayError, match="has another result: value becomes 10, it was 20 before"):
        replay_steps(compiled, start, [(first.instance, first.label)], [start, second.row])


@pytest.mark.usefixtures("with_side_effects")
def test_a_trace_of_an_impure_action_is_an_error(monkeypatch):
    """A violation that depends on a remembered result, and cannot be repeated, is an error and not a refutation."""
    answers = [2] * 9 + [3] * 99

    def give(n: Number) -> None:
        require(n.value == 0)
        n.value = answers.pop(0)

    monkeypatch.setattr(remember, "function", give)
    result = check_system(numbers(never_two, only=[remember]))

    assert (result.properties[0].verdict, result.exit_code()) == (Verdict.ERROR, 4)
    assert "cannot be replayed: step 1" in result.properties[0].reason


def test_objects_that_go_are_one_change():
    """Deleting an object is shown as one change, whatever it contained."""
    compiled = Compiled(box())
    (empty,) = compiled.initial_rows()
    full = compiled.steps(empty).steps[0].row

    assert Differences(compiled).between(full, empty) == (
        Change(object_name="things/n0", path="", before="", after=None),
    )


@state
class Office:
    """Letters, some of which are read."""

    letters: frozenset[str] = frozenset({"bill", "news"})
    paid: bool = False


clerk = Component("clerk")


@clerk.action(fair=weak)
def read(s: Office) -> None:
    """Read a letter; news come again."""
    if choose(s.letters) == "bill":
        s.paid = True
        s.letters -= {"bill"}
    else:
        s.letters ^= {"answer"}


@eventually_always
def bills_are_paid(s: Office) -> Claims:
    """In the end."""
    yield claim(s.paid, "the bill is paid")


def test_members_that_come_and_go_are_changes():
    """For a set, a trace shows only the members that were added or removed."""
    trace = only_trace(System(Office(), components=[clerk], properties=[bills_are_paid]))

    assert trace.steps[0].changes == (Change(object_name="letters", path="", before=None, after="answer"),)


def test_choices_that_are_never_made_are_named():
    """If a fair action avoids a violation only by a choice that it never makes, the trace says so."""
    trace = only_trace(System(Office(), components=[clerk], properties=[bills_are_paid]))

    assert trace.why.notes == ("clerk.read() may never choose bill, as parameters are fair, and choices are not",)
