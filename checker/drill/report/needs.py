"""The lines about dependencies: which Services fail with which, certainly or by a guess."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence

from clusterproof.checker.drill.model.outcome import ServiceResult
from clusterproof.checker.drill.report.table import some_names
from clusterproof.checker.inputs.clusters.dependencies.dependency import Dependency, Purpose
from clusterproof.checker.inputs.clusters.workloads import bare_name

MAX_LINES = 3
"""The limit for certain dependencies, and again for guesses."""

NEEDED_FOR = {
    Purpose.REQUESTS: "for requests",
    Purpose.READINESS: "to be ready",
    Purpose.LIVENESS: "to stay alive",
    Purpose.START: "to start",
}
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


def guesses(rows: Sequence[ServiceResult], dependencies: Sequence[Dependency], names: Mapping[str, str]) -> list[str]:
    """Describe the guessed dependencies, such as `web may fail with db (DATABASE_URL, web.yaml:24)`."""
    return [
        f"{some_names([names[row] for row in callers])} may fail with {names[service]} ({_first(callers).why})"
        for service, callers in _callers(rows, dependencies, certain=False).items()
    ]


def dependency_lines(
    rows: Sequence[ServiceResult], dependencies: Sequence[Dependency], names: Mapping[str, str], *, verbose: bool
) -> Iterator[str]:
    """The Services that take others down, then those that may."""
    certain = [
        _certain(service, callers, names) for service, callers in _callers(rows, dependencies, certain=True).items()
    ]
    guessed = [f"{each}." for each in guesses(rows, dependencies, names)]
    for lines in (certain, guessed):
        shown = lines if verbose or len(lines) <= MAX_LINES + 1 else lines[:MAX_LINES]
        yield from shown
        if len(shown) < len(lines):
            yield f"And {len(lines) - len(shown)} more; -v shows all."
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


def _first(callers: Mapping[str, Dependency]) -> Dependency:
    return next(iter(callers.values()))
