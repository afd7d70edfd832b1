"""Disruption budgets, evictions, drains and cordons.

Source: pkg/controller/disruption/disruption.go, pkg/registry/core/pod/storage/eviction.go
"""

from functools import cache

import pytest
from support.kubernetes.clusters import (
    CONTROL_PLANE,
    WORKER,
    after,
    changed,
    deployment,
    disruption_budget,
    is_enabled,
    pod,
    running_cluster,
    without,
)

from clusterproof import Timer
from clusterproof.models.kubernetes.components import control_plane, disruption_controller, faults, kubectl
from clusterproof.models.kubernetes.explain.diagnosis.drains import drains_blocked
from clusterproof.models.kubernetes.state import Cluster, DrainState, PodPhase
from clusterproof.models.kubernetes.state.names import BudgetId, PodId, ProcessId, StaticPodId

WEB, A, B = BudgetId("web"), PodId("web-a"), PodId("web-b")
APISERVER_POD = StaticPodId(f"kube-apiserver-{CONTROL_PLANE}")


@cache
def calm(budget: str = "maxUnavailable: 1", replicas: int = 2) -> Cluster:
    """Return pods with a budget on one worker, which may be drained."""
    return running_cluster(deployment(replicas), disruption_budget(budget), drains=[WORKER])


@cache
def draining(budget: str = "maxUnavailable: 1") -> Cluster:
    """Return the same cluster while the worker is drained."""
    return after(calm(budget), kubectl.drain, WORKER)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("budget", "replicas", "desired", "allowed"),
    [
        ("maxUnavailable: 10%", 3, 2, 1),
        ("maxUnavailable: 1", 2, 1, 1),
        ("maxUnavailable: 0", 2, 2, 0),
        ("minAvailable: 50%", 3, 2, 1),
        ("minAvailable: 2", 2, 2, 0),
    ],
)
def test_a_budget_spares_what_it_says(budget: str, replicas: int, desired: int, allowed: int) -> None:
    """Percentages of maxUnavailable and minAvailable are both rounded up: 10 % of 3 is 1."""
    status = calm(budget, replicas).budgets[WEB]

    assert (status.expected_pods, status.current_healthy) == (replicas, replicas)
    assert (status.desired_healthy, status.disruptions_allowed) == (desired, allowed)


@pytest.mark.slow
def test_an_eviction_is_charged_before_the_pod_goes() -> None:
    """An eviction first charges the budget and then deletes the pod, in two steps."""
    c = after(draining(), kubectl.evict, WORKER, A)
    assert (c.budgets[WEB].disruptions_allowed, c.pods[A].deleting) == (0, False)
    assert c.pods[A].disrupted == Timer(120)

    c = after(c, kubectl.delete_evicted, A)
    assert c.pods[A].deleting


@pytest.mark.slow
def test_a_budget_without_anything_to_spare_refuses() -> None:
    """If the budget allows no disruption, an eviction is refused (429) and tried again."""
    c = after(draining(), kubectl.evict, WORKER, A)

    assert not is_enabled(c, kubectl.evict, WORKER, B)
    assert not is_enabled(draining("maxUnavailable: 0"), kubectl.evict, WORKER, A)


@pytest.mark.slow
def test_an_eviction_asks_only_the_budgets_that_select_the_pod() -> None:
    """A budget for the labels of an earlier template does not protect a pod of the new one."""
    first, second = (deployment().replace("{labels: {app: web", f"{{labels: {{v: {v}, app: web") for v in ("a", "b"))
    budget = disruption_budget("minAvailable: 1").replace("app: web", "v: a")
    old = after(running_cluster(first, budget, second=[second], drains=[WORKER]), kubectl.drain, WORKER)
    new = changed(old, "pods", A, owner=[*old.scope.replica_sets][-1])

    assert not is_enabled(old, kubectl.evict, WORKER, A)
    assert after(new, kubectl.evict, WORKER, A).pods[A].deleting
    assert [len([*drains_blocked(c)]) for c in (old, new)] == [1, 0]


@pytest.mark.slow
def test_a_pod_that_is_not_running_is_deleted_at_once() -> None:
    """The eviction of a pending pod needs no budget.

    Source: canIgnorePDB
    """
    c = changed(draining("maxUnavailable: 0"), "pods", A, phase=PodPhase.PENDING, ready=False)

    c = after(c, kubectl.evict, WORKER, A)
    assert c.pods[A].deleting


@pytest.mark.slow
def test_an_evicted_pod_counts_as_disrupted() -> None:
    """An evicted pod does not count as healthy while it terminates, so that its budget is not used twice."""
    charged = after(draining(), kubectl.evict, WORKER, A)

    assert after(charged, disruption_controller.sync, WEB).budgets[WEB].current_healthy == 1


@pytest.mark.slow
def test_an_entry_ends_after_two_minutes() -> None:
    """A granted eviction is forgotten after two minutes if its pod still exists."""
    c = changed(after(draining(), kubectl.evict, WORKER, A), "pods", A, disrupted=Timer(0), evicting=False)
    c = after(c, disruption_controller.sync, WEB)

    assert (c.pods[A].disrupted, c.budgets[WEB].current_healthy) == (Timer(), 2)


@pytest.mark.slow
def test_a_drain_cordons_first() -> None:
    """A drain cordons the node before the first eviction."""
    assert draining().nodes[WORKER].unschedulable
    assert draining().drains[WORKER] is DrainState.DRAINING


@pytest.mark.slow
def test_a_drain_ends_when_no_pod_is_left() -> None:
    """A drain ends when none of its pods is left."""
    assert not is_enabled(draining(), kubectl.finish_drain, WORKER)
    empty = without(without(draining(), "pods", A), "pods", B)

    assert after(empty, kubectl.finish_drain, WORKER).drains[WORKER] is DrainState.DONE


@pytest.mark.slow
def test_a_drain_lists_the_pods_once() -> None:
    """A pod that arrives during a drain is neither evicted nor awaited."""
    late = changed(draining(), "pods", B, awaited=False)
    assert not is_enabled(late, kubectl.evict, WORKER, B)

    assert after(without(late, "pods", A), kubectl.finish_drain, WORKER).drains[WORKER] is DrainState.DONE


@pytest.mark.slow
def test_a_drain_is_given_up_without_an_answer() -> None:
    """A drain without an answer from the API server stops; the node stays cordoned, and can be drained again."""
    assert not is_enabled(draining(), kubectl.abort_drain, WORKER)
    c = after(after(draining(), faults.kill_process, ProcessId("kube-apiserver")), kubectl.abort_drain, WORKER)
    assert (c.drains[WORKER], c.nodes[WORKER].unschedulable) == (DrainState.ABORTED, True)
    c = after(c, control_plane.start_static_pod, APISERVER_POD)
    assert not is_enabled(c, kubectl.evict, WORKER, A)

    assert is_enabled(after(c, kubectl.drain, WORKER), kubectl.evict, WORKER, A)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("document", "flag"),
    [(pod(), "force"), (deployment(spec="volumes: [{name: cache, emptyDir: {}}]"), "delete_emptydir_data")],
    ids=["a bare pod", "a pod with an emptyDir"],
)
def test_a_drain_needs_flags_for_some_pods(document: str, flag: str) -> None:
    """kubectl refuses to drain a bare pod without --force, and a pod with local data without --delete-emptydir-data."""
    given, missing = (
        after(running_cluster(document, drains=[WORKER], **{flag: value}), kubectl.drain, WORKER)
        for value in (True, False)
    )

    assert (given.drains[WORKER], missing.drains[WORKER]) == (DrainState.DRAINING, DrainState.REFUSED)
    assert missing.nodes[WORKER].unschedulable
    assert not any(each.awaited for each in missing.pods.values())


def test_the_flag_is_named_after_its_pod_has_ended() -> None:
    """The explanation of a refused drain names the missing flag, even after the pod has ended."""
    c = after(running_cluster(pod(), drains=[WORKER], force=False), kubectl.drain, WORKER)
    ended = changed(c, "pods", next(iter(c.pods)), phase=PodPhase.SUCCEEDED)

    assert [found.happened for found in drains_blocked(ended)] == [
        (f"The drain of {WORKER} does not start, because kubectl requires --force.",)
    ]


def test_a_finished_pod_needs_no_flag() -> None:
    """A finished pod can be evicted without any flag."""
    c = running_cluster(pod(), drains=[WORKER], force=False)
    ended = changed(c, "pods", next(iter(c.pods)), phase=PodPhase.SUCCEEDED)

    assert after(ended, kubectl.drain, WORKER).drains[WORKER] is DrainState.DRAINING


@pytest.mark.slow
def test_nothing_is_evicted_from_a_node_that_is_not_drained() -> None:
    """A cordon alone evicts no pod."""
    c = after(calm(), kubectl.cordon, WORKER)

    assert not is_enabled(c, kubectl.evict, WORKER, A)


@pytest.mark.slow
def test_an_uncordoned_node_may_be_drained_again() -> None:
    """An uncordoned node can be drained again."""
    c = changed(draining(), "nodes", WORKER)
    assert not is_enabled(c, kubectl.uncordon, WORKER)
    done = after(without(without(c, "pods", A), "pods", B), kubectl.finish_drain, WORKER)
    c = after(done, kubectl.uncordon, WORKER)

    assert not c.nodes[WORKER].unschedulable
    assert is_enabled(c, kubectl.drain, WORKER)


def test_kubectl_delete_asks_no_budget() -> None:
    """`kubectl delete` ignores budgets, which protect only from evictions."""
    assert after(calm("maxUnavailable: 0"), kubectl.delete_pod, A).pods[A].deleting
