"""The assumptions of a check about the ports of probes."""

from __future__ import annotations

from collections.abc import Iterator

from clusterproof.models.kubernetes.api import PodSpec
from clusterproof.models.kubernetes.components.initialization import long_running
from clusterproof.models.kubernetes.decisions.ports import listening_port, probe_port
from clusterproof.models.kubernetes.state.scope import ClusterScope


def probe_assumptions(scope: ClusterScope, namespace: str, spec: PodSpec) -> Iterator[str]:
    """A line for each assumption about the ports of a pod's probes."""
    for probe in _probes_on_closed_ports(scope, namespace, spec):
        yield f"its {probe} is assumed to succeed, although nothing may listen on its port"
    for port in undeclared_ports(spec):
        yield f"something is assumed to listen on port {port}, which its probes ask and no container declares"


def undeclared_ports(spec: PodSpec) -> list[int]:
    """The ports that a pod's probes use and that no container declares, if the pod declares any port.

    Such a port may be a mistake, or merely undeclared. A container that gets its port from a variable is left out,
    because the model knows where it listens.
    """
    containers = long_running(spec)
    declared = {port.container_port for container in containers for port in container.ports}
    asked = {
        probe_port(container, probe)
        for container in containers
        if listening_port(container, ()) is None
        for probe in (container.startup_probe, container.readiness_probe, container.liveness_probe)
        if probe is not None
    }
    return sorted(port for port in asked - declared if port is not None) if declared else []


def _probes_on_closed_ports(scope: ClusterScope, namespace: str, spec: PodSpec) -> list[str]:
    """The startup and liveness probes whose port is closed with some version of a ConfigMap."""
    versions = [v for m in scope.config_maps.values() for v in m if v.metadata.namespace == namespace]
    found = []
    for container in long_running(spec):
        listens = {listening_port(container, [version]) for version in versions} | {listening_port(container, [])}
        for name, probe in (("startupProbe", container.startup_probe), ("livenessProbe", container.liveness_probe)):
            asked = None if probe is None else probe_port(container, probe)
            if asked is not None and listens - {asked, None}:
                found.append(name)
    return found
