"""Sets whose members are read one by one behave like frozensets: the same states, steps and verdicts."""

import copy
from collections.abc import Iterable
from contextlib import suppress
from functools import cache, wraps
from typing import Any, NewType

import pytest
from hypothesis import given
from hypothesis import strategies as st
from support.harness.effort import repeated
from support.systems.mail import Letter, Mail, mail_system

from clusterproof import (
    Claims,
    Component,
    HeldSerial,
    Map,
    Serial,
    SetOf,
    System,
    Timer,
    Whenever,
    always,
    choose,
    claim,
    fresh,
    leads_to,
    require,
    state,
    step,
    weak,
)
from clusterproof.checker.check.selection import instances_of, selected
from clusterproof.checker.search.engines.learned import splitting
from clusterproof.checker.search.engines.learned.engine import run as run_learned
from clusterproof.checker.search.engines.reference.engine import run as run_reference
from clusterproof.checker.search.shared.options import Options
from clusterproof.networks import Bag, Fifo, Network
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.split_system import SplitSystem

Plan = NewType("Plan", tuple[int, int, int])
Box = NewType("Box", str)
NUMBERS = range(5)


@state
class Note:
    """A message."""

    number: int
    urgent: bool = False


NOTES = [Note(number=n, urgent=n > 2) for n in NUMBERS]


@state
class Desk:
    """Sets as values, alone and for each box."""

    notes: frozenset[Note] = frozenset(NOTES[:2])
    boxes: Map[Box, frozenset[int]] = Map({Box("a"): frozenset(), Box("b"): frozenset({1})})
    marked: SetOf[int] = SetOf(NUMBERS, [1])
    kept: frozenset[int] | tuple[Any, ...] | None = None
    number: int = 0
    alarm: Timer = Timer()
    version: Serial = 0
    known: HeldSerial = None


workers = Component("workers", fair=weak)
A, B = Box("a"), Box("b")


def is_late(note: Note, than: int) -> bool:
    """A condition in a function."""
    return note.number > than


def looked_at(s: Desk, way: int) -> int:
    """A number that depends on the sets in one of many ways."""
    ways: list[Any] = [
        lambda: len(s.notes),
        lambda: any(m.number == 2 for m in s.notes),
        lambda: all(m.number < 3 for m in s.notes),
        lambda: sum(m.number for m in s.notes if m.urgent),
        lambda: len([m for m in s.notes if is_late(m, s.number)]),
        lambda: s.boxes[A] <= s.boxes[B],
        lambda: s.boxes[A] == {1},
        lambda: frozenset({1}) == s.boxes[A],
        lambda: min((n for n in s.boxes[A]), default=0),
        lambda: next(iter(s.boxes[B]), 4),
        lambda: len({m.number % 2 for m in s.notes} | s.boxes[A]),
        lambda: sorted(s.boxes[B] ^ s.boxes[A])[:1] == [1],
        lambda: s.boxes[A].isdisjoint(s.boxes[B]) + 2 * bool(s.boxes[A] & s.boxes[B]),
        lambda: isinstance(s.boxes[A], frozenset) and str(s.boxes[A]) == "frozenset({1})",
        lambda: frozenset.union(s.boxes[A], {3}) == {1, 3},
        lambda: {NOTES[1]: 1}.get(next((m for m in s.notes if m.number == 1), NOTES[0]), 0),
        lambda: sum(1 for m in s.notes for n in s.boxes[A] if n == m.number),
        lambda: len(set(s.boxes[A]).union(s.boxes[B], s.boxes[A].intersection({1, 2}))),
        lambda: {1, 2}.issuperset(s.boxes[A]) + ({1} <= s.boxes[B]),
        lambda: {frozenset({1}): 3, frozenset(): 2}.get(s.boxes[A], 0),
        lambda: sum(n for n in s.marked if n != 2),
        lambda: is_odd(s),
        lambda: len(with_four(s.boxes[A])) + len(with_four(s.boxes[B])),
        lambda: sum(the_same(s.boxes[A])) + 2 * sum(the_same(s.boxes[B])),
        lambda: s.marked <= s.boxes[A] or s.alarm.due(),
        lambda: (s.marked | s.boxes[A]) >= {1, 2} and s.known == s.version,
    ]
    return int(ways[way % len(ways)]()) % 5


@cache
def with_four(numbers: frozenset[int]) -> frozenset[int]:
    """A function that remembers its results, which say nothing about a place in the state."""
    return numbers | {4}


@cache
def the_same(numbers: frozenset[int]) -> frozenset[int]:
    """The same, with the set itself as the result."""
    return numbers


def is_odd(s: Desk) -> bool:
    """A function that gives another meaning to a function of Python."""

    def any(truths: Iterable[bool]) -> bool:  # noqa: A001
        return len([*truths]) % 2 == 1

    return any(m.number > 0 for m in s.notes)


def first_of_each_kind(s: Desk) -> list[Note]:
    """A condition that remembers what it has seen."""
    seen: set[bool] = set()
    return [m for m in s.notes if m.urgent not in seen and not seen.add(m.urgent)]  # type: ignore[func-returns-value]


@workers.action
def act(s: Desk, plan: Plan) -> None:
    """Look at the sets, and change them in one of many ways."""
    guard, look, change = plan
    found = looked_at(s, look)
    require(guard == 0 or found != guard)
    before = s.notes
    if change == 0:
        s.notes |= {NOTES[found]}
    elif change == 1:
        asked = choose(m for m in s.notes if m.number != found)
        s.boxes[A] |= {asked.number}
        s.notes -= {asked}
    elif change == 2:
        s.boxes[A] = s.boxes[B] - {found}
        s.boxes[B] = s.boxes[A].union({found}, s.boxes[B])
    elif change == 3:
        s.notes |= {NOTES[4]}
        s.number = len(before)
        s.notes = before if found else s.notes
    elif change == 4:
        s.kept = s.boxes[A] if found else (s.boxes[B], found)
        s.boxes[B] ^= {found}
    elif change == 5:
        s.boxes[B] = frozenset(choose(s.notes).number for _ in range(1)) | s.boxes[B]
    elif change == 6:
        s.number = sum(m.number for m in first_of_each_kind(s)) % 5
        s.notes = frozenset(m for m in s.notes if m.number != s.number)
    elif change == 7:
        s.boxes[A] &= copy.copy(s.boxes[B]) | {found}
    elif change == 8:
        with suppress(BaseException):
            s.notes |= {choose(m for m in NOTES if m not in s.notes)}
    elif change == 9:
        s.boxes[A] |= {bool(found)}  # type: ignore[arg-type]  # True is not 1
    elif change == 10:
        s.marked |= {found}
        s.boxes[B] |= s.marked
        s.alarm = Timer(found + 1)
    elif change == 11:
        before_all = s.marked
        before_all -= {found}
        s.marked |= s.boxes[B] & {0, 2, 4}
        if found > 2:
            s.marked = before_all
        s.version = fresh
    elif change == 13:
        s.boxes[A] = with_four(s.boxes[B]) - {found}
        s.boxes[B] = the_same(s.boxes[A] | {found})
    elif change == 12:
        for m in s.notes:
            s.number = max(s.number, m.number)
        s.known = s.version
        s.notes |= {NOTES[3]}
    else:
        s.notes = s.notes.difference(before, {NOTES[0]}) | frozenset(NOTES[found : found + 2])


@always
def few_notes(s: Desk) -> Claims:
    """Refuted by some plans."""
    for m in s.notes:
        yield claim(m.number < 4, "no note has the number 4")
    yield claim(len(s.notes) + len(s.boxes[A]) < 7, "there are few notes", s.boxes[A])


@always
def small_numbers(s: Desk) -> Claims:
    """A constraint."""
    yield claim(s.number < 3 or not any(m.number == 2 for m in s.notes), "numbers are small")


@step
def notes_stay(before: Desk, after: Desk) -> Claims:
    """Refuted by some plans."""
    yield claim(before.notes <= after.notes or before.boxes == after.boxes, "notes stay")


@leads_to
def notes_are_read(s: Desk) -> Whenever:
    """Refuted by some plans."""
    return Whenever(given=any(m.urgent for m in s.notes), then=s.boxes[A] >= {3} or not s.notes)


plans = st.tuples(st.integers(0, 2), st.integers(0, 25), st.integers(0, 14))


def facts(run: Any) -> Any:
    """What a search counted and found."""
    levels = [(level.states, level.transitions, level.stuttering) for level in run.levels][: run.depth + 1]
    verdicts = [(answer.verdict, answer.reason) for answer in run.answers]
    return (
        run.beyond,
        run.states,
        run.transitions,
        run.stuttering,
        levels,
        verdicts,
        {str(one) for one in run.fired},
        run.error,
    )


def refuse_wrong_paths(compiled: Compiled, run: Any) -> None:
    """Each step of each counterexample is a step of the system without split sets."""
    for path in (shown.path for answer in run.answers for shown in answer.counterexamples):
        for row, (by, label), after in zip(path.rows, path.steps, path.rows[1:], strict=False):
            assert (by, label, after) in {(one.instance, one.label, one.row) for one in compiled.steps(row).steps}


def compare(monkeypatch: pytest.MonkeyPatch, chosen: list[Any], *, constrained: bool = False) -> bool:
    """Search a system with split sets and without; returns whether its sets could be split."""
    monkeypatch.setattr(splitting, "MANY_SETS", 0)
    monkeypatch.setattr(splitting, "LARGE_SET", 0)
    monkeypatch.setattr(splitting, "SAMPLED", 3)
    system = System(
        Desk(),
        components=[workers],
        properties=[few_notes, notes_stay, notes_are_read],
        domains={Plan: chosen},
        deadlock="forbidden",
        constraint=small_numbers if constrained else None,
    )
    compiled, options = Compiled(system), Options(symmetry=False)
    property_instances = instances_of(compiled, selected(system, None))
    found = splitting.run_split(compiled, property_instances, options)
    if found is not None:
        assert facts(found) == facts(run_reference(compiled, property_instances, options))
        refuse_wrong_paths(compiled, found)
    return found is not None


@repeated(25)
@given(chosen=st.lists(plans, min_size=1, max_size=3, unique=True), constrained=st.booleans())
def test_split_sets_are_frozensets(monkeypatch, chosen, constrained):
    """The learned engine with split sets agrees with the reference engine in everything that it counts."""
    compare(monkeypatch, chosen, constrained=constrained)


@pytest.mark.parametrize("look", range(26))
def test_each_operation(monkeypatch, look):
    """Every way to read and to change a set gives the same result if the set is split."""
    change = look * 7 % 15

    assert compare(monkeypatch, [(0, look, change)]) or look in (10, 14) or change == 9


@state
class Call:
    """A message between two people."""

    sender: Letter
    to: Letter
    number: int


@state
class Letters:
    """Letters between three people, in networks of each kind."""

    bag: Bag[Call] = frozenset()
    fifo: Fifo[Call] = frozenset()
    set: frozenset[Call] = frozenset()
    heard: Map[Letter, int] = Map(dict.fromkeys(map(Letter, range(3)), 0))


@pytest.mark.parametrize(
    ("kind", "faults"), [("bag", ("lose", "duplicate")), ("fifo", ("duplicate", "reorder")), ("set", ("lose",))]
)
def test_networks_read_single_messages(monkeypatch, kind, faults):
    """A network delivers the same messages if its set is split."""
    monkeypatch.setattr(splitting, "MANY_SETS", 0)
    monkeypatch.setattr(splitting, "LARGE_SET", 0)
    network = Network(kind, kind, **{f"{name}s": True for name in faults})
    people = Component("people", each=Letter)

    @people.action
    def call(s: Letters, who: Letter, whom: Letter) -> None:
        require(who != whom and s.heard[who] < 1)
        s.heard[who] += 1
        network.send(s, Call(sender=who, to=whom, number=s.heard[who] % 2))

    @people.action
    def hear(s: Letters, who: Letter) -> None:
        s.heard[who] = min(s.heard[who] + network.receive(s, who, Call).number, 1)

    budgets = {getattr(network, name): 1 for name in faults}
    compiled = Compiled(System(Letters(), components=[people, network], budgets=budgets))
    found = splitting.run_split(compiled, [], Options(symmetry=False))

    assert found is not None
    assert facts(found) == facts(run_reference(compiled, [], Options()))


def test_functions_are_called_for_members_and_not_for_sets():
    """Nobody calls a function again for every set of messages, of which there are thousands."""
    run = run_learned(Compiled(mail_system(12)), [], Options())

    assert run.states > 4000
    assert sum(one.calls for one in run.statistics) < 150


def test_the_parts_of_an_action_share_one_comparison(monkeypatch):
    """Every evaluated state is compared with the original function, and once for all parts of an action."""
    evaluated, compared = [], []
    evaluate, confirm = SplitSystem.evaluate, SplitSystem._confirm

    def noted(calls, function):
        return lambda self, row, one: calls.append((id(self), row, one.number, one.part)) or function(self, row, one)

    monkeypatch.setattr(SplitSystem, "evaluate", noted(evaluated, evaluate))
    monkeypatch.setattr(SplitSystem, "_confirm", noted(compared, confirm))
    run_learned(Compiled(mail_system(12)), [], Options())
    of_parts = [call[:3] for call in evaluated if call[3] is not None]

    assert {call[:3] for call in compared} == {call[:3] for call in evaluated}
    assert len(compared) == len(evaluated) - len(of_parts) + len(set(of_parts)) < len(evaluated)


def twice(function):
    """A decorator: the action happens twice."""

    @wraps(function)
    def both(s: Mail, number: Letter) -> None:
        function(s, number)
        function(s, Letter(number + 1))

    return both


doubled = Component("doubled")


@doubled.action
@twice
def send_two(s: Mail, number: Letter) -> None:
    """Two numbers, unless there is a large one."""
    if not any(other > 9 for other in s.sent):
        s.sent |= {number}


def test_decorators_keep_their_effect(monkeypatch):
    """The source of a decorated function says only a part of what it does."""
    monkeypatch.setattr(splitting, "MANY_SETS", 0)
    monkeypatch.setattr(splitting, "LARGE_SET", 0)
    compiled = Compiled(System(Mail(), components=[doubled], domains={Letter: range(7)}))
    found = splitting.run_split(compiled, [], Options())

    assert found is not None
    assert facts(found) == facts(run_reference(compiled, [], Options()))
