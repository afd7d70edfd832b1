"""The resources that the API server serves here: their names, paths, objects and tables.

Source: https://kubernetes.io/docs/reference/kubectl/#resource-types
"""

from collections.abc import Callable, Iterator
from itertools import chain
from typing import Any

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api.rest.kinds import Kind, built_in_kinds
from clusterproof.models.kubernetes.kubectl.api_objects.add_ons import add_on_pods
from clusterproof.models.kubernetes.kubectl.api_objects.config_maps import config_maps
from clusterproof.models.kubernetes.kubectl.api_objects.cron_jobs import cron_jobs
from clusterproof.models.kubernetes.kubectl.api_objects.custom_objects import custom_objects
from clusterproof.models.kubernetes.kubectl.api_objects.daemon_sets import daemon_sets
from clusterproof.models.kubernetes.kubectl.api_objects.deployments import deployments
from clusterproof.models.kubernetes.kubectl.api_objects.disruption_budgets import disruption_budgets
from clusterproof.models.kubernetes.kubectl.api_objects.endpoint_slices import endpoint_slices
from clusterproof.models.kubernetes.kubectl.api_objects.events import events, events_v1
from clusterproof.models.kubernetes.kubectl.api_objects.horizontal_pod_autoscalers import horizontal_pod_autoscalers
from clusterproof.models.kubernetes.kubectl.api_objects.instant import Instant
from clusterproof.models.kubernetes.kubectl.api_objects.jobs import jobs
from clusterproof.models.kubernetes.kubectl.api_objects.leases import leases
from clusterproof.models.kubernetes.kubectl.api_objects.namespaces import namespaces
from clusterproof.models.kubernetes.kubectl.api_objects.nodes import nodes
from clusterproof.models.kubernetes.kubectl.api_objects.pods import pods
from clusterproof.models.kubernetes.kubectl.api_objects.replica_sets import replica_sets
from clusterproof.models.kubernetes.kubectl.api_objects.services import services
from clusterproof.models.kubernetes.kubectl.api_objects.stateful_sets import stateful_sets
from clusterproof.models.kubernetes.kubectl.api_objects.static_pods import static_pods
from clusterproof.models.kubernetes.kubectl.printers import kinds as printers
from clusterproof.models.kubernetes.kubectl.printers.table import Printer
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.workload_scopes import CustomObjectScope

VERBS = ("get", "list", "watch")

Objects = Callable[[Instant], Iterator[dict[str, Any]]]


@frozen(kw_only=True, eq=False, slots=False)
class Resource(Kind):
    """A kind of object that the API server serves, for reading only."""

    printer: Printer
    objects: Objects
    """Gives the objects at an instant."""

    @property
    def singular(self) -> str:
        """The name of one object in commands."""
        return self.kind.lower()

    @property
    def short_names(self) -> tuple[str, ...]:
        """The abbreviations in commands."""
        return tuple(self.discovery[0].get("shortNames", ()))

    @property
    def in_all(self) -> bool:
        """Whether `kubectl get all` shows it."""
        return "all" in self.discovery[0].get("categories", ())

    @property
    def qualified_singular(self) -> str:
        """The singular with the group: `deployment.apps`."""
        return f"{self.singular}.{self.group}" if self.group else self.singular

    @property
    def root(self) -> str:
        """The path of its group and version."""
        return f"/apis/{self.api_version}" if self.group else f"/api/{self.version}"

    def listed(self, instant: Instant) -> list[dict[str, Any]]:
        """The objects of an instant by namespace and name, as in the store; events stay in the order of time."""
        return sorted(self.objects(instant), key=self._place)

    def _place(self, one: dict[str, Any]) -> tuple[str, str]:
        metadata = one["metadata"]
        return metadata.get("namespace", ""), "" if self.kind == "Event" else metadata["name"]

    def names(self) -> Iterator[str]:
        """Every name of this resource, in lower case."""
        yield from (self.plural, self.singular, *self.short_names)
        if self.group:
            for name in (self.plural, self.singular, *self.short_names):
                yield from (f"{name}.{self.group}", f"{name}.{self.version}.{self.group}")


def _served(api_version: str, entry: dict[str, Any], printer: Printer, objects: Objects) -> Resource:
    """A resource without subresources. entry: its entry in discovery."""
    group, _, version = api_version.rpartition("/")
    return Resource(
        group=group,
        version=version,
        kind=entry["kind"],
        plural=entry["name"],
        namespaced=entry["namespaced"],
        subresources=frozenset(),
        discovery=({**entry, "verbs": VERBS},),
        printer=printer,
        objects=objects,
    )


def _built_in(resource: str, printer: Printer, objects: Objects) -> Resource:
    kind = next(each for each in built_in_kinds() if each.resource == resource)
    return _served(kind.api_version, kind.discovery[0], printer, objects)


RESOURCES = (
    _built_in("pods", printers.POD, lambda now: chain(pods(now), static_pods(now), add_on_pods(now))),
    _built_in("services", printers.SERVICE, services),
    _built_in("daemonsets.apps", printers.DAEMON_SET, daemon_sets),
    _built_in("deployments.apps", printers.DEPLOYMENT, deployments),
    _built_in("replicasets.apps", printers.REPLICA_SET, replica_sets),
    _built_in("statefulsets.apps", printers.STATEFUL_SET, stateful_sets),
    _built_in("horizontalpodautoscalers.autoscaling", printers.HORIZONTAL_POD_AUTOSCALER, horizontal_pod_autoscalers),
    _built_in("cronjobs.batch", printers.CRON_JOB, cron_jobs),
    _built_in("jobs.batch", printers.JOB, jobs),
    _built_in("configmaps", printers.CONFIG_MAP, config_maps),
    _built_in("endpointslices.discovery.k8s.io", printers.ENDPOINT_SLICE, endpoint_slices),
    _built_in("events", printers.EVENT, events),
    _built_in("leases.coordination.k8s.io", printers.LEASE, leases),
    _built_in("namespaces", printers.NAMESPACE, namespaces),
    _built_in("nodes", printers.NODE, nodes),
    _built_in("poddisruptionbudgets.policy", printers.POD_DISRUPTION_BUDGET, disruption_budgets),
)
"""The built-in resources, in the order in which `kubectl get all` shows them."""

EVENTS_V1 = _built_in("events.events.k8s.io", printers.EVENT_V1, events_v1)
"""The same events in a newer form, for clients such as k9s; kubectl reads the old one."""

BY_NAME = {name: resource for resource in RESOURCES for name in resource.names()}
ALL = tuple(resource for resource in RESOURCES if resource.in_all)


def custom_resources(c: Cluster) -> list[Resource]:
    """The resources of a cluster that CustomResourceDefinitions add."""
    kinds = {(each.api_version, each.kind): each for each in c.scope.custom_objects.values()}
    return [*map(_custom_resource, kinds.values())]


def served_by(c: Cluster) -> dict[str, Resource]:
    """Every resource of a cluster by each of its names."""
    return {**{name: resource for resource in custom_resources(c) for name in resource.names()}, **BY_NAME}


def _custom_resource(fixed: CustomObjectScope) -> Resource:
    """The resource of a custom kind. Source: staging/src/k8s.io/apiextensions-apiserver/pkg/registry"""
    entry = {
        "name": fixed.plural,
        "singularName": fixed.kind.lower(),
        "namespaced": fixed.namespaced,
        "kind": fixed.kind,
    }
    return _served(
        fixed.api_version, entry, printers.CUSTOM_OBJECT, lambda instant: custom_objects(instant, fixed.kind)
    )
