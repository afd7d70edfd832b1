"""What a simulator hands to its callers: steps, changes, marks, and the errors at its limits."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any, NamedTuple

from clusterproof.checker.search.simulator.memory import Cell
from clusterproof.checker.search.simulator.tasks import Task
from clusterproof.components import Action
from clusterproof.data_classes import frozen

Picks = tuple[int, ...]
"""The index of the option that each choice of a step takes."""


class LimitError(Exception):
    """The simulator cannot tell how the run goes on. `undo` makes it usable again."""


class StepLimitError(LimitError):
    """The system has taken as many steps as it may, and still changes."""


class OutOfIdsError(LimitError):
    """An action found no free id in a pool. The real system would go on, so the run must not count as finished."""


class Change(NamedTuple):
    """A watched function has a new value."""

    time: int
    key: Any
    value: Any


class Taken(NamedTuple):
    """A step that was taken."""

    time: int
    action: Action[Any] | None
    """None for an edit of the state."""
    arguments: tuple[Any, ...]
    label: str
    """The choices of the step, as in a trace."""


@frozen(kw_only=True, eq=False)
class Mark:
    """A snapshot that `undo` can return to."""

    now: int
    steps: int
    lengths: tuple[int, int, int, int, int]
    """The lengths of the log, the changes, the history, the exhausted pools and the derived values."""
    timers: tuple[tuple[int, int, Cell], ...]
    woken: Sequence[Task]
    history: list[Taken]
    began: tuple[int, Any]
    is_recording: bool
