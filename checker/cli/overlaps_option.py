"""`clusterproof explore --overlaps`: the outages that need two events."""

import sys
from contextlib import closing
from pathlib import Path

import attrs

from clusterproof.checker.cli.invocation import Invocation
from clusterproof.checker.cli.skipped_specifications import skipped_report
from clusterproof.checker.explore.options import ExploreOptions
from clusterproof.checker.k8s.drill.simulate.parallel import Runner
from clusterproof.checker.k8s.overlaps.report.files import write_traces
from clusterproof.checker.k8s.overlaps.report.whole import Presentation, joined_reports, overlaps_report
from clusterproof.checker.k8s.overlaps.run import EXAMPLES, Effort, planned_overlaps
from clusterproof.checker.reports.conclusion.baseline import baseline_for
from clusterproof.checker.reports.conclusion.expected import ExpectedFindings
from clusterproof.checker.reports.files.destinations import destinations_of, inputs_of
from clusterproof.checker.reports.files.evidence_files import EvidenceFiles
from clusterproof.checker.reports.report_files import Report
from clusterproof.checker.reports.terminal.layout import Terminal
from clusterproof.checker.reports.terminal.progress import ProgressLine
from clusterproof.checker.request.command_lines import repeating_command
from clusterproof.checker.request.omissions import unread_count
from clusterproof.checker.request.request import Request


def searched_overlaps(
    asked: Request, request: Request, search: ExploreOptions, call: Invocation, properties: Report | None
) -> Report:
    """Search, and write the files of `--out`. properties: the report for those that the user has named."""
    assert search.bounds.seconds is not None
    outputs = call.outputs
    earlier = baseline_for(request, outputs)
    with closing(ProgressLine(started=call.began)) as progress:
        plan = planned_overlaps(request)
        is_interrupted = properties is not None and properties.is_interrupted
        effort = Effort(
            deadline=call.began + search.bounds.seconds,
            seed=search.seed or 0,
            runner=Runner(cores=search.workers, progress=progress.tasks, interrupted=is_interrupted),
            examples=search.examples or EXAMPLES,
            proves_fixes=search.tries_fixes,
        )
        result = plan.run(effort)
    others = [*inputs_of(request), *map(Path, [*outputs.baseline, *destinations_of(outputs).values()])]
    how = Presentation(
        expected=ExpectedFindings(
            accepted=plan.facts.accepted, earlier=earlier.findings, mistakes=earlier.mistakes, baseline=outputs.baseline
        ),
        evidence=write_traces(result, Path(outputs.out), others) if outputs.out else EvidenceFiles(),
        terminal=Terminal.of(sys.stdout),
        command=repeating_command(asked, "explore"),
        verbose=outputs.is_verbose,
        has_page="html" in outputs.files,
        is_strict=outputs.is_strict,
        has_mistakes=properties is None,
    )
    report = overlaps_report(result, how)
    if properties is not None or outputs.skipped:
        report = joined_reports(report, properties or skipped_report(call))
    last = report.conclusion.exit_line(unread_count(plan.facts.coverage.omitted))
    return attrs.evolve(report, text=f"{report.text}\n{last}\n", has_exit_line=True)
