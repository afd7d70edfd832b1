"""Pods that fail their probes or do not start, because a dependency is unavailable."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping

from clusterproof.models.kubernetes.api.needs import Effect, Need
from clusterproof.models.kubernetes.components.needs import unavailable
from clusterproof.models.kubernetes.explain.diagnosis.workloads import about_pod
from clusterproof.models.kubernetes.state import Cluster, Container, ContainerState
from clusterproof.models.kubernetes.state.names import PodId
from clusterproof.system import Diagnosis

_SYMPTOMS: Mapping[Effect, str] = {
    "startup": "fails its startup probe",
    "liveness": "fails its liveness probe",
    "readiness": "fails its readiness probe",
    "init-waits": "waits in an init container",
    "init-fails": "fails in an init container",
    "exits": "exits at its start",
}


def pods_without_dependencies(c: Cluster, pods: Iterable[PodId] | None = None) -> Iterator[Diagnosis]:
    """A diagnosis for every workload that an unavailable dependency affects. pods: None for all pods."""
    if not c.scope.needed:
        return
    reported: set[tuple[str | None, Need]] = set()
    for p in c.pods if pods is None else pods:
        pod, container = c.pods.get(p), c.containers.get(p)
        if pod is None or container is None or pod.deleting:
            continue
        spec = c.scope.template(p, pod.owner).spec
        for need in spec.needs:
            is_unavailable = need.target in unavailable(c, spec, need.effect, need.container)
            if is_unavailable and _is_affected(container, need) and (pod.owner, need) not in reported:
                reported.add((pod.owner, need))
                what = need.target if need.target.startswith("Service/") else f"{need.pods} running pods"
                yield about_pod(c, p, f"{_SYMPTOMS[need.effect]}, because it needs {what}", _change(need))


def _is_affected(container: Container, need: Need) -> bool:
    return container.state is not ContainerState.RUNNING or need.effect in container.silent


def _change(need: Need) -> str:
    return f"let livenessProbe ask only the container, not {need.target}" if need.effect == "liveness" else ""
