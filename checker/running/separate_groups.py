"""Checks independent groups of objects separately, several at a time."""

from __future__ import annotations

import time
from collections.abc import Sequence
from functools import partial

import attrs

from clusterproof.checker.check.complete import with_audit
from clusterproof.checker.check.selection import report_refuted
from clusterproof.checker.inputs.targets.subject import Group, Preparation, Subject
from clusterproof.checker.reports.progress import ProgressLine
from clusterproof.checker.reports.shared_traces import with_origin, with_relative_paths
from clusterproof.checker.results.result import CheckResult
from clusterproof.checker.running.all_groups import with_groups_together
from clusterproof.checker.running.joined_groups import GroupResult, joined_groups, stopped
from clusterproof.checker.running.one_check import OneCheck, with_time_left
from clusterproof.checker.search.shared.machines import Machines, Share, ShowProgress
from clusterproof.checker.search.shared.parallel import ParallelSearches
from clusterproof.checker.search.shared.stopping import deferred_interrupts
from clusterproof.checker.search.shared.time_left import TimeLeft


def check_groups(
    subject: Subject, check: OneCheck, progress: ProgressLine, machines: Machines | None = None
) -> tuple[CheckResult, Subject]:
    """The combined result for the groups of a subject, and the subject with what is known about its initial states.

    The groups are audited together, unless other parts of the check have some of them.
    """
    check = attrs.evolve(check, audit=bool(subject.elsewhere))
    bounds = subject.system.bounds
    limit = TimeLeft(bounds.seconds, subject.request.more_seconds)
    groups = ParallelSearches[GroupResult](
        search=partial(_checked, subject.groups, check),
        count=len(subject.groups),
        bounds=bounds,
        limit=limit,
        stop_at_first=check.stop_at_first,
        workers=check.workers,
        apart=check.checkpoints is None,  # a repeated group would find its own checkpoint
        progress=progress.search,
        on_found=lambda found: report_refuted(found.result.properties, progress.on_refuted),
    )
    if machines is not None:  # they have other current directories, from which traces must not name files
        portable = [attrs.evolve(group, request=with_relative_paths(group.request)) for group in subject.groups]
        groups.run_on(machines, partial(_checked, portable, check))
    found = groups.run()
    for number in set(range(len(subject.groups))) - found.keys():
        none = Share(number=number, bounds=attrs.evolve(bounds, seconds=0.0), workers=1)
        left_out = _checked(subject.groups, OneCheck(), none, lambda _: None)
        found[number] = stopped(left_out, groups.reason(number))
    results = [found[number] for number in sorted(found)]
    result, subject = joined_groups(results, subject)
    result = with_groups_together(result, results, subject, check, attrs.evolve(bounds, seconds=limit.left()), progress)
    result = attrs.evolve(result, seconds=time.monotonic() - limit.started)
    if not check.audit:
        result = with_audit(result, subject.system, attrs.evolve(bounds, seconds=limit.left()))
    return with_origin(result, subject.request, subject), subject


def _checked(groups: Sequence[Group], check: OneCheck, share: Share, progress: ShowProgress) -> GroupResult:
    """Prepare a group and check it."""
    group, preparation = groups[share.number], Preparation(bounds=share.bounds)
    with deferred_interrupts() as preparation.interrupted:
        prepared = group.prepare(preparation)
    subject = attrs.evolve(with_time_left(prepared, share.bounds, preparation), request=group.request, named=())
    kept = check.checkpoints and check.checkpoints.of_part(share.number + 1)
    check = attrs.evolve(check, checkpoints=kept, workers=share.workers)
    return GroupResult.of(subject, check.result(subject, progress))
