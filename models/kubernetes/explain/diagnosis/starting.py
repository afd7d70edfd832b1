"""Pods that never start on their node: their volume is on another one, or the kubelet rejects them."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from clusterproof.models.kubernetes.components import kubelet_admission, volumes
from clusterproof.models.kubernetes.explain.catalogue.rollouts import stop_first
from clusterproof.models.kubernetes.explain.diagnosis.lost_workers import delete_node_advice
from clusterproof.models.kubernetes.explain.diagnosis.workloads import about_pod, advice, workload_of
from clusterproof.models.kubernetes.state import Cluster, Pod
from clusterproof.models.kubernetes.state.names import PodId
from clusterproof.system import Diagnosis

SHARE = "use a volume with accessModes: [ReadWriteMany]"
ON_ONE_NODE = "keep the pods that share the volume on one node, with a required podAffinity"


def pods_never_started(c: Cluster) -> Iterator[Diagnosis]:
    """A diagnosis for every pod that is bound to a node and waits there forever."""
    for p, pod in c.pods.items():
        if pod.node is None or pod.deleting or p in c.containers:
            continue
        rejected = kubelet_admission.why_rejected(c, pod.node, p, pod)
        if rejected is not None:
            happened = f"names {pod.node}, whose kubelet rejects it: {rejected}"
            yield about_pod(c, p, happened, "remove nodeName, so that the scheduler looks for a node")
        for why in volumes.why_not_mounted(c, p, pod):
            holders = {c.claims[claim].attached for claim in c.scope.claims_of(p, pod.owner)}
            lost = [n for n in holders if n is not None and not c.machines[n].up]
            happened = f"cannot start on {pod.node}: {why}"
            if lost:
                yield about_pod(c, p, happened, f"{SHARE}, or {delete_node_advice(lost[0])}")
            else:
                yield about_pod(c, p, happened, *_for_a_volume_in_use(c, p, pod))


def _for_a_volume_in_use(c: Cluster, p: PodId, pod: Pod) -> Sequence[str]:
    """The alternatives for a volume that another pod has. A strategy helps only a workload with one pod."""
    workload = workload_of(c.scope, p, pod.owner)
    target = workload.target(c) if workload and workload.replicas == 1 else None
    fix = stop_first(target) if target and not _shares_with_another_workload(c, p, pod) else None
    return [advice(fix), f"or {SHARE}"] if fix else [f"{SHARE}, or {ON_ONE_NODE}"]


def _shares_with_another_workload(c: Cluster, p: PodId, pod: Pod) -> bool:
    """Whether a pod of another workload uses one of its claims. A strategy orders only the pods of one workload."""
    claims, own = set(c.scope.claims_of(p, pod.owner)), workload_of(c.scope, p, pod.owner)
    others = ((q, c.pods[q].owner) for q in c.pods.ids if q in c.pods)  # a drill lists only the pods of one Service
    return any(claims & {*c.scope.claims_of(q, owner)} and workload_of(c.scope, q, owner) != own for q, owner in others)
