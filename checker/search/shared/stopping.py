"""Stops a search early: at a limit on time or memory, or after an interruption."""

from collections.abc import Iterator
from contextlib import contextmanager

from attrs import Factory

from clusterproof.checker import work_clock
from clusterproof.checker.results.stop_reason import (
    INTERRUPTED,
    StopReason,
    memory_bound,
    more_seconds_over,
    seconds_bound,
    values_bound,
)
from clusterproof.checker.search.shared.memory import free_bytes, no_memory, resident_bytes, size_text
from clusterproof.checker.search.shared.search_options import Progress, SearchOptions
from clusterproof.data_classes import define
from clusterproof.deadlines import Overdue, deadline
from clusterproof.runtime.value_limit import TooManyValuesError, value_limit

MEMORY_EVERY_SECONDS = 0.05
"""The time between two measurements of the memory."""

LARGE_BYTES = 64 << 20
"""The memory that a search leaves free for its answers. Larger allocations are checked against the free memory."""

SPARE_SHARE = 0.2
"""Without a bound on memory, a search leaves this share of what the process could have when the search began."""


class Cut(Exception):
    """Stops a search early.

    by_chance: the reason is not deterministic, so a repeated search may stop at another state.
    """

    def __init__(self, why: StopReason, *, by_chance: bool = False) -> None:
        super().__init__(why)
        self.why = why
        self.by_chance = by_chance


@define(eq=False)
class Watchdog:
    """Stops a search at its limits, and reports its progress."""

    options: SearchOptions
    interrupted: list[bool]
    """Not empty after Ctrl-C: see `deferred_interrupts`."""
    started: float = Factory(work_clock.now)
    refuted_at: float | None = None
    """The time of the first counterexample, of this search or of another one."""
    _reported: tuple[float, int] = (0.0, 0)
    """The time and the number of states of the last progress report."""
    _memory_due: float = 0.0
    _spare_bytes: int = 0

    def __attrs_post_init__(self) -> None:
        self._reported = (self.started, 0)

    def poll(self, *, states: int = 0, frontier: int = 0, depth: int = 0, refuted: bool = False) -> None:
        """Report the progress from time to time. Raises Cut at a limit on time or memory, or after an interruption."""
        self.check_deadline()
        now = work_clock.now()
        if now >= self._memory_due:
            self.reserve(0)
            self._memory_due = now + MEMORY_EVERY_SECONDS
        if self.refuted_at is None:
            self.refuted_at = now if refuted else None
        elif now - self.refuted_at >= self.options.more_seconds:
            raise Cut(more_seconds_over(self.options.more_seconds), by_chance=True)
        self.report(states=states, frontier=frontier, depth=depth)

    def report(self, *, states: int, frontier: int = 0, depth: int) -> None:
        """Report the progress, if that is due."""
        now, (before, known) = work_clock.now(), self._reported
        if self.options.progress is not None and now - before >= self.options.progress_every_seconds:
            self._reported = now, states
            rate = (states - known) / (now - before) if now > before else 0.0
            self.options.progress(
                Progress(states=states, rate=rate, frontier=frontier, depth=depth, elapsed_seconds=now - self.started)
            )

    def check_deadline(self) -> None:
        """Raise Cut at the time limit, or after an interruption. It is cheap enough for every call of a function."""
        if self.interrupted:
            raise Cut(INTERRUPTED, by_chance=True)
        bound = self.options.bounds.seconds
        if bound is not None and work_clock.now() >= min(self.started + bound, self.options.until):
            raise Cut(seconds_bound(bound), by_chance=True)

    @contextmanager
    def stopping_functions(self) -> Iterator[None]:
        """Let the functions of a system ask whether time is up. Raise Cut if one stops, or has too many values."""

        def is_overdue() -> bool:
            try:
                self.check_deadline()
            except Cut:
                return True
            return False

        try:
            with deadline(is_overdue), value_limit():
                yield
        except TooManyValuesError as error:
            raise Cut(values_bound(error), by_chance=True) from None
        except Overdue:
            self.check_deadline()
            raise

    def reserve(self, more_bytes: int) -> None:
        """Announce an allocation. Raises Cut if the process would exceed its limit, or be killed by the system."""
        bound = self.options.bounds.memory_bytes
        if bound is not None and resident_bytes() + more_bytes > bound:
            raise Cut(memory_bound(size_text(bound)), by_chance=True)
        if 0 < more_bytes <= LARGE_BYTES:
            return
        free = free_bytes()
        if bound is None and not self._spare_bytes:
            self._spare_bytes = int(SPARE_SHARE * (free + resident_bytes()))
        if more_bytes + max(LARGE_BYTES, self._spare_bytes) > free:
            raise Cut(no_memory(), by_chance=True)
