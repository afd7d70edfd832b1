"""When a rollout is complete, progressing, or late."""

from clusterproof.models.kubernetes.decisions.deployment import UNLIMITED, ReplicaSetView
from clusterproof.models.kubernetes.decisions.deployment_progress import (
    Condition,
    DeploymentCounts,
    available_condition,
    calculate_status,
    deployment_complete,
    deployment_progressing,
    deployment_timed_out,
    sync_rollout_status,
)

DONE = DeploymentCounts(replicas=2, updated_replicas=2, ready_replicas=2, available_replicas=2)
STUCK = DeploymentCounts(replicas=3, updated_replicas=1, ready_replicas=2, available_replicas=2)


def test_complete_needs_every_counter_and_the_current_generation() -> None:
    """A rollout is complete only without old or unavailable pods, and with a status of the current generation."""
    assert deployment_complete(2, DONE)
    assert not deployment_complete(3, DONE)
    assert not deployment_complete(2, DeploymentCounts(replicas=3, updated_replicas=2, available_replicas=2))
    assert not deployment_complete(
        2, DeploymentCounts(replicas=2, updated_replicas=2, available_replicas=2, observed=False)
    )


def test_status_sums_what_the_replica_sets_report() -> None:
    """The status is the sum of what the ReplicaSets report, and only pods of the new one count as updated."""
    new = ReplicaSetView(name="new", spec_replicas=3, status_replicas=1, ready_replicas=1, available_replicas=0)
    old = ReplicaSetView(name="old", spec_replicas=0, status_replicas=2, ready_replicas=2, available_replicas=2)

    assert DeploymentCounts(replicas=3, updated_replicas=1, ready_replicas=3, available_replicas=2) == calculate_status(
        [old, new], new
    )
    assert calculate_status([old], None).updated_replicas == 0


def test_available_tolerates_what_may_be_unavailable() -> None:
    """The condition Available is true as long as at most maxUnavailable pods are missing."""
    assert available_condition(3, 4, 1) == ("True", "MinimumReplicasAvailable")
    assert available_condition(2, 4, 1) == ("False", "MinimumReplicasUnavailable")


def test_losing_readiness_is_no_progress() -> None:
    """More updated, ready or available pods, or fewer old ones, count as progress; a loss of readiness does not."""
    assert not deployment_progressing(STUCK, STUCK)
    assert not deployment_progressing(DONE, DeploymentCounts(replicas=2, updated_replicas=2, ready_replicas=1))
    assert deployment_progressing(STUCK, DeploymentCounts(replicas=2, updated_replicas=1))


def test_the_deadline_is_exceeded_strictly_after_it() -> None:
    """A rollout is late only after its deadline, and never without a deadline or a condition."""
    running = Condition(status="True", reason="ReplicaSetUpdated", last_update_seconds=100)

    assert not deployment_timed_out(600, running, 700)
    assert deployment_timed_out(600, running, 701)
    assert not deployment_timed_out(None, running, 10_000)
    assert not deployment_timed_out(UNLIMITED, running, 10_000)
    assert not deployment_timed_out(600, None, 10_000)


def test_a_timed_out_rollout_recovers_by_progress() -> None:
    """ProgressDeadlineExceeded stays until there is progress, and a complete rollout is no longer judged."""
    late = Condition(status="False", reason="ProgressDeadlineExceeded", last_update_seconds=5)

    assert late == sync_rollout_status(2, 600, STUCK, STUCK, late, 9)
    assert Condition(
        status="True", reason="ReplicaSetUpdated", last_update_seconds=9, last_transition_seconds=9
    ) == sync_rollout_status(3, 600, STUCK, DONE, late, 9)
    done = sync_rollout_status(2, 600, STUCK, DONE, late, 9)
    assert done is not None
    assert done.reason == "NewReplicaSetAvailable"
    assert done == sync_rollout_status(5, 600, DONE, DONE, done, 9_999)


def test_progress_restarts_the_deadline() -> None:
    """Progress changes lastUpdateTime, which restarts the deadline, but not lastTransitionTime."""
    before = Condition(status="True", reason="ReplicaSetUpdated", last_update_seconds=5, last_transition_seconds=5)
    after = sync_rollout_status(9, 600, STUCK, DONE, before, 9)

    assert after is not None
    assert (after.last_update_seconds, after.last_transition_seconds) == (9, 5)


def test_no_deadline_means_no_condition() -> None:
    """Without a progress deadline, the condition Progressing is removed."""
    assert sync_rollout_status(2, None, STUCK, DONE, Condition(status="True"), 9) is None
