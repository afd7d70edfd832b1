"""What a line of a log says."""

from __future__ import annotations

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
    """A call, or a look at the state. What is left out may be anything.

    line: its number, for messages and for the order by position. action: "name" or "component.name". args: some of the
    arguments by name, or the first ones in order. after: some fields of the state after it. ok: False if the call was
    refused, None if it got no answer, so that it may happen at any later time, or never. start, end: in seconds; the
    call took effect between them. Without `end` it happened at `start`, and such events keep their order if their
    times are equal.
    """

    line: int
    action: str | None = None
    args: Mapping[str, Any] | Sequence[Any] = Factory(dict)
    result: Any = NOT_LOGGED
    after: Mapping[str, Any] = Factory(dict)
    ok: bool | None = True
    start: float | None = None
    end: float | None = None
    process: str | None = None

    def __str__(self) -> str:
        args = self.args
        given = [f"{name}={value}" for name, value in args.items()] if isinstance(args, Mapping) else map(str, args)
        text = f"{self.action or 'a step'}({', '.join(given)})" if self.action or args else "a step"
        if not self.ok:
            return f"{text}, {'without an answer' if self.ok is None else 'refused'}"
        return text if self.result is NOT_LOGGED else f"{text} -> {self.result!r}"
