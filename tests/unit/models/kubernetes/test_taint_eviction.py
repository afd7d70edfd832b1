"""The steps of the taint eviction controller: which pods wait, how long, and which are deleted.

Source: https://kubernetes.io/docs/concepts/scheduling-eviction/taint-and-toleration/#taint-based-evictions
"""

from functools import cache

import pytest
from support.kubernetes.clusters import (
    WORKER,
    after,
    changed,
    deployment,
    disruption_budget,
    is_enabled,
    pod,
    running_cluster,
    small_system,
)

from clusterproof import Timer
from clusterproof.checker.check import check_system
from clusterproof.checker.results.verdict import Verdict
from clusterproof.models.kubernetes.components import node_heartbeat, taint_eviction
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import BudgetId, PodId

BARE = PodId("bare")
UNREACHABLE = "key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute"


@cache
def tainted(spec: str = "") -> Cluster:
    """Return a running pod on a disconnected machine with the NoExecute taint."""
    c = running_cluster(pod(spec), disruption_budget("minAvailable: 1"))
    c = changed(c, "machines", WORKER, link=False)
    return changed(c, "nodes", WORKER, unreachable_no_execute=True)


def tolerating(seconds: str) -> Cluster:
    """Return the same cluster with a pod that tolerates the taint for this time."""
    return tainted(f"tolerations: [{{{UNREACHABLE}{seconds}}}]")


def test_a_pod_waits_300_seconds_unless_it_says_otherwise() -> None:
    """A pod without its own toleration is deleted after 300 seconds, because admission adds a toleration of this
    length.
    """
    assert after(tainted(), taint_eviction.schedule, BARE).pods[BARE].eviction == Timer(300)


def test_a_pod_waits_as_long_as_it_tolerates() -> None:
    """A pod is deleted after its own tolerationSeconds."""
    c = after(tolerating(", tolerationSeconds: 7"), taint_eviction.schedule, BARE)

    assert c.pods[BARE].eviction == Timer(7)


def test_a_pod_that_tolerates_for_ever_stays() -> None:
    """A pod that tolerates the taint without tolerationSeconds stays."""
    c = tolerating("")

    assert not any(is_enabled(c, action, BARE) for action in taint_eviction.controller.actions)


def test_a_pod_that_tolerates_nothing_goes_at_once() -> None:
    """A pod with tolerationSeconds 0 is deleted at once."""
    c = tolerating(", tolerationSeconds: 0")

    assert not is_enabled(c, taint_eviction.schedule, BARE)
    assert after(c, taint_eviction.delete, BARE).pods[BARE].deleting


def test_a_pod_goes_when_its_wait_is_over_and_not_before() -> None:
    """A pod is deleted exactly when its timer is due."""
    waiting, due = (changed(tainted(), "pods", BARE, eviction=Timer(seconds)) for seconds in (1, 0))

    assert not is_enabled(waiting, taint_eviction.delete, BARE)
    gone = after(due, taint_eviction.delete, BARE)
    assert (gone.pods[BARE].deleting, gone.pods[BARE].eviction) == (True, Timer())


def test_no_budget_is_asked() -> None:
    """Taint eviction ignores budgets, and does not charge them."""
    c = changed(tainted(), "pods", BARE, eviction=Timer(0))

    assert c.budgets[BudgetId("web")].disruptions_allowed == 0
    assert after(c, taint_eviction.delete, BARE).budgets == c.budgets


def test_the_wait_ends_with_the_taint() -> None:
    """If the taint is removed, the planned deletion is cancelled."""
    c = changed(tainted(), "pods", BARE, eviction=Timer(10))
    assert not is_enabled(c, taint_eviction.cancel, BARE)
    c = changed(c, "nodes", WORKER, unreachable_no_execute=False)

    assert after(c, taint_eviction.cancel, BARE).pods[BARE].eviction == Timer()


def test_a_running_wait_is_not_started_again() -> None:
    """A running timer is not started again."""
    c = changed(tainted(), "pods", BARE, eviction=Timer(10))

    assert not is_enabled(c, taint_eviction.schedule, BARE)


def test_a_pod_that_is_being_deleted_is_left_alone() -> None:
    """A pod that is already being deleted gets no timer."""
    c = changed(tolerating(", tolerationSeconds: 0"), "pods", BARE, deleting=True)

    assert not any(is_enabled(c, action, BARE) for action in taint_eviction.controller.actions)


@pytest.mark.slow
@pytest.mark.parametrize(("fault", "verdict"), [("crash-node", Verdict.REFUTED), ("reboot-node", Verdict.PROVED)])
def test_pods_that_are_put_on_a_silent_node_again_and_again_are_followed(fault: str, verdict: Verdict) -> None:
    """A Deployment that tolerates NoSchedule converges if the node comes back, and perhaps never if it does not."""
    tolerant = deployment(1, spec="tolerations: [{operator: Exists, effect: NoSchedule}]")
    result = check_system(small_system(tolerant, faults={fault: 1}, properties=["replicas-converge"]))

    assert [one.verdict for one in result.properties] == [verdict]


def test_the_machine_that_is_cut_off_has_no_heartbeat() -> None:
    """The state in which these tests begin has a node without heartbeats."""
    assert not node_heartbeat.sends_heartbeats(tainted(), WORKER)
