"""`--explain CODE`: prints entries of the reference of diagnostics."""

from __future__ import annotations

import sys
from collections.abc import Sequence
from textwrap import fill

from clusterproof.checker.inputs.targets.errors import unknown
from clusterproof.checker.reports.terminal import Terminal
from clusterproof.checker.results.codes import CODES_OF_CHECKS


def explain_codes(codes: Sequence[str]) -> int:
    """Print the entries, and return the exit code. Raises UsageError."""
    from clusterproof.checker.drill.reference.entries import entries  # loads the model

    width = Terminal.of(sys.stdout).width
    known = {code: entry.text(width) for code, entry in entries().items()}
    known |= {code: fill(f"{code}: {text}", width, break_on_hyphens=False) for code, text in CODES_OF_CHECKS.items()}
    for code in codes:
        if code not in known:
            raise unknown("code", code, known, "--explain")
    print("\n\n".join(known[code] for code in codes))
    return 0
