"""Uniform access to workloads of every kind."""

from collections.abc import Callable, Iterator
from typing import Any

import attrs

from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.api.status import Identity
from clusterproof.models.kubernetes.api.workloads import DEPLOYMENT_KINDS
from clusterproof.models.kubernetes.decisions.scheduling.node_ports import host_ports
from clusterproof.models.kubernetes.state.names import DeploymentId, PodId, WorkloadId
from clusterproof.models.kubernetes.state.scope import ClusterScope

Workload = api.Deployment | api.StatefulSet | api.DaemonSet | api.ReplicaSet | api.Pod

FIELDS = {
    "deployments": "Deployment",
    "stateful_sets": "StatefulSet",
    "daemon_sets": "DaemonSet",
    "replica_sets": "ReplicaSet",
    "pods": "Pod",
}
"""The fields of Manifests that hold long-running workloads, each with its kind."""


def kind_of(workload: Workload) -> str:
    """The kind of a workload, as manifests name it."""
    return type(workload).__name__


def full_name(workload: Workload) -> str:
    """Such as `Deployment/web`, with the namespace where that is not `default`."""
    return str(Ref.to(workload))


def identity_of(workload: Workload) -> Identity:
    """The key under which a status has a workload."""
    return kind_of(workload), workload.metadata.namespace, workload.metadata.name


def bare_name(name: str) -> str:
    """A full name without its kind and namespace, such as `web`."""
    return name.rpartition("/")[2]


def workloads_of(manifests: api.Manifests) -> Iterator[Workload]:
    """The long-running workloads: all except Jobs and CronJobs."""
    for field in FIELDS:
        yield from getattr(manifests, field)


def template_of(workload: Workload) -> api.PodTemplate:
    """The pod template of a workload."""
    if isinstance(workload, api.Pod):
        return api.PodTemplate(labels=workload.metadata.labels, spec=workload.spec)
    return workload.template


def selector_of(workload: Workload) -> api.LabelSelector:
    """The selector of a workload. Unlike the labels of its pods, it stays the same in the next release."""
    if isinstance(workload, api.Pod):
        return api.LabelSelector(match_labels=dict(workload.metadata.labels))
    return workload.selector


def with_template(workload: Workload, template: api.PodTemplate) -> Workload:
    """The same workload with another template."""
    if isinstance(workload, api.Pod):
        return attrs.evolve(workload, spec=template.spec)
    return attrs.evolve(workload, template=template)


def with_each_workload(manifests: api.Manifests, change: Callable[[Workload], Workload | None]) -> api.Manifests:
    """The manifests with every workload changed, or removed for None."""
    fields: dict[str, Any] = {field: tuple(filter(None, map(change, getattr(manifests, field)))) for field in FIELDS}
    return attrs.evolve(manifests, **fields)


def only_workloads(manifests: api.Manifests, change: Callable[[Workload], Workload | None]) -> api.Manifests:
    """The same without all other objects."""
    return with_each_workload(api.Manifests(**{field: getattr(manifests, field) for field in FIELDS}), change)


def with_pod_spec(workload: Workload, **fields: Any) -> Workload:
    """The same workload with other values in some fields of its pod spec."""
    template = template_of(workload)
    return with_template(workload, attrs.evolve(template, spec=attrs.evolve(template.spec, **fields)))


def may_repel_its_successor(spec: api.PodSpec) -> bool:
    """Whether a pod may keep the next pod of its workload off its node."""
    return bool(spec.required_pod_anti_affinity) or next(host_ports(spec), None) is not None


def replicas_of(workload: Workload) -> int | None:
    """The desired number of pods; None for a DaemonSet."""
    if isinstance(workload, api.DaemonSet):
        return None
    return 1 if isinstance(workload, api.Pod) else workload.replicas


def pods_of(scope: ClusterScope, workload: Workload) -> tuple[PodId, ...]:
    """The ids of all pods that a workload may have."""
    return scope.pods_of_workload(WorkloadId(full_name(workload)))


def waits_for_deletion(workload: Workload) -> bool:
    """Whether a new release replaces a pod only when somebody deletes it: the strategy OnDelete."""
    return isinstance(workload, api.StatefulSet | api.DaemonSet) and workload.strategy == "OnDelete"


def owners_of(scope: ClusterScope, name: str) -> tuple[str, ...]:
    """The ids of the objects that create and delete the pods of a workload. name: as `full_name` gives it."""
    workload = Ref.named(name)
    own = workload.qualified_name
    return scope.replica_sets_of(DeploymentId(own)) if workload.kind in DEPLOYMENT_KINDS else (own,)
