"""A node of the search: a state, a position in the log, and the path that led there."""

from collections.abc import Hashable
from typing import Any, NamedTuple

from clusterproof.checker.logs.orders import Position
from clusterproof.data_classes import define
from clusterproof.stepping import State, Step


class Guesses(NamedTuple):
    """The counts of everything that an explanation adds to the log."""

    hidden_steps: int = 0
    """Steps of actions that are not logged."""
    actions: int = 0
    """Actions that the lines do not name."""
    arguments: int = 0
    """Arguments that the lines omit."""
    results: int = 0
    """Results that the lines omit."""
    unanswered: int = 0
    """Calls without an answer that are assumed to have happened."""
    seconds: int = 0
    """Seconds that pass although no time in the log says so."""

    def plus(self, other: Guesses) -> Guesses:
        """The sum."""
        return Guesses(*map(int.__add__, self, other)) if any(other) else self


@define(eq=False)
class Node:
    """A state of the specification at a position in the log."""

    state: State[Any]
    position: Position
    now: int | None = None
    """The current second of the log's clock; None if the times do not matter."""
    late: frozenset[int] = frozenset()
    """The slots of the timers that run out later in this second."""
    lines: int = 0
    """The number of answered calls that are explained."""
    depth: int = 0
    """The number of hidden steps since the last answered call."""
    guesses: Guesses = Guesses()
    step: Step[Any] | None = None
    """The step from the parent; None at the start, and after a refusal or an observation."""
    parent: Node | None = None

    @property
    def key(self) -> Hashable:
        """Nodes with equal keys have the same future."""
        return self.state, self.position, self.now, self.late

    def child(self, step: Step[Any] | None, guesses: Guesses) -> Node:
        """The node after a step, at the same position."""
        state, total = self.state if step is None else step.after, self.guesses.plus(guesses)
        return Node(state, self.position, self.now, self.late, self.lines, self.depth, total, step, self)
