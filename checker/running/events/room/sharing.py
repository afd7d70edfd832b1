"""Answers what counting has left open: by a simulated shortage, or else by a search of the whole cluster."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence

import attrs

from clusterproof.checker.inputs.clusters.subjects import chosen_properties
from clusterproof.checker.results.cell import CellKey, joined_cell
from clusterproof.checker.results.result import PropertyResult
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.running.events.cells import owners_in, repeats, workloads_behind
from clusterproof.checker.running.events.event_search import EventSearch
from clusterproof.checker.running.events.plan import EventPlan
from clusterproof.checker.running.events.planning import shared_plan
from clusterproof.checker.running.events.questions import Question
from clusterproof.checker.running.events.room.witnesses import Witnesses
from clusterproof.checker.running.events.simplifications import Cover
from clusterproof.checker.running.scheduler import Scheduler
from clusterproof.groups import grouped
from clusterproof.limits import LimitKind
from clusterproof.properties.workloads import CONVERGE

Simulate = Callable[[EventPlan], list[EventSearch]]
"""Simulates the groups of a plan, and returns their searches."""


def with_shortages(
    searches: Sequence[EventSearch], witnesses: Witnesses, on_refuted: Callable[[PropertyResult], None]
) -> list[EventSearch]:
    """The searches with the shortages that a simulation of the whole cluster finds in their cells."""
    for search in searches:
        known = len(witnesses.found)
        witnesses.look_for(search.group, search.question, _open_rows(search))
        for failure in witnesses.found[known:]:
            on_refuted(failure.result)

    def completed(search: EventSearch) -> EventSearch:
        names = {each.name for each in chosen_properties(search.request)}
        found = (each.result for each in witnesses.of(search.group, search.question))
        new = [one for one in found if one.name in names and not repeats(one, search.refuted)]
        search = attrs.evolve(search, refuted=(*search.refuted, *new))
        is_all = names == {CONVERGE} and len(search.group.workloads) == 1 and not _open_rows(search)
        return attrs.evolve(search, is_decided=search.is_decided or is_all)

    return [*map(completed, searches)]


def with_shared_searches(searches: Sequence[EventSearch], simulate: Simulate) -> list[EventSearch]:
    """Add a search of the whole cluster for the cells that are still open, unless it is too large to begin.

    A cell gets the more serious verdict of both searches, so that one answers the record of the other.
    """
    answered, further = set[EventSearch](), list[EventSearch]()
    open_searches = (each for each in searches if _has_limit(each, LimitKind.NO_ROOM) and _open_rows(each))
    for own, plan in _shared_plans([*open_searches]):
        answered.update(own)
        further += simulate(plan)
    return [*(_answered(each) if each in answered else each for each in searches), *further]


def in_every_placement(searches: Sequence[EventSearch], simulate: Simulate, scheduler: Scheduler) -> list[EventSearch]:
    """Lift the limit to the dump's placement where a search of the whole cluster proves a cell without any limit.

    Its counterexamples begin in other placements than the user's, so they are no findings.
    """
    limited = [each for each in searches if _has_limit(each, LimitKind.ONE_PLACEMENT) and _open_rows(each)]
    shared = [search for _, plan in _shared_plans(limited) for search in simulate(plan)]
    check = attrs.evolve(scheduler.check, checkpoints=None, stop_at_first=False, expects_findings=True)
    found = attrs.evolve(scheduler, check=check).run(shared, lambda *_: None)
    parts = grouped((cell.key, cell) for each in found for cell in each.cells)
    proved = {key for key, own in parts.items() if joined_cell(key, own).verdict is Verdict.PROVED}

    def is_proved(search: EventSearch) -> bool:
        cells: set[CellKey] = {(row, search.question.event) for row in search.group.rows(search.question)}
        return search in limited and cells <= proved

    return [_answered(each) if is_proved(each) else each for each in searches]


def _shared_plans(searches: Sequence[EventSearch]) -> Iterator[tuple[list[EventSearch], EventPlan]]:
    """For each event, some searches and the plan that asks their questions of the whole cluster."""
    for own in grouped((each.question.event, each) for each in searches).values():
        questions: list[Question] = [*dict.fromkeys(each.question for each in own)]
        rows = [*dict.fromkeys(name for each in own for name in each.group.workloads)]
        if plan := shared_plan(own[0].plan, rows, questions):
            yield own, plan


def _open_rows(search: EventSearch) -> list[str]:
    """The workloads of its cells that no simulation has refuted."""
    owners = owners_in(search.group.constants)
    refuted = {name for one in search.refuted for name in workloads_behind(one, owners)}
    return [] if search.is_decided else [row for row in search.group.rows(search.question) if row not in refuted]


def _has_limit(search: EventSearch, kind: LimitKind) -> bool:
    return any(each.limit.kind is kind for each in search.unanswered)


def _answered(search: EventSearch) -> EventSearch:
    """The search of the whole cluster has all placements, and all first deployments."""
    return attrs.evolve(search, unanswered=tuple(e for e in search.unanswered if e.cover is not Cover.SHARED_SEARCH))
