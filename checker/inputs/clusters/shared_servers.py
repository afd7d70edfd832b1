"""Control-plane nodes that also take ordinary pods, like the servers of k3s and RKE2."""

from __future__ import annotations

from collections.abc import Collection

import attrs

from clusterproof.checker.inputs.clusters.inputs import Inputs
from clusterproof.models.kubernetes.api import NodeSpec, Topology
from clusterproof.models.kubernetes.api.status import HEALTH_TAINTS, READY_TAINTS
from clusterproof.models.kubernetes.api.topology import ETCD_ROLE, has_quorum_without

INSTANCE_TYPE = "node.kubernetes.io/instance-type"
_DOWN = frozenset(READY_TAINTS.values())


def shared_servers(nodes: Collection[NodeSpec]) -> list[NodeSpec]:
    """The control-plane nodes from which no lasting taint keeps pods away."""
    servers = (each for each in nodes if each.role != "worker")
    return [e for e in servers if all(t.effect == "PreferNoSchedule" or t.key in HEALTH_TAINTS for t in e.taints)]


def needed_workers(topology: Topology) -> list[NodeSpec]:
    """The nodes that count as workers because they run no API server, but without which etcd has no quorum."""
    members = (each for each in topology.nodes if each.role == "worker" and ETCD_ROLE in each.labels)
    return [each for each in members if not _works_without(topology, each)]


def with_shared_servers(inputs: Inputs) -> Inputs:
    """The inputs in which each such node says whether it can be lost, and whether it has unlisted static pods."""
    topology = inputs.topology
    shared = {each.name for each in shared_servers(topology.nodes)}
    if not shared:
        return inputs
    pods = (*inputs.applied[0].status.pods, *topology.status.pods)
    lists_static_pods = any(each.namespace == "kube-system" for each in pods)

    def marked(node: NodeSpec) -> NodeSpec:
        # k3s runs the control plane in its own process, which requests nothing from the scheduler.
        is_known = lists_static_pods or node.labels.get(INSTANCE_TYPE) == "k3s"
        return attrs.evolve(node, is_redundant=_works_without(topology, node), has_known_static_pods=is_known)

    nodes = tuple(marked(each) if each.name in shared else each for each in topology.nodes)
    return attrs.evolve(inputs, topology=attrs.evolve(topology, nodes=nodes))


def _works_without(topology: Topology, lost: NodeSpec) -> bool:
    down = {name for name, each in topology.status.nodes.items() if any(t.key in _DOWN for t in each.taints)}
    return has_quorum_without(topology.nodes, {*down, lost.name})
