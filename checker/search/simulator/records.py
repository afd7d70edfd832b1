"""What a simulator hands to its callers: steps, changes, marks, and the errors at its limits."""

from collections.abc import Sequence
from typing import Any, NamedTuple, NoReturn

from clusterproof.checker.search.simulator.memory import Cell
from clusterproof.checker.search.simulator.tasks import Task
from clusterproof.components import Action
from clusterproof.data_classes import frozen
from clusterproof.errors import UncheckableError
from clusterproof.runtime.built_in import is_built_in

Picks = tuple[int, ...]
"""The index of the option that each choice of a step takes."""


class LimitError(Exception):
    """The simulator cannot tell how the run goes on. `undo` makes it usable again."""


class StepLimitError(LimitError):
    """The system has taken as many steps as it may, and still changes."""


class OutOfIdsError(LimitError):
    """An action found no free id in a pool. The real system would go on, so the run must not count as finished."""


class OwnActionError(LimitError):
    """An action that a user has added to a built-in model has raised an exception."""


def raise_from(action: Action[Any], state: object, error: Exception) -> NoReturn:
    """Raise the error of an action. One that a user has added to a built-in model only ends the run.

    A check then meets the error again on rows, and reports it with its line.
    """
    if is_built_in(action.function) or not is_built_in(state.__class__) or isinstance(error, UncheckableError):
        raise error
    raise OwnActionError(f"{action} raises {type(error).__name__}: {error}") from error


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
