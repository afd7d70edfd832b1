"""An oracle for the language: runs the source of actions on dataclasses, dicts and sets, without clusterproof."""

import copy
import dataclasses
from collections.abc import Callable, Iterator, Mapping, Sequence
from collections.abc import Set as AbstractSet
from typing import Any

FIELDS = {
    "Coin": ("x",),
    "Purse": ("coin", "n", "tags"),
    "Letter": ("coin",),
    "World": ("a", "b", "p", "q", "u", "v", "m", "t", "w", "sent", "seen", "out", "steps"),
}
"""The classes of the generated programs."""


class NotEnabledError(Exception):
    """The argument of `require` is false, or there is nothing to choose from."""


def picture(value: Any) -> Any:
    """A value of either world as nested tuples."""
    name = value.__class__.__name__
    if name in FIELDS:
        return (name, *(picture(getattr(value, each)) for each in FIELDS[name]))
    if isinstance(value, Mapping):
        return tuple(sorted((key, picture(inner)) for key, inner in value.items()))
    return tuple(sorted(map(picture, value))) if isinstance(value, AbstractSet) else value


class PlainPython:
    """The actions of a program, and the states that they reach."""

    def __init__(self, source: str, actions: Sequence[str]) -> None:
        self._script: list[int] = []
        self._widths: list[int] = []
        names: dict[str, Any] = {
            name: dataclasses.make_dataclass(name, fields, kw_only=True, unsafe_hash=True)
            for name, fields in FIELDS.items()
        }
        names |= {
            "Map": dict,
            "Table": lambda _ids, present: dict(present),
            "SetOf": lambda _ids, members: set(members),
        }
        names |= {"evolve": dataclasses.replace, "require": self._require, "choose": self._choose, "copy": copy}
        letter = names["Letter"]
        names["Letter"] = lambda coin: letter(coin=copy.copy(coin))  # a member of a set must not change
        exec(source, names)
        self.start = names["start"]()
        self.actions: list[Callable[[Any], None]] = [names[name] for name in actions]

    def after(self, action: Callable[[Any], None], state: Any) -> Iterator[Any]:
        """The state after each combination of choices. Each run gets a copy in which nothing is shared."""
        scripts: list[list[int]] = [[]]
        while scripts:
            self._script, self._widths, changed = scripts.pop(), [], _copied(state)
            given = len(self._script)
            try:
                action(changed)
            except NotEnabledError:
                changed = None
            for depth in range(given, len(self._widths)):
                scripts += [[*self._script[:depth], other] for other in range(1, self._widths[depth])]
            if changed is not None:
                yield changed

    def states(self) -> set[Any]:
        """The pictures of all reachable states."""
        found, pending = {picture(self.start)}, [self.start]
        while pending:
            state = pending.pop()
            for action in self.actions:
                for changed in self.after(action, state):
                    if picture(changed) not in found:
                        found.add(picture(changed))
                        pending.append(changed)
        return found

    def _require(self, condition: object) -> None:
        if not condition:
            raise NotEnabledError

    def _choose(self, options: Any) -> Any:
        listed = list(options)
        self._require(listed)
        if len(self._widths) == len(self._script):
            self._script.append(0)
        self._widths.append(len(listed))
        return listed[self._script[len(self._widths) - 1]]


def _copied(value: Any) -> Any:
    if dataclasses.is_dataclass(value):
        return type(value)(**{name: _copied(inner) for name, inner in vars(value).items()})
    if isinstance(value, dict):
        return {key: _copied(inner) for key, inner in value.items()}
    return type(value)(map(_copied, value)) if isinstance(value, (set, frozenset)) else value
