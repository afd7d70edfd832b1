"""The pods of a running cluster in a scope. Each has an id that no later pod gets, and a template of its own.

A pod belongs to its workload like any other, so its controller counts it and starts no rollout for it.
"""

from collections.abc import Collection, Iterable, Mapping

import attrs

from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.refs import qualified
from clusterproof.models.kubernetes.api.status import ExistingPod
from clusterproof.models.kubernetes.decisions.scheduling.requests import pod_requests
from clusterproof.models.kubernetes.setup.constants.selected_pods import PossiblePod
from clusterproof.models.kubernetes.state.names import PodId
from clusterproof.models.kubernetes.state.workload_scopes import ExistingPodScope

ByWorkload = Mapping[str, Mapping[PodId, ExistingPod]]


def with_ids(pods: Iterable[ExistingPod]) -> ByWorkload:
    """The pods by workload and id. The id is the real name."""
    found: dict[str, dict[PodId, ExistingPod]] = {}
    for each in pods:
        found.setdefault(each.workload, {})[PodId(qualified(each.status.namespace, each.status.name))] = each
    return found


def ordinals_by_pod(pods: Mapping[PodId, ExistingPod], name: str, ordinals: Collection[int]) -> dict[PodId, int]:
    """The ordinal of each pod of a StatefulSet. The pods of an operator may have other names, and take free ones."""
    ends = {p: each.status.name.removeprefix(f"{name}-") for p, each in pods.items()}
    named = {p: int(end) for p, end in ends.items() if end.isdecimal() and int(end) in ordinals}
    free = [*(n for n in ordinals if n not in named.values()), *(max(ordinals) + 1 + n for n in range(len(pods)))]
    return named | dict(zip((p for p in pods if p not in named), free, strict=False))


def with_own_templates(
    possible_pods: Iterable[PossiblePod], existing: ByWorkload
) -> tuple[list[PossiblePod], dict[PodId, ExistingPodScope]]:
    """The possible pods, of which an existing one has only its own template; and the existing ones."""
    pods = {p: pod for each in existing.values() for p, pod in each.items()}
    possible, found = list[PossiblePod](), dict[PodId, ExistingPodScope]()
    for p, namespace, template in possible_pods:
        if p not in pods:
            possible.append((p, namespace, template))
        elif p not in found:
            found[p] = ExistingPodScope(pod=pods[p], template=_own_template(pods[p], template))
            possible.append((p, namespace, found[p].template))
    return possible, found


def _own_template(pod: ExistingPod, made: api.PodTemplate) -> api.PodTemplate:
    """What its workload would make now, with the labels, ports, tolerations and requests of the pod."""
    status, spec = pod.status, made.spec
    containers, init = spec.containers, spec.init_containers
    known = {port.name for each in (*containers, *init) for port in each.ports}
    if ports := tuple(port for port in status.ports if port.name and port.name not in known):
        containers = (attrs.evolve(containers[0], ports=(*containers[0].ports, *ports)), *containers[1:])
    if status.resources and status.requests != pod_requests(spec):
        containers, init = (tuple(attrs.evolve(each, requests={}) for each in some) for some in (containers, init))
        spec = attrs.evolve(spec, requests=status.requests, overhead={})
    tolerations = tuple(dict.fromkeys((*spec.tolerations, *status.tolerations)))
    spec = attrs.evolve(spec, containers=containers, init_containers=init, tolerations=tolerations)
    return attrs.evolve(made, labels=status.labels, spec=attrs.evolve(spec, listens=not pod.is_broken))
