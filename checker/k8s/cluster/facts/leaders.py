"""Services that lead to one pod at a time: the leader of a StatefulSet, which gives itself a label."""

import re
from collections.abc import Iterable

import attrs

from clusterproof.checker.k8s.cluster.selecting import selected
from clusterproof.checker.k8s.cluster.workload_index import WorkloadIndex
from clusterproof.checker.request.startup import duration_seconds
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.operators import FAILOVER, LEADER
from clusterproof.models.kubernetes.setup.workloads import Workload, workloads_of

FAILOVER_SECONDS = 30
"""The time until another pod replaces a lost leader, unless an annotation gives it. This is Patroni's lease."""

_LEADS = re.compile(r"(?:^|[./_-])(?:active|leader|master|primary)$", re.IGNORECASE)


def with_leaders(manifests: api.Manifests) -> api.Manifests:
    """Make each Service for a leader select all pods that may lead, and mark it with an annotation."""
    index = WorkloadIndex(workloads_of(manifests))

    def marked(service: api.Service) -> api.Service:
        labels = service.selector or {}
        rest = {key: value for key, value in labels.items() if not _names_the_leader(key, value)}
        is_denied = service.metadata.annotations.get(LEADER, "").lower() == "false"
        if not rest or rest == labels or is_denied or selected(service, index):
            return service
        metadata = attrs.evolve(service.metadata, annotations={**service.metadata.annotations, LEADER: "true"})
        wider = attrs.evolve(service, selector=rest, metadata=metadata)
        behind = selected(wider, index)
        return wider if behind and all(isinstance(each, api.StatefulSet) for each in behind) else service

    return attrs.evolve(manifests, services=tuple(map(marked, manifests.services)))


def _names_the_leader(key: str, value: str) -> bool:
    """Whether a label marks a leader, such as `role: master` or `vault-active: "true"`."""
    return bool(_LEADS.search(value) or (_LEADS.search(key) and value == "true"))


def is_for_a_leader(service: api.Service) -> bool:
    """Whether its annotation says so. The drill refuses a wrong value, and a check must not take one for a no."""
    return service.metadata.annotations.get(LEADER, "false").lower() != "false"


def failover_seconds(service: api.Service, behind: Iterable[Workload]) -> int | None:
    """The seconds for which a Service has no pod after its leader is lost; None if it leads to all pods."""
    if not is_for_a_leader(service):
        return None
    said = (each.metadata.annotations.get(FAILOVER) for each in behind)
    return max((duration_seconds(each, FAILOVER) for each in said if each), default=FAILOVER_SECONDS)
