"""implements(system, abstract, seen_as): a system has only the steps of an abstract system, and is as fair."""

import itertools
import time
from typing import Any

import pytest

from clusterproof import Component, SpecError, System, Table, Timer, require, state, strong, weak
from clusterproof.checker.results.verdict import Verdict
from clusterproof.errors import ImpureError
from clusterproof.refinement import implements
from clusterproof.runtime.compiled import Compiled

PROVED, REFUTED = Verdict.PROVED, Verdict.REFUTED


@state
class Hours:
    """The abstract clock."""

    hour: int = 0


@state
class Minutes:
    """A clock that shows quarters of an hour, and may rest."""

    hour: int = 0
    quarter: int = 0
    rests: bool = False


def hours(fair: Any = None) -> System[Hours]:
    """Return an abstract clock with three hours."""
    clock = Component("hours", fair=fair)

    @clock.action
    def tick(s: Hours) -> None:
        s.hour = (s.hour + 1) % 3

    return System(Hours(), components=[clock], name="hours")


def minutes(*, skips: bool = False, rests: bool = False, fair: Any = weak) -> System[Minutes]:
    """Return a clock that may skip an hour, or rest for a while or forever."""
    clock = Component("minutes")

    @clock.action(fair=fair)
    def tick(s: Minutes) -> None:
        require(not s.rests)
        s.quarter = (s.quarter + 1) % 4
        if s.quarter == 0:
            s.hour = (s.hour + 1 + skips) % 3

    @clock.action
    def rest(s: Minutes) -> None:
        require(rests)
        s.rests = not s.rests

    return System(Minutes(), components=[clock])


def as_hours(s: Minutes) -> Hours:
    """Return the state of the abstract clock."""
    return Hours(hour=s.hour)


@pytest.mark.parametrize(
    ("concrete", "abstract", "expected"),
    [
        (minutes(), hours(), [PROVED]),
        (minutes(skips=True), hours(), [REFUTED]),
        (minutes(), hours(weak), [PROVED, PROVED]),
        (minutes(), hours(strong), [PROVED, PROVED]),
        (minutes(fair=None), hours(weak), [PROVED, REFUTED]),
        (minutes(rests=True), hours(weak), [PROVED, REFUTED]),
        (minutes(rests=True, fair=strong), hours(weak), [PROVED, REFUTED]),  # it may rest forever
    ],
)
@pytest.mark.parametrize("options", [{}, {"reductions": False}])
def test_one_clock_implements_another(check, concrete, abstract, expected, options):
    """An implementation takes only steps of the abstract clock, and ticks as often as its fairness requires."""
    result = check(implements(concrete, abstract, as_hours), **options)

    assert [one.verdict for one in result.properties] == expected


def test_the_trace_shows_both(check):
    """The trace contains the steps of the system, and the explanation shows both abstract states."""
    trace = check(implements(minutes(skips=True), hours(), as_hours)).traces[0]

    assert len(trace.steps) == 4
    assert [one.text for one in trace.why.witnesses] == ["hours before: Hours(hour=0)", "hours after: Hours(hour=2)"]


@state
class Timed:
    """A state with a timer, which an abstract system must not have."""

    timer: Timer = Timer()


def test_what_cannot_be_implemented_is_refused():
    """implements() refuses an initial state that does not match, and an abstract system with timers."""
    with pytest.raises(SpecError, match="the first state is seen as Hours\\(hour=1\\)"):
        implements(minutes(), hours(), lambda s: Hours(hour=s.hour + 1))
    with pytest.raises(SpecError, match="has no timers"):
        implements(minutes(), System(Timed()), lambda _: Timed())


@state
class Guests:
    """The people in a hotel with one room."""

    rooms: Table[str, Hours] = Table(("room",))


def test_an_abstract_pool_that_runs_out_proves_nothing(check):
    """If the abstract system needs an id that its pool does not have, nobody knows whether it could go on."""
    reception = Component("reception")

    @reception.action(fair=weak)
    def admit(s: Guests) -> None:
        s.rooms.add(Hours())

    abstract = System(Guests(), components=[reception], name="hotel")

    def as_guests(s: Minutes) -> Guests:
        return Guests(rooms=Table(("room",), {"room": Hours()} if s.quarter else {}))

    with pytest.raises(SpecError, match="hotel: the pool rooms \\(room\\) ran out of ids"):
        check(implements(minutes(), abstract, as_guests))


@pytest.mark.usefixtures("with_side_effects")
def test_an_impure_mapping_is_refused():
    """The mapping is the user's code, so it is an error if it gives another state the second time."""
    calls = itertools.count()
    system = implements(minutes(), hours(), lambda s: Hours(hour=2 if next(calls) == 3 else s.hour))
    compiled = Compiled(system)
    (row,) = compiled.initial_rows()

    with pytest.raises(ImpureError):
        compiled.judge(compiled.property_instances(system.properties[0])[0], row, row)


def test_a_mapping_may_not_read_the_clock():
    """A mapping that calls a clock is refused, even if its results rarely differ."""

    def by_the_clock(s: Minutes) -> Hours:
        return Hours(hour=s.hour if time.time() else 0)

    with pytest.raises(SpecError, match=r"the result of time\(\) changes"):
        implements(minutes(), hours(), by_the_clock)
