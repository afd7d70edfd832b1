"""Combines the random searches of the groups of a cluster, and that of the whole cluster."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any

import attrs

from clusterproof.checker.results.coverage import Coverage
from clusterproof.checker.results.result import CheckResult, PropertyResult
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.running.groups.joined_groups import combined_results
from clusterproof.checker.running.joined_properties import joined


def joined_searches(results: Sequence[CheckResult], show: int = 0) -> CheckResult:
    """One result with the most serious verdict for each property and object. show: the number of runs to keep."""
    result = attrs.evolve(combined_results(results), engine="explore", properties=tuple(_answers(results)))
    coverages = [each.coverage for each in results if each.coverage is not None]
    if coverages:
        result = attrs.evolve(result, coverage=_joined_coverage(coverages, show))
    return joined(result)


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


def _joined_coverage(parts: Sequence[Coverage], show: int) -> Coverage:
    counts = ("examples", "walks", "steps", "seconds", "seen", "at_least", "claims", "remembered")
    sums: dict[str, Any] = {name: sum(getattr(each, name) for each in parts) for name in counts}
    taken = _summed(each.times_taken for each in parts)
    faults = frozenset[str]().union(*(each.fault_names for each in parts))
    return attrs.evolve(
        parts[0],
        **sums,
        new_share=max(each.new_share for each in parts),
        full=any(each.full for each in parts),
        fault_names=faults,
        times_taken=taken,
        times_marked=_summed(each.times_marked for each in parts),
        silent=[name for name in parts[0].silent if all(name in each.silent for each in parts)],
        runs=[run for each in parts for run in each.runs][:show],
    )


def _summed(counts: Iterable[Mapping[str, int]]) -> dict[str, int]:
    total: Counter[str] = Counter()
    for each in counts:
        total.update(each)
    return dict(total)
