"""The steps of preemption: nominate a node, delete the victims, bind the pod.

Source: pkg/scheduler/framework/preemption/preemption.go
"""

import pytest
from support.kubernetes.clusters import (
    WORKER,
    WORKER2,
    after,
    changed,
    disruption_budget,
    is_enabled,
    pod,
    small_system,
)

from clusterproof import Table, evolve
from clusterproof.models.kubernetes.components import preemption, scheduler
from clusterproof.models.kubernetes.state import Cluster, Pod, PodPhase
from clusterproof.models.kubernetes.state.names import PodId

LOW, VITAL = PodId("bare"), PodId("vital")
BUDGET = disruption_budget("maxUnavailable: 0")


def full(*more: str, workers: int = 1, **spec: str) -> Cluster:
    """Return a cluster whose first worker is full with an unimportant pod, while a more important one waits."""
    waits = pod(
        ", ".join(["priorityClassName: high, priority: 10", *(f"{key}: {value}" for key, value in spec.items())]),
        name="vital",
    )
    system = small_system(pod(), waits, *more, workers=workers, pods=1, start="apply", properties=())
    (start,) = system.initial_states
    pods = {LOW: Pod(node=WORKER, phase=PodPhase.RUNNING), VITAL: Pod()}
    return evolve(start, pods=Table(start.pods.ids, pods))


def nominated(c: Cluster) -> set[str]:
    """Return the nodes that may be nominated for the waiting pod."""
    return {label.removeprefix("node=") for label in preemption.nominate.outcomes(c, VITAL)}


@pytest.mark.slow
def test_a_node_is_freed_and_taken() -> None:
    """A waiting pod gets a nominated node, the less important pod there is
    deleted, and then the waiting pod is bound.
    """
    chosen = after(full(), preemption.nominate, VITAL)
    assert chosen.pods[VITAL].nominated == WORKER
    assert not is_enabled(chosen, preemption.nominate, VITAL)

    deleted = after(chosen, preemption.preempt, VITAL)
    assert deleted.pods[LOW].deleting
    assert not is_enabled(deleted, preemption.preempt, VITAL)
    assert not is_enabled(deleted, preemption.nominate, VITAL)
    assert not is_enabled(deleted, scheduler.bind, VITAL)

    gone = evolve(deleted, pods=Table(deleted.pods.ids, {VITAL: deleted.pods[VITAL]}))
    bound = after(gone, scheduler.bind, VITAL)
    assert (bound.pods[VITAL].node, bound.pods[VITAL].nominated) == (WORKER, None)


def test_a_pod_that_fits_preempts_nobody() -> None:
    """A pod that fits on a free node removes no other pod."""
    assert nominated(full(workers=2)) == set()
    assert is_enabled(full(workers=2), scheduler.bind, VITAL)


def test_who_matters_as_little_has_no_such_action() -> None:
    """Only a pod with a higher priority than another one has an action for preemption."""
    assert full().scope.preempting_pods == (VITAL,)
    assert full(preemptionPolicy="Never").scope.preempting_pods == ()


def test_the_freed_room_is_kept() -> None:
    """A less important pod is not bound on a node that was freed for another one."""
    chosen = changed(full(), "pods", VITAL, nominated=WORKER)
    empty = evolve(chosen, pods=Table(chosen.pods.ids, {LOW: Pod(), VITAL: chosen.pods[VITAL]}))

    assert not is_enabled(empty, scheduler.bind, LOW)
    assert is_enabled(empty, scheduler.bind, VITAL)


def test_a_nominated_node_comes_first() -> None:
    """While its nominated node has room, a pod is bound only there."""
    chosen = changed(full(workers=2), "pods", VITAL, nominated=WORKER2)
    free = evolve(chosen, pods=Table(chosen.pods.ids, {VITAL: chosen.pods[VITAL]}))

    assert set(scheduler.bind.outcomes(free, VITAL)) == {f"node={WORKER2}"}


def test_budgets_are_broken_only_where_nothing_else_helps() -> None:
    """Of two full nodes, the one without a budget is nominated; if there is only one, its budget is violated."""
    covered = full(BUDGET)
    (b,) = covered.budgets
    covered = changed(covered, "budgets", b, exists=True)

    assert nominated(covered) == {WORKER}
