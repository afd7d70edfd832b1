"""Says that a command without any input has examined the built-in example, and not the files in the folder."""

from __future__ import annotations

import attrs

from clusterproof.checker.inputs.targets.builtins import DEFAULT
from clusterproof.checker.inputs.targets.request import Request
from clusterproof.checker.reports.report_files import Report


def with_example_named(report: Report, request: Request) -> Report:
    """The report with the example's name in its first and last lines, unless the expanded request has an input."""
    if request.manifests or request.target:
        return report
    first = f"This is the built-in example {DEFAULT}. For your own manifests: clusterproof {report.command} -f ."
    last = f"(in the built-in example {DEFAULT}; for your own manifests, add `-f .`)"
    return attrs.evolve(report, text=f"{first}\n\n{report.text.rstrip()} {last}\n")
