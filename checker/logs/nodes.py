"""A node of the search: a state, how far the log is explained, and how the search got there."""

from __future__ import annotations

from collections.abc import Hashable
from typing import Any, NamedTuple

from clusterproof.checker.logs.orders import Position
from clusterproof.data_classes import define
from clusterproof.stepping import State, Step


class Guesses(NamedTuple):
    """What an explanation adds to the log.

    hidden_steps: of actions that are not logged. actions, arguments, results: those that lines lack. unanswered: the
    calls without an answer that are taken to have happened. seconds: that pass although no time in the log says so.
    """

    hidden_steps: int = 0
    actions: int = 0
    arguments: int = 0
    results: int = 0
    unanswered: int = 0
    seconds: int = 0

    def plus(self, other: Guesses) -> Guesses:
        """The sum."""
        return Guesses(*map(int.__add__, self, other)) if any(other) else self


@define(eq=False)
class Node:
    """lines: how many answered calls are explained. depth: the hidden steps since the last of them.

    now: the second of the log's clock, None if the times do not matter. late: the slots of the timers that run out
    later in this second. step: what led here from the parent; None for a refusal.
    """

    state: State[Any]
    position: Position
    now: int | None = None
    late: frozenset[int] = frozenset()
    lines: int = 0
    depth: int = 0
    guesses: Guesses = Guesses()
    step: Step[Any] | None = None
    parent: Node | None = None

    @property
    def key(self) -> Hashable:
        """Nodes with equal keys have the same future."""
        return self.state, self.position, self.now, self.late

    def child(self, step: Step[Any] | None, guesses: Guesses) -> Node:
        """The node after a step, at the same position."""
        state, total = self.state if step is None else step.after, self.guesses.plus(guesses)
        return Node(state, self.position, self.now, self.late, self.lines, self.depth, total, step, self)
