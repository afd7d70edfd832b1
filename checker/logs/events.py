"""The event that a line of a log describes."""

import enum
from collections.abc import Mapping, Sequence
from typing import Any, Final

from attrs import Factory

from clusterproof.data_classes import frozen


class _Missing(enum.Enum):
    NOT_LOGGED = "not logged"


NOT_LOGGED: Final = _Missing.NOT_LOGGED
"""The result of a call whose result is unknown; None is a result."""


@frozen(kw_only=True, eq=False)
class Event:
    """A call, or an observation of the state. Whatever it leaves out may have any value.

    Its fields are the keys of a line in docs/guides/validate-logs.md, with its `line` number, and without `time`.
    Without an action, it stands for any one step or none.

    In `result` and `after`, a record may leave out fields to any depth. `__class__` names its class, and so do all
    fields of one class of a union. A set is a list, an Enum its name or value, and a timer its seconds. An id that is
    left out may be anything, and None says that a Table lacks it. Ids are compared literally.
    """

    line: int
    """The line number, for messages and for the order by position."""
    action: str | None = None
    """Either "name" or "component.name"."""
    args: Mapping[str, Any] | Sequence[Any] = Factory(dict)
    """Some of the arguments by name, or the first ones in order."""
    result: Any = NOT_LOGGED
    after: Mapping[str, Any] = Factory(dict)
    """Some fields of the state after the event."""
    ok: bool | None = True
    """False if the call was refused. None if it got no answer; it may then happen at any later time, or never."""
    start: float | None = None
    """The earliest time at which the call took effect, in seconds."""
    end: float | None = None
    """The latest such time. Without it the event happened at `start`; such events keep their order at equal times."""
    process: str | None = None

    def __str__(self) -> str:
        args = self.args
        given = [f"{name}={value}" for name, value in args.items()] if isinstance(args, Mapping) else map(str, args)
        text = f"{self.action or 'a step'}({', '.join(given)})" if self.action or args else "a step"
        if not self.ok:
            return f"{text}, {'without an answer' if self.ok is None else 'refused'}"
        return text if self.result is NOT_LOGGED else f"{text} -> {self.result!r}"
