"""The conditions of Deployments and ReplicaSets: Available, Progressing and ReplicaFailure.

Progressing is shown for Deployments with progressDeadlineSeconds in their manifest. The others follow from the stored
state. Source: pkg/controller/deployment/{sync,progress}.go, pkg/controller/replicaset/replica_set_utils.go
(calculateStatus)
"""

from typing import Any

from clusterproof.models.kubernetes.components import admission, deployment_controller, ownership, replicaset_controller
from clusterproof.models.kubernetes.components.rollout_progress import status_of
from clusterproof.models.kubernetes.decisions.deployment_progress import available_condition
from clusterproof.models.kubernetes.kubectl.api_objects.fields import given
from clusterproof.models.kubernetes.kubectl.api_objects.instant import Instant, PastStep
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.deployment_state import ProgressReason
from clusterproof.models.kubernetes.state.names import DeploymentId, ReplicaSetId

_AVAILABLE = {
    "True": "Deployment has minimum availability.",
    "False": "Deployment does not have minimum availability.",
}
_MESSAGES = {
    ProgressReason.NEW_REPLICA_SET_CREATED: 'Created new replica set "{}"',
    ProgressReason.FOUND_NEW_REPLICA_SET: 'Found new replica set "{}"',
    ProgressReason.REPLICA_SET_UPDATED: 'ReplicaSet "{}" is progressing.',
    ProgressReason.NEW_REPLICA_SET_AVAILABLE: 'ReplicaSet "{}" has successfully progressed.',
    ProgressReason.PROGRESS_DEADLINE_EXCEEDED: 'ReplicaSet "{}" has timed out progressing.',
    ProgressReason.DEPLOYMENT_PAUSED: "Deployment is paused",
    ProgressReason.DEPLOYMENT_RESUMED: "Deployment is resumed",
}


def deployment_conditions(instant: Instant, d: DeploymentId) -> list[dict[str, Any]]:
    """The conditions of a Deployment."""
    c = instant.cluster
    new = deployment_controller.new_replica_set_of(c, d)
    new_first = sorted(ownership.owned_replica_sets(c, d), key=lambda r: r != new)
    failures = (replica_failure(c, r) for r in new_first)
    failure = next((each for each in failures if each), None)
    return [*_available(c, d), *_progressing(instant, d, new), *([failure] if failure else [])]


def _available(c: Cluster, d: DeploymentId) -> list[dict[str, Any]]:
    """The Available condition, from the counters in the status; none before the controller's first sync."""
    deployment = c.deployments[d]
    if not deployment.status_replicas:
        return []
    status, reason = available_condition(
        deployment.available_replicas, deployment.replicas, deployment_controller.unavailable(c, d)
    )
    return [{"type": "Available", "status": status, "reason": reason, "message": _AVAILABLE[status]}]


def _progressing(instant: Instant, d: DeploymentId, new: ReplicaSetId) -> list[dict[str, Any]]:
    progress = instant.cluster.rollout_progress.get(d)
    if progress is None or progress.reason is ProgressReason.NONE:
        return []
    reason, status = progress.reason, status_of(progress.reason)
    return [
        given(
            type="Progressing",
            status=status,
            reason=reason.value,
            message=_MESSAGES[reason].format(new),
            lastUpdateTime=instant.last_or_start(lambda step: _rewrites_condition(step, d)),
            lastTransitionTime=instant.since(lambda c: status_of(c.rollout_progress[d].reason) == status),
        )
    ]


def _rewrites_condition(step: PastStep, d: DeploymentId) -> bool:
    """Whether the controller wrote the condition again: with another reason, or with a new deadline."""
    before, after = step.before.rollout_progress[d], step.after.rollout_progress[d]
    written = step.action in ("deployment-controller.update_status", "deployment-controller.report_progress")
    return written and (before.reason, before.deadline) != (after.reason, after.deadline)


def replica_failure(c: Cluster, r: ReplicaSetId) -> dict[str, Any] | None:
    """The condition of a ReplicaSet, and of its Deployment, whose new pods the API server refuses."""
    pods = c.scope.replica_sets[r].pods
    if not admission.may_refuse(c) or len(replicaset_controller.active_pods(c, r)) >= c.replica_sets[r].replicas:
        return None
    reasons = admission.refusals_of_pod(c, pods[0], r)
    if not reasons:
        return None
    return {"type": "ReplicaFailure", "status": "True", "reason": "FailedCreate", "message": reasons[0]}
