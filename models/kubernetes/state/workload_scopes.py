"""What stays constant about each kind of workload: its manifests, templates and possible pods."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from datetime import datetime
from typing import Any, Literal

from attrs import Factory

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes import objects
from clusterproof.models.kubernetes.objects.jobs import CronJob, Job
from clusterproof.models.kubernetes.state.names import (
    ControllerId,
    ControllerRevisionId,
    CronJobId,
    CustomObjectId,
    DeploymentId,
    FieldPath,
    JobId,
    NodeId,
    Ordinal,
    PodId,
    WorkloadId,
)

DocumentKind = Literal[
    "Deployment",
    "ReplicaSet",
    "StatefulSet",
    "DaemonSet",
    "Job",
    "CronJob",
    "Pod",
    "Service",
    "PodDisruptionBudget",
    "HorizontalPodAutoscaler",
    "ResourceQuota",
    "WebhookConfiguration",
    "ConfigMap",
    "CustomResource",
]


@frozen(kw_only=True)
class Document:
    """One document of the manifests, in the order kubectl applies them.

    version: the number of this version of the object, from 0 (ConfigMap contents begin with 1).
    """

    kind: DocumentKind
    name: str
    version: int = 0

    @property
    def workload(self) -> WorkloadId | None:
        """The workload that it describes; None for other kinds."""
        is_workload = self.kind in ("Deployment", "ReplicaSet", "StatefulSet", "DaemonSet", "Job", "CronJob", "Pod")
        return WorkloadId(f"{self.kind}/{self.name}") if is_workload else None


@frozen(kw_only=True, eq=False)
class ReplicaSetScope:
    """A possible ReplicaSet: its owner and its template; manifests: the versions of one without an owner.

    selector: as in the manifest of the ReplicaSet or of its Deployment, without the hash that the latter adds.
    """

    deployment: DeploymentId | None
    template: objects.PodTemplate
    selector: objects.LabelSelector
    namespace: str = "default"
    pods: tuple[PodId, ...] = ()
    manifests: tuple[objects.ReplicaSet, ...] = ()
    min_ready_seconds: int = 0


@frozen(kw_only=True, eq=False)
class ControllerRevisionScope:
    """A pod template of a StatefulSet or DaemonSet, and the templates for its single pods.

    owner: the set; kind: StatefulSet or DaemonSet. written: the template in the manifest. templates: the pods of a
    StatefulSet have their name as a label, those of a DaemonSet an affinity for their node.
    """

    kind: Literal["StatefulSet", "DaemonSet"]
    owner: str
    written: objects.PodTemplate
    template: objects.PodTemplate
    templates: Mapping[PodId, objects.PodTemplate] = Factory(dict)
    namespace: str = "default"
    min_ready_seconds: int = 0

    @property
    def pods(self) -> tuple[PodId, ...]:
        """The possible pods with this template."""
        return tuple(self.templates)


@frozen(kw_only=True, eq=False)
class StatefulSetScope:
    """A possible StatefulSet: for each manifest its revision, and for each ordinal the pods that may have its name.

    sizes: those that the user may choose. rollout: whether the user may change its template.
    """

    manifests: tuple[objects.StatefulSet, ...]
    revisions: tuple[ControllerRevisionId, ...]
    pods: Mapping[Ordinal, tuple[PodId, ...]]
    sizes: tuple[int, ...] = ()
    rollout: bool = False

    @property
    def all_pods(self) -> tuple[PodId, ...]:
        """The pods of all ordinals."""
        return tuple(p for pool in self.pods.values() for p in pool)


@frozen(kw_only=True, eq=False)
class DaemonSetScope:
    """A possible DaemonSet: for each manifest its revision, and for each node its possible pods.

    Nodes that can never run it are excluded. rollout: whether the user may change its template.
    """

    manifests: tuple[objects.DaemonSet, ...]
    revisions: tuple[ControllerRevisionId, ...]
    pods: Mapping[NodeId, tuple[PodId, ...]]
    rollout: bool = False

    @property
    def all_pods(self) -> tuple[PodId, ...]:
        """The pods of all nodes."""
        return tuple(p for pool in self.pods.values() for p in pool)


@frozen(kw_only=True, eq=False)
class JobScope:
    """A possible Job: its manifests in order, the template of its pods, and their ids.

    pools: for each completion index its possible pods; None is the key for a Job without indexes.
    """

    manifests: tuple[Job, ...]
    template: objects.PodTemplate
    pools: Mapping[int | None, tuple[PodId, ...]]
    index_of: Mapping[PodId, int] = Factory(dict)
    namespace: str = "default"
    cron_job: CronJobId | None = None

    @property
    def pods(self) -> tuple[PodId, ...]:
        """The pods that it may have."""
        return tuple(p for pool in self.pools.values() for p in pool)


@frozen(kw_only=True, eq=False)
class CronJobScope:
    """A possible CronJob: for each scheduled time the Job, and the seconds since the previous time."""

    manifests: tuple[CronJob, ...]
    jobs: tuple[JobId, ...]
    times: tuple[datetime, ...]
    seconds_between: tuple[int, ...]


@frozen(kw_only=True, eq=False)
class CustomObjectScope:
    """A possible custom object: its manifests in order, its controller, and its possible pods.

    owns: kinds whose objects trigger the controller for their owner; watches: kinds that trigger it for all its
    objects. folders: for each manifest the documents that its controller applies. pods_wanted: for each manifest the
    right number of pods. converged: another condition that is true once all is as wanted. first_status, first_memory:
    the fields of its status, and of its controller's memory, with initial values.
    """

    kind: str
    api_version: str
    plural: str
    namespaced: bool
    controller: ControllerId
    manifests: tuple[objects.CustomResource, ...]
    template: objects.PodTemplate | None = None
    namespace: str = "default"
    pods: tuple[PodId, ...] = ()
    owns: tuple[str, ...] = ()
    watches: tuple[str, ...] = ()
    folders: tuple[tuple[Document, ...], ...] = ()
    pods_wanted: tuple[int, ...] = ()
    first_status: Mapping[FieldPath, Any] = Factory(dict)
    first_memory: Mapping[FieldPath, Any] = Factory(dict)
    converged: Callable[[Any, CustomObjectId], bool] | None = None
