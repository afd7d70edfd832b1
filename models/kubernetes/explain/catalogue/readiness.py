"""Fixes of readiness: probes, and the gate that waits for a load balancer."""

import re
from collections.abc import Iterator
from itertools import product
from math import ceil

from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.decisions.ports import listening_port
from clusterproof.models.kubernetes.explain.catalogue.fix import Fix, object_fix, pod_fix
from clusterproof.models.kubernetes.explain.catalogue.target import Target
from clusterproof.models.kubernetes.setup.workloads import template_of

_SHORT_PERIOD = 3
_OTHER_HOST = re.compile(r"\s(?:-h|--host)[ =](?!0\.0\.0\.0)")
_OWN_PORT = re.compile(r"(?:\s-p[ =]|\s--?(?:listen-|http-)?port[ =]|[ =](?:0\.0\.0\.0)?:)([0-9]{1,5})(?!\S)")
"""A port in a command line that is not said to be on another host, such as `-p 80` or `--listen=:80`."""


def add_readiness_probe(target: Target) -> Fix | None:
    """Add a readiness probe to each container of the application that a Service leads to."""
    probed = {each.name for each in template_of(target.workload).spec.containers if each.readiness_probe is not None}
    ports = {c.name: port for c, port in reversed([*_reached(target)]) if c.name not in probed}
    if not ports:
        return None
    containers = [{"name": name, "readinessProbe": {"tcpSocket": {"port": port}}} for name, port in ports.items()]
    as_written = template_of(target.written).spec.containers
    declared = {port.container_port for container in as_written for port in container.ports}
    declared |= {number for each in as_written if (number := listening_port(each, ()))}
    commands = (f" {each.command_line}" for each in as_written if not _OTHER_HOST.search(each.command_line))
    declared |= {int(number) for each in commands for number in _OWN_PORT.findall(each)}
    condition = next((f"the pods listen on port {port}" for port in ports.values() if port not in declared), "")
    for container in (each for each in as_written if each.name in ports):
        own = {each.container_port for each in container.ports if each.protocol == "TCP"}
        own |= {port for each, port in _reached(target) if each.name == container.name}
        if len(own) > 1 and not condition:  # perhaps only a leader opens this one, and the others would never be ready
            condition = f"every pod listens on port {ports[container.name]}, which is one of its {len(own)} ports"
    found = pod_fix(target.workload, {"containers": containers})
    return found.saying("Add a readiness probe on the application's port.", condition)


def _reached(target: Target) -> Iterator[tuple[api.Container, int]]:
    """The application's containers that a Service leads to by TCP, each with a port that a probe can try; best first.

    A probe on a port where nothing listens keeps every pod out, so ports that are merely assumed come last.
    """
    asked = [e.port if e.target_port is None else e.target_port for e in target.ports if e.protocol == "TCP"]
    for port, container in product(asked, target.containers):
        by_tcp = (each for each in container.ports if each.protocol == "TCP")
        yield from ((container, each.container_port) for each in by_tcp if port in (each.name, each.container_port))
    if len(template_of(target.written).spec.containers) == 1:
        yield from ((target.containers[0], port) for port in asked if isinstance(port, int))


def ask_earlier(target: Target) -> Fix | None:
    """Remove the initial delay of late readiness probes, and shorten their period."""
    late = {
        each.name: probe
        for each in template_of(target.workload).spec.containers
        if (probe := each.readiness_probe) and probe.initial_delay_seconds + probe.period_seconds > 20
    }
    if not late:
        return None
    # The delay may be all that lets a program warm up, or lets a replica catch up before a rollout stops the next one.
    sees_only_a_port = any(each.handler == "tcpSocket" for each in late.values())
    condition = "the probe fails until a new pod has warmed up and has all its data"
    containers = [{"name": name, "readinessProbe": _earlier(probe)} for name, probe in late.items()]
    return pod_fix(target.workload, {"containers": containers}).saying(
        f"Run the readiness probe every {_SHORT_PERIOD} seconds, without an initial delay.",
        condition if sees_only_a_port or target.has_data else "",
    )


def _earlier(probe: api.Probe) -> dict[str, int]:
    """A slow pod must not leave its Service sooner than before, so more failures are allowed."""
    failures = max(ceil(probe.failure_threshold * probe.period_seconds / _SHORT_PERIOD), probe.failure_threshold)
    return {"initialDelaySeconds": 0, "periodSeconds": _SHORT_PERIOD, "failureThreshold": failures}


def add_readiness_gate(target: Target) -> Fix | None:
    """Label the Namespace, so that the AWS controller gives a readiness gate to the pods that are its targets."""
    if not target.gate_labels:
        return None
    metadata = {"name": target.workload.metadata.namespace, "labels": dict.fromkeys(target.gate_labels, "enabled")}
    return object_fix({"apiVersion": "v1", "kind": "Namespace", "metadata": metadata}).saying(
        f"Label the Namespace with {min(target.gate_labels)}=enabled, "
        "so that a pod is ready only after it has passed the health check of the load balancer."
    )
