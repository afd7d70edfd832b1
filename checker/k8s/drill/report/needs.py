"""The dependencies between rows, and the lines that say which Services fail with which."""

from collections.abc import Collection, Iterator, Mapping

from clusterproof.checker.k8s.cluster.facts.dependencies.dependency import Dependency, Purpose
from clusterproof.checker.k8s.drill.model.outcome import ServiceResult
from clusterproof.checker.k8s.drill.result import DrillResult
from clusterproof.checker.k8s.mistakes.wording import some_names
from clusterproof.groups import grouped
from clusterproof.models.kubernetes.setup.workloads import bare_name

NEEDED_FOR = {
    Purpose.REQUESTS: "for requests",
    Purpose.READINESS: "to be ready",
    Purpose.LIVENESS: "to stay alive",
    Purpose.START: "to start",
}


def needs_of(result: DrillResult) -> Iterator[tuple[ServiceResult, list[Dependency]]]:
    """Each row with all reasons why its workloads need one Service, the most severe reason first."""
    ordered = sorted(result.dependencies, key=lambda each: (each.purpose is Purpose.START, not each.is_certain))
    own = grouped((each.workload, each) for each in ordered)
    for row in result.rows:
        by_service = grouped((each.service, each) for workload in row.workloads for each in own.get(workload, ()))
        yield from ((row, same) for same in by_service.values())


def dependency_lines(result: DrillResult, names: Mapping[str, str], about: Collection[str] = ()) -> Iterator[str]:
    """The Services that take their callers down, then those that may. about: only the lines on these rows."""
    callers: dict[tuple[bool, str], dict[str, Dependency]] = {}
    for row, same in needs_of(result):
        for each in same if row.broken is None and (not about or row.name in about or same[0].service in about) else ():
            cells = (o.fails_with if each.is_certain else o.may_fail_with for o in row.outcomes.values())
            if any(each.service in found for found in cells):
                callers.setdefault((not each.is_certain, each.service), {}).setdefault(names[row.name], each)
    for (is_guess, service), found in sorted(callers.items(), key=lambda each: (each[0][0], -len(each[1]))):
        first = min(found.values(), key=lambda each: each.purpose is not Purpose.LIVENESS)
        who, needed = some_names(found), names[service]
        if is_guess:
            yield f"{who} may fail with {needed} ({first.why})."
            continue
        verb, subject = ("fails", "it") if len(found) == 1 else ("fail", bare_name(first.workload))
        yield f"{who} {verb} with {needed}, which {subject} needs {NEEDED_FOR[first.purpose]} ({first.why})."
        if first.purpose is Purpose.LIVENESS:
            yield f"A restart does not bring {needed} back: let the liveness probe ask only its own container."
    if any(is_guess for is_guess, _ in callers):
        yield "To confirm or strike out what may fail, run clusterproof needs."
