"""Finds workloads by the labels of their pods, so that planning need not compare every pair of workloads."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence

from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.selectors import REVISION_LABELS
from clusterproof.models.kubernetes.decisions.scheduler import is_constrained_by
from clusterproof.models.kubernetes.decisions.scheduling.inter_pod_affinity import term_matches
from clusterproof.models.kubernetes.decisions.scheduling.node_ports import host_ports
from clusterproof.models.kubernetes.decisions.scheduling.pod_topology_spread import hard_constraints
from clusterproof.models.kubernetes.decisions.scheduling.snapshot import PlacedPod
from clusterproof.models.kubernetes.decisions.statefulset import identity_labels
from clusterproof.models.kubernetes.setup.workloads import Workload, kind_of, template_of

MAX_ORDINALS = 10_000
"""The index reads only this many pods of a StatefulSet. A larger one is far too large to get an answer."""


class WorkloadIndex:
    """Workloads by namespace and label."""

    def __init__(self, workloads: Iterable[Workload]) -> None:
        self.workloads = tuple(workloads)
        self._numbers: dict[tuple[str | None, tuple[str, str] | None], list[int]] = {}
        for number, workload in enumerate(self.workloads):
            labels = {label for pod in labels_of_pods(workload) for label in pod.items()}
            for namespace in (workload.metadata.namespace, None):
                for label in (*labels, *template_of(workload).labels.items() - labels, None):
                    self._numbers.setdefault((namespace, label), []).append(number)

    def candidates(self, namespace: str | None, selector: api.LabelSelector | None) -> list[Workload]:
        """All workloads whose pods a selector matches, and maybe others, in order. namespace: None for all."""
        return [self.workloads[number] for number in self._candidates(namespace, selector)]

    def matched_by(self, owner: Workload, term: api.PodAffinityTerm) -> list[Workload]:
        """The workloads that match an affinity term of the owner."""
        found = self.candidates(_namespace_of(owner, term), term.label_selector)
        return [each for each in found if term_matches(placed_pod(owner), term, placed_pod(each))]

    def neighbours(self) -> list[set[int]]:
        """For each workload, the positions of the workloads that affect its scheduling or are affected by it."""
        pods = list(map(placed_pod, self.workloads))
        with_ports = [number for number, pod in enumerate(pods) if any(host_ports(pod.spec))]
        found: list[set[int]] = [set() for _ in pods]
        for number, (workload, pod) in enumerate(zip(self.workloads, pods, strict=True)):
            others = set(with_ports if any(host_ports(pod.spec)) else ())
            for term in (*pod.spec.required_pod_affinity, *pod.spec.required_pod_anti_affinity):
                others.update(self._candidates(_namespace_of(workload, term), term.label_selector))
            for constraint in hard_constraints(pod.spec):
                others.update(self._candidates(pod.namespace, constraint.label_selector))
            for other in others - found[number]:
                if is_constrained_by(pod, pods[other]):
                    found[number].add(other)
                    found[other].add(number)
        return found

    def _candidates(self, namespace: str | None, selector: api.LabelSelector | None) -> Sequence[int]:
        if selector is None:
            return ()
        found = [self._numbers.get((namespace, label), []) for label in (None, *selector.match_labels.items())]
        for each in selector.match_expressions:
            if each.operator == "In":
                lists = (self._numbers.get((namespace, (each.key, value)), []) for value in each.values)
                found.append(sorted({number for numbers in lists for number in numbers}))
        return min(found, key=len)


def _namespace_of(owner: Workload, term: api.PodAffinityTerm) -> str | None:
    return None if term.namespaces or term.namespace_selector is not None else owner.metadata.namespace


def labels_of_pods(workload: Workload) -> Iterator[api.Labels]:
    """The labels of each pod of a StatefulSet; for other workloads those that all pods have."""
    labels = template_of(workload).labels
    if not isinstance(workload, api.StatefulSet):
        yield labels
        return
    for ordinal in range(workload.start, workload.start + min(workload.replicas, MAX_ORDINALS)):
        yield {**labels, **identity_labels(workload.metadata.name, ordinal)}


def placed_pod(workload: Workload) -> PlacedPod:
    """A pod of a workload, as the scheduler sees it. The label of its revision has a made-up value."""
    template, key = template_of(workload), REVISION_LABELS.get(kind_of(workload))
    labels = {key: "revision", **template.labels} if key else template.labels
    return PlacedPod(namespace=workload.metadata.namespace, labels=labels, spec=template.spec)
