"""Divides the searches of a group that is joined only by quotas which delay new pods: see `quota_reach.py`.

The plan keeps the whole group, so its simulations, scenarios, guarantees, traces and key all have the quotas. Only the
proof is divided. Of a fair run of the group, keep the steps of one part. A quota has only disabled creations there, and
from some state on it admits each missing pod. So these steps are a fair run of the part with delayed creations. The
parts still share the uncordon, for which `room/drains.py` answers as it does for any groups.
"""

from collections.abc import Iterator, Sequence

import attrs

from clusterproof.checker.k8s.recovery.caveats.additions import may_divide
from clusterproof.checker.k8s.recovery.caveats.left_out import UNFINISHED, unplayed
from clusterproof.checker.k8s.recovery.caveats.simplifications import SEARCHED_SIZES, Cover, Simplification
from clusterproof.checker.k8s.recovery.cells import awaited_by_drains, owners_in, without_bystanders, workloads_behind
from clusterproof.checker.k8s.recovery.plan import EventPlan, WorkloadGroup
from clusterproof.checker.k8s.recovery.planning import independent_parts
from clusterproof.checker.k8s.recovery.searches.event_search import EventSearch
from clusterproof.checker.request.request import DELAYING_QUOTAS
from clusterproof.checker.results.result import PropertyResult
from clusterproof.checker.results.verdict import Verdict
from clusterproof.groups import grouped
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.one_way_needs import guards_deletions
from clusterproof.models.kubernetes.recovery.obstacles import may_replace_again
from clusterproof.wording import some_of


def divided_under_quotas(searches: Sequence[EventSearch]) -> list[EventSearch]:
    """The searches for the same cells. Those of one part follow each other, because they share their work."""
    found: list[EventSearch] = []
    for group, own in grouped((each.group, each) for each in searches).items():
        wanted = [*filter(_only_delays, own)] if _has_only_delaying_quotas(own[0].plan, group) else []
        parts = _parts_of(own[0].plan, group) if wanted else []
        divided = [each for each in wanted if parts and all(_can_stand_alone(part, each) for part in parts)]
        found += (one for part in parts for each in divided for one in _search_of(part, each))
        found += (each for each in own if each not in divided)
    return found


# ---------------------------------------------------------------- the premises


def _has_only_delaying_quotas(plan: EventPlan, group: WorkloadGroup) -> bool:
    """A plan without `all_groups` is that of the whole cluster on its real nodes."""
    if not (group.inputs.delaying_quotas and plan.all_groups and plan.additions.is_plain and may_divide(plan.request)):
        return False
    if plan.request.group or group.judged_elsewhere or group.loses_a_zone or len(group.workloads) == 1:
        return False
    return all(Ref.to(each.manifest) in group.inputs.delaying_quotas for each in group.constants.quotas.values())


def _only_delays(search: EventSearch) -> bool:
    """Whether the argument holds for a search that is still needed. One that could not be simulated keeps its quota."""
    if search.is_decided or search.too_late or not (search.is_simulated or search.group.exceeds_the_model):
        return False
    return not _needs_spare_quota(search) and _deleted_pods_stop_counting(search) and not _may_lack_capacity(search)


def _needs_spare_quota(search: EventSearch) -> bool:
    """Only a rollout has more active pods than replicas, and its old pods may stay until the new ones are admitted."""
    return search.question.effects.rolls_out and bool(search.group.inputs.tight_quotas)


def _deleted_pods_stop_counting(search: EventSearch) -> bool:
    """A webhook may keep a deleted pod, and pods that are replaced without end may always fill the quota."""
    model = search.group.constants
    if any(map(guards_deletions, (*model.webhooks, *(each.need for each in search.group.guards)))):
        return False
    return not may_replace_again(model, loses_node=search.question.effects.fails_a_worker)


def _may_lack_capacity(search: EventSearch) -> bool:
    """Whether one part may preempt another, or take its last place for good. `lacking` has both.

    A mere wait keeps no group together. A pod without a node takes no place, so to the others a late creation is a
    late binding, for which both arguments of `room/` allow. But these begin while all pods run, so only the joined
    search finds a first deployment that strands a pod.
    """
    group, room = search.group, search.plan.room
    if group.new_nodes:
        return True
    if room is None:  # then `independent_parts` requires that all pods fit on every node
        return False
    found = room.settle(group.workloads, search.question)
    own = (room.load.pods[name] for name in group.workloads if name in room.load.pods)
    return bool(found.lacking or found.adders) or any(map(room.may_lack_first_place, own))


def _can_stand_alone(part: WorkloadGroup, search: EventSearch) -> bool:
    """Whether the delays, and the records of the whole group, cover all that the search of a part lacks."""
    if _may_preempt_its_own(part):
        return False
    if part.is_idle or search.question not in part.questions:
        return True
    model = part.constants
    if model.autoscalers or (model.jobs and part.quota_delay(search.question)):
        return False  # no delay holds up the pods of a Job, and an autoscaler may replace pods without end
    own = (each for each in part.simplifications if each.cover is Cover.NOTHING and each.concerns(search.question))
    return {each.limit for each in own} <= {each.limit for each in search.unanswered}


def _may_preempt_its_own(part: WorkloadGroup) -> bool:
    """With enough capacity, a pod preempts only one that its rules avoid, and such rules put both into one part.

    The victims are replaced although the count has them at rest, so this also matters in a part without a search.
    """
    return bool(part.constants.preempting_pods)


# ---------------------------------------------------------------- the parts


def _parts_of(plan: EventPlan, group: WorkloadGroup) -> list[WorkloadGroup]:
    """Each part takes the delays of all guards of the group, which only adds runs."""
    parts = independent_parts(plan.altered({DELAYING_QUOTAS: "off"}), group)
    if len(parts) == 1 or all(each.is_idle for each in parts):  # idle parts alone would give no verdict
        return []
    detail = f"under {some_of(sorted(map(str, group.inputs.delaying_quotas)))}, {UNFINISHED}"
    return [
        attrs.evolve(
            part.with_records([unplayed(Cover.RUN_WITH_QUOTA, part.workloads, detail)]),
            under_quota=group,
            guards=tuple(
                attrs.evolve(e, client=part.objects) if e.client == group.objects else e for e in group.guards
            ),
            promises=group.promises,
            unmodelled_blockers=group.unmodelled_blockers,
        )
        for part in parts
    ]


def _search_of(part: WorkloadGroup, search: EventSearch) -> Iterator[EventSearch]:
    """Yield the share of a part in a search. In the rollout of another part, it only keeps its findings."""
    refuted, is_asked = tuple(_refuted_in(part, search)), search.question in part.questions
    if not (is_asked or refuted):
        return
    yield attrs.evolve(
        search,
        group=part,
        refuted=refuted,
        waiting=tuple(each for each in search.waiting if each.workload in part.workloads),
        within_reach=search.within_reach.intersection(one.key for one in refuted if _has_the_run(part, search, one)),
        is_decided=part.is_idle or not is_asked,
        unanswered=tuple(_unanswered(part, search)),
    )


def _has_the_run(part: WorkloadGroup, search: EventSearch, one: PropertyResult) -> bool:
    """Whether a part can repeat a counterexample of the whole group. It lacks the drains that other parts block."""
    owners = owners_in(search.group.constants)
    is_own = all(awaited_by_drains(each, owners).issubset(part.workloads) for each in one.traces)
    return is_own and part.inputs.topology == search.group.inputs.topology


def _refuted_in(part: WorkloadGroup, search: EventSearch) -> Iterator[PropertyResult]:
    """What the simulations of the whole group have found about a part, or about no workload in particular."""
    owners = owners_in(search.group.constants) if search.refuted else {}
    for one in without_bystanders(search.refuted, owners):
        behind = workloads_behind(one, owners).intersection(search.group.workloads)
        if one.verdict is Verdict.REFUTED and not (behind and behind.isdisjoint(part.workloads)):
            yield one


def _unanswered(part: WorkloadGroup, search: EventSearch) -> Iterator[Simplification]:
    """The records of the group stand. But only a part whose own placement matters needs a search at another size."""
    covers = {each.cover for each in part.simplifications}
    for record in search.unanswered:
        is_needed = record.cover in covers or record.cover not in SEARCHED_SIZES
        if is_needed and not {*record.rows}.isdisjoint(part.workloads):
            yield record
    if not search.is_simulated:
        yield from (each for each in part.simplifications if each.cover is Cover.RUN_WITH_QUOTA)
