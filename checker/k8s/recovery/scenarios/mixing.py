"""Lets Hypothesis draw, shrink and remember the mixes of events on one group."""

from collections.abc import Callable, Iterator, Sequence
from functools import partial
from itertools import takewhile
from typing import Any

import attrs
from hypothesis import strategies as st
from hypothesis.database import ExampleDatabase

from clusterproof.checker.explore.configs import drawn_option
from clusterproof.checker.explore.minimal import find_and_shrink
from clusterproof.checker.k8s.recovery.scenarios.choosing import chosen_scenario
from clusterproof.checker.k8s.recovery.scenarios.stage import FailedRun, Stage
from clusterproof.checker.k8s.recovery.scenarios.starts import Start
from clusterproof.checker.k8s.simulator.scenarios import Scenario
from clusterproof.checker.results.event_names import stored_event
from clusterproof.data_classes import define, frozen

DRAWS_PER_RUN = 10
"""Hypothesis may draw this many examples for each that is played."""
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
    runs, group = _Runs(stage, examples), stage.group

    @st.composite
    def scenarios(draw: st.DrawFn) -> _Example:
        def pick[T](options: Sequence[T]) -> T:
            return drawn_option(draw, options)

        start = pick(stage.starts.healthy)
        return _Example(start, chosen_scenario(pick, start, group.questions, is_mix=True))

    events = sorted({stored_event(each.event) for each in group.questions})
    find_and_shrink(
        scenarios(),
        runs.fails,
        examples=examples * DRAWS_PER_RUN,
        seed=seed,
        database=database,
        name=" ".join([stage.plan.title, *events, *group.workloads]),
        may_go_on=lambda: runs.left > 0 and may_go_on(),
    )
    return min(reversed(runs.failed), key=lambda each: len(each.made), default=None)


@define(eq=False)
class _Runs:
    """Plays those examples of Hypothesis that are worth their time."""

    stage: Stage
    left: int
    failed: list[FailedRun] = attrs.field(init=False, factory=list)
    _outcomes: dict[_Example, bool] = attrs.field(init=False, factory=dict)
    """Many attempts to shrink give the same scenario."""
    _last_order: int | None = attrs.field(init=False, default=None)

    def fails(self, example: _Example) -> bool:
        """Hypothesis follows each new example with about five that differ in one Boolean, and seldom add a flaw."""
        before, self._last_order = self._last_order, example.scenario.order
        if example not in self._outcomes:
            is_variant = before is not None and (before ^ example.scenario.order).bit_count() <= 1
            self._outcomes[example] = (bool(self.failed) or not is_variant) and self._play(example)
        return self._outcomes[example]

    def _play(self, example: _Example) -> bool:
        self.left -= 1
        if (failed := self.stage.play(example.start, example.scenario)) is None:
            return False
        if not self.failed:
            self.left = SHRINKING_RUNS
        self.failed.append(failed)
        return True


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
