"""Tells the application of a pod from its sidecars: a probe that a sidecar answers protects nothing."""

from __future__ import annotations

import attrs

from clusterproof.checker.drill.plan.programs import named, program_of
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.decisions.ports import probe_port
from clusterproof.models.kubernetes.setup.workloads import (
    Workload,
    template_of,
    with_pod_spec,
)

_WEB_SERVERS = named("nginx httpd apache caddy envoy haproxy varnish")
"""A request to these usually reaches the application behind them; a mere connection does not."""
_HELPERS = named(
    "proxy proxyv2 sidecar exporter reloader reload stunnel ghostunnel fluent-?bit fluentd filebeat promtail"
)


def application_containers(spec: api.PodSpec) -> tuple[api.Container, ...]:
    """The containers of a pod without its sidecars. If all look like sidecars, the first is the application."""
    own = tuple(each for each in spec.containers if not _looks_like_sidecar(each))
    return own or spec.containers[:1]


def _looks_like_sidecar(container: api.Container) -> bool:
    program = program_of(container)
    return bool(_HELPERS.search(program) or _HELPERS.search(container.name) or _WEB_SERVERS.search(program))


def probed_sidecars(spec: api.PodSpec) -> list[api.Container]:
    """The sidecars with a readiness probe, if no such probe of the pod reaches the application."""
    own = application_containers(spec)
    probed = [each for each in spec.containers if each.readiness_probe is not None]
    return [] if any(each in own or _passes_on(each, own) for each in probed) else probed


def _passes_on(sidecar: api.Container, own: tuple[api.Container, ...]) -> bool:
    """Whether the application answers the readiness probe of a sidecar. The containers of a pod share their ports."""
    probe = sidecar.readiness_probe
    assert probe is not None
    if probe_port(sidecar, probe) in {port.container_port for each in own for port in each.ports}:
        return True
    return probe.handler != "tcpSocket" and _WEB_SERVERS.search(program_of(sidecar)) is not None


def without_probes_of_sidecars(workload: Workload) -> Workload:
    """The workload as the model has to see it, where all containers of a pod start and fail together."""
    spec = template_of(workload).spec
    probed = probed_sidecars(spec)
    containers = tuple(attrs.evolve(c, readiness_probe=None) if c in probed else c for c in spec.containers)
    return with_pod_spec(workload, containers=containers) if probed else workload
