"""Takes the steps of a simulation again on the rows of a check, which makes them a trace."""

from collections.abc import Collection, Iterable
from typing import Any

from clusterproof.checker.search.replay.replay import ReplayError, step_text
from clusterproof.checker.search.shared.breadth_first import Path
from clusterproof.checker.search.shared.memo import Memo
from clusterproof.checker.search.simulator.records import Taken
from clusterproof.components import Action
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.instances import Instance, Step


class Rows:
    """The execution of a compiled system that a history describes.

    began: the time of its first initial state.
    partly: the urgent actions of which the simulation has left out instances. Their steps are added after those that it
    took, and before the steps that must wait for them.
    memo: what earlier executions of this system have evaluated.
    """

    def __init__(
        self, compiled: Compiled, *, began: int = 0, partly: Collection[Action[Any]] = (), memo: Memo | None = None
    ) -> None:
        self.rows = compiled.initial_rows()[:1]
        self.steps: list[tuple[Instance, str]] = []
        self.times: list[int] = []
        """The time at which each step ended."""
        self._compiled, self._partly, self._now = compiled, partly, began
        self._evaluate = (memo or Memo(compiled)).evaluate
        self._instances = {(each.action, each.arguments): each for each in compiled.instances}
        self._left_out = [each for each in compiled.instances if each.action in partly]

    def path(self) -> Path:
        """The execution so far."""
        return Path(steps=tuple(self.steps), rows=tuple(self.rows))

    def follow(self, history: Iterable[Taken], until: int) -> None:
        """Take more steps, and wait until a time. Raises ReplayError for a step that a check cannot take."""
        was_partly = False
        for taken in history:
            if taken.action is None:
                raise ReplayError("the state was edited, which no step does")
            is_partly = taken.action in self._partly
            if taken.time > self._now or taken.action.last or not taken.action.urgent or (was_partly and not is_partly):
                self._wait(taken.time)
            self._take(taken)
            was_partly = is_partly
        self._wait(until)

    def _steps_of(self, instance: Instance) -> list[Step]:
        row = self.rows[-1]
        steps = (self._compiled.step(row, instance, outcome) for outcome in self._evaluate(row, instance).outcomes)
        return [step for step in steps if step is not None]

    def _add(self, instance: Instance, label: str, row: str) -> None:
        self.steps.append((instance, label))
        self.rows.append(row)
        self.times.append(self._now)

    def _wait(self, until: int) -> None:
        for instance in self._left_out:
            for step in self._steps_of(instance)[:1]:
                self._add(instance, step.label, step.row)
        while self._now < until and (later := self._compiled.advance_clock(self.rows[-1], until - self._now)):
            self._now += int(later[0].strip("+s"))
            self._add(self._compiled.clock, *later)

    def _take(self, taken: Taken) -> None:
        instance = self._instances[taken.action, taken.arguments]
        step = next((step for step in self._steps_of(instance) if step.label == taken.label), None)
        if step is not None:
            self._add(instance, step.label, step.row)
        elif taken.action not in self._partly:  # otherwise it was added before
            raise ReplayError(f"{step_text(instance, taken.label)} is not possible after {len(self.steps)} steps")
