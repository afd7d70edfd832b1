"""The pods that belong in the picture of a dead end: those of its subject, and all that hold these up."""

from collections.abc import Collection, Iterator, Sequence

from clusterproof.models.kubernetes.components import admission, quotas, webhooks
from clusterproof.models.kubernetes.decisions.resource_quota import pod_compute_usage
from clusterproof.models.kubernetes.explain.diagnosis.admission import refusals
from clusterproof.models.kubernetes.explain.diagnosis.waits import unmet_needs
from clusterproof.models.kubernetes.setup.initial.pod_pools import pod_pools
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import PodId, QuotaId
from clusterproof.models.kubernetes.state.needs import Presence
from clusterproof.models.kubernetes.state.pods import ENDED


def pods_of(c: Cluster, subject: str) -> list[PodId]:
    """The pods of an object. Those of a node or a pod come with the other pods of their workloads."""
    named = _workloads(c) | {f"Service/{s}": pods for s, pods in c.scope.pods_of_service.items()}
    if subject in named:
        return [*named[subject]]
    own = [p for p, pod in c.pods.items() if subject in (f"Node/{pod.node}", f"Pod/{p}")]
    return _with_siblings(c, [p for p in own if c.pods[p].awaited] or own)


def with_workloads_for_pods(c: Cluster, subject: str) -> str:
    """See `Why.workloads`."""
    owners = {f"Pod/{p}": name for name, pods in _workloads(c).items() for p in pods}
    return ", ".join(owners.get(each, each) for each in subject.split(", "))


def _workloads(c: Cluster) -> dict[str, Sequence[PodId]]:
    pools: dict[str, Sequence[PodId]] = {each.name: each.pods for each in pod_pools(c.scope)}
    return pools | {j: each.pods for j, each in c.scope.jobs.items()}


def _with_siblings(c: Cluster, own: Sequence[PodId]) -> list[PodId]:
    siblings = (p for pods in _workloads(c).values() if set(pods) & set(own) for p in pods)
    return [*dict.fromkeys([*own, *siblings])]


def with_obstacles(own: Sequence[PodId], endless: Sequence[Cluster]) -> list[PodId]:
    """Add the pods that these wait for, and in turn those that the added ones wait for."""
    pods = dict.fromkeys(own)
    while more := [p for c in endless for p in _obstacles(c, pods) if p not in pods]:
        pods |= dict.fromkeys(more)
    return [*pods]


def _obstacles(c: Cluster, pods: Collection[PodId]) -> Iterator[PodId]:
    targets = {need.target for p in pods if p in c.pods for need in c.scope.template(p, c.pods[p].owner).spec.needs}
    for target, needed in c.scope.needed.items():
        if target in targets and c.needed[target] is not Presence.THERE:
            yield from needed.pods
    for _, p, owner in refusals(c):
        if p in pods:
            labels = admission.labels_of(c, p, owner)
            for webhook in webhooks.refusing(c, "CREATE", "Pod", c.scope.namespace(p, owner), labels):
                yield from c.scope.pods_of_service[webhook.service]
    yield from (p for p, _ in quota_holders(c, pods))
    if any(p in c.pods and c.pods[p].node is None for p in pods):
        # A pod without a node may wait for the room of its own clients, or for the end of a drain.
        draining = (p for p, pod in c.pods.items() if pod.awaited)
        yield from _with_siblings(c, [*clients_of_pending(c, pods), *draining])


def quota_holders(c: Cluster, pods: Collection[PodId]) -> Iterator[tuple[PodId, QuotaId]]:
    """The pods that use a quota which has too little left for one of these pods."""
    for p, owner in dict.fromkeys((p, owner) for _, p, owner in refusals(c) if p in pods):
        usage = pod_compute_usage(c.scope.template(p, owner).spec)
        for q in quotas.of_namespace(c, c.scope.namespace(p, owner)):
            if c.quotas[q].observed and quotas.refusal(c, q, usage):
                existing = (each for each in c.scope.quotas[q].pods if each in c.pods)
                yield from ((each, q) for each in existing if c.pods[each].phase not in ENDED)


def clients_of_pending(c: Cluster, pods: Collection[PodId]) -> list[PodId]:
    """The pods that wait for one of these, while that one has no node."""
    pending = {p for p in pods if p in c.pods and c.pods[p].node is None}
    targets = {target for target, needed in c.scope.needed.items() if not pending.isdisjoint(needed.pods)}
    return [p for p in c.pods if any(need.target in targets for need in unmet_needs(c, p))]
