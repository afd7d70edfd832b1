"""The blame and the captions of a cluster's counterexample say only what is true of its cause."""

from typing import Any

import pytest
from support.kubernetes.builder import app

from clusterproof import Claims, Component, always, claim, eventually_always, label, process, require, weak
from clusterproof.checker.check import check_system
from clusterproof.checker.render.phrases import mark
from clusterproof.checker.results.outage import PodCell, PodStatus
from clusterproof.checker.results.trace import Trace
from clusterproof.checker.search.outages.blame import REPAIRS
from clusterproof.checker.search.outages.bookkeeping import MEMORIES
from clusterproof.checker.search.outages.captions import of_dead_end
from clusterproof.checker.search.outages.snapshots import Snapshot, Watched
from clusterproof.models.kubernetes.components import faults
from clusterproof.models.kubernetes.custom import process as controller_process
from clusterproof.testing import Cluster, NodeId, PodId, delete_pod, pods_of, system_from

ONE, OTHER = NodeId("kind-worker"), NodeId("kind-worker2")
LOST = PodCell(status=PodStatus.NODE_DOWN, node=ONE)
READY = PodCell(status=PodStatus.READY, node=OTHER)


def counterexample(prop: Any, *components: Component, fault: str = "") -> Trace:
    """Return the first trace for one pod."""
    budgets = {"crash-container": 0, "stop-control-plane": 0, **({fault: 1} if fault else {})}
    system = system_from(
        manifests=app(replicas=1),
        faults=budgets,
        properties=[prop],
        components=components,
        settings={"workers": 1},
    )
    return next(trace for each in check_system(system, audit=False).properties for trace in each.traces)


@always
def no_pod_is_deleted(c: Cluster) -> Claims:
    """Every pod stays."""
    yield claim(not any(pod.deleting for pod in c.pods.values()), "no pod is deleted")


def test_a_variable_of_a_process_is_not_blamed() -> None:
    """The step also forgets its victim, and moves its label."""

    @process(fair=weak, ids=[ONE])
    async def agent(c: Cluster, _me: NodeId) -> None:
        await label("pick")
        victim: PodId = pods_of(c, "Deployment/web")[0]
        await label("kill")
        delete_pod(c, victim)

    (sentence,) = counterexample(no_pod_is_deleted, agent).why.blame
    assert "Pod/web-a" in sentence
    assert ("victim" in sentence, sentence.count("agent")) == (False, 1)


def test_a_step_that_only_moves_its_label_is_named_without_it() -> None:
    """There is nothing else to tell."""

    @process(fair=weak)
    async def agent(_c: Cluster) -> None:
        await label("first")
        await label("second")

    @always
    def stays(c: Cluster) -> Claims:
        yield claim(agent.at(c) == "first", "it stays")

    why = counterexample(stays, agent).why
    assert why.is_own
    assert (".at" in why.blame[0], why.blame[0].count("agent")) == (False, 1)


def test_an_intended_step_is_not_blamed_for_a_later_mistake() -> None:
    """The night should lower the size, and the morning should restore it."""

    @process(fair=weak)
    async def scaler(c: Cluster) -> None:
        await label("night")
        c.deployments["web"].replicas = 0
        await label("morning")

    @eventually_always
    def restored(c: Cluster) -> Claims:
        yield claim(c.deployments["web"].replicas == 1, "web has its size")

    assert counterexample(restored, scaler).why.blame == ()


@pytest.mark.parametrize("is_cause", [True, False])
def test_a_lasting_cordon_is_blamed_only_if_the_pod_would_fit_without_it(is_cause: bool) -> None:
    """The cordon of the control-plane node is as final, but its taint keeps the pod away anyway."""
    nodes = [ONE, NodeId("kind-control-plane")]
    patcher = Component("patcher", fair=weak)

    @patcher.action
    def close(c: Cluster) -> None:
        require(not c.nodes[nodes[not is_cause]].unschedulable)
        c.nodes[nodes[not is_cause]].unschedulable = True

    blame = counterexample("replicas-converge", patcher, fault="lose-all-pods" if is_cause else "crash-node").why.blame
    assert ["patcher.close" in each for each in blame] == [True] * is_cause


def test_a_repair_is_not_blamed() -> None:
    """The outage lasts until the node is back, so its return is the last step."""
    trace = counterexample("service-available", fault="reboot-node")

    assert (trace.steps[-1].action, trace.why.blame, trace.why.culprits) == ("start_node", (), ())
    assert "breaks" not in mark(trace)


def test_the_tables_fit_the_model() -> None:
    """Each action beside the faults is a repair, and each memory is a field."""
    components = [each for each in vars(faults).values() if isinstance(each, Component)]
    actions = [action for each in (*components, controller_process.repair) for action in each.actions]

    assert {str(each) for each in actions if not each.fault} == REPAIRS
    assert Cluster.__annotations__.keys() >= {*MEMORIES}


def why_it_lasts(*pods: dict[str, PodCell], needed: int = 1) -> str:
    """Return the reason in the last caption, for the pods of some instants after the loss of a node."""
    cluster = system_from(manifests=app(replicas=1), properties=["replicas-converge"]).initial_states[0]
    snapshots = [Snapshot(step=None, seconds=0, state=cluster, names={}, pods=each, is_down=True) for each in pods]
    return of_dead_end(snapshots, Watched(name="web", pods=(), is_down=bool, needed=needed)).why


@pytest.mark.parametrize(
    ("first", "last", "needed", "is_named"),
    [
        ({"a": LOST}, {"a": LOST}, 1, True),
        ({"a": LOST, "b": READY}, {"a": LOST, "b": READY}, 2, True),
        ({"a": LOST, "b": READY}, {"a": LOST, "b": READY}, 1, False),
        ({"a": LOST}, {"a": LOST, "c": READY}, 1, False),
        ({"a": LOST, "b": LOST}, {"a": LOST, "b": LOST, "c": READY}, 2, False),
        ({"a": LOST, "b": LOST}, {"a": LOST, "b": READY}, 2, False),
    ],
)
def test_no_pod_lacks_a_replacement_beside_one(first: Any, last: Any, needed: int, is_named: bool) -> None:
    """A lost pod is the reason only if too few are ready, and no pod has come since, even under an old name."""
    assert bool(why_it_lasts(first, last, needed=needed)) == is_named
