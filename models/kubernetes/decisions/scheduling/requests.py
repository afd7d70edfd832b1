"""The resources that a pod requests of its node."""

from collections import Counter
from collections.abc import Iterable, Mapping

from attrs import evolve

from clusterproof.models.kubernetes.api import PodSpec

AS_WRITTEN: Mapping[str, int] = {}
"""No defaults: a container without a request requests nothing."""

NONZERO_REQUESTS: Mapping[str, int] = {"cpu": 100, "memory": 200 * 2**20}
"""The default requests of a container in scores, in millicores and bytes.

Source: pkg/scheduler/util/pod_resources.go, DefaultMilliCPURequest and DefaultMemoryRequest
"""


def pod_requests(pod: PodSpec, missing: Mapping[str, int] = AS_WRITTEN) -> Mapping[str, int]:
    """The effective requests: containers and sidecars together, or the peak of the init phase, plus overhead.

    Pod-level requests replace those of the containers.

    missing: the default for a request that a container does not set.

    Source: staging/src/k8s.io/component-helpers/resource/helpers.go, PodRequests
    """
    running: Counter[str] = Counter()
    for container in pod.containers:
        running.update({**missing, **container.requests})
    sidecars: Counter[str] = Counter()
    peak: Counter[str] = Counter()
    for container in pod.init_containers:
        requests = {**missing, **container.requests}
        if container.restart_policy == "Always":
            running.update(requests)
            sidecars.update(requests)
            peak |= sidecars
        else:
            peak |= sidecars + Counter(requests)
    total = Counter({**(running | peak), **pod.requests})
    total.update(pod.overhead)
    return total


def pod_limits(pod: PodSpec) -> Mapping[str, int]:
    """The effective limits, added up like the requests. Source: component-helpers/resource/helpers.go, PodLimits"""
    containers = tuple(evolve(each, requests=each.limits) for each in pod.containers)
    init_containers = tuple(evolve(each, requests=each.limits) for each in pod.init_containers)
    return pod_requests(evolve(pod, containers=containers, init_containers=init_containers, requests=pod.limits))


def sum_requests(requests: Iterable[Mapping[str, int]]) -> Mapping[str, int]:
    """The sum of the requests of several pods."""
    total: dict[str, int] = {}
    for each in requests:
        for name, amount in each.items():
            total[name] = total.get(name, 0) + amount
    return total
