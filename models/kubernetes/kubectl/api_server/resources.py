"""The resources that the API server serves here: their names, paths, objects and tables.

Source: https://kubernetes.io/docs/reference/kubectl/#resource-types
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from itertools import chain
from typing import Any

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.kubectl.api_objects.add_ons import add_on_pods
from clusterproof.models.kubernetes.kubectl.api_objects.config_maps import config_maps
from clusterproof.models.kubernetes.kubectl.api_objects.cron_jobs import cron_jobs
from clusterproof.models.kubernetes.kubectl.api_objects.custom_objects import custom_objects
from clusterproof.models.kubernetes.kubectl.api_objects.daemon_sets import daemon_sets
from clusterproof.models.kubernetes.kubectl.api_objects.deployments import deployments
from clusterproof.models.kubernetes.kubectl.api_objects.disruption_budgets import disruption_budgets
from clusterproof.models.kubernetes.kubectl.api_objects.endpoint_slices import endpoint_slices
from clusterproof.models.kubernetes.kubectl.api_objects.events import events, events_v1
from clusterproof.models.kubernetes.kubectl.api_objects.horizontal_pod_autoscalers import (
    horizontal_pod_autoscalers,
)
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
from clusterproof.models.kubernetes.kubectl.printers.config_maps import CONFIG_MAP
from clusterproof.models.kubernetes.kubectl.printers.cron_jobs import CRON_JOB
from clusterproof.models.kubernetes.kubectl.printers.custom_objects import CUSTOM_OBJECT
from clusterproof.models.kubernetes.kubectl.printers.daemon_sets import DAEMON_SET
from clusterproof.models.kubernetes.kubectl.printers.deployments import DEPLOYMENT
from clusterproof.models.kubernetes.kubectl.printers.disruption_budgets import POD_DISRUPTION_BUDGET
from clusterproof.models.kubernetes.kubectl.printers.endpoint_slices import ENDPOINT_SLICE
from clusterproof.models.kubernetes.kubectl.printers.events import EVENT, EVENT_V1
from clusterproof.models.kubernetes.kubectl.printers.horizontal_pod_autoscalers import HORIZONTAL_POD_AUTOSCALER
from clusterproof.models.kubernetes.kubectl.printers.jobs import JOB
from clusterproof.models.kubernetes.kubectl.printers.leases import LEASE
from clusterproof.models.kubernetes.kubectl.printers.namespaces import NAMESPACE
from clusterproof.models.kubernetes.kubectl.printers.nodes import NODE
from clusterproof.models.kubernetes.kubectl.printers.pods import POD
from clusterproof.models.kubernetes.kubectl.printers.replica_sets import REPLICA_SET
from clusterproof.models.kubernetes.kubectl.printers.services import SERVICE
from clusterproof.models.kubernetes.kubectl.printers.stateful_sets import STATEFUL_SET
from clusterproof.models.kubernetes.kubectl.printers.table import Printer
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.workload_scopes import CustomObjectScope


@frozen(kw_only=True)
class Resource:
    """A kind of object that the API server serves."""

    kind: str
    plural: str
    short_names: tuple[str, ...] = ()
    group: str = ""
    version: str = "v1"
    namespaced: bool = True
    in_all: bool = False
    """Whether `kubectl get all` shows it."""
    printer: Printer
    objects: Callable[[Instant], Iterator[dict[str, Any]]]
    """Gives the objects at an instant."""

    @property
    def singular(self) -> str:
        """The name of one object in commands."""
        return self.kind.lower()

    @property
    def api_version(self) -> str:
        """The group and version, as in manifests."""
        return f"{self.group}/{self.version}" if self.group else self.version

    @property
    def qualified_plural(self) -> str:
        """The plural with the group: `deployments.apps`."""
        return f"{self.plural}.{self.group}" if self.group else self.plural

    @property
    def qualified_singular(self) -> str:
        """The singular with the group: `deployment.apps`."""
        return f"{self.singular}.{self.group}" if self.group else self.singular

    @property
    def root(self) -> str:
        """The path of its group and version."""
        return f"/apis/{self.api_version}" if self.group else f"/api/{self.version}"

    def path(self, namespace: str | None) -> str:
        """The path of all objects; namespace: only those in it."""
        inside = f"/namespaces/{namespace}" if self.namespaced and namespace is not None else ""
        return f"{self.root}{inside}/{self.plural}"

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


def _all_pods(instant: Instant) -> Iterator[dict[str, Any]]:
    return chain(pods(instant), static_pods(instant), add_on_pods(instant))


RESOURCES = (
    Resource(kind="Pod", plural="pods", short_names=("po",), in_all=True, printer=POD, objects=_all_pods),
    Resource(kind="Service", plural="services", short_names=("svc",), in_all=True, printer=SERVICE, objects=services),
    Resource(
        kind="DaemonSet",
        plural="daemonsets",
        short_names=("ds",),
        group="apps",
        in_all=True,
        printer=DAEMON_SET,
        objects=daemon_sets,
    ),
    Resource(
        kind="Deployment",
        plural="deployments",
        short_names=("deploy",),
        group="apps",
        in_all=True,
        printer=DEPLOYMENT,
        objects=deployments,
    ),
    Resource(
        kind="ReplicaSet",
        plural="replicasets",
        short_names=("rs",),
        group="apps",
        in_all=True,
        printer=REPLICA_SET,
        objects=replica_sets,
    ),
    Resource(
        kind="StatefulSet",
        plural="statefulsets",
        short_names=("sts",),
        group="apps",
        in_all=True,
        printer=STATEFUL_SET,
        objects=stateful_sets,
    ),
    Resource(
        kind="HorizontalPodAutoscaler",
        plural="horizontalpodautoscalers",
        short_names=("hpa",),
        group="autoscaling",
        version="v2",
        in_all=True,
        printer=HORIZONTAL_POD_AUTOSCALER,
        objects=horizontal_pod_autoscalers,
    ),
    Resource(
        kind="CronJob",
        plural="cronjobs",
        short_names=("cj",),
        group="batch",
        in_all=True,
        printer=CRON_JOB,
        objects=cron_jobs,
    ),
    Resource(kind="Job", plural="jobs", group="batch", in_all=True, printer=JOB, objects=jobs),
    Resource(kind="ConfigMap", plural="configmaps", short_names=("cm",), printer=CONFIG_MAP, objects=config_maps),
    Resource(
        kind="EndpointSlice",
        plural="endpointslices",
        group="discovery.k8s.io",
        printer=ENDPOINT_SLICE,
        objects=endpoint_slices,
    ),
    Resource(kind="Event", plural="events", short_names=("ev",), printer=EVENT, objects=events),
    Resource(kind="Lease", plural="leases", group="coordination.k8s.io", printer=LEASE, objects=leases),
    Resource(
        kind="Namespace",
        plural="namespaces",
        short_names=("ns",),
        namespaced=False,
        printer=NAMESPACE,
        objects=namespaces,
    ),
    Resource(kind="Node", plural="nodes", short_names=("no",), namespaced=False, printer=NODE, objects=nodes),
    Resource(
        kind="PodDisruptionBudget",
        plural="poddisruptionbudgets",
        short_names=("pdb",),
        group="policy",
        printer=POD_DISRUPTION_BUDGET,
        objects=disruption_budgets,
    ),
)
"""The built-in resources, in the order in which `kubectl get all` shows them."""

EVENTS_V1 = Resource(kind="Event", plural="events", group="events.k8s.io", printer=EVENT_V1, objects=events_v1)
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
    group, _, version = fixed.api_version.rpartition("/")
    return Resource(
        kind=fixed.kind,
        plural=fixed.plural,
        group=group,
        version=version,
        namespaced=fixed.namespaced,
        printer=CUSTOM_OBJECT,
        objects=lambda instant: custom_objects(instant, fixed.kind),
    )
