"""The entries for the given objects that can stop an eviction or a new pod."""

from collections.abc import Iterator, Sequence
from functools import cached_property

import attrs

from clusterproof.checker.k8s.cluster.comparison.blind_spots import BUDGET, OBSTACLES
from clusterproof.checker.k8s.cluster.facts.scalers import scalers, written_replicas
from clusterproof.checker.k8s.cluster.selecting import covered_by_budgets
from clusterproof.checker.k8s.cluster.whole import WholeCluster
from clusterproof.checker.k8s.recovery.plan import EventPlan
from clusterproof.checker.k8s.recovery.questions import asked_events, effects_of
from clusterproof.checker.request.inputs import Inputs
from clusterproof.checker.results.account import AnsweredBy, Entry, Exemption, WhyOpen
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.admission import ResourceQuota
from clusterproof.models.kubernetes.api.manifests import is_workload
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.components.effects import Effects
from clusterproof.models.kubernetes.decisions.disruption import get_expected_pod_count
from clusterproof.models.kubernetes.decisions.resource_quota import pod_compute_usage
from clusterproof.models.kubernetes.manifests.kinds import CLUSTER_SCOPED
from clusterproof.models.kubernetes.setup.constants.admitted_pods import with_admitted_pods
from clusterproof.models.kubernetes.setup.workloads import Workload, full_name, replicas_of, template_of, workloads_of


def hindrance_entries(plan: EventPlan, inputs: Inputs) -> Iterator[Entry]:
    """Each such object with each asked event that it can hinder. inputs: as they were read."""
    manifests = inputs.applied[0]
    read = {
        Ref.to(each): each for each in manifests.of_kinds(BUDGET, "ResourceQuota", "LimitRange", "WebhookConfiguration")
    }
    listed = (Ref(kind, name, namespace or "default") for kind, namespace, name in manifests.status.inventory.objects)
    named = {(each.kind, each.name) for each in (*inputs.errors, *manifests.omitted)}  # reports begin with these
    unread = {each for each in listed if each.kind in OBSTACLES and (each.kind, each.name) not in named}
    known = {*map(Ref.to, manifests.written)}
    hindrances = _Hindrances(plan.whole, manifests)
    for event in asked_events(plan.request):
        effects = effects_of(event)
        for ref in sorted({*read, *(unread - known)}):
            if ref.kind != BUDGET or effects.drains or plan.has_named_drain:
                yield hindrances.answered(Entry(str(ref), event.name), effects, read.get(ref))


def shrinking_rows(whole: WholeCluster, manifests: api.Manifests) -> dict[str, int]:
    """The written replicas of the rows that are searched with more, because more run now and no autoscaler says so."""
    scaled, searched = scalers(manifests), _searched_sizes(whole)
    fewer = ((name, size) for name, size in written_replicas(manifests).items() if size < searched.get(name, 0))
    return {name: size for name, size in fewer if name not in scaled and whole.has_row(name)}


def _searched_sizes(whole: WholeCluster) -> dict[str, int]:
    return {full_name(each): replicas_of(each) or 0 for each in workloads_of(whole.described.applied[0])}


@frozen(eq=False)
class _Hindrances:
    """Finds the answer of one entry at a time."""

    whole: WholeCluster
    manifests: api.Manifests

    def answered(self, entry: Entry, effects: Effects, read: object) -> Entry:
        """The searches have the objects that concern a row, and the comparison with the dump has the other budgets."""
        ref = Ref.named(entry.about)
        if isinstance(read, api.PodDisruptionBudget):
            return self._of_budget(entry, read)
        may_hold_drains = ref.kind == BUDGET and ref in self.manifests.selection.beside_nodes
        if not (ref.kind in CLUSTER_SCOPED or ref.namespace in self._namespaces or may_hold_drains):
            return attrs.evolve(
                entry, answer=Exemption.IDLE if ref in self.manifests.selection else AnsweredBy.SELECTION
            )
        if read is None:
            return entry.left_open(WhyOpen.UNREAD)
        if isinstance(read, ResourceQuota) and (key := self._filled_by_unknown_pods(read, effects)):
            return entry.left_open(WhyOpen.FILLED_QUOTA, key)
        return attrs.evolve(entry, answer=AnsweredBy.VERDICT)

    def _of_budget(self, entry: Entry, budget: api.PodDisruptionBudget) -> Entry:
        status, ref = self.whole.present.status, Ref.to(budget)
        owners = self._covered[ref]
        if self._blocks_after_shrinking(budget, owners):
            return entry.left_open(WhyOpen.BLOCKS_AFTER_SHRINKING)
        has_status = (ref.namespace, ref.name) in status.budgets
        if has_status or any(self.whole.has_row(each) or Ref.named(each).kind == "Pod" for each in owners):
            return attrs.evolve(entry, answer=AnsweredBy.VERDICT)
        if owners and not status.inventory.is_complete("Pod", ref.namespace):
            return entry.left_open(WhyOpen.UNLISTED_PODS, *owners)
        parts = [each.name for each in self.whole.facts.unknown_parts if each.is_read and each.reaches(ref.namespace)]
        if parts and (budget.max_unavailable in (0, "0%") or budget.min_available == "100%"):
            return entry.left_open(WhyOpen.BLOCKS_UNKNOWN_PODS, *parts)
        return attrs.evolve(entry, answer=Exemption.IDLE)

    def _blocks_after_shrinking(self, budget: api.PodDisruptionBudget, owners: Sequence[str]) -> bool:
        """The searches give a workload as many pods as run now, even if its manifest asks for fewer."""
        if self._shrinking.keys().isdisjoint(owners):
            return False
        sizes = _searched_sizes(self.whole) | self._shrinking
        written = sum(sizes.get(name, 0) for name in owners)
        _, needed = get_expected_pod_count(budget.min_available, budget.max_unavailable, written, written)
        return 0 < written <= needed

    def _filled_by_unknown_pods(self, quota: ResourceQuota, event: Effects) -> str:
        """The key by which a quota may refuse a new pod, although it would not in the model; empty if there is none."""
        ref, status = Ref.to(quota), self.whole.present.status
        is_listed = any(each.namespace == ref.namespace for each in status.pods)
        if is_listed or quota.scoped or not event.rolls_out:
            return ""
        used = self.manifests.status.quota_usage.get((ref.namespace, ref.name), {})
        near = (each for each in self._admitted if each.metadata.namespace == ref.namespace) if used else ()
        sizes = [(pod_compute_usage(template_of(each).spec), replicas_of(each) or 0) for each in near]
        for key in sorted(quota.hard.keys() & used.keys()):
            known = sum(size.get(key, 0) * replicas for size, replicas in sizes)
            if used[key] > known and any(used[key] + size.get(key, 0) > quota.hard[key] for size, _ in sizes):
                return key
        return ""

    @cached_property
    def _covered(self) -> dict[Ref, list[str]]:
        return covered_by_budgets(self.manifests)

    @cached_property
    def _shrinking(self) -> dict[str, int]:
        return shrinking_rows(self.whole, self.manifests)

    @cached_property
    def _admitted(self) -> list[Workload]:
        return [*workloads_of(with_admitted_pods(self.manifests))]

    @cached_property
    def _namespaces(self) -> set[str]:
        """The namespaces that have a row."""
        return {
            Ref.named(each).namespace for each in self.whole.names if is_workload(each) and self.whole.has_row(each)
        }
