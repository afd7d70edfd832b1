"""Small systems in which an action declared with `recomputes` corrects what it wrote before, but not everywhere."""

from typing import NewType

from support.traps.order_traps import Plant, dials, plant
from support.traps.postponed.late_traps import passing_one
from support.traps.postponed.liveness_traps import copy_is_zero_in_the_end

from clusterproof import (
    Claims,
    Component,
    StepInfo,
    System,
    Table,
    Timer,
    claim,
    eventually_always,
    require,
    state,
    step,
    weak,
)

Tank = NewType("Tank", str)
A, B, C = map(Tank, "abc")


@state
class Gauge:
    """The level that a gauge shows."""

    level: int = 0


@state
class Cellar:
    """Three tanks with a gauge each, and how much is in all of them."""

    gauges: Table[Tank, Gauge]
    x: int = 0
    clock: Timer = Timer(5)


@eventually_always
def all_are_empty(c: Cellar) -> Claims:
    """In the end, every gauge shows 0."""
    yield claim(all(gauge.level == 0 for gauge in c.gauges.values()), "all show 0")


def one_gauge_sticks() -> System[Cellar]:
    """All gauges look alike until one of them shows a higher level, because that one never goes down."""
    c = Component("c", fair=weak)

    @c.action(writes=("gauges[t].level",), recomputes=True)
    def measure(cellar: Cellar, t: Tank) -> None:
        gauge = require(cellar.gauges.get(t))
        gauge.level = cellar.x % 2 if t != B else max(gauge.level or 0, cellar.x % 2)

    @c.action
    def fill(cellar: Cellar) -> None:
        require(cellar.x < 2)
        cellar.x += 1

    gauges = Table((A, B, C), {tank: Gauge() for tank in (A, B, C)})
    return System(Cellar(gauges=gauges), components=[c], properties=[all_are_empty])


def looks_at_one_more_dial() -> System[Plant]:
    """A copy that is 1 stays so if another dial is at 1. Who copies looks at that dial only then."""
    c = Component("c", fair=weak)

    @c.action(writes=("copy",), recomputes=True)
    def follow(p: Plant) -> None:
        if not (p.copy == 1 and p.x == 2 and p.z == 1):
            p.copy = p.x % 2

    passing_one(c)
    dials(c, "left", {"x": 2, "y": 0}, {"y": 1})
    dials(c, "right", {"x": 2, "y": 0}, {"y": 1, "z": 1})
    return plant(c, prop=copy_is_zero_in_the_end)


@state
class Hall:
    """A dial, a light that shows whether it is at 1, a copy, and a clock."""

    x: int = 0
    light: int = 0
    copy: int = 0
    clock: Timer = Timer(5)


def runs_while_the_light_is_on() -> System[Hall]:
    """A reporter runs early only while another one has switched on the light, which never happens if both act last."""
    c = Component("c", fair=weak)
    reporter = Component("reporter", fair=weak, runs_when=lambda h: h.x == 2 or h.light == 1)

    @c.action
    def go(h: Hall) -> None:
        require(h.x < 2)
        h.x += 1

    @c.action(writes=("light",), recomputes=True)
    def switch(h: Hall) -> None:
        h.light = h.x % 2

    @reporter.action(writes=("copy",), recomputes=True)
    def report(h: Hall) -> None:
        h.copy = h.x

    @step
    def reports_come_last(before: Hall, after: Hall, by: StepInfo) -> Claims:
        yield claim(before.x <= after.x, "the dial grows")
        if by.action == "report":
            yield claim(before.x == 2, "reports come last")

    return System(Hall(), components=[c, reporter], properties=[reports_come_last])
