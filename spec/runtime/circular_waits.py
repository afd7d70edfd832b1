"""Tells processes that wait for each other from a system that has come to rest.

By default, a state without a step is a deadlock only if some processes wait in a circle. To see whom a process holds
up, it runs on alone as if each of its `require`s held. docs/adr/language.md has the reasons for each condition.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from functools import cached_property
from typing import TYPE_CHECKING, Any

from clusterproof.components import unbounded
from clusterproof.data_classes import define
from clusterproof.errors import SpecError, UserCodeError
from clusterproof.processes.process import Process
from clusterproof.runtime.instances import Instance

if TYPE_CHECKING:
    from clusterproof.runtime.compiled import Compiled

MAX_STATES = 50
"""How far a process runs on alone."""

MAX_FORCED_RUNS = 100
"""How many numbers of a wide range each of its steps tries."""


@define(eq=False, slots=False)
class CircularWaits:
    """Judges the states of one system in which only faults can happen."""

    compiled: Compiled
    copy: Callable[[], Compiled]
    """Prepares the system once more. The trial runs reach impossible states, which must leave no trace in a search."""

    @cached_property
    def _trials(self) -> Compiled:
        return self.copy()

    def are_in(self, row: str) -> bool:
        """Whether some processes wait for each other, and one of them is in the middle of its work."""
        if self._has_had_a_fault(row):
            return False
        waiting = [each for each in next_steps(self.compiled, row) if not self._is_paused(each, row)]
        if len(waiting) < 2:
            return False
        state = self.compiled.schema.state(row)
        busy = {each.lane for each in waiting if not _process_of(each).is_idle(state, *each.arguments)}
        if not busy:
            return False
        lanes = {each.lane for each in _process_steps(self.compiled)}
        (start,) = self._trials.rows_of([state])
        steps = [self._trials.instances[each.number] for each in waiting]
        found = {each.lane: self._held_up_by(each, steps, start) for each in steps}
        # A process that spins, or waits for a message, cannot run on. If nothing else explains the wait, the others do.
        others = busy if len(waiting) == len(lanes) and not self._may_lack_steps(row) else set()
        held_up = {lane: others - {lane} if known is None and lane in busy else known for lane, known in found.items()}
        return any(_is_in_a_circle(lane, held_up) for lane in busy)

    def _has_had_a_fault(self, row: str) -> bool:
        """Whether a fault has used some of its budget. Whoever waits may then wait for what that fault has lost."""
        schema = self.compiled.schema
        budgets = (schema.budget_slots.get(str(each)) for each in self.compiled.system.budgets if each.fault)
        return any(schema.value_at(row, slot) != whole for slot, whole in filter(None, budgets))

    def _may_lack_steps(self, row: str) -> bool:
        """Whether an action has used its whole budget, or a fault may have happened without a count."""
        schema, budgets = self.compiled.schema, self.compiled.system.budgets
        is_spent = any(whole and schema.value_at(row, slot) == 0 for slot, whole in schema.budget_slots.values())
        return is_spent or any(action.fault and budget is unbounded for action, budget in budgets.items())

    def _is_paused(self, step: Instance, row: str) -> bool:
        assert step.action is not None
        return not self.compiled.evaluator.gate(step.action, step.arguments, row)[0]

    def _held_up_by(self, step: Instance, waiting: Sequence[Instance], start: str) -> set[str] | None:
        """The processes that can go on once this one does; None if it cannot be made to go on."""
        own = [each for each in _process_steps(self._trials) if each.lane == step.lane]
        rows = [start]
        for row in rows:
            found = (after for each in own for after in self._rows_after(each, row, is_forced=True))
            rows += [each for each in dict.fromkeys(found) if each not in rows][: MAX_STATES - len(rows)]
        if len(rows) == 1:
            return None
        others = (each for each in waiting if each is not step)
        return {each.lane for each in others if any(self._rows_after(each, row, is_forced=False) for row in rows)}

    def _rows_after(self, instance: Instance, row: str, *, is_forced: bool) -> list[str]:
        trials = self._trials
        process = _process_of(instance)
        if process.at(trials.schema.state(row), *instance.arguments) != instance.name:
            return []
        trials.evaluator.recorder.ignores_require = is_forced
        try:
            steps = [trials.step(row, instance, each) for each in trials.evaluate(row, instance).outcomes]
        except (SpecError, UserCodeError):  # the code relies on what it has required
            return []
        return [each.row for each in steps if each is not None and each.row != row]


def _process_steps(compiled: Compiled) -> Iterator[Instance]:
    """The steps of all labels of all processes, without their faults."""
    for instance in compiled.instances:
        if (action := instance.action) is not None and isinstance(action.component, Process) and action.place:
            yield instance


def next_steps(compiled: Compiled, row: str) -> Iterator[Instance]:
    """The next step of each process that has not ended."""
    state = compiled.schema.state(row)
    return (each for each in _process_steps(compiled) if _process_of(each).at(state, *each.arguments) == each.name)


def _process_of(step: Instance) -> Process[Any, *tuple[Any, ...]]:
    assert step.action is not None
    assert isinstance(step.action.component, Process)
    return step.action.component


def _is_in_a_circle(lane: str, held_up: Mapping[str, set[str] | None]) -> bool:
    reached = [*(held_up[lane] or ())]
    for other in reached:
        reached += [each for each in held_up[other] or () if each not in reached]
    return lane in reached
