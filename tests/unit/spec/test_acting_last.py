"""An urgent step with last=True waits until no other urgent step is possible."""

from collections.abc import Callable
from typing import Any

import attrs
import pytest
from support.strategies import phased_systems
from support.systems.language import take, texts
from support.traps.order_traps import Box, Plant, dials, plant

from clusterproof import Claims, Component, SpecError, System, Timer, claim, eventually_always, require, weak
from clusterproof.checker.check import check_system
from clusterproof.checker.check.selection import instances_of, selected
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.search.engines.choice import ENGINES
from clusterproof.checker.search.shared.options import Options
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.instances import Instance

OPTIONS = Options(keep_rows=True, symmetry=False)


def after(system: System[Any], *names: str) -> list[str]:
    """Return what can happen after these steps."""
    compiled = Compiled(system)
    return texts(compiled.steps(take(compiled, compiled.initial_rows()[0], *names)))


def reporting() -> System[Plant]:
    """Return a system in which two actions report the result of two others, and a user may act at any time."""
    c, user = Component("c", fair=weak), Component("user", urgent=False)
    dials(c, "report", {"copy": 0}, {"copy": 1}, last=True)
    dials(c, "first", {"x": 0}, {"x": 1})
    dials(c, "second", {"x": 1}, {"x": 2})
    dials(c, "also_report", {"z": 0}, {"z": 1}, last=True)
    dials(c, "do_nothing", {}, {"alarm": False})
    dials(user, "ask", {"y": 0}, {"y": 1})
    return plant(c, user)


def overdue() -> System[Plant]:
    """Return a system in which a step may take five seconds, and is due at the same time as a timer."""
    c, user = Component("c", fair=weak), Component("user", within_seconds=5)

    @c.action(last=True)
    def strike(p: Plant) -> None:
        require(p.clock.due())
        p.clock = Timer()

    dials(user, "ask", {"y": 0}, {"y": 1})
    return plant(c, user)


def no_free_name() -> System[Plant]:
    """Return a system in which an urgent step finds no free name for a box."""
    c = Component("c", fair=weak)
    dials(c, "report", {"copy": 0}, {"copy": 1}, last=True)

    @c.action
    def add(p: Plant) -> None:
        require(p.x == 0)
        p.boxes.add(Box())

    return plant(c, boxes=("a",))


@pytest.mark.slow
def test_others_are_first():
    """Steps with last=True wait for urgent steps, and not for a user or for steps that change nothing."""
    assert after(reporting()) == ["c.first()", "user.ask()"]
    assert after(reporting(), "c.first") == ["c.second()", "user.ask()"]
    assert after(reporting(), "c.first", "c.second") == ["user.ask()", "c.report()", "c.also_report()"]


def test_time_waits_for_them():
    """Time passes only after the steps with last=True, which may come in any order."""
    assert after(reporting(), "c.first", "c.second", "user.ask", "c.also_report") == ["c.report()"]
    assert after(reporting(), "c.first", "c.second", "user.ask", "c.also_report", "c.report") == ["clock.advance()+5s"]


def test_overdue_steps_are_first():
    """They also wait for a step that has used up its time."""
    assert after(overdue(), "clock") == ["user.ask()"]
    assert after(overdue(), "clock", "user.ask") == ["c.strike()"]


def test_without_a_free_name():
    """They also wait for an urgent step that would need a larger pool."""
    assert after(no_free_name()) == []


def with_some_last(system: System[Any], queued: Callable[[Instance], bool] = lambda _: False) -> Compiled:
    """Return the compiled system in which every second urgent action acts last. queued: which of these one by one."""
    compiled = Compiled(system)
    late = [
        attrs.evolve(each, last=True, queued=queued(each)) if each.urgent and each.number % 2 == 0 else each
        for each in compiled.instances
    ]
    return compiled.with_instances(late)


def test_one_after_the_other():
    """Of several queued steps only the first one is possible, and the others with last=True wait for all of them."""
    compiled = Compiled(reporting())
    queued = [attrs.evolve(each, queued=each.name == "also_report") for each in compiled.instances]
    part = compiled.with_instances(queued)
    row = take(part, part.initial_rows()[0], "c.first", "c.second")

    assert texts(part.steps(row)) == ["user.ask()", "c.also_report()"]
    assert texts(part.steps(take(part, row, "c.also_report"))) == ["user.ask()", "c.report()"]


@pytest.mark.slow
@pytest.mark.parametrize(
    "compiled",
    [
        *(Compiled(make()) for make in (reporting, overdue, no_free_name)),
        *(with_some_last(phased_systems.system_of_seed(seed)) for seed in range(12)),
        *(with_some_last(phased_systems.system_of_seed(seed), queued=lambda _: True) for seed in range(6)),
        *(with_some_last(phased_systems.system_of_seed(seed), lambda each: each.number % 4 == 0) for seed in range(6)),
    ],
)
def test_engines_find_the_same(compiled):
    """Both engines find the same states and the same number of steps."""
    property_instances = instances_of(compiled, selected(compiled.system, None))
    first, second = (engine(compiled, property_instances, OPTIONS) for engine in ENGINES.values())

    assert first.cut is None
    assert (first.states, first.transitions, set(first.rows)) == (second.states, second.transitions, set(second.rows))


def test_waiting_for_ever():
    """A step with last=True never happens if another one never rests."""
    c = Component("c", fair=weak)
    dials(c, "late", {"y": 0}, {"y": 1}, last=True)

    @c.action
    def toggle(p: Plant) -> None:
        p.z = 1 - p.z

    @eventually_always
    def y_is_one(p: Plant) -> Claims:
        yield claim(p.y == 1, "the dial is at 1")

    system = plant(c, prop=y_is_one, start={"clock": Timer()})
    (result,) = check_system(system).properties

    assert result.verdict is Verdict.REFUTED


def test_any_order_without_time():
    """In an untimed system nothing is urgent, so last=True has no effect."""
    system = attrs.evolve(reporting(), timing="untimed")
    compiled = Compiled(system)
    steps = {str(step.instance) for step in compiled.steps(compiled.initial_rows()[0]).steps}

    assert {"c.first()", "c.report()"} <= steps


def test_only_urgent_steps_can_be_last():
    """A step that is not urgent is refused as the last one, and the message says what to leave out."""
    c = Component("c")

    for options in ({"urgent": False}, {"within_seconds": 5}):
        with pytest.raises(SpecError, match=r"c.act: only an urgent step can be the last one.\n  leave out last=True"):
            dials(c, "act", {}, {"x": 1}, last=True, **options)


@pytest.mark.parametrize("seconds", [-1, 2.5, "5"])
def test_a_deadline_is_a_whole_number_of_seconds(seconds):
    """Any other deadline is refused where the action is declared."""
    with pytest.raises(SpecError, match=r"c.act: within_seconds=.* is no whole number of seconds"):
        dials(Component("c"), "act", {}, {"x": 1}, within_seconds=seconds)
