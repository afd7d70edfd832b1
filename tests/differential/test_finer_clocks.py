"""A check that begins with jumps ends with the verdicts of a clock that always ticks."""

import random
from typing import Any

import attrs
import pytest
from support.harness.effort import seeds

from clusterproof import (
    Claims,
    Component,
    System,
    Timer,
    always,
    always_eventually,
    claim,
    eventually_always,
    reachable,
    require,
    state,
    strong,
    weak,
)
from clusterproof.checker.check import check_system


@state
class OneTimer:
    """Its proofs skip all seconds but the last."""

    phase: int = 0
    first: Timer = Timer(5)


@state
class TwoTimers(OneTimer):
    """Its proofs tick."""

    second: Timer = Timer()


def random_system(seed: int) -> System[Any]:
    """Return slow actions that test a timer, restart one, and change the phase."""
    draw = random.Random(seed)
    timers = ["first", "second"][: 1 + seed % 2]

    def component(name: str) -> Component:
        before, after, seconds = draw.randrange(2), draw.randrange(3), draw.choice([1, 2, 5, 5])
        tested, started, is_due = draw.choice(timers), draw.choice(timers), draw.random() < 0.3
        made = Component(name, urgent=False, fair=draw.choice([None, weak, strong]))

        @made.action
        def act(s: Any) -> None:
            require(s.phase == before and getattr(s, tested).due() == is_due)
            s.phase = after
            setattr(s, started, Timer(seconds))

        return made

    def is_due(s: Any) -> Claims:
        yield claim(s.first.due(), "the first timer is due")

    def is_in_order(s: Any) -> Claims:
        last = getattr(s, timers[-1])
        yield claim(not (s.first.due() and last.armed and not last.due()), "the last timer ends first")

    def ends(s: Any) -> Claims:
        yield claim(s.phase == 2, "it has ended")

    properties = [
        always(is_in_order),
        always_eventually(is_due),
        eventually_always(ends),
        reachable(name="may-end")(ends),
    ]
    return System(TwoTimers() if seed % 2 else OneTimer(), components=[*map(component, "abc")], properties=properties)


def verdicts(system: System[Any]) -> list[Any]:
    return [(one.verdict, one.limits) for one in check_system(system, audit=False).properties]


@pytest.mark.usefixtures("pure_functions")
def test_the_verdicts_are_those_of_ticks(monkeypatch: pytest.MonkeyPatch) -> None:
    """Jumps alone give other verdicts, with one timer and with two."""
    systems = [random_system(seed) for seed in seeds(80)]
    expected = [verdicts(attrs.evolve(each, timing="ticks")) for each in systems]

    assert [seed for seed, each in enumerate(systems) if verdicts(each) != expected[seed]] == []
    monkeypatch.setattr("clusterproof.checker.check.run.has_early_steps", lambda _: False)
    assert {seed % 2 for seed, each in enumerate(systems) if verdicts(each) != expected[seed]} == {0, 1}
