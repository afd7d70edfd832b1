"""Searches without faults, then with each fault alone, then with all, so that a bound leaves a partial answer."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import NamedTuple

import attrs

from clusterproof.checker.check.single_faults import SingleFaults, decides
from clusterproof.checker.results.result import PropertyResult
from clusterproof.checker.results.stop_reason import FIRST_REFUTATION, StoppedBy, stopped_by
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.search.shared.answers import EngineRun
from clusterproof.runtime.instances import PropertyInstance

Results = dict[PropertyInstance, PropertyResult]
Search = Callable[[Sequence[PropertyInstance], Sequence[str]], tuple[EngineRun, Results]]
"""Searches for some properties with some faults."""

_ENDS_ALL = {StoppedBy.SECONDS, StoppedBy.MEMORY, StoppedBy.USER, StoppedBy.REFUTATION}
"""After these, no further search can finish. The bounds on states and depth count for each search."""


class Steps(NamedTuple):
    """The outcome of all searches."""

    results: Results
    is_whole: bool
    """Whether the last search had all faults."""


def search_stepwise(
    faults: SingleFaults, instances: Sequence[PropertyInstance], search: Search, *, stop_at_first: bool
) -> Steps:
    """Search for each property until it is decided, and say what holds for those that stay undecided."""
    stages = [*dict.fromkeys([(), *((name,) for name in faults.names), tuple(faults.names)])]
    results: Results = {}
    held: dict[PropertyInstance, list[tuple[str, ...]]] = {each: [] for each in instances}
    left, stage = [*instances], stages[0]
    for stage in stages:
        run, found = search(left, stage)
        results |= found
        for answer in run.answers:
            if decides(answer) or answer.verdict is Verdict.ERROR:
                left.remove(answer.instance)
            elif answer.verdict is Verdict.PROVED:
                held[answer.instance].append(stage)
        if not left or stopped_by(run.cut) in _ENDS_ALL or (stop_at_first and len(left) < len(instances)):
            break
    for instance in left:
        result = results[instance]
        if stage != stages[-1] and result.verdict is not Verdict.UNDETERMINED:
            result = attrs.evolve(result, verdict=Verdict.UNDETERMINED, reason=run.cut or FIRST_REFUTATION, traces=())
        if result.verdict is Verdict.UNDETERMINED and held[instance]:
            result = attrs.evolve(result, reason=_with_note(result.reason, _describe(faults, held[instance])))
        results[instance] = result
    return Steps(results, stage == stages[-1])


def _describe(faults: SingleFaults, stages: Sequence[tuple[str, ...]]) -> str:
    budgets = {name: faults.budget_of(name) for stage in stages for name in stage}
    alone = " or ".join(f"one {name}" if count == 1 else f"{count} times {name}" for name, count in budgets.items())
    return "holds " + " and ".join(["without faults"] * (() in stages) + [f"with {alone}"] * bool(alone))


def _with_note(reason: str, note: str) -> str:
    """Add a note to the first line of a reason. Further lines say what to write."""
    first, newline, rest = reason.partition("\n")
    return f"{first}; {note}{newline}{rest}"
