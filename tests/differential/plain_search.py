"""A search over plain Python values, for comparison with the engines, and the modes in which the engines can run."""

from collections.abc import Callable, Hashable, Iterable
from typing import Any

from attrs import field, frozen


@frozen
class Mode:
    """A way to check a system. all_states: whether it visits every state of the system."""

    name: str
    options: dict[str, Any] = field(eq=False)
    all_states: bool = True

    def __str__(self) -> str:
        return self.name


MODES = (
    Mode("reference", {"engine": "reference"}),
    Mode("learned", {"engine": "learned", "symmetry": False}),
    Mode("symmetry", {"engine": "learned"}, all_states=False),
)


def plain_search(starts: Iterable[Hashable], steps: Callable[[Any], Iterable[Hashable]]) -> tuple[dict[Any, int], int]:
    """Return every reachable state with its depth, and the number of steps that change something."""
    depths = dict.fromkeys(starts, 0)
    waiting, transitions = list(depths), 0
    for current in waiting:
        for after in steps(current):
            transitions += after != current
            if after not in depths:
                depths[after] = depths[current] + 1
                waiting.append(after)
    return depths, transitions
