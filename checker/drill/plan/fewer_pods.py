"""Shrinks large Deployments whose pods nothing counts. With ample capacity, eight of these go down like eighty."""

from collections.abc import Collection, Iterator

import attrs

from clusterproof.checker.drill.plan.grouping import Application
from clusterproof.checker.drill.plan.selecting import selects
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.topology import ZONE
from clusterproof.models.kubernetes.decisions.disruption import get_expected_pod_count
from clusterproof.models.kubernetes.decisions.percent import resolve_fenceposts
from clusterproof.models.kubernetes.decisions.scheduling.pod_topology_spread import hard_constraints
from clusterproof.models.kubernetes.setup.workloads import Workload, full_name, template_of

MAX_PODS = 8


def with_fewer_pods(application: Application, counted_namespaces: Collection[str] = ()) -> Application:
    """The application with fewer pods of its Deployments. counted_namespaces: those whose quota may refuse a pod."""
    manifests, workloads = application.manifests, application.workloads
    if all(each.replicas <= MAX_PODS for each in manifests.deployments):
        return application
    is_counted = manifests.resource_quotas or any(each.metadata.namespace in counted_namespaces for each in workloads)
    is_spread_together = len(workloads) > 1 and any(hard_constraints(template_of(each).spec) for each in workloads)
    if is_counted or is_spread_together or any(map(counts_nodes, workloads)):
        return application
    deployments = (attrs.evolve(e, replicas=_smallest_equivalent(application, e)) for e in manifests.deployments)
    return attrs.evolve(application, manifests=attrs.evolve(manifests, deployments=tuple(deployments)))


def counts_nodes(workload: Workload) -> bool:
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
