"""A pod that finds room only after the uncordon needs the whole drain to end, and so the proofs of other groups."""

from __future__ import annotations

from collections.abc import Sequence

import attrs

from clusterproof.checker.recovery.event_search import EventResult, EventSearch
from clusterproof.checker.recovery.guarantees import Guarantees
from clusterproof.checker.recovery.guards import Guards
from clusterproof.checker.recovery.plan import EventPlan, WorkloadGroup
from clusterproof.checker.recovery.questions import DRAIN, Question
from clusterproof.checker.results.cell import EventCell
from clusterproof.checker.results.stop_reason import StopReason
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.running.scheduler import Scheduler
from clusterproof.limits import Limit, LimitKind
from clusterproof.models.kubernetes.one_way_needs import guards_deletions
from clusterproof.properties.nodes import drain_is_not_blocked
from clusterproof.wording import some_of


def with_drains_of_others(
    plan: EventPlan, searches: Sequence[EventSearch], found: Sequence[EventResult], scheduler: Scheduler
) -> list[EventResult]:
    """The results, without the proofs that wait for a drain which another group may hold up.

    That is not circular: no group that a drain waits for needs the uncordon because of room.
    """
    results = dict(zip(searches, found, strict=True))
    waiting = [each for each, result in results.items() if _needs_the_uncordon(each, result) and not result.refuted]
    if not waiting:
        return [*found]
    holding, limited = _doubts(plan, waiting[0], results, scheduler)
    for search in waiting:
        own, event = search.group.workloads, search.question.event
        if others := [name for name in holding if name not in own]:
            why = (
                f"A pod may not fit on any node until the drain has finished, and {some_of(others)} may block "
                "the drain. Resolve that first, and then run the check again."
            )
            results[search] = search.skipped(StopReason(why))
        elif others := [name for name in limited if name not in own]:
            limits = (Limit(LimitKind.DRAIN_OF_OTHERS, detail=some_of(others)),)
            cells = (EventCell(workload=row, event=event, limits=limits) for row in own)
            results[search] = attrs.evolve(results[search], cells=(*results[search].cells, *cells))
    return [*results.values()]


def _needs_the_uncordon(search: EventSearch, result: EventResult) -> bool:
    """Whether a pod of its group may wait for room until then, or a pod of a group that it takes for granted.

    The guarantee about such a server assumes that its old place becomes free, just as the server's own proof does.
    """
    group = search.group
    guards = group.guards if result.lifted else group.modelled_guards  # the other waits have kept their limits
    needed = (group, *(each.server for each in guards))
    return search.question.start == DRAIN and any(search.question in each.waits_for_room for each in needed)


def _doubts(
    plan: EventPlan, like: EventSearch, results: dict[EventSearch, EventResult], scheduler: Scheduler
) -> tuple[list[str], list[str]]:
    """The workloads whose drain is not proved to end, and those whose proof has a limit. like: searches a drain."""
    holders = [each for each in plan.all_groups if like.question in each.questions and _may_hold_a_drain(plan, each)]
    known = {search: result for search, result in results.items() if search.question == like.question}
    if not plan.request.properties:
        searched = {name for each in known for name in each.group.workloads}
        holders = [each for each in holders if not searched.issuperset(each.workloads)]
    # A selection may have left a group out, and named properties may lack the one about drains.
    missing = _drain_searches(plan, holders, like.question, scheduler)
    quiet = attrs.evolve(scheduler.check, checkpoints=None, stop_at_first=False, expects_findings=True)
    known |= zip(missing, attrs.evolve(scheduler, check=quiet).run(missing, lambda *_: None), strict=True)
    holding, limited = list[str](), list[str]()
    for search, result in known.items():
        if search.plan.room is None or not _may_hold_a_drain(plan, search.group):
            continue
        drains = [one for one in result.result.properties if one.name == drain_is_not_blocked.name]
        if any(one.verdict not in (Verdict.PROVED, None) for one in drains):
            holding += search.group.workloads
        elif any(not each.is_minor for one in drains for each in one.caveats):
            limited += search.group.workloads
    return holding, limited


def _drain_searches(
    plan: EventPlan, groups: Sequence[WorkloadGroup], drain: Question, scheduler: Scheduler
) -> list[EventSearch]:
    """The searches that show whether some groups let a drain end.

    They must allow for the guards of these groups, because a budget waits for pods that a webhook may refuse.
    """
    own = tuple(attrs.evolve(each, questions=(drain,)) for each in groups)
    plan = attrs.evolve(plan, request=attrs.evolve(plan.request, properties=()), groups=own)
    plan = Guards(plan, Guarantees(plan, scheduler), lambda: scheduler.limit.left() != 0).divided_plan()
    return [EventSearch(plan=plan, group=each, question=drain, unanswered=()) for each in plan.groups]


def _may_hold_a_drain(plan: EventPlan, group: WorkloadGroup) -> bool:
    """Without a budget or a webhook, only something that the model lacks can, such as a finalizer."""
    needs = (*group.constants.webhooks, *(each.need for each in group.guards))
    if group.constants.budgets or group.constants.user.missing_flags or any(map(guards_deletions, needs)):
        return True
    limits = plan.whole.facts.limits(group.scope, group.workloads)
    return any(e.concerns(drain_is_not_blocked) and not (e.is_cluster_wide or e.limit.is_minor) for e in limits)
