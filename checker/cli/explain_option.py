"""`--explain CODE`: prints entries of the reference of diagnostics."""

from __future__ import annotations

import sys
from collections.abc import Sequence

from clusterproof.checker.inputs.targets.errors import unknown
from clusterproof.checker.reports.terminal import Terminal


def explain_codes(codes: Sequence[str]) -> int:
    """Print the entries, and return the exit code. Raises UsageError."""
    from clusterproof.checker.drill.reference.entries import entries  # loads the model

    known = entries()
    for code in codes:
        if code not in known:
            raise unknown("code", code, known, "--explain")
    print("\n\n".join(known[code].text(Terminal.of(sys.stdout).width) for code in codes))
    return 0
