"""Copies the outage of a Service to the callers that need it for their requests.

That needs no simulation, because the pods of a caller do not notice it. The needs of probes and of the start are
simulated, and their outcomes come with `fails_with`.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from enum import IntEnum
from itertools import islice
from math import inf

import attrs

from clusterproof.checker.drill.fixes.application_drill import ApplicationResult
from clusterproof.checker.drill.model.outcome import DOWN_GRADES, FAILING_GRADES, Grade, Line, Outcome, ServiceResult
from clusterproof.checker.inputs.clusters.dependencies.dependency import Dependency, Purpose
from clusterproof.checker.inputs.clusters.workloads import bare_name
from clusterproof.system import Diagnosis


class _Reach(IntEnum):
    """The part of a Service that fails with another Service."""

    GUESS = 0
    PART = 1
    """Only some of the workloads behind it need the other one."""
    ALL = 2


_Edges = Mapping[str, Mapping[str, tuple[_Reach, Dependency]]]
_Path = tuple[Dependency, ...]


def with_dependencies(rows: Sequence[ServiceResult], dependencies: Iterable[Dependency]) -> list[ServiceResult]:
    """Make each row at least as bad as the Services that it certainly needs, and list those that it may fail with."""
    known = {row.name: row for row in rows}
    edges = _edges(known, dependencies)
    return [_Dependent(row, known, edges).row() if row.name in edges else row for row in rows]


def results_with_dependencies(
    drilled: Sequence[ApplicationResult], dependencies: Sequence[Dependency]
) -> list[ApplicationResult]:
    """Apply `with_dependencies` to the rows of all applications, before and after their fixes."""
    before = iter(with_dependencies([row for one in drilled for row in one.rows], dependencies))
    after = iter(with_dependencies([row for one in drilled for row in one.fixed_rows], dependencies))
    return [
        attrs.evolve(
            one, rows=tuple(islice(before, len(one.rows))), fixed_rows=tuple(islice(after, len(one.fixed_rows)))
        )
        for one in drilled
    ]


def _edges(rows: Mapping[str, ServiceResult], dependencies: Iterable[Dependency]) -> _Edges:
    own: dict[str, list[Dependency]] = {}
    for each in dependencies:
        is_copied = each.purpose is Purpose.REQUESTS or not (each.is_certain or each.purpose is Purpose.START)
        if is_copied and each.service in rows:
            own.setdefault(each.workload, []).append(each)
    found: dict[str, dict[str, tuple[_Reach, Dependency]]] = {}
    for row in rows.values():
        by_service: dict[str, list[Dependency]] = {}
        for each in (each for name in row.workloads for each in own.get(name, ())):
            by_service.setdefault(each.service, []).append(each)
        for service, same in by_service.items() if row.takes_requests else ():
            certain = [each for each in same if each.is_certain]
            reach = _Reach.ALL if len(certain) == len(row.workloads) else _Reach.PART if certain else _Reach.GUESS
            found.setdefault(row.name, {})[service] = reach, (certain or same)[0]
    return found


def _paths(start: str, edges: _Edges, least: _Reach) -> dict[str, _Path]:
    """The shortest path to each Service that `start` needs directly or through others, the nearest first."""
    found: dict[str, _Path] = {start: ()}
    todo = [start]
    for name in todo:
        for service, (reach, dependency) in edges.get(name, {}).items():
            if reach >= least and service not in found:
                found[service] = (*found[name], dependency)
                todo.append(service)
    del found[start]
    return found


class _Dependent:
    """One Service with everything that it needs."""

    def __init__(self, row: ServiceResult, rows: Mapping[str, ServiceResult], edges: _Edges) -> None:
        self._row, self._rows = row, rows
        self._guessed, self._certain, self._wholly = (_paths(row.name, edges, reach) for reach in _Reach)

    def row(self) -> ServiceResult:
        """The row of the Service, including the outages of the Services that it needs."""
        row = self._row
        silent = next((name for name in self._wholly if self._rows[name].broken is not None), None)
        if row.broken is None and silent is not None:
            why = f"it needs {bare_name(silent)}, which never answers ({self._wholly[silent][0].why})"
            row = attrs.evolve(row, broken=Diagnosis(happened=(why,)))
        return attrs.evolve(row, outcomes={event: self._outcome(event) for event in row.outcomes})

    def _outcome(self, event: str) -> Outcome:
        worst = own = self._row.outcomes[event]
        for name, path in self._certain.items():
            theirs = self._theirs(name, event)
            copy = _copied(theirs, path) if name in self._wholly else _in_part(theirs)
            is_worse = copy.badness > worst.badness or (copy.grade in DOWN_GRADES and worst.grade is Grade.UNFINISHED)
            if theirs.grade in FAILING_GRADES and is_worse:
                worst = copy
        fails_with = dict.fromkeys((*own.fails_with, *self._down(self._certain, event)))
        may_fail_with = (name for name in self._down(self._guessed, event) if name not in fails_with)
        return attrs.evolve(worst, fails_with=tuple(fails_with), may_fail_with=tuple(may_fail_with))

    def _theirs(self, name: str, event: str) -> Outcome:
        row = self._rows[name]
        if row.broken is None or row.outcomes[event].grade is Grade.NEVER:
            return row.outcomes[event]
        return Outcome(grade=Grade.NEVER, seconds=inf, partly_seconds=inf, action=f"repair {bare_name(name)}")

    def _down(self, names: Iterable[str], event: str) -> list[str]:
        """The named Services that are down, and the Services that take them down."""
        outcomes = ((name, self._theirs(name, event)) for name in names)
        found = (
            each for name, outcome in outcomes if outcome.grade in DOWN_GRADES for each in (name, *outcome.fails_with)
        )
        return [name for name in dict.fromkeys(found) if name != self._row.name]


def _copied(theirs: Outcome, path: _Path) -> Outcome:
    """Copy the outcome of a needed Service, and begin its story with the reason why it is needed."""
    if not theirs.story:
        return attrs.evolve(theirs, action="") if theirs.grade is Grade.SOME else theirs
    chain = ", which needs ".join(f"{bare_name(each.service)} ({each.why})" for each in path)
    return attrs.evolve(theirs, story=(Line(0, f"{bare_name(path[0].workload)} needs {chain}"), *theirs.story))


def _in_part(theirs: Outcome) -> Outcome:
    return (
        theirs if theirs.grade is Grade.NO_ANSWER else Outcome(grade=Grade.SOME, partly_seconds=theirs.partly_seconds)
    )
