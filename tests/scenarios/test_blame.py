"""The explanation of a cluster's counterexample names the guilty step, and offers no fix for the user's own."""

from pathlib import Path
from typing import Any

import pytest
from support.kubernetes.builder import as_text, workload

from clusterproof import Claims, Component, System, Timer, claim, eventually_always, require, testing, weak
from clusterproof.checker.check import check_system
from clusterproof.checker.cli import main
from clusterproof.checker.render.drawing.shapes import Label
from clusterproof.checker.render.layouts import trace_layout
from clusterproof.checker.results.trace import Why
from clusterproof.testing import Cluster, NodeId, PodId, pods_of, system_from

pytestmark = pytest.mark.slow

SURVIVE = "running-workloads-survive-control-plane-loss"
CREATE = "replicaset-controller.create_pod"
nervous = Component("nervous", fair=weak)


@nervous.action
def panic(c: Cluster, p: PodId) -> None:
    """A container stops while the control plane is away."""
    require(not c.machines[NodeId("kind-control-plane")].up and p in c.containers)
    del c.containers[p]


def create_late(c: Cluster, r: str) -> None:
    """A terminating pod counts as a replica."""
    require(not pods_of(c, "Deployment/web"))
    create_as_usual(c, r)


def create_as_usual(c: Cluster, r: str) -> None:
    """Nothing differs from the built-in action."""
    testing.built_in(CREATE).function(c, r)


def bind_to_first(c: Cluster, p: PodId) -> None:
    """Every pod goes to one worker, even if that is lost."""
    require(p in c.pods and c.pods[p].node is None)
    c.pods[p].node = NodeId("kind-worker")


@pytest.fixture(autouse=True)
def _manifests(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    (tmp_path / "web.yaml").write_text(as_text(workload("web", replicas=1)), encoding="utf-8")
    monkeypatch.chdir(tmp_path)


def cluster(fault: str, of: Any = "replicas-converge", **more: Any) -> System[Any]:
    """Return one pod with one fault."""
    faults = {"crash-container": 0, "stop-control-plane": 0, fault: 1}
    return system_from(manifests=Path("web.yaml").resolve(), faults=faults, properties=[of], **more)


def explained(system: System[Any]) -> Why:
    """Return the explanation of the first counterexample, whose picture must name the same steps."""
    trace = next(trace for each in check_system(system, audit=False).properties for trace in each.traces)
    drawn = " ".join(each.text for each in trace_layout(trace).shapes if isinstance(each, Label))
    sentences = trace.pod_lanes.blame
    assert len(sentences) == len(trace.why.blame)
    assert all(sentence in drawn for sentence in sentences)
    return trace.why


def test_an_own_step_is_blamed_instead_of_the_outage() -> None:
    """The component and its object are named, without a cause or a fix in Kubernetes."""
    why = explained(cluster("stop-control-plane", SURVIVE, components=[nervous]))
    assert (why.is_own, why.happened, why.change) == (True, (), ())
    assert all(name in why.blame[0] for name in ("nervous.panic", "container of Pod/web-a"))


def test_an_idle_component_leaves_the_fix() -> None:
    """The loss of the only worker needs another one, and not the return of the lost one."""
    why = explained(cluster("crash-node", components=[nervous], settings={"workers": 1}))
    assert (why.is_own, why.change) == (False, ("Add a worker node.",))


@pytest.mark.parametrize(
    ("change", "names"),
    [
        ({"replace": {"scheduler.bind": bind_to_first}}, ["your scheduler.bind", "kind-worker2"]),
        ({"replace": {CREATE: create_late}}, [CREATE, "a new pod"]),
        ({"remove": "node-lifecycle.taint_no_execute"}, ["taint_no_execute", "Node/kind-worker"]),
    ],
)
def test_a_run_that_never_recovers_names_the_planted_mistake(change: dict[str, Any], names: list[str]) -> None:
    """A wrong step and a missing one are both compared with the built-in action."""
    why = explained(testing.plant(cluster("crash-node"), **change))
    assert (why.is_own, why.change) == (True, ())
    assert all(name in why.blame[0] for name in names)


def test_a_faithful_replacement_is_not_blamed() -> None:
    """Its steps are those of the built-in action."""
    why = explained(testing.plant(cluster("crash-node", settings={"workers": 1}), replace={CREATE: create_as_usual}))
    assert (why.is_own, why.blame) == (False, ())


def test_the_page_names_no_pod_that_never_existed() -> None:
    """A search that stops early is incomplete, without a list of the possible pods."""
    options = [f"--property={SURVIVE}", "--bound=states=3", "--cores=1", "--html=page.html"]
    main(["check", "-f", "web.yaml", "--fault=crash-node=1", *options])
    page = Path("page.html").read_text(encoding="utf-8")
    assert "UNDETERMINED" in page
    assert "web-b" not in page


def cordon_all(c: Cluster) -> None:
    """No new pod gets a node."""
    for node in c.nodes.values():
        node.unschedulable = True


def test_only_the_further_changes_of_a_replacement_are_named() -> None:
    """Neither the taint, which the built-in action also sets, nor the tolerations of the pod are to blame."""
    name = "node-lifecycle.taint_no_execute"

    def taint_and_cordon(c: Cluster, n: NodeId) -> None:
        testing.built_in(name).function(c, n)
        cordon_all(c)

    why = explained(testing.plant(cluster("crash-node"), replace={name: taint_and_cordon}))
    assert ".spec.unschedulable" in why.blame[0]
    assert ".spec.taints" not in why.blame[0]
    assert "spec.tolerations" not in " ".join(why.notes)


def test_an_own_goal_names_the_step_that_nothing_undoes() -> None:
    """The mistake is a missing step, so only the one before it can be named."""
    patcher = Component("patcher", fair=weak)
    patcher.action(cordon_all)

    @eventually_always
    def reopened(c: Cluster) -> Claims:
        yield claim(not c.nodes[NodeId("kind-worker")].unschedulable, "the node is open")

    why = explained(cluster("crash-container", reopened, components=[patcher]))
    assert all(name in why.blame[0] for name in ("patcher.cordon_all", "Node/kind-worker"))


def test_a_replacement_that_only_remembers_less_is_named_without_its_memory() -> None:
    """The rate limiter of a zone is no object of the cluster."""
    name = "node-lifecycle.taint_no_execute"

    def taint_without_limit(c: Cluster, n: NodeId) -> None:
        testing.built_in(name).function(c, n)
        for zone in c.zones:
            c.zones[zone] = Timer()

    why = explained(testing.plant(cluster("crash-node", settings={"workers": 1}), replace={name: taint_without_limit}))
    assert why.is_own
    assert (name in why.blame[0], "Zone" in why.blame[0]) == (True, False)
