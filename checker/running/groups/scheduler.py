"""Runs the list of searches of a check, here, in other processes, or on Ray."""

from collections.abc import Callable, Mapping, Sequence
from functools import partial
from typing import Protocol, Self

import attrs

from clusterproof.checker import work_clock
from clusterproof.checker.results.stop_reason import FIRST_REFUTATION, StoppedBy, StopReason
from clusterproof.checker.running.groups.joined_groups import GroupResult
from clusterproof.checker.search.shared.batches import Allowance
from clusterproof.checker.search.shared.machines import Machines, Share, ShowProgress
from clusterproof.checker.search.shared.options import Options
from clusterproof.checker.search.shared.parallel import ParallelSearches
from clusterproof.checker.search.shared.search_options import LongSearch, Progress
from clusterproof.checker.search.shared.time_left import GroupTime, TimeLeft
from clusterproof.data_classes import frozen
from clusterproof.system import Bounds

LONG_SECONDS = 10.0
"""After this time, the progress of a search calls it long. No result depends on that."""


class Search[Result: GroupResult](Protocol):
    """One entry of the list. It builds its system only when it runs, and can be sent to another process."""

    def run(self, check: Options, bounds: Bounds, progress: ShowProgress) -> Result:
        """Build the system and search it."""

    def skipped(self, reason: StopReason) -> Result:
        """The result if it does not begin."""

    def portable(self) -> Self:
        """The same for another machine, from whose current directory traces must not name files."""


@frozen(kw_only=True)
class Scheduler:
    """The options and the limits that all searches of a check share."""

    check: Options
    bounds: Bounds
    limit: TimeLeft
    progress: ShowProgress
    machines: Machines | None = None

    def run[Result: GroupResult](
        self,
        searches: Sequence[Search[Result]],
        on_found: Callable[[int, Result], object] = lambda *_: None,
        groups: Sequence[GroupTime] | None = None,
    ) -> list[Result]:
        """Give each search a share of the time. Repeat those that ran out of it, as long as twice as much is left.

        on_found: gets the number and the result of each search as soon as it ends.
        groups: the time of each search's group. Without it, a refutation shortens no other search.
        """
        groups = groups or [GroupTime() for _ in searches]
        found: dict[int, Result] = {}
        todo = dict.fromkeys(range(len(searches)), 0.0)  # with the seconds that each one needs
        while todo:
            parallel = self._parallel(searches, groups, todo, on_found)
            results, late = parallel.run(), dict[int, float]()
            for place, number in enumerate(todo):
                if place in results:
                    allowance = parallel.allowances[place]
                    found[number] = _with_limit_of_group(results[place], allowance, groups[number])
                    if self._needs_more_time(results[place]):
                        late[number] = 2 * allowance.seconds
                elif number not in found:
                    found[number] = searches[number].skipped(parallel.reason(place))
            if parallel.interrupted or parallel.reason(len(todo) - 1) is FIRST_REFUTATION:
                break
            todo = late
        return [*found.values()]

    def quiet(self) -> Self:
        """The scheduler for searches whose counterexamples are no findings, and so end nothing."""
        return attrs.evolve(self, check=self.check.expecting_findings())

    def _needs_more_time(self, found: GroupResult) -> bool:
        return found.is_stopped_by(StoppedBy.SECONDS) and (self.check.expects_findings or not found.refuted)

    def _parallel[Result: GroupResult](
        self,
        searches: Sequence[Search[Result]],
        groups: Sequence[GroupTime],
        needed: Mapping[int, float],
        on_found: Callable[[int, Result], object],
    ) -> ParallelSearches[Result]:
        numbers = [*needed]

        def note(place: int, found: Result) -> None:
            self.limit.note(refuted=found.refuted, resumed=False)
            on_found(numbers[place], found)

        parallel = ParallelSearches[Result](
            search=partial(_run, searches, numbers, self.check),
            groups=[groups[number] for number in numbers],
            needed=[*needed.values()],
            bounds=self.bounds,
            limit=self.limit,
            options=self.check,
            progress=self.progress,
            on_found=note,
        )
        if self.machines is not None:
            parallel.run_on(self.machines, partial(_run, [each.portable() for each in searches], numbers, self.check))
        return parallel


def _with_limit_of_group[Result: GroupResult](found: Result, allowance: Allowance, group: GroupTime) -> Result:
    """A search knows only its bound on seconds. The check names its own limit later, where no other is named."""
    return found.with_time_limit(group.share_over()) if allowance.of_group < allowance.of_check else found


def _run[Result: GroupResult](
    searches: Sequence[Search[Result]], numbers: Sequence[int], check: Options, share: Share, progress: ShowProgress
) -> Result:
    number, started = numbers[share.number], work_clock.now()

    def show(now: Progress) -> None:
        is_long = work_clock.now() - started >= LONG_SECONDS
        progress(attrs.evolve(now, long_searches=(LongSearch(number, now.obstacle),) if is_long else ()))

    return searches[number].run(attrs.evolve(check, workers=share.workers), share.bounds, show)
