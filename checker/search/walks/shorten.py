"""Finds a shorter path for a counterexample by breadth-first search, if possible.

It first uses only the steps of the counterexample, then all steps.
"""

from __future__ import annotations

import contextlib
import time
from collections.abc import Iterator, Sequence

from attrs import field

from clusterproof.checker.search.shared.answers import Counterexample
from clusterproof.checker.search.shared.breadth_first import Path, StepName
from clusterproof.checker.search.shared.monitor import LIVENESS
from clusterproof.checker.search.walks.candidates import (
    depends_on_ending,
    is_broken_by,
    is_broken_in,
    stem_of,
    try_ending,
    try_steps,
)
from clusterproof.checker.search.walks.context import WalkContext
from clusterproof.checker.search.walks.fair_suffix import may_violate
from clusterproof.data_classes import define
from clusterproof.errors import ImpureError, UserCodeError
from clusterproof.runtime.instances import Instance, Step

MAX_WORK, WORK_PER_STEP = 200_000, 10
"""The limit on the work of each of the two searches. Trying an instance in a state counts 1, and taking a step 10."""


def shortened(context: WalkContext, example: Counterexample, deadline: float, max_states: int) -> Counterexample | None:
    """A counterexample to the same claim with fewer steps; None if none is found before the deadline.

    max_states: the limit for each of the two searches.
    """
    stem = stem_of(example)
    own = sorted({instance.number for instance, _ in stem if instance is not context.compiled.clock})
    own_instances = [context.instances[number] for number in own]
    best: Counterexample | None = None
    for instances in (own_instances, None):
        search = _Search(context, best or example, instances, deadline, max_states)
        steps = search.run()
        if steps is not None:
            found = try_steps(context, example, steps, search.began)
            if found is not None and len(found.path.steps) < len((best or example).path.steps):
                best = found
    return best


@define(eq=False)
class _Search:
    """A breadth-first search that goes only as deep as a shorter path could be."""

    context: WalkContext
    example: Counterexample
    instances: Sequence[Instance] | None
    """The instances to use; None for all."""
    deadline: float
    max_states: int
    began: str = field(init=False, default="")
    """The initial state of the path that was found."""
    _work: int = field(init=False, default=0)
    _parents: dict[str, tuple[str, StepName] | None] = field(init=False, factory=dict)

    def run(self) -> list[StepName] | None:
        """The steps of a shorter path, or None."""
        frontier = self._starts()
        self._parents = dict.fromkeys(frontier)
        for row in frontier:
            if self._is_met(row):
                return self._steps_to(row)
        for _ in range(len(stem_of(self.example)) - 1):
            following: list[str] = []
            for row in frontier:
                if time.monotonic() > self.deadline or len(self._parents) > self.max_states or self._work > MAX_WORK:
                    return None
                with contextlib.suppress(UserCodeError, ImpureError):  # no path continues from there
                    last = self._expand(row, following)
                    if last is not None:
                        return [*self._steps_to(row), last]
            frontier = following
        return None

    def _expand(self, row: str, following: list[str]) -> StepName | None:
        """Find the states after this one, up to the step that shows the violation."""
        self._work += len(self.instances or self.context.instances)
        for step in self._steps(row):
            self._work += WORK_PER_STEP
            if self._is_met_by(row, step):
                return step.instance, step.label
            if step.row not in self._parents:
                self._parents[step.row] = row, (step.instance, step.label)
                following.append(step.row)
        return None

    def _starts(self) -> list[str]:
        first = self.example.path.rows[0]
        return [first, *(row for row in self.context.starts if row != first)]

    def _steps(self, row: str) -> Iterator[Step]:
        context = self.context
        if self.instances is None or context.compiled.is_beyond(row):
            yield from context.compiled.steps(row).steps
            return
        for instance in self.instances:
            for outcome in context.memo.evaluate(row, instance).outcomes:
                step = context.compiled.step(row, instance, outcome)
                if step is not None:
                    yield step
        clock = context.clock_step(row, context.memo.enabled(row)) if context.timed else None
        if clock is not None:
            yield clock[0]

    def _is_met(self, row: str) -> bool:
        instance = self.example.instance
        if depends_on_ending(instance):
            return row == self.example.path.rows[len(stem_of(self.example))] or self._rests(row)
        return is_broken_in(self.context, instance, self.example.says, row)

    def _rests(self, row: str) -> bool:
        """Whether a run that stops in this state violates the property, like an example without a loop."""
        instance = self.example.instance
        if self.example.loop_from is not None:
            return False
        if instance.prop.kind in LIVENESS and not may_violate(self.context, instance, [row]):
            return False
        return try_ending(self.context, self.example, Path(steps=(), rows=(row,))) is not None

    def _is_met_by(self, row: str, step: Step) -> bool:
        if self.example.instance.prop.kind != "step":
            return step.row not in self._parents and self._is_met(step.row)
        return is_broken_by(self.context, self.example.instance, self.example.says, row, step)

    def _steps_to(self, row: str) -> list[StepName]:
        steps: list[StepName] = []
        while (before := self._parents[row]) is not None:
            row = before[0]
            steps.append(before[1])
        self.began = row
        return steps[::-1]
