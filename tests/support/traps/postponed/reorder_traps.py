"""Small systems in which reports go on for ever, or stay wrong, after they were written in another order."""

from typing import Any

from support.traps.order_traps import Plant, at_the_hour, plant
from support.traps.postponed.late_traps import copying_only_one, passing_one
from support.traps.postponed.liveness_traps import it_rings, ringing_last

from clusterproof import (
    Claims,
    Component,
    StepInfo,
    System,
    Timer,
    choose,
    claim,
    eventually_always,
    require,
    state,
    step,
    weak,
)


def _ringing(c: Component) -> System[Plant]:
    """A plant whose dial passes 1, and whose alarm goes off if time ever passes."""
    passing_one(c)
    at_the_hour(c, lambda _: True)
    return plant(c, prop=it_rings)


def chooses_for_ever() -> System[Plant]:
    """After an early copy, an action chooses again and again."""
    c = Component("c", fair=weak)

    @c.action(writes=("copy",), recomputes=True)
    def follow(p: Plant) -> None:
        p.copy = choose((1, 3)) if p.x == 2 and p.copy in (1, 3) else p.x

    return _ringing(c)


def restless_after_a_copy_of_another() -> System[Plant]:
    """One action keeps what it saw early, and after this another one goes on for ever."""
    c = Component("c", fair=weak)
    copying_only_one(c)

    @c.action(writes=("z",), recomputes=True)
    def blink(p: Plant) -> None:
        p.z = 1 - p.z if p.copy == 1 else 0

    return _ringing(c)


def restless_before_a_last_step() -> System[Plant]:
    """After an early copy, an action goes on for ever, so that a step with last=True never gets its turn."""
    c = Component("c", fair=weak)

    @c.action(writes=("copy",), recomputes=True)
    def follow(p: Plant) -> None:
        p.copy = {1: 3, 3: 1}.get(p.copy or 0, 0) if p.x == 2 else p.x

    return ringing_last(c)


# ---------------------------------------------------------------- what only another order shows


@state
class Desk:
    """A dial, three reports that follow from each other, and a clock."""

    x: int = 0
    copy: int = 0
    word: str = "fine"
    news: str = "quiet"
    clock: Timer = Timer(5)


@step
def quiet_while_time_passes(before: Desk, after: Desk, by: StepInfo) -> Claims:
    """There is no scandal while time passes."""
    if by.component == "clock":
        yield claim(before.news != "scandal", "no scandal")


@eventually_always
def quiet_in_the_end(d: Desk) -> Claims:
    """In the end, there is no scandal."""
    yield claim(d.news != "scandal", "no scandal")


def scandal(prop: Any = quiet_while_time_passes, *, hours: int = 1) -> System[Desk]:
    """If the second report is written before the first, the third one becomes a scandal, and stays so."""
    c = Component("c", fair=weak)

    @c.action(writes=("copy",), recomputes=True)
    def follow(d: Desk) -> None:
        d.copy = d.x

    @c.action(writes=("word",), recomputes=True)
    def describe(d: Desk) -> None:
        d.word = f"fine at {d.x}" if d.copy == d.x else "late"

    @c.action(writes=("news",), recomputes=True)
    def tell(d: Desk) -> None:
        require(d.news != "scandal")
        d.news = "scandal" if d.word == "late" else f"quiet, {d.word}"

    @c.action
    def go(d: Desk) -> None:
        require(d.x < hours and d.clock.due())
        d.x += 1
        d.clock = Timer(5)

    return System(Desk(), components=[c], properties=[prop])


def scandal_for_good() -> System[Desk]:
    """The same where runs end."""
    return scandal(quiet_in_the_end)


def scandal_among_many_words() -> System[Desk]:
    """The same with many other reports before it."""
    return scandal(hours=6)
