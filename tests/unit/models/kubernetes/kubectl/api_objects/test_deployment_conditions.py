"""The conditions of Deployments and ReplicaSets, and what kubectl's rollout commands show of them.

Source: pkg/controller/deployment/progress.go, staging/src/k8s.io/kubectl/pkg/polymorphichelpers
"""

from typing import Any

import pytest
from support.kubernetes.clusters import (
    FOREGROUND,
    ORPHAN,
    WEB,
    after,
    changed,
    deployment,
    quota,
    running_cluster,
    without,
)
from support.kubernetes.runs import Run

from clusterproof import Timer
from clusterproof.models.kubernetes.components import (
    deployment_controller,
    deployment_status_controller,
    garbage_collector,
    kubectl,
)
from clusterproof.models.kubernetes.kubectl.api_objects.deployments import deployments
from clusterproof.models.kubernetes.kubectl.api_objects.instant import Instant
from clusterproof.models.kubernetes.kubectl.api_objects.replica_sets import replica_sets
from clusterproof.models.kubernetes.kubectl.client.client import KubectlOutput
from clusterproof.models.kubernetes.kubectl.client.rollout import rollout_status, rollout_undo
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import ReplicaSetId

DEADLINE = "progressDeadlineSeconds: 60"
OLD = ReplicaSetId("web-1")


def only(found: Any) -> Any:
    """Return the only object."""
    (one,) = found
    return one


def exceeded() -> Run:
    """Return a rollout whose deadline has been exceeded."""
    run = Run(running_cluster(deployment(more=DEADLINE), rollouts=1)).take(kubectl.rollout, WEB)
    run.take(deployment_status_controller.update_status, WEB)
    run.take(deployment_controller.create_new_replica_set, WEB)
    run.take(deployment_status_controller.report_progress, WEB)
    run.cluster = changed(run.cluster, "rollout_progress", WEB, deadline=Timer(0))
    return run.take(deployment_status_controller.update_status, WEB)


@pytest.mark.slow
def test_a_deployment_says_how_its_rollout_gets_on() -> None:
    """The condition Progressing has its reason, its message and its times."""
    _, progressing = only(deployments(exceeded().now))["status"]["conditions"]

    assert (progressing["type"], progressing["status"]) == ("Progressing", "False")
    assert progressing["reason"] == "ProgressDeadlineExceeded"
    assert progressing["message"] == 'ReplicaSet "web-2" has timed out progressing.'
    assert progressing["lastUpdateTime"] == progressing["lastTransitionTime"]


def test_a_deadline_that_is_not_in_the_manifest_is_not_followed() -> None:
    """Without a deadline in the manifest, the condition Progressing is missing, because the default deadline is not
    modelled.
    """
    found = only(deployments(Instant(cluster=running_cluster(deployment()), at_seconds=0)))

    assert [each["type"] for each in found["status"]["conditions"]] == ["Available"]


@pytest.mark.slow
def test_rollout_status_gives_up_after_the_deadline() -> None:
    """`kubectl rollout status` ends with an error after the progress deadline."""
    said = rollout_status(exceeded().now, ["deploy/web"], namespace="default")

    assert said == KubectlOutput(err='error: deployment "web" exceeded its progress deadline\n', code=1)


def test_a_pod_that_is_refused_is_a_replica_failure() -> None:
    """If a quota refuses a pod, its ReplicaSet and Deployment have the condition ReplicaFailure."""
    c = changed(running_cluster(deployment(), quota("pods: 1")), "replica_sets", OLD, replicas=2)
    instant = Instant(cluster=c, at_seconds=0)

    failures = [only(found(instant))["status"]["conditions"][-1] for found in (replica_sets, deployments)]

    assert failures[0] == failures[1]
    assert (failures[0]["type"], failures[0]["reason"]) == ("ReplicaFailure", "FailedCreate")
    assert "exceeded quota" in failures[0]["message"]


@pytest.mark.slow
def test_what_is_deleted_in_the_foreground_has_a_finalizer() -> None:
    """After a deletion in the foreground, Deployment and ReplicaSet have a deletion time and the finalizer
    foregroundDeletion.
    """
    run = Run(running_cluster(deployment(), cascades=(FOREGROUND,)))
    run.take(kubectl.delete_deployment, WEB, FOREGROUND).take(garbage_collector.delete_replica_set, OLD)

    for found in (deployments, replica_sets):
        metadata = only(found(run.now))["metadata"]
        assert metadata["finalizers"] == ["foregroundDeletion"]
        assert "deletionTimestamp" in metadata


@pytest.mark.slow
def test_an_orphan_has_no_owner() -> None:
    """A Deployment that is deleted with `--cascade=orphan` has the finalizer orphan, and its ReplicaSet loses its
    owner.
    """
    run = Run(running_cluster(deployment(), cascades=(ORPHAN,))).take(kubectl.delete_deployment, WEB, ORPHAN)
    assert only(deployments(run.now))["metadata"]["finalizers"] == ["orphan"]
    assert "ownerReferences" in only(replica_sets(run.now))["metadata"]
    run.take(garbage_collector.orphan_replica_set, OLD)

    assert "ownerReferences" not in only(replica_sets(run.now))["metadata"]


# ---------------------------------------------------------------- rollout undo


def undone(c: Cluster, *words: str, to_revision: int = 0) -> tuple[str, int]:
    """Return the output and the exit code of `rollout undo`."""
    said = rollout_undo(Instant(cluster=c), words or ("deploy/web",), namespace="default", to_revision=to_revision)
    return said.out + said.err, said.code


@pytest.mark.slow
def test_rollout_undo_says_what_it_would_do() -> None:
    """`rollout undo` restores an existing revision, skips the current one, and refuses one that does not exist."""
    c = after(running_cluster(deployment(), rollouts=1), kubectl.rollout, WEB)
    assert undone(c) == ('error: no rollout history found for deployment "web"\n', 1)
    c = after(c, deployment_controller.create_new_replica_set, WEB)

    assert undone(c) == ("deployment.apps/web rolled back (server dry run)\n", 0)
    assert undone(c, to_revision=1) == undone(c)
    skipped = "skipped rollback (current template already matches revision 2)"
    assert undone(c, to_revision=2) == (f"deployment.apps/web {skipped} (server dry run)\n", 0)
    gone = without(c, "replica_sets", OLD)
    assert undone(gone, to_revision=1) == ("error: unable to find specified revision 1 in history\n", 1)


def test_rollout_undo_of_a_kind_that_has_no_revisions() -> None:
    """`kubectl rollout undo` refuses a pod, and reports a Deployment that does not exist."""
    c = running_cluster(deployment())

    assert undone(c, "po")[0] == 'error: no rollbacker has been implemented for "Pod"\n'
    assert undone(c, "deploy/db")[1] == 1
