"""The steps of the HorizontalPodAutoscaler controller, its memory, and the CPU demand.

Source: pkg/controller/podautoscaler, https://kubernetes.io/docs/tasks/run-application/horizontal-pod-autoscale/
"""

from functools import cache
from typing import Any

import pytest
from support.kubernetes.clusters import (
    CPU,
    DB,
    WEB,
    after,
    autoscaler,
    changed,
    deployment,
    is_enabled,
    replica_set,
    running_cluster,
    small_system,
    stateful_set,
)

from clusterproof import Map, Timer
from clusterproof.checker.check import check_system
from clusterproof.checker.results.verdict import Verdict
from clusterproof.models.kubernetes.components import autoscaler_controller, faults, kubectl
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.autoscaler_state import Period, RecentChange, Size
from clusterproof.models.kubernetes.state.names import AutoscalerId, PodId, ReplicaSetId

HPA = AutoscalerId("web")
LEVELS = (100, 200, 300, 900)
A = PodId("web-a")
WINDOW = "behavior: {scaleUp: {stabilizationWindowSeconds: 120}, scaleDown: {stabilizationWindowSeconds: 60}}"
SLOWLY = "behavior: {scaleUp: {policies: [{type: Pods, value: 1, periodSeconds: 60}]}}"


@cache
def calm(replicas: int = 1, minimum: int = 1, maximum: int = 3, spec: str = "", container: str = CPU) -> Cluster:
    """Return a running Deployment with an autoscaler that has nothing to do, and a demand that may change."""
    documents = (deployment(replicas, container=container), autoscaler(minimum, maximum, spec))
    return running_cluster(*documents, demands={("Deployment", "web"): LEVELS})


def demanded(c: Cluster, millicores: int) -> Cluster:
    """Return the cluster after the demand has changed."""
    return after(c, autoscaler_controller.change_demand, HPA, millicores)


def scaled(c: Cluster) -> Cluster:
    """Return the cluster after a round of the autoscaler."""
    return after(c, autoscaler_controller.scale, HPA)


def remembering(c: Cluster, **fields: Any) -> Cluster:
    """Return the cluster with this content in the controller's memory."""
    return changed(c, "autoscaler_memories", HPA, **fields)


# ---------------------------------------------------------------- rounds


@pytest.mark.slow
def test_the_demand_begins_at_what_the_manifest_is_right_for() -> None:
    """At the start, the demand fits the replicas in the manifest, so the autoscaler changes nothing."""
    c = calm(2)

    assert c.cpu_demands[HPA].millicores == 200
    assert (c.autoscalers[HPA].current_replicas, c.autoscalers[HPA].current) == (2, 50)
    assert not is_enabled(c, autoscaler_controller.scale, HPA)
    assert not is_enabled(c, autoscaler_controller.update_status, HPA)


@pytest.mark.slow
def test_the_size_follows_the_demand() -> None:
    """Three times the demand gives three pods, which the autoscaler writes to the Deployment in one step."""
    c = scaled(demanded(calm(), 300))

    assert (c.deployments[WEB].replicas, c.deployments[WEB].observed) == (3, False)
    status = after(c, autoscaler_controller.update_status, HPA).autoscalers[HPA]
    assert (status.current_replicas, status.desired_replicas, status.current) == (3, 3, 150)


@pytest.mark.slow
def test_no_more_than_max_replicas_are_asked_for() -> None:
    """The autoscaler asks for at most maxReplicas, and the pool has enough ids for them."""
    c = scaled(demanded(calm(), 900))

    assert c.deployments[WEB].replicas == 3
    assert len(c.scope.pods_of_deployment[WEB]) == 6


@pytest.mark.slow
def test_a_deployment_below_min_replicas_grows_when_it_is_deployed() -> None:
    """A Deployment with fewer replicas than minReplicas is scaled up when it is deployed."""
    assert calm(1, minimum=2).deployments[WEB].replicas == 2


@pytest.mark.slow
def test_an_autoscaler_is_off_at_size_zero() -> None:
    """With 0 replicas, the autoscaler is off."""
    c = changed(calm(), "deployments", WEB, replicas=0)

    assert not is_enabled(c, autoscaler_controller.scale, HPA)


@pytest.mark.slow
def test_pods_that_are_not_ready_use_nothing_and_move_nothing() -> None:
    """If one of two pods is not ready, the other has the whole demand, but the replicas stay."""
    c = changed(calm(2), "pods", A, ready=False)

    assert autoscaler_controller.wanted_size(c, HPA) == 2


@pytest.mark.slow
def test_without_a_ready_pod_nobody_knows_anything() -> None:
    """Without a ready pod there is no metric, and the replicas stay."""
    c = changed(demanded(calm(), 300), "pods", A, ready=False)

    assert not is_enabled(c, autoscaler_controller.scale, HPA)
    assert after(c, autoscaler_controller.update_status, HPA).autoscalers[HPA].current is None


@pytest.mark.slow
def test_without_requests_there_is_no_utilization() -> None:
    """Without CPU requests there is no utilization, so the replicas stay, and an assumption says so."""
    system = small_system(deployment(container="args: []"), autoscaler(), demands={("Deployment", "web"): LEVELS})
    (c,) = system.initial_states

    assert not is_enabled(demanded(c, 900), autoscaler_controller.scale, HPA)
    assert any("requests no CPU" in line for line in system.assumptions)


def test_two_autoscalers_of_one_workload_do_nothing() -> None:
    """Two autoscalers of one workload both do nothing, and assumptions say so (AmbiguousSelector upstream)."""
    second = autoscaler(2).replace("metadata: {name: web}", "metadata: {name: other}")
    system = small_system(deployment(container=CPU), autoscaler(), second)
    (c,) = system.initial_states

    assert c.deployments[WEB].replicas == 1
    assert sum("scales nothing, because another autoscaler also scales" in line for line in system.assumptions) == 2


def test_an_autoscaler_without_target_is_named() -> None:
    """An autoscaler without an existing target is left out of the state, and an assumption names it."""
    system = small_system(deployment(), autoscaler(target="Job"))

    assert dict(system.initial_states[0].autoscalers) == {}
    assert any("scales nothing, because Job/web does not exist" in line for line in system.assumptions)


@pytest.mark.slow
def test_other_kinds_are_scaled_too() -> None:
    """StatefulSets and ReplicaSets are scaled, too."""
    solo = autoscaler(2, target="ReplicaSet", name="solo")
    assert running_cluster(replica_set(), solo).replica_sets[ReplicaSetId("solo")].replicas == 2

    c = running_cluster(stateful_set(1), autoscaler(2, target="StatefulSet", name="db"))
    assert (c.stateful_sets[DB].replicas, len(c.pods)) == (2, 2)


# ---------------------------------------------------------------- memory


@pytest.mark.slow
def test_a_lower_demand_waits_for_the_window() -> None:
    """After the demand falls, the replicas decrease five minutes after the last high recommendation."""
    c = scaled(demanded(calm(3), 100))
    assert c.deployments[WEB].replicas == 3
    assert c.autoscaler_memories[HPA].keeps_up[Size(3)] == Timer(300)

    c = remembering(c, keeps_up=Map({**c.autoscaler_memories[HPA].keeps_up, Size(3): Timer(0)}))
    c = after(c, autoscaler_controller.forget, HPA)
    assert scaled(c).deployments[WEB].replicas == 1


@pytest.mark.slow
def test_a_higher_recommendation_takes_the_place_of_lower_ones() -> None:
    """A higher recommendation removes earlier lower ones, which no longer matter."""
    c = scaled(demanded(scaled(demanded(calm(3), 200)), 100))
    assert [c.autoscaler_memories[HPA].keeps_up[Size(n)].armed for n in (1, 2, 3)] == [False, True, True]

    c = scaled(demanded(c, 300))
    assert not any(timer.armed for timer in c.autoscaler_memories[HPA].keeps_up.values())


@pytest.mark.slow
def test_a_window_for_scaling_up_keeps_the_size_down() -> None:
    """With `behavior`, scaling up can have its own stabilization window."""
    c = scaled(demanded(calm(1, spec=WINDOW), 300))

    assert c.deployments[WEB].replicas == 1
    assert c.autoscaler_memories[HPA].keeps_down[Size(1)] == Timer(120)


@pytest.mark.slow
def test_the_next_round_is_fifteen_seconds_away() -> None:
    """The next round starts 15 seconds after a change of the replicas."""
    c = demanded(scaled(demanded(calm(1, maximum=9), 300)), 900)
    assert not is_enabled(c, autoscaler_controller.scale, HPA)

    c = after(remembering(c, pause=Timer(0)), autoscaler_controller.forget, HPA)
    assert is_enabled(c, autoscaler_controller.scale, HPA)


@pytest.mark.slow
def test_a_policy_with_a_long_period_counts_what_was_changed() -> None:
    """With a policy of one pod per minute, the second pod has to wait."""
    c = scaled(demanded(calm(1, spec=SLOWLY), 300))
    assert c.deployments[WEB].replicas == 2
    assert c.autoscaler_memories[HPA].changes[Period(60)].up == 1

    c = remembering(c, pause=Timer())
    assert autoscaler_controller.wanted_size(c, HPA) == 2
    forgotten = remembering(c, changes=Map({Period(60): RecentChange()}))
    assert autoscaler_controller.wanted_size(forgotten, HPA) == 3


@pytest.mark.slow
def test_a_controller_manager_that_stops_forgets() -> None:
    """A restarted controller manager treats the current replicas as recommended, so nothing is scaled down for five
    minutes.
    """
    c = after(demanded(calm(3), 100), faults.stop_control_plane)
    memory = c.autoscaler_memories[HPA]

    assert (memory.recommended, any(timer.armed for timer in memory.keeps_up.values())) == (None, False)
    assert autoscaler_controller.wanted_size(c, HPA) == 3


# ---------------------------------------------------------------- what users meet


@pytest.mark.slow
def test_a_manifest_without_replicas_leaves_the_size_alone() -> None:
    """Applying a manifest without replicas keeps the autoscaler's number, and one with replicas resets it."""
    silent = deployment(container=CPU).replace("  replicas: 1\n", "")
    changes = silent.replace("web:1", "web:2")
    for first, second, size in ((silent, changes, 3), (deployment(container=CPU), deployment(image="web:2"), 1)):
        c = running_cluster(
            first, autoscaler(), demands={("Deployment", "web"): LEVELS}, second=(second,), actions={"apply": 1}
        )
        c = after(after(scaled(demanded(c, 300)), kubectl.apply), kubectl.apply_document)
        assert c.deployments[WEB].replicas == size


@pytest.mark.slow
def test_the_size_settles_whatever_the_demand() -> None:
    """After any change of the demand the replicas settle, even if the control plane stops, timed and untimed."""
    options: dict[str, Any] = {
        "demands": {("Deployment", "web"): (200, 100)},
        "actions": {"change-demand": 2},
        "properties": ["autoscaler-keeps-its-limits", "autoscaler-settles", "replicas-converge"],
    }
    for timing in ("timed", "untimed"):
        system = small_system(deployment(container=CPU), autoscaler(1, 2), timing=timing, **options)
        found = check_system(system, sliced=False).properties
        assert {each.verdict for each in found} == {Verdict.PROVED}


@pytest.mark.slow
def test_nodes_that_are_full_break_the_promise() -> None:
    """If the nodes have no room for the pods that the autoscaler asks for, replicas-converge is refuted."""
    system = small_system(
        deployment(container=CPU),
        autoscaler(),
        pods=2,
        demands={("Deployment", "web"): (300,)},
        actions={"change-demand": 1},
        properties=["replicas-converge"],
    )
    (found,) = check_system(system).properties

    assert found.verdict is Verdict.REFUTED
    assert any("cannot be scheduled" in line for line in found.traces[0].why.notes)


@pytest.mark.slow
@pytest.mark.parametrize(("given", "expected"), [("replicas: 1", Verdict.REFUTED), ("paused: false", Verdict.PROVED)])
def test_a_size_in_the_manifest_overrules_the_autoscaler(given: str, expected: Verdict) -> None:
    """Applying a manifest with `replicas` may scale a workload below the minReplicas of its autoscaler."""
    web = deployment(container=CPU).replace("replicas: 1", given)
    system = small_system(
        web, autoscaler(2, 3), second=(web,), actions={"apply": 1}, properties=["apply-keeps-min-replicas"]
    )

    assert {found.verdict for found in check_system(system).properties} == {expected}
