"""The progress of a rollout and its deadline, the history of a Deployment, and rollbacks.

Source: pkg/controller/deployment/{progress,sync}.go, polymorphichelpers/rollback.go
"""

from functools import cache

import attrs
import pytest
from support.kubernetes.clusters import WEB, after, changed, deployment, is_enabled, running_cluster, small_system

from clusterproof import Bounds, System, Timer, evolve
from clusterproof.checker.check import check_system
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.search.engines.reference import engine as reference
from clusterproof.checker.search.shared.options import Options
from clusterproof.models.kubernetes.components import (
    deployment_controller,
    deployment_status_controller,
    faults,
    kubectl,
)
from clusterproof.models.kubernetes.components.kubectl import Revision
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.deployment_state import ProgressReason, RolloutProgress
from clusterproof.models.kubernetes.state.names import ProcessId, ReplicaSetId
from clusterproof.runtime.compiled import Compiled

OLD, NEW = ReplicaSetId("web-1"), ReplicaSetId("web-2")
DEADLINE = "progressDeadlineSeconds: 60"
CREATE = deployment_controller.create_new_replica_set
REPORT, STATUS = deployment_status_controller.report_progress, deployment_status_controller.update_status
CLEAN_UP = deployment_controller.cleanup_deployment


@cache
def calm(more: str = DEADLINE) -> Cluster:
    """Return a running Deployment that may be rolled out once."""
    return running_cluster(deployment(more=more), rollouts=1)


@cache
def begun() -> Cluster:
    """Return a rollout directly after its new ReplicaSet was created."""
    c = after(after(calm(), kubectl.rollout, WEB), STATUS, WEB)
    return after(c, CREATE, WEB)


def progress(c: Cluster) -> RolloutProgress:
    """Return the condition Progressing."""
    return c.rollout_progress[WEB]


def told(c: Cluster) -> tuple[ProgressReason, int | None]:
    """Return the reason of the condition, and the remaining seconds."""
    return progress(c).reason, progress(c).deadline.seconds


def states(system: System[Cluster]) -> int:
    """Return the number of states of a system."""
    return len(reference.run(Compiled(system), (), Options(bounds=Bounds(states=5_000))).rows)


def rolling_update(more: str) -> System[Cluster]:
    """Return a rolling update."""
    return small_system(deployment(more=more), rollouts=1, actions={"rollout": 1}, properties=())


def crash(more: str) -> System[Cluster]:
    """Return a container that may crash."""
    return small_system(deployment(more=more), faults={"crash-container": 1}, properties=())


# ---------------------------------------------------------------- what it costs


@pytest.mark.slow
def test_a_deadline_costs_only_where_the_manifest_gives_it() -> None:
    """A progress deadline adds states only if the manifest sets it."""
    assert states(rolling_update("")) == 112
    assert states(rolling_update(DEADLINE)) == 164
    assert not calm("").rollout_progress


@pytest.mark.slow
def test_a_deadline_costs_nothing_while_nothing_is_rolled_out() -> None:
    """A progress deadline adds no states while there is no rollout."""
    assert states(crash(DEADLINE)) == states(crash(""))


# ---------------------------------------------------------------- the condition Progressing


def test_a_complete_rollout_is_available() -> None:
    """A complete Deployment has the reason NewReplicaSetAvailable, and no deadline runs."""
    assert told(calm()) == (ProgressReason.NEW_REPLICA_SET_AVAILABLE, None)


@pytest.mark.slow
def test_a_new_replica_set_is_reported_first() -> None:
    """After a new ReplicaSet is created, the condition has the reason NewReplicaSetCreated, and the deadline starts."""
    c = begun()
    assert told(c) == (ProgressReason.NEW_REPLICA_SET_AVAILABLE, None)
    c = changed(c, "replica_sets", NEW, status_replicas=1)
    assert not is_enabled(c, STATUS, WEB)

    c = after(c, REPORT, WEB)

    assert told(c) == (ProgressReason.NEW_REPLICA_SET_CREATED, 61)
    assert not is_enabled(c, REPORT, WEB)
    assert is_enabled(c, STATUS, WEB)


@pytest.mark.slow
def test_a_conflict_loses_the_report() -> None:
    """If the Deployment changes between the creation of its ReplicaSet and the report, the report is lost (409)."""
    c = changed(begun(), "deployments", WEB, resource_version=begun().deployments[WEB].resource_version + 1)
    c = after(c, REPORT, WEB)

    assert told(c) == (ProgressReason.NEW_REPLICA_SET_AVAILABLE, None)
    assert not is_enabled(c, REPORT, WEB)


@pytest.mark.slow
def test_a_controller_manager_that_stops_loses_the_report() -> None:
    """If the controller manager stops after creating a ReplicaSet, the report is
    lost, because it was only in memory.
    """
    assert progress(begun()).created_at is not None

    stopped = after(begun(), faults.kill_process, ProcessId("kube-controller-manager"))

    assert progress(stopped).created_at is None


@pytest.mark.slow
def test_progress_begins_the_deadline_anew() -> None:
    """Every progress restarts the deadline."""
    c = changed(after(begun(), REPORT, WEB), "rollout_progress", WEB, deadline=Timer(1))
    c = changed(c, "replica_sets", NEW, status_replicas=1)
    c = after(c, STATUS, WEB)

    assert told(c) == (ProgressReason.REPLICA_SET_UPDATED, 61)


@pytest.mark.slow
def test_a_status_without_progress_leaves_the_deadline_running() -> None:
    """A pod that is no longer ready does not restart the deadline."""
    c = after(begun(), REPORT, WEB)
    c = after(changed(c, "replica_sets", NEW, status_replicas=1), STATUS, WEB)
    c = changed(c, "rollout_progress", WEB, deadline=Timer(7))
    c = after(changed(c, "replica_sets", OLD, ready_replicas=0, available_replicas=0), STATUS, WEB)

    assert told(c) == (ProgressReason.REPLICA_SET_UPDATED, 7)


@pytest.mark.slow
def test_a_rollout_without_progress_times_out() -> None:
    """After the deadline, the reason is ProgressDeadlineExceeded until there is progress again."""
    c = changed(after(begun(), REPORT, WEB), "rollout_progress", WEB, deadline=Timer(1))
    assert not is_enabled(c, STATUS, WEB)

    c = after(changed(c, "rollout_progress", WEB, deadline=Timer(0)), STATUS, WEB)

    assert told(c) == (ProgressReason.PROGRESS_DEADLINE_EXCEEDED, None)
    assert not is_enabled(c, STATUS, WEB)
    c = after(changed(c, "replica_sets", NEW, status_replicas=1), STATUS, WEB)
    assert told(c) == (ProgressReason.REPLICA_SET_UPDATED, 61)


@pytest.mark.slow
def test_a_rollout_that_goes_back_is_not_timed() -> None:
    """After a rollback to an existing ReplicaSet, the deadline starts only with the first progress."""
    c = after(after(begun(), REPORT, WEB), kubectl.rollout_undo, WEB)

    assert not is_enabled(c, REPORT, WEB)


def test_a_replica_set_that_is_found_is_reported_where_nothing_is_said_yet() -> None:
    """For a Deployment without the condition, the reason FoundNewReplicaSet starts the deadline."""
    c = changed(calm(), "rollout_progress", WEB, reason=ProgressReason.NONE)

    assert told(after(c, REPORT, WEB)) == (ProgressReason.FOUND_NEW_REPLICA_SET, 61)


@pytest.mark.slow
def test_a_paused_deployment_is_not_timed() -> None:
    """No deadline runs while a Deployment is paused, and the whole deadline starts after it is resumed."""
    paused = deployment(image="web:2", more=f"{DEADLINE}\npaused: true")
    c = running_cluster(deployment(more=DEADLINE), second=(paused,))
    c = after(after(c, kubectl.apply), kubectl.apply_document)

    c = after(c, REPORT, WEB)
    assert told(c) == (ProgressReason.DEPLOYMENT_PAUSED, None)
    assert not is_enabled(c, CREATE, WEB)

    c = after(changed(c, "deployments", WEB, manifest=0), REPORT, WEB)
    assert told(c) == (ProgressReason.DEPLOYMENT_RESUMED, 61)
    assert is_enabled(c, CREATE, WEB)


@pytest.mark.slow
def test_another_deadline_counts_from_the_last_progress() -> None:
    """If a later manifest extends the deadline, the remaining time increases by the difference."""
    longer = deployment(image="web:2", more="progressDeadlineSeconds: 90")
    c = running_cluster(deployment(more=DEADLINE), second=(longer,))
    c = changed(c, "rollout_progress", WEB, reason=ProgressReason.REPLICA_SET_UPDATED, deadline=Timer(21))
    c = after(after(c, kubectl.apply), kubectl.apply_document)

    assert progress(c).deadline == Timer(51)


@pytest.mark.slow
def test_a_deadline_without_limit_takes_the_condition_away() -> None:
    """With progressDeadlineSeconds 2147483647, there is no condition Progressing."""
    c = calm("progressDeadlineSeconds: 2147483647")

    assert told(c) == (ProgressReason.NONE, None)
    assert not is_enabled(c, REPORT, WEB)
    created = after(after(c, kubectl.rollout, WEB), CREATE, WEB)
    assert not is_enabled(created, REPORT, WEB)


# ---------------------------------------------------------------- verdicts


@pytest.mark.slow
def test_a_stuck_rollout_misses_its_deadline() -> None:
    """A rollout whose surge has no room exceeds its deadline, and `rollout status` says so."""
    names = ("rollouts-meet-their-deadline", "rollout-status-ends")
    system = small_system(deployment(more=DEADLINE), pods=1, rollouts=1, actions={"rollout": 1}, properties=names)
    missed, ends = check_system(system).properties

    assert (missed.verdict, ends.verdict) == (Verdict.REFUTED, Verdict.PROVED)
    assert missed.traces[0].steps[-1].at_seconds == 61


@pytest.mark.slow
def test_what_breaks_after_a_rollout_is_not_timed() -> None:
    """A rollout that was complete is not judged again: if its only node is lost, `rollout status` waits forever."""
    system = small_system(deployment(more=DEADLINE), faults={"crash-node": 1}, properties=["rollout-status-ends"])
    (ends,) = check_system(system).properties

    assert ends.verdict is Verdict.REFUTED


# ---------------------------------------------------------------- history


@cache
def updated(limit: int = 0) -> Cluster:
    """Return a Deployment with a complete rollout, whose old ReplicaSet has no pods."""
    c = after(after(calm(f"revisionHistoryLimit: {limit}"), kubectl.rollout, WEB), CREATE, WEB)
    full = {"replicas": 1, "status_replicas": 1, "ready_replicas": 1, "available_replicas": 1, "observed": True}
    c = changed(c, "replica_sets", NEW, **full)
    c = changed(c, "replica_sets", OLD, **dict.fromkeys(full, 0) | {"observed": True})
    return after(c, STATUS, WEB)


@pytest.mark.slow
def test_an_old_replica_set_beyond_the_limit_goes() -> None:
    """With a history limit of 0, the old ReplicaSet is deleted after a complete rollout."""
    c = after(updated(), CLEAN_UP, WEB)

    assert list(c.replica_sets) == [NEW]


@pytest.mark.parametrize(
    ("name", "changes"),
    [
        (OLD, {"status_replicas": 1}),
        (OLD, {"observed": False}),
        (OLD, {"replicas": 1}),
        (NEW, {"replicas": 0}),
    ],
)
def test_a_replica_set_that_is_in_use_stays(name: ReplicaSetId, changes: dict[str, int]) -> None:
    """An old ReplicaSet that still has pods, or whose status is old, is not
    deleted, and none is while replicas change.
    """
    assert not is_enabled(changed(updated(), "replica_sets", name, **changes), CLEAN_UP, WEB)


def test_nothing_is_deleted_before_the_rollout_is_complete() -> None:
    """No old ReplicaSet is deleted before the rollout is complete, or while the Deployment is being deleted."""
    assert not is_enabled(changed(updated(), "deployments", WEB, available_replicas=0), CLEAN_UP, WEB)
    assert not is_enabled(changed(updated(), "deployments", WEB, deleting=True), CLEAN_UP, WEB)


@pytest.mark.slow
def test_a_history_that_is_long_enough_costs_nothing() -> None:
    """If the history limit is never reached, the controller has no action that deletes ReplicaSets."""
    assert updated(0).scope.deployments_with_short_history == (WEB,)
    assert updated(1).scope.deployments_with_short_history == ()


# ---------------------------------------------------------------- rolling back


def test_a_revision_comes_back_by_its_number() -> None:
    """`kubectl rollout undo --to-revision=1` restores the first template."""
    c = _undoable(1)
    c = after(c, kubectl.rollout_undo_to_revision, WEB, Revision(1))

    assert c.deployments[WEB].template == "revision 1"


def test_a_revision_that_is_gone_does_not_come_back() -> None:
    """kubectl refuses a rollback to a revision that the history limit has removed."""
    c = after(_undoable(0), CLEAN_UP, WEB)

    assert not is_enabled(c, kubectl.rollout_undo_to_revision, WEB, Revision(1))
    assert kubectl.rollback(c, WEB, 1).says == "unable to find specified revision 1 in history"
    assert kubectl.rollback(c, WEB, 0).says == 'no rollout history found for deployment "web"'


def _undoable(limit: int) -> Cluster:
    """Return a complete rollout, with a user who may roll back to revision 1."""
    c = updated(limit)
    user = attrs.evolve(c.scope.user, undo_revisions={WEB: (1,)})
    return evolve(c, scope=attrs.evolve(c.scope, user=user))


def test_kubectl_rolls_nothing_back_that_is_paused_or_current() -> None:
    """kubectl refuses to roll back a paused Deployment, and skips the rollback to the current template."""
    second = (deployment(image="web:2", more="paused: true"),)
    paused = changed(running_cluster(deployment(), second=second), "deployments", WEB, manifest=1)
    refused = kubectl.rollback(paused, WEB, 1)

    assert refused.says.startswith("cannot rollback a paused deployment; resume it first with")
    current = kubectl.rollback(updated(1), WEB, 2)
    assert (refused.is_error, current.is_error) == (True, False)
    assert current.says == "skipped rollback (current template already matches revision 2)"
