"""Finds the pods of each workload in a dump."""

from __future__ import annotations

from collections.abc import Sequence

from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.selectors import matches
from clusterproof.models.kubernetes.api.status import PodStatus
from clusterproof.models.kubernetes.setup.workloads import Workload, full_name, identity_of, selector_of


def pods_by_workload(workloads: Sequence[Workload], manifests: api.Manifests) -> dict[str, list[PodStatus]]:
    """The pods of each workload: by their owners or, for those of Argo Rollouts and operators, by their labels."""
    named = {identity_of(each): full_name(each) for each in workloads}
    made = {name for name, maker in manifests.made.items() if not maker.is_unknown}
    by_labels = [each for each in workloads if isinstance(each, api.Rollout) or identity_of(each) in made]
    found: dict[str, list[PodStatus]] = {}
    for pod in manifests.status.pods:
        name = named.get(pod.workload)
        if name is None and pod.workload[0] != "Job":
            near = (each for each in by_labels if each.metadata.namespace == pod.namespace)
            name = next((full_name(each) for each in near if matches(selector_of(each), pod.labels)), None)
        if name is not None:
            found.setdefault(name, []).append(pod)
    return found
