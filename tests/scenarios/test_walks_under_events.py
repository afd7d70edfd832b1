"""With a test's own actions, `explore` lets events strike between any two steps, and `check` says that it does not."""

import warnings
from pathlib import Path
from typing import Any
from unittest.mock import Mock

import pytest
import yaml
from support.harness.notices import texts
from support.kubernetes.builder import apart, node, service, thing, workload

from clusterproof import (
    Bounds,
    Claims,
    SpecError,
    always,
    choose,
    claim,
    eventually_always,
    label,
    process,
    require,
    weak,
)
from clusterproof.checker.explore.options import ExploreOptions
from clusterproof.checker.k8s.recovery.scenarios import exploring, mixing, walking
from clusterproof.checker.k8s.simulator.scenarios import Scenario
from clusterproof.checker.reports.terminal.scenario_lines import scenario_lines
from clusterproof.checker.results.scenarios import Skipped
from clusterproof.checker.results.trial import Effect
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.running import one_search
from clusterproof.checker.search.shared.options import Options
from clusterproof.checker.testing.building import source_of
from clusterproof.checker.testing.in_tests import check_source, explore_source
from clusterproof.testing import (
    Cluster,
    PropertyFailed,
    SpecWarning,
    WorkloadState,
    about,
    assert_fixed,
    built_in,
    check,
    delete_pod,
    explore,
    plant,
    pods_of,
    replay,
    system_from,
)

pytestmark = pytest.mark.slow

WEB, CONVERGE, SURVIVE = "Deployment/web", "replicas-converge", "running-workloads-survive-control-plane-loss"
OUTAGE, CRASH = "control-plane-away", "container-crash"
NO_HURRY = Bounds(seconds=600)


@pytest.fixture
def without_mixes(monkeypatch):
    """Take the events out of the mixes, so that only a walk can find what no single event shows."""
    monkeypatch.setattr(mixing, "chosen_scenario", lambda *_, **__: Scenario())


def is_up(c: Cluster) -> bool:
    """Return whether the machine of the control plane runs."""
    return c.machines["managed-control-plane"].up


def has_exited(c: Cluster) -> bool:
    """Return whether a container of web is down."""
    return any(p in c.containers and c.containers[p].state.value == "exited" for p in pods_of(c, WEB))


def web(*components: Any, events: Any = OUTAGE, **options: Any) -> Any:
    """Return a cluster with one pod on one worker."""
    options = {"manifests": [workload(replicas=1)], "settings": {"workers": 1}, **options}
    return system_from(events=events, components=components, **options)


def explored(system: Any, examples: int = 10, bounds: Bounds = NO_HURRY) -> Any:
    """Return the result of `explore`, even if it fails."""
    return explore_source(source_of(system), None, ExploreOptions(bounds=bounds, examples=examples, seed=1)).result


def refuted_cells(result: Any) -> set[tuple[str, str]]:
    """Return the workload and the event of each refuted cell."""
    return {each.key for each in result.cells if each.verdict is Verdict.REFUTED}


def sweeper(react: Any) -> Any:
    """Return a process that reacts if the control plane stops again just after it has returned."""

    @process(fair=weak)
    async def sweep(c: Cluster) -> None:
        await label("lost")
        require(not is_up(c))
        await label("back")
        require(is_up(c))
        await label("list")
        if not is_up(c):
            react(c)

    return sweep


def remove_containers(c: Cluster) -> None:
    """Take a failed list for an empty one."""
    for p in pods_of(c, WEB):
        if p in c.containers:
            del c.containers[p]


def do_nothing(_: Cluster) -> None:
    """Leave the cluster alone."""


@pytest.mark.usefixtures("without_mixes")
def test_a_finding_has_its_events_and_can_be_pinned(tmp_path):
    """The finding of a walk is told like that of a scenario, and its trace fails on the flawed process only."""
    flawed, mended = web(sweeper(remove_containers)), web(sweeper(do_nothing))

    result = explored(flawed)
    with pytest.raises(PropertyFailed, match=f"REFUTED {SURVIVE}"):
        explore(flawed, examples=10, bounds=NO_HURRY, seed=1, database=None, out=tmp_path)

    (trace,), (file,) = result.traces, tmp_path.glob("*.json")
    assert (trace.events, refuted_cells(result)) == ((OUTAGE, OUTAGE), {(WEB, "combined")})
    assert trace.summary == f"If the control plane stops, and the control plane stops again, {SURVIVE} does not hold."
    assert not replay(flawed, file)[-1].containers
    with pytest.raises(AssertionError):
        assert_fixed(flawed, file)
    assert_fixed(mended, file)


def test_the_walks_of_a_mended_process_are_counted():
    """The walks are among the random runs, and only a cluster with own actions gets them."""
    result, plain = (explored(web(*own), examples=2) for own in ([sweeper(do_nothing)], []))

    played = result.scenarios
    assert not result.traces
    assert not played.skipped
    assert result.coverage.walks > played.walks + played.runs > played.runs
    assert f"{played.walks:,} random walks" in next(scenario_lines(result))
    assert (plain.scenarios.walks, plain.coverage.seen) == (0, 0)


def test_a_time_limit_that_ends_the_walks_is_named():
    """The result says that the time was too short for the states that were asked for."""
    result = explored(web(sweeper(do_nothing), events="all"), examples=10**6, bounds=Bounds(seconds=2))

    assert {Skipped.FEWER_WALKS, Skipped.NO_TIME} & {why for _, why in result.scenarios.skipped}


def test_a_test_warns_if_its_walks_were_cut(monkeypatch):
    """The walks get no time at all, so the speed of the machine does not matter."""
    monkeypatch.setattr(
        exploring, "failing_walks", lambda *given, **named: walking.failing_walks(*given, **named | {"end": 0})
    )

    with pytest.warns(SpecWarning, match="time limit ended the random walks"):
        explore(web(sweeper(do_nothing)), examples=4, bounds=NO_HURRY, database=None)


@pytest.mark.parametrize("events", [(), ("rollout",)])
def test_a_workload_without_a_rollout_can_be_refuted(events):
    """Its pod is deleted in a race, alone or beside a rollout, although the event has no row for it."""

    @process(fair=weak)
    async def closer(c: Cluster) -> None:
        await label("cordon", urgent=False)
        c.nodes["worker-1"].unschedulable = True
        await label("uncordon")
        c.nodes["worker-1"].unschedulable = False

    @process(fair=weak)
    async def janitor(c: Cluster) -> None:
        await label("look")
        require(c.nodes["worker-1"].unschedulable and len(pods_of(c, WEB)) > len(events))
        await label("tidy", urgent=False)
        if c.nodes["worker-1"].unschedulable:
            delete_pod(c, "db-0")

    @about("StatefulSet/db")
    @always
    def db_stays(w: WorkloadState) -> Claims:
        yield claim(not any(each.terminating for each in w.pods), "nobody deletes the database")

    db = workload("db", kind="StatefulSet", replicas=1, serviceName="db", updateStrategy={"type": "OnDelete"})
    system = web(closer, janitor, events="rollout", manifests=[workload(replicas=1), db], properties=[db_stays])

    assert [(each.object_name, each.events) for each in explored(system).traces] == [("StatefulSet/db", events)]


def test_check_proves_one_event_at_a_time_and_says_so():
    """A flaw that needs two outages passes with a warning, which fails no test and needs own actions."""
    with pytest.warns(SpecWarning, match="one event at a time.*explore"):
        check(web(sweeper(remove_containers)))
    with warnings.catch_warnings(record=True, action="error") as shown:
        check(web(sweeper(do_nothing)))
        check(web())

    assert len(shown) == 1


@pytest.mark.usefixtures("without_mixes")
def test_an_exception_in_a_walk_fails_the_test():
    """An exception that no single event reaches is raised as a SpecError."""

    def divide(c: Cluster) -> None:
        c.deployments["web"].replicas = 1 // len(c.nodes.keys() & ())

    with pytest.raises(SpecError, match="ZeroDivisionError"):
        explored(web(sweeper(divide)))


def racing(*, waits: bool) -> Any:
    """Return a cluster in which one process cordons the worker, and another lifts that cordon and deletes the pod."""

    @process(fair=weak)
    async def closer(c: Cluster) -> None:
        await label("cordon")
        c.nodes["worker-1"].unschedulable = True

    @process(fair=weak)
    async def opener(c: Cluster) -> None:
        await label("uncordon")
        require(is_up(c) and (c.nodes["worker-1"].unschedulable or not waits))
        c.nodes["worker-1"].unschedulable = False
        delete_pod(c, choose(pods_of(c, WEB)))

    return web(closer, opener, events=[OUTAGE, CRASH])


def test_a_race_without_an_event_refutes_every_column():
    """Walks find a race in the first instant, whose steps all scenarios take in the same order."""
    result = explored(racing(waits=False))

    assert [(e.events, e.summary) for e in result.traces] == [((), f"Even without an event, {WEB} never recovers.")]
    assert refuted_cells(result) == {(WEB, OUTAGE), (WEB, CRASH)}
    assert not explored(racing(waits=True), examples=2).traces


def after_two_exits(react: Any, undo: Any = do_nothing) -> Any:
    """Return a process that reacts if a container exits again just after its restart."""

    @process(fair=weak)
    async def guard(c: Cluster) -> None:
        await label("watch")
        require(has_exited(c))
        await label("look")
        require(any(c.pods[p].restarts for p in pods_of(c, WEB)))
        await label("act")
        if has_exited(c):
            react(c)
        await label("undo")
        undo(c)

    return guard


def add_replica(c: Cluster) -> None:
    """Scale web to two pods."""
    c.deployments["web"].replicas = 2


def cordoner(*, uncordons: bool) -> Any:
    """Return a process that cordons the idle worker after two exits."""

    def cordon(c: Cluster) -> None:
        for n in ("worker-1", "worker-2"):
            c.nodes[n].unschedulable = all(c.pods[p].node != n for p in pods_of(c, WEB))

    def uncordon(c: Cluster) -> None:
        for n in ("worker-1", "worker-2"):
            c.nodes[n].unschedulable = False

    return after_two_exits(cordon, uncordon if uncordons else do_nothing)


def on_two_workers(component: Any) -> Any:
    """Return a cluster whose rollout needs both workers."""
    manifests = [workload(replicas=1, pod=apart())]
    return web(component, events=[CRASH, "rollout"], manifests=manifests, settings={"workers": 2})


@pytest.mark.usefixtures("without_mixes")
def test_the_fix_for_a_finding_is_tried_by_walks(monkeypatch):
    """The patched manifests get walks again, because single events would pass with any fix."""
    walks = Mock(wraps=exploring.failing_walks)
    monkeypatch.setattr(exploring, "failing_walks", walks)

    result = explored(on_two_workers(after_two_exits(add_replica)))

    (trace,) = result.traces
    assert (trace.codes, refuted_cells(result)) == (("unschedulable",), {(WEB, "combined")})
    assert sorted(trace.events) == [CRASH, CRASH, "rollout"]
    assert f"{WEB} is updated" in trace.summary
    assert (trace.why.trial.effect, walks.call_count) == (Effect.NOT_FOUND, 2)


def test_a_cordon_that_stays_gets_no_fix_of_the_manifests():
    """Without its anti-affinity, the rollout would end, but the worker would still be closed."""
    (trace,) = explored(on_two_workers(cordoner(uncordons=False))).traces

    assert (trace.codes, trace.why.change) == (("unschedulable",), ())
    assert "guard.act" in trace.why.blame[0]
    assert not explored(on_two_workers(cordoner(uncordons=True)), examples=4).traces


def with_restarts(system: Any, condition: Any) -> Any:
    """Return a cluster whose kubelet restarts a container only under a condition."""

    def restart(c, n, p):
        require(p in c.containers and condition(c, p))
        built_in("kubelet.restart_container").function(c, n, p)

    return plant(system, replace={"kubelet.restart_container": restart})


@pytest.mark.usefixtures("without_mixes")
def test_survival_is_not_blamed_without_an_outage():
    """A kubelet that restarts a container only once is refuted by two crashes, and the replicas are the finding."""
    once = with_restarts(web(events=[OUTAGE, CRASH]), lambda c, p: not (is_up(c) and c.containers[p].crashes))

    traces = explored(once).traces

    assert [(each.property_name, each.events) for each in traces] == [(CONVERGE, (CRASH, CRASH))]


def autoscaled(folder: Path, cores: int, *components: Any, **options: Any) -> Any:
    """Return a cluster whose rollout needs both workers, in a NodePool with a limit. A worker has two cores."""
    nodes = [node(f"worker-{n}", {"karpenter.sh/nodepool": "main"}, {"cpu": 2}) for n in (1, 2)]
    pool = thing("NodePool", "main", "karpenter.sh/v1", spec={"limits": {"cpu": cores}})
    (file := folder / "nodes.yaml").write_text(yaml.safe_dump_all([*nodes, pool]))
    manifests = [workload(replicas=1, pod=apart())]
    return web(*components, events=[CRASH, "rollout"], manifests=manifests, nodes=file, settings={}, **options)


@pytest.mark.parametrize(("cores", "cells"), [(6, set()), (4, {(WEB, "combined")})])
def test_a_pod_may_wait_for_an_autoscaler(cores, cells, tmp_path):
    """A cordon that stays holds up the rollout only if the NodePool may not add a node."""
    result = explored(autoscaled(tmp_path, cores, cordoner(uncordons=False)))

    assert refuted_cells(result) == cells
    assert cells or Skipped.NEW_NODE in {why for _, why in result.scenarios.skipped}


def test_the_search_goes_on_after_an_excused_walk(monkeypatch, tmp_path):
    """Other walks begin after a pod that waits for a new node, and a pass says that some have stopped there."""
    searches = Mock(wraps=one_search.explore_scopes)
    monkeypatch.setattr(one_search, "explore_scopes", searches)

    with pytest.warns(SpecWarning, match="may have missed other failures"):
        explore(autoscaled(tmp_path, 6, cordoner(uncordons=False)), examples=10, bounds=NO_HURRY, seed=1, database=None)

    assert len({each.args[1].seed for each in searches.call_args_list if CONVERGE in each.args[2]}) > 1


@pytest.mark.parametrize(("uncordons", "cells"), [(False, {(WEB, "combined")}), (True, set())])
def test_no_autoscaler_excuses_an_own_property(uncordons, cells, tmp_path):
    """A pod waits for a new node in the same run, but that node would remove no cordon."""

    @eventually_always
    def no_cordon_stops_a_pod(c: Cluster) -> Claims:
        is_cordoned = any(c.nodes[n].unschedulable for n in ("worker-1", "worker-2"))
        yield claim(not is_cordoned or all(pod.node for pod in c.pods.values()), "no pod waits beside a cordon")

    result = explored(autoscaled(tmp_path, 6, cordoner(uncordons=uncordons), properties=[no_cordon_stops_a_pod]))

    assert refuted_cells(result) == cells


@pytest.mark.parametrize(("named", "is_refuted"), [(0, False), (1, True)])
def test_a_walk_loses_only_one_worker(named, is_refuted):
    """No pod has to run without any worker, unless the test names a further loss."""

    @eventually_always
    def one_runs(c: Cluster) -> Claims:
        yield claim(any(c.machines[each.node].up for each in c.containers.values()), "a container runs")

    options = {"settings": {"workers": 2}, "faults": {"crash-node": named}, "properties": [one_runs]}

    result = explored(web(sweeper(do_nothing), events="worker-lost", **options))

    assert bool(refuted_cells(result)) == is_refuted


@pytest.mark.usefixtures("without_mixes")
def test_no_autoscaler_helps_a_pod_that_fits(tmp_path):
    """A scheduler that leaves a pod unbound is refuted, although the NodePool may grow."""

    def bind(c, p):
        require(not any(c.pods[each].restarts for each in pods_of(c, WEB)))
        built_in("scheduler.bind").function(c, p)

    result = explored(plant(autoscaled(tmp_path, 6), replace={"scheduler.bind": bind}))

    assert refuted_cells(result) == {(WEB, "combined")}


def checked(system: Any) -> Any:
    """Return the result of `check`, even if it fails."""
    return check_source(source_of(system), None, Options()).result


def test_a_changed_kubelet_meets_a_crash_during_the_outage():
    """A kubelet that waits for the control plane is refuted, and each trace names just the events that it has."""
    waiting, never, mended = (
        checked(with_restarts(web(), each)) for each in (lambda c, _: is_up(c), lambda *_: False, lambda *_: True)
    )

    assert [(each.property_name, each.events) for each in waiting.traces] == [(SURVIVE, (OUTAGE, CRASH))]
    assert refuted_cells(waiting) == {(WEB, OUTAGE)}
    assert (never.traces[0].property_name, never.traces[0].events) == (CONVERGE, (CRASH,))
    assert [each.verdict for each in mended.cells] == [Verdict.PROVED]
    assert "budget crash-container: 1" in texts(mended.assumptions)


def test_walks_meet_that_crash_only_once():
    """The test has not asked for crashes, so a kubelet that restarts a container only once passes."""
    once = with_restarts(web(), lambda c, p: not (is_up(c) and c.containers[p].crashes))

    assert not explored(once).traces


def test_no_container_crashes_if_the_control_plane_stays_away():
    """Even the built-in kubelet could then not report that the pod is ready again."""
    for_ever = web(faults={"stop-control-plane": {"budget": 1, "heals": False}})

    assert [each.verdict for each in checked(with_restarts(for_ever, lambda *_: True)).cells] == [Verdict.PROVED]


def test_another_fault_that_stays_leaves_the_crash():
    """The outage ends, so a kubelet that waits for it is refuted."""
    system = web(faults={"stop-registry": {"budget": 1, "heals": False}})

    assert refuted_cells(checked(with_restarts(system, lambda c, _: is_up(c)))) == {(WEB, OUTAGE)}


@always
def never_exits(c: Cluster) -> Claims:
    """No container of web is ever down."""
    yield claim(not has_exited(c), "no container exits")


@pytest.mark.parametrize(
    "options",
    [
        {"properties": [never_exits]},
        {"properties": ["service-available"], "manifests": [workload(replicas=1), service()]},
        {"faults": {"crash-container": 0}},
    ],
    ids=["own property", "service-available", "no crash"],
)
def test_other_questions_get_no_crash(options):
    """No container crashes if the test forbids that, or has a property that a crash refutes with any kubelet."""
    result = checked(with_restarts(web(**options), lambda c, _: is_up(c)))

    assert [each.verdict for each in result.cells] == [Verdict.PROVED]


@pytest.mark.usefixtures("without_mixes")
def test_one_flaw_of_two_replicas_has_one_walk():
    """The agent removes both containers in the second outage."""

    @process(fair=weak)
    async def agent(c: Cluster) -> None:
        await label("first_outage")
        require(not is_up(c))
        await label("recovery")
        require(is_up(c))
        await label("second_outage")
        require(not is_up(c))
        for p in pods_of(c, WEB):
            if p in c.containers:
                del c.containers[p]

    result = explored(web(agent, manifests=[workload(replicas=2)]))

    assert [one.name for one in result.properties if one.verdict is Verdict.REFUTED] == [SURVIVE]
