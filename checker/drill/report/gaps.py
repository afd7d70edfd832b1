"""The gaps in the coverage of a drill, for the report files."""

from collections.abc import Iterator

import attrs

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
    if result.is_idle:
        yield Gap(kind="no answer", text="None of the events can happen here, so nothing was simulated.")
    omitted = (each for each in coverage.omitted if each.reason is not Reason.INTERRUPTED)
    new = [each for each in omitted if each not in result.known_refusals]
    new += [each for each in result.unrendered if each not in coverage.omitted]
    yield from omission_gaps(new, is_strict=result.is_strict, failing=(*coverage.missing, *result.unrendered))
    for each in omission_gaps(result.known_refusals):
        yield attrs.evolve(each, kind="left out", fails=result.is_strict)
