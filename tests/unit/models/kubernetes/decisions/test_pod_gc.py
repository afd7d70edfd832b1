"""The pod garbage collector: which pods it deletes by force, and after how long."""

import pytest

from clusterproof.models.kubernetes.decisions.pod_gc import (
    OUT_OF_SERVICE_TAINT_KEY,
    QUARANTINE_SECONDS,
    Deletion,
    GcNode,
    GcPod,
    gc_orphaned,
    gc_terminating,
    gc_unscheduled_terminating,
)


@pytest.mark.parametrize(
    ("ready", "taint", "deleting", "goes"),
    [
        (False, OUT_OF_SERVICE_TAINT_KEY, True, True),
        (True, OUT_OF_SERVICE_TAINT_KEY, True, False),
        (False, "node.kubernetes.io/unreachable", True, False),
        (False, OUT_OF_SERVICE_TAINT_KEY, False, False),
    ],
)
def test_a_node_out_of_service_loses_its_terminating_pods(ready: bool, taint: str, deleting: bool, goes: bool) -> None:
    """A terminating pod is deleted by force if its node is not ready and has the out-of-service taint."""
    pod = GcPod(name="p", node="n", phase="Running", deleting=deleting)
    nodes = {"n": GcNode(ready=ready, taint_keys=[taint])}

    assert gc_terminating([pod], nodes) == ((Deletion("p", mark_failed=True),) if goes else ())


def test_a_terminating_pod_of_an_unknown_node_is_not_out_of_service() -> None:
    """A terminating pod of an unknown node is handled as an orphan, and not as one of a node out of service."""
    assert gc_terminating([GcPod(name="p", node="gone", deleting=True)], {}) == ()


def test_unscheduled_pods_go_when_they_are_deleted() -> None:
    """A pod that was deleted before it was scheduled is removed, because no kubelet would confirm the deletion."""
    pods = [
        GcPod(name="waits"),
        GcPod(name="goes", deleting=True),
        GcPod(name="bound", node="n", deleting=True),
        GcPod(name="ended", phase="Succeeded", deleting=True),
    ]

    assert gc_unscheduled_terminating(pods) == (
        Deletion("goes", mark_failed=True),
        Deletion("ended", mark_failed=False),
    )


def test_without_the_gate_nothing_is_marked() -> None:
    """Without the feature gate PodDisruptionConditions, pods are deleted without being marked as failed."""
    assert gc_unscheduled_terminating([GcPod(name="p", deleting=True)], mark_failed=False) == (Deletion("p", False),)


BOUND = [GcPod(name="p", node="gone", phase="Running"), GcPod(name="q", node="here", phase="Running")]


def never(_: str) -> bool:
    """Return that the API server has no such node."""
    return False


def test_a_missing_node_is_waited_for() -> None:
    """Pods of a missing node are deleted after a wait of 40 seconds."""
    first = gc_orphaned(BOUND, {"here"}, {}, 0, never)
    early = gc_orphaned(BOUND, {"here"}, first.quarantine, QUARANTINE_SECONDS - 1, never)
    late = gc_orphaned(BOUND, {"here"}, early.quarantine, QUARANTINE_SECONDS, never)

    assert (first.deletions, early.deletions) == ((), ())
    assert first.quarantine == early.quarantine == {"gone": QUARANTINE_SECONDS}
    assert late.deletions == (Deletion("p", mark_failed=True),)
    assert late.quarantine == {}


@pytest.mark.parametrize(("known", "live"), [({"here", "gone"}, False), ({"here"}, True)])
def test_a_node_that_is_back_keeps_its_pods(known: set[str], live: bool) -> None:
    """If the watch or the API server shows the node again, its pods stay, and a later absence starts a new wait."""
    later = gc_orphaned(BOUND, known, {"gone": QUARANTINE_SECONDS}, 60, lambda _: live)

    assert later.deletions == ()
    assert later.quarantine == {}
