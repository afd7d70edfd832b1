"""A pod that finds a node only after the uncordon needs the whole drain to end, and so the proofs of other groups.

That is not circular. The search of a group uncordons a worker only after its own drain has ended, `guards.py` lets no
budget count on a server that needs the uncordon, and `way_back.py` lets no drain wait for a pod that lacks room.
"""

from collections.abc import Callable, Collection, Iterator, Mapping
from functools import cached_property
from typing import NamedTuple

import attrs

from clusterproof.checker.k8s.recovery.caveats.guarantees import with_allowance
from clusterproof.checker.k8s.recovery.cells import owners_in, workloads_behind
from clusterproof.checker.k8s.recovery.plan import EventPlan, WorkloadGroup
from clusterproof.checker.k8s.recovery.questions import Question, with_questions
from clusterproof.checker.k8s.recovery.room.shared_drains import SharedDrains, lacks_room
from clusterproof.checker.k8s.recovery.searches.event_search import EventResult, EventSearch
from clusterproof.checker.results.cell import EventCell, joined_cell
from clusterproof.checker.results.limit_kinds import LimitKind
from clusterproof.checker.results.stop_reason import INTERRUPTED, StoppedBy, StopReason
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.running.groups.scheduler import Scheduler
from clusterproof.data_classes import define
from clusterproof.groups import grouped
from clusterproof.limits import Limit
from clusterproof.properties.nodes import drain_is_not_blocked
from clusterproof.wording import dashed, some_of

Results = Mapping[EventSearch, EventResult]


def with_drains_of_others(
    plan: EventPlan, results: Results, scheduler: Scheduler, search_others: Callable[[EventPlan], Results]
) -> list[EventResult]:
    """The results, without a plain proof that waits for a drain which another group may hold up.

    search_others: searches groups that are not reported.
    """
    shared = SharedDrains(plan=plan)
    drained = {search: result for search, result in results.items() if shared.has_drain(search.question)}
    if not drained:
        return [*results.values()]
    drains = _Drains(shared=shared, results=drained, scheduler=scheduler, search_others=search_others)
    return [drains.judged(search) if search in drained else result for search, result in results.items()]


class _Doubts(NamedTuple):
    """The workloads that may hold up a drain."""

    holding: list[str]
    """Their drain is not proved to end."""
    limited: list[str]
    """The proof has a limit, or the pods are unknown."""


@define(eq=False, kw_only=True)
class _Drains:
    """Each further search runs only if a cell depends on it."""

    shared: SharedDrains
    results: Results
    scheduler: Scheduler
    search_others: Callable[[EventPlan], Results]
    _movable: dict[tuple[Question, tuple[str, ...]], set[str]] = attrs.field(init=False, factory=dict)
    _is_interrupted: bool = attrs.field(init=False)

    @_is_interrupted.default
    def _was_interrupted(self) -> bool:
        return _has_interrupt(self.results)

    def judged(self, search: EventSearch) -> EventResult:
        """The result of a search of the drain, with what the other groups mean for the rows that have passed."""
        # The simulation that stands in for a large search also uncordons without waiting for other groups.
        result, group = self.results[search].simulated or self.results[search], search.group
        passed = _passed_rows(result)
        if not passed or _is_whole_cluster(search):
            return result
        if not result.refuted and (own := self._unasked_holders(group)):
            return search.skipped(INTERRUPTED if self._is_interrupted else _waits_for(own))
        result = attrs.evolve(result, cells=(*result.cells, *self._limited_by_its_group(search, result, passed)))
        # The guarantee about a server assumes the uncordon, just as the server's own proof does.
        guards = group.guards if result.lifted else group.modelled_guards  # the other waits have kept their limits
        needed = (group, *(each.server for each in guards))
        suspects = [name for name in self._suspects if name not in group.workloads]
        near = {each: names for each in needed if (names := self.shared.may_wait_for(each, suspects))}
        rows = {each: own for each in near if (own := self._waiting_rows(search, each, passed))}
        if not rows:
            return result
        holding, limited = self._doubts
        if self._is_interrupted:
            return result if result.refuted else search.skipped(INTERRUPTED)
        # Counting needs the end of the drain as a premise, and more capacity resolves the doubt.
        short = {name for each in rows if lacks_room(each) for name in near[each]}
        if not result.refuted and (others := [name for name in holding if name in short]):
            return search.skipped(_waits_for(others))
        # A tied pod waits for the end of every drain by design, and only the other workload has a finding. Whoever
        # accepts that finding ends the drain by hand. So the cell names its condition, and fails no run.
        clients = self._clients_of(group, result.lifted)
        doubtful = dict.fromkeys((*holding, *(name for name in limited if name not in clients)))
        awaited = ((row, name) for name in doubtful for each in rows if name in near[each] for row in rows[each])
        cells = (self._limited_cell(search, row, names) for row, names in grouped(dict.fromkeys(awaited)).items())
        return attrs.evolve(result, cells=(*result.cells, *cells))

    def _limited_by_its_group(self, search: EventSearch, result: EventResult, passed: list[str]) -> Iterator[EventCell]:
        """A workload of the same search may also hold up the drain by what the model lacks, such as a finalizer."""
        group = search.group
        doubtful = {each.about for each in _limits_of_drains(result)}.intersection(group.workloads)
        others = grouped((row, name) for name in sorted(doubtful) for row in passed if row not in group.needing([name]))
        if others and self.shared.may_hold(group) and (lacks_room(group) or self.shared.may_be_tied(group)):
            for row in self._waiting_rows(search, group, [*others]):
                limit = Limit(LimitKind.DRAIN_OF_OTHERS, detail=some_of(others[row]))
                yield EventCell(workload=row, event=search.question.event, limits=(limit,))

    def _unasked_holders(self, group: WorkloadGroup) -> list[str]:
        """A late binding comes even if the group blocks its own drain, which named properties may leave unchecked."""
        if self._is_asked or not (lacks_room(group) and self.shared.may_hold(group)):
            return []
        return [name for name in self._doubts.holding if name in group.workloads]

    def _clients_of(self, server: WorkloadGroup, answered: Collection[Limit]) -> set[str]:
        """The workloads that may hold up a drain until a group answers, if its cells have a limit that says so."""
        needs = [need for need, limit in server.unmodelled_blockers.items() if limit not in answered]
        clients = (each for each in self.shared.plan.all_groups if any(one.need in needs for one in each.guards))
        return {name for each in clients for name in each.workloads}

    def _limited_cell(self, search: EventSearch, row: str, others: list[str]) -> EventCell:
        holding = [name for name in others if name in self._doubts.holding]
        advice = f"This assumption is not proved for {some_of(holding)}." if holding else ""
        limit = Limit(LimitKind.DRAIN_OF_OTHERS, detail=some_of(others), advice=advice)
        return EventCell(workload=row, event=search.question.event, limits=(limit,))

    def _waiting_rows(self, search: EventSearch, needed: WorkloadGroup, passed: list[str]) -> list[str]:
        """The passed rows of a search that may need the uncordon because of a group: their own, or a server."""
        if lacks_room(needed) or self.shared.may_be_tied_under_load(needed):
            return passed
        movable = self._without_uncordon(needed, search.question)
        if needed is search.group:
            return [row for row in passed if row not in movable]
        return [] if movable.issuperset(needed.workloads) else passed

    def _without_uncordon(self, group: WorkloadGroup, question: Question) -> set[str]:
        """The workloads of a group that are proved even if the drained worker stays cordoned."""
        key = question, (*group.objects, *group.workloads)
        if key not in self._movable and not self._is_interrupted:
            alone = attrs.evolve(group, promises={})
            plan, quiet = self.shared.plan, self.scheduler.quiet()
            if not plan.additions.properties:  # the group may be a server, whose pods must come back
                plan = plan.with_default_question()
            search = EventSearch(plan=plan, group=alone, question=question, unanswered=(), has_uncordon=False)
            (found,) = attrs.evolve(quiet, bounds=with_allowance(quiet.bounds)).run([search])
            self._is_interrupted = found.is_stopped_by(StoppedBy.USER)
            self._movable[key] = set(_passed_rows(found))
        return self._movable.get(key, set())

    @cached_property
    def _is_asked(self) -> bool:
        """Whether the end of the drain is among the properties."""
        asked = with_questions(self.shared.plan.request, [each.question for each in self.results]).properties
        return drain_is_not_blocked.name in map(dashed, asked)

    @cached_property
    def _unsearched(self) -> list[WorkloadGroup]:
        """A selection may have left a group out, and named properties may lack the one about drains."""
        plan = self.shared.plan
        is_answered = self._is_asked and not plan.additions.properties
        searched = {name for each in self.results for name in each.group.workloads if is_answered}
        return self.shared.holders(each for each in plan.all_groups if not searched.issuperset(each.workloads))

    @cached_property
    def _suspects(self) -> list[str]:
        """The workloads that may be among the doubts, as far as that is known without a further search."""
        holding, limited = self._doubts_in(self.results)
        return [*holding, *limited, *(name for each in self._unsearched for name in each.workloads)]

    @cached_property
    def _doubts(self) -> _Doubts:
        if not self._unsearched:
            return self._doubts_in(self.results)
        if self._is_interrupted:
            return _Doubts(self._suspects, [])
        others = attrs.evolve(self.shared.plan.with_default_question(), groups=tuple(self._unsearched))
        others = others.only(lambda _, question: self.shared.has_drain(question))
        found = self.search_others(others)
        self._is_interrupted = _has_interrupt(found)
        return self._doubts_in({**self.results, **found})

    def _doubts_in(self, results: Results) -> _Doubts:
        held = (each for each in self.shared.plan.whole.comparison.contradictions if each.only_drains)
        holding = [name for each in held for name in each.workloads or [each.about]]
        facts = self.shared.plan.whole.facts  # a part that may take capacity limits every drain already
        limited = [each.name for each in facts.unknown_parts if not facts.may_take_capacity(each)]
        for search, result in results.items():
            group = search.group
            drains = [one for one in result.result.properties if one.name == drain_is_not_blocked.name]
            unproved = [one for one in drains if one.verdict not in (Verdict.PROVED, None)]
            if unproved and self.shared.may_hold(group):
                owners = owners_in(group.constants)
                # A counterexample names one cause, and may hide that another workload of the group blocks a drain.
                holding += sorted({*group.workloads, *(e for one in unproved for e in workloads_behind(one, owners))})
            elif _limits_of_drains(result) and self.shared.may_hold(group):
                limited += group.workloads
        return _Doubts([*dict.fromkeys(holding)], [*dict.fromkeys(limited)])


def _limits_of_drains(result: EventResult) -> list[Limit]:
    """What may block a drain although it is proved. Only the cells say that a group fails at its largest size."""
    drains = (one for one in result.result.properties if one.name == drain_is_not_blocked.name)
    caveats = [each for one in drains for each in one.caveats if not (each.is_minor or each.is_of_the_input)]
    return caveats + [each for cell in result.cells for each in cell.limits if each.kind is LimitKind.LARGEST_SIZE]


def _waits_for(holders: Collection[str]) -> StopReason:
    return StopReason(
        f"A pod may not fit on any node until the drain has finished, and {some_of(holders)} may block "
        "the drain. Resolve that first, and then run the check again."
    )


def _has_interrupt(results: Results) -> bool:
    return any(each.is_stopped_by(StoppedBy.USER) for each in results.values())


def _is_whole_cluster(search: EventSearch) -> bool:
    """Whether its model has all groups: see `whole_cluster.py`."""
    return not search.plan.all_groups


def _passed_rows(result: EventResult) -> list[str]:
    """The rows that are proved, or only simulated. The result of a search itself has none of the latter."""
    cells = (joined_cell(key, own) for key, own in grouped((each.key, each) for each in result.cells).items())
    return [each.workload for each in cells if each.passes]
