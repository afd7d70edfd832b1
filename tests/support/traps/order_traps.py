"""Small systems in which the order of steps matters, although this is easy to miss."""

from collections.abc import Callable
from typing import Any, NewType

from clusterproof import (
    Claims,
    Component,
    HeldSerial,
    Map,
    Serial,
    System,
    Table,
    Timer,
    always,
    claim,
    require,
    state,
)

Part = NewType("Part", str)
Lane = NewType("Lane", str)


@state
class Box:
    """An object with a serial number."""

    label: Serial = 0


@state
class Plant:
    """A few dials, a clock, and an alarm that should never go off."""

    x: int = 0
    y: int = 0
    z: int = 0
    copy: int | None = 0
    clock: Timer = Timer(5)
    alarm: bool = False
    ready: bool = False
    revision: Serial = 0
    seen: HeldSerial = None
    boxes: Table[Part, Box]
    lanes: Map[Lane, int]
    last: Lane | None = None


@always
def no_alarm(p: Plant) -> Claims:
    """The alarm is off."""
    yield claim(not p.alarm, "the alarm is off")


def plant(*components: Component, prop: Any = no_alarm, boxes: tuple[str, ...] = (), **more: Any) -> System[Plant]:
    """Return a plant whose boxes can have these names; the first one exists at the start."""
    shelves = [Part(name) for name in boxes]
    lanes = Map({Lane("left"): 0, Lane("right"): 0})
    first = {shelves[0]: Box()} if shelves else {}
    start = Plant(boxes=Table(shelves or [Part("a")], first), lanes=lanes, **more.pop("start", {}))
    return System(start, components=components, properties=[prop], **more)


def dials(component: Component, name: str, when: dict[str, int], then: dict[str, Any], **options: Any) -> Any:
    """Add an action: if some dials have these values, set others."""

    def act(p: Plant) -> None:
        require(all(getattr(p, dial) == value for dial, value in when.items()))
        for dial, value in then.items():
            setattr(p, dial, value)

    act.__name__ = name
    fault = options.pop("fault", False)
    return component.fault(act) if fault else component.action(**options)(act)


def at_the_hour(component: Component, when: Callable[[Plant], bool]) -> None:
    """Add an action: when the clock strikes, the alarm goes off if this condition holds."""

    def strike(p: Plant) -> None:
        require(p.clock.due())
        p.clock = Timer()
        if when(p):
            p.alarm = True

    component.action(strike)
