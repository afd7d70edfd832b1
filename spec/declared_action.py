"""What the lower layers of the language need to know of an `Action`, which calls them and so cannot be imported."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import Any, Protocol


class DeclaredAction(Protocol):
    """An action, as `components.Action` documents it."""

    name: str
    function: Callable[..., object]
    fault: bool
    writes: tuple[str, ...] | None
    recomputes: bool | tuple[str, ...]
    has_result: bool

    @property
    def component(self) -> DeclaredComponent:
        """The component that takes its steps."""

    @property
    def parameters(self) -> dict[str, Any]:
        """The parameters after the state, with their types."""


class DeclaredComponent(Protocol):
    """A component, as `components.Component` documents it."""

    each: Any
    runs_when: Callable[..., bool] | None

    @property
    def actions(self) -> Sequence[DeclaredAction]:
        """Its actions and faults."""
