"""The reasons why a search stops before it has seen all states."""

from enum import Enum
from typing import Self

from clusterproof.runtime.value_limit import TooManyValuesError


class StoppedBy(Enum):
    """The kinds of reasons that stop a search."""

    USER = "Ctrl-C"
    STATES = "the bound on states"
    CALLS = "the bound on calls of functions"
    DEPTH = "the bound on depth"
    SECONDS = "the bound on seconds"
    MEMORY = "the bound on memory, or no memory left"
    VALUES = "the limit on the values of one field"
    REFUTATION = "the first refutation, or the time after it"
    DECISION = "every property is decided"
    ERROR = "an exception of a user's function"
    OTHER = "something else"


class StopReason(str):
    """The reason why a search stopped: text for people, and `by` for code.

    It is a string, so programs can print or compare it like any text of a result.
    """

    __slots__ = ("by",)
    by: StoppedBy

    def __new__(cls, text: str, by: StoppedBy = StoppedBy.OTHER) -> Self:
        """Create a reason from its text and its kind."""
        reason = super().__new__(cls, text)
        reason.by = by
        return reason

    def with_time_limit(self, _limit: StopReason) -> StopReason:
        """The same reason, with this limit if it names a bound on seconds."""
        return self


class BoundReached(StopReason):
    """A reason that names one of the bounds of a search, with its value."""

    __slots__ = ()

    def with_time_limit(self, limit: StopReason) -> StopReason:
        """This limit instead of a bound on seconds."""
        return limit if self.by is StoppedBy.SECONDS else self


class _Share(BoundReached):
    __slots__ = ()

    def with_time_limit(self, limit: StopReason) -> StopReason:
        return share_of(super().with_time_limit(limit))


class _AfterRefutation(StopReason):
    __slots__ = ()


_ENDED_EARLY = "the search ended early, because it had already found a counterexample"


def share_of(limit: StopReason) -> StopReason:
    """A search has used up its part of a time limit, so the check may end well before that limit."""
    if isinstance(limit, _AfterRefutation):  # the user has set no such limit
        return StopReason(_ENDED_EARLY, limit.by)
    return limit if isinstance(limit, _Share) else _Share(f"its share of {limit}", limit.by)


class _NoTimeForLoops(StopReason):
    __slots__ = ()

    def with_time_limit(self, limit: StopReason) -> StopReason:
        """The time after a refutation reaches a search as a bound on seconds, although the user has set none."""
        if limit.by is StoppedBy.REFUTATION:
            return StopReason(_ENDED_EARLY)
        return self


class _Quoting(StopReason):
    __slots__ = ("after", "before", "quoted")
    before: str
    quoted: str
    after: str

    def with_time_limit(self, limit: StopReason) -> StopReason:
        by = limit.by if self.by is StoppedBy.SECONDS else self.by
        return quoting(self.before, with_bound(self.quoted, limit), self.after, by=by)


def quoting(before: str, quoted: str, after: str = "", *, by: StoppedBy = StoppedBy.OTHER) -> StopReason:
    """A reason with words around another one, which it keeps for `with_time_limit`."""
    made = _Quoting(f"{before}{quoted}{after}", by)
    made.before, made.quoted, made.after = before, quoted, after
    return made


def with_bound(reason: str, limit: StopReason) -> str:
    """A reason with this time limit instead of another one."""
    return reason.with_time_limit(limit) if isinstance(reason, StopReason) else reason


INTERRUPTED = StopReason("interrupted", StoppedBy.USER)
FIRST_REFUTATION = StopReason("stopped at the first refutation", StoppedBy.REFUTATION)
ALL_DECIDED = StopReason("every property is decided", StoppedBy.DECISION)
USER_ERROR = StopReason("an error", StoppedBy.ERROR)
NO_TIME = StopReason("no time left", StoppedBy.SECONDS)
NO_TIME_FOR_LOOPS: StopReason = _NoTimeForLoops("the bound on seconds left no time to look for endless runs")


def states_bound(states: int) -> StopReason:
    """The bound on states was reached."""
    return BoundReached(f"the bound of {states} states", StoppedBy.STATES)


def calls_bound(calls: int) -> StopReason:
    """The functions of the specification were called too often for a small system."""
    return BoundReached(f"the bound of {calls} calls", StoppedBy.CALLS)


def depth_bound(depth: int) -> StopReason:
    """The bound on depth was reached."""
    return BoundReached(f"the bound of depth {depth}", StoppedBy.DEPTH)


def seconds_bound(seconds: float) -> StopReason:
    """The bound on seconds was reached."""
    return BoundReached(f"the bound of {seconds:g} seconds", StoppedBy.SECONDS)


def memory_bound(size: str) -> StopReason:
    """The bound on memory was reached."""
    return BoundReached(f"the bound of {size} of memory", StoppedBy.MEMORY)


def values_bound(error: TooManyValuesError) -> StopReason:
    """A field has taken more values than the checker can number. No option raises this limit."""
    return StopReason(str(error), StoppedBy.VALUES)


def more_seconds_over(seconds: float) -> StopReason:
    """The time that a search continues after the first refutation is over."""
    return _AfterRefutation(f"stopped {seconds:g} seconds after the first refutation", StoppedBy.REFUTATION)


def stopped_by(reason: str | None) -> StoppedBy | None:
    """The kind of a reason; None if the search did not stop early."""
    if not reason:
        return None
    return reason.by if isinstance(reason, StopReason) else StoppedBy.OTHER
