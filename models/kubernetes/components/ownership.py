"""The owner references of ReplicaSets, for a Deployment whose dependents may be orphaned or deleted first.

Only checks in which a Deployment may be deleted with --cascade=orphan or --cascade=foreground store more than the
existence of a ReplicaSet. Source: https://kubernetes.io/docs/concepts/architecture/garbage-collection/
"""

from clusterproof.models.kubernetes.api.selectors import matches
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import DeploymentId, PodId, ReplicaSetId


def is_orphaned(c: Cluster, r: ReplicaSetId) -> bool:
    """Whether a ReplicaSet has lost the reference to its Deployment."""
    return r in c.owned_replica_sets and c.owned_replica_sets[r].orphaned


def is_deleting(c: Cluster, r: ReplicaSetId) -> bool:
    """Whether a ReplicaSet is being deleted, after its pods."""
    return r in c.owned_replica_sets and c.owned_replica_sets[r].deleting


def orphans_dependents(c: Cluster, d: DeploymentId) -> bool:
    """Whether a Deployment that is being deleted leaves its dependents."""
    return d in c.deployment_finalizers and c.deployment_finalizers[d].orphan


def is_owned(c: Cluster, r: ReplicaSetId) -> bool:
    """Whether a ReplicaSet exists and refers to its Deployment."""
    return r in c.replica_sets and not is_orphaned(c, r)


def is_pod_of(p: PodId, c: Cluster, r: ReplicaSetId) -> bool:
    """Whether a ReplicaSet owns an existing pod."""
    return c.pods[p].owner == r


def owned_replica_sets(c: Cluster, d: DeploymentId) -> list[ReplicaSetId]:
    """The ReplicaSets of a Deployment, oldest template first."""
    return [r for r in c.scope.replica_sets_of(d) if is_owned(c, r)]


def may_adopt(c: Cluster, d: DeploymentId, r: ReplicaSetId) -> bool:
    """Whether a Deployment adopts a ReplicaSet: an orphan that matches its selector. Neither is being deleted.

    Source: pkg/controller/controller_ref_manager.go (ClaimReplicaSets)
    """
    deployment = c.deployments.get(d)
    if r not in c.replica_sets or not is_orphaned(c, r) or is_deleting(c, r) or deployment is None:
        return False
    selector = c.scope.deployments[d][deployment.manifest].selector
    return not deployment.deleting and matches(selector, c.scope.replica_sets[r].template.labels)


def forget_replica_set(c: Cluster, r: ReplicaSetId) -> None:
    """Reset the metadata of a ReplicaSet that is gone, for the next one with its name."""
    if r in c.owned_replica_sets:
        c.owned_replica_sets[r].deleting = c.owned_replica_sets[r].orphaned = False


def forget_deployment(c: Cluster, d: DeploymentId) -> None:
    """Reset the finalizers of a Deployment that is gone."""
    if d in c.deployment_finalizers:
        c.deployment_finalizers[d].orphan = False
