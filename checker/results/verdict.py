"""Verdicts, how they are combined, and their exit codes."""

from collections.abc import Iterable
from enum import Enum
from typing import Literal

FailOn = Literal["undetermined", "refuted"]

NOTHING_CHECKED = 2


class Verdict(Enum):
    """The answer for one property."""

    PROVED = "PROVED"
    """The property holds in the printed scope, up to the printed reductions."""
    REFUTED = "REFUTED"
    """The property does not hold. A counterexample replays, or no state meets a `reachable` goal."""
    UNDETERMINED = "UNDETERMINED"
    """The search could not decide, for the given reason."""
    ERROR = "ERROR"
    """The user's code raised an exception or is impure, or the checker is wrong."""

    @property
    def exit_code(self) -> int:
        """The exit code of a run whose most serious verdict is this one."""
        return {Verdict.PROVED: 0, Verdict.REFUTED: 1, Verdict.UNDETERMINED: 3, Verdict.ERROR: 4}[self]


_WORST_FIRST = (Verdict.ERROR, Verdict.REFUTED, Verdict.UNDETERMINED, Verdict.PROVED)


def combined(verdicts: Iterable[Verdict | None]) -> Verdict | None:
    """The most serious verdict, None if nothing was checked.

    verdicts: those of the properties; None stands for a property that was not checked, and is ignored.

    >>> combined([Verdict.PROVED, None, Verdict.UNDETERMINED])
    <Verdict.UNDETERMINED: 'UNDETERMINED'>
    >>> combined([Verdict.UNDETERMINED, Verdict.REFUTED])
    <Verdict.REFUTED: 'REFUTED'>
    >>> combined([None]) is None and combined([]) is None
    True
    """
    given = set(verdicts)
    return next((verdict for verdict in _WORST_FIRST if verdict in given), None)


def exit_code(verdicts: Iterable[Verdict | None], fail_on: FailOn = "undetermined") -> int:
    """The exit code of a run: 0 all proved, 1 refuted, 2 nothing checked, 3 undetermined, 4 error.

    fail_on: "refuted" turns 3 into 0.

    >>> exit_code([Verdict.PROVED, Verdict.PROVED]), exit_code([Verdict.PROVED, Verdict.UNDETERMINED]), exit_code([])
    (0, 3, 2)
    >>> exit_code([Verdict.UNDETERMINED, Verdict.REFUTED]), exit_code([Verdict.REFUTED, Verdict.ERROR])
    (1, 4)
    >>> exit_code([Verdict.UNDETERMINED], fail_on="refuted"), exit_code([None], fail_on="refuted")
    (0, 2)
    """
    worst = combined(verdicts)
    if worst is None:
        return NOTHING_CHECKED
    if worst is Verdict.UNDETERMINED and fail_on == "refuted":
        return 0
    return worst.exit_code
