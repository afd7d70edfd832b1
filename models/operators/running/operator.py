"""The interface that reconcile functions and kopf handlers offer to the model."""

from collections.abc import Sequence
from pathlib import Path
from traceback import walk_tb
from typing import Protocol

from clusterproof.models.operators.api_server import Objects, Stored
from clusterproof.models.operators.running.loading import Program
from clusterproof.models.operators.world import DelayedTask, RunInput, RunResult, Task
from clusterproof.notices import Notice

Queue = tuple[Task, ...]


class Operator(Protocol):
    """A reconcile function, or kopf with its handlers."""

    @property
    def assumptions(self) -> Sequence[str | Notice]:
        """The assumptions of a verdict about how the operator is called."""
        ...

    def watches(self, resource: str) -> bool:
        """Whether the operator watches a resource."""
        ...

    def at_start(self, objects: Objects) -> Queue:
        """The tasks of a new process that finds these objects."""
        ...

    def background(self) -> tuple[DelayedTask, ...]:
        """The periodic work of a new process that belongs to no object."""
        ...

    def after_event(self, queue: Queue, old: Stored | None, new: Stored | None, known: Objects) -> Queue:
        """The queue after a watch event. known: the objects as the operator sees them."""
        ...

    def run(self, start: RunInput) -> RunResult:
        """Do a task, inside a sandbox."""
        ...


def error_text(error: BaseException, program: Program) -> str:
    """An exception in one line, with the author's line that raised it."""
    place = place_of_error(error, program)
    while isinstance(error, BaseExceptionGroup):
        error = error.exceptions[0]  # pyright: ignore[reportUnknownMemberType, reportUnknownVariableType]
    status = getattr(error, "status", None)
    lines = str(error).strip().splitlines()
    count = 2 if hasattr(error, "errors") else 1  # pydantic names the field in its second line
    name, said = type(error).__name__, program.masks.masked(": ".join(lines[:count]))[:160]
    text = f"{name} ({status})" if isinstance(status, int) else f"{name}: {said}" if said else name
    return f"{text} at {place}" if place else text


def place_of_error(error: BaseException, program: Program) -> str:
    """The author's file and line that raised an exception; empty if there is none."""
    own = [each for each in walk_tb(error.__traceback__) if program.is_own(each[0].f_globals.get("__name__", ""))]
    return f"{Path(own[-1][0].f_code.co_filename).name}:{own[-1][1]}" if own else ""
