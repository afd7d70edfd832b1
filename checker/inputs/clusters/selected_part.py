"""Leaves out the objects of a running cluster that the user does not ask about. The status keeps all pods."""

from collections.abc import Collection
from typing import Any

import attrs

from clusterproof.checker.inputs.clusters.selecting import Selecting, selected
from clusterproof.checker.inputs.clusters.workload_index import WorkloadIndex
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.manifests import FIELD_OF, WORKLOAD_KINDS
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.manifests.kinds import CLUSTER_SCOPED
from clusterproof.models.kubernetes.setup.workloads import workloads_of

_OF_PODS = (
    *("ConfigMap", "Secret", "ServiceAccount", "PersistentVolumeClaim"),
    *("LimitRange", "NetworkPolicy", "ResourceQuota"),
)
"""The kinds that any pod of their namespace may need, or be hindered by."""


def selected_part(manifests: api.Manifests) -> api.Manifests:
    """The selected objects, with those that their pods need, and those that select or scale them."""
    selection = manifests.selection
    others = {ref for ref in map(Ref.to, manifests.written) if ref not in selection and ref.kind not in CLUSTER_SCOPED}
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
    return without_objects(manifests, others - kept)


def without_objects(manifests: api.Manifests, refs: Collection[Ref]) -> api.Manifests:
    """The manifests without some objects."""
    kept: dict[str, Any] = {
        field: tuple(each for each in getattr(manifests, field) if Ref.to(each) not in refs)
        for field in (*FIELD_OF.values(), "written")
    }
    made = {identity: by for identity, by in manifests.made.items() if Ref.to(by) not in refs}
    return attrs.evolve(manifests, made=made, **kept)
