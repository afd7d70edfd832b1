"""The options that every search obeys, and the progress that it reports."""

from __future__ import annotations

import math
import time
from collections.abc import Callable
from typing import Self

from attrs import Factory, evolve

from clusterproof.data_classes import frozen
from clusterproof.system import Bounds

SHARE_AFTER_SEARCH = 0.05
"""The fraction of the time limit by which the analysis after a search may exceed it."""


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


@frozen(kw_only=True)
class SearchOptions:
    """When a search stops, and how it reports its progress."""

    bounds: Bounds = Factory(Bounds)
    until: float = math.inf
    """The deadline that several searches share, by `time.monotonic`."""
    stop_at_first: bool = False
    """Whether to stop at the first counterexample."""
    more_seconds: float = 60.0
    """The time for which the search continues after the first counterexample."""
    progress: Callable[[Progress], None] | None = None
    progress_every_seconds: float = 0.5
    max_in_level: int | None = None
    """The reference engine stops when a level has more states than this, or the next level is expected to."""

    def after(self, seconds: float) -> Self:
        """The options for the next search, after an earlier one has used these seconds."""
        if self.bounds.seconds is None:
            return self
        return evolve(self, bounds=evolve(self.bounds, seconds=max(self.bounds.seconds - seconds, 0.0)))

    @property
    def is_late(self) -> bool:
        """Whether the time is up even for the analysis after a search, such as looking for fair loops."""
        return time.monotonic() > self.until + SHARE_AFTER_SEARCH * (self.bounds.seconds or 0.0)
