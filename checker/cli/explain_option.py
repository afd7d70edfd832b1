"""`--explain CODE`: prints entries of the reference of diagnostics."""

from __future__ import annotations

import sys
from collections.abc import Sequence
from textwrap import fill

from clusterproof.checker.inputs.targets.errors import unknown
from clusterproof.checker.reports.terminal.layout import Terminal
from clusterproof.checker.results.codes import CODES_OF_CHECKS


def explain_codes(codes: Sequence[str]) -> int:
    """Print the entries, and return the exit code. Raises UsageError."""
    from clusterproof.checker.drill.reference.entries import entries  # loads the model

    width, known = Terminal.of(sys.stdout).width, entries()

    def text_of(code: str) -> str:
        if code in CODES_OF_CHECKS:
            return fill(f"{code}: {CODES_OF_CHECKS[code]}", width, break_on_hyphens=False)
        if code not in known:
            raise unknown("code", code, [*known, *CODES_OF_CHECKS], "--explain")
        return known[code].text(width)

    print("\n\n".join(map(text_of, codes)))
    return 0
