"""Guesses the programs that a pod runs from its images and arguments, and tells its application from its sidecars."""

import re

import attrs

from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.decisions.ports import probe_port
from clusterproof.models.kubernetes.setup.workloads import Workload, template_of, with_pod_spec


def program_of(container: api.Container) -> str:
    """The name of a container's image, without its registry, owner and version.

    >>> program_of(api.Container(name="db", image="registry:5000/bitnami/postgresql:16@sha256:1"))
    'postgresql'
    """
    return re.split("[:@]", container.image.rpartition("/")[2])[0]


def settings_of(spec: api.PodSpec) -> str:
    """The commands, arguments and variables of a pod's containers, as one text to search."""
    words = [value for place, value in spec.not_modelled if place.endswith((".command", ".args"))]
    variables = [f"{name}={value}" for each in spec.containers for name, value in each.environment.items()]
    return " ".join([*words, *variables])


def named(words: str) -> re.Pattern[str]:
    """A pattern that finds one of these words, separated by spaces, as a whole part of a program's name."""
    return re.compile(rf"(?:^|[-_.])({'|'.join(words.split())})(?=[-_.]|$)")


_LOAD_GENERATORS = re.compile(
    r"(?<!up)(?<!down)(?<!pay)load-?(gen|test)|(vote|traffic)-?(bot|gen)|(^|[/_-])(locust|jmeter|vegeta|fortio|k6)([:@/_-]|$)"
)


_WEB_SERVERS = named("nginx httpd apache caddy envoy haproxy varnish")
"""A request to these usually reaches the application behind them; a mere connection does not."""
_HELPERS = named(
    "proxy proxyv2 sidecar exporter reloader reload stunnel ghostunnel fluent-?bit fluentd filebeat promtail"
)


def is_load_generator(workload: Workload) -> bool:
    """Whether its name or an image says that it sends requests for a test."""
    images = (container.image for container in template_of(workload).spec.containers)
    return any(_LOAD_GENERATORS.search(text) for text in (workload.metadata.name, *images))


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
