"""Searches of slices: each group of properties on the part of the system that it depends on."""

from __future__ import annotations

from collections.abc import Sequence
from functools import partial

import attrs

from clusterproof.checker.checking.noted import Noted
from clusterproof.checker.checking.selection import OnRefuted, result_for, tell_refuted, with_traces
from clusterproof.checker.engines.choice import Engine
from clusterproof.checker.processes import start_method
from clusterproof.checker.results.result import PropertyResult
from clusterproof.checker.results.stop_reason import INTERRUPTED, StoppedBy, StopReason, stopped_by
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.searching.answers import EngineRun
from clusterproof.checker.searching.machines import RemoteSystem, Share, ShowProgress
from clusterproof.checker.searching.options import Options
from clusterproof.checker.searching.rows import ListedRows, Rows
from clusterproof.checker.searching.side_by_side import SideBySide
from clusterproof.checker.searching.time_left import TimeLeft
from clusterproof.checker.slicing import Limits, OutOfTime, explore_slice
from clusterproof.checker.slicing.plan import Plan, Task
from clusterproof.checker.slicing.portable import PortablePlan
from clusterproof.compiled import Compiled
from clusterproof.data_classes import frozen
from clusterproof.instances import PropertyInstance

Results = dict[PropertyInstance, PropertyResult]


@frozen(kw_only=True)
class SliceResult:
    """The result for a slice, which can be sent to another process.

    results: by the place of the property in the task. again: the places of those that need another search.
    """

    noted: Noted
    results: dict[int, PropertyResult]
    again: Sequence[int]
    refuted: bool
    resumed: bool

    @classmethod
    def undecided(cls, task: Task, reason: StopReason) -> SliceResult:
        """The result if the search did not begin."""
        results = {place: result_for(about, Verdict.UNDETERMINED, reason) for place, about in enumerate(task.abouts)}
        return cls(
            noted=Noted(interrupted=reason is INTERRUPTED), results=results, again=(), refuted=False, resumed=False
        )

    def is_stopped_by(self, what: StoppedBy) -> bool:
        """Whether this ended the search."""
        if what is StoppedBy.USER and self.noted.interrupted:
            return True
        return any(stopped_by(one.cut) is what for one in self.noted.explorations)


def explore_slices(
    plan: Plan,
    engine: Engine,
    options: Options,
    limit: TimeLeft,
    on_refuted: OnRefuted | None,
    *,
    fewer_faults: bool,
    remote: RemoteSystem | None = None,
) -> tuple[Results, Noted]:
    """Search what each group of properties depends on, several groups at a time."""
    results, noted = Results(), Noted()
    while tasks := plan.take():
        # Only a copy of this process knows the slices, and a check is saved in the order of its searches.
        apart = start_method() == "fork" and options.checkpoints is None
        searches = SideBySide[SliceResult](
            search=partial(_explored, plan, tasks, engine, options, limit, fewer_faults=fewer_faults),
            count=len(tasks),
            bounds=options.bounds,
            limit=limit,
            stop_at_first=options.stop_at_first,
            workers=options.workers,
            apart=apart,
            progress=options.progress,
            on_found=lambda found: tell_refuted(found.results.values(), on_refuted),
        )
        if remote is not None:
            portable = PortablePlan.of(plan, tasks, remote.build)
            plain = attrs.evolve(options, progress=None)
            search = partial(_explored_remotely, portable, engine, plain, limit, fewer_faults=fewer_faults)
            searches.run_on(remote.machines, search)
        found = searches.run()
        for number, task in enumerate(tasks):
            if number not in found:
                reason = searches.reason(number)
                results |= {about: result_for(about, Verdict.UNDETERMINED, reason) for about in task.abouts}
                continue
            noted.join(found[number].noted)
            results |= {task.abouts[place]: result for place, result in found[number].results.items()}
            plan.search_by_name([task.abouts[place] for place in found[number].again])
        if searches.interrupted:
            noted.interrupted = True
            left = (about for task in plan.take() for about in task.abouts)
            results |= {about: result_for(about, Verdict.UNDETERMINED, INTERRUPTED) for about in left}
    return results, noted


def _explored_remotely(
    portable: PortablePlan,
    engine: Engine,
    options: Options,
    limit: TimeLeft,
    share: Share,
    progress: ShowProgress,
    *,
    fewer_faults: bool,
) -> SliceResult:
    """Search the slice for one task on another machine."""
    limits = Limits.within(limit.left())
    plan, tasks = portable.opened(limits)
    options = attrs.evolve(options, until=limits.until)
    return _explored(plan, tasks, engine, options, limit, share, progress, fewer_faults=fewer_faults)


def _explored(
    plan: Plan,
    tasks: Sequence[Task],
    engine: Engine,
    options: Options,
    limit: TimeLeft,
    share: Share,
    progress: ShowProgress,
    *,
    fewer_faults: bool,
) -> SliceResult:
    """Search the slice for one task."""
    task = tasks[share.number]
    mergeable = plan.mergeable(task)

    def search(part: Compiled) -> EngineRun:
        left = [seconds for seconds in (share.bounds.seconds, limit.left()) if seconds is not None]
        own = attrs.evolve(
            options,
            bounds=attrs.evolve(share.bounds, seconds=min(left, default=None)),
            workers=share.workers,
            mergeable=mergeable,
            progress=progress,
        )
        run = engine(part, task.abouts, own)
        return run.stopped_by(limit.over()) if stopped_by(run.cut) is StoppedBy.SECONDS else run

    try:
        part, run = explore_slice(plan.slice_for(task), search, _rows_that_matter, _silent)
    except OutOfTime:
        return SliceResult.undecided(task, limit.over())
    except KeyboardInterrupt:  # while the slice was found or verified
        return SliceResult.undecided(task, INTERRUPTED)
    settled = plan.settled(part, run)
    noted = Noted.of(part.compiled, run, cut_away=part.cut_away)
    noted.assumptions += part.assumptions
    places = {about: place for place, about in enumerate(task.abouts)}
    told = {each.about for each in settled}
    return SliceResult(
        noted=noted,
        results={
            places[each.about]: with_traces(part.compiled, each, run.states, fewer_faults=fewer_faults)
            for each in settled
        },
        again=[place for about, place in places.items() if about not in told],
        refuted=any(answer.verdict is Verdict.REFUTED for answer in run.answers),
        resumed=run.resumed,
    )


def _rows_that_matter(run: EngineRun) -> Rows:
    """The states on which a slice must be verified; none if it answered nothing."""
    answered = any(answer.verdict is not Verdict.UNDETERMINED for answer in run.answers)
    return run.rows if answered else ListedRows()


def _silent(run: EngineRun) -> list[PropertyInstance]:
    """The properties that made no claim."""
    return [answer.about for answer in run.answers if answer.verdict is None]
