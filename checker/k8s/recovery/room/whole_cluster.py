"""Plans the search in which a small cluster is one group on its real nodes, and says what its verdicts are worth."""

from collections.abc import Sequence

import attrs

from clusterproof.checker.k8s.cluster.packing.load import Load
from clusterproof.checker.k8s.cluster.packing.packing import Packing
from clusterproof.checker.k8s.recovery.plan import EventPlan
from clusterproof.checker.k8s.recovery.planning import planned_group, with_its_guards
from clusterproof.checker.k8s.recovery.questions import Question
from clusterproof.checker.k8s.recovery.room.counting import with_room
from clusterproof.checker.k8s.recovery.room.records import advice_for
from clusterproof.checker.k8s.recovery.room.settling import Room
from clusterproof.checker.request.request import AUTOSCALED, DUMP, PLACEMENT, SHARED
from clusterproof.data_classes import frozen
from clusterproof.groups import grouped
from clusterproof.models.kubernetes.api.manifests import is_workload
from clusterproof.models.kubernetes.decisions.preemption import NEVER
from clusterproof.models.kubernetes.manifests import ManifestError

MAX_PODS = 60
"""No search of a whole cluster with more pods ends, and even its simulation takes minutes."""


@frozen(kw_only=True, eq=False)
class WholeSearch:
    """The search of a whole cluster for some cells."""

    plan: EventPlan
    """It has one group."""
    is_from_dump: bool
    """Whether it begins only in the placement of the dump."""
    can_prove: bool
    """Whether its model has all that may keep a pod from its room."""
    can_refute: bool
    """Whether all its runs are real, and begin where the dump has the pods if there is one."""

    @classmethod
    def of(
        cls, plan: EventPlan, rows: Sequence[str], questions: Sequence[Question], *, from_dump: bool
    ) -> WholeSearch | None:
        """None if the cluster is too large. from_dump: whether to begin in the dump's placement, if it has all pods."""
        assert plan.room is not None
        load, whole = plan.room.load, plan.whole
        if sum(each.at_rest for each in load.pods.values()) > MAX_PODS:
            return None
        if load.preempting and any(each.workload for each in questions):  # then a rollout may harm any other workload
            rows = sorted(name for name in whole.names if is_workload(name) and whole.has_row(name))
        request, is_from_dump = with_room(plan.request, SHARED), from_dump and load.is_all_dumped
        if is_from_dump:
            request = attrs.evolve(request, settings={**request.settings, PLACEMENT: DUMP, AUTOSCALED: plan.room.size})
        objects = tuple(sorted(whole.names)) if is_from_dump else ()  # a named group is not divided
        try:
            group = planned_group(whole, attrs.evolve(request, group=objects), questions, None, rows).built()
        except ManifestError:
            return None
        if group.exceeds_the_model:
            return None
        advice = advice_for(plan.room).removesuffix(".")
        group = attrs.evolve(group, joined_by=f"their requests may fill the nodes. {advice}")
        return cls(
            plan=attrs.evolve(plan, request=request, groups=(group,), room=None, all_groups=(), counted=()),
            is_from_dump=is_from_dump,
            can_prove=_is_complete(load, questions) and _begins_as_dumped(plan.room, is_from_dump=is_from_dump),
            can_refute=_is_exact(plan) and (is_from_dump or not load.has_dump) and not _may_grow(plan, questions),
        )


def _may_grow(plan: EventPlan, questions: Sequence[Question]) -> bool:
    """Whether a new node may end a shortage in the model, which has only the present ones."""
    room = plan.room
    if room is None or room.growth is None:
        return False
    if any(each.new_nodes and not {*each.questions}.isdisjoint(questions) for each in plan.groups):
        return True
    return any(room.settle([name], each).adders for each in questions for name in room.load.pods)


def _is_complete(load: Load, questions: Sequence[Question]) -> bool:
    """No model has the Jobs of a dump, which must then end by themselves, and none drains a node that is cordoned."""
    if any(each.is_stand_in and each.ends and each.has_init_containers for each in load.pods.values()):
        return False
    if not all(each.is_exact for each in load.preempting):  # in the model, it may have a place without preempting
        return False
    has_cordoned_pods = any(node.unschedulable and load.on_node[n] for n, node in load.scope.nodes.items())
    return not (has_cordoned_pods and any(each.effects.drains for each in questions))


def _begins_as_dumped(room: Room, *, is_from_dump: bool) -> bool:
    """Whether the model has the state of the dump, if there is one.

    Larger pods are no safe stand-in here: one that fits nowhere leaves a gap, which the real pod may take.
    """
    load = room.load
    lasting = [each for each in load.pods.values() if not each.ends]
    if not all(each.is_certain and not each.is_resized for each in lasting):
        return False
    if is_from_dump:  # a Pending pod would get just one of the nodes that it may take
        now = Packing.of_dump(load)
        return not any(each.pending and now.with_room_for(each) for each in load.movable)
    placed = (each for each in load.movable if each.placed)
    is_reachable = all(each.homes <= each.nodes and room.way_back.do_rules_allow_homes(each) for each in placed)
    return is_reachable and not (load.has_dump and load.overcommitted)


def _is_exact(plan: EventPlan) -> bool:
    """Whether each pod has its real size and rules in the model, and none would preempt a pod that only takes room."""
    assert plan.room is not None
    lasting = [each for each in plan.room.load.pods.values() if not each.ends]
    may_evict = [each for each in lasting if each.pod.spec.preemption_policy != NEVER]
    staying = plan.whole.dumped.staying
    if any(each.priority < one.pod.spec.priority and each.node in one.allowed for one in may_evict for each in staying):
        return False
    return all(each.is_exact and not each.is_resized for each in lasting)


def _has_offers(plan: EventPlan) -> bool:
    """Whether any pod could get a new node. Runs with several events may need one, although no single event does."""
    growth = plan.room.growth if plan.room else None
    events = {question.effects for each in plan.groups for question in each.questions}
    return growth is not None and any(
        any(growth.offers(pods, event, pods.allowed)) for event in events for pods in growth.load.movable
    )


def with_shared_room(plan: EventPlan) -> EventPlan | None:
    """The plan in which a small cluster is one group; None if that adds no real run."""
    if plan.room is None or plan.room.load.is_ample or _has_offers(plan) or not plan.groups:
        return None
    rows = [*dict.fromkeys(name for each in plan.groups for name in each.workloads)]
    questions = [*dict.fromkeys(question for each in plan.groups for question in each.questions)]
    apart = grouped((each.effects.loses_a_zone, each) for each in questions).values()
    searches = (WholeSearch.of(plan, rows, each, from_dump=True) for each in apart)
    plans = [each.plan for each in searches if each is not None and each.can_refute]
    if len(plans) < len(apart):
        return None
    return attrs.evolve(plans[0], groups=tuple(group for each in plans for group in each.groups))


def for_simulations(plan: EventPlan) -> EventPlan:
    """The plan for runs that prove nothing. Each group has its guards, and a small cluster shares its room."""
    return with_shared_room(plan) or attrs.evolve(plan, groups=tuple(with_its_guards(plan, e) for e in plan.groups))
