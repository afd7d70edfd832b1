"""The reasons why a search stops before it has seen all states."""

from enum import Enum

import attrs

from clusterproof.data_classes import frozen
from clusterproof.notices import Notice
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


@frozen(kw_only=True)
class StopReason(Notice):
    """The reason why a search stopped: a text for people, and `by` for code."""

    by: StoppedBy = attrs.field(default=StoppedBy.OTHER, eq=False)
    is_bound: bool = attrs.field(default=False, eq=False)
    """Whether the text only names a bound, so that it can follow "stopped at"."""
    is_share: bool = attrs.field(default=False, eq=False)
    """Whether the search had only a part of that bound."""
    quoted: StopReason | None = attrs.field(default=None, eq=False)
    """The reason that the text contains."""

    def with_time_limit(self, limit: StopReason) -> StopReason:
        """The same reason, with this limit if it names a bound on seconds."""
        if self.quoted:
            quoted = self.quoted.with_time_limit(limit)
            by = limit.by if self.by is StoppedBy.SECONDS else self.by
            return attrs.evolve(self, text=self.text.replace(self.quoted.text, quoted.text), by=by, quoted=quoted)
        if self == NO_TIME_FOR_LOOPS and limit.by is StoppedBy.REFUTATION:  # the user has set no bound on seconds
            return StopReason(_ENDED_EARLY)
        if self.is_bound and self.by is StoppedBy.SECONDS:
            return share_of(limit) if self.is_share else limit
        return self


_ENDED_EARLY = "the search ended early, because it had already found a counterexample"

INTERRUPTED = StopReason("interrupted", by=StoppedBy.USER)
FIRST_REFUTATION = StopReason("stopped at the first refutation", by=StoppedBy.REFUTATION)
ALL_DECIDED = StopReason("every property is decided", by=StoppedBy.DECISION)
USER_ERROR = StopReason("an error", by=StoppedBy.ERROR)
NO_TIME = StopReason("no time left", by=StoppedBy.SECONDS)
NO_TIME_FOR_LOOPS = StopReason("the bound on seconds left no time to look for endless runs")


def share_of(limit: StopReason) -> StopReason:
    """A search has used up its part of a time limit, so the check may end well before that limit."""
    if not limit.is_bound:  # the time after a refutation, which the user has not set
        return StopReason(_ENDED_EARLY, by=limit.by)
    return limit if limit.is_share else attrs.evolve(limit, text=f"its share of {limit}", is_share=True)


def as_stop_reason(why: str | Notice) -> StopReason:
    """The same text as the reason why a search has not seen all states, although no bound has stopped that search."""
    return StopReason(str(why), quoted=why if isinstance(why, StopReason) else None)


def with_bound(reason: Notice, limit: StopReason) -> Notice:
    """A reason with this time limit instead of another one."""
    return reason.with_time_limit(limit) if isinstance(reason, StopReason) else reason


def states_bound(states: int) -> StopReason:
    """The bound on states was reached."""
    return StopReason(f"the bound of {states} states", by=StoppedBy.STATES, is_bound=True)


def calls_bound(calls: int) -> StopReason:
    """The functions of the specification were called too often for a small system."""
    return StopReason(f"the bound of {calls} calls", by=StoppedBy.CALLS, is_bound=True)


def depth_bound(depth: int) -> StopReason:
    """The bound on depth was reached."""
    return StopReason(f"the bound of depth {depth}", by=StoppedBy.DEPTH, is_bound=True)


def seconds_bound(seconds: float) -> StopReason:
    """The bound on seconds was reached."""
    return StopReason(f"the bound of {seconds:g} seconds", by=StoppedBy.SECONDS, is_bound=True)


def memory_bound(size: str) -> StopReason:
    """The bound on memory was reached."""
    return StopReason(f"the bound of {size} of memory", by=StoppedBy.MEMORY, is_bound=True)


def values_bound(error: TooManyValuesError) -> StopReason:
    """A field has taken more values than the checker can number. No option raises this limit."""
    return StopReason(str(error), by=StoppedBy.VALUES)


def more_seconds_over(seconds: float) -> StopReason:
    """The time that a search continues after the first refutation is over."""
    return StopReason(f"stopped {seconds:g} seconds after the first refutation", by=StoppedBy.REFUTATION)


def stopped_by(reason: Notice | None) -> StoppedBy | None:
    """The kind of a reason; None if the search did not stop early."""
    if not reason:
        return None
    return reason.by if isinstance(reason, StopReason) else StoppedBy.OTHER


def names_a_bound(reason: Notice | None) -> bool:
    """Whether the reason can follow "stopped at"."""
    return isinstance(reason, StopReason) and reason.is_bound
