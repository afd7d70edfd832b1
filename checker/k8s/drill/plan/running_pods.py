"""Decides which pods of a running cluster a drill moves, although their workloads were not read."""

import attrs

from clusterproof.checker.k8s.cluster.present.owners import pods_without_workload
from clusterproof.checker.k8s.cluster.present.stand_ins import StandIn, with_stand_ins
from clusterproof.groups import grouped
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.api.status import PodStatus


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


def with_a_row_for_each_owner(manifests: api.Manifests, namespace: str) -> api.Manifests:
    """Add one stand-in for all selected pods of an owner that was not read. namespace: empty for all."""
    selection = attrs.evolve(manifests.selection, namespace=namespace)
    moving = pods_without_workload(manifests)
    owned = grouped((each.workload, each) for each in moving if Ref("Pod", each.name, each.namespace) in selection)
    stand_ins = [
        StandIn.of(api.StatefulSet if kind == "StatefulSet" else api.ReplicaSet, name, pods)
        for (kind, _, name), pods in owned.items()
    ]
    named = {(kind, name) for kind, _, name in owned}  # an omission may have the API group after the kind
    # A workload that is in the dump, but cannot be read, stays an error.
    omitted = (e for e in manifests.omitted if e.is_placed or (e.kind.partition(".")[0], e.name) not in named)
    return attrs.evolve(with_stand_ins(manifests, stand_ins), omitted=tuple(omitted))
