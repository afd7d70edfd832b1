"""What counting needs to know about the pods of each workload: their size, their number, and where they may go."""

from collections import Counter
from collections.abc import Collection, Iterator, Mapping, Sequence
from functools import cached_property
from typing import NamedTuple

import attrs

from clusterproof.checker.k8s.cluster.autoscaled import Sizes
from clusterproof.checker.k8s.cluster.dumped_pods import DumpedPods
from clusterproof.checker.k8s.cluster.nodes.node_choices import NodeChoices
from clusterproof.data_classes import frozen
from clusterproof.deadlines import stop_if_overdue
from clusterproof.groups import grouped
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.jobs import CronJob, Job
from clusterproof.models.kubernetes.api.refs import JOB_KINDS, Ref
from clusterproof.models.kubernetes.api.topology import HOSTNAME, ZONE
from clusterproof.models.kubernetes.decisions import percent, scheduler
from clusterproof.models.kubernetes.decisions.related_pods import constraining
from clusterproof.models.kubernetes.decisions.scheduling.filling import Amounts
from clusterproof.models.kubernetes.decisions.scheduling.node_resources_fit import (
    STANDARD_RESOURCES,
    node_resources_fit,
)
from clusterproof.models.kubernetes.decisions.scheduling.node_unschedulable import node_unschedulable
from clusterproof.models.kubernetes.decisions.scheduling.pod_topology_spread import hard_constraints
from clusterproof.models.kubernetes.decisions.scheduling.snapshot import NodeInfo, PlacedPod
from clusterproof.models.kubernetes.recovery.equal_states import by_host_only
from clusterproof.models.kubernetes.setup.constants.jobs import CRON_JOB_RUNS
from clusterproof.models.kubernetes.setup.initial.pod_pools import PodOwners, PodPool, pod_pools
from clusterproof.models.kubernetes.setup.workloads import Workload, replicas_of, workloads_of
from clusterproof.models.kubernetes.state.names import DaemonSetId, NodeId
from clusterproof.models.kubernetes.state.scope import ClusterScope
from clusterproof.models.kubernetes.state.storage_scope import ClaimScope, VolumeScope
from clusterproof.properties.excuses import is_meant_for

Owner = Workload | Job | CronJob
Size = frozenset[tuple[str, int]]


class Update(NamedTuple):
    """How a rollout replaces the pods of a workload."""

    overlaps: bool = False
    """Whether a new pod may come while the old one still takes its room."""
    surges: bool = False
    """Whether there may be more pods than replicas, apart from terminating ones."""
    needs_surge: bool = False
    """Whether no old pod stops before a new one is available."""
    needs_all: bool = False
    """Whether no old pod stops before all new ones are available."""
    is_one_by_one: bool = False


@frozen(kw_only=True, eq=False)
class Pods:
    """The pods of one workload."""

    name: str
    pool: PodPool
    requests: Amounts
    """Those of a new pod. No running one is larger."""
    count: int
    """The most at rest. For a DaemonSet, this is the number on each node."""
    nodes: frozenset[str]
    """The open nodes that its rules about nodes allow, and that may be large enough for it."""
    parts: tuple[tuple[str, ...], ...] = ()
    """These and the smaller ones, in sets. The other filters refuse a whole set, or a single node that has a rival."""
    related: tuple[str, ...]
    """The workloads whose pods these filters read."""
    rivals: tuple[str, ...] = ()
    """Those of them whose pods can close a single node to it."""
    volumes: tuple[VolumeScope, ...] = ()
    update: Update = Update()
    placed: tuple[tuple[str, Amounts], ...] = ()
    """The node and the requests of each pod that a dump shows on a healthy node."""
    pending: int = 0
    """The number of its pods in the dump that have no node."""
    stranded: int = 0
    """The number of those on unhealthy nodes. They may be replaced at any time, or never."""
    ends: bool = False
    """Whether its pods run to completion."""
    has_init_containers: bool = False
    is_stand_in: bool = False
    has_no_successor: bool = False
    """Whether it is a stand-in whose owner is not expected to replace a pod."""
    is_certain: bool = False
    """Whether the places, the number and the next size of its pods are known."""
    is_exact: bool = False
    """Whether their rules are known, too, so that a simulation may move them."""
    _on_nodes: dict[str, PlacedPod] = attrs.field(init=False, factory=dict)

    @property
    def pod(self) -> PlacedPod:
        """A new pod, as the scheduler sees it."""
        return self.pool.templates[0]

    def on(self, node: str, requests: Amounts) -> PlacedPod:
        """One of its pods on a node. A running pod may request less than a new one."""
        if node not in self._on_nodes:
            self._on_nodes[node] = attrs.evolve(self.pod, node=node)
        if requests == self.requests:
            return self._on_nodes[node]
        overhead = Counter(self.pod.spec.overhead)
        overhead.subtract(Counter(self.requests) - Counter(requests))
        return attrs.evolve(self.pod, node=node, spec=attrs.evolve(self.pod.spec, overhead=dict(overhead)))

    @cached_property
    def size(self) -> Size:
        """Its requests as a key."""
        return frozenset(self.requests.items())

    @cached_property
    def kind(self) -> str:
        """The kind of the workload."""
        return Ref.named(self.name).kind

    @property
    def is_daemon_set(self) -> bool:
        """Whether it has a pod on each of its nodes."""
        return self.kind == "DaemonSet"

    @cached_property
    def allowed(self) -> frozenset[str]:
        """Its nodes with those that are too small, such as because of the pods that stay there."""
        return frozenset(n for each in self.parts for n in each)

    @property
    def at_rest(self) -> int:
        """The most pods that it has on all nodes while none is replaced."""
        return len(self.nodes) if self.is_daemon_set else self.count

    @property
    def is_too_large(self) -> bool:
        """Whether it lacks a pod even on empty nodes, only because these are too small."""
        return self.allowed != self.nodes and (self.is_daemon_set or not self.nodes)

    @property
    def is_resized(self) -> bool:
        """Whether a running pod is smaller than its successor. A model has only the larger size."""
        return any(own != self.requests for _, own in self.placed)

    @cached_property
    def homes(self) -> frozenset[str]:
        """The nodes on which the dump shows it."""
        return frozenset(node for node, _ in self.placed)

    @property
    def unplaced(self) -> int:
        """How many of its pods no dump puts on a node. A DaemonSet has none, because each pod has only one node."""
        return 0 if self.is_daemon_set else self.count - len(self.placed)

    def may_be_on(self, nodes: Collection[str]) -> bool:
        """Whether it may take room on any of some nodes."""
        return not (self.nodes.isdisjoint(nodes) and self.homes.isdisjoint(nodes))


@frozen(kw_only=True, eq=False)
class PodsReader:
    """Describes the workloads of a whole cluster, which include the stand-ins."""

    scope: ClusterScope
    manifests: api.Manifests
    dumped: DumpedPods
    sizes: Mapping[str, Sizes]
    unhealthy: Collection[str]
    _large_enough: dict[Size, frozenset[str]] = attrs.field(init=False, factory=dict)

    def all_pods(self) -> Iterator[Pods]:
        """The pods of each workload that has any."""
        owners: list[Owner] = [*workloads_of(self.manifests), *self.manifests.jobs, *self.manifests.cron_jobs]
        by_name = {str(Ref.to(each)): each for each in owners}
        found = (self._pods(each, by_name[each.name]) for each in self._pools)
        return (each for each in found if each.count)

    @cached_property
    def _pools(self) -> list[PodPool]:
        return [each for each in pod_pools(self.scope) if each.templates]

    @cached_property
    def _related(self) -> dict[str, list[PodPool]]:
        found = zip(self._pools, constraining([each.templates[:1] for each in self._pools]), strict=True)
        return {each.name: [self._pools[position] for position in others] for each, others in found}

    @cached_property
    def _claims(self) -> dict[str, list[ClaimScope]]:
        owners = PodOwners(self._pools)
        return grouped((name, each) for each in self.scope.claims.values() for name in owners.of(each.pods))

    def _pods(self, pool: PodPool, owner: Owner) -> Pods:
        stop_if_overdue()
        pod, dumped = pool.templates[0], self.dumped.of_workload.get(pool.name, ())
        requests = +pool.requests()
        related, claims = self._related[pool.name], self._claims.get(pool.name, ())
        rivals = (e for e in related if scheduler.is_constrained_by(by_host_only(pod), by_host_only(e.templates[0])))
        volumes = tuple(self.scope.volumes[v] for v in dict.fromkeys(v for each in claims for v in each.volumes))
        nodes, stand_in = self._nodes(pool, owner, volumes), self.dumped.stand_ins.get(pool.name)
        running = (each for each in dumped if each.node and each.node not in self.unhealthy)
        placed = tuple((each.node, +Counter({**each.requests, "pods": 1})) for each in running)
        pending, stranded = sum(not e.node for e in dumped), sum(e.node in self.unhealthy for e in dumped)
        is_daemon_set = isinstance(owner, api.DaemonSet)
        ends = Ref.named(pool.name).kind in JOB_KINDS or pod.spec.restart_policy != "Always"
        # An unread claim may keep a stand-in in its zone. If it is local, its pod waits only for its own old place.
        is_zonal = stand_in is not None and stand_in.has_unknown_claims
        has_its_number = is_daemon_set or len(dumped) <= _count(owner)
        may_shrink = pool.name in self.dumped.of_unclear_size
        is_certain = has_its_number and not stranded and not may_shrink
        return Pods(
            name=pool.name,
            pool=pool,
            requests=requests,
            count=1 if is_daemon_set else max(_count(owner), len(dumped)),
            nodes=frozenset(nodes) if may_shrink else self._large_enough_for(pod).intersection(nodes),
            parts=tuple((n,) for n in nodes) if is_daemon_set else self._parts(pod, nodes, related, volumes, is_zonal),
            related=tuple(each.name for each in related),
            rivals=tuple(each.name for each in rivals),
            volumes=volumes,
            update=_update(owner, self.sizes.get(pool.name)),
            placed=placed,
            pending=pending,
            stranded=stranded,
            ends=ends or (stand_in is not None and stand_in.ends),
            has_init_containers=any(each.init_containers for each in (pod.spec, *(one.spec for one in dumped))),
            is_stand_in=stand_in is not None,
            has_no_successor=stand_in is not None and not stand_in.is_replaced,
            is_certain=is_certain,
            is_exact=is_certain and (stand_in is None or stand_in.is_exact),
        )

    def _large_enough_for(self, pod: PlacedPod) -> frozenset[str]:
        if (size := frozenset(pod.requests.items())) not in self._large_enough:
            fitting = (n for n, node in self._healthy.items() if not node_resources_fit(pod, node, ()))
            self._large_enough[size] = frozenset(fitting)
        return self._large_enough[size]

    def _nodes(self, pool: PodPool, owner: Owner, volumes: Sequence[VolumeScope]) -> list[NodeId]:
        """The nodes that its group's search, which knows no sizes, may choose."""
        pod = pool.templates[0]
        nodes = [*self._healthy]
        if isinstance(owner, api.DaemonSet):
            pods_on = self.scope.daemon_sets[DaemonSetId(Ref.named(pool.name).qualified_name)].pods
            return [n for n in nodes if pods_on.get(n)]
        nodes = [n for n in nodes if not node_unschedulable(pod, self._healthy[n], ())]
        nodes = [n for n in nodes if not volumes or any(n in each.nodes for each in volumes)]
        if pod.spec.node_name or pod.requests.keys() - STANDARD_RESOURCES:  # then more than its rules choose a node
            return [n for n in nodes if is_meant_for(pod.spec, self.scope.nodes[n])]
        allowed = self._choices.allowing(pod.spec)
        return [n for n in nodes if n in allowed]

    @cached_property
    def _healthy(self) -> dict[NodeId, NodeInfo]:
        healthy = {n: node for n, node in self.scope.nodes.items() if n not in self.unhealthy}
        return {n: NodeInfo(spec=node, unschedulable=node.unschedulable) for n, node in healthy.items()}

    @cached_property
    def _choices(self) -> NodeChoices:
        return NodeChoices([*self.scope.nodes.values()])

    def _parts(
        self,
        pod: PlacedPod,
        nodes: Sequence[NodeId],
        related: Sequence[PodPool],
        volumes: Sequence[VolumeScope],
        is_zonal: bool,
    ) -> tuple[tuple[str, ...], ...]:
        """A rule about host names closes only the nodes of rivals, unless it is an affinity or nodes share a name."""
        if tells_revisions_apart(pod.spec):
            return tuple((n,) for n in nodes)
        specs = (pod.spec, *(each.templates[0].spec for each in related))
        keys = {term.topology_key for each in specs for term in each.required_pod_anti_affinity}
        keys |= {each.topology_key for each in hard_constraints(pod.spec)}
        if self._has_own_hostnames:
            keys.discard(HOSTNAME)
        keys |= {each.topology_key for each in pod.spec.required_pod_affinity}
        if is_zonal:
            keys.add(ZONE)

        def part(n: NodeId) -> object:
            labels = self.scope.nodes[n].labels
            return *map(labels.get, keys), *((n in each.nodes, reach_of(self.scope, each, n)) for each in volumes)

        return tuple(map(tuple, grouped((part(n), n) for n in nodes).values()))

    @cached_property
    def _has_own_hostnames(self) -> bool:
        return len({each.labels.get(HOSTNAME) for each in self.scope.nodes.values()}) == len(self.scope.nodes)


def reach_of(scope: ClusterScope, volume: VolumeScope, n: str) -> str:
    """A value that is equal for the nodes which can use a volume that was made on one of them."""
    return {"node": n, "zone": scope.zone_of[NodeId(n)], "cluster": ""}[volume.reach]


def tells_revisions_apart(spec: api.PodSpec) -> bool:
    """Whether a new pod may avoid old ones that it would not avoid if they were new. `related` does not show that."""
    return any(each.mismatch_label_keys for each in spec.required_pod_anti_affinity)


def _count(owner: Owner) -> int:
    if isinstance(owner, CronJob):
        return CRON_JOB_RUNS * owner.job.parallelism
    return owner.parallelism if isinstance(owner, Job) else replicas_of(owner) or 0


def _update(owner: Owner, sizes: Sizes | None) -> Update:
    """sizes: a percentage of fewer replicas may allow no unavailable pod."""
    if isinstance(owner, api.Deployment) and owner.strategy == "RollingUpdate":
        counts = (owner.replicas, sizes.min) if sizes else (owner.replicas,)
        limits = [percent.resolve_fenceposts(owner.max_surge, owner.max_unavailable, each) for each in counts]
        surges, needs_surge = any(surge for surge, _ in limits), not all(unavailable for _, unavailable in limits)
        needs_all = isinstance(owner, api.Rollout) and owner.switches_at_once
        return Update(overlaps=True, surges=surges, needs_surge=needs_surge, needs_all=needs_all)
    if isinstance(owner, api.DaemonSet):
        surges = percent.resolve_fenceposts(owner.max_surge, 0, 1)[0] > 0
        return Update(overlaps=surges, surges=surges, needs_surge=surges)
    if isinstance(owner, api.StatefulSet) and owner.strategy != "Recreate":
        return Update(is_one_by_one=owner.max_unavailable in (None, 1))
    return Update()
