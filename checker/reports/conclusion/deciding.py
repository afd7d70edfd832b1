"""The one place that decides whether a run passes, for commands, result files and tests."""

from collections.abc import Iterable
from enum import Enum
from typing import Literal

from clusterproof.checker.reports.conclusion.answers import Answer
from clusterproof.checker.reports.conclusion.gaps import Gap
from clusterproof.checker.reports.conclusion.reason import OF_STRICT, Reason
from clusterproof.data_classes import frozen


class Order(Enum):
    """The released order of a command's exit codes. The first that applies counts."""

    CHECK = (4, 1, 2, 3)
    DRILL = (4, 2, 1, 3)
    """Also that of overlaps."""

    def rank(self, reason: Reason) -> tuple[int, int]:
        """A sort key, the most serious first. A file that was not written hides no other failure."""
        is_last = not reason.exit_code or reason is Reason.NOT_WRITTEN
        return len(self.value) if is_last else self.value.index(reason.exit_code), _POSITIONS[reason]


_POSITIONS = {reason: position for position, reason in enumerate(Reason)}


@frozen
class Conclusion:
    """Whether a run passes, and why."""

    reason: Reason
    order: Order

    @property
    def exit_code(self) -> int:
        """The exit code of the command."""
        return self.reason.exit_code

    @property
    def passes(self) -> bool:
        """Whether the command and its tests pass."""
        return not self.exit_code

    @property
    def word(self) -> str:
        """The first word of the report."""
        if self.passes:
            return "PASSED"
        return "FAILED" if self.grade == "bad" or self.reason in (*OF_STRICT, Reason.NOT_WRITTEN) else "NO ANSWER"

    @property
    def grade(self) -> Literal["good", "waiting", "bad"]:
        """The colour of its page."""
        if self.reason in (Reason.ERROR, Reason.REFUTED, Reason.MISTAKE, Reason.HARMFUL_CHANGE, Reason.REFUSED):
            return "bad"
        return "good" if self.reason in (Reason.PROVED, Reason.NONE_FOUND, Reason.UNCHANGED) else "waiting"

    def with_reason(self, reason: Reason) -> Conclusion:
        """The conclusion after a later stage, or together with that of another search."""
        return conclude((), (), self.order, (self.reason, reason))

    def exit_line(self, *clauses: str) -> str:
        """The last line of the report. clauses: the counts of what its reason does not cover."""
        return "; ".join([f"exit code {self.exit_code}: {self.reason.words}", *filter(None, clauses)])


def conclude(answers: Iterable[Answer], gaps: Iterable[Gap], order: Order, more: Iterable[Reason] = ()) -> Conclusion:
    """The most serious reason of a run. No run passes by default: without any reason, nothing was checked.

    answers: with the accepted and the known ones marked.
    gaps: what the answers leave out of the input. The options have decided which gaps fail.
    more: the reasons that belong to the run as a whole.
    """
    reasons = {
        *filter(None, (each.counts_as for each in answers)),
        *(each.reason for each in gaps if each.fails),
        *more,
    }
    return Conclusion(min(reasons, key=order.rank, default=Reason.NOTHING_CHECKED), order)
