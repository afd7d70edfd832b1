"""Tells which slow steps could wait for the clock, and which timers a step sets: see `graphs/stalling.py`.

The answers depend only on the rows, and not on what a search has seen. So the engines, the walks and a replay agree.
"""

from collections.abc import Callable
from functools import cached_property, lru_cache

from attrs import field

from clusterproof.checker.search.graphs.graph import Graph
from clusterproof.checker.search.graphs.liveness import find_violation
from clusterproof.checker.search.graphs.stalling import NoTimeLeftError, Stalling, stalled_timers
from clusterproof.checker.search.shared.answers import Counterexample, fairness_of
from clusterproof.checker.search.shared.memo import remember
from clusterproof.data_classes import define
from clusterproof.errors import UserCodeError
from clusterproof.fairness import Fairness
from clusterproof.runtime.built_in import is_built_in
from clusterproof.runtime.clock import seconds_left
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.instances import Steps

MAX_URGENT_STATES = 2_000
"""Urgent steps that lead through more states count as endless."""

CACHED_ROWS = 10_000


def own_slow_steps(compiled: Compiled) -> set[int]:
    """The numbers of the user's instances that may wait, and are no faults."""
    slow = [each for each in compiled.instances if not (each.urgent or each.fault)]
    actions = {each.action for each in slow if each.action}
    own = {each for each in actions if compiled.schema.is_own or not is_built_in(each.function)}
    return {each.number for each in slow if each.action in own}


@define(eq=False, slots=False)
class SlowSteps:
    """The `Timing` of a system. It does no work until it is asked about a loop."""

    compiled: Compiled
    is_late: Callable[[], bool] = lambda: False
    """Whether to raise NoTimeLeftError."""
    _settles: dict[str, bool] = field(init=False, factory=dict)

    def on(self, row_of: Callable[[int], str]) -> Stalling | None:
        """The timing of a graph with these rows; None if no loop of this system can stall a timer."""
        return Stalling(self, row_of) if self._slow else None

    def stalls(self, found: Counterexample) -> bool:
        """Whether the loop of a run stalls a timer."""
        if found.loop_from is None or not self._slow:
            return False
        return bool(stalled_timers(self, found.path.rows[found.loop_from :]))

    def running(self, row: str) -> set[int]:
        """The slots of the timers that run in a row."""
        return {slot for slot in self.compiled.timer_slots if seconds_left(self.compiled.schema.value_at(row, slot))}

    def sets(self, before: str, after: str) -> set[int]:
        """The slots of the timers that a step changes or starts again."""
        found = {slot for slot in self.compiled.timer_slots if before[slot] != after[slot]}
        for step in self._steps(before).steps:
            if step.row == after and step.instance.action is not None:
                outcomes = self._memoized.evaluate_with(before, step.instance).outcomes
                found.update(*(each.started for each in outcomes if each.label == step.label))
        return found

    def could_wait(self, before: str, after: str) -> bool:
        """Whether only slow steps lead from one row to the other, and time would pass if they came later."""
        steps = [step for step in self._steps(before).steps if step.row == after]
        is_slow = (step.instance.number in self._slow and not self.compiled.is_awaited(before, step) for step in steps)
        if not (steps and all(is_slow)):
            return False
        if before not in self._settles:
            self._settles |= dict.fromkeys(self._settling(before), True) or {before: False}
        return self._settles[before]

    def _settling(self, start: str) -> list[str]:
        """The rows to which the steps that hold up the clock lead, if every fair run of these frees the clock.

        Otherwise, and in doubt, there are none. A way out that needs luck or a fault would prove that it is taken.
        """
        compiled, graph = self.compiled, Graph()
        rows, numbers = [start], {start: graph.add_state(initial=True)}
        for source, row in enumerate(rows):  # it grows during the iteration
            try:
                found = self._steps(row)
            except UserCodeError:  # a search that comes here reports it
                return []
            if found.beyond or found.exhausted or len(rows) > MAX_URGENT_STATES or not self._settles.get(row, True):
                return []
            edges: list[tuple[int, int]] = []
            for step in found.steps:
                if step.instance is not compiled.clock and compiled.is_awaited(row, step):
                    if step.row not in numbers:
                        numbers[step.row] = graph.add_state()
                        rows.append(step.row)
                    edges += ((label, numbers[step.row]) for label in compiled.fairness_labels(step.instance))
            graph.expand(source, edges)
        is_free = [not graph.enabled(state) for state in range(graph.states)]
        return [] if find_violation("always_eventually", graph, fairness_of(compiled), is_free) else rows

    @cached_property
    def _slow(self) -> set[int]:
        """Only the user's slow steps count: a loop may have a twin with short waits, for which they get finer clocks.

        A weakly fair clock stands for a system whose delayed steps are urgent.
        """
        compiled = self.compiled
        applies = compiled.evaluator.timed and compiled.timer_slots and compiled.clock.fairness is Fairness.STRONG
        return own_slow_steps(compiled) if applies else set()

    @cached_property
    def _memoized(self) -> Compiled:
        memoized = self.compiled.with_instances(self.compiled.instances)
        remember(memoized)
        return memoized

    @cached_property
    def _steps(self) -> Callable[[str], Steps]:
        @lru_cache(CACHED_ROWS)
        def steps(row: str) -> Steps:
            if self.is_late():
                raise NoTimeLeftError
            return self._memoized.steps(row)

        return steps
