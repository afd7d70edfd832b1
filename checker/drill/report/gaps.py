"""The gaps in the coverage of a drill, for the report files."""

from __future__ import annotations

from collections.abc import Iterator

from clusterproof.checker.drill.result import DrillResult
from clusterproof.checker.reports.gaps import Gap, omission_gaps
from clusterproof.models.kubernetes.api.omissions import Reason

INTERRUPTED = "The drill was interrupted before all placements and fixes were tried."


def gaps_of(result: DrillResult) -> Iterator[Gap]:
    """Every reason why the answers are not about all that is deployed. The first one sums them up."""
    coverage = result.coverage
    if result.is_interrupted:
        yield Gap(kind="interrupted", text=coverage.text if result.not_drilled else INTERRUPTED)
    elif coverage.omitted or coverage.unknown_kinds:
        yield Gap(kind="left out", text=coverage.text, fails=False)
    if {answer.state for answer in result.answers} == {"not checked"}:
        yield Gap(kind="no answer", text="None of the events can happen here, so nothing was simulated.")
    omitted = (each for each in coverage.omitted if each.reason is not Reason.INTERRUPTED)
    yield from omission_gaps(omitted, is_strict=result.is_strict, failing=coverage.missing)
