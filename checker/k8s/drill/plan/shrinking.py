"""Shrinks what is simulated, where that changes no outcome.

With ample capacity, eight pods of a Deployment go down like eighty. With a few workers of each kind, a fix is tried as
quickly on 500 nodes as on ten.
"""

from collections.abc import Collection, Hashable, Iterator, Sequence
from functools import cache
from math import ceil

import attrs

from clusterproof.checker.k8s.cluster.facts.applications import Application
from clusterproof.data_classes import frozen
from clusterproof.groups import grouped
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.topology import HOSTNAME, ZONE
from clusterproof.models.kubernetes.decisions.disruption import get_expected_pod_count
from clusterproof.models.kubernetes.decisions.percent import resolve_fenceposts
from clusterproof.models.kubernetes.decisions.scheduler import may_run_on
from clusterproof.models.kubernetes.decisions.scheduling.node_affinity import required_node_affinity_matches
from clusterproof.models.kubernetes.decisions.scheduling.pod_topology_spread import hard_constraints
from clusterproof.models.kubernetes.decisions.tolerations import find_untolerated_taint, tolerates_taint
from clusterproof.models.kubernetes.setup.selected_pods import selects
from clusterproof.models.kubernetes.setup.workloads import Workload, full_name, replicas_of, template_of, workloads_of

Nodes = Sequence[api.NodeSpec]

FEW_WORKERS = 6
MIN_PER_KIND = 2

MAX_PODS = 8


def with_fewer_pods(application: Application, counted_namespaces: Collection[str] = ()) -> Application:
    """The application with fewer pods of its Deployments. counted_namespaces: those whose quota may refuse a pod."""
    manifests, workloads = application.manifests, application.workloads
    if all(each.replicas <= MAX_PODS for each in manifests.deployments):
        return application
    is_counted = manifests.resource_quotas or any(each.metadata.namespace in counted_namespaces for each in workloads)
    is_spread_together = len(workloads) > 1 and any(hard_constraints(template_of(each).spec) for each in workloads)
    if is_counted or is_spread_together or any(map(_counts_nodes, workloads)):
        return application
    deployments = (attrs.evolve(e, replicas=_smallest_equivalent(application, e)) for e in manifests.deployments)
    return attrs.evolve(application, manifests=attrs.evolve(manifests, deployments=tuple(deployments)))


def _counts_nodes(workload: Workload) -> bool:
    """Whether its pods keep away from each other, so that the number of nodes matters."""
    spec = template_of(workload).spec
    ports = any(port.host_port for container in spec.containers for port in container.ports)
    is_daemon = isinstance(workload, api.DaemonSet)
    spread = any(each.topology_key != ZONE for each in hard_constraints(spec))
    return bool(spec.required_pod_anti_affinity or spread or (ports and not is_daemon) or spec.node_name)


def _smallest_equivalent(application: Application, workload: api.Deployment) -> int:
    """The fewest replicas, from MAX_PODS on, with which a Deployment behaves the same in drains and rollouts.

    A number above 1 would mean something else for a smaller workload, and so would a budget that it shares. A
    percentage means the same, unless it is rounded to no pod or to all: 90 % of 60 pods let six go, and 90 % of 6 none.
    """
    budgets = [each for each in application.manifests.pod_disruption_budgets if selects(each, workload)]
    is_shared = any(selects(b, other) for b in budgets for other in application.workloads if other is not workload)
    amounts = [*(n for b in budgets for n in (b.min_available, b.max_unavailable)), *_numbers(application, workload)]
    if is_shared or any(isinstance(amount, int) and amount > 1 for amount in amounts):
        return workload.replicas

    def lets_go(pods: int) -> list[tuple[bool, bool]]:
        left = [get_expected_pod_count(each.min_available, each.max_unavailable, pods, pods)[1] for each in budgets]
        rolling = resolve_fenceposts(workload.max_surge, workload.max_unavailable, pods)
        return [(count > 0, count >= pods) for count in (*(pods - healthy for healthy in left), *rolling)]

    everything = lets_go(workload.replicas)
    smaller = range(MAX_PODS, workload.replicas)
    return next((pods for pods in smaller if lets_go(pods) == everything), workload.replicas)


def _numbers(application: Application, workload: api.Deployment) -> Iterator[int | str | None]:
    """The amounts of pods in the rules of a Deployment."""
    quorum = application.quorum_for(workload)
    yield from (workload.max_surge, workload.max_unavailable, quorum.needed if quorum else None)
    yield from (n for each in hard_constraints(workload.template.spec) for n in (each.max_skew, each.min_domains))
    if (scaler := application.scalers.get(full_name(workload))) and scaler.reset_to != workload.replicas:
        yield scaler.reset_to


def fewer_nodes(
    manifests: api.Manifests, topology: api.Topology, wanted: int = FEW_WORKERS, of_each: int = MIN_PER_KIND
) -> api.Topology:
    """Shrink a cluster to about `wanted` workers, as far as that changes nothing for pods that fit anywhere.

    of_each: the least number of workers that each kind keeps.
    """
    workloads = list(workloads_of(manifests))
    if len(topology.nodes) <= wanted or (manifests.resource_quotas and manifests.daemon_sets):
        return topology
    kinds = _WorkerKinds(manifests, topology.nodes)
    if not any(map(_counts_nodes, workloads)):
        return attrs.evolve(topology, nodes=tuple(kinds.nodes(of_each=of_each, together=wanted)))
    # The workers of each kind hold all pods and have one to spare; together they also hold a second release.
    pods = sum(replicas_of(each) or 0 for each in workloads if _counts_nodes(each))
    domains = [c.min_domains or 0 for each in workloads for c in hard_constraints(template_of(each).spec)]
    together = max([2 * pods + 1, wanted, *(count + 1 for count in domains)])
    nodes = kinds.nodes(of_each=max(pods + 1, of_each), together=together, rounded_up=True)
    return attrs.evolve(topology, nodes=tuple(nodes))


@frozen(kw_only=True)
class _Kind:
    """The properties of a worker that an application can observe."""

    zone: str | None
    rest: Hashable
    usable: bool = True
    """Whether a pod of the application may run there."""


class _WorkerKinds:
    """The workers of a cluster, in groups that one application cannot tell apart."""

    def __init__(self, manifests: api.Manifests, nodes: Nodes) -> None:
        self._nodes = nodes
        self._specs = [template_of(each).spec for each in workloads_of(manifests)]
        self._text = repr(manifests)
        self._is_used = cache(self._label_matters)
        self._matters = cache(self._taint_matters)
        self._groups: dict[_Kind, list[api.NodeSpec]] = {}
        alike = grouped(((node.labels.get(ZONE), self._seen(node)), node) for node in nodes if node.role == "worker")
        usable = [any(may_run_on(spec, group[0]) for spec in self._specs) for group in alike.values()]
        for group, is_usable in zip(alike.values(), usable, strict=True):
            first, zone = group[0], group[0].labels.get(ZONE)
            if is_usable or not any(usable):  # without any, the report says what is wrong with each kind
                kind = _Kind(zone=zone, rest=self._seen(first))
            else:
                kind = _Kind(zone=zone, rest=self._as_domain(first), usable=False)
            self._groups.setdefault(kind, []).extend(group)

    def nodes(self, *, of_each: int, together: int, rounded_up: bool = False) -> list[api.NodeSpec]:
        """Keep `of_each` usable workers of each kind, or more if the total would be less than `together`.

        The nodes lose the labels and taints that make no difference.
        """
        share = together / max(sum(kind.usable for kind in self._groups), 1)
        count = max(of_each, ceil(share) if rounded_up else int(share))
        kept = {node.name for kind, group in self._groups.items() for node in group[: count if kind.usable else 1]}
        return [self._bare(node) for node in self._nodes if node.name in kept or node.role != "worker"]

    def _seen(self, node: api.NodeSpec) -> Hashable:
        labels = frozenset(
            each for each in node.labels.items() if each[0] not in (HOSTNAME, ZONE) and self._is_used(each[0])
        )
        is_named = repr(node.name) in self._text or repr(node.labels.get(HOSTNAME, node.name)) in self._text
        taints, size = tuple(filter(self._matters, node.taints)), frozenset(node.allocatable.items())
        return labels, taints, size, node.unschedulable, is_named and node.name

    def _as_domain(self, node: api.NodeSpec) -> Hashable:
        """The properties of an unusable worker that matter to spread constraints, which count it as an empty place."""
        return tuple(
            (
                each.topology_key == HOSTNAME or node.labels.get(each.topology_key),
                required_node_affinity_matches(spec, node),
                find_untolerated_taint(node.taints, spec.tolerations) is None,
            )
            for spec in self._specs
            for each in hard_constraints(spec)
        )

    def _label_matters(self, key: str) -> bool:
        return key in (HOSTNAME, ZONE) or key in self._text

    def _taint_matters(self, taint: api.Taint) -> bool:
        tolerations = [[each for each in spec.tolerations if tolerates_taint(each, taint)] for spec in self._specs]
        return not all(found and all(each.toleration_seconds is None for each in found) for found in tolerations)

    def _bare(self, node: api.NodeSpec) -> api.NodeSpec:
        labels = {key: value for key, value in node.labels.items() if self._is_used(key)}
        taints = tuple(filter(self._matters, node.taints)) if node.role == "worker" else node.taints
        return attrs.evolve(node, labels=labels, taints=taints)
