"""Sums up the skipped tests of a run, with one line for each reason. `pytest -rs` lists each place.

So that a missing program is named once, all its tests give the same reason: "needs helm on the PATH".
"""

from collections import Counter

import pytest
from support.harness.shared_folders import missing_folders


def report_skips(reporter: pytest.TerminalReporter) -> None:
    """Write a section with a line for each missing folder and each other reason, or nothing if all was tested."""
    counts = Counter(map(_reason_of, reporter.stats.get("skipped", ())))
    lines = []
    for folder in missing_folders(reporter.config):
        count = counts.pop(folder.reason, 0)
        lines.append(f"{folder.shown} would test {folder.subject}{f' ({_skipped(count)})' if count else ''}.")
    lines += [f"{_skipped(count)}: {reason}" for reason, count in sorted(counts.items())]
    if lines:
        reporter.write_sep("=", "not tested", yellow=True)
        reporter.write_line("\n".join(lines))


def _reason_of(report: pytest.TestReport) -> str:
    """Return the reason without the details that follow a colon."""
    _, _, reason = report.longrepr
    return reason.removeprefix("Skipped: ").partition(": ")[0]


def _skipped(count: int) -> str:
    return f"{count} test{'s' * (count != 1)} skipped"
