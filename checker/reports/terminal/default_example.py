"""Says that a command without any input has examined the built-in example, and not the files in the folder."""

from __future__ import annotations

import attrs

from clusterproof.checker.reports.report_files import Report
from clusterproof.checker.request.builtins import DEFAULT
from clusterproof.checker.request.request import Request


def with_example_named(report: Report, request: Request) -> Report:
    """The report with the example's name at its beginning and its end, unless the expanded request has an input."""
    if request.manifests or request.target:
        return report
    own = "clusterproof prove" if report.command == "check" else f"clusterproof {report.command} -f ."
    first = f"This is the built-in example {DEFAULT}. For your own manifests: {own}"
    last = f"(in the built-in example {DEFAULT}; for your own manifests, run `{own}`)"
    answer, _, rest = report.text.rstrip().partition("\n")
    lines = [answer, first] if report.headline else [first, "", answer]
    return attrs.evolve(report, text="\n".join([*lines, f"{rest} {last}\n"]))
