"""Builds the simulated cluster from manifests and nodes."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from typing import Any

import attrs

from clusterproof.checker.drill.plan.fewer_nodes import fewer_nodes
from clusterproof.checker.drill.plan.grouping import Application
from clusterproof.checker.drill.plan.load_generators import is_load_generator
from clusterproof.checker.drill.plan.simplifying import Simplifier
from clusterproof.checker.drill.simulate.cluster import DrilledCluster
from clusterproof.checker.drill.simulate.room import with_unlimited_room
from clusterproof.checker.inputs.clusters.assumed_labels import contested_labels, with_wanted_labels
from clusterproof.checker.inputs.clusters.workloads import FIELDS, full_name, kind_of, replicas_of, workloads_of
from clusterproof.models.kubernetes import api as objects

MAX_PODS = 500
"""An application gets no answer if it still has more pods after `with_fewer_pods`."""
MAX_NODES = 300
"""A larger cluster with ample room is simulated with about this many nodes."""


def drilled_cluster(
    manifests: objects.Manifests,
    applications: Sequence[Application],
    topology: objects.Topology,
    *,
    startup_seconds: int = 10,
    labels_known: bool = True,
    sizes: Collection[str] | None = None,
) -> DrilledCluster:
    """The cluster with the applications that are small enough.

    sizes: the resources whose amounts on the nodes are known, None for all. Nodes have enough of the others.
    """
    cluster = DrilledCluster(
        applications=tuple(applications),
        topology=topology if sizes is None else with_unlimited_room(topology, manifests, keep=sizes),
        startup_seconds=startup_seconds,
        rest=_rest(manifests, applications),
        running_on=running_on(manifests),
    )
    if not labels_known:
        cluster = attrs.evolve(cluster, unknown_labels=contested_labels(cluster.manifests))
        cluster = attrs.evolve(cluster, topology=with_wanted_labels(cluster.topology, cluster.manifests))
    pairs = zip(applications, cluster.simulated, strict=True)
    cluster = cluster.with_applications(each for each, simulated in pairs if _pods(simulated) <= MAX_PODS)
    known = {node.name for node in topology.nodes}
    if not any(known.intersection(nodes) for nodes in cluster.running_on.values()):
        cluster = attrs.evolve(cluster, running_on={})
    if len(known) > MAX_NODES and cluster.has_ample_room and not cluster.running_on:
        smaller = fewer_nodes(cluster.manifests, cluster.topology, MAX_NODES)
        cluster = attrs.evolve(cluster, topology=with_unlimited_room(smaller, cluster.manifests))
    return cluster


def running_on(manifests: objects.Manifests) -> dict[str, tuple[str, ...]]:
    """The node of each pod in a dump, by its workload's full name. The pods of a Rollout look like a Deployment's."""
    found = {}
    for each in workloads_of(manifests):
        kind = "Deployment" if isinstance(each, objects.Rollout) else kind_of(each)
        if nodes := manifests.running_on.get((kind, each.metadata.namespace, each.metadata.name)):
            found[full_name(each)] = nodes
    return found


def _pods(application: Application) -> int:
    return sum(replicas_of(each) or 0 for each in application.workloads)


def _rest(manifests: objects.Manifests, applications: Sequence[Application]) -> objects.Manifests:
    """The objects that belong to no application but limit them. Jobs count only if a dump shows that they exist."""
    own = {full_name(each) for application in applications for each in application.workloads}
    simplifier = Simplifier(manifests)

    def takes_room(workload: Any) -> bool:
        is_left_out = full_name(workload) not in own and is_load_generator(workload)
        return is_left_out and 0 < (replicas_of(workload) or 0) <= MAX_PODS

    workloads: dict[str, Any] = {
        field: tuple(map(simplifier.simplified, filter(takes_room, getattr(manifests, field)))) for field in FIELDS
    }
    running = {each.source for each in manifests.written if each.kind == "Job" and each.is_stored}
    jobs = (each for each in manifests.jobs if each.source in running and (each.completions or 0) <= MAX_PODS)
    return objects.Manifests(
        **workloads,
        jobs=tuple(each for each in jobs if each.parallelism <= MAX_PODS),
        resource_quotas=manifests.resource_quotas,
        limit_ranges=manifests.limit_ranges,
    )
