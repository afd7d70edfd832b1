"""The report for the terminal: each finding with its window, steps and fix, and then a line for everything else."""

from collections.abc import Iterable, Iterator, Sequence

from clusterproof.checker.k8s.overlaps.report import words
from clusterproof.checker.k8s.overlaps.result import Finding
from clusterproof.checker.k8s.overlaps.run import OverlapPlan, OverlapResult
from clusterproof.checker.render.escape import printable
from clusterproof.checker.render.outages.text import outage_lines, outage_title
from clusterproof.checker.render.text import execution_lines
from clusterproof.checker.reports.diagnostics.change_diffs import diff_lines
from clusterproof.checker.reports.diagnostics.findings import COLUMN, MAX_OBJECTS
from clusterproof.checker.reports.terminal.layout import Terminal
from clusterproof.wording import listed


def screen(
    result: OverlapResult, shown: Sequence[Finding], more: Iterable[words.Row], terminal: Terminal, *, verbose: bool
) -> str:
    """The report without its exit code. shown: the findings that are not accepted. more: its last rows."""
    sections = [[*finding_lines(each, result.plan, terminal, verbose=verbose)] for each in shown]
    if not sections:
        sections.append([words.headline(result)])
    for trace in result.races if verbose else ():
        if trace.outage:
            title = terminal.row("race", outage_title(trace.outage), COLUMN)
            sections.append([*title, *outage_lines(trace.outage, terminal.width)])
    limit = len(result.plan.subjects) if verbose else MAX_OBJECTS
    sections.append([*terminal.rows(words.named_rows(result, limit), COLUMN)])
    sections.append([*terminal.rows([*words.scope_rows(result), *more], COLUMN)])
    return "\n\n".join("\n".join(lines) for lines in sections if lines) + "\n"


def finding_lines(finding: Finding, plan: OverlapPlan, terminal: Terminal, *, verbose: bool = False) -> Iterator[str]:
    """One finding. verbose: add every step of its run."""
    first, *rest = terminal.row("OUTAGE", printable(words.finding_text(finding, finding.subjects[0])), COLUMN)
    yield first.replace("OUTAGE", terminal.paint("OUTAGE", "REFUTED"), 1)
    yield from rest
    rows = [("also", [listed(finding.subjects[1:])]), ("window", words.window_lines(finding.windows))]
    yield from terminal.rows(rows, COLUMN)
    if finding.trace and finding.trace.outage:
        yield from outage_lines(finding.trace.outage, terminal.width)
    yield from terminal.rows(words.cause_rows(finding, plan), COLUMN)
    yield from (" " * COLUMN + printable(line) for line in diff_lines(words.fix_diffs(finding, plan)))
    yield from terminal.rows([("tried", words.trial_lines(finding, plan))], COLUMN)
    if finding.trace and verbose:
        yield from execution_lines(finding.trace, terminal.width, {})
