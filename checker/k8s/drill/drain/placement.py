"""Finds a node for a new pod among the real pods of a cluster, with the scheduler's own decisions."""

from collections.abc import Collection, Iterator, Sequence

import attrs

from clusterproof.checker.k8s.cluster.facts.storage import CLAIM
from clusterproof.checker.k8s.cluster.present.factors import Condition, Factor, Obstacle, unread
from clusterproof.checker.k8s.cluster.present.new_pods import obstacle_of_claim, template_for
from clusterproof.checker.k8s.cluster.present.snapshot import LivePod, Snapshot
from clusterproof.checker.k8s.cluster.present.successors import certain_tolerations
from clusterproof.data_classes import frozen
from clusterproof.groups import grouped
from clusterproof.models.kubernetes.api import NodeSpec
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.api.storage import PersistentVolume, allows_several_nodes
from clusterproof.models.kubernetes.decisions import preemption, scheduler
from clusterproof.models.kubernetes.decisions.scheduling.node_volume_limits import can_attach
from clusterproof.models.kubernetes.decisions.scheduling.snapshot import NodeInfo, PlacedPod, UsableNodes
from clusterproof.models.kubernetes.decisions.scheduling.volume_binding import OTHER_PLACE, TOO_MANY, can_use_volume
from clusterproof.models.kubernetes.decisions.scoring import prioritize_nodes, select_host
from clusterproof.models.kubernetes.decisions.tolerations import find_untolerated_taint
from clusterproof.models.kubernetes.explain.catalogue.more_nodes import new_node_like


@frozen
class Place:
    """The node of a new pod, the pods that it preempts there, and what cannot be judged about it."""

    node: str
    victims: Sequence[LivePod] = ()
    doubts: Sequence[Factor] = ()


class Placer:
    """The scheduler of a cluster in which some nodes are cordoned. takes_last: of the nodes with the best score."""

    def __init__(self, cluster: Snapshot, cordoned: Collection[str], *, takes_last: bool) -> None:
        self._choice = -1 if takes_last else 0
        self._cluster = cluster
        self._closed = {*cordoned, *cluster.present.dead_nodes}
        self._claims = cluster.surroundings.claims
        self._volumes = cluster.surroundings.binder.volumes
        self._pending = [each for each in cluster.all_pods() if each.status.is_active and not each.status.node]

    def unknown_volumes(self, new: PlacedPod) -> Iterator[Factor]:
        """What is unknown about the volumes of a new pod."""
        for ref in (Ref(CLAIM, name, new.namespace) for name in new.spec.claims):
            if self._volume_of(ref) is None and not obstacle_of_claim(self._cluster, ref):
                is_unbound = ref in self._claims and not self._claims[ref].volume_name
                yield Factor(Condition.VOLUME, ref, "is not bound" if is_unbound else "was not read")
        for kind in ("CSINode", "VolumeAttachment"):
            if kind in self._cluster.inventory.failed and self._csi_volumes(new):
                yield unread(kind, "it could not be listed")

    def _volume_of(self, claim: Ref) -> PersistentVolume | None:
        return self._volumes.get(self._claims[claim].volume_name) if claim in self._claims else None

    def _volumes_of(self, pod: PlacedPod) -> Iterator[PersistentVolume]:
        return filter(None, (self._volume_of(Ref(CLAIM, name, pod.namespace)) for name in pod.spec.claims))

    def _csi_volumes(self, *pods: PlacedPod) -> set[tuple[str, str]]:
        """The driver and the name of each."""
        return {(each.driver, each.metadata.name) for pod in pods for each in self._volumes_of(pod) if each.driver}

    def _can_attach(self, node: NodeInfo, volumes: set[tuple[str, str]]) -> bool:
        return can_attach(node.spec.name, volumes, self._csi_volumes(*node.pods), self._cluster.status)

    def _with_volumes(self, new: PlacedPod, nodes: Sequence[NodeInfo]) -> PlacedPod:
        usable = [
            UsableNodes(frozenset(node.spec.name for node in nodes if can_use_volume(node.spec, each)), OTHER_PLACE)
            for each in self._volumes_of(new)
        ]
        if volumes := self._csi_volumes(new):
            with_room = frozenset(node.spec.name for node in nodes if self._can_attach(node, volumes))
            usable.append(UsableNodes(with_room, TOO_MANY))
        return attrs.evolve(new, volumes=tuple(usable))

    def _pods_by_node(self) -> dict[str, list[LivePod]]:
        return grouped((each.placed.node, each) for each in self._cluster.all_pods() if not each.status.has_ended)

    def _nodes(self) -> list[NodeInfo]:
        pods = self._pods_by_node()
        return [
            NodeInfo(
                spec=node,
                unschedulable=node.unschedulable or node.name in self._closed,
                taints=(*node.taints, *self._cluster.present.pressure_taints(node.name)),
                pods=tuple(each.placed for each in pods.get(node.name, ())),
            )
            for node in self._cluster.topology.nodes
        ]

    def place(self, pod: LivePod, new: PlacedPod) -> Place | Factor:
        """The place for the replacement of a pod, or why it gets none."""
        if new.spec.node_name:
            return Place(new.spec.node_name)
        nodes = self._nodes()
        new = self._with_volumes(new, nodes)
        refusals = scheduler.explain(new, nodes)
        if feasible := [each for each in nodes if each.spec.name not in refusals]:
            scores = prioritize_nodes(new, feasible, nodes, self._cluster.topology.kubernetes_version)
            return Place(select_host(scores)[self._choice], doubts=[*self._doubts(pod, new, feasible)])
        if preempted := self._preempt(new, nodes):
            name, victims = preempted
            return Place(name, victims, [*self._doubts(pod, new, [each for each in nodes if each.spec.name == name])])
        message = scheduler.fit_error(refusals, len(nodes)).removesuffix(".")
        return Factor(Obstacle.UNSCHEDULABLE, pod.workload, message)

    def _doubts(self, pod: LivePod, new: PlacedPod, feasible: Sequence[NodeInfo]) -> Iterator[Factor]:
        """Why a new pod may not run, although these nodes pass the scheduler's filters."""
        template = template_for(self._cluster, pod)
        tolerations = certain_tolerations(template.spec if template else new.spec, new.spec)
        taints = [find_untolerated_taint(each.taints, tolerations) for each in feasible]
        if taints[0] and all(taints):
            yield Factor(Condition.TOLERATION, pod.workload, taints[0].key)
        names = [each.spec.name for each in feasible]
        for why in (*self._missing_drivers(pod, new, names), *self._rivals(new, names)):
            yield Factor(Condition.NEW_POD_STARTS, pod.workload, why)

    def _missing_drivers(self, pod: LivePod, new: PlacedPod, nodes: Sequence[str]) -> Iterator[str]:
        """The scheduler may choose a node that cannot mount a volume."""
        registered = self._cluster.status.volume_limits
        for driver, _ in sorted(self._csi_volumes(new)):
            lacking = [each for each in nodes if (each, driver) not in registered]
            if lacking and (pod.status.node, driver) in registered:
                yield f"{lacking[0]} lacks the CSI driver {driver}"

    def _rivals(self, new: PlacedPod, nodes: Sequence[str]) -> Iterator[str]:
        """The Pending pods that already wait for a disk of a new pod, or for all its nodes."""
        disks = [each for each in self._volumes_of(new) if not allows_several_nodes(each.access_modes)]
        nominated = {each.status.nominated_node: each for each in self._pending}
        if all(each in nominated for each in nodes):
            yield f"{nominated[nodes[0]].ref} may take the free capacity first"
        for other in self._pending:
            if any(each in disks for each in self._volumes_of(other.placed)):
                yield f"{other.ref} may take its volume first"

    def _preempt(self, new: PlacedPod, nodes: Sequence[NodeInfo]) -> tuple[str, list[LivePod]] | None:
        if new.spec.preemption_policy == preemption.NEVER:
            return None
        pods = self._pods_by_node()
        names = {node.spec.name: [str(each.ref) for each in pods.get(node.spec.name, ())] for node in nodes}
        candidates = {each.node: each for each in preemption.find_candidates(new, nodes, names)}
        if not candidates:
            return None
        priorities = {str(each.ref): each.placed.spec.priority for each in self._cluster.all_pods()}
        best = candidates[preemption.pick_one_node_for_preemption([*candidates.values()], priorities)[0]]
        return best.node, [each for each in pods[best.node] if str(each.ref) in best.victims]

    def autoscaler_for(self, new: PlacedPod) -> Factor | None:
        """The node autoscaler that may help a Pending pod, because it would fit a new node beside the DaemonSets."""
        nodes = {each.spec.name: each for each in self._nodes()}
        for pool in (each for each in self._cluster.present.pools if not each.only_for_drains and each.takes(new.spec)):
            for like in (nodes[name].spec for name in pool.nodes if pool.more_like(nodes[name].spec)):
                copy = self._new_node(like, nodes)
                if scheduler.feasible(self._with_volumes(new, [copy]), copy, [*nodes.values(), copy]) is None:
                    return Factor(Condition.AUTOSCALER, Ref("Autoscaler", pool.by))
        return None

    def _new_node(self, like: NodeSpec, taken_names: Collection[str]) -> NodeInfo:
        spec, there = new_node_like(like, taken_names), self._pods_by_node().get(like.name, ())
        daemons = (each.placed for each in there if each.workload.kind == "DaemonSet" or each.status.is_mirror)
        return NodeInfo(spec=spec, pods=tuple(attrs.evolve(each, node=spec.name) for each in daemons))
