"""Fixes of readiness probes."""

from __future__ import annotations

from collections.abc import Iterator
from itertools import product

import attrs

from clusterproof.checker.drill.fixes.fix import Fix, changed_template
from clusterproof.checker.drill.plan.grouping import Application
from clusterproof.checker.drill.plan.selecting import selects
from clusterproof.checker.drill.plan.sidecars import application_containers
from clusterproof.checker.drill.plan.undeclared_ports import is_side_port, undeclared_ports
from clusterproof.checker.inputs.clusters.workloads import (
    Workload,
    template_of,
    workloads_of,
)
from clusterproof.models.kubernetes import api as objects


def _targets(application: Application, workload: Workload) -> Iterator[tuple[objects.Container, int]]:
    """The application's containers that a Service leads to by TCP, each with a port that a probe can try; best first.

    A probe on a port where nothing listens keeps every pod out, so ports that are merely assumed come last.
    """
    spec = template_of(application.written(workload)).spec
    own = application_containers(spec)
    services = [each for each in application.manifests.services if selects(each, workload)]
    ports = [port for service in services for port in service.ports if port.protocol == "TCP"]
    ports.sort(key=is_side_port)
    targets = [port.port if port.target_port is None else port.target_port for port in ports]
    for target, container in product(targets, own):
        by_tcp = (each for each in container.ports if each.protocol == "TCP")
        yield from ((container, each.container_port) for each in by_tcp if target in (each.name, each.container_port))
    if len(spec.containers) == 1:
        yield from ((own[0], target) for target in targets if isinstance(target, int))


def add_readiness_probe(application: Application, workload: Workload) -> Fix | None:
    """Add a readiness probe to each container of the application that a Service leads to."""
    probed = {each.name for each in template_of(workload).spec.containers if each.readiness_probe is not None}
    ports = {c.name: port for c, port in reversed(list(_targets(application, workload))) if c.name not in probed}
    if not ports:
        return None
    spec = template_of(workload).spec
    containers = tuple(
        attrs.evolve(c, readiness_probe=objects.Probe(handler="tcpSocket", port=ports[c.name]))
        if c.name in ports
        else c
        for c in spec.containers
    )
    written = [{"name": name, "readinessProbe": {"tcpSocket": {"port": port}}} for name, port in ports.items()]
    found = changed_template(application, workload, attrs.evolve(spec, containers=containers), {"containers": written})
    as_written = template_of(application.written(workload)).spec.containers
    declared = {port.container_port for container in as_written for port in container.ports}
    files = application.as_written
    foreign = any(undeclared_ports(files.services, application.written(workload), [*workloads_of(files)]))
    doubtful = [port for port in ports.values() if (declared or foreign) and port not in declared]
    return attrs.evolve(found, question=f"does it listen on port {doubtful[0]}?" if doubtful else "")


def ask_earlier(application: Application, workload: Workload) -> Fix | None:
    """Remove the initial delay of late readiness probes, and shorten their period."""
    spec = template_of(workload).spec
    late = {c.name: c.readiness_probe for c in spec.containers if c.readiness_probe is not None and _is_late(c)}
    if not late:
        return None
    containers = tuple(
        attrs.evolve(c, readiness_probe=attrs.evolve(late[c.name], initial_delay_seconds=0, period_seconds=3))
        if c.name in late
        else c
        for c in spec.containers
    )
    written = [{"name": name, "readinessProbe": {"initialDelaySeconds": 0, "periodSeconds": 3}} for name in late]
    return changed_template(application, workload, attrs.evolve(spec, containers=containers), {"containers": written})


def _is_late(container: objects.Container) -> bool:
    probe = container.readiness_probe
    return probe is not None and probe.initial_delay_seconds + probe.period_seconds > 20
