"""Which pods of a workload a Service or a PodDisruptionBudget selects."""

from collections.abc import Iterator

from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.selectors import matches, matches_labels
from clusterproof.models.kubernetes.decisions.statefulset import identity_labels
from clusterproof.models.kubernetes.setup.workloads import Workload, template_of

MAX_ORDINALS = 10_000
"""Only this many pods of a StatefulSet are looked at. A larger one is far too large to get an answer."""

Selecting = api.Service | api.PodDisruptionBudget


def selects(by: Selecting, workload: Workload) -> bool:
    """Whether a Service or a budget selects pods of a workload."""
    return any(pods_selected(by, workload))


def pods_selected(by: Selecting, workload: Workload) -> list[bool]:
    """Whether each pod of a StatefulSet is selected. Other workloads get one answer for all their pods."""
    if by.metadata.namespace != workload.metadata.namespace:
        return [False]
    return [_selects_pod(by, labels) for labels in labels_of_pods(workload)]


def _selects_pod(by: Selecting, labels: api.Labels) -> bool:
    if isinstance(by, api.Service):
        return bool(by.selector) and by.type != "ExternalName" and matches_labels(by.selector or {}, labels)
    return matches(by.selector, labels)


def labels_of_pods(workload: Workload) -> Iterator[api.Labels]:
    """The labels of each pod of a StatefulSet; for other workloads those that all pods have."""
    labels = template_of(workload).labels
    if not isinstance(workload, api.StatefulSet):
        yield labels
        return
    for ordinal in range(workload.start, workload.start + min(workload.replicas, MAX_ORDINALS)):
        yield {**labels, **identity_labels(workload.metadata.name, ordinal)}
