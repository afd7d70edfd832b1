"""What `clusterproof prove` does in one environment: build the system, apply the change, search, and try fixes."""

from __future__ import annotations

import argparse
from collections.abc import Sequence
from contextlib import closing
from typing import TYPE_CHECKING

import attrs

from clusterproof.checker.answering.checking import check_subject
from clusterproof.checker.answering.choice import procedure_for
from clusterproof.checker.answering.drill_names import drill_names
from clusterproof.checker.answering.preparing import completed_for_command, prepare_subject
from clusterproof.checker.answering.resolving import resolve
from clusterproof.checker.cli.each_environment import NoRowError, Turn
from clusterproof.checker.cli.ray_option import machines_at, ray_address_of
from clusterproof.checker.interrupts import immediate_interrupts
from clusterproof.checker.reports.check_report import check_report
from clusterproof.checker.reports.conclusion.breakage import Breakage
from clusterproof.checker.reports.conclusion.expected import ExpectedFindings, expected_findings
from clusterproof.checker.reports.files.destinations import check_destinations
from clusterproof.checker.reports.report_files import Report
from clusterproof.checker.reports.repository import is_under_git
from clusterproof.checker.reports.terminal.progress import ProgressLine
from clusterproof.checker.request.errors import UsageError
from clusterproof.checker.request.object_names import objects_called
from clusterproof.checker.request.request import Request, is_number
from clusterproof.checker.request.subject import Part, Subject
from clusterproof.checker.request.targets import is_cluster
from clusterproof.checker.results.cell import EventCell
from clusterproof.checker.results.result import CheckResult
from clusterproof.checker.results.verdict import FailOn
from clusterproof.checker.search.shared.options import Options
from clusterproof.data_classes import define, frozen

if TYPE_CHECKING:
    from clusterproof.checker.cli.earlier_version import Comparison
    from clusterproof.checker.k8s.recovery.change import EarlierVersion

NEEDS_A_CLUSTER = "--workload selects a workload of a cluster, and this is a specification; leave it out"
NO_CHECKPOINTS = "a cluster has no checkpoints; leave out --checkpoint and --resume, and divide it with --part 1/4"
FROM_HEAD = "To check only what your uncommitted changes affect, add --from HEAD."


@frozen
class _Prepared:
    """All that is known before the search."""

    subject: Subject
    expected: ExpectedFindings
    rows: Sequence[str]
    """The names of `--workload` that it has."""
    earlier: EarlierVersion | None = None
    unchanged: Sequence[EventCell] = ()
    breakage: Breakage | None = None


@define(kw_only=True)
class Prover:
    """Checks the environments of one command."""

    check: Options
    comparison: Comparison | None = None
    found_rows: set[str] = attrs.Factory(set)
    """The names of `--workload` that some environment has had."""
    _tips: list[str] = attrs.Factory(lambda: [FROM_HEAD])

    def report(self, turn: Turn) -> Report:
        """The report on an environment. Raises UsageError, and KeyboardInterrupt before the search."""
        options, outputs, check = turn.call.options, turn.call.outputs, self.check
        with closing(ProgressLine(started=turn.call.began)) as progress:
            with immediate_interrupts():
                request = completed_for_command(turn.expanded, turn.call.inputs.target)
                if turn.environment:  # it has further inputs, and folders of its own
                    check_destinations(outputs, request)
                if is_cluster(request) and check.checkpoints:
                    raise UsageError(NO_CHECKPOINTS)
                if self.comparison is None and request.events and any(map(is_under_git, request.manifests)):
                    progress.tips = self._tips
                address = ray_address_of(options, is_cluster=is_cluster(request))
                prepared = self._prepared(turn, request, progress)
            result, expected = _searched(prepared, check, options, address, progress)
        subject = prepared.subject
        fail_on: FailOn = "refuted" if subject.request.allow_undetermined else "undetermined"
        rows, breakage = prepared.rows, prepared.breakage
        return check_report(result, subject, outputs, fail_on, expected, resolve, rows=rows, breakage=breakage)

    def _prepared(self, turn: Turn, request: Request, progress: ProgressLine) -> _Prepared:
        options, comparison = turn.call.options, self.comparison
        if comparison is None:
            selects_later = bool(options.workload)
            whole = prepare_subject(turn.asked, request, progress, shows_capacity=True, selects_later=selects_later)
            expected = expected_findings(whole, turn.call.outputs, drill_names)
            return _Prepared(subject=self._selected(whole, turn), expected=expected, rows=_named_rows(turn, whole))
        name = turn.environment or comparison.first
        earlier = comparison.earlier(name, request, progress)
        request, had_workloads = earlier.request_for_new(request), earlier.subject is not None
        whole = prepare_subject(turn.asked, request, progress, had_workloads=had_workloads, shows_capacity=True)
        earlier, whole = earlier.compared_with(whole)
        expected = expected_findings(whole, turn.call.outputs, drill_names)
        selected = self._selected(whole, turn)
        subject, unchanged = earlier.changed_part(selected, whole, expected.accepted)
        breakage = comparison.breakage(name, progress, _rows_of(selected) if options.workload else None)
        mistakes = subject.mistakes and tuple(each for each in subject.mistakes if not breakage.explains(each))
        subject = attrs.evolve(subject, mistakes=mistakes)
        return _Prepared(subject, expected, _named_rows(turn, whole), earlier, unchanged, breakage)

    def _selected(self, subject: Subject, turn: Turn) -> Subject:
        """The subject with the searches that --workload and --part leave."""
        names, part = turn.call.options.workload, part_of(turn.call.options)
        if names and not subject.is_cluster:
            raise UsageError(NEEDS_A_CLUSTER)
        if names:
            from clusterproof.checker.k8s.recovery.selection import with_only_workloads  # loads the model

            own = _named_rows(turn, subject)
            self.found_rows.update(own)
            try:
                subject = with_only_workloads(subject, own or names)
            except UsageError as error:
                is_elsewhere = not (own or (subject.inputs and subject.inputs.errors))
                raise NoRowError(str(error)) if is_elsewhere else error from None
        return subject if part is None else procedure_for(subject.request).with_only_part(subject, part)


def _named_rows(turn: Turn, subject: Subject) -> Sequence[str]:
    """The names of `--workload` that are meant for an environment. Another one may have the others."""
    names = turn.call.options.workload
    return [each for each in names if not turn.environment or objects_called(each, _rows_of(subject))]


def _rows_of(subject: Subject) -> set[str]:
    """The workloads in the table of a subject with events."""
    from clusterproof.checker.k8s.recovery.cells import cells_of  # loads the model
    from clusterproof.checker.k8s.recovery.plan import EventPlan
    from clusterproof.models.kubernetes.setup.workloads import full_name, workloads_of

    plan = EventPlan.of(subject)
    if plan.unplanned:  # the time is over, so the report says that all of them lack an answer
        return {full_name(each) for each in workloads_of(subject.applied[0])}
    return {row for row, _ in cells_of(plan)}


def _searched(
    prepared: _Prepared, check: Options, options: argparse.Namespace, address: str | None, progress: ProgressLine
) -> tuple[CheckResult, ExpectedFindings]:
    """The result with its fixes, and all findings that fail no run."""
    subject, expected, earlier = prepared.subject, prepared.expected, prepared.earlier
    check = attrs.evolve(check, expects_findings=bool(expected.accepted or expected.earlier or earlier))
    if check.expects_findings:  # the first may be an expected one, which must not hide a new one
        check = attrs.evolve(check, stop_at_first=False)
    elif not options.baseline:  # even the result beside an empty baseline may become the next one
        check = attrs.evolve(check, ends_when_refuted=True)
    progress.shows_findings = not check.expects_findings
    with machines_at(None if subject.is_idle else address, progress.say) as machines:
        result = check_subject(subject, progress, check, machines)
    if earlier is not None:
        known, uncompared = earlier.findings(result, check, progress)
        expected = attrs.evolve(expected, since=earlier.name, earlier=known, uncompared=uncompared)
        expected = attrs.evolve(expected, errors=earlier.same_errors(subject), mistakes=earlier.mistakes)
    if check.try_fixes != "off" and subject.is_cluster and result.traces:
        from clusterproof.checker.answering.check_trials import Trials  # these load the catalogue of fixes
        from clusterproof.checker.running.trials.fix_trials import with_trials

        old = earlier.subject if earlier else None
        trials = Trials(first=result, subject=subject, check=check, progress=progress, earlier=old)
        result = with_trials(trials, expected)
    return attrs.evolve(result, cells=(*result.cells, *prepared.unchanged)), expected


def part_of(options: argparse.Namespace) -> Part | None:
    """The value of --part. Raises UsageError."""
    if (text := options.part) is None:
        return None
    number, _, count = text.partition("/")
    if not (is_number(number) and is_number(count) and int(count)):
        raise UsageError(f"--part {text}: {text!r} is not a part; write 2/4 for the second of four, for example")
    if not 0 < int(number) <= int(count):
        raise UsageError(f"--part {text}: there is no such part; write 1/{int(count)} to {int(count)}/{int(count)}")
    return Part(number=int(number), count=int(count))
