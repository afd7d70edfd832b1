"""`Machine` takes the steps that the checker takes, and actions may return results."""

import gc
import tracemalloc
from typing import Any, NewType

import attrs
import pytest

from clusterproof import Claims, Component, Map, SpecError, System, Timer, always, choose, claim, require, state, step
from clusterproof.checker.check import check_system
from clusterproof.runtime import machine_states
from clusterproof.runtime.compiled import Compiled
from clusterproof.stepping import Machine, State

Guest = NewType("Guest", str)
ANN, BOB = Guest("ann"), Guest("bob")


@state
class Room:
    """A room whose key expires."""

    visits: Map[Guest, int]
    inside: Guest | None = None
    key: Timer = Timer()


guest, door = Component("guest", each=Guest, urgent=False), Component("door")


@guest.action
def enter(s: Room, g: Guest) -> int:
    """Take the key for some seconds, which are the result."""
    require(s.inside is None)
    seconds = choose((5, 9), label="seconds")
    s.inside, s.key = g, Timer(seconds)
    s.visits[g] += 1
    return seconds


@guest.action
def look(s: Room, g: Guest) -> Guest | None:
    """Read who else is inside."""
    return None if s.inside == g else s.inside


@door.action
def expire(s: Room) -> None:
    """Empty the room at once."""
    require(s.key.due())
    s.inside, s.key = None, Timer()


@door.fault
def jam(s: Room) -> None:
    """Stop the key."""
    require(s.key.armed)
    s.inside, s.key = None, Timer()


@always
def few_visits(s: Room) -> Claims:
    """Nobody comes twice."""
    for g, visits in s.visits.items():
        yield claim(visits < 2, "nobody comes twice", g)


@step
def nobody_leaves(before: Room, after: Room) -> Claims:
    """The room is not emptied."""
    yield claim(before.inside is None or after.inside is not None, "nobody leaves")


def room(**options: Any) -> System[Room]:
    """Return the system, with one jam."""
    return System(Room(visits=Map({ANN: 0, BOB: 0})), components=[guest, door], budgets={jam: 1}, **options)


def after(machine: Machine[Room], *calls: str) -> State[Room]:
    """Return the state after the first outcome of each call; Ann enters."""
    now = machine.initial[0]
    for name in calls:
        now = machine.take(now, machine.call(name, **({"g": ANN} if name == "enter" else {})))[0].after
    return now


def test_machine_reaches_the_states_of_a_check(monkeypatch: pytest.MonkeyPatch) -> None:
    """A search with a machine finds as many states as the checker, also if the machine keeps forgetting."""
    monkeypatch.setattr(machine_states, "MAX_OPERATIONS", 3)
    system = room(constraint=few_visits)
    machine, compiled = Machine(system), Compiled(system)
    states, rows = list(machine.initial), compiled.initial_rows()
    for now in states:
        states += {each.after for each in machine.steps(now)} - set(states)
    for row in rows:
        rows += {each.row for each in compiled.steps(row).steps} - set(rows)

    assert len(states) == len(rows) > 30
    assert {each.value for each in states} == {compiled.schema.state(row) for row in rows}


def test_steps_include_reads_and_the_clock() -> None:
    """Steps that change nothing are listed with their results, and the clock comes last."""
    machine = Machine(room())
    now = after(machine, "enter")

    assert [(str(each), each.after == now) for each in machine.steps(now)] == [
        ("guest[ann].look() -> result=None", True),
        ("guest[bob].look() -> result=ann", True),
        ("door.jam()", False),
        ("clock.advance() -> +5s", False),
    ]


def test_a_step_names_its_parts() -> None:
    """A step has its action, arguments, choices, result and next state."""
    machine = Machine(room())
    last = machine.take(machine.initial[0], machine.call(enter, g=BOB))[-1]

    assert (last.action, last.args, last.choices, last.result) == (enter, {"g": BOB}, "seconds=9", 9)
    assert last.after.value == Room(visits=Map({ANN: 0, BOB: 1}), inside=BOB, key=Timer(9))


def test_time_stops_at_timers_and_for_urgent_steps() -> None:
    """`wait` passes the given seconds, but not beyond a timer, and not while an urgent step is possible."""
    machine = Machine(room())
    first = machine.wait(after(machine, "enter"), 2)
    assert first is not None
    second = machine.wait(first.after, 60)
    assert second is not None

    assert (first.seconds, second.seconds, machine.wait(second.after, 1)) == (2, 3, None)
    assert machine.awaited(second.after) == [machine.call(expire)]


def test_why_not_names_the_cause() -> None:
    """A refusal is a false `require` with its line, a used budget or the constraint; the last two can be lifted."""
    machine, free = Machine(room(constraint=few_visits)), Machine(room(constraint=few_visits), constraint=False)
    (refusal,) = machine.why_not(after(machine, "enter"), machine.call("guest.enter", g=BOB))
    twice = ("enter", "jam", "enter")
    endless = Machine(room(), budgets=False)

    assert (refusal.place.partition(":")[0], refusal.source) == ("test_stepping.py", "require(s.inside is None)")
    assert [each.cause for each in machine.why_not(after(machine, *twice), machine.call(jam))] == ["constraint"]
    assert [each.cause for each in free.why_not(after(free, *twice), free.call(jam))] == ["budget"]
    assert endless.why_not(after(endless, *twice), endless.call(jam)) == []


def test_false_claims_are_listed() -> None:
    """`broken` judges a state, and `broken_by` a step."""
    machine = Machine(room(properties=[few_visits, nobody_leaves]))
    (jammed,) = machine.take(after(machine, "enter"), machine.call(jam))

    assert [each.says for each in machine.broken_by(jammed)] == ["nobody leaves"]
    assert [each.about for each in machine.broken(after(machine, "enter", "jam", "enter"))] == [(ANN,)]


@pytest.mark.slow
def test_memory_is_bounded_if_values_never_repeat(monkeypatch: pytest.MonkeyPatch) -> None:
    """A run with a growing counter needs no more memory after 1,200 visits than after 600."""
    monkeypatch.setattr(machine_states, "MAX_OPERATIONS", 100)
    machine = Machine(room(), budgets=False)
    now, calls, used = machine.initial[0], (machine.call(enter, g=ANN), machine.call(jam)), []
    for visit in range(1, 1201):
        for call in calls:
            now = machine.take(now, call)[0].after
        if visit == 500:
            tracemalloc.start()
        if visit % 600 == 0:
            gc.collect()
            used.append(tracemalloc.get_traced_memory()[0])
    tracemalloc.stop()

    assert now.value.visits[ANN] == 1200
    assert used[1] < used[0] + 30_000


def test_unknown_calls_and_states_are_refused() -> None:
    """The errors say what there is."""
    machine = Machine(room())

    with pytest.raises(SpecError, match=r"there are: guest\[ann\].enter\(\), guest\[bob\].enter\(\)"):
        machine.call(enter, g="eve")
    with pytest.raises(SpecError, match="no state of this machine"):
        machine.steps(Machine(room()).initial[0])


@pytest.mark.parametrize("engine", ["reference", "learned"])
def test_results_are_shown_in_traces(engine: Any) -> None:
    """A counterexample shows each result behind the choices."""
    trace = check_system(room(properties=[nobody_leaves], constraint=few_visits), engine=engine).properties[0].traces[0]

    assert str(trace.steps[0]) == "guest[ann].enter() -> seconds=5, result=5"


def test_results_add_no_states() -> None:
    """A check searches equally many states with and without an action that only returns something."""
    quiet = Component("guest", each=Guest, urgent=False)
    quiet.action(enter.function)
    reading = room(properties=[few_visits], constraint=few_visits)

    results = [check_system(each) for each in (reading, attrs.evolve(reading, components=[quiet, door]))]

    assert results[0].states == results[1].states > 10


def undeclared(_s: Room):  # type: ignore[no-untyped-def]
    """Return False in place of `require`."""
    return False


def whole(s: Room) -> Room:
    """Return the state in place of assigning to it."""
    return s


def changing(s: Room) -> list[int]:
    """Return a list."""
    return list(s.visits.values())


@pytest.mark.parametrize(
    ("function", "says"),
    [(undeclared, "declares no result"), (whole, "returned a state"), (changing, "return a tuple")],
)
def test_misplaced_returns_are_refused(function: Any, says: str) -> None:
    """A result must be declared, and must be a value other than the state."""
    with pytest.raises(SpecError, match=says):
        Component("tester").action(function).outcomes(room().initial)


@state
class Shelf:
    """Its ids differ from state to state."""

    counts: Map[str, int]
    first: str = ""


shelves = Component("shelves")


@shelves.action
def note_first(s: Shelf) -> None:
    s.first = next(iter(s.counts))


def test_outcomes_follow_the_ids_of_each_state() -> None:
    """An earlier call changes no answer, whether its state had the same ids, their other order, or other ids."""
    for ids in ("ab", "ab", "ba", "c"):
        before = Shelf(counts=Map(dict.fromkeys(ids, len(ids))))

        assert note_first.outcomes(before) == {"": attrs.evolve(before, first=ids[0])}


def test_outcomes_analyse_a_state_class_once(monkeypatch: pytest.MonkeyPatch) -> None:
    """Tests of a large model call `outcomes` thousands of times, on states with the same ids."""
    note_first.outcomes(Shelf(counts=Map({"a": 0})))
    monkeypatch.delattr("clusterproof.runtime.action_outcomes.Schema")

    assert note_first.outcomes(Shelf(counts=Map({"a": 1})))[""].counts["a"] == 1
