"""Runs the list of searches of a check, for groups and for events alike: here, in other processes, or on Ray."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from functools import partial
from typing import Protocol, Self, TypeVar

import attrs

from clusterproof.checker.results.stop_reason import StoppedBy, StopReason
from clusterproof.checker.running.joined_groups import GroupResult
from clusterproof.checker.running.one_check import OneCheck
from clusterproof.checker.search.shared.machines import Machines, Share, ShowProgress
from clusterproof.checker.search.shared.parallel import ParallelSearches
from clusterproof.checker.search.shared.time_left import TimeLeft
from clusterproof.data_classes import frozen
from clusterproof.system import Bounds

Result_co = TypeVar("Result_co", bound=GroupResult, covariant=True)
Result = TypeVar("Result", bound=GroupResult)


class Search(Protocol[Result_co]):
    """One entry of the list. It builds its system only when it runs, and can be sent to another process."""

    def run(self, check: OneCheck, bounds: Bounds, progress: ShowProgress) -> Result_co:
        """Build the system and search it."""

    def skipped(self, reason: StopReason) -> Result_co:
        """The result if it does not begin."""

    def portable(self) -> Self:
        """The same for another machine, from whose current directory traces must not name files."""


@frozen(kw_only=True)
class Scheduler:
    """The options and the limits that all searches of a check share."""

    check: OneCheck
    bounds: Bounds
    limit: TimeLeft
    progress: ShowProgress
    machines: Machines | None = None

    def run(self, searches: Sequence[Search[Result]], on_found: Callable[[int, Result], object]) -> list[Result]:
        """Give each search a share of the time. Repeat those that ran out of it, if far more is left.

        on_found: gets the number and the result of each search as soon as it ends.
        """
        found: dict[int, Result] = {}
        todo = [*range(len(searches))]
        while todo:
            parallel = self._parallel(searches, todo, on_found)
            results = parallel.run()
            for place, number in enumerate(todo):
                known = results.get(place) or found.get(number)
                found[number] = known or searches[number].skipped(parallel.reason(place))
            if parallel.interrupted or len(results) < len(todo):
                break
            late = [place for place, each in results.items() if self._needs_more_time(each)]
            todo = [todo[n] for n in late if (self.limit.left() or 0) / len(late) > 2 * parallel.seconds_given[n]]
        return [*found.values()]

    def _needs_more_time(self, found: GroupResult) -> bool:
        if self.check.checkpoints is not None:  # a repeated search would find its own checkpoint
            return False
        return found.is_stopped_by(StoppedBy.SECONDS) and (self.check.expects_findings or not found.refuted)

    def _parallel(
        self, searches: Sequence[Search[Result]], numbers: Sequence[int], on_found: Callable[[int, Result], object]
    ) -> ParallelSearches[Result]:
        parallel = ParallelSearches[Result](
            search=partial(_run, searches, numbers, self.check),
            count=len(numbers),
            bounds=self.bounds,
            limit=self.limit,
            stop_at_first=self.check.stop_at_first,
            workers=self.check.workers,
            apart=self.check.checkpoints is None,
            progress=self.progress,
            on_found=lambda place, found: on_found(numbers[place], found),
        )
        if self.machines is not None:
            parallel.run_on(self.machines, partial(_run, [each.portable() for each in searches], numbers, self.check))
        return parallel


def _run(
    searches: Sequence[Search[Result]], numbers: Sequence[int], check: OneCheck, share: Share, progress: ShowProgress
) -> Result:
    number = numbers[share.number]
    kept = check.checkpoints and check.checkpoints.of_part(number + 1)
    return searches[number].run(attrs.evolve(check, checkpoints=kept, workers=share.workers), share.bounds, progress)
