"""Laws of the store: revisions, optimistic concurrency, uids, deletion.

Source: https://etcd.io/docs/v3.6/learning/api_guarantees/, https://kubernetes.io/docs/reference/using-api/api-concepts/
"""

from collections.abc import Callable
from typing import Any

from clusterproof import Claims, StepInfo, claim, step
from clusterproof.models.kubernetes.components import etcd, ownership
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import (
    BudgetId,
    ControllerRevisionId,
    DaemonSetId,
    DeploymentId,
    ForegroundReplicaSetId,
    PodId,
    ReplicaSetId,
    StatefulSetId,
)
from clusterproof.models.kubernetes.state.objects import objects_of


def next_revision(
    before: Cluster, after: Cluster, kind: str, identity: str, stored: Callable[[Any], object] = lambda found: found
) -> Claims:
    """The claim that an object is unchanged, or has the next revision. stored: gives the part that is in the store."""
    old, new = objects_of(before, kind).get(identity), objects_of(after, kind).get(identity)
    says = "every write of an object gives it the store's next revision"
    if new is not None and (old is None or old.resource_version != new.resource_version):
        yield claim(before.etcd.revision < after.etcd.revision == new.resource_version, says, identity)
    elif new is not None:
        yield claim(stored(old) == stored(new), says, identity)


@step(name="revisions-grow")
def pod_revisions_grow(before: Cluster, after: Cluster, p: PodId) -> Claims:
    """Every write of a Pod gives it the next revision of the store."""
    yield from next_revision(before, after, "Pod", p, lambda pod: (pod.node, pod.phase, pod.ready, pod.deleting))


@step(name="revisions-grow")
def replica_set_revisions_grow(before: Cluster, after: Cluster, r: ReplicaSetId) -> Claims:
    """Every write of a ReplicaSet gives it the next revision of the store."""
    yield from next_revision(before, after, "ReplicaSet", r)


@step(name="revisions-grow")
def deployment_revisions_grow(before: Cluster, after: Cluster, d: DeploymentId) -> Claims:
    """Every write of a Deployment gives it the next revision of the store."""
    yield from next_revision(before, after, "Deployment", d)


@step(name="revisions-grow")
def stateful_set_revisions_grow(before: Cluster, after: Cluster, s: StatefulSetId) -> Claims:
    """Every write of a StatefulSet gives it the next revision of the store."""
    yield from next_revision(before, after, "StatefulSet", s)


@step(name="revisions-grow")
def daemon_set_revisions_grow(before: Cluster, after: Cluster, d: DaemonSetId) -> Claims:
    """Every write of a DaemonSet gives it the next revision of the store."""
    yield from next_revision(before, after, "DaemonSet", d)


@step(name="revisions-grow")
def controller_revisions_grow(before: Cluster, after: Cluster, r: ControllerRevisionId) -> Claims:
    """Every write of a ControllerRevision gives it the next revision of the store."""
    yield from next_revision(before, after, "ControllerRevision", r)


@step(needs=("drain",))
def optimistic_concurrency(before: Cluster, after: Cluster, by: StepInfo, b: BudgetId) -> Claims:
    """A write with an outdated resourceVersion is refused.

    Among kubectl's requests, this is the update of a budget's status by an eviction.
    """
    old, new = before.budgets[b], after.budgets[b]
    if (by.component, by.action) == ("kubectl", "evict") and old.resource_version != new.resource_version:
        charged = new.disruptions_allowed == old.disruptions_allowed - 1
        yield claim(charged, "an eviction takes one from the status that is stored", b)


@step
def fresh_uids(before: Cluster, after: Cluster, p: PodId) -> Claims:
    """A new object gets a uid that no other object has had."""
    if p not in before.pods and p in after.pods:
        fresh = after.pods[p].uid > before.etcd.revision and not any(
            pod.uid >= after.pods[p].uid for q, pod in before.pods.items()
        )
        yield claim(fresh, "a new object has a uid that was never used", p)


@step(name="deletion-is-final")
def pod_deletion_is_final(before: Cluster, after: Cluster, p: PodId) -> Claims:
    """A Pod that is being deleted is never kept: it can only be created anew."""
    old, new = before.pods.get(p), after.pods.get(p)
    if old is not None and old.deleting and new is not None:
        yield claim(new.deleting, "a deletionTimestamp is never cleared", p)


@step(name="deletion-is-final", needs=("delete_deployment",))
def deployment_deletion_is_final(before: Cluster, after: Cluster, by: StepInfo, d: DeploymentId) -> Claims:
    """A Deployment that is being deleted is never kept, and waits for the dependents that its finalizer protects.

    Except if its namespace is deleted, which deletes everything in the background.
    """
    old, new = before.deployments.get(d), after.deployments.get(d)
    if old is not None and old.deleting and not _ignores_finalizers(before, after, by):
        yield claim(new is None or new.deleting, "a deletionTimestamp is never cleared", d)
        waiting = ownership.owned_replica_sets(before, d)
        yield claim(new is not None or not waiting, "an object with a finalizer is not removed", d)


def _ignores_finalizers(before: Cluster, after: Cluster, by: StepInfo) -> bool:
    """Whether objects disappear regardless of their finalizers, with their namespace or with the whole store."""
    return by.component == "namespace-controller" or etcd.starts_new_store(before, after)


@step(name="deletion-is-final", needs=("delete_deployment",))
def replica_set_deletion_is_final(before: Cluster, after: Cluster, by: StepInfo, r: ForegroundReplicaSetId) -> Claims:
    """A ReplicaSet that is being deleted in the foreground stays until its pods are gone."""
    if ownership.is_deleting(before, r) and not _ignores_finalizers(before, after, by):
        kept = r in after.replica_sets
        yield claim(not kept or ownership.is_deleting(after, r), "a deletionTimestamp is never cleared", r)
        pool = before.scope.replica_sets[r].pods
        pods = () if kept else before.pods.matching(ownership.is_pod_of, before, r, among=pool)
        yield claim(not pods, "an object with a finalizer is not removed", r, *pods)
