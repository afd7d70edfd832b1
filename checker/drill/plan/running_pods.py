"""Decides which pods of a running cluster a drill moves, although their workloads were not read."""

import attrs

from clusterproof.checker.inputs.clusters.present.owners import pods_by_workload
from clusterproof.checker.inputs.clusters.present.stand_ins import StandIn, with_stand_ins
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.status import Identity, PodStatus
from clusterproof.models.kubernetes.setup.workloads import (
    workloads_of,
)

NOT_REPLACED_ELSEWHERE = ("DaemonSet", "Job", "Node", "Pod")
"""The owners whose pods need no stand-in: a drain leaves them, or they end, or nothing replaces them."""


def with_fixed_outsiders(manifests: api.Manifests) -> api.Manifests:
    """Leave only the room that they take of the pods in the namespaces that `--live` has not read.

    A drill never moves them: their workloads, Jobs and budgets are unknown, and so are most of their labels.
    """
    status, pods = manifests.status, list[PodStatus]()
    if not (status.inventory.is_recorded and status.inventory.has_listed("Pod")):
        return manifests
    for pod in status.pods:
        if status.inventory.is_complete("Pod", pod.namespace):
            pods.append(pod)
        elif pod.node:
            pods.append(attrs.evolve(pod, workload=("Pod", pod.namespace, pod.name), controller=None, labels={}))
    return attrs.evolve(manifests, status=attrs.evolve(status, pods=tuple(pods)))


def with_unknown_owners(manifests: api.Manifests, namespace: str) -> api.Manifests:
    """Add a stand-in for each owner of pods that is not among the manifests. namespace: empty for all."""
    listed = pods_by_workload([*workloads_of(manifests)], manifests)
    known, owned = {pod.workload for pods in listed.values() for pod in pods}, dict[Identity, list[PodStatus]]()
    for pod in manifests.status.pods:
        is_replaced = pod.is_active and pod.runs_permanently and pod.workload[0] not in NOT_REPLACED_ELSEWHERE
        if is_replaced and pod.workload not in known and namespace in ("", pod.namespace):
            owned.setdefault(pod.workload, []).append(pod)
    stand_ins = [
        StandIn.of(api.StatefulSet if kind == "StatefulSet" else api.ReplicaSet, name, pods)
        for (kind, _, name), pods in owned.items()
    ]
    named = {(kind, name) for kind, _, name in owned}  # an omission may have the API group after the kind
    # A workload that is in the dump, but cannot be read, stays an error.
    omitted = (e for e in manifests.omitted if e.is_placed or (e.kind.partition(".")[0], e.name) not in named)
    return attrs.evolve(with_stand_ins(manifests, stand_ins), omitted=tuple(omitted))
