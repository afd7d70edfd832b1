"""Parts of a Deployment and its ReplicaSets that are stored only if a check needs them."""

from enum import Enum

from clusterproof import HeldSerial, Timer, field, state
from clusterproof.models.kubernetes.decisions import deployment_progress as decisions


class ProgressReason(Enum):
    """The reason of a Deployment's condition Progressing."""

    NONE = "-"
    """The Deployment has no such condition."""
    NEW_REPLICA_SET_CREATED = decisions.NEW_REPLICA_SET_CREATED
    FOUND_NEW_REPLICA_SET = decisions.FOUND_NEW_REPLICA_SET
    REPLICA_SET_UPDATED = decisions.REPLICA_SET_UPDATED
    NEW_REPLICA_SET_AVAILABLE = decisions.NEW_REPLICA_SET_AVAILABLE
    PROGRESS_DEADLINE_EXCEEDED = decisions.PROGRESS_DEADLINE_EXCEEDED
    DEPLOYMENT_PAUSED = decisions.DEPLOYMENT_PAUSED
    DEPLOYMENT_RESUMED = decisions.DEPLOYMENT_RESUMED

    def __str__(self) -> str:
        return self.value


@state
class RolloutProgress:
    """The condition Progressing of a Deployment with progressDeadlineSeconds in its manifest."""

    reason: ProgressReason = field(default=ProgressReason.NONE, display=".status.conditions[Progressing]")
    deadline: Timer = field(default=Timer(), display=".spec.progressDeadlineSeconds")
    """The time until a rollout without progress exceeds its deadline."""
    created_at: HeldSerial = field(default=None, display=" resourceVersion when the ReplicaSet was created")
    """The Deployment's resourceVersion when the controller created the new ReplicaSet.

    The controller keeps it in memory until the condition reports the creation.
    """


@state
class DeploymentFinalizers:
    """The finalizers of a Deployment whose dependents may be orphaned."""

    orphan: bool = field(default=False, display=".metadata.finalizers[orphan]")


@state
class OwnedReplicaSet:
    """The metadata of a ReplicaSet whose Deployment may be deleted with --cascade=foreground or orphan."""

    deleting: bool = field(default=False, display=".metadata.deletionTimestamp")
    """Whether it is being deleted in the foreground, after its pods."""
    orphaned: bool = field(default=False, display=".metadata.ownerReferences are removed")
    """Whether it has lost its owner reference."""
