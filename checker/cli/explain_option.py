"""`--explain CODE`: prints what a code of a report means."""

import sys
from collections.abc import Iterator, Sequence
from textwrap import fill

from clusterproof.checker.reports.conclusion.reason import Reason
from clusterproof.checker.reports.terminal.layout import Terminal
from clusterproof.checker.request.errors import unknown
from clusterproof.checker.results.codes import CODES_OF_CHECKS, CODES_OF_REPORTS
from clusterproof.checker.results.limit_kinds import LimitKind


def explain_codes(codes: Sequence[str]) -> int:
    """Print every meaning of each code, and return the exit code. Raises UsageError."""
    from clusterproof.checker.k8s.drill.reference.entries import entries  # loads the model

    width = Terminal.of(sys.stdout).width
    known = {code: [entry.text(width)] if code in codes else [] for code, entry in entries().items()}
    for code, meaning in _short_meanings():
        known.setdefault(code, []).append(fill(f"{code}: {meaning}", width, break_on_hyphens=False))
    for code in codes:
        if code not in known:
            raise unknown("code", code, known, "--explain")
    print("\n\n".join(text for code in codes for text in known[code]))
    return 0


def is_explained(name: str) -> bool:
    """Whether `explain_codes` knows this name."""
    from clusterproof.checker.k8s.drill.reference.entries import is_code  # loads the model

    return is_code(name) or name in dict(_short_meanings())


def _short_meanings() -> Iterator[tuple[str, str]]:
    """The codes without an example. One may come twice: `only-node` is both a finding and a caveat."""
    from clusterproof.models.kubernetes.limit_kinds import ModelLimitKind
    from clusterproof.properties.catalogue import CATALOGUE  # loads the model

    yield from (CODES_OF_CHECKS | CODES_OF_REPORTS).items()
    for kind in (*LimitKind, *ModelLimitKind):
        yield kind.code, f"With this caveat, a proof leaves out {kind.left_out} {kind.effect.value}"
    for name, parts in CATALOGUE.items():  # a finding without a known cause has the name of its property
        yield name, f"This property of clusters says: {parts[0].doc}"
    for reason in Reason:
        yield reason.code, f"As the conclusion of a run, it gives exit code {reason.exit_code}: {reason.words}."
