"""Output for GitHub Actions: annotations on the lines of the manifests, and a summary of the step."""

import os
import re
import sys
from collections.abc import Iterator, Sequence
from pathlib import Path

from clusterproof.checker.atomic_files import encoded
from clusterproof.checker.render.escape import markdown, printable
from clusterproof.checker.reports.conclusion.answers import Alert, Answer, alerts
from clusterproof.checker.reports.conclusion.gaps import Gap
from clusterproof.checker.reports.report_files import Report
from clusterproof.checker.reports.repository import as_uri, in_repository
from clusterproof.checker.reports.terminal.workflow_log import is_github, send_command
from clusterproof.checker.request.errors import Place

MAX_ANNOTATIONS = 10
"""GitHub shows this many errors for a step, and as many warnings."""
MAX_BYTES = 1_000_000
"""GitHub refuses a summary above 1 MiB."""


def write_for_github(report: Report) -> None:
    """In a run of GitHub Actions, write annotations and the summary.

    Annotations go to standard error, which GitHub reads, too. Raises OSError.
    """
    if not is_github():
        return
    found = alerts(report.answers)
    sys.stdout.flush()
    for line in annotation_lines(found, report.missing):
        send_command(line)
    for each in report.cautions[:MAX_ANNOTATIONS]:
        send_command(_annotation("warning", each, each.cause, Alert(findings=(each,)).text))
    path = os.environ.get("GITHUB_STEP_SUMMARY")
    if path:
        with Path(path).open("a", encoding="utf-8", errors="backslashreplace") as file:
            if report.summary is not None:
                file.write(report.summary.markdown() + "\n")
            else:
                file.write(summary(report, MAX_BYTES - file.tell()))  # the reports of one step share the file


def annotation_lines(found: list[Alert], missing: Sequence[Gap]) -> Iterator[str]:
    """The commands that GitHub turns into annotations, one on each line."""
    for alert in found[:MAX_ANNOTATIONS]:
        level = "warning" if alert.is_weakness else "error"
        yield _annotation(level, alert.first, alert.first.cause, alert.text)
    if len(found) > MAX_ANNOTATIONS:
        yield f"::notice::{len(found) - MAX_ANNOTATIONS} more findings are in the summary of this step"
    for gap in missing[:MAX_ANNOTATIONS]:
        yield _annotation("error" if gap.kind == "refused" else "warning", gap, gap.kind.capitalize(), gap.text)


def _annotation(level: str, at: Answer | Gap, title: str, text: str) -> str:
    place = f"file={_property(at.file)},line={at.line}," if at.file else ""
    return f"::{level} {place}title={_property(title)}::{_data(text)}"


def error_line(text: str, place: Place | None) -> str:
    """The annotation for wrong input, on its line if it has one."""
    file, line = in_repository(place.file, place.line) if place else ("", 0)
    return f"::error file={_property(file)},line={line}::{_data(text)}" if file else f"::error::{_data(text)}"


def _data(text: str) -> str:
    return printable(text).replace("%", "%25")


def _property(text: str) -> str:
    return _data(text).replace(":", "%3A").replace(",", "%2C")


def summary(report: Report, max_bytes: int = MAX_BYTES) -> str:
    """The summary as Markdown: what is missing, a diagram, the findings with their places, and the whole report."""
    found, text, missing, diagram = alerts(report.answers), report.text, report.missing, report.diagram()
    lines = [f"### {markdown(printable(report.title))}", ""]
    if missing:
        lines += [*(f"- {markdown(gap.text)}" for gap in missing), ""]
    if diagram:
        lines += [diagram]
    if found:
        lines += ["| where | what happens | what to change |", "| --- | --- | --- |"]
        lines += [f"| {' | '.join(_cells(alert))} |" for alert in found]
        lines += [""]
    fence = "`" * max([3, *(len(ticks) + 1 for ticks in re.findall("`+", text))])
    opened = "" if found else " open"
    lines += [f"<details{opened}><summary>The whole report</summary>", "", f"{fence}text", text.rstrip("\n"), fence]
    whole = "\n".join([*lines, "", "</details>", "", ""])
    if len(encoded(whole)) > max_bytes:
        return "\n".join(
            [*lines[:2], *filter(None, [diagram]), "The report is too long for this page; the log has it.", "", ""]
        )
    return whole


def _cells(alert: Alert) -> Iterator[str]:
    first = alert.first
    place = markdown(first.place or first.about or first.name)
    address = _address(first)
    yield f"[{place}]({address})" if address else place
    yield markdown(f"{first.cause}: {alert.what_happens}")
    yield markdown(first.change)


def _address(finding: Answer) -> str:
    """The page of GitHub that shows the line, empty if unknown."""
    parts = [os.environ.get(f"GITHUB_{name}") for name in ("SERVER_URL", "REPOSITORY", "SHA")]
    if not finding.file or not all(parts):
        return ""
    server, repository, commit = parts
    return f"{server}/{repository}/blob/{commit}/{as_uri(finding.file)}?plain=1#L{finding.line}"
