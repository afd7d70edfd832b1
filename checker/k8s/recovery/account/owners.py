"""The entries for the owners of pods."""

from collections.abc import Collection, Iterator, Mapping, Sequence
from functools import cached_property

import attrs

from clusterproof.checker.k8s.cluster.facts.other_owners import other_owners
from clusterproof.checker.k8s.cluster.present.owners import own_and_other_pods
from clusterproof.checker.k8s.recovery.account.hindrances import shrinking_rows
from clusterproof.checker.k8s.recovery.capacity.losses import CountedEvent
from clusterproof.checker.k8s.recovery.caveats.spared_nodes import has_one_node, named_only_node
from clusterproof.checker.k8s.recovery.cells import cells_of
from clusterproof.checker.k8s.recovery.plan import EventPlan
from clusterproof.checker.k8s.recovery.questions import UNASKED_KINDS, asked_events, effects_of, why_no_rollout
from clusterproof.checker.k8s.recovery.room.counting import needs_in
from clusterproof.checker.request.inputs import Inputs
from clusterproof.checker.results.account import AnsweredBy, Entry, Exemption, WhyOpen
from clusterproof.checker.results.cell import CellKey
from clusterproof.data_classes import frozen
from clusterproof.groups import grouped, reachable
from clusterproof.models.kubernetes.api import Manifests
from clusterproof.models.kubernetes.api.manifests import WORKLOAD_KINDS
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.api.status import PodStatus
from clusterproof.models.kubernetes.components.effects import Effects
from clusterproof.models.kubernetes.setup.workloads import Workload, full_name, workloads_of


def owner_entries(plan: EventPlan, inputs: Inputs) -> Iterator[Entry]:
    """Each owner with each asked event. plan: before any selection. inputs: as they were read."""
    manifests = inputs.applied[0]
    events = asked_events(plan.request)
    effects = {each.name: effects_of(each) for each in events}
    owners = _Owners(plan, shrinking_rows(plan.whole, manifests), effects)
    read = {str(Ref.to(each)) for each in manifests.of_kinds(*WORKLOAD_KINDS)}
    _, others = own_and_other_pods(manifests, manifests.status.pods)
    running = grouped((str(each.workload_ref), each) for each in others if each.is_active and not each.is_mirror)
    unknown = [*_unknown_objects(manifests, running)]
    for event in events:
        yield from (owners.of_workload(Entry(name, event.name)) for name in sorted(read))
        yield from (owners.of_pods(Entry(name, event.name), own) for name, own in running.items() if name not in read)
        yield from (Entry(name, event.name, answer) for name, answer in unknown)


def _unknown_objects(manifests: Manifests, running: Collection[str]) -> Iterator[tuple[str, AnsweredBy | Exemption]]:
    """The objects that may own pods of which none is listed, each with its answer for all events."""
    for other, has_pods in other_owners(manifests):
        ref = Ref.to(other)
        if str(ref) not in running:
            exemption = Exemption.UNKNOWN_OWNER if has_pods else Exemption.UNKNOWN_KIND
            yield str(ref), exemption if ref in manifests.selection else AnsweredBy.SELECTION


def _unplaced(entry: Entry, workloads: set[str], counted: CountedEvent) -> Entry | None:
    """The open entry if a pod gets no node although it has no excuse, and lacks no capacity."""
    for each in counted.losses:
        if any(name in workloads and not adder for name, adder in each.held_back):
            return entry.left_open(WhyOpen.NO_OTHER_NODE, each.loss.name)
        if workloads & each.unreplaced:
            return entry.left_open(WhyOpen.NOT_REPLACED, each.loss.name)
        if any(pods.name in workloads and not pods.pending for pods in each.removal.start.left):
            return entry.left_open(WhyOpen.NO_PLACE)
    return None


@frozen(eq=False)
class _Owners:
    """Finds the answer of one entry at a time."""

    plan: EventPlan
    shrinking: Mapping[str, int]
    effects: Mapping[str, Effects]
    """Those of each asked event."""

    def of_workload(self, entry: Entry) -> Entry:
        """The entry of a workload that was read."""
        kind, effects = Ref.named(entry.about).kind, self.effects[entry.event]
        if not self.plan.whole.has_row(entry.about):
            return self._without_a_row(entry, {entry.about}, AnsweredBy.SELECTION)
        if kind in UNASKED_KINDS:
            return attrs.evolve(entry, answer=Exemption.BARE_POD if kind == "Pod" else Exemption.JOB)
        if entry.about in self._without_pods:
            return attrs.evolve(entry, answer=Exemption.NO_PODS)
        if effects.loses_a_worker and has_one_node(self.plan) and not named_only_node(self.plan):
            return attrs.evolve(entry, answer=Exemption.ONLY_NODE)
        if (entry.about, entry.event) in self._cells:
            doubt = None if effects.keeps_pods else self._unlike_its_manifest(entry)
            return doubt or attrs.evolve(entry, answer=AnsweredBy.VERDICT)
        if effects.rolls_out and (why := why_no_rollout(self._workloads[entry.about])):
            return attrs.evolve(entry, answer=Exemption.NO_ROLLOUT, why=why)
        return entry.left_open(WhyOpen.NOT_SEARCHED)

    def _unlike_its_manifest(self, entry: Entry) -> Entry | None:
        """The open entry if verdicts on the running pods may not hold once the manifest is applied."""
        whole, name = self.plan.whole, entry.about
        if node := whole.dumped.outgrown.get(name):
            # All workloads are judged beside the old size of that pod.
            return entry.left_open(WhyOpen.OUTGROWN_NODE, node, affects=whole.names)
        if name not in self.shrinking:
            return None
        # A search may be saved by a pod that will be gone. Other servers come back without it, or may wait.
        replicas, clients = self.shrinking[name], frozenset(reachable(self._clients, *self._clients.get(name, ())))
        if name in clients or (clients and replicas == 0):
            return entry.left_open(WhyOpen.SHRINKING_SERVER, str(replicas), affects=clients)
        return None

    def of_pods(self, entry: Entry, pods: Sequence[PodStatus]) -> Entry:
        """The entry of an owner that only its pods show."""
        names = {*self._stand_ins.get(entry.about, ())}
        if not any(self.plan.whole.is_asked_about(each) for each in pods):
            return self._without_a_row(entry, names, AnsweredBy.SELECTION)
        if pods[0].workload[0] == "Job":
            return attrs.evolve(entry, answer=Exemption.JOB)
        return self._without_a_row(entry, names, Exemption.UNKNOWN_OWNER)

    def _without_a_row(self, entry: Entry, names: set[str], otherwise: AnsweredBy | Exemption) -> Entry:
        """Every pod that an event moves must fit on the real nodes. names: the workloads that have these pods."""
        whole, effects = self.plan.whole, self.effects[entry.event]
        counted = next((each for each in self.plan.counted if each.question.event == entry.event), None)
        homes = (pod.node for name in names for pod in whole.dumped.of_workload.get(name, ()))
        is_placed = any(each and each not in whole.present.dead_nodes for each in homes)
        # The count also places the pods of the nodes that --workers has removed.
        is_counted = counted is not None and any(name in whole.dumped.of_workload for name in names)
        moves = (is_placed or is_counted) and Ref.named(entry.about).kind not in (*UNASKED_KINDS, "DaemonSet")
        if not (moves and (effects.takes_a_worker or effects.loses_a_zone)) or has_one_node(self.plan):
            return attrs.evolve(entry, answer=otherwise)
        if counted is None:
            return entry.left_open(WhyOpen.NOT_COUNTED)
        # The rules of an unselected workload are its own mistake, whereas all workloads share the capacity.
        if otherwise is not AnsweredBy.SELECTION and (unplaced := _unplaced(entry, names, counted)):
            return unplaced
        if not effects.drains and any(entry.about in each.loss.waiting for each in counted.losses):
            return attrs.evolve(entry, answer=otherwise if otherwise is AnsweredBy.SELECTION else Exemption.MAY_WAIT)
        return attrs.evolve(entry, answer=AnsweredBy.CAPACITY)

    @cached_property
    def _clients(self) -> dict[str, list[str]]:
        """For each workload, those that need it, as through a webhook, and are not scaled down to no pods."""
        needs = needs_in(self.plan.whole, self.plan.load().scope)
        return grouped((server, name) for name in needs if self.shrinking.get(name) != 0 for server in needs[name])

    @cached_property
    def _without_pods(self) -> set[str]:
        return self.plan.without_pods

    @cached_property
    def _cells(self) -> set[CellKey]:
        return {*cells_of(self.plan)}

    @cached_property
    def _workloads(self) -> dict[str, Workload]:
        return {full_name(each): each for each in workloads_of(self.plan.whole.described.applied[0])}

    @cached_property
    def _stand_ins(self) -> dict[str, list[str]]:
        return grouped((str(each.owner), name) for name, each in self.plan.whole.dumped.stand_ins.items())
