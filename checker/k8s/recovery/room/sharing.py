"""Answers what counting has left open: by a simulated shortage, or else by a search of the whole cluster."""

from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress

import attrs

from clusterproof.checker.interrupts import dropped_when, immediate_interrupts
from clusterproof.checker.k8s.cluster.subjects import chosen_properties
from clusterproof.checker.k8s.recovery.caveats.simplifications import Cover, Simplification
from clusterproof.checker.k8s.recovery.cells import is_false_start, owners_in, repeats, workloads_behind
from clusterproof.checker.k8s.recovery.plan import EventPlan
from clusterproof.checker.k8s.recovery.questions import Question
from clusterproof.checker.k8s.recovery.room.records import one_placement_only
from clusterproof.checker.k8s.recovery.room.whole_cluster import WholeSearch
from clusterproof.checker.k8s.recovery.room.witnesses import Witnesses
from clusterproof.checker.k8s.recovery.searches.event_search import EventResult, EventSearch
from clusterproof.checker.results.cell import EventCell, joined_cell
from clusterproof.checker.results.limit_kinds import LimitKind
from clusterproof.checker.results.result import PropertyResult
from clusterproof.checker.results.verdict import Verdict
from clusterproof.deadlines import Overdue
from clusterproof.groups import grouped
from clusterproof.properties.workloads import CONVERGE

Simulate = Callable[[EventPlan], list[EventSearch]]
"""Simulates the groups of a plan, and returns their searches."""
Prove = Callable[[EventPlan], Sequence[EventResult]]
"""Searches the groups of a plan at once, and shows no finding."""


def with_shortages(
    searches: Sequence[EventSearch], witnesses: Witnesses, on_refuted: Callable[[PropertyResult], None]
) -> list[EventSearch]:
    """The searches with the shortages that a simulation of the whole cluster finds in their cells."""
    for search in searches:
        known = len(witnesses.found)
        with suppress(KeyboardInterrupt, Overdue), dropped_when(witnesses.is_overdue):
            witnesses.look_for(search.group, search.question, _open_rows(search))
        for failure in witnesses.found[known:]:
            if not is_false_start(failure.result, search.group.running):
                on_refuted(failure.result)

    def completed(search: EventSearch) -> EventSearch:
        names = {each.name for each in chosen_properties(search.request)}
        found = (each.result for each in witnesses.of(search.group, search.question))
        asked = [one for one in found if one.name in names]
        # The trace of a group alone lacks the other pods on its nodes, and may not begin as the dump does.
        alone = [
            one
            for one in search.refuted
            if not (all(e.shortage and e.events for e in one.traces) and repeats(one, asked))
        ]
        search = attrs.evolve(search, refuted=(*alone, *(one for one in asked if not repeats(one, alone))))
        is_all = names == {CONVERGE} and len(search.group.workloads) == 1 and not _open_rows(search)
        return attrs.evolve(search, is_decided=search.is_decided or is_all)

    return [*map(completed, searches)]


def with_whole_searches(searches: Sequence[EventSearch], simulate: Simulate, prove: Prove) -> list[EventSearch]:
    """Search the whole cluster for the cells that are still open: from the dump's placement, or else from all.

    A cell gets the more serious verdict of both searches, so that one answers the record of the other. If the
    counterexamples of the whole cluster would not be real, only its proofs count.
    """
    changed, further = dict[EventSearch, EventSearch](), list[EventSearch]()
    for own, whole in _whole_searches(_limited_by(searches, LimitKind.NO_ROOM), from_dump=True):
        if whole.can_refute:
            further += simulate(whole.plan)
            changed |= {each: _answered(each, whole, ()) for each in own if whole.can_prove}
        elif whole.can_prove:
            changed |= _proved(own, whole, prove)
    return [*(changed.get(each, each) for each in searches), *further]


def in_every_placement(searches: Sequence[EventSearch], prove: Prove) -> list[EventSearch]:
    """Lift the limit to the dump's placement where the whole cluster is proved in all. The others refute nothing."""
    wanted = _whole_searches(_limited_by(searches, LimitKind.ONE_PLACEMENT), from_dump=False)
    changed = dict(pair for own, whole in wanted if whole.can_prove for pair in _proved(own, whole, prove))
    return [changed.get(each, each) for each in searches]


def _whole_searches(
    searches: Sequence[EventSearch], *, from_dump: bool
) -> Iterator[tuple[list[EventSearch], WholeSearch]]:
    """For each event, some searches and the one that asks their questions of the whole cluster."""
    for own in grouped((each.question.event, each) for each in searches).values():
        questions: list[Question] = [*dict.fromkeys(each.question for each in own)]
        rows = [*dict.fromkeys(name for each in own for name in each.group.workloads)]
        whole = None
        with suppress(KeyboardInterrupt), immediate_interrupts():
            whole = WholeSearch.of(own[0].plan, rows, questions, from_dump=from_dump)
        if whole:
            yield own, whole


def _proved(
    searches: Sequence[EventSearch], whole: WholeSearch, prove: Prove
) -> Iterator[tuple[EventSearch, EventSearch]]:
    """The searches all of whose cells the whole cluster proves, each with its answered form."""
    parts = grouped((cell.key, cell) for each in prove(whole.plan) for cell in each.cells)
    cells = {key: joined_cell(key, own) for key, own in parts.items()}
    proved = {key: cell for key, cell in cells.items() if cell.verdict is Verdict.PROVED}
    for search in searches:
        keys = [(row, search.question.event) for row in search.group.rows(search.question)]
        if all(key in proved for key in keys):
            yield search, _answered(search, whole, [proved[key] for key in keys])


def _open_rows(search: EventSearch) -> list[str]:
    """The workloads of its cells that no simulation has refuted."""
    owners = owners_in(search.group.constants)
    refuted = {name for one in search.refuted for name in workloads_behind(one, owners)}
    return [] if search.is_decided else [row for row in search.group.rows(search.question) if row not in refuted]


def _limited_by(searches: Sequence[EventSearch], kind: LimitKind) -> list[EventSearch]:
    provable = (each for each in searches if not each.question.effects.loses_a_zone)
    return [e for e in provable if any(each.limit.kind is kind for each in e.unanswered) and _open_rows(e)]


def _answered(search: EventSearch, whole: WholeSearch, cells: Sequence[EventCell]) -> EventSearch:
    """A search of the whole cluster in all placements also has all first deployments.

    cells: those of the whole cluster that are not reported. Their limits and excuses still hold.
    """
    left = [each for each in search.unanswered if each.cover is not Cover.SHARED_SEARCH]
    left += (Simplification(cover=Cover.NOTHING, limit=one, rows=(e.workload,)) for e in cells for one in e.limits)
    if whole.is_from_dump:
        left.append(one_placement_only(search.group, search.question))
    waiting = (EventCell(workload=e.workload, event=e.event, excuse_kind=e.excuse_kind) for e in cells if e.excuse_kind)
    return attrs.evolve(search, unanswered=tuple(left), waiting=(*search.waiting, *waiting))
