"""Shrinks large Deployments where that changes no answer. With ample room, eight pods go down like eighty."""

from __future__ import annotations

from collections.abc import Sequence

import attrs

from clusterproof.checker.drill.plan.grouping import Application
from clusterproof.checker.inputs.clusters.workloads import Workload, template_of
from clusterproof.models.kubernetes import api as objects
from clusterproof.models.kubernetes.api.topology import ZONE
from clusterproof.models.kubernetes.decisions.disruption import get_expected_pod_count
from clusterproof.models.kubernetes.decisions.percent import resolve_fenceposts
from clusterproof.models.kubernetes.decisions.scheduling.pod_topology_spread import hard_constraints

MAX_PODS = 8


def with_fewer_pods(application: Application) -> Application:
    """The application with fewer pods of its Deployments, unless a quota or a rule counts them one by one."""
    manifests = application.manifests
    if all(each.replicas <= MAX_PODS for each in manifests.deployments):
        return application
    if manifests.resource_quotas or any(map(counts_nodes, application.workloads)):
        return application
    deployments = tuple(
        attrs.evolve(each, replicas=_smallest_equivalent(each, manifests.pod_disruption_budgets))
        for each in manifests.deployments
    )
    return attrs.evolve(application, manifests=attrs.evolve(manifests, deployments=deployments))


def counts_nodes(workload: Workload) -> bool:
    """Whether its pods keep away from each other, so that the number of nodes matters."""
    spec = template_of(workload).spec
    ports = any(port.host_port for container in spec.containers for port in container.ports)
    is_daemon = isinstance(workload, objects.DaemonSet)
    spread = any(each.topology_key != ZONE for each in hard_constraints(spec))
    return bool(spec.required_pod_anti_affinity or spread or (ports and not is_daemon) or spec.node_name)


def _smallest_equivalent(workload: objects.Deployment, budgets: Sequence[objects.PodDisruptionBudget]) -> int:
    """The fewest replicas, from MAX_PODS on, with which a Deployment behaves the same in drains and rollouts.

    An absolute number above 1 would mean something else for a smaller workload. A percentage means the same, unless it
    is rounded to no pod at all: 90 % of 60 pods let six go, and 90 % of 6 pods none.
    """
    counted = [amount for budget in budgets for amount in (budget.min_available, budget.max_unavailable)]
    amounts = (*counted, workload.max_surge, workload.max_unavailable)
    if any(isinstance(amount, int) and amount > 1 for amount in amounts):
        return workload.replicas

    def lets_go(pods: int) -> list[bool]:
        left = [get_expected_pod_count(each.min_available, each.max_unavailable, pods, pods)[1] for each in budgets]
        rolling = resolve_fenceposts(workload.max_surge, workload.max_unavailable, pods)
        return [*(pods > healthy for healthy in left), *(count > 0 for count in rolling)]

    everything = lets_go(workload.replicas)
    smaller = range(MAX_PODS, workload.replicas)
    return next((pods for pods in smaller if lets_go(pods) == everything), workload.replicas)
