"""One run of a system without faults, until nothing changes.

After a step, only those actions are evaluated again that read something it changed. In a cluster with a hundred nodes
and pods there are a hundred thousand actions, and a step affects very few of them.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from heapq import heappop, heappush
from typing import Protocol, TypeVar

from attrs import field

from clusterproof.data_classes import define
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.evaluation import Evaluation
from clusterproof.runtime.instances import Instance, Step
from clusterproof.runtime.schema import differing_slots

T = TypeVar("T")


class Ordering(Protocol):
    """Chooses an order for things that may be taken in any order."""

    def __call__(self, items: Sequence[T], /) -> Sequence[T]:
        """The same things, in the order in which they are tried."""
        ...


@define(eq=False)
class FaultFreeRun:
    """Takes steps in a fixed order, one after the other."""

    compiled: Compiled
    row: str
    """The current row."""
    is_branched_on: Callable[[Instance], bool]
    """Selects the instances that run only if no other instance has a step."""
    ordered: Ordering = field(default=list)
    """The order in which these instances, and the outcomes of a choice, are tried."""
    _instances: list[Instance] = field(init=False)
    _branched: list[int] = field(init=False)
    _stale: list[int] = field(init=False)
    """A heap of the instances to evaluate again, by position."""
    _awaited: set[int] = field(init=False)
    """The instances that must not be pushed on the heap: they are on it already, or are branched on."""
    _idle: set[int] = field(init=False, factory=set)
    """The instances that had no step, and whose inputs have not changed since."""
    _exhausted: set[int] = field(init=False, factory=set)
    """The urgent instances that would act if their pool were larger."""
    _readers: dict[int, set[int]] = field(init=False, factory=dict)
    """The instances that depend on each slot."""

    def __attrs_post_init__(self) -> None:
        self._instances = list(self.compiled.instances)
        branched = [self.is_branched_on(instance) for instance in self._instances]
        self._branched = [position for position, is_branched in enumerate(branched) if is_branched]
        self._stale = [position for position, is_branched in enumerate(branched) if not is_branched]
        self._awaited = {*self._stale, *self._branched}

    def take_step(self) -> Step | None:
        """Take one step; None if there is none."""
        step = self._unbranched_step() or self._branched_step() or self._clock_step()
        if step is not None:
            self._move(step.row)
        return step

    def _move(self, row: str) -> None:
        """Continue from another row."""
        changed = differing_slots(self.row, row)
        stale = {position for slot in changed for position in self._readers.get(slot, ())}
        self._idle -= stale
        for position in stale - self._awaited:
            self._awaited.add(position)
            heappush(self._stale, position)
        self.row = row

    def _unbranched_step(self) -> Step | None:
        """A step of the first instance that has one."""
        while self._stale:
            step = self._step(self._stale[0])
            if step is not None:
                return step
            self._awaited.remove(heappop(self._stale))
        return None

    def _branched_step(self) -> Step | None:
        for position in self.ordered(self._branched):
            if position not in self._idle and (step := self._step(position)) is not None:
                return step
        return None

    def _step(self, position: int) -> Step | None:
        """A step of an instance. One without a step is not evaluated again until something that it read has changed."""
        instance = self._instances[position]
        evaluation = self.compiled.evaluate_with(self.row, instance)
        for outcome in self.ordered(evaluation.outcomes):
            step = self.compiled.step(self.row, instance, outcome)
            if step is not None:
                return step
        self._idle.add(position)
        (self._exhausted.add if evaluation.exhausted and instance.urgent else self._exhausted.discard)(position)
        for slot in _dependencies(evaluation):
            self._readers.setdefault(slot, set()).add(position)
        return None

    def _clock_step(self) -> Step | None:
        """Let time pass, unless an instance would act if the bound on objects were larger."""
        if self._exhausted or not self.compiled.evaluator.timed:
            return None
        later = self.compiled.advance_clock(self.row)
        return None if later is None else Step(self.compiled.clock, later[0], later[1], later[1])


def _dependencies(evaluation: Evaluation) -> set[int]:
    """The slots on which an evaluation without a step depends: it read them, or wrote their current value."""
    slots = set(evaluation.reads)
    for outcome in evaluation.outcomes:
        slots.update(outcome.fresh_slots)
        slots.update(slot for slot, _ in outcome.writes)
    return slots
