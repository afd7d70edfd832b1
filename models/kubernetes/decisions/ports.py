"""The port on which a container listens, and the port of a probe.

Manifests do not say where a process listens, so the model has a convention. A container with an environment variable
PORT listens on that port. If it declares that port, it listens on its other declared ports too. A container without the
variable listens on every port.
"""

from collections.abc import Iterable

from clusterproof.models.kubernetes.api import ConfigMap, Container, Probe

PORT_VARIABLE = "PORT"


def listening_port(container: Container, config_maps: Iterable[ConfigMap]) -> int | None:
    """The port that a container listens on if it starts now; None for all ports.

    A variable in `env` overrides `envFrom`, and the last of several `envFrom` wins.

    config_maps: the ConfigMaps of the pod's namespace.

    Source: pkg/kubelet/kubelet_pods.go (makeEnvironmentVariables), for the order
    """
    if container.ignores_port_variable:
        return None
    data = {config_map.metadata.name: config_map.data for config_map in config_maps}
    value = container.environment.get(PORT_VARIABLE)
    if value is None:
        values = [data[name][key] for name, key in port_sources(container) if key in data.get(name, {})]
        value = values[-1] if values else None
    return _port_number(value)


def port_sources(container: Container) -> list[tuple[str, str]]:
    """The ConfigMaps and their keys from which a container may get its port."""
    named = [(ref.config_map, ref.key) for ref in container.config_map_key_refs if ref.variable == PORT_VARIABLE]
    return named or [(name, PORT_VARIABLE) for name in container.config_map_env_from]


def listens_on(container: Container, port: int, own: int | None) -> bool:
    """Whether a container whose `listening_port` is `own` listens on this port."""
    declared = {each.container_port for each in container.ports}
    return own is None or own == port or (own in declared and port in declared)


def probe_port(container: Container, probe: Probe) -> int | None:
    """The number of the port that a probe asks; None for exec, and for a name that no port of the container has.

    Source: pkg/probe/util.go (ResolveContainerPort)
    """
    if isinstance(probe.port, int) or probe.port is None:
        return probe.port
    return next((port.container_port for port in container.ports if port.name == probe.port), None)


def succeeds(container: Container, probe: Probe, own: int | None) -> bool:
    """Whether a probe can ever succeed: its port has a number, and the container listens there.

    The result of a probe with an unknown port is ignored.

    own: the container's `listening_port`.

    Source: pkg/kubelet/prober/worker.go (doProbe)
    """
    if probe.port is None:
        return True
    port = probe_port(container, probe)
    return port is not None and listens_on(container, port, own)


def refused_probes(container: Container, config_maps: Iterable[ConfigMap]) -> list[str]:
    """The fields of the startup and liveness probes that kill a container, because their port is closed.

    An unknown name of a port kills nothing. Source: pkg/kubelet/prober/worker.go (doProbe)
    """
    own = listening_port(container, config_maps)
    probes = {"startupProbe": container.startup_probe, "livenessProbe": container.liveness_probe}
    ports = {field: probe_port(container, probe) for field, probe in probes.items() if probe is not None}
    return [field for field, port in ports.items() if port is not None and not listens_on(container, port, own)]


def _port_number(text: str | None) -> int | None:
    stripped = (text or "").strip()
    if not (stripped.isascii() and stripped.isdigit() and len(stripped) <= 5):
        return None
    number = int(stripped)
    return number if 1 <= number <= 65535 else None
