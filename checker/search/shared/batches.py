"""Divides a list of searches into batches. The searches of a group share their work if one process runs them."""

import math
from collections.abc import Callable, Iterable, Sequence
from typing import Protocol

import attrs
from attrs import field

from clusterproof.checker import work_clock
from clusterproof.checker.interrupts import deferred_interrupts, immediate_interrupts, was_interrupted
from clusterproof.checker.results.stop_reason import StoppedBy
from clusterproof.checker.search.shared.machines import Share, ShowProgress
from clusterproof.checker.search.shared.memory import collect_garbage
from clusterproof.checker.search.shared.search_options import Progress
from clusterproof.checker.search.shared.time_left import GroupTime, TimeLeft
from clusterproof.data_classes import define, frozen
from clusterproof.groups import grouped
from clusterproof.system import Bounds

MIN_SECONDS = 4.0
"""Among hundreds of searches, an equal share of the time would end before a system is built."""
SAVINGS_PARTS = 20
"""A search may take one of this many parts of what earlier ones have saved, however many still wait."""
BATCH_SECONDS = 5.0
"""After this time a batch returns what it has. So a process that dies loses little, and idle ones can help."""


class SearchResult(Protocol):
    """The result of a search."""

    @property
    def refuted(self) -> bool:
        """Whether it refuted a property."""

    def is_stopped_by(self, what: StoppedBy) -> bool:
        """Whether the search stopped for this reason."""


@frozen(kw_only=True)
class Allowance:
    """The time that a search may take, as its part of each limit. A limit that does not apply is infinite."""

    of_check: float
    of_group: float
    needed: float
    """The time without which the search is not worth beginning."""

    @property
    def seconds(self) -> float:
        """The smaller part, or else what it needs."""
        return max(min(self.of_check, self.of_group), self.needed)


@frozen(kw_only=True)
class BatchResult[Result: SearchResult]:
    """What the first searches of a batch have found. The others have not begun."""

    found: Sequence[tuple[Result, Allowance]]
    seconds: float
    is_interrupted: bool


@frozen(kw_only=True, eq=False)
class Batch:
    """Searches of one group that one process runs in their order, on any machine."""

    numbers: tuple[int, ...]
    needed: tuple[float, ...]
    """For each search, as in `Allowance`."""
    bounds: Bounds
    workers: int
    """The number of threads."""
    limit: TimeLeft
    """The time of the check."""
    waiting: int
    """The number of searches that share this time, with its own."""
    processes: int
    """The number of processes among which these are divided."""
    first_share: float
    """The seconds for each search when the list began."""
    group_seconds: float
    """What is left of its `GroupTime`."""
    group_turns: float
    """The number of searches that have to follow each other in this time."""

    @deferred_interrupts()
    def run[Result: SearchResult](
        self, progress: ShowProgress, search: Callable[[Share, ShowProgress], Result]
    ) -> BatchResult[Result]:
        """Run the searches. A refutation ends the batch, so that the check can show it at once."""
        found: list[tuple[Result, Allowance]] = []
        started, counted = work_clock.now(), _Sum(progress)
        try:
            for place, number in enumerate(self.numbers):
                elapsed = work_clock.now() - started
                allowance = self._allowance(place, elapsed)
                if found and (elapsed > BATCH_SECONDS or allowance.needed >= min(self._left(elapsed))):
                    break
                seconds = allowance.seconds if allowance.seconds < math.inf else None
                share = Share(number=number, bounds=attrs.evolve(self.bounds, seconds=seconds), workers=self.workers)
                with immediate_interrupts():
                    collect_garbage(self.bounds.memory_bytes)
                    result = search(share, counted.for_next_search())
                found.append((result, allowance))
                if result.refuted or result.is_stopped_by(StoppedBy.USER):
                    break
        except KeyboardInterrupt:  # before or after a search, which itself stops between two states
            return BatchResult(found=found, seconds=work_clock.now() - started, is_interrupted=True)
        is_interrupted = was_interrupted() or found[-1][0].is_stopped_by(StoppedBy.USER)
        return BatchResult(found=found, seconds=work_clock.now() - started, is_interrupted=is_interrupted)

    def _allowance(self, place: int, elapsed: float) -> Allowance:
        """It follows from the time that is left when the search begins, because a batch may wait for a core."""
        of_check, of_group = self._left(elapsed)
        return Allowance(
            of_check=self._with_savings(of_check, (self.waiting - place) / self.processes),
            of_group=_part(of_group, self.group_turns - place),
            needed=min(self.needed[place], of_check),
        )

    def _with_savings(self, seconds: float, turns: float) -> float:
        """Most searches are short, so an equal share would stop the few others needlessly. All keep their first one."""
        equal, reserved = _part(seconds, turns), max(turns, 1.0) * self.first_share
        return max(equal, self.first_share + (seconds - reserved) / SAVINGS_PARTS) if seconds > reserved else equal

    def _left(self, elapsed: float) -> tuple[float, float]:
        """The seconds that the check and the group have left."""
        return _seconds_of(self.limit), max(self.group_seconds - elapsed, 0.0)


def _seconds_of(limit: TimeLeft) -> float:
    left = limit.left()
    return math.inf if left is None else left


def _part(seconds: float, turns: float) -> float:
    """The time for the first of some searches that follow each other."""
    return max(seconds / max(turns, 1.0), min(seconds / 2, MIN_SECONDS))


@define(eq=False)
class _Sum:
    """Reports the states of all searches of a batch together."""

    progress: ShowProgress
    _states: int = 0

    def for_next_search(self) -> ShowProgress:
        earlier = self._states

        def note(progress: Progress) -> None:
            self._states = earlier + progress.states
            self.progress(attrs.evolve(progress, states=self._states))

        return note


@define(eq=False, kw_only=True)
class Batches:
    """The searches that wait, as an iterator. It may have further batches after `put_back`, even if it had none."""

    groups: Sequence[GroupTime]
    """The group of each search, by number."""
    needed: Sequence[float]
    """For each search, as in `Allowance`. It is dropped as soon as no more than that is left."""
    bounds: Bounds
    limit: TimeLeft
    processes: int
    threads: int
    late: int = field(init=False, default=0)
    """The number of searches that may be repeated later. Refuted groups leave time for them."""
    _first_share: float = field(init=False, default=math.inf)
    _waiting: dict[GroupTime, list[int]] = field(init=False, factory=dict)

    def begin(self, numbers: Iterable[int]) -> None:
        """Groups that are refuted already come last, because the others have the answers that nobody knows yet."""
        in_order = sorted(numbers, key=lambda number: self.groups[number].left < math.inf)
        self._waiting = grouped((self.groups[number], number) for number in in_order)
        self._first_share = _seconds_of(self.limit) / max(len(in_order) / self.processes, 1.0)

    def put_back(self, numbers: Sequence[int]) -> None:
        """The rest of a batch comes next, and so usually goes to the process that has just become free."""
        if numbers:
            group = self.groups[numbers[0]]
            own = [*numbers, *self._waiting.pop(group, ())]
            self._waiting = {group: own, **self._waiting}

    def drop_after(self, last: int) -> None:
        """Forget the searches with higher numbers."""
        self._keep(lambda number: number <= last)

    def _keep(self, is_wanted: Callable[[int], bool]) -> None:
        self._waiting = grouped((group, n) for group, own in self._waiting.items() for n in own if is_wanted(n))

    def __iter__(self) -> Batches:
        return self

    def __next__(self) -> Batch:
        """A whole group if there is one for each process. Otherwise one search, so that no process stays idle."""
        left = _seconds_of(self.limit)
        self._keep(lambda number: self.needed[number] < min(left, self.groups[number].left))
        if not self._waiting:
            raise StopIteration
        group, own = next(iter(self._waiting.items()))
        waiting = sum(map(len, self._waiting.values())) + (self.late if group.left < math.inf else 0)
        is_whole = len(self._waiting) >= self.processes
        size = len(own) if is_whole else 1
        self._waiting[group] = own[size:]
        return Batch(
            numbers=tuple(own[:size]),
            needed=tuple(self.needed[number] for number in own[:size]),
            bounds=self.bounds,
            workers=self.threads,
            limit=self.limit,
            waiting=waiting,
            processes=self.processes,
            first_share=self._first_share,
            group_seconds=group.left,
            group_turns=len(own) if is_whole else len(own) / self.processes,
        )
