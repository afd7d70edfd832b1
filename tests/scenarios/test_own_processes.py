"""A test's own processes in a cluster."""

import itertools
import re
import shutil
from functools import partial
from pathlib import Path
from typing import Any, NewType

import attrs
import pytest
from support.harness.effort import all_if_full, only_if_full
from support.kubernetes.builder import app, workload

from clusterproof import (
    Bounds,
    Component,
    HeldSerial,
    Map,
    SpecError,
    always,
    choose,
    claim,
    label,
    process,
    require,
    state,
    step,
    weak,
)
from clusterproof.checker.cli import main
from clusterproof.checker.k8s.recovery import proving
from clusterproof.checker.render.drawing.shapes import Label
from clusterproof.checker.render.itf import read_trace
from clusterproof.checker.render.layouts import trace_layout
from clusterproof.checker.search.engines.learned import engine
from clusterproof.checker.search.symmetry.exchanged import with_exchanged_states
from clusterproof.testing import (
    Cluster,
    NodeId,
    PodId,
    PropertyFailed,
    UsageError,
    assert_fixed,
    check,
    delete_pod,
    explore,
    pods_of,
    replay,
    stop_node,
    system_from,
)

pytestmark = [pytest.mark.slow, pytest.mark.filterwarnings("ignore:.*a slow step of yours")]

WORKERS = ONE, OTHER = NodeId("kind-worker"), NodeId("kind-worker2")
QUIET = {"crash-container": 0, "stop-control-plane": 0}


def cluster(prop: Any, *components: Component, manifests: Any = None, is_evolved: bool = False, **options: Any) -> Any:
    """Return a cluster without the default faults, by default with one pod."""
    options = {"manifests": manifests or app(replicas=1), "properties": [prop], "faults": QUIET, **options}
    if not is_evolved:
        return system_from(components=components, **options)
    made = system_from(**options)
    return attrs.evolve(made, components=[*made.components, *components])


def verdict(system: Any, **options: Any) -> str:
    """Return PROVED or REFUTED, and fail for any other answer."""
    try:
        check(system, **options)
    except PropertyFailed as failure:
        if "REFUTED" not in str(failure):
            raise
        return "REFUTED"
    return "PROVED"


def pods_on(c: Cluster, node: NodeId) -> tuple[PodId, ...]:
    """Return the pods of web on a node."""
    return tuple(p for p in pods_of(c, "Deployment/web") if c.pods[p].node == node)


@step
def stops_empty(before: Cluster, after: Cluster):
    """No pod is on a worker when it stops."""
    stopped = (n for n in WORKERS if before.machines[n].up and not after.machines[n].up)
    yield claim(not any(pods_on(before, n) for n in stopped), "a node is empty when it stops")


def cordon(c: Cluster, n: NodeId, _pods: tuple[PodId, ...]) -> tuple[PodId, ...]:
    """Cordon a node."""
    c.nodes[n].unschedulable = True
    return _pods


def uncordon(c: Cluster, n: NodeId, _pods: tuple[PodId, ...]) -> tuple[PodId, ...]:
    """Uncordon a node once it runs."""
    require(c.machines[n].up)
    c.nodes[n].unschedulable = False
    return _pods


def look(c: Cluster, n: NodeId, _pods: tuple[PodId, ...]) -> tuple[PodId, ...]:
    """Remember the pods of a node."""
    return pods_on(c, n)


def delete(c: Cluster, _n: NodeId, pods: tuple[PodId, ...]) -> tuple[PodId, ...]:
    """Delete the remembered pods."""
    for p in pods:
        delete_pod(c, p)
    return pods


def stop(c: Cluster, n: NodeId, pods: tuple[PodId, ...]) -> tuple[PodId, ...]:
    """Stop a node for good once the remembered pods are gone."""
    require(not any(p in c.pods for p in pods))
    stop_node(c, n)
    return ()


def reboot(c: Cluster, n: NodeId, _pods: tuple[PodId, ...]) -> tuple[PodId, ...]:
    """Reboot a node."""
    stop_node(c, n, returns=True)
    return ()


def as_process(script: tuple[Any, ...], ids: tuple[NodeId, ...]) -> Any:
    """Return a process that takes four steps on each node. The last one may take a minute."""
    first, second, third, fourth = script

    @process(ids=ids, fair=weak)
    async def agent(c: Cluster, me: NodeId) -> None:
        await label("first")
        pods: tuple[PodId, ...] = first(c, me, ())
        await label("second")
        pods = second(c, me, pods)
        await label("third")
        pods = third(c, me, pods)
        await label("fourth", within_seconds=60)
        fourth(c, me, pods)

    return agent


def by_hand(system: Any, script: tuple[Any, ...], ids: tuple[NodeId, ...]) -> Any:
    """Return the system with a plain component and fields of the state instead of its process."""
    hints = {"done": Map[NodeId, int], "kept": Map[NodeId, tuple[PodId, ...]]}
    first = {"done": Map(dict.fromkeys(WORKERS, 0)), "kept": Map(dict.fromkeys(WORKERS, ()))}
    cls = state(type("Cluster", (Cluster,), {"__annotations__": hints, "__module__": Cluster.__module__, **first}))
    agent = Component("agent", fair=weak)

    def go_on(c: Any, n: NodeId, *, is_last: bool) -> None:
        require(n in ids and c.done[n] in ((3,) if is_last else (0, 1, 2)))
        kept = script[c.done[n]](c, n, c.kept[n])
        c.kept[n] = () if is_last else kept
        c.done[n] += 1

    @agent.action
    def early(c: Cluster, n: NodeId) -> None:
        go_on(c, n, is_last=False)

    @agent.action(within_seconds=60)
    def last(c: Cluster, n: NodeId) -> None:
        go_on(c, n, is_last=True)

    return attrs.evolve(
        system,
        initial=[cls(**{each.name: getattr(c, each.name) for each in attrs.fields(Cluster)}) for c in system.initial],
        components=[*(each for each in system.components if each.name != "agent"), agent],
        budgets={action: budget for action, budget in system.budgets.items() if action.component.name != "agent"},
    )


RACE, NO_RACE = (look, cordon, delete, stop), (cordon, look, delete, stop)
PAIRS = {
    "reads before it cordons": (stops_empty, WORKERS, RACE, NO_RACE),
    "names the second worker": (stops_empty, (OTHER,), (cordon, delete, look, reboot), NO_RACE),
    "stays cordoned": ("replicas-converge", (ONE,), (cordon, look, delete, look), (cordon, look, delete, uncordon)),
    "leaves no worker": ("replicas-converge", (ONE,), (look, delete, look, stop), (look, look, look, reboot)),
}


@pytest.mark.parametrize("name", all_if_full(PAIRS, always=["stays cordoned"]))
def test_all_ways_agree(name):
    """A flaw is refuted and its fix proved: with and without reductions, in a copy, and as a plain component."""
    prop, ids, flawed, mended = PAIRS[name]
    for script, expected in ((flawed, "REFUTED"), (mended, "PROVED")):
        system = partial(cluster, prop, as_process(script, ids), settings={"workers": 1 if ids == (ONE,) else 2})
        found = {
            "process": verdict(system()),
            "unreduced": verdict(system(), reductions=False),
            "evolved": verdict(system(is_evolved=True)),
            "by hand": verdict(by_hand(system(), script, ids)),
        }
        assert found == dict.fromkeys(found, expected)


@pytest.mark.parametrize("is_evolved", [False, True])
def test_every_placement_begins_at_the_first_label(is_evolved):
    """The deployment runs no step of a process, and equal workers are exchanged without the node that it names."""

    @process(fair=weak)
    async def agent(c: Cluster) -> None:
        node: NodeId = ONE
        await label("cordon")
        c.nodes[node].unschedulable = True

    system = with_exchanged_states(cluster(stops_empty, agent, is_evolved=is_evolved, settings={"workers": 4}))
    states = system.initial_states

    assert len({pod.node for c in states for pod in c.pods.values()}) == 4
    assert {(c.agent.at, c.agent.node, c.nodes[ONE].unschedulable) for c in states} == {("cordon", ONE, False)}


def test_a_remembered_pod_keeps_its_name():
    """No new pod takes a name that a variable holds, and a variable whose type cannot hold it is refused."""

    @process(fair=weak)
    async def typed(c: Cluster) -> None:
        await label("delete")
        victims: tuple[PodId, ...] = pods_of(c, "Deployment/web")
        delete_pod(c, victims[0], force=True)
        await label("look", urgent=False)
        assert victims[0] not in c.pods

    @process(fair=weak)
    async def agent(c: Cluster) -> None:
        await label("delete")
        victim: str = pods_of(c, "Deployment/web")[0]
        await label("look")
        assert victim

    assert verdict(cluster("replicas-converge", typed)) == "PROVED"
    with pytest.raises(SpecError, match=r"(?s)delete keeps the pod web-a in victim.*write PodId"):
        check(cluster("replicas-converge", agent))


@attrs.frozen
class Note:
    """A class whose fields the state does not know."""

    pod: PodId


@pytest.mark.parametrize(
    ("hint", "kept"),
    [(NewType("Name", str), str), (NewType("Victim", PodId), str), (tuple, lambda p: (p,)), (Note, Note)],
)
def test_no_other_type_keeps_a_pod(hint, kept):
    """A new pod would take the name, so that the deleted pod seemed to come back."""

    @process(fair=weak)
    async def agent(c: Cluster) -> None:
        await label("delete")
        victim: hint = kept(pods_of(c, "Deployment/web")[0])
        await label("look")
        assert victim, hint  # a postponed annotation alone would not keep `hint` in the closure

    with pytest.raises(SpecError, match="delete keeps the pod web-a in victim"):
        check(cluster("replicas-converge", agent))


def test_explore_replay_and_pin(tmp_path):
    """The steps of a random counterexample replay, fail as a pinned test, and pass with the fix."""
    flawed, mended = (cluster(stops_empty, as_process(script, WORKERS)) for script in (RACE, NO_RACE))
    with pytest.raises(PropertyFailed, match="REFUTED") as failure:
        explore(flawed, seed=0, bounds=Bounds(states=20_000), out=tmp_path)
    explore(mended, seed=0, bounds=Bounds(states=2_000))

    (call,) = re.findall(r"replay\(system, .*", str(failure.value))
    states = eval(call, {"replay": replay, "system": flawed})
    steps = eval(call, {"replay": lambda _, steps, **__: steps, "system": None})
    assert not all(states[-1].machines[n].up for n in WORKERS)
    with pytest.raises(PropertyFailed, match="REFUTED"):
        assert_fixed(flawed, steps, property_name=stops_empty.name)
    assert_fixed(mended, steps, property_name=stops_empty.name)


@pytest.mark.parametrize(("search", "ids"), [(check, ("worker-2",)), (explore, ("worker-1", "worker-2"))])
def test_events_take_processes(search, ids):
    """A process that leaves a worker cordoned blocks the recovery of a pod when the other worker is lost."""

    def system(last: Any) -> Any:
        agent = as_process((cordon, look, delete, last), ids)
        return system_from(manifests=workload(), events="worker-lost", settings={"workers": 2}, components=[agent])

    options = {"seed": 0, "bounds": Bounds(seconds=20, states=2_000)} if search is explore else {}
    with pytest.raises(PropertyFailed, match=r"(?s)REFUTED.*agent\[worker-.\]\.first"):
        search(system(look), **options)
    search(system(uncordon), **options)


def killer() -> Any:
    """Return a process that deletes one ready pod after the other."""

    @process(fair=weak)
    async def agent(c: Cluster) -> None:
        while True:
            await label("pick")
            victim: PodId = choose(p for p in pods_of(c, "Deployment/web") if c.pods[p].ready)
            await label("kill")
            delete_pod(c, victim)

    return agent


def test_a_near_loop_needs_no_large_search(monkeypatch):
    """Merged states cannot confirm a loop that renames pods, and the first states without merging do."""
    sizes, search = [], engine.explore

    def counted(compiled: Any, properties: Any, options: Any, classes: Any = None) -> Any:
        explored = search(compiled, properties, options, classes)
        sizes.append((bool(classes), explored.run.states))
        return explored

    monkeypatch.setattr(engine, "explore", counted)
    monkeypatch.setattr(proving, "played_alone", lambda *_: ())  # a simulated counterexample would spare the search
    system = cluster("replicas-converge", killer(), faults={**QUIET, "crash-container": 1})
    assert verdict(system, engine="learned") == "REFUTED"
    (is_merged, states), last = sizes
    assert is_merged
    assert last == (False, states)


@pytest.mark.parametrize("names", [["web"], ["web", "db"]])
def test_only_several_workloads_are_called_joined(names):
    """A search that is too large blames the process for joining workloads only if there are two."""
    agent = as_process((look, look, look, look), ("worker-1",))
    system = system_from(manifests=[*map(workload, names)], events="container-crash", components=[agent])
    with pytest.raises(PropertyFailed, match="UNDETERMINED") as failure:
        check(system, bounds=Bounds(states=20))
    assert ("Several workloads are searched together" in str(failure.value)) == (len(names) > 1)


def test_a_process_joins_independent_workloads():
    """It remembers that db was down and then deletes web, which neither group would show."""

    @process(fair=weak)
    async def agent(c: Cluster) -> None:
        await label("watch")
        require(not all(c.pods[p].ready for p in pods_of(c, "Deployment/db")))
        await label("restart", within_seconds=30)
        delete_pod(c, pods_of(c, "Deployment/web")[0])

    def system(**options: Any) -> Any:
        manifests, faults = [app(replicas=1), workload("db"), workload("other")], {**QUIET, "crash-container": 1}
        return cluster(stays, agent, manifests=manifests, faults=faults, **options)

    @always
    def stays(c: Cluster):
        yield claim(not any(c.pods[p].deleting for p in pods_of(c, "Deployment/web")), "web stays")

    assert verdict(system(group=["Deployment/web", "Deployment/db"])) == "REFUTED"
    with pytest.raises(PropertyFailed, match=r"(?s)REFUTED.*because the component agent can see all"):
        explore(system(), seed=0, bounds=Bounds(states=20_000))


def test_a_fault_restarts_a_process():
    """A controller that takes a cordoned node for drained is right until it crashes in between."""

    @process(fair=weak)
    async def agent(c: Cluster) -> None:
        await label("cordon")
        if not c.nodes[ONE].unschedulable:
            c.nodes[ONE].unschedulable = True
            await label("drain")
            delete(c, ONE, pods_on(c, ONE))
            await label("wait")
            require(not pods_on(c, ONE))
        await label("stop", within_seconds=10)
        stop_node(c, ONE)

    assert verdict(cluster(stops_empty, agent)) == "PROVED"

    @agent.fault
    def crash(c: Cluster) -> None:
        agent.restart(c)

    assert verdict(cluster(stops_empty, agent)) == "REFUTED"


@pytest.mark.parametrize("search", [check, explore])
def test_mistakes_beside_events_pass_nothing(search):
    """An unknown node is named, as an id and in a step, although the simulator meets it first."""

    @process(fair=weak)
    async def agent(c: Cluster) -> None:
        await label("cordon")
        c.nodes[ONE].unschedulable = True

    def system(own: Component) -> Any:
        return system_from(manifests=workload(), events="worker-lost", components=[own])

    with pytest.raises(UsageError, match="agent has the id kind-worker, but the nodes are worker-1"):
        search(system(as_process(RACE, WORKERS)))
    with pytest.raises((PropertyFailed, SpecError), match=r"(?s)cordon.*kind-worker"):
        search(system(agent))


@pytest.mark.parametrize("is_evolved", [False, True])
def test_mistakes_pass_nothing(is_evolved):
    """Assigning to a machine, chance, a timer, a read of a variable and a wrong label end without a plain proof."""
    tosses = itertools.cycle([True, False])

    @process(fair=weak)
    async def power(c: Cluster) -> None:
        await label("off")
        c.machines[ONE].up = False

    @process(fair=weak)
    async def chance(c: Cluster) -> None:
        await label("toss")
        c.nodes[ONE].unschedulable = next(tosses)

    @process(fair=weak)
    async def watcher(_c: Cluster) -> None:
        await label("start")
        version: HeldSerial = None
        await label("compare")
        require(version is None)

    agent = as_process(NO_RACE, (ONE,))

    @always
    def peeks(c: Cluster):
        yield claim(not c.agent[ONE].pods, "it has no pods")

    @always
    def misspelt(c: Cluster):
        yield claim(agent.at(c, ONE) != "forth", "it never gets there")

    with pytest.raises(SpecError, match=r"(?s)off sets `up` .*call stop_node"):
        check(cluster(stops_empty, power, is_evolved=is_evolved))
    with pytest.raises(SpecError, match=r"chance.toss.* may advance tosses"):
        check(cluster(stops_empty, chance, is_evolved=is_evolved))
    with pytest.raises(UsageError, match="watcher keeps version across a label"):
        cluster(stops_empty, watcher, is_evolved=is_evolved)
    with pytest.raises((SpecError, UsageError), match="peeks reads pods, which agent forgets"):
        check(cluster(peeks, agent, is_evolved=is_evolved))
    with pytest.raises(PropertyFailed, match="forth"):
        check(cluster(misspelt, agent, is_evolved=is_evolved))


@pytest.mark.parametrize("prop", [stops_empty, *only_if_full("service-available"), "replicas-converge"])
def test_the_picture_has_each_own_step_under_its_number(prop, tmp_path: Path):
    """A stored trace is drawn with all steps of the process, whatever picture it would get without them."""

    @process(fair=weak)
    async def agent(c: Cluster) -> None:
        await label("cordon")
        c.nodes[ONE].unschedulable = True
        await label("drain")
        require(pods_on(c, ONE))
        delete(c, ONE, pods_on(c, ONE))
        await label("wait")
        require(not pods_on(c, ONE) and any(c.pods[p].ready for p in pods_on(c, OTHER)))
        await label("stop", within_seconds=10)
        stop_node(c, OTHER)

    with pytest.raises(PropertyFailed, match="REFUTED"):
        check(cluster(prop, agent), out=tmp_path)
    trace = read_trace(min(tmp_path.glob("*.json")))
    labels = [each for each in trace_layout(trace).shapes if isinstance(each, Label)]

    own = [(str(n), each.action) for n, each in enumerate(trace.steps, start=1) if each.component == "agent"]
    assert len(own) >= 2
    for number, action in own:
        (y,) = (each.y for each in labels if each.text == number)
        assert action in {each.text for each in labels if each.y == y}


def test_the_picture_of_the_example_is_current(checkout, tmp_path: Path, monkeypatch):
    """docs/pictures/maintenance.svg is what the example draws; copy it from `--out` after a change."""
    docs = checkout.root / "docs"
    shutil.copytree(docs / "examples/maintenance", tmp_path, dirs_exist_ok=True)
    monkeypatch.chdir(tmp_path)
    main(["check", "maintenance.py:system", "--out", "found"])

    assert next(Path("found").glob("*.svg")).read_text() == (docs / "pictures/maintenance.svg").read_text()
