"""Finds the pods that scheduling rules connect, without comparing all pairs."""

from collections.abc import Iterable, Iterator, Sequence

from clusterproof.groups import grouped
from clusterproof.models.kubernetes.api import Labels, LabelSelector, PodAffinityTerm
from clusterproof.models.kubernetes.decisions.scheduler import is_constrained_by
from clusterproof.models.kubernetes.decisions.scheduling.inter_pod_affinity import term_selector
from clusterproof.models.kubernetes.decisions.scheduling.node_ports import host_ports
from clusterproof.models.kubernetes.decisions.scheduling.pod_topology_spread import (
    constraint_selector,
    hard_constraints,
)
from clusterproof.models.kubernetes.decisions.scheduling.snapshot import PlacedPod

Key = tuple[str | None, tuple[str, str] | None]
"""A namespace and a label. None stands for any."""


def _keys_of(namespace: str, labels: Labels) -> list[Key]:
    return [(where, label) for where in (namespace, None) for label in (*labels.items(), None)]


class LabelIndex:
    """The positions of workloads, by the namespaces and the labels of their pods."""

    def __init__(self, workloads: Iterable[Iterable[tuple[str, Labels]]]) -> None:
        """workloads: for each one, the namespace and the labels of each possible pod."""
        keys = ({key for pod in pods for key in _keys_of(*pod)} for pods in workloads)
        self._positions = grouped((key, position) for position, own in enumerate(keys) for key in own)

    @classmethod
    def of(cls, workloads: Iterable[Iterable[PlacedPod]]) -> LabelIndex:
        """The index of some workloads, each with its possible pods."""
        return cls([(pod.namespace, pod.labels) for pod in pods] for pods in workloads)

    def candidates(self, namespace: str | None, selector: LabelSelector | None) -> Sequence[int]:
        """All workloads with a pod that a selector matches, and maybe others, in order. namespace: None for all."""
        return sorted({each for key in self.rarest_keys(namespace, selector) for each in self._positions.get(key, ())})

    def rarest_keys(self, namespace: str | None, selector: LabelSelector | None) -> Sequence[Key]:
        """Keys that few workloads have. Any pod that the selector matches has one, even if it is not in the index."""
        if selector is None:
            return ()
        choices: list[list[Key]] = [[(namespace, label)] for label in selector.match_labels.items()]
        among = (each for each in selector.match_expressions if each.operator == "In")
        choices.extend([(namespace, (each.key, value)) for value in each.values] for each in among)
        choices.append([(namespace, None)])
        return min(choices, key=lambda keys: sum(len(self._positions.get(key, ())) for key in keys))

    def for_term(self, owner: PlacedPod, term: PodAffinityTerm) -> Sequence[int]:
        """The same for an affinity term of a pod."""
        return self.candidates(namespace_of(term, owner.namespace), term_selector(term, owner.labels))


def namespace_of(term: PodAffinityTerm, own: str) -> str | None:
    """The only namespace that a term reads; None if it may read others than that of its pod."""
    return None if term.namespaces or term.namespace_selector is not None else own


class RuleIndex:
    """Finds the workloads that influence where a pod may run.

    It must follow each rule that `is_constrained_by` reads. Otherwise, tied workloads would be proved apart.
    """

    def __init__(self, workloads: Sequence[Sequence[PlacedPod]]) -> None:
        """workloads: the possible pods of each."""
        self._workloads = workloads
        self._labels = LabelIndex.of(workloads)
        pods = [(pod, position) for position, own in enumerate(workloads) for pod in own]
        self._with_port = grouped({(each.port, position) for pod, position in pods for each in host_ports(pod.spec)})
        self._avoiding = grouped(
            (key, position)
            for pod, position in pods
            for term in pod.spec.required_pod_anti_affinity
            for key in self._labels.rarest_keys(namespace_of(term, pod.namespace), term_selector(term, pod.labels))
        )

    def constraining(self, pods: Sequence[PlacedPod]) -> list[int]:
        """The positions of the workloads with a pod that constrains one of these, in order."""
        suspects = sorted({position for pod in pods for position in self._suspects(pod)})
        return [each for each in suspects if any(is_constrained_by(a, b) for a in pods for b in self._workloads[each])]

    def _suspects(self, pod: PlacedPod) -> Iterator[int]:
        for each in host_ports(pod.spec):
            yield from self._with_port.get(each.port, ())
        for term in (*pod.spec.required_pod_affinity, *pod.spec.required_pod_anti_affinity):
            yield from self._labels.for_term(pod, term)
        for key in _keys_of(pod.namespace, pod.labels):
            yield from self._avoiding.get(key, ())
        for constraint in hard_constraints(pod.spec):
            yield from self._labels.candidates(pod.namespace, constraint_selector(constraint, pod.labels))


def constraining(workloads: Sequence[Sequence[PlacedPod]]) -> list[list[int]]:
    """For each workload, the positions of those that influence where its pods may run, in order."""
    return [*map(RuleIndex(workloads).constraining, workloads)]
