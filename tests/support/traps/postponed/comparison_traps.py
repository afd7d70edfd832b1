"""Small systems whose properties compare a report before and after each step, while others write it last."""

import random
from collections.abc import Callable
from math import nan
from typing import NewType

from clusterproof import (
    Claims,
    Component,
    Property,
    SetOf,
    StepInfo,
    System,
    Table,
    Timer,
    claim,
    require,
    state,
    step,
    weak,
)

Lamp = NewType("Lamp", str)
TankId = NewType("TankId", str)
RED = Lamp("red")


@state
class Report:
    """What a controller says about the pump."""

    strokes: float = 0


@state
class Pump:
    """A pump that makes three strokes, a report about it, and a lamp that shows the same."""

    strokes: int = 0
    on: bool = True
    report: Report = Report()
    lit: SetOf[Lamp] = SetOf((RED,))
    clock: Timer = Timer(5)


def only_stops(_: Pump) -> None:
    """The report stays as it is."""


def pump(prop: Property[Pump], *, finish: Callable[[Pump], None] = only_stops, odd: float = 1) -> System[Pump]:
    """A pump whose report says whether the number of strokes is odd, and what happens when it stops."""
    c = Component("c", fair=weak)

    @c.action(writes=("report.strokes", "lit"), recomputes=True)
    def write_report(p: Pump) -> None:
        require(p.on)
        p.report.strokes = odd if p.strokes % 2 else 0
        p.lit = {RED} if p.strokes % 2 else set()

    @c.action
    def move(p: Pump) -> None:
        require(p.on and p.strokes < 3)
        p.strokes += 1

    @c.action
    def stop(p: Pump) -> None:
        require(p.on and p.strokes == 2)
        p.on = False
        finish(p)

    return System(Pump(), components=[c], properties=[prop])


def clears_report(p: Pump) -> None:
    """The report is written by somebody else, too."""
    p.report.strokes = 0


@step
def report_stays(before: Pump, after: Pump) -> Claims:
    """Nothing is written while the pump is off, nor when it stops."""
    if not after.on:
        yield claim(before.report == after.report, "the report stays")


@step
def no_odd_report(before: Pump, after: Pump) -> Claims:
    """The report of a pump that is off stays, and it is even."""
    if not after.on and before.report == after.report:
        yield claim(after.report.strokes == 0, "the report is even")


@step
def no_lamp_stays_lit(before: Pump, after: Pump) -> Claims:
    """The lamps of a pump that is off stay, and none is lit."""
    if not after.on:
        yield claim(before.lit == after.lit and len(after.lit) == 0, "no lamp is lit")


@step
def report_stays_while_off(before: Pump, after: Pump) -> Claims:
    """Nothing is written while the pump is off."""
    if not before.on:
        yield claim(before.report == after.report, "the report stays")


def stays() -> System[Pump]:
    """The property holds whatever the report says."""
    return pump(report_stays)


def cleared_by_another() -> System[Pump]:
    """Stopping clears a report that says 1 only if it was written early."""
    return pump(report_stays, finish=clears_report)


def cleared_before() -> System[Pump]:
    """Stopping clears the report, which is compared only in later steps."""
    return pump(report_stays_while_off, finish=clears_report)


def compared_and_read() -> System[Pump]:
    """The property also reads the report that it has compared."""
    return pump(no_odd_report)


def compared_and_counted() -> System[Pump]:
    """The property also counts the lamps that it has compared."""
    return pump(no_lamp_stays_lit)


def unequal_to_itself() -> System[Pump]:
    """The report may contain a value that Python finds different from itself."""
    return pump(report_stays, odd=nan)


@state
class Tank:
    """A tank, and a report about it."""

    filled: bool = False
    report: Report = Report()


@state
class Yard:
    """Two tanks, of which one is filled and then emptied."""

    tanks: Table[TankId, Tank]
    phase: int = 0


def cleared_by_name() -> System[Yard]:
    """An action always clears the report of the second tank. Where both reports are 0, the tanks seem to be equal."""
    c = Component("c", fair=weak)

    @c.action(writes=("tanks[t].report",), recomputes=True)
    def write_report(y: Yard, t: TankId) -> None:
        require(y.phase < 2)
        y.tanks[t].report.strokes = int(y.phase == 1 and y.tanks[t].filled)

    @c.action
    def fill(y: Yard, t: TankId) -> None:
        require(y.phase == 0)
        y.phase, y.tanks[t].filled = 1, True

    @c.action
    def close(y: Yard) -> None:
        require(y.phase == 1)
        y.phase = 2

    @c.action
    def empty(y: Yard, t: TankId) -> None:
        require(y.phase == 2 and y.tanks[t].filled)
        y.phase, y.tanks[max(y.tanks.ids)].report.strokes = 3, 0

    @step
    def own_report_stays(before: Yard, after: Yard, by: StepInfo) -> Claims:
        if by.action == "empty":
            [t] = by.arguments
            yield claim(before.tanks[t].report == after.tanks[t].report, "the report stays")

    tanks = [TankId("a"), TankId("b")]
    return System(Yard(tanks=Table(tanks, dict.fromkeys(tanks, Tank()))), components=[c], properties=[own_report_stays])


def system_of_seed(seed: int) -> System[Pump]:
    """A pump whose report another action overwrites after some strokes, and that is compared in some steps."""
    draw = random.Random(seed)
    cleared_at, value, stops = draw.randint(0, 3), draw.randint(0, 1), draw.random() < 0.5
    compared_at, ignored = draw.sample(range(4), 2), draw.choice(["move", "reset", "nobody"])
    c = Component("c", fair=weak)

    @c.action(writes=("report.strokes",), recomputes=True)
    def write_report(p: Pump) -> None:
        require(p.on)
        p.report.strokes = p.strokes % 2

    @c.action
    def move(p: Pump) -> None:
        require(p.strokes < 3)
        p.strokes += 1

    @c.action
    def reset(p: Pump) -> None:
        require(p.strokes == cleared_at and RED not in p.lit)
        p.lit, p.on, p.report.strokes = {RED}, not stops, value

    @step
    def others_leave_it(before: Pump, after: Pump, by: StepInfo) -> Claims:
        if by.action not in ("write_report", ignored) and before.strokes in compared_at:
            yield claim(before.report == after.report, "the report stays")

    return System(Pump(), components=[c], properties=[others_leave_it])
