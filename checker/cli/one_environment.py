"""The job of `clusterproof prove` in one environment: its selection, the change of `--from`, and its report."""

import argparse
from collections.abc import Sequence
from typing import TYPE_CHECKING

import attrs

from clusterproof.checker.answering.checking import prove
from clusterproof.checker.answering.drill_names import drill_names
from clusterproof.checker.answering.job import Job, Planned
from clusterproof.checker.answering.preparing import completed_for_command, prepare_subject
from clusterproof.checker.answering.resolving import resolve
from clusterproof.checker.cli.each_environment import NoRowError, Turn
from clusterproof.checker.cli.ray_option import machines_at, ray_address_of
from clusterproof.checker.reports.check_report import check_report
from clusterproof.checker.reports.conclusion.breakage import Breakage
from clusterproof.checker.reports.conclusion.expected import expected_findings
from clusterproof.checker.reports.files.destinations import check_destinations
from clusterproof.checker.reports.report_files import Report
from clusterproof.checker.reports.repository import is_under_git
from clusterproof.checker.reports.terminal.progress import ProgressLine
from clusterproof.checker.request.division import divided
from clusterproof.checker.request.errors import UsageError
from clusterproof.checker.request.object_names import objects_called
from clusterproof.checker.request.request import Request, is_number
from clusterproof.checker.request.subject import Part, Subject
from clusterproof.checker.request.targets import has_events, is_cluster
from clusterproof.checker.results.cell import EventCell
from clusterproof.checker.results.result import CheckResult
from clusterproof.checker.search.shared.options import Options
from clusterproof.data_classes import define

if TYPE_CHECKING:
    from clusterproof.checker.cli.earlier_version import Comparison

NEEDS_A_CLUSTER = "--workload selects a workload of a cluster, and this is a specification; leave it out"
NO_CHECKPOINTS = "a cluster has no checkpoints; leave out --checkpoint and --resume, and divide it with --part 1/4"
FROM_HEAD = "To check only what your uncommitted changes affect, add --from HEAD."


@define(kw_only=True)
class Prover:
    """Checks the environments of one command."""

    check: Options
    comparison: Comparison | None = None
    found_rows: set[str] = attrs.Factory(set)
    """The names of `--workload` that some environment has had."""
    tips: list[str] = attrs.Factory(lambda: [FROM_HEAD])

    def report(self, turn: Turn) -> Report:
        """The report on an environment. Raises UsageError, and KeyboardInterrupt before the search."""
        progress = ProgressLine(started=turn.call.began)
        return prove(_CommandJob(self, turn, progress), self.check, progress)


@define
class _CommandJob(Job[Report]):
    prover: Prover
    turn: Turn
    progress: ProgressLine
    address: str | None = None
    """That of `--ray`."""
    rows: Sequence[str] = ()
    """The names of `--workload` that the environment has."""
    unchanged: Sequence[EventCell] = ()
    breakage: Breakage | None = None

    def read(self) -> Request:
        call = self.turn.call
        request = completed_for_command(self.turn.expanded, call.inputs.target)
        if self.turn.environment:  # it has further inputs, and folders of its own
            check_destinations(call.outputs, request)
        if is_cluster(request) and self.prover.check.checkpoints:
            raise UsageError(NO_CHECKPOINTS)
        if self.prover.comparison is None and request.events and any(map(is_under_git, request.manifests)):
            self.progress.tips = self.prover.tips
        self.address = ray_address_of(call.options, is_cluster=is_cluster(request))
        return request

    def plan(self, request: Request) -> Planned:
        call, asked, progress = self.turn.call, self.turn.asked, self.progress
        if self.prover.comparison is None:
            selects_later = bool(call.options.workload)
            whole = prepare_subject(asked, request, progress, shows_capacity=True, selects_later=selects_later)
            expected = expected_findings(whole, call.outputs, drill_names)
            planned = Planned(subject=self._selected(whole), expected=expected)
        else:
            planned = self._plan_of_change(self.prover.comparison, request)
        progress.shows_findings = not planned.expects_findings
        address = None if planned.subject.is_idle else self.address
        return attrs.evolve(planned, machines=machines_at(address, progress.say))

    def conclude(self, result: CheckResult, planned: Planned) -> Report:
        subject, outputs = planned.subject, self.turn.call.outputs
        result = attrs.evolve(result, cells=(*result.cells, *self.unchanged))
        return check_report(result, subject, outputs, planned.expected, resolve, rows=self.rows, breakage=self.breakage)

    def _plan_of_change(self, comparison: Comparison, request: Request) -> Planned:
        """Only the searches that the change of `--from` affects."""
        turn, progress = self.turn, self.progress
        name = turn.environment or comparison.first
        earlier = comparison.earlier(name, request, progress)
        request, had_workloads = earlier.request_for_new(request), earlier.subject is not None
        whole = prepare_subject(turn.asked, request, progress, had_workloads=had_workloads, shows_capacity=True)
        earlier, whole = earlier.compared_with(whole)
        expected = expected_findings(whole, turn.call.outputs, drill_names)
        selected = self._selected(whole)
        subject, self.unchanged = earlier.changed_part(selected, whole, expected.accepted)
        self.breakage = comparison.breakage(name, progress, _rows_of(selected) if turn.call.options.workload else None)
        mistakes = subject.mistakes and tuple(each for each in subject.mistakes if not self.breakage.explains(each))
        return Planned(subject=attrs.evolve(subject, mistakes=mistakes), expected=expected, earlier=earlier)

    def _selected(self, subject: Subject) -> Subject:
        """The subject with the searches that --workload and --part leave."""
        names, part = self.turn.call.options.workload, part_of(self.turn.call.options)
        if names and not subject.is_cluster:
            raise UsageError(NEEDS_A_CLUSTER)
        if not has_events(subject.request) and not names:
            return subject if part is None else divided(subject, part)
        from clusterproof.checker.k8s.recovery.selection import with_only_part, with_only_workloads  # loads the model

        if names:
            self.rows = _named_rows(self.turn, subject)
            self.prover.found_rows.update(self.rows)
            try:
                subject = with_only_workloads(subject, self.rows or names)
            except UsageError as error:
                is_elsewhere = not (self.rows or (subject.inputs and subject.inputs.errors))
                raise NoRowError(str(error)) if is_elsewhere else error from None
        return subject if part is None else with_only_part(subject, part)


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
