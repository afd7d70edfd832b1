"""The operations of the language that an interpreter other than `runtime` has to provide.

The kernel of the checker is such an interpreter. While it runs a function, the names of the language call it.
"""

from collections.abc import Iterable
from contextvars import ContextVar
from typing import Any, Protocol


class Interpreter(Protocol):
    """Runs one function of a specification."""

    @property
    def state_class(self) -> Any:
        """The class of the state. `require` looks up in it whether an empty collection is optional."""

    def require(self, condition: Any) -> Any:
        """Implement `require`."""

    def require_change(self) -> None:
        """Implement `require_change`."""

    def choose(self, options: Iterable[Any], label: str) -> Any:
        """Implement `choose`."""

    def assign(self, record: Any, name: str, value: Any) -> None:
        """Implement an assignment to a field of a `@state` object."""

    def is_due(self, seconds: int | None, *, cause: bool) -> bool:
        """Implement `Timer.due` for a timer with this time left."""

    def restart_deadline(self, action: Any, arguments: tuple[Any, ...]) -> None:
        """Let the `within_seconds` of a step begin again, as the restart of a process does."""


INTERPRETER: ContextVar[Interpreter | None] = ContextVar("clusterproof interpreter", default=None)
"""The interpreter of the running function. It counts only while `runtime` is not evaluating one."""
