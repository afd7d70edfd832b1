"""Finds workloads by the labels of their pods, so that planning need not compare every pair of workloads."""

from collections.abc import Iterable

from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.selectors import REVISION_LABELS
from clusterproof.models.kubernetes.decisions.related_pods import LabelIndex, constraining, namespace_of
from clusterproof.models.kubernetes.decisions.scheduling.inter_pod_affinity import term_matches
from clusterproof.models.kubernetes.decisions.scheduling.snapshot import PlacedPod
from clusterproof.models.kubernetes.setup.selected_pods import labels_of_pods
from clusterproof.models.kubernetes.setup.workloads import Workload, kind_of, template_of


class WorkloadIndex:
    """Workloads by namespace and label."""

    def __init__(self, workloads: Iterable[Workload]) -> None:
        self.workloads = tuple(workloads)
        self._index = LabelIndex(
            [(each.metadata.namespace, labels) for labels in (template_of(each).labels, *labels_of_pods(each))]
            for each in self.workloads
        )

    def candidates(self, namespace: str | None, selector: api.LabelSelector | None) -> list[Workload]:
        """All workloads whose pods a selector matches, and maybe others, in order. namespace: None for all."""
        return [self.workloads[number] for number in self._index.candidates(namespace, selector)]

    def matched_by(self, owner: Workload, term: api.PodAffinityTerm) -> list[Workload]:
        """The workloads that match an affinity term of the owner."""
        found = self.candidates(namespace_of(term, owner.metadata.namespace), term.label_selector)
        return [each for each in found if term_matches(placed_pod(owner), term, placed_pod(each))]

    def neighbours(self) -> list[set[int]]:
        """For each workload, the positions of the workloads that affect its scheduling or are affected by it."""
        found: list[set[int]] = [set() for _ in self.workloads]
        for number, others in enumerate(constraining([[placed_pod(each)] for each in self.workloads])):
            for other in others:
                found[number].add(other)
                found[other].add(number)
        return found


def placed_pod(workload: Workload) -> PlacedPod:
    """A pod of a workload, as the scheduler sees it. The label of its revision has a made-up value."""
    template, key = template_of(workload), REVISION_LABELS.get(kind_of(workload))
    labels = {key: "revision", **template.labels} if key else template.labels
    return PlacedPod(namespace=workload.metadata.namespace, labels=labels, spec=template.spec)
