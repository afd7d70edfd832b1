"""ResourceQuotas, as far as they keep the pods of an application from being replaced."""

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence

import attrs

from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.admission import ResourceQuota
from clusterproof.models.kubernetes.decisions.daemonset import (
    add_or_update_daemon_pod_tolerations,
    node_should_run_daemon_pod,
)
from clusterproof.models.kubernetes.decisions.resource_quota import constraints, pod_compute_usage
from clusterproof.models.kubernetes.setup.workloads import Workload, replicas_of, template_of, workloads_of

RemainingQuotas = Mapping[str, Sequence[tuple[ResourceQuota, Mapping[str, int]]]]
"""The quotas of each namespace, with their unused amounts."""


def wanted_pods(workload: Workload, nodes: Iterable[api.NodeSpec]) -> int:
    """The desired number of pods. nodes: the nodes for a DaemonSet; empty if nobody has described them."""
    if not isinstance(workload, api.DaemonSet):
        return replicas_of(workload) or 0
    spec = add_or_update_daemon_pod_tolerations(workload.template.spec)
    return sum(node_should_run_daemon_pod(spec, node, node.taints)[0] for node in nodes)


def remaining_quotas(manifests: api.Manifests, nodes: Sequence[api.NodeSpec]) -> RemainingQuotas:
    """The unused amounts of each quota when every pod runs. Jobs are not counted, so a quota may be tighter.

    manifests: with the defaults of LimitRanges. nodes: as for `wanted_pods`.
    """
    used = {quota.metadata.namespace: Counter[str]() for quota in manifests.resource_quotas}
    for workload in workloads_of(manifests):
        if workload.metadata.namespace in used:
            usage, pods = pod_compute_usage(template_of(workload).spec), wanted_pods(workload, nodes)
            used[workload.metadata.namespace].update({name: amount * pods for name, amount in usage.items()})
    found: dict[str, list[tuple[ResourceQuota, Mapping[str, int]]]] = {}
    for quota in manifests.resource_quotas:
        left = {name: amount - used[quota.metadata.namespace][name] for name, amount in quota.hard.items()}
        found.setdefault(quota.metadata.namespace, []).append((quota, left))
    return found


def counted_namespaces(manifests: api.Manifests, nodes: Sequence[api.NodeSpec]) -> set[str]:
    """The namespaces with a quota that does not hold all of their pods twice, as a rollout may need."""
    return {
        namespace
        for namespace, quotas in remaining_quotas(manifests, nodes).items()
        if any(2 * left[name] < quota.hard[name] for quota, left in quotas for name in left)
    }


def tight_quotas(
    quotas: RemainingQuotas, workloads: Sequence[Workload], nodes: Sequence[api.NodeSpec]
) -> Iterator[ResourceQuota]:
    """The quotas that hold at most twice the pods of an application, converted to numbers of pods.

    nodes: as for `wanted_pods`.
    """
    namespaces = dict.fromkeys(each.metadata.namespace for each in workloads)
    for quota, left in (each for namespace in namespaces for each in quotas.get(namespace, ())):
        own = [each for each in workloads if each.metadata.namespace == quota.metadata.namespace]
        pods = sum(wanted_pods(each, nodes) for each in own)
        if quota.scoped or not pods:
            continue
        unsaid = [constraints(quota.hard, template_of(each).spec) for each in own]
        if all(unsaid):
            yield attrs.evolve(quota, hard={name: quota.hard[name] for name in unsaid[0]})
            continue
        more = max(_fitting(left, pod_compute_usage(template_of(each).spec)) for each in own)
        if more <= pods:
            yield attrs.evolve(quota, hard={"pods": max(pods + more, 0)})


def _fitting(left: Mapping[str, int], usage: Mapping[str, int]) -> int:
    """The number of further pods of one kind that fit; negative if there are too many already."""
    return min((left[name] // usage[name] for name in left if usage.get(name)), default=10**9)
