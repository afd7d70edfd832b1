"""Specifications that mean what they say, where an abstraction of the engines could make them mean less."""

import enum
import importlib
import textwrap
from collections.abc import Callable
from contextlib import nullcontext
from pathlib import Path
from typing import Any, NewType

import attrs
import pytest

from clusterproof import (
    Claims,
    Component,
    HeldSerial,
    Map,
    Serial,
    SpecError,
    System,
    Table,
    Timer,
    always,
    claim,
    fresh,
    reachable,
    require,
    require_change,
    state,
)  # fmt: skip
from clusterproof.checker.check import check_system
from clusterproof.checker.explore import explore_system
from clusterproof.checker.results.verdict import Verdict
from clusterproof.networks import Bag, Network

Nobody = NewType("Nobody", str)


class Role(enum.Enum):
    """The Map of the state has no entry for a guest."""

    ADMIN, GUEST = range(2)


@state
class Note:
    """An object, or a message."""

    sender: str = ""
    to: str = ""


@state
class Desk:
    """Fields for all these specifications."""

    bad: bool = False
    first: Timer = Timer()
    second: Timer = Timer()
    quota: Map[Role, int] = Map({Role.ADMIN: 1})
    stock: Map[int, int] = Map({0: 0})
    notes: Table[str, Note] = Table(("a", "b"))
    text: str = ""
    note: Note = Note()
    sent: Bag[Note] = frozenset()
    version: Serial = 0
    other: Serial = 0
    seen: HeldSerial = None


@always
def is_good(s: Desk) -> Claims:
    yield claim(not s.bad, "it is good")


def desk(*actions: Callable[..., None], start: Desk | None = None, **options: Any) -> System[Desk]:
    """Return a system with these actions, which may each happen twice."""
    clerk = Component("clerk", within_seconds=options.pop("within_seconds", None))
    urgent = options.pop("urgent", None)
    budgets = {clerk.action(urgent=urgent)(each): 2 for each in actions}
    return System(start or Desk(), components=[clerk], properties=[is_good], budgets=budgets, **options)


def restock(s: Desk) -> None:
    """A harmless step, because nothing is proved about a system in which no action happens."""
    s.stock[0] = 1


def late_write(s: Desk) -> None:
    require(s.first.due() and not s.text)
    s.text, s.bad = "done", s.second.due()


def in_the_last_seconds(s: Desk) -> None:
    s.bad = s.first.seconds == 3


def while_it_runs(s: Desk) -> None:
    s.bad = s.first.armed and not s.first.due()


def without_quota(s: Desk, role: Role) -> None:
    s.bad = role not in s.quota


def with_quota(s: Desk, role: Role) -> None:
    s.quota[role] = s.quota[role] + 1


def replace(s: Desk) -> None:
    require(s.text in s.notes)
    del s.notes[s.text]
    s.bad = s.notes.add(Note()) == "a" and s.text == "a"
    s.notes = Table(("a", "b"))


def prints(s: Desk) -> None:
    before = str(s.note)
    s.note.to = "ann"
    s.bad = before != str(s.note)


def write(s: Desk) -> None:
    s.other = fresh


def look(s: Desk) -> None:
    s.seen = s.version
    s.bad = s.seen < s.other


def stamp(s: Desk) -> None:
    s.version = fresh
    require_change()
    s.bad = True


TIMERS = Desk(first=Timer(10), second=Timer(20))
SYSTEMS = {
    "a timer starts a deadline": (desk(late_write, start=TIMERS, within_seconds=5), Verdict.PROVED),
    "urgent=False drops a deadline": (desk(late_write, start=TIMERS, within_seconds=5, urgent=False), Verdict.REFUTED),
    "the time left is read": (desk(in_the_last_seconds, start=TIMERS), Verdict.REFUTED),
    "an untimed timer runs": (desk(while_it_runs, start=TIMERS, timing="untimed"), Verdict.REFUTED),
    "all members of an Enum": (desk(without_quota), Verdict.REFUTED),
    "a member that is no id": (desk(with_quota), Verdict.PROVED),
    "a plain id is held": (desk(replace, restock, start=Desk(text="a")), Verdict.PROVED),
    "a record as text": (desk(prints), Verdict.REFUTED),
    "the order of two Serials": (desk(write, look), Verdict.REFUTED),
    "fresh is a change": (desk(stamp), Verdict.REFUTED),
}


@pytest.mark.parametrize("name", SYSTEMS)
def test_the_verdict_is_that_of_the_manual(check: Any, name: str) -> None:
    """Each specification gets the verdict that plain Python and a clock that ticks would give."""
    system, verdict = SYSTEMS[name]

    assert check(system).verdict is verdict


def corrects_field(s: Desk) -> None:
    s.bad = False
    require_change()
    s.bad = True


def corrects_entry(s: Desk) -> None:
    s.stock[0] = 0
    require_change()
    s.stock[0], s.bad = 1, True


def corrects_record(s: Desk) -> None:
    s.note = Note()
    require_change()
    s.note.to, s.bad = "ann", True


def changes_another(s: Desk) -> None:
    s.note.sender = ""
    require_change()
    s.note.to, s.bad = "ann", True


@pytest.mark.parametrize("action", [corrects_field, corrects_entry, corrects_record, changes_another])
def test_require_change_compares_at_the_end(check: Any, action: Any, monkeypatch: pytest.MonkeyPatch) -> None:
    """For the engines and the kernel, a field that got its old value before `require_change` may change after it."""
    monkeypatch.setattr("clusterproof.checker.check.complete.needs_kernel", lambda *_: True)

    assert check(desk(action, restock)).verdict is (Verdict.PROVED if action is changes_another else Verdict.REFUTED)


def adds_note(s: Desk) -> None:
    s.notes.add(Note())


@pytest.mark.parametrize(("is_fault", "verdict"), [(True, Verdict.REFUTED), (False, Verdict.UNDETERMINED)])
def test_a_larger_pool_is_no_way_out_for_a_fault(check, is_fault, verdict, monkeypatch):
    """For the engines and the kernel, a step that finds no free id leaves a deadlock open, unless it is a fault."""
    monkeypatch.setattr("clusterproof.checker.check.complete.needs_kernel", lambda *_: True)
    clerk = Component("clerk")
    adds = clerk.fault(adds_note) if is_fault else clerk.action(adds_note)
    full = Desk(notes=Table(("a",), {"a": Note()}))

    assert check(System(full, components=[clerk], budgets={adds: 1}, deadlock="forbidden")).verdict is verdict


def assigns_quota(s: Desk, role: Role) -> None:
    s.quota[role] = 0


def lowers_quota(s: Desk, role: Role) -> None:
    s.quota[role] //= 2


def reads_quota(s: Desk, role: Role) -> None:
    s.stock[s.quota[role] - 1] = 1


@pytest.mark.parametrize(("action", "warnings"), [(assigns_quota, 1), (lowers_quota, 1), (reads_quota, 0)])
def test_writing_an_omitted_member_is_a_warning(check: Any, action: Any, warnings: int) -> None:
    """A dict would grow, so the proof says less than it seems to."""
    found = check(desk(action)).warnings

    assert [f"clerk.{action.__name__} writes Role.GUEST" in line for line in found] == [True] * warnings


def test_a_caught_lookup_hides_no_later_error() -> None:
    """Only the failed lookup itself makes an action impossible."""

    def borrow(s: Desk, role: Role) -> None:
        try:
            s.bad = s.quota[role] > 1
        except KeyError:
            s.text = s.notes["a"].to

    with pytest.raises(SpecError, match="does not exist"):
        check_system(desk(borrow))


def test_the_text_of_a_serial_number_is_refused() -> None:
    """A field cannot hold the digits of a serial number."""

    def tag(s: Desk) -> None:
        s.text = "v%d" % s.version  # noqa: UP031  (no method of the number is called)

    with pytest.raises(SpecError, match="uses the digits of a serial number"):
        check_system(desk(tag))


NETWORK = Network("sent", loses=True)


def send(s: Desk) -> None:
    NETWORK.send(s, Note())


def restock(s: Desk, amount: int) -> None:
    s.stock[0] += amount + 1


def spin(s: Desk) -> None:
    s.text = "" if s.text else "x"


@pytest.mark.parametrize(
    ("system", "warning"),
    [
        (desk(send), "is not in components"),
        (desk(restock), "takes only the ids of a collection (0)"),
        (attrs.evolve(desk(spin, start=TIMERS), budgets={}), "Time never passes"),
    ],
)
def test_a_proof_that_says_little_has_a_warning(check: Any, system: System[Desk], warning: str) -> None:
    """A network that is not listed, a guessed range and a clock that stands still cause a warning or a limit."""
    result = check(system)

    assert [warning in str(line) for line in (*result.warnings, *result.properties[0].limits)] == [True]


@reachable
def has_quota(s: Desk, role: Role) -> Claims:
    if role in s.quota:
        yield claim(s.quota[role] == 1, "it has a quota")


@always
def about_nobody(_s: Desk, _who: Nobody) -> Claims:
    yield claim(False, "it is never asked")


@pytest.mark.parametrize("search", [check_system, lambda system: explore_system(system, examples=1, steps=1)])
def test_no_obligation_is_lost(search: Any) -> None:
    """A goal needs a claim for each object, and a property without objects is named."""
    result = search(attrs.evolve(desk(), properties=[has_quota, about_nobody], domains={Nobody: []}))

    assert [(one.name, one.verdict) for one in result.properties][1:] == [
        ("has-quota", Verdict.UNDETERMINED),
        ("about-nobody", None),
    ]
    assert result.warnings[-1] == "about-nobody was not checked: one of its parameters has no values"


HELPERS = {
    "the order of a set": "return next(iter(itertools.islice({'a', 'b', 'c'}, 1)))",
    "datetime.now": "return str(datetime.datetime.now().year)",
    "result of hash": "return str(hash('a') % 1000)",
    "random.random": "return 'rare' if random.random() < 1e-9 else 'usual'",
    "perf_counter": "began = time.perf_counter(); return 'a' if time.perf_counter() >= began else ''",
    "": "return min({'a', 'b'})",
}


@pytest.mark.parametrize("cause", HELPERS)
def test_impurity_is_found_in_any_file(cause: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """A method in another file is refused if it reads the clock or depends on the process, and only then."""
    name = f"helpers_{list(HELPERS).index(cause)}"
    source = f"""
        import datetime, itertools, random, time
        class Rules:
            def pick(self):
                {HELPERS[cause]}
    """
    (tmp_path / f"{name}.py").write_text(textwrap.dedent(source))
    monkeypatch.syspath_prepend(tmp_path)
    rules = importlib.import_module(name).Rules()

    def pick(s: Desk) -> None:
        s.text = rules.pick()

    with pytest.raises(SpecError, match=cause) if cause else nullcontext():
        assert check_system(desk(pick)).verdict is Verdict.PROVED


def test_a_forgotten_yield_from_is_refused() -> None:
    """A property that drops the claims of another function is refused, however it calls that."""

    @always
    def forgets(s: Desk) -> Claims:
        yield claim(True, "it is asked")
        for other in [is_good]:
            other.function(s)

    with pytest.raises(SpecError, match="yield from"):
        check_system(attrs.evolve(desk(), properties=[forgets]))
