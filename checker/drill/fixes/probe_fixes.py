"""Fixes of readiness: probes, and the gate that waits for a load balancer."""

from __future__ import annotations

from collections.abc import Iterator
from itertools import product

import attrs

from clusterproof.checker.drill.fixes.fix import Fix, object_fix, pod_fix
from clusterproof.checker.drill.plan.grouping import Application
from clusterproof.checker.drill.plan.selecting import selects
from clusterproof.checker.drill.plan.sidecars import application_containers
from clusterproof.checker.drill.plan.undeclared_ports import is_side_port
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.traffic import SENDERS
from clusterproof.models.kubernetes.decisions.ports import listening_port
from clusterproof.models.kubernetes.explain.catalogue import tcp_probe
from clusterproof.models.kubernetes.setup.constants.documents import name_of
from clusterproof.models.kubernetes.setup.workloads import (
    Workload,
    template_of,
)


def _targets(application: Application, workload: Workload) -> Iterator[tuple[api.Container, int]]:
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
    found = pod_fix(workload, {"containers": [{"name": name, **tcp_probe(port)} for name, port in ports.items()]})
    as_written = template_of(application.written(workload)).spec.containers
    declared = {port.container_port for container in as_written for port in container.ports}
    declared |= {number for each in as_written if (number := listening_port(each, ()))}
    doubtful = [port for port in ports.values() if port not in declared]
    return attrs.evolve(found, question=f"does it listen on port {doubtful[0]}?" if doubtful else "")


def ask_earlier(_: Application, workload: Workload) -> Fix | None:
    """Remove the initial delay of late readiness probes, and shorten their period."""
    early = {"readinessProbe": {"initialDelaySeconds": 0, "periodSeconds": 3}}
    containers = [{"name": each.name, **early} for each in template_of(workload).spec.containers if _is_late(each)]
    return pod_fix(workload, {"containers": containers}) if containers else None


def _is_late(container: api.Container) -> bool:
    probe = container.readiness_probe
    return probe is not None and probe.initial_delay_seconds + probe.period_seconds > 20


def add_readiness_gate(application: Application, workload: Workload) -> Fix | None:
    """Label the Namespace, so that the AWS controller gives a readiness gate to the pods that are its targets."""
    services = {name_of(each) for each in application.manifests.services if selects(each, workload)}
    labels = {
        each.gate_label: "enabled"
        for each in application.backends
        if each.service in services and each.gate == "no" and SENDERS[each.sender].readiness_gate == "by label"
    }
    if not labels:
        return None
    metadata = {"name": workload.metadata.namespace, "labels": labels}
    found = object_fix({"apiVersion": "v1", "kind": "Namespace", "metadata": metadata})
    return attrs.evolve(
        found, what_to_do=f"label the Namespace with {min(labels)}, so that pods wait for their health check"
    )
