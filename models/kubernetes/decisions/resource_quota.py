"""ResourceQuotas: what an object uses, what it must specify, and whether it is allowed.

Amounts are integers: cpu in millicores, memory in bytes, others as counted.
Source: pkg/quota/v1/evaluator/core/pods.go, plugin/pkg/admission/resourcequota/controller.go
"""

from collections.abc import Iterable, Mapping

from clusterproof.models.kubernetes.api import Container, PodSpec
from clusterproof.models.kubernetes.api.quantity import HUGE_PAGES
from clusterproof.models.kubernetes.decisions.scheduling.requests import pod_limits, pod_requests

COMPUTE = ("cpu", "memory", "ephemeral-storage")
"""The resources that a quota may name without `requests.` in front, and may limit."""

ENFORCED = frozenset({"cpu", "memory", *(f"{kind}.{name}" for kind in ("requests", "limits") for name in COMPUTE[:2])})
"""The resources that every container must specify if a quota limits them. Source: validationSet"""

COUNTED_KINDS: Mapping[str, str] = {
    "Deployment": "count/deployments.apps",
    "ReplicaSet": "count/replicasets.apps",
    "StatefulSet": "count/statefulsets.apps",
    "DaemonSet": "count/daemonsets.apps",
    "Job": "count/jobs.batch",
}
"""The name of the object count of each kind in a quota, except for pods."""


def is_counted(resource: str) -> bool:
    """Whether the model knows how much of a resource is used."""
    if resource.startswith(HUGE_PAGES):
        return True
    kind, _, rest = resource.partition(".")
    if kind == "limits":
        return rest in COMPUTE
    return resource in (*COMPUTE, "pods", "count/pods", *COUNTED_KINDS.values()) or (kind == "requests" and rest != "")


def pod_compute_usage(spec: PodSpec) -> dict[str, int]:
    """A pod's usage of every resource that a quota may limit. Source: podComputeUsageHelper"""
    requests = pod_requests(spec)
    limits = pod_limits(spec)
    usage = {"pods": 1, "count/pods": 1}
    usage |= {name: requests.get(name, 0) for name in COMPUTE}
    usage |= {name: amount for name, amount in requests.items() if name.startswith(HUGE_PAGES)}
    usage |= {f"requests.{name}": amount for name, amount in requests.items()}
    usage |= {f"limits.{name}": limits.get(name, 0) for name in COMPUTE}
    return usage | {name: max(amount, usage.get(name, 0)) for name, amount in spec.dumped_usage.items()}


def constraints(hard: Iterable[str], spec: PodSpec) -> tuple[str, ...]:
    """The resources that a quota limits, and that some container of a pod does not specify.

    A pod with pod-level resources need not specify any. Source: Constraints
    """
    if spec.requests or spec.limits:
        return ()
    containers = (*spec.init_containers, *spec.containers)
    return tuple(name for name in hard if name in ENFORCED and any(not _specifies(each, name) for each in containers))


def _specifies(container: Container, resource: str) -> bool:
    kind, _, name = resource.rpartition(".")
    return name in (container.limits if kind == "limits" else container.requests)


def exceeded(hard: Mapping[str, int], used: Mapping[str, int], usage: Mapping[str, int]) -> tuple[str, ...]:
    """The resources whose limit one more object would exceed. Source: checkRequest"""
    return tuple(name for name in hard if usage.get(name, 0) > 0 and used.get(name, 0) + usage[name] > hard[name])


def quota_v1_pod(phase: str, *, deleting: bool, stuck: bool) -> bool:
    """Whether a pod counts: not if it has ended, or if it was not stopped within its grace period.

    Source: QuotaV1Pod
    """
    return phase not in ("Succeeded", "Failed") and not (deleting and stuck)
