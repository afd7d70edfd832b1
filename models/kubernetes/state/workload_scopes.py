"""The constant data of each kind of workload: its manifests, templates and possible pods."""

from collections.abc import Callable, Mapping
from datetime import datetime
from typing import Any, Literal

from attrs import Factory

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.jobs import CronJob, Job
from clusterproof.models.kubernetes.api.manifests import WORKLOAD_KINDS, DocumentKind
from clusterproof.models.kubernetes.api.status import ExistingPod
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


@frozen(kw_only=True)
class Document:
    """One document of the manifests, in the order in which kubectl applies them."""

    kind: DocumentKind
    name: str
    version: int = 0
    """The number of this version of the object. It begins at 0, for a ConfigMap at 1."""

    @property
    def id(self) -> str:
        """The id of the object in the state."""
        return f"Job/{self.name}" if self.kind == "Job" else self.name

    @property
    def workload(self) -> WorkloadId | None:
        """The workload that it describes; None for other kinds."""
        return WorkloadId(f"{self.kind}/{self.name}") if self.kind in WORKLOAD_KINDS else None


@frozen(kw_only=True, eq=False)
class ExistingPodScope:
    """A pod of a running cluster. Its template does not depend on its owner."""

    pod: ExistingPod
    template: api.PodTemplate


@frozen(kw_only=True, eq=False)
class ReplicaSetScope:
    """A possible ReplicaSet."""

    deployment: DeploymentId | None
    template: api.PodTemplate
    selector: api.LabelSelector
    """The selector in the manifest of the ReplicaSet or of its Deployment, without pod-template-hash."""
    namespace: str = "default"
    pods: tuple[PodId, ...] = ()
    manifests: tuple[api.ReplicaSet, ...] = ()
    """The versions of its manifest, if it has no Deployment."""
    min_ready_seconds: int = 0


@frozen(kw_only=True, eq=False)
class ControllerRevisionScope:
    """A pod template of a StatefulSet or DaemonSet."""

    kind: Literal["StatefulSet", "DaemonSet"]
    owner: str
    """The name of the StatefulSet or DaemonSet."""
    written: api.PodTemplate
    """The template as it is in the manifest."""
    template: api.PodTemplate
    """The template after admission; for a DaemonSet, with the tolerations that its controller adds."""
    templates: Mapping[PodId, api.PodTemplate] = Factory(dict)
    """The template of each pod: with its identity labels in a StatefulSet, with its node affinity in a DaemonSet."""
    namespace: str = "default"
    min_ready_seconds: int = 0

    @property
    def pods(self) -> tuple[PodId, ...]:
        """The possible pods with this template."""
        return tuple(self.templates)


@frozen(kw_only=True, eq=False)
class StatefulSetScope:
    """A possible StatefulSet."""

    manifests: tuple[api.StatefulSet, ...]
    revisions: tuple[ControllerRevisionId, ...]
    """The revision of each manifest."""
    pods: Mapping[Ordinal, tuple[PodId, ...]]
    """For each ordinal, the pods that may have its name."""

    @property
    def all_pods(self) -> tuple[PodId, ...]:
        """The pods of all ordinals."""
        return tuple(p for pool in self.pods.values() for p in pool)


@frozen(kw_only=True, eq=False)
class DaemonSetScope:
    """A possible DaemonSet."""

    manifests: tuple[api.DaemonSet, ...]
    revisions: tuple[ControllerRevisionId, ...]
    """The revision of each manifest."""
    pods: Mapping[NodeId, tuple[PodId, ...]]
    """The possible pods of each node. Nodes that can never run one are left out."""

    @property
    def all_pods(self) -> tuple[PodId, ...]:
        """The pods of all nodes."""
        return tuple(p for pool in self.pods.values() for p in pool)


@frozen(kw_only=True, eq=False)
class JobScope:
    """A possible Job."""

    manifests: tuple[Job, ...]
    template: api.PodTemplate
    pools: Mapping[int | None, tuple[PodId, ...]]
    """The possible pods of each completion index. The key is None for a Job without indexes."""
    index_of: Mapping[PodId, int] = Factory(dict)
    namespace: str = "default"
    cron_job: CronJobId | None = None

    @property
    def pods(self) -> tuple[PodId, ...]:
        """The pods that it may have."""
        return tuple(p for pool in self.pools.values() for p in pool)


@frozen(kw_only=True, eq=False)
class CronJobScope:
    """A possible CronJob."""

    manifests: tuple[CronJob, ...]
    jobs: tuple[JobId, ...]
    """The Job for each scheduled time."""
    times: tuple[datetime, ...]
    seconds_between: tuple[int, ...]
    """For each scheduled time, the seconds since the previous one."""


@frozen(kw_only=True, eq=False)
class CustomObjectScope:
    """A possible custom object."""

    kind: str
    api_version: str
    plural: str
    namespaced: bool
    controller: ControllerId
    manifests: tuple[api.CustomResource, ...]
    template: api.PodTemplate | None = None
    namespace: str = "default"
    pods: tuple[PodId, ...] = ()
    owns: tuple[str, ...] = ()
    """The kinds whose objects trigger the controller for their owner."""
    watches: tuple[str, ...] = ()
    """The kinds whose objects trigger the controller for all its custom objects."""
    folders: tuple[tuple[Document, ...], ...] = ()
    """For each manifest, the documents that the controller applies."""
    pods_wanted: tuple[int, ...] = ()
    """For each manifest, the desired number of pods."""
    first_status: Mapping[FieldPath, Any] = Factory(dict)
    """The fields of its status, with their initial values."""
    first_memory: Mapping[FieldPath, Any] = Factory(dict)
    """The fields of its controller's memory, with their initial values."""
    converged: Callable[[Any, CustomObjectId], bool] | None = None
    """A further condition that is true in the desired state."""
