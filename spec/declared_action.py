"""What the lower layers of the language need to know of an `Action`, which calls them and so cannot be imported."""

from collections.abc import Callable, Sequence
from functools import lru_cache
from typing import Any, Protocol

from clusterproof.signatures import signature_of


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


def gate_arguments(component: DeclaredComponent, arguments: tuple[Any, ...]) -> tuple[Any, ...]:
    """What `runs_when` gets after the state: the id from the arguments of an action, if it takes one."""
    return arguments[:1] if component.each is not None and accepts(component.runs_when, 2) else ()


@lru_cache(maxsize=1024)
def accepts(function: Callable[..., Any], count: int) -> bool:
    """Whether a function can be called with this many arguments; True if Python does not tell."""
    try:
        signature_of(function).bind(*range(count))
    except TypeError:
        return False
    except ValueError:
        pass
    return True
