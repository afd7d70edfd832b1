"""Lets Hypothesis draw, shrink and remember the mixes of events on one group."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from functools import partial
from itertools import takewhile
from typing import Any

import attrs
from hypothesis import strategies as st
from hypothesis.database import ExampleDatabase

from clusterproof.checker.explore.configs import drawn_option
from clusterproof.checker.explore.minimal import minimal_failure
from clusterproof.checker.recovery.scenarios.choosing import chosen_scenario
from clusterproof.checker.recovery.scenarios.stage import FailedRun, Stage
from clusterproof.checker.recovery.scenarios.starts import Start
from clusterproof.checker.search.cluster_simulator.scenarios import Scenario
from clusterproof.data_classes import frozen

SHRINKING_RUNS = 30
"""The runs that Hypothesis gets after its first failure. A failing run takes many times as long as another."""


@frozen
class _Example:
    """Hypothesis would print a whole cluster for these fields."""

    start: Start = attrs.field(repr=False)
    scenario: Scenario = attrs.field(repr=False)

    def _repr_pretty_(self, printer: Any, _is_cycle: bool) -> None:
        printer.text(repr(self))


def failing_mix(
    stage: Stage, *, examples: int, seed: int, database: ExampleDatabase | None, may_go_on: Callable[[], bool]
) -> FailedRun | None:
    """The simplest of the drawn scenarios that fail; None if none does."""
    # The runs since the first failure are kept, because many attempts to shrink give the same scenario.
    outcomes: dict[_Example, FailedRun | None] = {}

    @st.composite
    def scenarios(draw: st.DrawFn) -> _Example:
        start = drawn_option(draw, stage.starts.healthy)
        return _Example(start, chosen_scenario(lambda options: drawn_option(draw, options), stage.group, start))

    def failure_of(drawn: _Example) -> FailedRun | None:
        failed = outcomes[drawn] if drawn in outcomes else stage.play(drawn.start, drawn.scenario)
        if failed or outcomes:
            outcomes[drawn] = failed
        return failed

    minimal_failure(
        scenarios(),
        failure_of,
        examples=examples,
        seed=seed,
        database=database,
        name=" ".join([stage.plan.title, *sorted({e.event for e in stage.group.questions}), *stage.group.workloads]),
        may_go_on=lambda: len(outcomes) < SHRINKING_RUNS and may_go_on(),
    )
    return min(filter(None, reversed(outcomes.values())), key=lambda each: len(each.made), default=None)


def with_fewest_events(stage: Stage, failed: FailedRun, may_go_on: Callable[[], bool]) -> FailedRun:
    """A run that fails no more if any event is left out. One choice of Hypothesis may stand for many rollouts."""
    while True:
        simpler = takewhile(lambda _: may_go_on(), _simpler(failed))
        if (smaller := next(filter(None, map(partial(stage.play, failed.start), simpler)), None)) is None:
            return stage.without_earlier_drain(failed) if may_go_on() else failed
        failed = smaller


def _simpler(failed: FailedRun) -> Iterator[Scenario]:
    """The scenario without one of its moves, and then with one that overlaps no later one."""
    moves = tuple(each.move for each in failed.made)
    for number in range(len(moves)) if len(moves) > 1 else ():
        yield attrs.evolve(failed.scenario, moves=(*moves[:number], *moves[number + 1 :]))
    for number, move in enumerate(moves):
        if move != (plain := attrs.evolve(move, instants=None, steps=0, is_repaired=True)):
            yield attrs.evolve(failed.scenario, moves=(*moves[:number], plain, *moves[number + 1 :]))
