"""Whether the selected pods of a Service accept connections to its ports.

Source: pkg/api/v1/pod/util.go (FindPort), staging/src/k8s.io/endpointslice/utils.go (getEndpointPorts)
"""

from collections.abc import Collection, Iterable
from enum import Enum

from clusterproof.models.kubernetes.api import ConfigMap, Container, PodSpec, Service, ServicePort
from clusterproof.models.kubernetes.decisions.ports import listening_port, listens_on

Port = tuple[int, str]
"""Number and protocol."""


class Target(Enum):
    """The result of a connection to a port of a Service at one of its pods."""

    ANSWERS = "something listens there"
    REFUSES = "nothing listens there"
    ABSENT = "no port of its containers has the name, so that nothing is sent there"


def targets(service: Service, spec: PodSpec, config_maps: Iterable[ConfigMap]) -> tuple[Target, ...]:
    """The result of a connection to each port of a Service. A headless Service without ports always answers.

    Containers listen on the ports that they declare. They are assumed to listen on an undeclared target port too,
    unless they declare a port that the Service does not use: then the target port is out of date, or the pod belongs to
    another application.

    config_maps: the ConfigMaps that the containers have read.
    """
    contents = tuple(config_maps)
    containers = [(container, listening_port(container, contents)) for container in _servers(spec)]
    declared = {port for container, own in containers for port in _declared(container, own)}
    asked = {_number(port, containers) for port in service.ports}
    is_meant = not declared - asked
    return tuple(_target(port, containers, declared, is_meant=is_meant) for port in service.ports) or (Target.ANSWERS,)


def ports_listened_on(spec: PodSpec, config_maps: Iterable[ConfigMap]) -> set[Port]:
    """The ports on which the containers of a pod listen according to the manifests, given their ConfigMaps."""
    contents = tuple(config_maps)
    return set().union(*(_declared(each, listening_port(each, contents)) for each in _servers(spec)))


def _servers(spec: PodSpec) -> tuple[Container, ...]:
    """The long-running containers of a pod, in the order in which port names are looked up: sidecars come last."""
    return (*spec.containers, *(each for each in spec.init_containers if each.restart_policy == "Always"))


def _declared(container: Container, own: int | None) -> set[Port]:
    """The ports that a manifest says a container listens on."""
    ports = {(port.container_port, port.protocol) for port in container.ports}
    return ports if own is None or (own, "TCP") in ports else {(own, "TCP")}


def _target(
    port: ServicePort, containers: Collection[tuple[Container, int | None]], declared: set[Port], *, is_meant: bool
) -> Target:
    if isinstance(port.target_port, str):
        named = _container_of(port, containers)
        if named is None:
            return Target.ABSENT
        container, own, number = named
        return Target.ANSWERS if listens_on(container, number, own) else Target.REFUSES
    return Target.ANSWERS if is_meant or _number(port, containers) in declared else Target.REFUSES


def _number(port: ServicePort, containers: Collection[tuple[Container, int | None]]) -> Port | None:
    """The port of a pod that a port of a Service leads to."""
    if isinstance(port.target_port, int):
        return port.target_port, port.protocol
    named = _container_of(port, containers)
    return None if named is None else (named[2], port.protocol)


def _container_of(
    port: ServicePort, containers: Collection[tuple[Container, int | None]]
) -> tuple[Container, int | None, int] | None:
    """The container that has a Service's named target port, its `listening_port`, and the number of the named port."""
    for container, own in containers:
        for each in container.ports:
            if (each.name, each.protocol) == (port.target_port, port.protocol):
                return container, own, each.container_port
    return None
