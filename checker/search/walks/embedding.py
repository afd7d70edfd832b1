"""Repeats the counterexample of a part of a system in the whole system, with the steps of the other parts between."""

import random
from collections.abc import Sequence

from attrs import field

from clusterproof.checker.search.shared.answers import Counterexample
from clusterproof.checker.search.shared.breadth_first import Path, StepName
from clusterproof.checker.search.walks.candidates import depends_on_ending, is_broken_by, is_broken_in
from clusterproof.checker.search.walks.context import WalkContext
from clusterproof.checker.search.walks.enabled import Enabled
from clusterproof.checker.search.walks.fair_suffix import SuffixGraph, is_pending_on, with_prefix
from clusterproof.data_classes import define
from clusterproof.runtime.instances import Instance, PropertyInstance, Step
from clusterproof.runtime.schema import differing_slots

MAX_STEPS = 10_000
"""The maximum length of the run."""


def repeated_in_whole(
    context: WalkContext,
    start: str,
    instance: PropertyInstance,
    says: str,
    stem: Sequence[StepName],
    loop: Sequence[StepName],
) -> Counterexample | None:
    """A run of the whole system that follows the steps of a part, if it breaks the same claim.

    Each step of that run is possible in the whole system, so a result is certain. None means only that this run failed.
    """
    run = _Run(context, context.enabled_at(start), frozenset(each for each, _ in (*stem, *loop)))
    for step_name in stem:
        run.follow(step_name)
    if not depends_on_ending(instance):
        for length in range(len(run.steps), 0, -1):
            if is_broken_by(context, instance, says, run.rows[length - 1], run.steps[length - 1]):
                return Counterexample(instance=instance, says=says, path=run.path(length))
        is_broken = is_broken_in(context, instance, says, start)
        return Counterexample(instance=instance, says=says, path=run.path(0)) if is_broken else None
    first = run.repeat(loop)
    pending = instance.prop.kind == "leads_to" and is_pending_on(context, instance, run.rows[: first + 1])
    graph = SuffixGraph(context, run.rows[first:], zip(run.rows, run.steps, strict=False))
    if (found := graph.violation(instance, pending=pending)) is None:
        return None
    return with_prefix(run.path(run.rows.index(found.path.rows[0], first)), found)


@define(eq=False)
class _Run:
    """A run of the whole system that is being built."""

    context: WalkContext
    enabled: Enabled
    own: frozenset[Instance]
    """The instances that act in the part. They wait for their turn if they can."""
    rows: list[str] = field(init=False)
    steps: list[Step] = field(init=False, factory=list)
    _rng: random.Random = field(init=False, factory=lambda: random.Random(0))  # noqa: S311  (a sample, not a secret)

    def __attrs_post_init__(self) -> None:
        self.rows = [self.enabled.row]

    def path(self, length: int) -> Path:
        """Its first steps."""
        steps = tuple((each.instance, each.label) for each in self.steps[:length])
        return Path(steps=steps, rows=tuple(self.rows[: length + 1]))

    def follow(self, step_name: StepName) -> None:
        """Take a step of the part, after those that have to come first. Leave it out if it stays impossible."""
        instance, label = step_name
        if instance is self.context.compiled.clock:
            self._wait(_seconds(label))
            return
        while (step := self.context.step_named(self.rows[-1], step_name)) is None:
            if not self._take_any(self.context.urgent - {each.number for each in self.own}):
                return
        self._add(step)

    def repeat(self, loop: Sequence[StepName]) -> int:
        """Repeat a loop, and take the fair steps outside it, until a state recurs. Returns the index of that state."""
        others = self.context.promised - {instance.number for instance, _ in loop}
        seen: dict[str, int] = {}
        while self.rows[-1] not in seen and len(self.steps) < MAX_STEPS:
            seen[self.rows[-1]] = len(self.steps)
            for step_name in loop:
                self.follow(step_name)
            while self._take_any(others):
                pass
            if not loop:
                self._wait(1)
        return seen.get(self.rows[-1], len(self.steps))

    def _wait(self, seconds: int) -> None:
        """Let time pass. The timers of the other parts stop the clock on the way."""
        while seconds > 0:
            while self._take_any(self.context.urgent):
                pass
            step = self.context.step_named(self.rows[-1], (self.context.compiled.clock, ""))
            if step is None:
                return
            self._add(step)
            seconds -= _seconds(step.label)

    def _take_any(self, numbers: frozenset[int]) -> bool:
        """Take a step of the first of these instances that has one. Returns whether there was one."""
        if len(self.steps) >= MAX_STEPS:
            return False
        for number in sorted(self.enabled.candidates & numbers):
            found = self.context.step_of(self.enabled, number, self._rng)
            if found is not None and found[0].row != self.rows[-1]:
                self._add(found[0])
                return True
        return False

    def _add(self, step: Step) -> None:
        changed = list(differing_slots(self.rows[-1], step.row))
        self.steps.append(step)
        self.rows.append(step.row)
        self.enabled.moved(step.row, changed)


def _seconds(label: str) -> int:
    return int(label.removesuffix("s"))
