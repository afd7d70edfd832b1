"""The rules for label keys and for the resources of a whole pod, which depend on the version of Kubernetes.

The API server applies them to a template as it is written. It applies them to each pod again, after it has added
defaults and merged the label keys into their selectors. So it can accept a workload and refuse all of its pods.
Source: pkg/apis/core/validation/validation.go, pkg/apis/core/v1/defaults.go and pkg/registry/core/pod/strategy.go
"""

from collections.abc import Iterator, Mapping

from attrs import evolve

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api import Labels, LabelSelector, PodAffinityTerm, PodSpec
from clusterproof.models.kubernetes.api.quantity import HUGE_PAGES
from clusterproof.models.kubernetes.api.scheduling import PREFERRED, REQUIRED
from clusterproof.models.kubernetes.api.versions import has
from clusterproof.models.kubernetes.decisions.scheduling.inter_pod_affinity import term_selector
from clusterproof.models.kubernetes.decisions.scheduling.pod_topology_spread import constraint_selector
from clusterproof.models.kubernetes.decisions.scheduling.requests import pod_limits, pod_requests

Amounts = Mapping[str, int]
Path = tuple[str | int, ...]

_CPU_AND_MEMORY = frozenset({"cpu", "memory"})
_NEEDS_SELECTOR = "needs a labelSelector; write one, or labelSelector: {} for these keys alone"


@frozen
class InvalidField:
    """A field that the API server refuses."""

    path: Path
    """From the pod's spec, with the index of each item of a list."""
    why: str

    def __str__(self) -> str:
        steps = (f"[{step}]" if isinstance(step, int) else f".{step}" for step in self.path)
        return f"{''.join(steps).removeprefix('.')}: {self.why}"


def invalid_in_template(written: PodSpec, version: str) -> Iterator[InvalidField]:
    """What is refused when a workload is applied. written: with only the requests that its manifest has."""
    yield from _label_keys(written, {}, version)
    yield from _resources(written, version)


def invalid_in_pod(spec: PodSpec, labels: Labels, version: str) -> Iterator[InvalidField]:
    """What is refused in a new pod. spec: with the defaults of LimitRanges."""
    if spec.stated.is_admitted:  # its label keys are merged already, and would count twice
        return
    is_late = has(version, "LatePodLevelDefaults")
    of_containers = container_requests(spec) if is_late else spec.stated.container_requests
    requests = default_pod_requests(spec.stated.requests, spec.limits, of_containers)
    yield from _label_keys(spec, labels, version)
    yield from _resources(evolve(spec, requests=requests), version)


def container_requests(spec: PodSpec) -> Amounts:
    """What the containers request together. Source: AggregateContainerRequests"""
    named = {name: 0 for each in (*spec.containers, *spec.init_containers) for name in each.requests}
    return {**named, **pod_requests(evolve(spec, requests={}, overhead={}))}


def default_pod_requests(requests: Amounts, limits: Amounts, of_containers: Amounts) -> Amounts:
    """A pod with a pod-level limit requests what its containers do, or else that limit. Source: defaultPodRequests"""
    if not limits:
        return requests
    return {**limits, **{name: each for name, each in of_containers.items() if name in _CPU_AND_MEMORY}, **requests}


def _label_keys(spec: PodSpec, labels: Labels, version: str) -> Iterator[InvalidField]:
    """labels: those that are merged into the selectors; none for a template."""
    for index, constraint in enumerate(spec.topology_spread_constraints):
        path, keys = ("topologySpreadConstraints", index, "matchLabelKeys"), constraint.match_label_keys
        if has(version, "MatchLabelKeysInPodTopologySpreadSelectorMerge") or constraint.label_selector is None:
            yield from _match_label_keys(path, keys, constraint_selector(constraint, labels))
        else:  # Source: ValidateMatchLabelKeysInTopologySpread
            yield from (_also_in_selector(path, key) for key in keys if key in _keys_of(constraint.label_selector))
    if has(version, "MatchLabelKeysInPodAffinity"):
        for at, term in _affinity_terms(spec):
            if term.mismatch_label_keys and term.label_selector is None:
                yield InvalidField((*at, "mismatchLabelKeys"), _NEEDS_SELECTOR)
            for key in sorted({*term.match_label_keys} & {*term.mismatch_label_keys}):
                yield InvalidField((*at, "mismatchLabelKeys"), f"{key} is also in matchLabelKeys; remove it from one")
            yield from _match_label_keys((*at, "matchLabelKeys"), term.match_label_keys, term_selector(term, labels))


def _affinity_terms(spec: PodSpec) -> Iterator[tuple[Path, PodAffinityTerm]]:
    for name, required, preferred in (
        ("podAffinity", spec.required_pod_affinity, spec.preferred_pod_affinity),
        ("podAntiAffinity", spec.required_pod_anti_affinity, spec.preferred_pod_anti_affinity),
    ):
        for index, term in enumerate(required):
            yield ("affinity", name, REQUIRED, index), term
        for index, weighted in enumerate(preferred):
            yield ("affinity", name, PREFERRED, index, "podAffinityTerm"), weighted.pod_affinity_term


def _match_label_keys(path: Path, keys: tuple[str, ...], merged: LabelSelector | None) -> Iterator[InvalidField]:
    """Source: ValidateMatchLabelKeysAndMismatchLabelKeys"""
    if merged is None:
        if keys:
            yield InvalidField(path, _NEEDS_SELECTOR)
        return
    for key in dict.fromkeys(keys):
        if _keys_of(merged).count(key) > 1:
            is_repeated = keys.count(key) > 1
            yield (
                InvalidField(path, f"{key} is given twice; remove one") if is_repeated else _also_in_selector(path, key)
            )


def _keys_of(selector: LabelSelector) -> list[str]:
    return [*selector.match_labels, *(each.key for each in selector.match_expressions)]


def _also_in_selector(path: Path, key: str) -> InvalidField:
    return InvalidField(path, f"{key} is also in the labelSelector; remove it from matchLabelKeys")


def _resources(spec: PodSpec, version: str) -> Iterator[InvalidField]:
    for name, containers in (("containers", spec.containers), ("initContainers", spec.init_containers)):
        for index, each in enumerate(containers):
            yield from _huge_pages_alone((name, index, "resources"), {*each.requests, *each.limits})
    if has(version, "PodLevelResources") and (spec.requests or spec.limits):
        yield from _pod_level_amounts(spec)
        yield from _against_containers(spec)


def _huge_pages_alone(path: Path, names: set[str]) -> Iterator[InvalidField]:
    """Source: validateResourceRequirements"""
    if any(name.startswith(HUGE_PAGES) for name in names) and not names & _CPU_AND_MEMORY:
        yield InvalidField(path, "has huge pages without cpu or memory; add an amount of either")


def _pod_level_amounts(spec: PodSpec) -> Iterator[InvalidField]:
    """Source: validatePodResourceRequirements"""
    for part, amounts in (("limits", spec.limits), ("requests", spec.requests)):
        for name in amounts:
            if name not in _CPU_AND_MEMORY and not name.startswith(HUGE_PAGES):
                why = "a whole pod can have only cpu, memory and huge pages; write this amount in a container"
                yield InvalidField(("resources", part, name), why)
    for name, request in spec.requests.items():
        if name.startswith(HUGE_PAGES) and spec.limits.get(name) != request:
            why = "huge pages cannot be overcommitted; write the same amount under limits"
            yield InvalidField(("resources", "requests", name), why)
        elif request > spec.limits.get(name, request):
            why = "is below what the pod or its containers request; raise the limit, or request less"
            yield InvalidField(("resources", "limits", name), why)
    yield from _huge_pages_alone(("resources",), {*spec.requests, *spec.limits})


def _against_containers(spec: PodSpec) -> Iterator[InvalidField]:
    """Source: validatePodResourceConsistency"""
    for name, amount in container_requests(spec).items():
        if amount > spec.requests.get(name, amount):
            why = "is below what the containers request together, with their defaults; write at least that much"
            yield InvalidField(("resources", "requests", name), why)
    for name, amount in pod_limits(evolve(spec, limits={}, overhead={})).items():
        if name.startswith(HUGE_PAGES) and amount > spec.limits.get(name, amount):
            why = "is below the limits of the containers together; write at least that much"
            yield InvalidField(("resources", "limits", name), why)
    for container in spec.containers:
        for name, amount in container.limits.items():
            if amount > spec.limits.get(name, amount):
                why = f"is below the limit of the container {container.name}; write at least that much"
                yield InvalidField(("resources", "limits", name), why)
