"""The explanation of a flaw in own code names the step or the line in which it differs from its mended twin."""

import re
from collections.abc import Callable
from typing import Any

import attrs
import pytest
from support.kubernetes.builder import app

from clusterproof import (
    Claims,
    Component,
    System,
    always,
    claim,
    eventually_always,
    label,
    process,
    require,
    state,
    weak,
)
from clusterproof.checker.check import check_system
from clusterproof.checker.render.drawing.shapes import Label
from clusterproof.checker.render.focus import focused
from clusterproof.checker.render.layouts import trace_layout
from clusterproof.checker.render.phrases import reasons
from clusterproof.checker.render.steps.layout import steps_layout
from clusterproof.checker.results.trace import Trace
from clusterproof.checker.results.verdict import Verdict
from clusterproof.models.kubernetes.state import ContainerState
from clusterproof.properties.control_plane_loss import SURVIVE
from clusterproof.properties.restarts_in_outages import RESTARTS_IN_OUTAGES
from clusterproof.testing import Cluster, NodeId, built_in, delete_pod, plant, pods_of, system_from

pytestmark = pytest.mark.slow

ONE, OTHER = NodeId("kind-worker"), NodeId("kind-worker2")
WEB = "Deployment/web"


def cluster(prop: Any, *components: Component, fault: str = "", **more: Any) -> System[Any]:
    """Return one pod behind a Service, with at most one fault."""
    faults = {"crash-container": 0, "stop-control-plane": 0, **({fault: 1} if fault else {})}
    return system_from(manifests=app(replicas=1), faults=faults, properties=[prop], components=components, **more)


def first_trace(system: System[Any]) -> Trace:
    """Return the first counterexample."""
    return next(trace for each in check_system(system, audit=False).properties for trace in each.traces)


def false_requirement(is_mended: bool) -> System[Any]:
    """A scheduler binds only pods that are alone, so it never binds the new pod of a rollout."""

    def bind(c: Cluster, p: str) -> None:
        require(p in c.pods)
        require(is_mended or len(pods_of(c, WEB)) == 1)
        built_in("scheduler.bind").function(c, p)

    return plant(
        cluster("replicas-converge", actions=[{"rollout": "deployment/web"}]), replace={"scheduler.bind": bind}
    )


def wrong_field(is_mended: bool) -> System[Any]:
    """A new ReplicaSet is too large, which the step of its creation does not show."""
    name = "deployment-controller.create_new_replica_set"

    def create(c: Cluster, d: str) -> None:
        old = set(c.replica_sets)
        built_in(name).function(c, d)
        for r in [each for each in c.replica_sets if each not in old]:
            c.replica_sets[r].replicas = 1 if is_mended else 2

    return plant(cluster("rollout-keeps-its-ceiling", actions=[{"rollout": "deployment/web"}]), replace={name: create})


def race(is_mended: bool) -> System[Any]:
    """One component cordons a worker after the other one has looked at it."""

    @process(fair=weak)
    async def slow(c: Cluster) -> None:
        await label("look", urgent=False)
        require(not c.nodes[ONE].unschedulable)
        await label("cordon")
        c.nodes[OTHER].unschedulable = True

    @process(fair=weak)
    async def quick(c: Cluster) -> None:
        await label("cordon", urgent=False)
        require(slow.at(c) == "look" if is_mended else not c.nodes[OTHER].unschedulable)
        c.nodes[ONE].unschedulable = True

    @always
    def one_is_open(c: Cluster) -> Claims:
        yield claim(not all(c.nodes[n].unschedulable for n in (ONE, OTHER)), "a worker is open")

    return cluster(one_is_open, slow, quick)


def undone_cordon(is_mended: bool) -> System[Any]:
    """The flawed step changes a Node, while the claim reads only pods."""

    @process(fair=weak)
    async def emptier(c: Cluster) -> None:
        await label("empty", urgent=False)
        c.nodes[ONE].unschedulable = True
        for p in pods_of(c, WEB):
            delete_pod(c, p)

    @process(fair=weak)
    async def opener(c: Cluster) -> None:
        await label("reopen")
        require(emptier.at(c) == "done")
        c.nodes[OTHER if is_mended else ONE].unschedulable = False

    @always
    def stays_empty(c: Cluster) -> Claims:
        there = [p for p in pods_of(c, WEB) if c.pods[p].node == ONE and not c.pods[p].deleting]
        yield claim(emptier.at(c) != "done" or not there, "the worker stays empty", *there)

    return cluster(stays_empty, emptier, opener)


def stuck_gate(is_mended: bool) -> System[Any]:
    """A process holds back the scheduler after an outage, and waits for what only the scheduler can do."""

    @process(fair=weak)
    async def gate(c: Cluster) -> None:
        await label("notice")
        require(not c.machines[NodeId("kind-control-plane")].up)
        await label("hold")
        require(is_mended or len(pods_of(c, WEB)) == 0)

    def bind(c: Cluster, p: str) -> None:
        require(gate.at(c) != "hold")
        built_in("scheduler.bind").function(c, p)

    more = {"actions": [{"rollout": "deployment/web"}], "settings": {"workers": 1}}
    return plant(
        cluster("replicas-converge", gate, fault="stop-control-plane", **more), replace={"scheduler.bind": bind}
    )


def removed_container(is_mended: bool) -> System[Any]:
    """In an outage, a process removes a container that has exited. Its later wait for the control plane is harmless."""

    @process(fair=weak)
    async def tidier(c: Cluster) -> None:
        await label("tidy")
        require(not c.machines[NodeId("kind-control-plane")].up)
        for p in pods_of(c, WEB):
            if not is_mended and p in c.containers and c.containers[p].state is ContainerState.EXITED:
                del c.containers[p]
        await label("report")
        require(c.machines[NodeId("kind-control-plane")].up)

    system = system_from(manifests=app(replicas=1), properties=[SURVIVE], components=[tidier])
    return attrs.evolve(system, properties=[RESTARTS_IN_OUTAGES])


@state
class Door:
    """A key that its holder may take along."""

    holder: str | None = None
    has_left: bool = False
    has_entered: bool = False


def lost_key(is_mended: bool) -> System[Door]:
    """A specification in which one process waits for another one that no longer runs."""

    @process(fair=weak, runs_when=lambda s: not s.has_left)
    async def guest(s: Door) -> None:
        await label("take")
        s.holder = "guest"
        await label("give")
        s.holder = None

    @process(fair=weak)
    async def owner(s: Door) -> None:
        await label("enter")
        require(s.holder is None or (is_mended and s.has_left))
        s.has_entered = True

    world = Component("world")

    @world.fault
    def leave(s: Door) -> None:
        s.has_left = True

    @eventually_always
    def enters(s: Door) -> Claims:
        yield claim(s.has_entered, "the owner has entered")

    return System(Door(), components=[guest, owner, world], properties=[enters], budgets={leave: 1})


@pytest.mark.parametrize(
    ("twins", "file"),
    [
        (false_requirement, "cause-false-requirement.txt"),
        (wrong_field, "cause-wrong-field.txt"),
        (race, "cause-race.txt"),
        (undone_cordon, "cause-undone-cordon.txt"),
        (stuck_gate, "cause-stuck-gate.txt"),
        (removed_container, "cause-removed-container.txt"),
        (lost_key, "cause-lost-key.txt"),
    ],
)
def test_a_flaw_is_named(twins: Callable[[bool], System[Any]], file: str, snapshot: Callable[[str, str], None]) -> None:
    """The flawed twin is explained, also in its picture, and the mended one is proved."""
    trace = first_trace(twins(False))
    lines = dict(reasons(trace, brief=True))["happened"]
    drawn = " ".join(each.text for each in trace_layout(trace).shapes if isinstance(each, Label))

    snapshot(file, re.sub(r"\w+\.py:\d+", "LINE", "\n".join(lines)) + "\n")
    assert all(place in drawn for place in re.findall(r"\w+\.py:\d+", " ".join(lines)))
    verdicts = {each.verdict for each in check_system(twins(True), audit=False).properties}
    assert verdicts - {None} == {Verdict.PROVED}  # a claim has no verdict for a pod that never exists


def test_the_picture_of_a_stuck_process_has_the_repair() -> None:
    """Otherwise the control plane would seem to be down for good."""
    trace, drawn = focused(first_trace(stuck_gate(is_mended=False)))

    assert len(drawn) < len(trace.steps)
    assert "start_control_plane" in {trace.steps[number - 1].action for number in drawn}


def test_a_bystander_is_named_and_changes_no_code() -> None:
    """The only pod crashes after an unrelated step, which is no reason to withhold the cause and its fix."""
    tidier = Component("tidier", fair=weak)

    @tidier.action
    def cordon(c: Cluster) -> None:
        c.nodes[NodeId("kind-control-plane")].unschedulable = True

    alone = first_trace(cluster("service-available", fault="crash-container")).why
    beside = first_trace(cluster("service-available", tidier, fault="crash-container")).why

    assert "tidier.cordon" in " ".join(beside.blame)
    assert (beside.is_own, beside.codes, beside.change) == (False, ("single-replica",), alone.change)


@pytest.mark.parametrize(
    ("removed", "is_named"), [("scheduler.bind", True), ("replicaset-controller.delete_pod", False)]
)
def test_the_strategy_keeps_an_old_pod_only_while_no_new_one_is_ready(removed: str, is_named: bool) -> None:
    """Beside a ready new pod, only the missing action keeps the old one."""
    trace = first_trace(plant(cluster("replicas-converge", actions=[{"rollout": "deployment/web"}]), remove=removed))

    assert any("maxUnavailable" in each.cause for each in trace.dead_end.moments[-1].pods) == is_named


def test_a_picture_does_not_end_before_its_trace() -> None:
    """If the last step is not drawn, the picture says after which step nothing happens."""
    trace = first_trace(stuck_gate(is_mended=False))
    last = len(trace.steps)

    for drawn, is_named in ((range(1, last), True), (range(1, last + 1), False)):
        text = " ".join(each.text for each in steps_layout(trace, drawn).shapes if isinstance(each, Label))
        assert (f"After step {last}," in text, "From here on" in text) == (is_named, not is_named)


def test_an_outage_is_no_cause_beside_a_missing_restart() -> None:
    """The built-in kubelet would restart the container without the API server."""

    def restart_container(c: Cluster, n: NodeId, p: str) -> None:
        require(c.machines[NodeId("kind-control-plane")].up)
        built_in("kubelet.restart_container").function(c, n, p)

    system = system_from(manifests=app(replicas=1), properties=[SURVIVE])
    picture = first_trace(plant(system, replace={"kubelet.restart_container": restart_container})).dead_end

    assert "kubelet.restart_container" in " ".join(picture.blame)
    assert picture.moments[-1].cause == ""
