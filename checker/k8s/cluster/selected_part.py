"""Leaves out the objects of a running cluster that the user does not ask about. The status keeps all pods."""

from collections import Counter
from collections.abc import Collection, Iterable
from typing import Any

import attrs

from clusterproof.checker.k8s.cluster.present.owners import own_and_other_pods
from clusterproof.checker.k8s.cluster.selecting import selected
from clusterproof.checker.k8s.cluster.workload_index import WorkloadIndex
from clusterproof.groups import grouped
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.admission import ResourceQuota
from clusterproof.models.kubernetes.api.manifests import FIELD_OF, WORKLOAD_KINDS
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.api.status import PodStatus
from clusterproof.models.kubernetes.decisions.resource_quota import pod_compute_usage
from clusterproof.models.kubernetes.decisions.scheduling.requests import sum_requests
from clusterproof.models.kubernetes.manifests.kinds import CLUSTER_SCOPED
from clusterproof.models.kubernetes.setup.selected_pods import Selecting
from clusterproof.models.kubernetes.setup.workloads import workloads_of

_OF_PODS = (
    *("ConfigMap", "Secret", "ServiceAccount", "PersistentVolumeClaim"),
    *("LimitRange", "NetworkPolicy", "ResourceQuota"),
)
"""The kinds that any pod of their namespace may need, or be hindered by."""


def selected_part(manifests: api.Manifests, further: Collection[Ref] = ()) -> api.Manifests:
    """The selected objects, with those that their pods need, and those that select or scale them.

    further: other workloads that stay.
    """
    selection = manifests.selection
    others = {ref for ref in map(Ref.to, manifests.written) if ref not in selection and ref.kind not in CLUSTER_SCOPED}
    others.difference_update(further)
    if not others:
        return manifests
    own = {Ref.to(each) for each in manifests.of_kinds(*WORKLOAD_KINDS)} - others
    namespaces = {each.namespace for each in own}
    index = WorkloadIndex(each for each in workloads_of(manifests) if Ref.to(each) in own)
    selecting: list[Selecting] = [*manifests.services, *manifests.pod_disruption_budgets]
    kept = {
        each for each in others if each.kind == "NodePool" or (each.kind in _OF_PODS and each.namespace in namespaces)
    }
    kept.update(Ref.to(each) for each in selecting if selected(each, index))
    for each in manifests.autoscalers:
        if Ref(each.target_kind, each.target_name, each.metadata.namespace) in own:
            kept.add(Ref.to(each))
    return _without(manifests, others - kept)


def without_the_file_of_nodes(manifests: api.Manifests) -> api.Manifests:
    """Of that file, only the capacity remains that the pods of other workloads take."""
    beside_nodes = manifests.selection.beside_nodes
    if not beside_nodes:
        return manifests
    manifests = _without(manifests, beside_nodes)
    pods = grouped((Ref("Pod", each.name, each.namespace) in beside_nodes, each) for each in manifests.status.pods)
    _, others = own_and_other_pods(manifests, pods.get(True, ()))
    kept = *pods.get(False, ()), *(attrs.evolve(each, labels={}) for each in others)
    return attrs.evolve(manifests, status=attrs.evolve(manifests.status, pods=kept))


def with_quotas_beside(manifests: api.Manifests, pods: Iterable[PodStatus]) -> api.Manifests:
    """The manifests whose quotas have only what some other pods leave."""
    near = grouped((each.namespace, each) for each in pods)

    def smaller(quota: ResourceQuota) -> ResourceQuota:
        used = Counter(sum_requests(pod_compute_usage(each.spec) for each in near.get(quota.metadata.namespace, ())))
        return attrs.evolve(quota, hard={key: max(amount - used[key], 0) for key, amount in quota.hard.items()})

    return attrs.evolve(
        manifests, resource_quotas=tuple(e if e.scoped else smaller(e) for e in manifests.resource_quotas)
    )


def _without(manifests: api.Manifests, refs: Collection[Ref]) -> api.Manifests:
    kept: dict[str, Any] = {
        field: tuple(each for each in getattr(manifests, field) if Ref.to(each) not in refs)
        for field in (*FIELD_OF.values(), "written")
    }
    made = {identity: by for identity, by in manifests.made.items() if Ref.to(by) not in refs}
    return attrs.evolve(manifests, made=made, **kept)
