"""Output for GitHub Actions: annotations on the lines of the manifests, and a summary of the step."""

from __future__ import annotations

import os
import re
import sys
from collections.abc import Iterator
from pathlib import Path
from urllib.parse import quote

from clusterproof.checker.cli.reports.answers import Alert, Answer, alerts
from clusterproof.checker.cli.reports.report_files import Report
from clusterproof.checker.cli.reports.repository import in_repository
from clusterproof.checker.cli.reports.words import counted
from clusterproof.checker.render.escape import markdown, printable

_PLACE = re.compile(r"([^:]+):([0-9]{1,9}): ")
MOST_ANNOTATIONS = 10
"""GitHub shows this many errors for a step."""
MOST_BYTES = 1_000_000
"""GitHub refuses a summary above 1 MiB."""


def is_github() -> bool:
    """Whether this is a run of GitHub Actions."""
    return os.environ.get("GITHUB_ACTIONS") == "true"


def tell_github(report: Report) -> None:
    """In a run of GitHub Actions, write annotations and the summary.

    Annotations go to standard error, which GitHub reads, too. Raises OSError.
    """
    if not is_github():
        return
    found = alerts(report.answers)
    sys.stdout.flush()
    for line in annotation_lines(found, [each for each in report.answers if each.state == "no answer"]):
        print(line, file=sys.stderr)
    path = os.environ.get("GITHUB_STEP_SUMMARY")
    if path:
        with Path(path).open("a", encoding="utf-8") as file:
            file.write(summary(report.command, found, report.text))


def annotation_lines(found: list[Alert], unanswered: list[Answer]) -> Iterator[str]:
    """The commands that GitHub turns into annotations, one on each line."""
    for alert in found[:MOST_ANNOTATIONS]:
        first = alert.first
        place = f"file={_property(first.file)},line={first.line}," if first.file else ""
        yield f"::error {place}title={_property(first.cause)}::{_data(alert.text)}"
    if len(found) > MOST_ANNOTATIONS:
        yield f"::notice::{len(found) - MOST_ANNOTATIONS} more findings are in the summary of this step"
    if unanswered:
        title = f"{counted(len(unanswered), 'check')} without an answer"
        yield f"::warning title={title}::{_data(f'{unanswered[0]}: {unanswered[0].text}')}"


def error_line(text: str) -> str:
    """The annotation for wrong input, on its line if the message begins with a place such as `web.yaml:3: `."""
    found = _PLACE.match(text)
    file, line = in_repository(found[1], int(found[2])) if found else ("", 0)
    return f"::error file={_property(file)},line={line}::{_data(text)}" if file else f"::error::{_data(text)}"


def _data(text: str) -> str:
    return printable(text).replace("%", "%25")


def _property(text: str) -> str:
    return _data(text).replace(":", "%3A").replace(",", "%2C")


def summary(command: str, found: list[Alert], text: str) -> str:
    """The summary as Markdown: the findings with their places, and the whole report."""
    lines = [f"### clusterproof {command}: {counted(len(found), 'finding') if found else 'no findings'}", ""]
    if found:
        lines += ["| where | what happens | what to change |", "| --- | --- | --- |"]
        lines += [f"| {' | '.join(_cells(alert))} |" for alert in found]
        lines += [""]
    fence = "`" * max([3, *(len(ticks) + 1 for ticks in re.findall("`+", text))])
    opened = "" if found else " open"
    lines += [f"<details{opened}><summary>The whole report</summary>", "", f"{fence}text", text.rstrip("\n"), fence]
    whole = "\n".join([*lines, "", "</details>", "", ""])
    if len(whole.encode()) > MOST_BYTES:
        return "\n".join([*lines[:2], "The report is too long for this page; the log has it.", "", ""])
    return whole


def _cells(alert: Alert) -> Iterator[str]:
    first = alert.first
    place = markdown(f"{first.file}:{first.line}" if first.file else first.about or first.name)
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
    return f"{server}/{repository}/blob/{commit}/{quote(finding.file)}?plain=1#L{finding.line}"
