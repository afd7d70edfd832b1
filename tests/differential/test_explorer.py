"""The explorer compared with the reference engine, on small random systems: random walks never contradict it."""

import random
from collections.abc import Callable
from typing import Any

import attrs
import pytest
from attrs import frozen
from hypothesis import HealthCheck, given, seed, settings
from hypothesis import strategies as st
from planted.systems import outage_with_lost_node, rollout
from support.harness.effort import fixed, scaled, skip_unless_full
from support.strategies.table_systems import Alarm, Cell, Cells, Table, properties_of, system_of, tables
from support.systems.small import at_most_one_thing, box, lease, nobody_notices, shop, two_claims

from clusterproof import Claims, Property, System, claim, reachable
from clusterproof.checker.check import check_system
from clusterproof.checker.check.selection import instances_of
from clusterproof.checker.explore import explore_system
from clusterproof.checker.explore.configs import swarm_configs
from clusterproof.checker.results.result import CheckResult, PropertyResult
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.search.walks.context import WalkContext
from clusterproof.checker.search.walks.schedule import Schedule, Weights
from clusterproof.checker.search.walks.swarm import SwarmConfig
from clusterproof.checker.search.walks.walk import Walk, Walker
from clusterproof.models import mini_cluster
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.instances import PropertyInstance, Step
from clusterproof.system import Bounds

BOUND = Bounds(states=2_000)
NESTED = settings(deadline=None, suppress_health_check=[HealthCheck.nested_given, HealthCheck.too_slow])
"""Settings for a test whose explorer also uses Hypothesis."""

SAFETY = ("always", "step", "reachable")


def with_reachable(table: Table) -> list[Property[Any]]:
    """Return properties of every kind, including one that is proved by a witness."""

    @reachable
    def both_ends(s: Cells) -> Claims:
        """A cell can reach the top, and can be zero while no alarm runs."""
        about, top = table.about[0], table.values - 1
        yield claim(s.cells[Cell(about)] == top, "at the top")
        last_is_high = s.cells[Cell(table.cells - 1)] == top
        idle = not any(s.alarms[Alarm(alarm)].armed for alarm in range(table.alarms))
        yield claim(last_is_high and s.cells[Cell(about)] == 0 and idle, "at zero")

    return [*properties_of(table), both_ends]


def explored(system: System[Any], number: int) -> CheckResult:
    """Return the result of a short exploration, which depends only on the seed."""
    return explore_system(system, seed=number, examples=12, steps=30, bounds=Bounds(seconds=60))


def claims_of(result: PropertyResult) -> dict[str, int]:
    """Return the claims that have traces, with the length of the shortest trace."""
    found: dict[str, int] = {}
    for trace in result.traces:
        found[trace.says] = min(found.get(trace.says, len(trace.steps)), len(trace.steps))
    return found


def is_consistent(sampled: PropertyResult, known: PropertyResult) -> None:
    """Assert that the result of a sample does not contradict that of an exhaustive search."""
    assert (sampled.name, sampled.object_name, sampled.kind) == (known.name, known.object_name, known.kind)
    assert sampled.verdict is not Verdict.ERROR, sampled.reason
    if sampled.verdict is Verdict.REFUTED:
        assert known.verdict is Verdict.REFUTED, sampled.reason
    if sampled.verdict is Verdict.PROVED:
        assert (known.kind, known.verdict) == ("reachable", Verdict.PROVED)
    if sampled.kind in SAFETY:
        shown, shortest = claims_of(sampled), claims_of(known)
        assert shown.keys() <= shortest.keys()
        assert all(shown[says] >= shortest[says] for says in shown)


def compare(table: Table, number: int) -> tuple[int, int]:
    """Compare all properties of a table; return how many have a trace, and for how many the sample found one."""
    system = attrs.evolve(system_of(table), properties=with_reachable(table))
    whole = check_system(system, bounds=BOUND)
    if not whole.exhaustive:
        return 0, 0  # too large to compare
    sample = explored(system, number)
    there = found = 0
    for sampled, known in zip(sample.properties, whole.properties, strict=True):
        is_consistent(sampled, known)
        there += bool(known.traces)
        found += bool(sampled.traces)
    return there, found


# ---------------------------------------------------------------- verdicts


@given(tables(), st.integers(0, 2**32 - 1))
@settings(NESTED, max_examples=scaled(6))
def test_untimed_samples_agree_with_the_whole(table: Table, number: int) -> None:
    """In untimed systems, the complete search confirms what random walks find, with equal or shorter traces."""
    compare(table, number)


@pytest.mark.usefixtures("only_jumps")
@given(tables(timed=True), st.integers(0, 2**32 - 1))
@settings(NESTED, max_examples=scaled(6))
def test_timed_samples_agree_with_the_whole(table: Table, number: int) -> None:
    """In timed systems, the complete search confirms what random walks find, with equal or shorter traces."""
    compare(table, number)


@skip_unless_full()
@pytest.mark.parametrize("timed", [False, True], ids=["untimed", "timed"])
@pytest.mark.usefixtures("only_jumps")
def test_what_is_there_is_found(timed: bool) -> None:
    """A dozen kinds of random walks find 99 percent of what the reference engine refutes or witnesses.

    In 560 timed systems they missed 5 of 1,624 such properties. The systems of this test are fixed, because among so
    few, one such miss would already be more than 1 percent.
    """
    there = found = 0

    @seed(1)
    @fixed(8, suppress_health_check=NESTED.suppress_health_check)
    @given(tables(timed=timed), st.integers(0, 2**32 - 1))
    def count(table: Table, number: int) -> None:
        nonlocal there, found
        more_there, more_found = compare(table, number)
        there, found = there + more_there, found + more_found

    count()

    assert there >= 16
    assert found >= 0.99 * there


# ---------------------------------------------------------------- what walks keep up to date


def context_of(system: System[Any]) -> WalkContext:
    """Return the walk context of a system with all its properties."""
    compiled = Compiled(system)
    return WalkContext(compiled, instances_of(compiled, system.properties))


def walked(context: WalkContext, drawn: list[SwarmConfig], length: int = 25) -> list[Walk]:
    """Return four random walks for each mix."""
    walker = Walker(context)
    return [walker.walk(config, random.Random(config.seed + n), length) for config in drawn for n in range(4)]


def manners(system: System[Any]) -> st.SearchStrategy[list[SwarmConfig]]:
    """Draw the mixes for random walks in a system."""
    names = [str(action) for component in system.components for action in component.actions]
    return st.lists(swarm_configs([names]), min_size=1, max_size=4)


some_tables = st.booleans().flatmap(lambda timed: tables(timed=timed))


@frozen
class Insistent:
    """A schedule that takes one given instance or nothing, and the outcome at a given fraction of its outcomes."""

    number: int
    fraction: float

    @property
    def rng(self) -> Insistent:
        """Return the source of the random number that selects an outcome."""
        return self

    def random(self) -> float:
        """Return the given fraction."""
        return self.fraction

    def order(self, candidates: set[int]) -> list[int]:
        """Return the given instance, unless it is known to be disabled."""
        return [self.number] if self.number in candidates else []


def offered(context: WalkContext, enabled: Any) -> set[tuple[Any, str, str, str]]:
    """Return all steps that some schedule can take from a row."""
    schedules: list[Any] = [
        Insistent(instance.number, part / 12) for instance in context.instances for part in range(12)
    ]
    found = [context.next_step(enabled, schedule) for schedule in schedules]
    return {named(step[0]) for step in found if step is not None}


def named(step: Step) -> tuple[Any, str, str, str]:
    """Return what distinguishes a step from others."""
    return step.instance, step.label, step.row, step.raw


def true_steps(compiled: Compiled, row: str) -> list[Step]:
    """Return all steps from a row, found by calling every function."""
    before = compiled.evaluate_with, compiled.enabled_with
    compiled.evaluate_with, compiled.enabled_with = compiled.evaluate, compiled.enabled
    try:
        return compiled.steps(row).steps
    finally:
        compiled.evaluate_with, compiled.enabled_with = before


def follow(context: WalkContext, walk: Walk) -> None:
    """Repeat a walk, and compare the stored facts with the true ones on every row."""
    enabled = context.enabled_at(walk.rows[0])
    rows = walk.rows
    for at, row in enumerate(rows):
        true = true_steps(context.compiled, row)
        assert offered(context, enabled) == set(map(named, true))
        later = context.clock_step(row, enabled.among(context.urgent))
        assert ([later[0]] if later else []) == [step for step in true if step.instance is context.compiled.clock]
        if at + 1 < len(rows):
            enabled.moved(rows[at + 1], changed(context, enabled, walk, at))


def changed(context: WalkContext, enabled: Any, walk: Walk, at: int) -> list[int]:
    """Return the slots that a step of a walk may have changed, according to the walk context."""
    instance, label = walk.steps[at]
    for part in range(12):
        schedule: Any = Insistent(instance.number, part / 12)
        found = context.next_step(enabled, schedule)
        if found is not None and found[0].label == label and found[0].row == walk.rows[at + 1]:
            return found[1]
    raise AssertionError(f"{instance} -> {label} is not offered")


@given(st.data(), some_tables)
@settings(max_examples=scaled(15), deadline=None)
def test_random_walks_keep_what_is_possible(data: st.DataObject, table: Table) -> None:
    """On random walks in random systems, the stored enabled actions, steps and clock match the true ones."""
    system = system_of(table, properties_of(table))
    context = context_of(system)
    for walk in walked(context, data.draw(manners(system)), length=12):
        follow(context, walk)


@pytest.mark.parametrize(
    "system",
    [shop(two_claims, jobs=2, crashes=2), box(at_most_one_thing), lease(nobody_notices, spinning=True)],
    ids=["shop", "box", "lease"],
)
def test_walks_keep_what_is_possible(system: System[Any]) -> None:
    """On walks with budgets, an empty pool and a clock, the stored enabled actions and steps match the true ones."""
    context = context_of(system)
    for walk in walked(context, [SwarmConfig(seed=1), SwarmConfig(seed=2, strategy="rare", restart_rate=0.0)]):
        follow(context, walk)


def judged_anew(compiled: Compiled, instance: PropertyInstance, *state_or_step: Any) -> tuple[set[str], set[str]]:
    """Return all claims of a property, and those that fail; for `reachable`, those that hold."""
    claims = [made for made, _ in compiled.judge(instance, *state_or_step).claims]
    wanted = instance.prop.kind == "reachable"
    return {made.says for made in claims}, {made.says for made in claims if made.holds is wanted}


def is_judged_well(context: WalkContext) -> None:
    """Assert that judging only changes gives the same result as judging every visited state from scratch."""
    rows = context.visited.rows
    for status in context.monitor.statuses:
        about = status.instance
        said: set[str] = set()
        broken: set[str] = set()
        if status.kind in ("always", "reachable"):
            for row in rows:
                more_said, more_broken = judged_anew(context.compiled, about, row)
                said, broken = said | more_said, broken | more_broken
            assert (status.claims, status.broken) == (said, broken)


def steps_are_judged_well(context: WalkContext, walker: Walker) -> None:
    """Assert that judging only changes gives the same result as judging every visited step from scratch."""
    compiled = context.compiled
    for status in (o for o in context.monitor.statuses if o.kind == "step"):
        said: set[str] = set()
        broken: set[str] = set()
        for source, number, label in walker.checked_steps:
            row = context.visited.rows[source]
            (step,) = [s for s in true_steps(compiled, row) if (s.instance.number, s.label) == (number, label)]
            info = step.instance.info if status.instance.prop.wants_step else None
            more_said, more_broken = judged_anew(compiled, status.instance, row, step.raw, info)
            said, broken = said | more_said, broken | more_broken
        assert (status.claims, status.broken) == (said, broken)


@given(st.data(), some_tables)
@settings(max_examples=scaled(15), deadline=None)
def test_what_changed_is_enough_to_judge(data: st.DataObject, table: Table) -> None:
    """Judging a property only after relevant changes finds the same claims as judging every state and step."""
    system = system_of(table, with_reachable(table))
    context = context_of(system)
    walker = Walker(context)
    for config in data.draw(manners(system)):
        for n in range(4):
            walker.walk(config, random.Random(config.seed + n), 25)

    is_judged_well(context)
    steps_are_judged_well(context, walker)


@pytest.mark.parametrize("make", [mini_cluster.system, rollout, outage_with_lost_node], ids=lambda make: make.__name__)
def test_walks_in_a_cluster_keep_what_is_possible(make: Callable[[], System[Any]]) -> None:
    """On walks in clusters, with serial numbers and properties of many objects, stored facts match the true ones."""
    context = context_of(make())
    walked(context, [SwarmConfig(seed=number, strategy="rare") for number in range(3)], length=60)
    weights = Weights(SwarmConfig(strategy="rare", disturbance_rate=0.3), context.instances)
    schedule = Schedule(weights, context.taken, 60, random.Random(1))
    for row in context.starts[:4]:
        enabled = context.enabled_at(row)
        for _ in range(schedule.length):
            assert {step.instance.number for step in context.compiled.steps(row).steps} <= enabled.candidates
            found = context.next_step(enabled, schedule)
            if found is None:
                break
            row = found[0].row  # noqa: PLW2901  (the walk goes on from there)
            enabled.moved(row, found[1])

    is_judged_well(context)
