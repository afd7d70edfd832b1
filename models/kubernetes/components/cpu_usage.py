"""The CPU usage of the pods in a workload, as an autoscaler measures it, and the number of pods that follows from it.

A workload has one CPU demand. Its ready pods share it evenly, and the others use nothing. Metrics have no delay, unlike
those of a real metrics server. Source: pkg/controller/podautoscaler/replica_calculator.go, horizontal.go
(computeReplicasForMetrics)
"""

from collections.abc import Mapping

from clusterproof.models.kubernetes.api.autoscalers import CpuMetric
from clusterproof.models.kubernetes.decisions.autoscaler import calculate_pod_requests
from clusterproof.models.kubernetes.decisions.autoscaler_replicas import (
    NoMetricsError,
    PodMetric,
    PodMetricTarget,
    Proposal,
    ScaledPod,
    get_resource_replicas,
    group_pods,
)
from clusterproof.models.kubernetes.state import Cluster, Pod
from clusterproof.models.kubernetes.state.names import AutoscalerId, PodId, WorkloadId


def scaled_pods(c: Cluster, a: AutoscalerId) -> list[tuple[PodId, Pod]]:
    """The pods of an autoscaled workload. Source: the selector of the scale subresource."""
    pool = c.scope.pods_of_workload(WorkloadId("/".join(c.scope.autoscalers[a].target)))
    return [(p, pod) for p in pool if (pod := c.pods.get(p)) is not None]


def proposals(c: Cluster, a: AutoscalerId, current: int) -> list[Proposal | None]:
    """The number of pods for each metric; None if it is unknown, because no pod is ready or one requests no CPU."""
    pods = scaled_pods(c, a)
    serving = [p for p, pod in pods if pod.ready and not pod.deleting]
    share = c.cpu_demands[a].millicores // len(serving) if serving else 0
    running = [p for p, pod in pods if pod.phase.value == "Running"]
    metrics: dict[str, PodMetric] = {p: PodMetric(value=share if p in serving else 0, at=0.0) for p in running}
    requests: dict[str, int | None] = {
        p: calculate_pod_requests(c.scope.template(p, pod.owner).spec) for p, pod in pods
    }
    views = [
        ScaledPod(
            name=p,
            phase=pod.phase.value,
            deleting=pod.deleting,
            ready=pod.ready,
            ready_changed_at=0.0,
            started_at=0.0,
        )
        for p, pod in pods
    ]
    return [_proposal(metric, current, views, metrics, requests) for metric in c.scope.autoscalers[a].manifest.metrics]


def _proposal(
    metric: CpuMetric,
    current: int,
    pods: list[ScaledPod],
    metrics: Mapping[str, PodMetric],
    requests: Mapping[str, int | None],
) -> Proposal | None:
    grouped = group_pods(pods, metrics, cpu=True, now=0.0)
    target = PodMetricTarget(usage=metric.average_value or 0)
    if metric.average_utilization is not None:
        known = {p: request for p, request in requests.items() if request is not None}
        if len(known) < len(requests):
            return None
        target = PodMetricTarget(utilization=metric.average_utilization, requests=known)
    try:
        return get_resource_replicas(current, metrics, grouped, target)
    except NoMetricsError:
        return None


def proposed_replicas(c: Cluster, a: AutoscalerId, current: int) -> int | None:
    """The largest number of pods for any metric. An unknown metric prevents scaling down."""
    found = proposals(c, a, current)
    known = [proposal.replicas for proposal in found if proposal is not None]
    if not known or (len(known) < len(found) and max(known) < current):
        return None
    return max(known)


def measured(c: Cluster, a: AutoscalerId, current: int) -> int | None:
    """The first metric, as in the status: percent of the requests, or millicores per pod."""
    first = next(iter(proposals(c, a, current)), None)
    if first is None:
        return None
    return first.usage if first.utilization is None else first.utilization
