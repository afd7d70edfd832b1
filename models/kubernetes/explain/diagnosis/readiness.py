"""Pods that run but never become ready, so that a rollout does not end."""

from __future__ import annotations

from collections.abc import Iterator

from clusterproof.models.kubernetes.components import prober
from clusterproof.models.kubernetes.explain.diagnosis.references import listened_ports
from clusterproof.models.kubernetes.explain.diagnosis.workloads import about_pod
from clusterproof.models.kubernetes.state import Cluster, ContainerState
from clusterproof.system import Diagnosis


def pods_never_ready(c: Cluster) -> Iterator[Diagnosis]:
    """A diagnosis for every pod with a startup or readiness probe for a port on which its container does not listen."""
    for p, pod in c.pods.items():
        container = c.containers.get(p)
        if container is None or container.state is not ContainerState.RUNNING or pod.deleting:
            continue
        configuration = container.configuration or ()  # missing if it makes no difference to what is checked
        if len(configuration) != len(c.scope.config_maps_of(p, pod.owner)):
            continue
        probe = "" if prober.passes_readiness(c, p, pod, configuration) else "readinessProbe"
        probe = probe if prober.passes_startup(c.scope.template(p, pod.owner).spec) else "startupProbe"
        if probe:
            ports = " or ".join(map(str, listened_ports(c, p)))
            text = f"let {probe} ask " + (f"port {ports}" if ports else "the port on which the container listens")
            yield about_pod(c, p, f"never becomes ready: its {probe} asks a port where nothing listens", text)
