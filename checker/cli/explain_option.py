"""`--explain CODE`: prints entries of the reference of diagnostics."""

from __future__ import annotations

import sys
from collections.abc import Sequence
from textwrap import fill

from clusterproof.checker.reports.terminal.layout import Terminal
from clusterproof.checker.request.errors import unknown
from clusterproof.checker.results.codes import CODES_OF_CHECKS, CODES_OF_REPORTS


def explain_codes(codes: Sequence[str]) -> int:
    """Print the entries, and return the exit code. Raises UsageError."""
    from clusterproof.checker.k8s.drill.reference.entries import entries  # loads the model

    width, known = Terminal.of(sys.stdout).width, entries()
    of_checks = CODES_OF_CHECKS | CODES_OF_REPORTS

    def text_of(code: str) -> str:
        if code in of_checks:
            return fill(f"{code}: {of_checks[code]}", width, break_on_hyphens=False)
        if code not in known:
            raise unknown("code", code, [*known, *of_checks], "--explain")
        return known[code].text(width)

    print("\n\n".join(map(text_of, codes)))
    return 0
