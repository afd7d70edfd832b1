"""Compares a run with the JSON of an earlier one, for `--baseline`. Only new findings and longer outages fail."""

from __future__ import annotations

import json
from collections.abc import Iterable, Iterator, Mapping, Sequence
from math import inf
from pathlib import Path

from attrs import evolve

from clusterproof.checker.inputs.targets.errors import UsageError
from clusterproof.checker.render.escape import printable
from clusterproof.checker.render.itf_reading import Reader, TraceFileError, read_unicode
from clusterproof.checker.reports.answers import Answer, alerts, all_findings, findings
from clusterproof.checker.reports.terminal import Terminal
from clusterproof.checker.reports.words import counted

COLUMN = 10

EarlierFindings = Mapping[tuple[str, str, bool], Answer]
"""The findings of an earlier run, by their keys."""


def read_baseline(paths: Iterable[str]) -> EarlierFindings:
    """The findings in the JSON of an earlier run, with a file for each of its parts. Raises UsageError in one line."""
    return {answer.key: answer for path in paths for answer in _findings_in(path)}


def _findings_in(path: str) -> list[Answer]:
    """The findings in a file. An empty file has none: `drill --json - > FILE` leaves one if there was no workload."""
    try:
        text = read_unicode(Path(path))
        found = Reader(json.loads(text), path).inners("findings") if text.strip() else []
        return [_finding(each) for each in found]
    except OSError as error:
        raise UsageError(f"--baseline {path}: {error.strerror}") from None
    except TraceFileError as error:  # it begins with the path
        problem = str(error)
    except json.JSONDecodeError as error:
        problem = f"{path}:{error.lineno}: this is not JSON"
    except (ValueError, RecursionError):  # UnicodeDecodeError, too
        problem = f"{path}: this is not JSON"
    raise UsageError(f"--baseline {problem}; write the file with --json {path}")


def _finding(item: Reader) -> Answer:
    seconds = item.optional_integer("seconds")
    return Answer(
        name=item.text("name"),
        about=item.text("object"),
        state="finding",
        text=item.text("text"),
        rule=item.text("cause"),
        cause=item.text("cause"),
        event=item.optional_text("event") or "",
        seconds=inf if seconds is None else seconds,
        note=item.optional_text("accepted") or "",
        is_stuck="stuck" in item and item.flag("stuck"),
    )


def _before(answer: Answer, earlier: EarlierFindings) -> Answer | None:
    """The same finding in the earlier run. Older files list a stuck event as an outage that does not end."""
    return earlier.get(answer.key) or earlier.get((answer.name, answer.about, False))


def with_known(answers: Iterable[Answer], earlier: EarlierFindings) -> Iterator[Answer]:
    """Mark the findings of the earlier run as known. A finding that was accepted then counts as new."""
    for answer in answers:
        before = _before(answer, earlier)
        is_known = before is not None and not before.note and before.seconds >= answer.seconds
        yield evolve(answer, state="known") if is_known and answer.state == "finding" else answer


def changes(
    answers: Sequence[Answer],
    earlier: EarlierFindings,
    paths: Iterable[str],
    terminal: Terminal,
    *,
    complete: bool = True,
) -> str:
    """Describe the findings that are new, longer, fixed or gone since the earlier run.

    answers: the result of `with_known`.
    complete: whether this run is the whole check, so that a missing finding is fixed or gone.
    """
    since = printable(", ".join(paths))
    current = {(answer.name, answer.about): answer for answer in answers}
    kept = {before.key for each in all_findings(answers) if (before := _before(each, earlier))}
    found = findings(answers)
    longer = {each: before for each in found if (before := _before(each, earlier)) and not before.note}
    new = [each for each in found if each not in longer]
    missing = earlier.items() if complete else ()
    gone = [each for key, each in missing if key[:2] not in current]
    fixed = [
        each
        for key, each in missing
        if key not in kept and key[:2] in current and current[key[:2]].state not in ("no answer", "not checked")
    ]
    rows = [("new", f"{alert.first.cause}: {alert.what_happens}") for alert in alerts(new)]
    rows += [("longer", f"{each.text}; before: {before.text}") for each, before in longer.items()]
    for heading, group in (("fixed", fixed), ("gone", gone)):
        rows += [(heading, f"{alert.first.cause}: {alert.what_happens}") for alert in alerts(group)]
    same = counted(sum(answer.state == "known" for answer in answers), "finding")
    if not rows:
        return f"Nothing changed since {since}: {same}.\n\n"
    lines = [
        line
        for heading, text in (*rows, ("same", same))
        for line in terminal.row(heading, printable(text), COLUMN, indent=2)
    ]
    return "\n".join([f"Changes since {since}:", *lines, "", ""])
