"""A test calls the built-in components, and replaces their actions."""

import re
from pathlib import Path
from typing import Any

import attrs
import pytest
from support.harness.effort import only_if_full
from support.kubernetes.clusters import WORKER, deployment

from clusterproof import Bounds, SpecError, System, choose, require
from clusterproof.checker.results.reductions import Reduction
from clusterproof.checker.testing.failures import ONE_EVENT_AT_A_TIME
from clusterproof.models import philosophers
from clusterproof.runtime.built_in import is_built_in
from clusterproof.testing import (
    Cluster,
    NodeId,
    PodId,
    PropertyFailed,
    ReplicaSetId,
    SpecWarning,
    UsageError,
    Verdict,
    built_in,
    check,
    check_system,
    create_pod,
    delete_pod,
    edited,
    explore,
    plant,
    pods_of,
    replay,
    stop_node,
    system_from,
)

pytestmark = pytest.mark.slow

QUIET = {"crash-container": 0, "stop-control-plane": 0}
CREATE, BIND, CONVERGE = "replicaset-controller.create_pod", "scheduler.bind", "replicas-converge"
LOST_WORKER = [{"events": ["worker-lost"]}, {"faults": {**QUIET, "crash-node": 1}, "properties": [CONVERGE]}]
SCALE = "horizontal-pod-autoscaler.scale"
AUTOSCALER = """
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: web}
spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}, minReplicas: 1, maxReplicas: 2}
"""


def web(**arguments: Any) -> System[Any]:
    """Return a cluster with one pod."""
    return system_from(manifests=deployment(1), **arguments)


def count_all_pods(c: Cluster, r: ReplicaSetId) -> None:
    """A terminating pod counts as a replica."""
    require(not pods_of(c, "Deployment/web"))
    built_in(CREATE).function(c, r)


def count_active_pods(c: Cluster, r: ReplicaSetId) -> None:
    """A terminating pod is replaced."""
    require(r in c.replica_sets)
    require(sum(pod.owner == r and not pod.deleting for pod in c.pods.values()) < c.replica_sets[r].replicas)
    create_pod(c, r)


def bind_again(c: Cluster, p: PodId) -> None:
    """A pod may move until it has a container."""
    require(p in c.pods and p not in c.containers)
    c.pods[p].node = choose(c.nodes, label="node")


def start_with_swapped_ids(_c: Cluster, _p: PodId, _n: NodeId) -> None:
    """The kubelet takes the node first."""


def test_a_state_is_edited_and_given_to_an_action() -> None:
    """The controller acts only on the edited copy, and a state prints in a few lines."""
    c = web().initial_states[0]
    gone = edited(c, delete_pod, PodId("web-a"), force=True)

    (after,) = built_in(CREATE).outcomes(gone, "web-1").values()

    assert built_in(CREATE).outcomes(c, "web-1") == {}
    rows = [line.split() for line in repr(after).splitlines()]
    assert rows[-2:] == [["web-b", "Pending", "no", "-", "-"], ["web-a", "Deleted", "no", WORKER, "running"]]


def test_wrong_calls_name_the_right_ones() -> None:
    """An action points to `outcomes` and a helper to `edited`, which needs exactly one outcome."""
    c: Any = web().initial_states[0]
    action: Any = built_in(BIND)

    with pytest.raises(TypeError, match=r"bind\.outcomes"):
        action(c, "web-a")
    with pytest.raises(SpecError, match=r"edited\(c, stop_node"):
        stop_node(c, WORKER)
    with pytest.raises(UsageError, match="not possible"):
        edited(edited(c, stop_node, "kind-control-plane"), delete_pod, PodId("web-a"))
    with pytest.raises(UsageError, match="3 outcomes"):
        edited(c, lambda draft: stop_node(draft, choose(draft.nodes)))


@pytest.mark.parametrize("search", [check, *only_if_full(explore)])
@pytest.mark.parametrize("scope", LOST_WORKER, ids=["events", "faults"])
def test_a_replaced_action_decides(search: Any, scope: dict[str, Any], tmp_path: Path) -> None:
    """A wrong controller is refuted, named and replayed, and the mended one passes."""
    system, bounds = web(**scope), Bounds(states=300, seconds=20) if search is explore else None
    wrong = plant(system, replace={CREATE: count_all_pods})

    with pytest.raises(PropertyFailed, match=f"REFUTED {CONVERGE}") as failure:
        search(wrong, bounds=bounds, out=tmp_path)
    result = search(plant(system, replace={CREATE: count_active_pods}), bounds=bounds)

    states = eval(re.findall(r"replay\(system.*", str(failure.value))[0], {"replay": replay, "system": wrong})
    assert [pod.deleting for pod in states[-1].pods.values()] == [True]
    for text in (str(failure.value), next(tmp_path.glob("*.svg")).read_text(), " ".join(result.assumptions)):
        assert f"replaced {CREATE}" in text


def test_the_simulator_does_not_schedule_by_itself() -> None:
    """A rollout hangs without the scheduler, and the original system stays as it is."""
    system = web(events=["rollout"])

    with pytest.raises(PropertyFailed, match=f"REFUTED {CONVERGE}"):
        check(plant(system, remove=BIND))
    check(system)


def test_a_removal_turns_the_reductions_off() -> None:
    """Groups and proofs of recovery are not used, although all remaining actions are built in."""
    system = system_from(manifests=[deployment(1), deployment(1).replace("web", "db")], events=["container-crash"])
    argued = {Reduction.COMPOSITION, Reduction.PERSISTENT_SETS}

    assert argued <= {*check(system).reductions}
    assert argued.isdisjoint(check(plant(system, remove="scheduler.preempt")).reductions)


@pytest.mark.parametrize("change", [{"replace": {BIND: bind_again}}, {"remove": BIND}], ids=["replace", "remove"])
def test_a_deployed_cluster_does_not_hide_a_change(change: dict[str, Any]) -> None:
    """A scheduler that has nothing to do gives a warning, whose advice refutes it."""
    scope = {"faults": QUIET, "properties": [CONVERGE]}

    with pytest.warns(SpecWarning) as warned:
        check(plant(web(**scope), **change))
    with pytest.raises(PropertyFailed, match="REFUTED"):
        check(plant(web(**scope, settings={"start": "apply"}), **change))

    assert any('"start": "apply"' in str(each.message) for each in warned)


def test_a_copy_keeps_the_changes() -> None:
    """The command line copies a system, in which exactly the changed actions are the user's own."""
    changed = plant(web(**LOST_WORKER[1]), replace={CREATE: count_all_pods}, runs_when={"kube-proxy": lambda _: True})
    copy = attrs.evolve(changed, name="copy")

    own = {str(each) for one in copy.components for each in one.actions if not is_built_in(each.function)}
    (result,) = check_system(copy).properties

    assert own == {CREATE, "kube-proxy.program_rules"}
    assert result.verdict is Verdict.REFUTED


@pytest.mark.parametrize(
    ("change", "says"),
    [
        ({"remove": "scheduler.schedule"}, "scheduler.bind, scheduler.report_unschedulable"),
        ({"remove": "node-controller.taint"}, "node-lifecycle"),
        ({"remove": "kubelet[worker-1].sync"}, "write kubelet.sync"),
        ({"remove": "fault.crash_node"}, "instead of events"),
        ({"remove": BIND, "replace": {BIND: bind_again}}, "both"),
        ({"replace": {BIND: None}}, "no plain function"),
        ({"replace": {BIND: lambda _c, _p: (yield)}}, "one step"),
        ({"replace": {BIND: start_with_swapped_ids}}, "c: Cluster, p: PodId"),
        ({"replace": {"kubelet.reject_pod": start_with_swapped_ids}}, "n: NodeId, p: PodId"),
    ],
)
def test_a_wrong_change_is_refused(change: dict[str, Any], says: str) -> None:
    """The error says what to write instead."""
    with pytest.raises(UsageError, match=says):
        plant(web(events=["worker-lost"]), **change)


def test_only_an_unchanged_cluster_is_changed() -> None:
    """A second call would lose the first changes of a component."""
    for system in (plant(web(), remove=BIND), philosophers.system()):
        with pytest.raises(UsageError, match="one call"):
            plant(system, remove="scheduler.preempt")


def test_the_manual_has_the_right_parameters() -> None:
    """Each action in its table exists with these parameters."""
    page = (Path(__file__).parents[2] / "docs/guides/model-your-controller.md").read_text()
    listed = dict(re.findall(r"^\| `([\w-]+\.\w+)\(c, (.*?)\)`", page, re.MULTILINE))

    assert BIND in listed
    assert listed == {name: ", ".join(built_in(name).parameters) for name in listed}


def close_all_nodes(c: Cluster, _autoscaler: str) -> None:
    """No new pod gets a node."""
    for node in c.nodes.values():
        node.unschedulable = True


def test_events_keep_a_changed_autoscaler() -> None:
    """A fixed size would bypass it."""
    system = system_from(manifests=[deployment(1), AUTOSCALER], events=["rollout"])

    with pytest.raises(PropertyFailed, match=f"REFUTED {CONVERGE}"):
        check(plant(system, replace={SCALE: close_all_nodes}))


@pytest.mark.parametrize(
    ("change", "idle"),
    [
        ({"replace": {SCALE: close_all_nodes}}, SCALE),
        ({"runs_when": {"kubelet": lambda _: True, "scheduler": lambda _: True}}, "scheduler"),
    ],
)
def test_an_idle_change_gets_one_warning(change: dict[str, Any], idle: str) -> None:
    """An action without any object is idle, and a component that acts is not, although some actions are."""
    with pytest.warns(SpecWarning) as warned:
        check(plant(web(events=["container-crash"]), **change))

    others = (str(each.message) for each in warned if str(each.message) != ONE_EVENT_AT_A_TIME)
    assert [each.split()[0] for each in others] == [idle]
