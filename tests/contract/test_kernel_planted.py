"""Five kinds of wrong answer: the runtime gives the right one, and with a planted defect the kernel has to notice."""

from collections.abc import Callable
from contextvars import ContextVar
from functools import singledispatch
from typing import Any, NamedTuple, NewType

import pytest
from support.harness.cuts import cutting_early

from clusterproof import (
    Claims,
    Component,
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
    state,
    step,
)
from clusterproof.checker import testing
from clusterproof.checker.check import check_system
from clusterproof.checker.results.reductions import Reduction
from clusterproof.checker.results.result import PropertyResult
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.search.replay.replay import step_text
from clusterproof.runtime import outer_objects
from clusterproof.runtime.schema import Schema
from clusterproof.runtime.tracing import Tracer


def system_of(start: Any, prop: Any, *functions: Callable[..., None], **options: Any) -> System[Any]:
    """Return a system with one property."""
    component = Component("c")
    for function in functions:
        component.action(function)
    return System(start, components=[component], properties=[prop], **options)


def answer(system: System[Any], **options: Any) -> PropertyResult:
    return check_system(system, **options).properties[-1]


def verdicts(system: System[Any], **options: Any) -> list[Verdict | None]:
    """Return the verdict of the search alone, and that after the kernel."""
    return [answer(system, audit=audit, **options).verdict for audit in (False, True)]


# --- serial numbers
Name = NewType("Name", str)
WEB = Name("web")


@state
class Pod:
    """It is replaced as a whole."""

    uid: Serial = 0
    image: int = 1


@state
class Store:
    """No number is a HeldSerial."""

    revision: Serial = 0
    standby: Serial = 0
    is_writing: bool = False
    pods: Table[Name, Pod] = Table((WEB,), {WEB: Pod()})


def begin(s: Store) -> None:
    require(not s.is_writing)
    s.is_writing, s.revision = True, fresh


def fail_over(s: Store) -> None:
    s.is_writing, s.revision = False, s.standby


def replace(s: Store) -> None:
    s.pods[WEB] = Pod(image=3 - s.pods[WEB].image)


@step
def revisions_grow(before: Store, after: Store) -> Claims:
    yield claim(after.revision >= before.revision, "it never goes back")


@step
def images_stay(before: Store, after: Store) -> Claims:
    old, new = before.pods[WEB], after.pods[WEB]
    yield claim(old.uid != new.uid or old.image == new.image, "a pod keeps its image")


@reachable
def standby_is_behind(s: Store) -> Claims:
    yield claim(s.standby < s.revision, "it is behind")


@pytest.mark.parametrize(
    ("system", "right", "reason"),
    [
        (system_of(Store(), revisions_grow, begin, fail_over), Verdict.REFUTED, "false that it never goes back"),
        (system_of(Store(), images_stay, replace), Verdict.PROVED, "holds in the counterexample"),
        (system_of(Store(), standby_is_behind, begin), Verdict.PROVED, "it reaches the goal"),
    ],
)
def test_lost_orders_are_noticed(system: Any, right: Verdict, reason: str, monkeypatch: pytest.MonkeyPatch) -> None:
    """If the runtime drops the order of Serials, the kernel contradicts a proof, a counterexample or a missed goal."""
    assert verdicts(system) == [right, right]

    monkeypatch.setattr(Schema, "_keep_order_of_serials", lambda _: None)
    wrong = Verdict.PROVED if right is Verdict.REFUTED else Verdict.REFUTED

    assert verdicts(system) == [wrong, Verdict.ERROR]
    assert reason in answer(system).reason


# --- timers
class Policy(NamedTuple):
    """A constant with a method."""

    margin: int

    def ends_soon(self, timer: Timer) -> bool:
        return timer.seconds == self.margin


POLICY = Policy(margin=3)


@state
class Server:
    """Its key has to last as long as the timer."""

    valid: Timer = Timer(12)
    has_key: bool = True


def rotate(s: Server) -> None:
    require(POLICY.ends_soon(s.valid))
    s.has_key = False


@always
def has_a_key(s: Server) -> Claims:
    yield claim(s.has_key, "it has a key")


def extend(s: Server) -> None:
    require(s.has_key and not s.valid.due())
    s.valid, s.has_key = Timer(20), False


@pytest.mark.parametrize("seen", [lambda s: s.valid, lambda s: (s.valid,)])
def test_a_restarted_timer_differs_from_the_old_one(seen: Callable[[Server], object]) -> None:
    """Without a clock, both are stored with the same length until a function reads it."""

    @step
    def is_not_extended(before: Server, after: Server) -> Claims:
        yield claim(before.has_key == after.has_key or seen(before) == seen(after), "the time stays")

    assert verdicts(system_of(Server(), is_not_extended, extend, timing="untimed")) == [Verdict.REFUTED] * 2


@always
def does_not_end_soon(s: Server) -> Claims:
    yield claim(not POLICY.ends_soon(s.valid), "there is time")


@pytest.mark.parametrize("timing", ["timed", "untimed"])
def test_an_unseen_read_of_a_timer_is_noticed(timing: str, monkeypatch: pytest.MonkeyPatch) -> None:
    """If the runtime misses the read, the kernel sees it in its sample, and the check starts again with ticks."""
    monkeypatch.setattr("clusterproof.checker.check.second_opinion.MAX_STATES", 1)
    system = system_of(Server(), has_a_key, rotate, timing=timing)
    assert verdicts(system) == [Verdict.REFUTED, Verdict.REFUTED]

    monkeypatch.setattr(Schema, "_note_time_read", lambda _: None)

    assert verdicts(system) == [Verdict.UNDETERMINED, Verdict.REFUTED]  # the search alone never takes the only action


@pytest.mark.parametrize("timing", ["timed", "untimed"])
def test_a_trace_with_ticks_replays(timing: str) -> None:
    """Its steps are possible outside a check, too, although no action reads the timer."""
    system = system_of(Server(), does_not_end_soon, timing=timing)
    (trace,) = answer(system).traces

    assert testing.replay(system, [step_text(*each) for each in trace.run["steps"]])[-1].valid == Timer(3)


# --- what statements share
USER = ContextVar("user", default="guest")
NOTES: list[str] = []


@state
class Site:
    """It counts its visits."""

    visits: int = 0
    leader: str = "b"


def by_a_context_variable(s: Site) -> None:
    s.visits = min(s.visits + 1, 20)
    USER.set("admin" if s.visits == 15 else "guest")
    if USER.get() == "admin":
        s.leader = "a"
    USER.set("guest")


@singledispatch
def notes_after(_note: object) -> list[str]:
    return []


@notes_after.register
def _(note: str) -> list[str]:
    before, NOTES[:] = [*NOTES], [note]
    return before


def by_unknown_code(s: Site) -> None:
    s.visits = min(s.visits + 1, 20)
    notes_after("admin" if s.visits == 15 else "guest")
    if notes_after("guest") == ["admin"]:
        s.leader = "a"


@always
def a_never_leads(s: Site) -> Claims:
    yield claim(s.leader != "a", "another one leads")


@pytest.mark.slow
@pytest.mark.parametrize("action", [by_a_context_variable, by_unknown_code])
@pytest.mark.usefixtures("without_new_branches")
def test_what_statements_share_is_noticed(action: Any, monkeypatch: pytest.MonkeyPatch) -> None:
    """The kernel calls whole functions, so it contradicts a wrong cut if it visits the state."""
    system = system_of(Site(), a_never_leads, action)
    with cutting_early():
        assert verdicts(system, engine="learned") == [Verdict.REFUTED, Verdict.REFUTED]

        monkeypatch.setattr(outer_objects, "_IMMUTABLE", {ContextVar})
        monkeypatch.setattr(Tracer, "run", lambda _, function, *arguments: function(*arguments))

        assert verdicts(system, engine="learned") == [Verdict.PROVED, Verdict.ERROR]
        assert Reduction.STATEMENT_CACHE in answer(system, engine="learned", audit=False).rests_on
        assert answer(system, engine="learned", reductions=False).verdict is Verdict.REFUTED


# --- the order of sets
def elect_late(s: Site) -> None:
    s.visits = min(s.visits + 1, 20)
    if s.visits == 15:
        s.leader = next(iter({"c", "d"}))


@pytest.mark.slow
@pytest.mark.parametrize("engine", ["reference", "learned"])
def test_only_the_runtime_notices_the_order_of_a_set(engine: str, monkeypatch: pytest.MonkeyPatch) -> None:
    """The runtime varies a late branch, also in a statement, but the kernel has the hash seed of the search."""
    monkeypatch.setattr("clusterproof.runtime.purity_check.MAX_REPEATED", 2)
    system = system_of(Site(), a_never_leads, elect_late)
    with cutting_early(3):
        with pytest.raises(SpecError, match="depends on the order of a set"):
            check_system(system, engine=engine, audit=False)

        monkeypatch.setattr("clusterproof.runtime.purity_check.variations_of", lambda _: ())

        assert verdicts(system, engine=engine) == [Verdict.PROVED, Verdict.PROVED]


# --- equal numbers
@state
class Account:
    """Its credit may be an int or a float."""

    credit: float = 4


def decay(s: Account) -> None:
    s.credit = round(s.credit * 0.1, 1)


def expire(s: Account) -> None:
    s.credit = 0


@always
def has_no_debt(s: Account) -> Claims:
    yield claim(s.credit >= 0, "it has no debt")


@pytest.mark.slow
def test_only_the_runtime_warns_of_equal_numbers(monkeypatch: pytest.MonkeyPatch) -> None:
    """Functions can tell 0 from 0.0, so these are two states for the kernel too, and hide a deadlock from both."""
    system = system_of(Account(), has_no_debt, decay, expire, deadlock="forbidden")
    (warning,) = check_system(system).warnings
    assert warning.startswith("credit holds 0 and 0.0, which are equal but count as two states")

    monkeypatch.setattr("clusterproof.checker.check.complete.equal_values", lambda _: ())
    result = check_system(system)

    assert (result.verdict, result.warnings) == (Verdict.PROVED, ())
