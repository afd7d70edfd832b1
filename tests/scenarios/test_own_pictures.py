"""A cluster with own actions or properties is drawn with the lanes of its pods, once for each flaw."""

from pathlib import Path
from typing import Any
from xml.etree.ElementTree import fromstring

import pytest
from support.kubernetes.builder import as_text, service, workload

from clusterproof import (
    Claims,
    Component,
    System,
    Timer,
    always,
    choose,
    claim,
    label,
    narrate,
    process,
    require,
    testing,
    weak,
)
from clusterproof.checker.k8s.recovery import proving
from clusterproof.checker.render.drawing.svg import svg_text
from clusterproof.checker.render.itf import from_json, read_trace, to_json
from clusterproof.checker.render.layouts import trace_layout
from clusterproof.checker.results.outage import PodStatus
from clusterproof.checker.results.trace import Trace
from clusterproof.testing import Cluster, NodeId, PodId, PropertyFailed, check, delete_pod, explore, plant

pytestmark = pytest.mark.slow

SURVIVE = "running-workloads-survive-control-plane-loss"
CONVERGE = "replicas-converge"
HOSTILE = '<script>"{0}"&\x1b'


@pytest.fixture(autouse=True)
def _manifests(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    (tmp_path / "web.yaml").write_text(as_text(workload("web", replicas=2)), encoding="utf-8")
    monkeypatch.chdir(tmp_path)


def cluster(prop: Any, *functions: Any, faults: Any = (), **more: Any) -> System[Any]:
    """Return the manifests, with a component for each function."""
    for function in functions:
        component = Component(function.__name__, fair=weak)
        component.action(function)
        more.setdefault("components", []).append(component)
    faults = {"crash-container": 0, "stop-control-plane": 0, **dict(faults)}
    return testing.system_from(manifests=Path("web.yaml").resolve(), faults=faults, properties=[prop], **more)


def written(system: System[Any], search: Any = check, **options: Any) -> list[Trace]:
    """Return the traces that a failing test writes."""
    with pytest.raises(PropertyFailed, match="REFUTED"):
        search(system, out=Path("found").resolve(), **options)
    return [*map(read_trace, sorted(Path("found").glob("*.json")))]


def is_table(trace: Trace) -> bool:
    """Return whether the picture has a row for each step."""
    return bool(trace_layout(trace).rows)


def panic(c: Cluster, p: PodId) -> None:
    """A container stops while the control plane is away."""
    require(not c.machines[NodeId("kind-control-plane")].up and p in c.containers)
    del c.containers[p]


def evict(c: Cluster, p: PodId) -> None:
    """One of two ready pods is deleted."""
    require(p in c.pods and len(c.pods) == 2 and all(pod.ready and not pod.deleting for pod in c.pods.values()))
    delete_pod(c, p)


@always
def at_most_two(c: Cluster) -> Claims:
    """No third container exists."""
    yield claim(len(c.containers) <= 2, "at most two containers exist")


def test_one_flaw_of_two_replicas_has_one_trace() -> None:
    """The component has a lane, and its step stops one pod."""
    check(cluster(SURVIVE, faults={"stop-control-plane": 1}))
    (trace,) = written(cluster(SURVIVE, panic, faults={"stop-control-plane": 1}))
    last = trace.breach.moments[-1]
    assert not is_table(trace)
    assert trace.breach.lanes[last.event] == "your panic"
    assert [each.status for each in last.pods if each.is_hit] == [PodStatus.STOPPED]


@pytest.mark.parametrize("is_simulated", [True, False])
def test_two_guilty_actions_are_two_flaws(is_simulated: bool, monkeypatch: pytest.MonkeyPatch) -> None:
    """They stay apart although they hit replicas of one workload.

    A simulated run is not shortened, so the trace of the later action also has the step of the earlier one.
    """
    if not is_simulated:
        monkeypatch.setattr(proving, "played_alone", lambda *_: ())

    def first(c: Cluster) -> None:
        panic(c, PodId("web-a"))

    def second(c: Cluster) -> None:
        panic(c, PodId("web-b"))

    traces = written(cluster(SURVIVE, first, second, faults={"stop-control-plane": 1}))
    assert [each.breach.components[-1] for each in traces] == ["your first", "your second"]
    assert is_simulated or [len(each.breach.components) for each in traces] == [1, 1]


def test_two_workloads_are_two_flaws() -> None:
    """Each workload keeps its trace."""
    Path("web.yaml").write_text(as_text(workload("web", replicas=1), workload("db", replicas=1)), encoding="utf-8")
    traces = written(cluster(SURVIVE, panic, faults={"stop-control-plane": 1}))
    assert [each.why.workloads for each in traces] == ["Deployment/db", "Deployment/web"]


def test_a_loop_blames_the_pod_of_its_lane() -> None:
    """The blame names the lane that the step hits, and a trace without the component's lane keeps its table."""
    (trace,) = written(cluster(CONVERGE, evict, settings={"workers": 1}), explore, seed=1)
    lanes = trace.dead_end
    guilty = [each for each in lanes.moments if each.event is not None][-1]
    (hit,) = (name for name, cell in zip(lanes.pods, guilty.pods, strict=True) if cell.is_hit)
    assert guilty.is_in_loop
    assert lanes.blame[0].endswith(f" {hit}.")
    assert "kind-worker" in lanes.moments[-1].why
    assert not is_table(trace)

    earlier = to_json(trace)
    stored = earlier["#meta"]["dead_end"]
    del stored["components"], stored["blame"]
    stored["moments"] = [each | {"event": None} for each in stored["moments"]]
    assert is_table(from_json(earlier))


def test_an_own_invariant_shows_the_third_pod() -> None:
    """The built-in component that breaks the claim has a lane."""
    check(cluster(at_most_two, faults={"crash-container": 1}))
    (trace,) = written(cluster(at_most_two, actions=[{"rollout": "deployment/web"}]))
    assert (trace.breach.lanes, len(trace.breach.pods)) == (("rollout", "kubelet"), 3)
    assert [each.is_down for each in trace.breach.moments[-2:]] == [False, True]


def test_a_removed_pod_that_runs_keeps_its_lane() -> None:
    """The picture has all three containers, and the user's words as plain text."""

    def reap(c: Cluster, p: PodId) -> None:
        require(p in c.pods and c.nodes[require(c.pods[p].node)].unreachable_no_execute)
        narrate(HOSTILE)
        delete_pod(c, p, force=True)

    (trace,) = written(cluster(at_most_two, reap, faults={"partition-node": 1}), explore, seed=1)
    assert PodStatus.LEFT_RUNNING in [each.status for each in trace.breach.moments[-1].pods]
    assert "<script>" in "".join(fromstring(svg_text(trace_layout(trace))).itertext())


def test_an_outage_needs_no_event() -> None:
    """A component that deletes all pods has the only lane above them."""

    def kill(c: Cluster, p: PodId) -> None:
        require(p in c.pods and c.pods[p].ready and not c.pods[p].deleting)
        delete_pod(c, p)

    Path("web.yaml").write_text(as_text(workload("web", replicas=1), service("web")), encoding="utf-8")
    (trace,) = written(cluster("service-available", kill), explore, seed=1)
    assert trace.outage.lanes == ("your kill",)
    assert not is_table(trace)


@pytest.mark.filterwarnings("ignore:.*--timing ticks")
def test_a_process_in_place_of_an_action_is_blamed_at_its_label() -> None:
    """The mended process lacks the built-in action, too."""

    def system(*, needs_cordon: bool) -> System[Any]:
        @process(fair=weak)
        async def evictor(c: Cluster) -> None:
            await label("watch")
            lost: NodeId = choose(n for n in c.nodes if c.nodes[n].unreachable_no_execute)
            patience: Timer = Timer(5)
            await label("wait")
            require(patience.due())
            while True:
                await label("confirm")
                require(c.nodes[lost].unschedulable or not needs_cordon)
                delete_pod(c, choose(p for p, pod in c.pods.items() if pod.node == lost and not pod.deleting))

        return plant(cluster(CONVERGE, components=[evictor], faults={"crash-node": 1}), remove="taint-eviction.delete")

    Path("web.yaml").write_text(as_text(workload("web", replicas=1)), encoding="utf-8")
    check(system(needs_cordon=False))
    (trace,) = written(system(needs_cordon=True))
    assert all(name in trace.why.blame[0] for name in ("evictor", "confirm"))
    assert is_table(trace)


def test_lost_control_plane_nodes_are_told_apart() -> None:
    """Each has its name, and the second one takes the quorum."""
    nodes = [{"role": role} for role in ["control-plane"] * 3 + ["worker"] * 2]
    config = Path("kind.yaml").resolve()
    config.write_text(as_text({"kind": "Cluster", "apiVersion": "kind.x-k8s.io/v1alpha4", "nodes": nodes}))
    faults = {"crash-node": 1, "stop-control-plane": {"budget": 2, "heals": False}}
    (trace,) = written(cluster(CONVERGE, cluster=config, faults=faults), explore, seed=1)
    first, second = (each for each in trace.dead_end.moments if each.text.startswith("kind-control-plane"))
    assert first.text != second.text
    assert ["no quorum" in each.why for each in (first, second)] == [False, True]
