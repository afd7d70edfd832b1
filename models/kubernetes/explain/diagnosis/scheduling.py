"""Diagnoses pods that fit on no node: the scheduler's message, and the field to change."""

from collections.abc import Iterator, Mapping, Sequence
from functools import partial
from itertools import product

import attrs

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api import DaemonSet, LabelSelector, PodSpec, Rollout
from clusterproof.models.kubernetes.api.selectors import matches
from clusterproof.models.kubernetes.api.topology import HOSTNAME
from clusterproof.models.kubernetes.components import node_objects, scheduler
from clusterproof.models.kubernetes.decisions.scheduler import FILTERS, explain, find_nodes_that_fit, fit_error
from clusterproof.models.kubernetes.decisions.scheduling.inter_pod_affinity import (
    EXISTING_ANTI_AFFINITY,
    satisfies_existing_anti_affinity,
)
from clusterproof.models.kubernetes.decisions.scheduling.pod_topology_spread import LABEL_MISSING
from clusterproof.models.kubernetes.decisions.scheduling.refusal import Refusal
from clusterproof.models.kubernetes.decisions.scheduling.snapshot import NodeInfo, PlacedPod
from clusterproof.models.kubernetes.decisions.scheduling.volume_binding import IN_USE, NO_VOLUME
from clusterproof.models.kubernetes.decisions.tolerations import find_untolerated_taint
from clusterproof.models.kubernetes.explain.catalogue.fix import Fix
from clusterproof.models.kubernetes.explain.catalogue.more_nodes import add_nodes
from clusterproof.models.kubernetes.explain.catalogue.refusals import TO_RECREATE
from clusterproof.models.kubernetes.explain.catalogue.rollouts import recreate
from clusterproof.models.kubernetes.explain.catalogue.target import Targets, no_targets
from clusterproof.models.kubernetes.explain.diagnosis import codes
from clusterproof.models.kubernetes.explain.diagnosis.disks import before_other_storage, is_attached_elsewhere
from clusterproof.models.kubernetes.explain.diagnosis.guesses import with_places_of_volumes
from clusterproof.models.kubernetes.explain.diagnosis.placement import PLACEMENT_FIXES, PlacementFix
from clusterproof.models.kubernetes.explain.diagnosis.rollouts import stopping_first
from clusterproof.models.kubernetes.explain.diagnosis.room import LackOfRoom, pods_without_room
from clusterproof.models.kubernetes.explain.diagnosis.unbound_claims import changes_for_claims, with_unbindable_claims
from clusterproof.models.kubernetes.explain.diagnosis.workloads import (
    PodOwner,
    advice,
    also,
    alternative,
    change,
    pods_as_subject,
    setting,
    workload_of,
    workloads_with,
)
from clusterproof.models.kubernetes.manifests.yaml_writing import yaml_line
from clusterproof.models.kubernetes.state import Cluster, Pod
from clusterproof.models.kubernetes.state.names import PodId
from clusterproof.suggested_changes import SuggestedChange
from clusterproof.system import Diagnosis
from clusterproof.wording import listed, with_full_stop

ADD_WORKER = "Add a worker node."
ADD_NODES = SuggestedChange("Alternatively, add nodes.", adds_nodes=True)
_BY_REASON = {
    LABEL_MISSING: "Label the nodes with the topologyKey of {field}.",
    IN_USE: f"Make sure that only one pod at a time uses the volume. In a Deployment with one replica, {TO_RECREATE}.",
    NO_VOLUME: "Add a matching PersistentVolume, or use a StorageClass that provisions such volumes.",
}
"""The advice for each reason that a filter gives."""


def refusals_of_nodes(c: Cluster, p: PodId, pod: Pod) -> Mapping[str, Refusal] | None:
    """Why each node refuses a pod that waits for one; None if it does not wait, or if some node accepts it."""
    if pod.node is not None or pod.deleting:
        return None
    reasons = explain(scheduler.placed(c, p, pod), scheduler.snapshot(c, p))
    return reasons if len(reasons) == len(node_objects.existing_nodes(c)) else None


def pods_without_node(c: Cluster, targets: Targets = no_targets) -> Iterator[Diagnosis]:
    """A diagnosis for the pods that no node accepts; those with the same reasons are combined."""
    groups: dict[tuple[str, tuple[str, ...], str], list[PodId]] = {}
    lacks = pods_without_room(c) if c.scope.has_trace else {}  # a drill finds its own fixes
    for p, pod in c.pods.items():
        if (reasons := refusals_of_nodes(c, p, pod)) is not None:
            incoming, there = scheduler.placed(c, p, pod), scheduler.snapshot(c, p)
            workload = workload_of(c.scope, p, pod.owner)
            changes = tuple(_changes(targets, workload, list(reasons.values()), incoming, there))
            changes = tuple(changes_for_claims(c, p)) or before_other_storage(c, targets, p, changes)
            if lack := lacks.get(p):
                changes = _for_room(workload, lack, changes)
            fix = stopping_first(c, targets, workload)
            if workload and fix and _fits_instead(incoming, there, workload.selector):
                # A further node would have both pods of a DaemonSet again, and could not attach a disk in use.
                if isinstance(workload.manifest, DaemonSet) or (lack and is_attached_elsewhere(c, p)):
                    changes = (workload.change(advice(fix)),)
                else:
                    changes = _for_a_surge(workload, fix, changes, needs_nodes=bool(lack and lack.more))
            groups.setdefault((refusals_text(incoming.spec, reasons), changes, _code(reasons)), []).append(p)
    for (error, changes, code), pods in groups.items():
        happened = with_full_stop(f"{pods_as_subject(c, pods)} cannot be scheduled: {error}")
        found = Diagnosis(happened=(happened,), change=changes, about=tuple(pods), codes=(code,))
        yield _with_its_grounds(found, c, pods[0])


def _with_its_grounds(found: Diagnosis, c: Cluster, p: PodId) -> Diagnosis:
    """Add the other pods and the volumes that keep a pod off the nodes."""
    reasons = refusals_of_nodes(c, p, c.pods[p])
    assert reasons is not None
    crowded = {n for n, each in reasons.items() if _is_caused_by_pods(each)}
    found = attrs.evolve(found, involved=workloads_with(c, (q for q, pod in c.pods.items() if pod.node in crowded)))
    has_volumes = any("volumes" in each.fields for each in reasons.values())
    return with_unbindable_claims(with_places_of_volumes(found, c, p), c, p) if has_volumes else found


def _is_caused_by_pods(refusal: Refusal) -> bool:
    """A refusal without a field comes from the anti-affinity of another pod."""
    return not refusal.fields or not all(each.startswith(("node", "tolerations", "volumes")) for each in refusal.fields)


def _code(reasons: Mapping[str, Refusal]) -> str:
    """A pod is pinned if only its rules for nodes are to blame, beside the taints of the nodes that are away."""
    fields = {field for each in reasons.values() for field in each.fields} - {"tolerations"}
    return codes.PINNED if fields and all(each.startswith("node") for each in fields) else codes.UNSCHEDULABLE


def _for_room(workload: PodOwner | None, lack: LackOfRoom, others: tuple[str, ...]) -> tuple[str, ...]:
    """The changes for a pod without room. If a further node would take it, no single request is to blame.

    others: the changes to its spec. Those that let pods share a node stay as alternatives, which are not tried.
    """
    if workload and isinstance(workload.manifest, DaemonSet):  # its pod is meant for one node
        text = "Set {field} so that these pods preempt other pods, or lower their requests, or use larger nodes."
        return (workload.change(setting(f"{workload.pod_spec}.priorityClassName", text)),)
    if lack.more is None:
        return others
    sharing = (each for each in map(SuggestedChange.of, others) if each.adds_nodes and ".resources." not in each.field)
    return (
        add_nodes(lack.more),
        *_uncordon(lack.cordoned),
        *(change(each.place, each.object_name, alternative(each)) for each in sharing),
    )


def _uncordon(nodes: Sequence[str]) -> list[str]:
    """Only for nodes that were cordoned from the beginning, because no fix may undo the event of a check."""
    return [f"Alternatively, uncordon {listed(nodes)}."] if nodes else []


def _for_a_surge(workload: PodOwner, stop_first: Fix, others: tuple[str, ...], *, needs_nodes: bool) -> tuple[str, ...]:
    """The changes for a new pod that would fit in the place of an old one. others: those of its spec."""
    stopping = advice(stop_first)
    if not stop_first.costs_an_outage:
        return workload.change(stopping), ADD_NODES
    if needs_nodes:  # one node spares all workloads of the pool their outages
        return *others, workload.change(alternative(stopping))
    best, *rest = sorted([*map(SuggestedChange.of, others), stopping], key=lambda each: not each.fixes)
    alternatives = (alternative(each, adds_nodes=each.adds_nodes) for each in rest)
    return (workload.change(best) if best is stopping else best), *map(workload.change, alternatives)


def refusals_text(spec: PodSpec, reasons: Mapping[str, Refusal]) -> str:
    """The scheduler's message for a pod that every node refuses, and the pod's rules for nodes if it blames them."""
    message = fit_error(reasons, len(reasons))
    if not any(field.startswith("node") for each in reasons.values() for field in each.fields):
        return message
    rules = [f"nodeName: {spec.node_name}"] if spec.node_name else []
    rules += [f"nodeSelector: {yaml_line(dict(spec.node_selector))}"] if spec.node_selector else []
    terms = ((*term.match_expressions, *term.match_fields) for term in spec.required_node_affinity or ())
    either = (" and ".join(f"{e.key} {e.operator} {', '.join(e.values)}".strip() for e in term) for term in terms)
    rules += [f"nodeAffinity: {' or '.join(either)}"] if spec.required_node_affinity else []
    return f"{message.rstrip('.')} ({'; '.join(rules)})."


def _changes(
    targets: Targets, workload: PodOwner | None, reasons: Sequence[Refusal], pod: PlacedPod, nodes: Sequence[NodeInfo]
) -> Iterator[str]:
    """The changes to the pod's spec: each one that is enough alone, or else all that are needed together.

    The taint of control-plane nodes counts only if there is no other reason.
    """
    fields = list(dict.fromkeys(field for reason in reasons for field in reason.fields))
    if fields == ["tolerations"] and any(_is_away(node, pod) for node in nodes):
        yield ADD_WORKER
        yield from _uncordon([node.spec.name for node in nodes if node.spec.unschedulable and node.unschedulable])
        return
    if workload is None:
        return
    if isinstance(workload.manifest, DaemonSet) and (port := next((e for e in fields if e.endswith("hostPort")), "")):
        field = f"{workload.pod_spec}.{port}"  # its pod is meant for one node, so the others do not matter
        yield workload.change(
            setting(field, f"Change {field} here, or in the other pod that uses this port on the node.")
        )
        return
    rules = _Rules(targets, workload, pod, nodes)
    blamed = fields if len(fields) == 1 else [each for each in fields if each != "tolerations"]
    if enough := [each for field in blamed if rules.sufficient_fix(field) for each in rules.changes(field, reasons)]:
        alternatives = (setting(each.field, each.text, adds_nodes=each.adds_nodes) for each in enough[1:])  # not tried
        yield from map(workload.change, [enough[0], *alternatives])
    elif len(together := rules.fewest_refusals(blamed)) > 1:
        yield rules.change_against(together)
    else:
        yield from (workload.change(each) for field in blamed for each in rules.changes(field, reasons))


@frozen(eq=False)
class _Rules:
    """The rules that keep a pod off the nodes, and the changes to them."""

    targets: Targets
    workload: PodOwner
    pod: PlacedPod
    nodes: Sequence[NodeInfo]

    def fewest_refusals(self, blamed: Sequence[str]) -> list[Refusal]:
        """All refusals of the node that has the fewest. The scheduler reports only the first of each node."""
        # One filter has both kinds of affinity, so the first hides the second.
        pods = self.pod, attrs.evolve(self.pod, spec=attrs.evolve(self.pod.spec, required_pod_affinity=()))
        found: dict[str, dict[Refusal, None]] = {}
        for pod, node, refusal_by in product(pods, self.nodes, FILTERS):
            if refusal := refusal_by(pod, node, self.nodes):
                found.setdefault(node.spec.name, {})[refusal] = None
        for node in self._repelling():
            found.setdefault(node.spec.name, {})[EXISTING_ANTI_AFFINITY] = None
        of_nodes = ([*each] for each in found.values())
        return min((each for each in of_nodes if {*each[0].fields} & {*blamed}), key=len, default=[])

    def _repelling(self) -> Iterator[NodeInfo]:
        """The nodes from which other workloads keep the pod. Its own anti-affinity hides that."""

        def is_other(pod: PlacedPod) -> bool:
            return pod.namespace != self.pod.namespace or not matches(self.workload.selector, pod.labels)

        nodes = [attrs.evolve(each, pods=tuple(filter(is_other, each.pods))) for each in self.nodes]
        return (each for each in nodes if not satisfies_existing_anti_affinity(self.pod, each, nodes))

    def change_against(self, reasons: Sequence[Refusal]) -> SuggestedChange:
        """One change for several rules. It has patches only if each rule has one, because a part of it is no fix."""
        fields = [*dict.fromkeys(field for reason in reasons for field in reason.fields)]
        parts = [each for field in fields for each in self.changes(field, reasons, fields)]
        if EXISTING_ANTI_AFFINITY in reasons:
            parts.append(SuggestedChange("Change the podAntiAffinity of the other pods that repel this one."))
        return self.workload.change(parts[0], *map(also, parts[1:]))

    def sufficient_fix(self, field: str, beside: Sequence[str] = ()) -> PlacementFix | None:
        """The best fix of a field that lets the pod fit. beside: the fields that are changed, too."""
        others = [fix for each in beside if each != field for fix in _fixes_of(each)[-1:]]
        for fix in _fixes_of(field):
            whole = attrs.evolve(fix, change=partial(_with_all, [*others, fix]))
            if whole.is_enough(self.pod, self.nodes, self.workload.selector):
                return fix
        return None

    def changes(self, field: str, reasons: Sequence[Refusal], beside: Sequence[str] = ()) -> list[SuggestedChange]:
        """The advice for one field, with its patch if the catalogue has one."""
        spec, fixes = self.pod.spec, _fixes_of(field)
        special = [text for reason, text in _BY_REASON.items() if reason in reasons and field in reason.fields]
        fix = None if special or not fixes else self.sufficient_fix(field, beside) or fixes[-1]
        adds_nodes = fix is not None and fix.adds_nodes
        target = self.targets(self.workload.name)
        is_rollout = target is not None and isinstance(target.workload, Rollout) and target.workload.replicas == 1
        if target and is_rollout and _BY_REASON[IN_USE] in special:  # that advice names the fields of a Deployment
            return [advice(recreate(target))]
        patch = fix.patch(target) if fix and target else None
        if patch is not None and patch.documents:
            return [advice(patch, adds_nodes=adds_nodes)]
        names = {
            "field": f"{self.workload.pod_spec}.{_rule_for_nodes(spec) if field.startswith('nodeSelector') else field}",
            "or_label": _or_label(spec),
            "toleration": _toleration(self.pod, self.nodes),
            "softly": "Remove minDomains and set" if _has_minimum(spec) else "Set",
        }
        texts = special or [fix.text if fix else "Change {field}."]
        return [setting(names["field"], text.format(**names), adds_nodes=adds_nodes) for text in texts]


def _fixes_of(field: str) -> list[PlacementFix]:
    return [fix for fix in PLACEMENT_FIXES if field.startswith(fix.field)]


def _with_all(fixes: Sequence[PlacementFix], spec: PodSpec, selector: LabelSelector) -> PodSpec:
    for fix in fixes:
        spec = fix.change(spec, selector)
    return spec


def _is_away(node: NodeInfo, pod: PlacedPod) -> bool:
    """Whether a node refuses a pod because it is cordoned, down or not ready."""
    taint = find_untolerated_taint(node.taints, pod.spec.tolerations)
    return node.unschedulable or (taint is not None and taint.key.startswith("node.kubernetes.io/"))


def _fits_instead(pod: PlacedPod, nodes: Sequence[NodeInfo], selector: LabelSelector) -> bool:
    """Whether the pod would fit if one pod that the selector selects were gone."""

    def without(one: PlacedPod) -> list[NodeInfo]:
        return [attrs.evolve(node, pods=tuple(each for each in node.pods if each is not one)) for node in nodes]

    others = (each for node in nodes for each in node.pods if matches(selector, each.labels))
    return any(find_nodes_that_fit(pod, without(each)) for each in others)


def _rule_for_nodes(spec: PodSpec) -> str:
    """The fields that say which nodes a pod may have."""
    fields = {"nodeSelector": spec.node_selector, "affinity.nodeAffinity": spec.required_node_affinity}
    return " and ".join(name for name, value in fields.items() if value)


def _or_label(spec: PodSpec) -> str:
    """The clause that offers to label a node. A second node with the same hostname would attract its local volumes."""
    if HOSTNAME in spec.node_selector:
        return ""
    labels = ",".join(f"{key}={value}" for key, value in spec.node_selector.items())
    return f", or label a node with {labels or 'the needed labels'}"


def _has_minimum(spec: PodSpec) -> bool:
    """Whether a constraint has minDomains, which the API server refuses together with ScheduleAnyway."""
    return any(each.min_domains for each in spec.topology_spread_constraints)


def _toleration(pod: PlacedPod, nodes: Sequence[NodeInfo]) -> str:
    """A toleration for a taint that keeps the pod from a worker, as YAML."""
    taints = (find_untolerated_taint(node.taints, pod.spec.tolerations) for node in nodes)
    keys = [taint.key for taint in taints if taint is not None]
    workers = [key for key in keys if not key.startswith(("node-role.kubernetes.io/", "node.kubernetes.io/"))]
    return yaml_line({"key": (workers or keys or ["KEY"])[0], "operator": "Exists"})
