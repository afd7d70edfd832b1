"""Reads who calls whom from the service graph of Jaeger or OpenTelemetry, and finds these names in the manifests.

Sources: Jaeger's query API (/api/dependencies), and the metrics of the OpenTelemetry Collector's servicegraph
connector, which Grafana Tempo has, too.
"""

import json
import re
from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path

from clusterproof.checker.k8s.cluster.facts.dependencies.dependency import Dependency, Origin, Purpose
from clusterproof.checker.request.errors import UsageError
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api import Source
from clusterproof.models.kubernetes.api.written import at, items_of
from clusterproof.models.kubernetes.manifests.files import read_text
from clusterproof.models.kubernetes.setup.workloads import Workload, bare_name, full_name, template_of, workloads_of

METRIC = "traces_service_graph_request_total"
_LABEL = re.compile(r'[{,]\s*(client|server)="([^"]*)"')
_NAMING_LABELS = ("app.kubernetes.io/name", "app", "tags.datadoghq.com/service")
_NAMING_VARIABLES = ("OTEL_SERVICE_NAME", "JAEGER_SERVICE_NAME")


@frozen
class Call:
    """A traced call. The applications chose the two names themselves."""

    client: str
    server: str
    source: Source


def read_service_graph(file: str) -> list[Call]:
    """The calls in a file. Raises UsageError if it has none, and ManifestError if it cannot be read."""
    text = read_text(Path(file))
    try:
        calls = list(_calls_in_json(json.loads(text), Source(file, 1)))
    except ValueError, RecursionError:
        calls = list(_calls_in_metrics(text, file))
    if not calls:
        formats = f"the JSON of Jaeger's /api/dependencies, or the metric {METRIC} as text or as JSON of Prometheus"
        raise UsageError(f"--traces {file}: there are no calls in it; give {formats}")
    return calls


def _calls_in_json(data: object, source: Source) -> Iterator[Call]:
    for item in items_of(data) or items_of(at(data, "data")) or items_of(at(data, "data", "result")):
        client, server = (
            at(item, "parent") or at(item, "metric", "client"),
            at(item, "child") or at(item, "metric", "server"),
        )
        if isinstance(client, str) and isinstance(server, str):
            yield Call(client, server, source)


def _calls_in_metrics(text: str, file: str) -> Iterator[Call]:
    for number, line in enumerate(text.splitlines(), 1):
        labels = dict(_LABEL.findall(line)) if line.startswith(METRIC) else {}
        if len(labels) == 2:
            yield Call(labels["client"], labels["server"], Source(file, number))


def traced_dependencies(
    calls: Sequence[Call], manifests: api.Manifests, services_of: Mapping[str, Sequence[str]]
) -> tuple[list[Dependency], list[str]]:
    """The dependencies that the calls show, and the names that are unknown or ambiguous."""
    named = _workloads_by_name(manifests, services_of)
    headless = {each.metadata.name for each in manifests.services if each.cluster_ip == "None"}
    found: dict[tuple[str, str], Dependency] = {}
    unknown: dict[str, None] = {}
    for call in calls:
        clients, servers = named.get(call.client.lower(), []), named.get(call.server.lower(), [])
        services = [service for server in servers for service in services_of[server]]
        unknown |= dict.fromkeys(name for name, known in ((call.client, clients), (call.server, services)) if not known)
        short = {each: bare_name(each) for each in services}
        service = min(services, key=lambda s: (short[s] != call.server, short[s] in headless, len(s)), default="")
        for client in clients if service else ():
            if service not in services_of[client]:
                found[client, service] = Dependency(
                    workload=client,
                    service=service,
                    purpose=Purpose.REQUESTS,
                    origin=Origin.TRACES,
                    is_certain=False,
                    evidence="seen in traces",
                    source=call.source,
                )
    return list(found.values()), list(unknown)


def _workloads_by_name(manifests: api.Manifests, services_of: Mapping[str, Sequence[str]]) -> dict[str, list[str]]:
    """The workloads for each name. The most reliable source of a name wins; a name in two namespaces is dropped."""
    ranked: defaultdict[str, defaultdict[int, list[Workload]]] = defaultdict(lambda: defaultdict(list))
    for workload in workloads_of(manifests):
        template, namespace = template_of(workload), workload.metadata.namespace
        variables = [each.environment.get(key) for each in template.spec.containers for key in _NAMING_VARIABLES]
        services = [bare_name(each) for each in services_of[full_name(workload)]]
        labels = [template.labels.get(key) for key in _NAMING_LABELS]
        kinds: list[Sequence[str | None]] = [variables, [workload.metadata.name], services, labels]
        for rank, names in enumerate(kinds):
            for name in {each.lower() for each in names if each}:
                for spelling in (name, f"{name}.{namespace}", f"{namespace}/{name}"):
                    ranked[spelling][rank].append(workload)
    best = {name: found[min(found)] for name, found in ranked.items()}
    return {
        name: [*map(full_name, found)]
        for name, found in best.items()
        if len({w.metadata.namespace for w in found}) == 1
    }
