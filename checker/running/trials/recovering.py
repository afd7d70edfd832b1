"""A trial under an event also asks for recovery, because a rollout or a drain that hangs causes no outage."""

from collections.abc import Callable, Sequence

import attrs

from clusterproof.checker.request.subject import Subject
from clusterproof.checker.results.result import CheckResult, PropertyResult
from clusterproof.checker.results.trace import Trace


def without_old_hangs(
    result: CheckResult, subject: Subject, finding: Sequence[Trace], unchanged: Callable[[], CheckResult]
) -> CheckResult:
    """The result of a trial without the failures to recover that are older than the fix, unless the user asked.

    Those in the cells of the finding stay in any case, because they may be the only reason why its property holds.

    unchanged: returns the result of the same question without the fix.
    """
    if not subject.omits_recovery:
        return result
    named = subject.named
    own = {cell for trace in finding for cell in trace.cells}
    added = [one for one in result.properties if one.traces and one.name not in named]
    if all(not own.isdisjoint(trace.cells) for one in added for trace in one.traces):
        return result
    old = {(one.name, cell) for one in unchanged().properties for trace in one.traces for cell in trace.cells}

    def new_traces(one: PropertyResult) -> tuple[Trace, ...]:
        return tuple(e for e in one.traces if any(cell in own or (one.name, cell) not in old for cell in e.cells))

    left = (attrs.evolve(one, traces=traces) for one in added if (traces := new_traces(one)))
    others = (one for one in result.properties if not one.traces or one.name in named)
    return attrs.evolve(result, properties=(*others, *left))
