"""Builds the simulated cluster from manifests and nodes."""

from collections.abc import Collection, Sequence
from typing import Any

import attrs

from clusterproof.checker.k8s.cluster.facts.applications import Application
from clusterproof.checker.k8s.cluster.facts.simplifying import Simplifier
from clusterproof.checker.k8s.cluster.invented import invented_facts
from clusterproof.checker.k8s.cluster.nodes.assumed_capacity import with_unlimited_capacity
from clusterproof.checker.k8s.cluster.nodes.assumed_labels import (
    contested_labels,
    shunned_labels,
    usual_labels,
    with_wanted_labels,
)
from clusterproof.checker.k8s.cluster.present.record import Present
from clusterproof.checker.k8s.cluster.programs import is_load_generator
from clusterproof.checker.k8s.drill.plan.present import among_other_pods
from clusterproof.checker.k8s.drill.plan.shrinking import fewer_nodes
from clusterproof.checker.k8s.drill.simulate.capacity import ROLLING
from clusterproof.checker.k8s.drill.simulate.cluster import DrilledCluster
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.setup.workloads import Workload, full_name, only_workloads, replicas_of

MAX_PODS = 500
"""An application gets no answer if it still has more pods after `with_fewer_pods`."""
MAX_NODES = 300
"""A larger cluster is simulated with about this many nodes, if these have ample capacity."""


def drilled_cluster(
    bare: DrilledCluster, manifests: api.Manifests, sizes: Collection[str] | None = None
) -> DrilledCluster:
    """Complete a cluster with what else takes capacity, and keep the applications that are small enough.

    sizes: the resources whose amounts on the nodes are known, None for all. Nodes have enough of the others.
    """
    applications, present = bare.applications, bare.present
    topology = among_other_pods(bare.topology, present)
    cluster = attrs.evolve(
        bare,
        topology=topology if sizes is None else with_unlimited_capacity(topology, manifests, keep=sizes),
        rest=_rest(_without_placed(manifests, present), applications),
    )
    if not bare.labels_known:
        cluster = attrs.evolve(cluster, unknown_labels=contested_labels(cluster.manifests))
        labelled = with_wanted_labels(cluster.topology, cluster.manifests)
        usual = usual_labels(cluster.topology, labelled)
        unknown = cluster.unknown_labels | ({*shunned_labels(labelled, cluster.manifests)} - usual)
        cluster = attrs.evolve(cluster, topology=labelled, unknown_labels=unknown)
    cluster = attrs.evolve(cluster, invented=invented_facts(manifests, topology, cluster.topology))
    pairs = zip(applications, cluster.simulated, strict=True)
    cluster = cluster.with_applications(each for each, simulated in pairs if _pods(simulated) <= MAX_PODS)
    if (
        len(topology.nodes) > MAX_NODES
        and cluster.has_ample_capacity
        and not (present.has_placement or present.only_nodes)
    ):
        # Pods that prefer different nodes must be able to land in one zone, also during a rollout.
        pods = ROLLING * max((replicas_of(each) or 1 for each in cluster.site.workloads), default=1)
        smaller = attrs.evolve(cluster, topology=fewer_nodes(cluster.manifests, cluster.topology, MAX_NODES, pods))
        return smaller if smaller.has_ample_capacity else cluster
    return cluster


def _without_placed(manifests: api.Manifests, present: Present) -> api.Manifests:
    """Leave out the Jobs and Deployments whose real pods are already subtracted from their nodes."""
    nodes = present.status.nodes if present.is_exact else {}
    placed = {pod.workload for pod in present.status.pods if pod.is_active and pod.node in nodes}
    kept: dict[str, Any] = {
        field: tuple(
            e for e in getattr(manifests, field) if (kind, e.metadata.namespace, e.metadata.name) not in placed
        )
        for field, kind in (("jobs", "Job"), ("deployments", "Deployment"))
    }
    return attrs.evolve(manifests, **kept)


def _pods(application: Application) -> int:
    return sum(replicas_of(each) or 0 for each in application.workloads)


def _rest(manifests: api.Manifests, applications: Sequence[Application]) -> api.Manifests:
    """The objects that belong to no application but limit them. Jobs count only if a dump shows that they exist."""
    own = {full_name(each) for application in applications for each in application.workloads}
    simplifier = Simplifier(manifests)

    def taking_capacity(workload: Workload) -> Workload | None:
        is_left_out = full_name(workload) not in own and is_load_generator(workload)
        return simplifier.simplified(workload) if is_left_out and 0 < (replicas_of(workload) or 0) <= MAX_PODS else None

    running = {each.source for each in manifests.written if each.kind == "Job" and each.is_stored}
    jobs = (each for each in manifests.jobs if each.source in running and (each.completions or 0) <= MAX_PODS)
    return attrs.evolve(
        only_workloads(manifests, taking_capacity),
        jobs=tuple(each for each in jobs if each.parallelism <= MAX_PODS),
        resource_quotas=manifests.resource_quotas,
        limit_ranges=manifests.limit_ranges,
    )
