"""Follows a simulator on the rows of a check, and fails where the two disagree."""

import random
from typing import Any

from clusterproof import System
from clusterproof.checker.search.shared.memo import remember
from clusterproof.checker.search.simulator import LimitError, Simulator
from clusterproof.runtime.compiled import Compiled


def is_state_of(compiled: Compiled, row: str, state: Any) -> bool:
    """Whether a row stands for a state, apart from budgets, deadlines, and the size of serial numbers."""
    own = compiled.schema.row(state)
    if not compiled.evaluator.timed:
        own = compiled._untimed(own)
    return compiled.renumber(own + row[len(own) :]) == row


class Shadowed(Simulator[Any]):
    """Each of its steps must be one of the check with an equal state, and the check must agree when time may pass."""

    def __init__(self, system: System[Any]) -> None:
        super().__init__(system)
        self.compiled = Compiled(system)
        remember(self.compiled)
        self.row, self.recording, self.compared = self.compiled.initial_rows()[0], True, 0

    def _take(self, task: Any, returned: object) -> bool:
        if not super()._take(task, returned):
            return False
        _, action, arguments, label = self.history[-1]
        self._memory.reader, state = self._memory.no_reader, self.frozen()
        steps = self.compiled.steps(self.row).steps
        named = [s for s in steps if (s.instance.action, s.instance.arguments) == (action, arguments)]
        equal = [s.row for s in named if s.label.startswith(label) and is_state_of(self.compiled, s.row, state)]
        assert equal, f"the check has no step {action}{arguments} -> {label} to this state"
        self.row, self.compared = equal[0], self.compared + 1
        return True

    def advance(self, until: int | None = None) -> bool:
        """Compare what is left to do, and how far the clock goes."""
        steps = self.compiled.steps(self.row)
        missed = [str(step.instance) for step in steps.steps if self.compiled.is_awaited(self.row, step)]
        assert not missed, f"the simulator has missed {missed}"
        later, before = self.compiled.advance_clock(self.row), self.now
        if any(
            i.deadline_slot >= 0 and self.compiled.schema.value_at(self.row, i.deadline_slot)
            for i in self.compiled.instances
        ):
            return False  # it only renumbers, which the simulator does not count as a step
        assert super().advance() == (later is not None)
        if later is not None:
            self.row = later[1]
            assert later[0] == f"+{self.now - before}s"
            assert is_state_of(self.compiled, self.row, self.frozen())
        return later is not None

    def wander(self, chance: random.Random, moves: int) -> None:
        """Let time pass, take steps that are not urgent, and go back to earlier moments, all at random."""
        self.max_steps, marks = 60, []
        for _ in range(moves):
            self.seed = chance.randrange(100)
            try:
                self.settle()
            except LimitError:
                is_settled = False
            else:
                is_settled = True
            steps = [s for s in self.compiled.steps(self.row).steps if s.row != self.row]
            free = [s.instance for s in steps if s.instance.action is not None and not s.instance.urgent]
            move = chance.choice(["wait", "wait", "act", "act", "mark", "undo"])
            if move == "wait" and is_settled:
                self.advance()
            elif move == "act" and free:
                instance = chance.choice(free)
                assert self.do(instance.action, *instance.arguments)
            elif move == "mark":
                marks.append((self.mark(), self.row))
            elif move == "undo" and marks:
                del marks[chance.randrange(len(marks)) + 1 :]
                self.undo(marks[-1][0])
                self.row = marks[-1][1]
                assert is_state_of(self.compiled, self.row, self.frozen())
