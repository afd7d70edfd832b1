"""Shrinks a cluster to a few workers of each kind, so that a fix is tried as quickly on 500 nodes as on ten."""

from collections.abc import Hashable, Sequence
from functools import cache
from math import ceil

import attrs

from clusterproof.checker.drill.plan.fewer_pods import counts_nodes
from clusterproof.data_classes import frozen
from clusterproof.groups import grouped
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.topology import HOSTNAME, ZONE
from clusterproof.models.kubernetes.decisions.scheduler import may_run_on
from clusterproof.models.kubernetes.decisions.scheduling.node_affinity import required_node_affinity_matches
from clusterproof.models.kubernetes.decisions.scheduling.pod_topology_spread import hard_constraints
from clusterproof.models.kubernetes.decisions.tolerations import find_untolerated_taint, tolerates_taint
from clusterproof.models.kubernetes.setup.workloads import replicas_of, template_of, workloads_of

Nodes = Sequence[api.NodeSpec]

FEW_WORKERS = 6
MIN_PER_KIND = 2


def fewer_nodes(
    manifests: api.Manifests, topology: api.Topology, wanted: int = FEW_WORKERS, of_each: int = MIN_PER_KIND
) -> api.Topology:
    """Shrink a cluster to about `wanted` workers, as far as that changes nothing for pods that fit anywhere.

    of_each: the least number of workers that each kind keeps.
    """
    workloads = list(workloads_of(manifests))
    if len(topology.nodes) <= wanted or (manifests.resource_quotas and manifests.daemon_sets):
        return topology
    kinds = WorkerKinds(manifests, topology.nodes)
    if not any(map(counts_nodes, workloads)):
        return attrs.evolve(topology, nodes=tuple(kinds.nodes(of_each=of_each, together=wanted)))
    # The workers of each kind hold all pods and have one to spare; together they also hold a second release.
    pods = sum(replicas_of(each) or 0 for each in workloads if counts_nodes(each))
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


class WorkerKinds:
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
