"""Finds the workload that owns each pod of a dump."""

from collections.abc import Sequence

import attrs

from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.selectors import matches
from clusterproof.models.kubernetes.api.status import PodStatus
from clusterproof.models.kubernetes.setup.workloads import Workload, full_name, identity_of, selector_of, workloads_of

NOT_REPLACED_ELSEWHERE = ("DaemonSet", "Job", "Node", "Pod")
"""The owners whose pods need no stand-in: a drain leaves them, or they end, or nothing replaces them."""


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


def own_and_other_pods(
    manifests: api.Manifests, pods: Sequence[PodStatus], *, only_active: bool = False
) -> tuple[dict[str, list[PodStatus]], list[PodStatus]]:
    """Some pods by the workloads of the manifests, and the rest. only_active: whether only replicas are their own."""
    status = attrs.evolve(manifests.status, pods=tuple(each for each in pods if each.is_active or not only_active))
    own = pods_by_workload([*workloads_of(manifests)], attrs.evolve(manifests, status=status))
    known = {(each.namespace, each.name) for some in own.values() for each in some}
    return own, [each for each in pods if (each.namespace, each.name) not in known]


def pods_without_workload(manifests: api.Manifests) -> list[PodStatus]:
    """The pods that would move with the loss of their node, but for which the manifests have no workload."""
    _, others = own_and_other_pods(manifests, manifests.status.pods)
    return [e for e in others if e.is_active and e.runs_permanently and e.workload[0] not in NOT_REPLACED_ELSEWHERE]
