"""Why a call is not possible in a state."""

from __future__ import annotations

import linecache
import traceback
from pathlib import Path
from typing import Literal

from clusterproof.data_classes import frozen
from clusterproof.recorder import PoolExhausted

Cause = Literal["require", "component", "budget", "pool", "last", "constraint"]

_LANGUAGE = Path(__file__).parent


@frozen(kw_only=True)
class Refusal:
    """One reason why a call is not possible.

    cause: "require" also stands for a `choose` without options. "budget", "pool" and "constraint" are bounds of the
    check, and say nothing about the real system. place: e.g. "lock.py:23". source: the text of this line.
    """

    cause: Cause
    says: str
    place: str = ""
    source: str = ""

    def __str__(self) -> str:
        return f"{self.place}: {self.source or self.says}" if self.place else self.says


def refusal_of(stop: BaseException) -> Refusal:
    """The refusal for the exception that ended a run of an action."""
    if isinstance(stop, PoolExhausted):
        return Refusal(cause="pool", says=f"{stop.pool} has no free id")
    lines = [(frame.f_code.co_filename, line) for frame, line in traceback.walk_tb(stop.__traceback__)]
    file, line = next((each for each in reversed(lines) if Path(each[0]).parent != _LANGUAGE), lines[-1])
    source = linecache.getline(file, line).strip()
    return Refusal(cause="require", says="a requirement is false", place=f"{Path(file).name}:{line}", source=source)
