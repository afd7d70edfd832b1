"""Workloads and disruption budgets in the API server."""

from clusterproof import Serial, field, state
from clusterproof.models.kubernetes.state.names import ControllerRevisionId


@state
class ReplicaSet:
    """A ReplicaSet object. Its name determines its template and its owner."""

    uid: Serial = field(default=0, display=".metadata.uid")
    resource_version: Serial = field(default=0, display=".metadata.resourceVersion")
    revision: int = field(default=0, display=".metadata.annotations[revision]")
    desired_annotation: int = field(default=0, display=".metadata.annotations[desired-replicas]")
    replicas: int = field(default=0, display=".spec.replicas")
    observed: bool = field(default=False, display=".status.observedGeneration is current")
    status_replicas: int = field(default=0, display=".status.replicas")
    ready_replicas: int = field(default=0, display=".status.readyReplicas")
    available_replicas: int = field(default=0, display=".status.availableReplicas")


@state
class Deployment:
    """A Deployment object."""

    uid: Serial = field(default=0, display=".metadata.uid")
    resource_version: Serial = field(default=0, display=".metadata.resourceVersion")
    deleting: bool = field(default=False, display=".metadata.deletionTimestamp")
    manifest: int = field(default=0, display=".metadata.annotations[last-applied]")
    """The number of the last applied manifest."""
    replicas: int = field(default=1, display=".spec.replicas")
    template: str = field(default="", display=".spec.template")
    """The id of its pod template."""
    observed: bool = field(default=False, display=".status.observedGeneration is current")
    status_replicas: int = field(default=0, display=".status.replicas")
    updated_replicas: int = field(default=0, display=".status.updatedReplicas")
    ready_replicas: int = field(default=0, display=".status.readyReplicas")
    available_replicas: int = field(default=0, display=".status.availableReplicas")


@state
class ControllerRevision:
    """A ControllerRevision object: a pod template that a StatefulSet or DaemonSet has had. Its name determines both."""

    resource_version: Serial = field(default=0, display=".metadata.resourceVersion")
    revision: int = field(default=0, display=".revision")


@state
class StatefulSet:
    """A StatefulSet object."""

    uid: Serial = field(default=0, display=".metadata.uid")
    resource_version: Serial = field(default=0, display=".metadata.resourceVersion")
    manifest: int = field(default=0, display=".metadata.annotations[last-applied]")
    """The number of the last applied manifest."""
    replicas: int = field(default=1, display=".spec.replicas")
    template: ControllerRevisionId = field(display=".spec.template")
    """The update revision."""
    observed: bool = field(default=False, display=".status.observedGeneration is current")
    current_revision: ControllerRevisionId | None = field(default=None, display=".status.currentRevision")
    """The revision of its pods, or the old one during an update; None before its first status."""
    status_replicas: int = field(default=0, display=".status.replicas")
    ready_replicas: int = field(default=0, display=".status.readyReplicas")
    available_replicas: int = field(default=0, display=".status.availableReplicas")
    current_replicas: int = field(default=0, display=".status.currentReplicas")
    updated_replicas: int = field(default=0, display=".status.updatedReplicas")


@state
class DaemonSet:
    """A DaemonSet object."""

    uid: Serial = field(default=0, display=".metadata.uid")
    resource_version: Serial = field(default=0, display=".metadata.resourceVersion")
    manifest: int = field(default=0, display=".metadata.annotations[last-applied]")
    """The number of the last applied manifest."""
    template: ControllerRevisionId = field(display=".spec.template")
    observed: bool = field(default=False, display=".status.observedGeneration is current")
    desired_number_scheduled: int = field(default=0, display=".status.desiredNumberScheduled")
    current_number_scheduled: int = field(default=0, display=".status.currentNumberScheduled")
    number_misscheduled: int = field(default=0, display=".status.numberMisscheduled")
    number_ready: int = field(default=0, display=".status.numberReady")
    updated_number_scheduled: int = field(default=0, display=".status.updatedNumberScheduled")
    number_available: int = field(default=0, display=".status.numberAvailable")


@state
class PodDisruptionBudget:
    """A PodDisruptionBudget object and its status."""

    resource_version: Serial = field(default=0, display=".metadata.resourceVersion")
    exists: bool = field(default=False, display="")
    observed: bool = field(default=False, display=".status.observedGeneration is current")
    expected_pods: int = field(default=0, display=".status.expectedPods")
    desired_healthy: int = field(default=0, display=".status.desiredHealthy")
    current_healthy: int = field(default=0, display=".status.currentHealthy")
    disruptions_allowed: int = field(default=0, display=".status.disruptionsAllowed")
