"""The label by which controllers distinguish the pods of different templates, and the selectors with it."""

import attrs

from clusterproof.models.kubernetes.api import Labels, LabelSelector
from clusterproof.models.kubernetes.api.selectors import REVISION_LABELS
from clusterproof.models.kubernetes.state.names import ControllerRevisionId, OwnerId, ReplicaSetId
from clusterproof.models.kubernetes.state.scope import ClusterScope

CONTROLLER_REVISION_HASH = "controller-revision-hash"


def hash_label(scope: ClusterScope, owner: OwnerId | None) -> Labels:
    """The label that a controller adds to the pods of a template, with the number of the template instead of a hash.

    For a StatefulSet its value is the name of the revision, for a DaemonSet the hash; a ReplicaSet without a Deployment
    adds none. Source: pkg/controller/deployment/sync.go (getNewReplicaSet),
    pkg/controller/statefulset/stateful_set_utils.go (setPodRevision), pkg/controller/daemon/util/daemonset_util.go
    (CreatePodTemplate)
    """
    replica_set = scope.replica_sets.get(ReplicaSetId(owner or ""))
    if replica_set is not None:
        deployment = replica_set.deployment
        if deployment is None:
            return {}
        key = REVISION_LABELS[type(scope.deployments[deployment][0]).__name__]
        return {key: (owner or "").removeprefix(f"{deployment}-")}
    revision = scope.controller_revisions.get(ControllerRevisionId(owner or ""))
    if revision is None:
        return {}
    r = ControllerRevisionId(owner or "")
    return {CONTROLLER_REVISION_HASH: revision_name(r) if revision.kind == "StatefulSet" else r.rpartition("@")[2]}


def distinct_hash_label(scope: ClusterScope, owner: OwnerId | None) -> Labels:
    """The same label for the scheduler: unlike the number of a template, a hash differs between two workloads."""
    return dict.fromkeys(hash_label(scope, owner), (owner or "").rpartition("/")[2])


def replica_set_selector(scope: ClusterScope, r: ReplicaSetId, hashed: Labels) -> LabelSelector:
    """The selector of a ReplicaSet: its own, or that of its Deployment with the hash.

    Source: pkg/controller/deployment/sync.go, getNewReplicaSet
    """
    selector = scope.replica_sets[r].selector
    return attrs.evolve(selector, match_labels={**selector.match_labels, **hashed})


def revision_name(r: ControllerRevisionId) -> str:
    """The name of a ControllerRevision: that of its set, with the number of the template instead of a hash."""
    owner, _, number = r.rpartition("@")
    return f"{owner.rpartition('/')[2]}-{number}"
