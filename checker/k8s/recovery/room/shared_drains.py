"""Tells, without a search, which groups may hold up a drain, and which pods may then wait for the uncordon."""

from collections.abc import Collection, Iterable
from functools import cached_property

from clusterproof.checker.k8s.cluster.packing.load import Load
from clusterproof.checker.k8s.recovery.plan import EventPlan, WorkloadGroup
from clusterproof.checker.k8s.recovery.questions import Question
from clusterproof.checker.k8s.recovery.room.bound import may_need_its_node
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.one_way_needs import guards_deletions
from clusterproof.properties.nodes import drain_is_not_blocked


@frozen(kw_only=True, eq=False)
class SharedDrains:
    """All groups share the uncordon of a worker, which waits for the whole drain. Each "no" here is certain."""

    plan: EventPlan

    def has_drain(self, question: Question) -> bool:
        """Whether a worker is drained and uncordoned in the runs of a question, as its event or beside it."""
        return question.effects.drains or self.plan.additions.drains

    def holders(self, groups: Iterable[WorkloadGroup]) -> list[WorkloadGroup]:
        """Those of some groups that may hold up a drain."""
        drained = (group for group in groups if any(map(self.has_drain, group.questions)))
        return [*filter(self.may_hold, drained)]

    def may_hold(self, group: WorkloadGroup) -> bool:
        """Without a budget or a webhook, only something that the model lacks can, such as a finalizer."""
        needs = (*group.constants.webhooks, *(each.need for each in group.guards))
        if group.constants.budgets or group.constants.user.missing_flags or any(map(guards_deletions, needs)):
            return True
        if group.is_idle:  # the plan has judged the limits of its Jobs
            return False
        limits = self.plan.whole.facts.limits(group.scope, group.workloads)
        return any(each.is_own and each.concerns(drain_is_not_blocked) for each in limits)

    def may_wait_for(self, group: WorkloadGroup, others: Collection[str]) -> list[str]:
        """Those of some workloads that may be on a worker to which a pod of a group has to return."""
        others = [name for name in others if name not in group.workloads]
        if not (others and (lacks_room(group) or self.may_be_tied(group))):
            return []
        pods = self._load.pods
        nodes = {n for name in _in_the_model(group) if name in pods for n in pods[name].allowed | pods[name].homes}
        return [name for name in others if name not in pods or pods[name].may_be_on(nodes)]

    def may_be_tied(self, group: WorkloadGroup) -> bool:
        """Whether the rules or the volumes of a group may allow a new pod only the drained worker."""
        if self.plan.additions.has_further_events or (self.plan.has_node_sizes and self.plan.room is None):
            return True  # nothing has counted what else may close a node
        return _has_tied_pod(self._load, group) or self.may_be_tied_under_load(group)

    def may_be_tied_under_load(self, group: WorkloadGroup) -> bool:
        """The same at a size that the search of the group lacks. Assumed nodes grow with the size."""
        largest = {name: each.max for name, each in group.sizes.items() if each.min < each.max}
        if not (largest and self.plan.whole.has_given_nodes(self.plan.whole.request)):
            return False
        return _has_tied_pod(self._load.with_counts(largest), group)

    @cached_property
    def _load(self) -> Load:
        return self.plan.load()


def lacks_room(group: WorkloadGroup) -> bool:
    """Whether the pods of other groups may leave one of its pods only the drained worker."""
    return any(each.effects.drains for each in group.waits_for_room)


def _has_tied_pod(load: Load, group: WorkloadGroup) -> bool:
    return any(may_need_its_node(load, load.pods[name]) for name in _in_the_model(group) if name in load.pods)


def _in_the_model(group: WorkloadGroup) -> tuple[str, ...]:
    return *group.workloads, *group.judged_elsewhere
