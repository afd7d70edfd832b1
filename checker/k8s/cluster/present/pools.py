"""The pools that get a further node when a pod needs one, and the maximum that the input shows for each.

A new node copies an open worker of its pool, with its DaemonSets, and a lost node still counts against the maximum.
Machine types are not modelled: if no copy helps, but the limits of a NodePool leave room, the cell is UNDETERMINED.
"""

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence

from clusterproof.checker.k8s.cluster.nodes.node_pools import PoolSettings, pools_of
from clusterproof.checker.k8s.cluster.present.node_groups import ClusterAutoscaler, cluster_autoscaler, members_of
from clusterproof.checker.k8s.cluster.present.successors import rules_about_pods
from clusterproof.groups import grouped
from clusterproof.models.kubernetes.api import Manifests, NodeSpec
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.api.status import ClusterStatus, Identity
from clusterproof.models.kubernetes.decisions.scheduler import may_run_on
from clusterproof.models.kubernetes.decisions.scheduling.filling import fits
from clusterproof.models.kubernetes.decisions.scheduling.requests import sum_requests
from clusterproof.models.kubernetes.explain.catalogue.more_nodes import new_node_like, pool_name
from clusterproof.models.kubernetes.setup.growing_pool import CLUSTER_AUTOSCALER, KARPENTER, GrowingPool, Maximum
from clusterproof.models.kubernetes.setup.node_pool_objects import NodeTemplate, limits_of
from clusterproof.models.kubernetes.setup.workloads import identity_of

_KARPENTER_LABELS = ("karpenter.sh/nodepool", "karpenter.sh/provisioner-name")
_DISCOVERED = "eks.amazonaws.com/nodegroup"
"""EKS tags each managed node group so that the Cluster Autoscaler discovers it."""
_KARPENTER = re.compile(r"(.*-)?karpenter")
PROVISION_SECONDS = 900
"""Both autoscalers give up a new node after this time, by default."""
SURGE = 1
"""The nodes that a provider adds at least before a drain, by default. No object in the cluster shows that setting."""


def growing_pools(
    manifests: Manifests, status: ClusterStatus, nodes: Sequence[NodeSpec], settings: PoolSettings
) -> Iterator[GrowingPool]:
    """The pools of autoscalers, and then those of providers."""
    by_karpenter = grouped((_karpenter_pool(each), each) for each in nodes if each.role == "worker")
    others = by_karpenter.pop("", [])
    scaled = [*_of_karpenter(by_karpenter, manifests, status)]
    if autoscaler := cluster_autoscaler(manifests, status):
        scaled += _of_cluster_autoscaler(autoscaler, others, _maximums(autoscaler.totals.items(), nodes, status))
    yield from (each for each in scaled if not _has_failed_to_grow(each, nodes, status))
    replaced = pools_of(settings, others, (), is_asked=False)
    for (name, how), own in grouped((pool, node) for node, pool in replaced.items()).items():
        if how.by and how.new_nodes_first != "none":
            surge = Maximum(SURGE, dict.fromkeys(own, 1))
            yield GrowingPool(name=name, by=how.by, nodes=tuple(own), only_for_drains=True, maximums=(surge,))


def _has_failed_to_grow(pool: GrowingPool, nodes: Sequence[NodeSpec], status: ClusterStatus) -> bool:
    """Whether a pod has waited too long, although it needs nothing but a copy of one of these nodes."""
    pods, now = [each for each in status.pods if each.is_active], status.inventory.time or status.latest_time or 0
    staying = grouped((each.node, each.requests) for each in pods if each.workload[0] in ("DaemonSet", "Node"))
    for pod in (each for each in pods if not each.node and each.reason == "Unschedulable" and pool.takes(each.spec)):
        is_late = now - (pod.start_time or now) > PROVISION_SECONDS
        if not is_late or pod.spec.claims or rules_about_pods(pod.spec):
            continue
        for like in (each for each in nodes if each.name in pool.nodes and pool.more_like(each)):
            needed = sum_requests([pod.requests, *staying.get(like.name, ())])
            if fits(needed, like.allocatable) and may_run_on(pod.spec, new_node_like(like, ())):
                return True
    return False


def _karpenter_pool(node: NodeSpec) -> str:
    return next((node.labels[each] for each in _KARPENTER_LABELS if each in node.labels), "")


def _of_karpenter(
    pools: Mapping[str, Sequence[NodeSpec]], manifests: Manifests, status: ClusterStatus
) -> Iterator[GrowingPool]:
    """Its label is enough, because a provider may run it outside the cluster. But the input may show it to be down."""
    pods = [each for each in status.pods if each.runs_permanently and _KARPENTER.fullmatch(each.workload[2])]
    deployments = [each for each in manifests.deployments if _KARPENTER.fullmatch(each.metadata.name)]
    running = [each.is_active and each.is_ready for each in pods] or [each.replicas > 0 for each in deployments]
    if running and not any(running):
        return
    run_by = _names([*(each.workload for each in pods), *map(identity_of, deployments)])
    kinds = (("karpenter.sh", "NodePool"), ("karpenter.sh", "Provisioner"))
    described = {each.metadata.name: each for each in manifests.written if each.key[:2] in kinds}
    for name in dict.fromkeys((*pools, *described)):
        pool, nodes = described.get(name), pools.get(name, ())
        is_static = pool is not None and pool.value("spec.replicas") is not None  # it ignores pending pods
        if not is_static and name not in status.unready_node_pools:
            maximums = _maximums(limits_of(pool) if pool else (), nodes, status)
            template = NodeTemplate.of(pool) if pool else None
            own = tuple(each.name for each in nodes if template is None or template.allows(each.labels))
            yield GrowingPool(name=name, by=KARPENTER, nodes=own, maximums=maximums, run_by=run_by, template=template)


def _names(workloads: Iterable[Identity]) -> frozenset[str]:
    """Their names in a model, in which a Deployment may stand in for the owner."""
    return frozenset(str(Ref(e, name, namespace)) for kind, namespace, name in workloads for e in (kind, "Deployment"))


def _maximums(
    limits: Iterable[tuple[str, int]], nodes: Sequence[NodeSpec], status: ClusterStatus
) -> tuple[Maximum, ...]:
    """Autoscalers count the capacity of the nodes, which is more than they can allocate."""
    capacities = {name: each.capacity for name, each in status.nodes.items()}
    sizes = {each.name: {**each.allocatable, **capacities.get(each.name, {}), "nodes": 1} for each in nodes}
    found = []
    for resource, limit in limits:
        costs = {name: size.get(resource, 0) for name, size in sizes.items()}
        found.append(Maximum(limit - sum(costs.values()), costs, resource))
    return tuple(found)


def _of_cluster_autoscaler(
    autoscaler: ClusterAutoscaler, workers: Sequence[NodeSpec], total: Sequence[Maximum]
) -> Iterator[GrowingPool]:
    """If its groups are not listed, it counts only where no other pool can be the one that it scales."""
    names = {each.name: pool_name(each) for each in workers}
    pools = grouped((pool, node) for node, pool in names.items())

    def pool_of(nodes: Sequence[str], *maximums: Maximum) -> GrowingPool:
        return GrowingPool(
            name=names[nodes[0]],
            by=CLUSTER_AUTOSCALER,
            nodes=(*nodes,),
            maximums=(*total, *maximums),
            run_by=_names(autoscaler.workloads),
        )

    if autoscaler.groups is None:
        discovered = {each.name for each in workers if _DISCOVERED in each.labels}
        yield from (pool_of(each) for each in pools.values() if len(pools) == 1 or discovered.issuperset(each))
        return
    for group in autoscaler.groups:
        is_the_only_one = len(autoscaler.groups) == 1 and [*pools] == [""] and group.size in (None, len(names))
        if nodes := members_of(group, pools) or (pools[""] if is_the_only_one else ()):
            yield pool_of(nodes, Maximum(group.maximum - max(group.size or 0, len(nodes)), dict.fromkeys(nodes, 1)))
