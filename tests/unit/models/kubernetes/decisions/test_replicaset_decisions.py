"""Which pods a ReplicaSet counts, creates and deletes."""

from hypothesis import given
from hypothesis import strategies as st
from support.kubernetes.upstream_callers import get_pods_to_delete, slow_start_batch

from clusterproof.models.kubernetes.decisions.replicaset import (
    PodView,
    filter_active_pods,
    is_pod_terminating,
    manage_replicas,
    pods_to_delete_candidates,
)

HOUR = 3600.0


def running(name: str, **changes: object) -> PodView:
    """Return a ready pod that runs on node n1."""
    return PodView(**{"name": name, "node": "n1", "phase": "Running", "ready": True, **changes})  # type: ignore[arg-type]


def test_a_terminating_pod_is_replaced_at_once() -> None:
    """Terminating and finished pods are not active, so they are replaced at once."""
    pods = [running("a"), running("b", deleting=True), running("c", phase="Failed")]

    assert tuple(pod.name for pod in filter_active_pods(pods)) == ("a",)
    assert is_pod_terminating("Running", True)
    assert not is_pod_terminating("Failed", True)


def test_one_sync_creates_or_deletes_at_most_five_hundred() -> None:
    """One sync creates or deletes at most 500 pods."""
    assert manage_replicas(1, 3) == (2, 0)
    assert manage_replicas(3, 1) == (0, 2)
    assert manage_replicas(0, 900) == (500, 0)
    assert manage_replicas(3, 3) == (0, 0)


@given(count=st.integers(0, 40), limit=st.integers(0, 50))
def test_slow_start_stops_after_a_failing_batch(count: int, limit: int) -> None:
    """Pods are created in growing batches, and the batch with the first failure is the last one."""
    calls = [0]

    def call() -> bool:
        calls[0] += 1
        return calls[0] <= limit

    made, successes = slow_start_batch(count, call)

    assert made == calls[0] <= count
    assert successes == min(limit, made)
    assert made == count or successes < made


def test_the_least_useful_pod_goes_first() -> None:
    """Pods are deleted in this order: unscheduled, pending, unready, several on a node, recently ready, with more
    restarts, newer.
    """
    spare = running("spare", node="n2")
    pods = [
        running("steady", node="n3"),
        running("crowded"),
        running("beside"),
        running("unready", ready=False, node="n4"),
        running("pending", phase="Pending", ready=False, node="n5"),
        running("unbound", phase="Pending", ready=False, node=None),
        spare,
    ]
    order = [pod.name for pod in get_pods_to_delete(pods, pods, 6)]

    assert order == ["unbound", "pending", "unready", "crowded", "beside", "steady"]


def test_pods_that_only_uids_tell_apart_are_all_candidates() -> None:
    """Pods whose ages are in the same power of two are equal candidates for deletion, whatever their restarts are."""
    five, eight = running("five", ready_since_seconds=-5 * HOUR), running("eight", ready_since_seconds=-8 * HOUR)
    two = running("two", ready_since_seconds=-2 * HOUR, restarts=0)

    assert (five, eight) == pods_to_delete_candidates([five, eight], [], 0)
    assert (two,) == pods_to_delete_candidates([five, two, eight], [], 0)


def test_candidates_with_equal_times_are_split_by_restarts() -> None:
    """Of pods that became ready at the same time, the one with the most restarts is deleted first."""
    calm, shaky = running("calm"), running("shaky", restarts=3)

    assert (shaky,) == pods_to_delete_candidates([calm, shaky], [])


@given(
    st.lists(
        st.tuples(st.sampled_from(["n1", "n2", None]), st.booleans(), st.integers(0, 2), st.integers(0, 1)),
        min_size=2,
        max_size=6,
    )
)
def test_the_first_deleted_pod_is_a_candidate(rows: list[tuple[str | None, bool, int, int]]) -> None:
    """The first pod in the fixed order is always one of the candidates for deletion."""
    pods = [
        running(f"p{i}", node=node, ready=ready, restarts=restarts, deletion_cost=cost)
        for i, (node, ready, restarts, cost) in enumerate(rows)
    ]

    assert get_pods_to_delete(pods, pods, 1)[0] in pods_to_delete_candidates(pods, pods)
