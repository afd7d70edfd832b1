"""Combines the simulations of single events in the groups of a cluster."""

from collections.abc import Iterator, Sequence
from typing import Any

import attrs

from clusterproof.checker.results.result import CheckResult, PropertyResult
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.running.groups.joined_groups import combined_results
from clusterproof.checker.running.joined_properties import joined


def joined_searches(results: Sequence[CheckResult]) -> CheckResult:
    """One result with the most serious verdict for each property and object."""
    parts = [each.coverage for each in results if each.coverage is not None]
    counts = ("examples", "walks", "steps", "seconds")  # a simulation counts neither states nor actions
    sums: dict[str, Any] = {name: sum(getattr(each, name) for each in parts) for name in counts}
    result = attrs.evolve(combined_results(results), engine="explore", properties=tuple(_answers(results)))
    return joined(attrs.evolve(result, coverage=attrs.evolve(parts[0], **sums)))


def _answers(results: Sequence[CheckResult]) -> Iterator[PropertyResult]:
    """The results of all searches. "No counterexample" is said once, and only if nothing else is left open."""
    answers = [one for each in results for one in each.properties]
    said = {one.key for one in answers if one.verdict is Verdict.UNDETERMINED and not one.found_nothing}
    for one in answers:
        if not one.found_nothing:
            yield one
        elif one.key not in said:
            said.add(one.key)
            yield one
