"""The small cluster in which the events of one application are simulated."""

from __future__ import annotations

import attrs

from clusterproof.checker.drill.model.outcome import Placement, Source
from clusterproof.checker.drill.outcomes.player import Player
from clusterproof.checker.drill.plan.shrinking import fewer_nodes
from clusterproof.checker.drill.simulate.cluster import DrilledCluster
from clusterproof.checker.drill.simulate.subjects import Subject
from clusterproof.checker.inputs.clusters.assumed_capacity import with_unlimited_capacity
from clusterproof.checker.inputs.clusters.facts.applications import Application
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.topology import HOSTNAME
from clusterproof.models.kubernetes.decisions.scheduler import may_run_on
from clusterproof.models.kubernetes.setup.workloads import Workload, full_name, template_of

WORST = Placement(Source.WORST)


def cluster_of(application: Application, whole: Player) -> DrilledCluster:
    """The application alone. If capacity is short, the other pods stay where they are. Raises LimitError.

    Without its autoscalers, the rollout is a restart that keeps the replicas.
    """
    small = attrs.evolve(
        whole.cluster,
        applications=(attrs.evolve(application, addresses=(), scalers={}),),
        rest=api.Manifests(),
        traffic=None,
        pools={},
        dependencies=(),
        unsimulated=(),
    )
    if whole.cluster.has_ample_capacity:
        topology = fewer_nodes(small.manifests, with_unlimited_capacity(small.topology, small.manifests))
        return attrs.evolve(small, topology=topology, present=small.present.without_nodes())
    world = whole.deployed(WORST)
    own = world.pods_behind(map(full_name, application.workloads))
    return attrs.evolve(small, background=tuple(world.sim.fixed_pods(lambda p: p not in own)))


def placements_of(cluster: DrilledCluster) -> list[Placement]:
    """The worst placements of the drill. The second one mirrors the first, unless nodes or neighbours differ."""
    if cluster.labels_known or cluster.background or cluster.neighbours:
        return [WORST, Placement(Source.WORST, 1)]
    return [WORST]


def size_of(cluster: DrilledCluster) -> int:
    """Pods times nodes, with which a whole state grows."""
    return cluster.pods * len(cluster.topology.nodes)


def counted_workloads(cluster: DrilledCluster, subject: Subject) -> list[Workload]:
    """The workloads whose pods a subject needs: its own, and those that vote with them."""
    (application,) = cluster.applications
    found = {name: application.workload(name) for name in subject.workloads}
    for quorum in filter(None, map(application.quorum_for, [*found.values()])):
        found |= {full_name(each): each for each in quorum.voters}
    return [*found.values()]


def usable_workers(cluster: DrilledCluster, workload: str) -> list[api.NodeSpec]:
    """The workers on which the pods of a workload may run."""
    spec = template_of(cluster.applications[0].workload(workload)).spec
    return [node for node in cluster.topology.nodes if node.role == "worker" and may_run_on(spec, node)]


def with_workers(cluster: DrilledCluster, workload: str, count: int) -> DrilledCluster:
    """The cluster with fewer usable workers, or with copies of the first one."""
    usable = usable_workers(cluster, workload)
    nodes = [node for node in cluster.topology.nodes if node not in usable[count:]]
    for number in range(len(usable), count):
        name = f"new-worker-{number + 1}"
        nodes.append(attrs.evolve(usable[0], name=name, labels={**usable[0].labels, HOSTNAME: name}))
    return attrs.evolve(cluster, topology=attrs.evolve(cluster.topology, nodes=tuple(nodes)))
