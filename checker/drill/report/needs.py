"""The lines about dependencies: which Services fail with which, certainly or by a guess."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import TypeVar

from clusterproof.checker.drill.model.outcome import ServiceResult
from clusterproof.checker.drill.report.table import some_names
from clusterproof.checker.drill.result import DrillResult
from clusterproof.checker.inputs.clusters.dependencies.dependency import Dependency, Purpose
from clusterproof.models.kubernetes.setup.workloads import bare_name

NEEDED_FOR = {
    Purpose.REQUESTS: "for requests",
    Purpose.READINESS: "to be ready",
    Purpose.LIVENESS: "to stay alive",
    Purpose.START: "to start",
}
_Rows = TypeVar("_Rows", bound=Collection[str])
_Callers = dict[str, dict[str, Dependency]]
"""For each needed Service the rows that fail with it, each with its evidence."""


def _callers(rows: Sequence[ServiceResult], dependencies: Sequence[Dependency], *, certain: bool) -> _Callers:
    """The direct callers of each Service, the most needed Service first. A guess counts only if it would add harm."""
    own: dict[str, list[Dependency]] = {}
    for each in sorted(dependencies, key=lambda each: each.purpose is Purpose.START):
        if each.is_certain == certain:
            own.setdefault(each.workload, []).append(each)
    known, found = {row.name: row for row in rows}, _Callers()
    for row in (row for row in rows if row.broken is None and not row.is_address):
        failing = {
            name
            for event, outcome in row.outcomes.items()
            for name in (outcome.fails_with if certain else outcome.may_fail_with)
            if certain or known[name].broken is not None or known[name].outcomes[event].badness > outcome.badness
        }
        for each in (each for name in row.workloads for each in own.get(name, ()) if each.service in failing):
            found.setdefault(each.service, {}).setdefault(row.name, each)
    return dict(sorted(found.items(), key=lambda each: -len(each[1])))


def dependency_lines(result: DrillResult, names: Mapping[str, str], about: Collection[str] = ()) -> Iterator[str]:
    """The proxies and Services that take others down, then those that may. about: only the lines on these rows."""
    edges, behind = result.dependencies, dict[str, list[str]]()
    for row in (row for row in result.entry_points if row.broken is None):
        for proxy in {name for each in row.outcomes.values() for name in each.fails_with}.intersection(row.controllers):
            behind.setdefault(proxy, []).append(row.name)

    def chosen(found: Mapping[str, _Rows]) -> dict[str, _Rows]:
        return {name: rows for name, rows in found.items() if not about or not {name, *rows}.isdisjoint(about)}

    for proxy, rows in sorted(chosen(behind).items()):
        fail = "fails" if len(rows) == 1 else "fail"
        yield f"{some_names([names[row] for row in rows])} {fail} with the proxy {names[proxy]}."
    for service, callers in chosen(_callers(result.all_rows, edges, certain=True)).items():
        yield _certain(service, callers, names)
    guessed = chosen(_callers(result.all_rows, edges, certain=False))
    for service, callers in guessed.items():
        why = next(iter(callers.values())).why
        yield f"{some_names([names[row] for row in callers])} may fail with {names[service]} ({why})."
    if guessed:
        yield "To confirm or strike out what may fail, run clusterproof needs."


def _certain(service: str, callers: Mapping[str, Dependency], names: Mapping[str, str]) -> str:
    first = min(callers.values(), key=lambda each: each.purpose is not Purpose.LIVENESS)
    who, needed = some_names([names[row] for row in callers]), names[service]
    needs = "fails" if len(callers) == 1 else "fail"
    subject = "it" if len(callers) == 1 else bare_name(first.workload)
    text = f"{who} {needs} with {needed}, which {subject} needs {NEEDED_FOR[first.purpose]} ({first.why})."
    if first.purpose is Purpose.LIVENESS:
        text += f" A restart does not bring {needed} back: let the liveness probe ask only its own container."
    return text
