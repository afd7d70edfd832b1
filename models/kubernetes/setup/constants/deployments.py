"""The initial values of the parts of Deployments that are stored only if a check needs them."""

from __future__ import annotations

from clusterproof import Map
from clusterproof.models.kubernetes.decisions.deletion import PropagationPolicy
from clusterproof.models.kubernetes.state.deployment_state import DeploymentFinalizers, OwnedReplicaSet, RolloutProgress
from clusterproof.models.kubernetes.state.names import DeploymentId, ReplicaSetId
from clusterproof.models.kubernetes.state.scope import ClusterScope


def initial_progress(scope: ClusterScope) -> Map[DeploymentId, RolloutProgress]:
    """The Progressing condition of each Deployment that sets progressDeadlineSeconds."""
    return Map((d, RolloutProgress()) for d in scope.deployments_with_deadline)


def initial_finalizers(scope: ClusterScope) -> Map[DeploymentId, DeploymentFinalizers]:
    """The finalizers of Deployments that may be deleted with --cascade=orphan."""
    return Map((d, DeploymentFinalizers()) for d in scope.deployments_deleted(PropagationPolicy.ORPHAN))


def initial_ownership(scope: ClusterScope) -> Map[ReplicaSetId, OwnedReplicaSet]:
    """The owner metadata of ReplicaSets whose Deployment may be deleted with --cascade=orphan or foreground."""
    policies = (PropagationPolicy.FOREGROUND, PropagationPolicy.ORPHAN)
    return Map(dict.fromkeys((r for how in policies for r in scope.replica_sets_deleted(how)), OwnedReplicaSet()))
