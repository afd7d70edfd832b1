"""ResourceQuotas in admission: the current usage, and whether another object is allowed.

The status contains the usage. Admission adds accepted objects with a compare-and-swap in the same request; the quota
controller subtracts deleted ones. Source: plugin/pkg/admission/resourcequota, pkg/controller/resourcequota

Left out: scopes, resources other than counts, requests and limits, updates that request more, and upstream's delay of
up to 17 minutes before it retries a refused pod. The pods of a lost node count for up to 12 minutes after deletion.
"""

from collections.abc import Container, Mapping

from clusterproof import require
from clusterproof.models.kubernetes.api import PodSpec
from clusterproof.models.kubernetes.components import etcd, namespaces
from clusterproof.models.kubernetes.decisions import resource_quota as decisions
from clusterproof.models.kubernetes.decisions.resource_quota import COUNTED_KINDS
from clusterproof.models.kubernetes.state import Cluster, Pod
from clusterproof.models.kubernetes.state.admission_state import Resource
from clusterproof.models.kubernetes.state.names import PodId, QuotaId
from clusterproof.models.kubernetes.state.objects import is_rollout


def of_namespace(c: Cluster, namespace: str) -> list[QuotaId]:
    """The existing quotas of a namespace."""
    return [q for q, scope in c.scope.quotas.items() if scope.namespace == namespace and c.quotas[q].exists]


def refusal(c: Cluster, q: QuotaId, usage: Mapping[str, int], spec: PodSpec | None = None) -> str:
    """Why a quota refuses an object, in the words of the API server; empty if it does not.

    usage: the amount of each resource that the object would use.
    spec: the object's spec, if it is a pod.
    """
    hard, quota, name = c.scope.quotas[q].manifest.hard, c.quotas[q], c.scope.quotas[q].manifest.metadata.name
    asked = {resource: usage[resource] for resource in hard if usage.get(resource)}
    missing = () if spec is None else decisions.constraints(hard, spec)
    if missing:
        return f"failed quota: {name}: must specify {', '.join(missing)}"
    if asked and not quota.observed:
        return f"status unknown for quota: {name}, resources: {', '.join(asked)}"
    used = {resource: quota.used[Resource(resource)] for resource in asked}
    over = decisions.exceeded(hard, used, asked)
    return f"exceeded quota: {name}, {_amounts(over, asked, used, hard)}" if over else ""


def _amounts(over: tuple[str, ...], asked: Mapping[str, int], used: Mapping[str, int], hard: Mapping[str, int]) -> str:
    """The amounts that exceed the quota: requested, used and limited; memory in bytes."""
    columns = (("requested", asked), ("used", used), ("limited", hard))
    return ", ".join(
        f"{word}: {','.join(f'{name}={each[name]}{_unit(name)}' for name in over)}" for word, each in columns
    )


def _unit(resource: str) -> str:
    return "m" if resource.rpartition(".")[2] == "cpu" else ""


def charge(c: Cluster, namespace: str, usage: Mapping[str, int], spec: PodSpec | None = None) -> None:
    """Charge an object to the quotas of its namespace; not enabled if one of them refuses it."""
    for q in of_namespace(c, namespace):
        require(not refusal(c, q, usage, spec))
        quota = c.quotas[q]
        asked = [resource for resource in c.scope.quotas[q].manifest.hard if usage.get(resource)]
        for resource in map(Resource, asked):
            quota.used[resource] = quota.used[resource] + usage[resource]
        if asked:
            quota.resource_version = etcd.commit(c)


def current_usage(c: Cluster, q: QuotaId, without: Container[PodId] = ()) -> dict[str, int]:
    """The real usage of a quota now, without that of some pods. Source: quota.CalculateUsage"""
    scope, forgets_lost = c.scope.quotas[q], c.quotas[q].lost.due()
    used = dict.fromkeys(scope.manifest.hard, 0)
    if any(resource not in COUNTED_KINDS.values() for resource in used):
        for p in scope.pods:
            pod = None if p in without else c.pods.get(p)
            if pod is None:
                continue
            is_stuck = forgets_lost and _is_stuck(c, pod)
            if decisions.quota_v1_pod(pod.phase.value, deleting=pod.deleting, stuck=is_stuck):
                for resource, amount in scope.usage_of(c.scope.template(p, pod.owner).spec):
                    used[resource] += amount
            elif "count/pods" in used:  # it counts every stored pod. Source: PodUsageFunc
                used["count/pods"] += 1
    for kind, resource in COUNTED_KINDS.items():
        if resource in used:
            there = namespaces.in_namespace(c, kind, scope.namespace)
            used[resource] = sum(not is_rollout(c.scope, kind, name) for name in there)
    return used


def has_lost_pods(c: Cluster, q: QuotaId) -> bool:
    """Whether deleted pods cannot be stopped, because their nodes are lost."""
    return any(pod is not None and _is_stuck(c, pod) for pod in map(c.pods.get, c.scope.quotas[q].pods))


def _is_stuck(c: Cluster, pod: Pod) -> bool:
    """Whether a terminating pod cannot be stopped, so its grace period passes."""
    if not pod.deleting or pod.node is None:
        return False
    machine = c.machines[pod.node]
    return not (machine.up and machine.kubelet and machine.link)


def every_status_is_known(c: Cluster) -> bool:
    """Whether the quota controller has calculated the status of every quota."""
    return all(quota.observed or not quota.exists for quota in c.quotas.values())
