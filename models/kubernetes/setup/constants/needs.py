"""The dependencies in a scope: the Services and quorums that pods need."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from clusterproof.models.kubernetes.api.needs import API_SERVER, Effect
from clusterproof.models.kubernetes.decisions.probes import PROBE_KINDS
from clusterproof.models.kubernetes.setup.constants.selected_pods import PossiblePod
from clusterproof.models.kubernetes.state.names import NeededId, PodId, ServiceId
from clusterproof.models.kubernetes.state.needs import NeededScope

SERVICE = "Service/"
"""The prefix of a Service's name."""


def build_needed(
    possible_pods: Sequence[PossiblePod], pods_of_service: Mapping[ServiceId, tuple[PodId, ...]]
) -> dict[NeededId, NeededScope]:
    """The dependencies of pods. A Service without pods in these manifests is left out, so it is assumed to answer."""
    min_pods: dict[str, int] = {}
    needing: dict[str, dict[PodId, None]] = {}
    for p, _, template in possible_pods:
        for need in template.spec.needs:
            min_pods[need.target] = max(min_pods.get(need.target, 1), need.pods)
            needing.setdefault(need.target, {})[p] = None
    found: dict[NeededId, NeededScope] = {}
    for target, count in min_pods.items():
        s = ServiceId(target.removeprefix(SERVICE)) if target.startswith(SERVICE) else None
        pods = tuple(needing[target]) if s is None else pods_of_service.get(s, ())
        if pods:
            found[NeededId(target)] = NeededScope(service=s, pods=pods, least=count)
    return found


def asking_pods(possible_pods: Sequence[PossiblePod], needed: Mapping[NeededId, NeededScope]) -> tuple[PodId, ...]:
    """The pods with a probe that checks one of these dependencies, or the API server."""
    targets = {*needed, API_SERVER}
    needs = ((p, need) for p, _, template in possible_pods for need in template.spec.needs)
    return tuple(dict.fromkeys(p for p, need in needs if need.effect in PROBE_KINDS and need.target in targets))


def api_clients(possible_pods: Sequence[PossiblePod]) -> dict[PodId, frozenset[Effect]]:
    """The pods whose containers need the API server, each with the effects of its absence."""
    found: dict[PodId, frozenset[Effect]] = {}
    for p, _, template in possible_pods:
        for need in template.spec.needs:
            if need.target == API_SERVER and not need.container:
                found[p] = frozenset((*found.get(p, ()), need.effect))
    return found
