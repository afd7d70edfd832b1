"""The shape of an application is its manifests without names. Applications of one shape are simulated once."""

from collections.abc import Collection, Iterator, Mapping
from typing import Any

import attrs

from clusterproof.checker.k8s.cluster.facts.applications import Application
from clusterproof.checker.k8s.cluster.facts.hooks import recreated_by
from clusterproof.data_classes import define
from clusterproof.models.kubernetes.api import ContainerPort, ServicePort
from clusterproof.models.kubernetes.decisions.scheduler import NODE_FIELDS
from clusterproof.models.kubernetes.setup.constants.documents import name_of
from clusterproof.models.kubernetes.setup.workloads import full_name, template_of

_NAMED = {
    "config_map",
    "key",
    "labels",
    "match_label_keys",
    "match_labels",
    "mismatch_label_keys",
    "name",
    "namespace",
    "namespaces",
    "selector",
    "service_name",
    "values",
}
"""The fields that contain names."""

_NO_DIFFERENCE = {
    "source",
    "annotations",
    "image",
    "handler",  # a probe succeeds whenever the container listens on its port
    "path",
    "liveness_probe",  # it fails only with a need or a slow start, which `DrilledCluster.shape` adds
    "node_port",
    "revision_history_limit",
    "replicas_given",
    "progress_deadline_given",
    "progress_deadline_seconds",
}
"""The fields that do not change the outcome of a drill."""

_PORTS = {"port", "target_port", "container_port", "host_port", "environment"}
"""The fields that contain ports. A simplified environment has only the variable that names a port."""

_OF_NODES = {*NODE_FIELDS, "preferred_node_affinity"}
"""The fields about nodes. Their names stay, even if the application gives the same ones."""


def shape_of(application: Application, *, has_sizes: bool = True) -> object:
    """A value that is equal for applications whose drills have the same outcomes."""
    left_out = () if has_sizes else ("requests", "limits", "overhead")
    own = frozenset(_own_names(application)) - {""}
    anonymizer = _Anonymizer(own, frozenset(_used_ports(application)), _NO_DIFFERENCE.union(left_out))
    own_services = {name_of(each): number for number, each in enumerate(application.manifests.services)}
    addresses = tuple(
        tuple((own_services.get(b.service, b.service), b.sender, b.gate, b.times) for b in address.backends)
        for address in application.addresses
    )
    scalers = (application.scalers.get(full_name(each)) for each in application.workloads)
    makers = (application.makers.get(full_name(each)) for each in application.workloads)
    other_settings = (
        tuple(each and (len(each.voters), each.needed) for each in map(application.quorum_for, application.workloads)),
        tuple(map(application.failover, application.manifests.services)),
        tuple(each and each.safe_replicas for each in makers),
        tuple(each and (each.reset_to, each.max_replicas > each.min_replicas) for each in scalers),
        tuple(each.metadata.namespace for each in application.workloads if application.is_webhook),
        tuple(map(recreated_by, application.workloads)),
    )
    return anonymizer.of(application.manifests, ""), addresses, other_settings


def _own_names(application: Application) -> Iterator[str]:
    """The names that the application gives: of its objects, its containers and ports, and the labels of its pods."""
    manifests = application.manifests
    named = [each.metadata for each in (*manifests.services, *application.workloads)]
    named += [each.metadata for each in manifests.pod_disruption_budgets]
    named += [each.metadata for each in manifests.config_maps] + [each.metadata for each in manifests.jobs]
    for metadata in named:
        yield from (metadata.name, metadata.namespace)
    for workload in application.workloads:
        template = template_of(workload)
        for key, value in template.labels.items():
            yield from (key, value)
        for container in (*template.spec.containers, *template.spec.init_containers):
            yield container.name
            yield from (port.name for port in container.ports)


def _used_ports(application: Application) -> Iterator[int | str | None]:
    """The ports that Services and probes ask for, some by their names."""
    for service in application.manifests.services:
        yield from (port.target_port for port in service.ports)
    for workload in application.workloads:
        for c in (*template_of(workload).spec.containers, *template_of(workload).spec.init_containers):
            yield from (probe.port for probe in (c.readiness_probe, c.liveness_probe, c.startup_probe) if probe)


@define
class _Anonymizer:
    """Replaces the names and ports of an application by numbers, in the order of their appearance."""

    own: Collection[str]
    ports: Collection[int | str | None]
    """The ports that a Service or a probe asks for. The names of other ports are dropped."""
    left_out: Collection[str]
    numbers: dict[object, int] = attrs.field(init=False, factory=dict)

    def of(self, value: Any, field: str) -> object:
        """Return a value without names. field: the name of the field that holds it."""
        if isinstance(value, ServicePort):  # its own number and name matter only to its clients
            return self.of(value.target_port or value.port, "target_port"), value.protocol
        if isinstance(value, ContainerPort) and value.name not in self.ports:
            value = attrs.evolve(value, name="")
        if field in _OF_NODES:
            return repr(value)
        if field == "cluster_ip":
            return value == "None"
        if attrs.has(type(value)):
            fields = (each.name for each in attrs.fields(type(value)) if each.name not in self.left_out)
            return type(value).__name__, tuple(self.of(getattr(value, name), name) for name in fields)
        if isinstance(value, Mapping):
            keys = "" if field in _PORTS else field
            return tuple((self.of(key, keys), self.of(each, field)) for key, each in value.items())
        if isinstance(value, tuple | list):
            return tuple(self.of(each, field) for each in value)
        if (field in _NAMED and value in self.own) or (field in _PORTS and value):
            return "name", self.numbers.setdefault(str(value), len(self.numbers))
        return value
