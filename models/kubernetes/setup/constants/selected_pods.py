"""The pods that a Service or a PodDisruptionBudget may select, among all possible ones."""

from collections.abc import Iterable, Mapping, Sequence
from itertools import product

from clusterproof.groups import grouped
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.selectors import matches
from clusterproof.models.kubernetes.decisions.service_ports import Target, targets
from clusterproof.models.kubernetes.state.names import ConfigMapId, PodId, ServiceId
from clusterproof.models.kubernetes.state.scope import config_maps_read

PossiblePod = tuple[PodId, str, api.PodTemplate]
"""A pod with one template that it may have: (pod, namespace, template)."""


Served = Mapping[ServiceId, Sequence[PossiblePod]]
"""The possible pods that each Service selects."""


class PodIndex:
    """An index of all possible pods by their labels."""

    def __init__(self, possible_pods: Sequence[PossiblePod]) -> None:
        self.possible_pods = possible_pods
        self._by_label = grouped((label, pod) for pod in possible_pods for label in pod[2].labels.items())

    def selected(self, namespace: str, selector: api.LabelSelector | None) -> list[PossiblePod]:
        """The possible pods of a namespace that a selector matches, in order."""
        labels = () if selector is None else selector.match_labels.items()
        among = min((self._by_label.get(label, []) for label in labels), key=len, default=self.possible_pods)
        return [pod for pod in among if pod[1] == namespace and matches(selector, pod[2].labels)]


def ids_of(pods: Iterable[PossiblePod]) -> tuple[PodId, ...]:
    """The ids of possible pods, each once."""
    return tuple(dict.fromkeys(p for p, _, _ in pods))


def served_by(service: api.Service, index: PodIndex) -> list[PossiblePod]:
    """The possible pods that may become endpoints of a Service."""
    if not service.selector or service.type == "ExternalName":
        return []
    return index.selected(service.metadata.namespace, api.LabelSelector(match_labels=service.selector))


def found_at(
    service: api.Service,
    possible_pods: Sequence[PossiblePod],
    config_maps: Mapping[ConfigMapId, tuple[api.ConfigMap, ...]],
) -> dict[PodId, tuple[Target, ...] | None]:
    """The result of a connection to each port of a Service, by pod; None if it depends on the pod's version."""
    by_template: dict[int, set[tuple[Target, ...]]] = {}
    found: dict[PodId, set[tuple[Target, ...]]] = {}
    for p, namespace, template in possible_pods:
        if id(template) not in by_template:
            versions = product(*(config_maps[m] for m in config_maps_read(template.spec, namespace)))
            by_template[id(template)] = {targets(service, template.spec, contents) for contents in versions}
        found.setdefault(p, set()).update(by_template[id(template)])
    return {p: next(iter(variants)) if len(variants) == 1 else None for p, variants in found.items()}


def starting_pods(services: Mapping[ServiceId, api.Service], served: Served) -> tuple[PodId, ...]:
    """The pods to which a Service may send connections before a probe has seen that they listen.

    One startup or readiness probe of any application container is enough, because all of them start together.
    """
    return ids_of(
        pod
        for s, service in services.items()
        for pod in served[s]
        if service.publish_not_ready_addresses or not any(map(_is_waited_for, pod[2].spec.containers))
    )


def _is_waited_for(container: api.Container) -> bool:
    return container.startup_probe is not None or container.readiness_probe is not None
