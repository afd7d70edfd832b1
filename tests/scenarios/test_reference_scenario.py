"""The reference scenario: three replicas on two workers, and a control plane that stops and starts again."""

import pytest
from support.harness.effort import only_if_full
from support.systems.builtin import NO_FAULTS, WORKER, WORKER2, check, example, verdicts

from clusterproof import Bounds, Claims, claim, eventually_always, step
from clusterproof.checker.check import check_system
from clusterproof.checker.results.verdict import Verdict
from clusterproof.models.kubernetes.check_scope import FaultBudget
from clusterproof.models.kubernetes.state import Cluster, ContainerState
from clusterproof.models.kubernetes.state.names import DeploymentId, PodId, StaticPodId
from clusterproof.models.kubernetes.state.user_actions import UserActions

pytestmark = pytest.mark.slow

SURVIVE = "running-workloads-survive-control-plane-loss"
PROMISED = (SURVIVE, "entry-point-reachable", "replicas-converge", "no-write-while-control-plane-down")
ONLY_PROVED = {Verdict.PROVED}


def test_the_example_as_shipped_is_proved():
    """The example's four properties are proved exhaustively, with one stop of the control plane and one container
    crash.
    """
    result = check(example("hello-server", PROMISED))

    assert verdicts(result) == dict.fromkeys(PROMISED, ONLY_PROVED)
    assert result.exhaustive
    assert result.exit_code() == 0


def test_the_pods_of_the_example_are_interchangeable():
    """The six pods of the example are interchangeable, so that one state stands for all states with exchanged names."""
    result = check_system(example("hello-server", PROMISED[:3]), engine="learned", bounds=Bounds(seconds=60))

    (whole,) = result.explorations
    assert (whole.symmetry, whole.states, whole.full_states) == ("3 PodIds, 3 PodIds", 37_472, 149_728)


@step
def no_pod_comes_or_goes(before: Cluster, after: Cluster, p: PodId) -> Claims:
    """The pods stay the same, by name and by uid."""
    if p in before.pods or p in after.pods:
        same = p in before.pods and p in after.pods and before.pods[p].uid == after.pods[p].uid
        yield claim(same, "no pod is created or removed", p)


@step
def no_application_container_restarts(before: Cluster, after: Cluster, p: PodId) -> Claims:
    """No application container starts, stops or counts a restart."""
    old, new = before.containers.get(p), after.containers.get(p)
    if old is not None:
        runs = new is not None and new.state is ContainerState.RUNNING and new.crashes == old.crashes
        yield claim(runs, "an application container runs on", p)
    if p in before.pods and p in after.pods:
        yield claim(after.pods[p].restarts == before.pods[p].restarts, "RESTARTS stays as it is", p)


@eventually_always
def control_plane_restarts_once(c: Cluster, s: StaticPodId) -> Claims:
    """If the control-plane node was stopped, its static pods run in the end, with one more restart."""
    if c.machines[c.scope.control_planes[0]].disturbed:
        pod = c.static_pods[s]
        yield claim(pod.running and pod.restarts == 1, "a static pod of the control plane ends at RESTARTS 1", s)


def test_the_same_pods_afterwards():
    """Stopping and starting the control plane changes no application pod, and restarts its own pods once."""
    mine = [no_pod_comes_or_goes, no_application_container_restarts, control_plane_restarts_once]
    result = check(example("hello-server", mine, faults={"crash-container": 0}))

    assert verdicts(result) == {prop.name: ONLY_PROVED for prop in mine}
    assert len(result.properties) == 6 + 6 + 4


def test_losing_a_worker_refutes_the_entry_point_in_one_step():
    """Losing one worker breaks the entry point in one step: the worker with the
    mapped port, or the one with all pods.
    """
    result = check_system(
        example("hello-server", ["entry-point-reachable"], faults={"crash-node": 1}), bounds=Bounds(seconds=60)
    )

    stories = {trace.says: [str(s) for s in trace.steps] for trace in result.traces}
    assert stories == {
        "the node behind the host's port is up": [f"FAULT crash-node({WORKER})"],
        "a pod behind the Service answers": [f"FAULT crash-node({WORKER2})"],
    }
    assert result.exit_code() == 1


def test_stale_endpoints_stay_when_nobody_is_left_to_update_them():
    """If a worker dies while the control plane is gone for good, its endpoints stay listed forever."""
    gone = FaultBudget(budget=1, heals=False)
    faults = {"stop-control-plane": gone, "crash-node": 1, "crash-container": 0}
    result = check(example("hello-server", ["endpoints-eventually-right"], faults=faults))

    (trace,) = result.traces
    assert [s.action for s in trace.steps if s.fault] == ["stop-control-plane", "crash-node"]
    assert trace.stutters


def test_a_dead_endpoint_may_get_a_request():
    """A pod that does not answer may still get connections, which is refuted in one step."""
    result = check(example("hello-server", ["no-request-to-dead-endpoint"]))

    (trace,) = result.traces
    assert len(trace.steps) == 1


def test_a_bound_is_named():
    """A search that stops at a bound is UNDETERMINED, names the bound, and ends with exit code 3."""
    system = example("hello-server", ["replicas-converge"], faults={"crash-node": 1})
    result = check_system(system, bounds=Bounds(states=100))

    (one,) = result.properties
    assert one.verdict is Verdict.UNDETERMINED
    assert "100 states" in one.reason
    assert result.exit_code() == 3


# ---------------------------------------------------------------- variants


def test_required_anti_affinity_leaves_one_pod_pending():
    """Three replicas that exclude each other do not fit on two workers, and the explanation names the filter of each
    node.
    """
    result = check(example("anti-affinity", ["replicas-converge", SURVIVE]))

    assert verdicts(result) == {"replicas-converge": {Verdict.REFUTED}, SURVIVE: ONLY_PROVED}
    (trace,) = result.traces
    notes = "\n".join(trace.why.notes)
    assert f"{WORKER}: node(s) didn't match pod anti-affinity rules" in notes
    assert f"{WORKER2}: node(s) didn't match pod anti-affinity rules" in notes
    assert "untolerated taint" in notes


def test_required_anti_affinity_blocks_every_drain():
    """A pending pod uses up the disruption budget, so that no drain of a worker ever ends."""
    drains = UserActions(drains=(WORKER, WORKER2))
    system = example("anti-affinity", ["drain-terminates"], faults=NO_FAULTS, actions={"drain": 1}, user_actions=drains)
    result = check(system)

    refuted = {one.object_name for one in result.properties if one.verdict is Verdict.REFUTED}
    assert refuted == {f"Node/{WORKER}", f"Node/{WORKER2}"}


@pytest.fixture(scope="module")
def trap() -> dict[str, object]:
    """Return the scope of the ConfigMap example: both manifests, no faults, one `kubectl apply`."""
    return {"faults": NO_FAULTS, "files": ("manifests.yaml", "second.yaml")}


def test_the_config_map_trap_stops_the_rollout(trap):
    """The new pods never become ready, so the rollout stops with three old pods and one new one."""
    result = check(example("config-map-trap", ["replicas-converge"], actions={"apply": 1}, **trap))

    (trace,) = result.traces
    last = trace.states[-1]
    assert trace.stutters
    assert last["replica_sets[hello-server-1].replicas"] == 3
    assert last["replica_sets[hello-server-2].ready_replicas"] == 0
    assert sum(value for slot, value in last.items() if slot.endswith("].ready") and slot.startswith("pods[")) == 3


def test_the_config_map_trap_blocks_a_drain(trap):
    """After the rollout is stuck, a drain of the worker with old pods evicts one pod, and then stops forever.

    The replacement of the evicted pod reads the new ConfigMap and never becomes ready, so the budget allows no further
    eviction. The Service does not matter for this, and is left out.
    """
    drains = UserActions(drains=(WORKER,))
    system = example(
        "config-map-trap",
        ["drain-terminates"],
        actions={"drain": 1},
        user_actions=drains,
        deployed=2,
        services=False,
        **trap,
    )
    result = check(system)

    (trace,) = result.traces
    last = trace.states[-1]
    old_here = [p for p in "abc" if last[f"pods[hello-server-{p}]"] and last[f"pods[hello-server-{p}].node"] == WORKER]
    assert trace.stutters
    assert old_here
    assert last["budgets[hello-server-pdb].disruptions_allowed"] == 0
    assert [s.action for s in trace.steps].count("delete_evicted") == 1


@pytest.mark.parametrize("timing", ["timed", *only_if_full("untimed")])
def test_an_ordinary_rollout_keeps_its_floor_and_breaks_its_ceiling(timing):
    """A rollout never has too few available pods, but may have too many pods, because a surge pod comes before the old
    one goes.

    The Deployment counts the pods that ReplicaSets ask for. The lower limit holds because a ReplicaSet that reports
    more available pods than it asks for stops the scale-down (cleanupUnhealthyReplicas in
    pkg/controller/deployment/rolling.go).
    """
    actions = UserActions(rollouts={DeploymentId("hello-server"): 1})
    names = ["rollout-keeps-its-floor", "rollout-keeps-its-ceiling"]
    system = example(
        "hello-server", names, faults=NO_FAULTS, actions={"rollout": 1}, user_actions=actions, timing=timing
    )
    result = check(system)

    assert Verdict.REFUTED not in verdicts(result)["rollout-keeps-its-floor"]
    (trace,) = result.traces
    assert trace.property_name == "rollout-keeps-its-ceiling"
    assert str(trace.steps[-1]).startswith("replicaset-controller.create_pod(hello-server-2)")
