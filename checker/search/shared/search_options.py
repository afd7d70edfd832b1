"""The options that every search obeys, and the progress that it reports."""

import math
from collections.abc import Callable
from typing import Any, Self

from attrs import Factory, evolve

from clusterproof.checker import work_clock
from clusterproof.data_classes import frozen
from clusterproof.system import Bounds

SHARE_AFTER_SEARCH = 0.05
"""The fraction of the time limit by which the analysis after a search may exceed it."""


@frozen
class LongSearch:
    """An entry in a list of searches that has been running for long."""

    number: int
    obstacle: str
    """As in `Progress`."""


@frozen(kw_only=True)
class Progress:
    """The progress of a search."""

    states: int
    rate: float
    """New states per second."""
    frontier: int
    """The number of states that are found but not expanded."""
    depth: int
    elapsed_seconds: float
    obstacle: str = ""
    """Why the engine `termination` has left this search to the general engines; empty if it has not."""
    long_searches: tuple[LongSearch, ...] = ()
    """In a list of searches, those that have been running for long."""

    @property
    def is_breadth_first(self) -> bool:
        """Whether a general engine is searching. The search for the ends of runs has no frontier."""
        return self.frontier > 0


@frozen(kw_only=True)
class SearchOptions:
    """When a search stops, and how it reports its progress."""

    bounds: Bounds = Factory(Bounds)
    until: float = math.inf
    """The deadline that several searches share, by `work_clock.now`."""
    stop_at_first: bool = False
    """Whether to stop at the first counterexample."""
    ends_when_refuted: bool = False
    """Whether a large search may stop once it has one counterexample for each property name and object."""
    only_suspects: bool = False
    """Whether the system is a reduced one, whose violations count only after a replay in the whole system."""
    more_seconds: float = 60.0
    """The time for which the search continues after the first counterexample."""
    progress: Callable[[Progress], None] | None = None
    progress_every_seconds: float = 0.5
    max_in_level: int | None = None
    """The reference engine stops when a level has more states than this, or the next level is expected to."""

    @classmethod
    def after_check(cls, bounds: Bounds, check_seconds: float = 0.0) -> Self:
        """The options for testing the verdicts of a check, from now on. It gets some time even if none is left."""
        if bounds.seconds is None:
            return cls(bounds=bounds)
        seconds = max(bounds.seconds, SHARE_AFTER_SEARCH * check_seconds)
        return cls(bounds=evolve(bounds, seconds=seconds), until=work_clock.now() + seconds)

    def bounded(self, **bounds: Any) -> Self:
        """The same options with some other bounds."""
        return evolve(self, bounds=evolve(self.bounds, **bounds))

    def with_at_most(self, states: int) -> Self:
        """The same options with this bound on states, unless theirs is lower."""
        return self.bounded(states=min(self.bounds.states or states, states))

    def after(self, seconds: float) -> Self:
        """The options for the next search, after an earlier one has used these seconds."""
        return self if self.bounds.seconds is None else self.bounded(seconds=max(self.bounds.seconds - seconds, 0.0))

    @property
    def is_late(self) -> bool:
        """Whether the time is up even for the analysis after a search, such as looking for fair loops."""
        return work_clock.now() > self.until + SHARE_AFTER_SEARCH * (self.bounds.seconds or 0.0)
