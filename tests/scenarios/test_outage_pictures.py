"""The few steps of an outage: which are kept, and how they are drawn."""

import json
from pathlib import Path
from typing import Any
from xml.etree import ElementTree as ET

import attrs
import pytest
from support.harness.commands import run_command
from support.kubernetes.builder import apart, app, as_text, budget, probe, quota

from clusterproof.checker.cli import main
from clusterproof.checker.render.drawing.dot import layout_dot
from clusterproof.checker.render.drawing.shapes import Label
from clusterproof.checker.render.drawing.svg import svg_text
from clusterproof.checker.render.focus import MAX_STEPS, focused
from clusterproof.checker.render.itf import TraceFileError, from_json, read_trace, to_json
from clusterproof.checker.render.layouts import trace_layout
from clusterproof.checker.render.outages.layout import layout_of
from clusterproof.checker.render.outages.text import outage_lines, outage_title
from clusterproof.checker.results.outage import Moment, Outage, PodCell, PodStatus
from clusterproof.checker.results.trace import Trace
from clusterproof.checker.search.outages.dead_ends import dead_end_in
from clusterproof.checker.search.replay.building import RUN
from clusterproof.checker.search.shared.answers import Counterexample
from clusterproof.checker.search.shared.breadth_first import Path as Run
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.instances import PropertyInstance
from clusterproof.testing import system_from


def largest_outage(name: str) -> Outage:
    """Return an outage with eight boxes in three lanes, three further steps, and eight pods."""
    pods = (PodCell(status=PodStatus.READY, node=name, is_hit=True),) * 8
    step = Moment(text=f"the drain evicts {name}", why="the PDB allows it", seconds=0, pods=pods, ready=0, is_down=True)
    moments = tuple(attrs.evolve(step, event=each) for each in (None, 0, 1, 2, 0, 1, 2, 0, 1, None, None, None))
    return Outage(
        subject=name, needed=1, seconds=5, stays_down=False, events=(name,) * 3, pods=(name,) * 8, moments=moments
    )


def counterexample(folder: Path, manifests: str, fault: str, *actions: object, of: str = "service-available") -> Trace:
    """Return the saved trace of a check with one fault, or none."""
    faults = {"stop-control-plane": 0, "crash-container": 0, **({fault: 1} if fault else {})}
    check = {
        "manifests": "app.yaml",
        "scope": {"workers": 2, "dependencies": "on"},
        "faults": faults,
        "actions": actions,
        "properties": of,
    }
    (folder / "app.yaml").write_text(manifests, encoding="utf-8")
    (folder / "check.yaml").write_text(json.dumps(check), encoding="utf-8")
    options = ["--stop-at-first", "--try-fixes=off", "--cores=1", f"--out={folder / 'out'}"]
    assert run_command("check", str(folder / "check.yaml"), *options).code == 1
    return read_trace(max(folder.glob("out/*.json")))


def test_the_largest_picture_fits_a_screen() -> None:
    """Eight boxes and eight pods take at most 1,600 by 1,000 pixels."""
    layout = layout_of(largest_outage("metrics-server-a"))
    assert layout.width <= 1600
    assert layout.height <= 1000


def test_names_stay_text() -> None:
    """Markup and terminal codes in names reach no output as such."""
    outage = largest_outage('<script>"\x1b')
    tags = {each.tag.rpartition("}")[2] for each in ET.fromstring(svg_text(layout_of(outage))).iter()}
    assert tags == {"svg", "title", "rect", "text", "path"}
    assert "<script" not in layout_dot(layout_of(outage)).source
    assert "\x1b" not in "".join(outage_lines(outage, 100))


def test_a_trace_file_keeps_its_outage() -> None:
    """An outage is read back unchanged, and a damaged one is refused in one line."""
    trace = Trace(property_name="service-available", outage=largest_outage("web"), focus=("Service/web",))
    data = to_json(trace)
    assert from_json(data) == trace
    data["#meta"]["outage"]["pods"].pop()
    with pytest.raises(TraceFileError, match="do not fit"):
        from_json(data)


@pytest.mark.slow
def test_the_run_goes_on_until_the_service_answers(tmp_path: Path) -> None:
    """The counterexample ends at the first wait, but the picture has the whole outage."""
    outage = counterexample(tmp_path, app(replicas=1), "crash-node").outage
    assert outage_title(outage) == "Service/web is down for 6m: worker-lost"
    assert [(each.seconds, each.ready) for each in outage.moments] == [(None, 1), (0, 0), (350, 0), (360, 1)]


@pytest.mark.slow
def test_a_port_that_leads_to_a_lost_node_is_the_reason(tmp_path: Path) -> None:
    """The pod has a ready replacement, which the host cannot reach."""
    faults = ["--fault=reboot-node=1", "--fault=crash-container=0", "--fault=stop-control-plane=0"]
    options = ["--set=deployment/hello-server.replicas=1", "--property=entry-point-reachable", "--try-fixes=off"]
    run_command("check", "hello-server", *faults, *options, "--cores=1", f"--out={tmp_path}")
    outage = read_trace(max(tmp_path.glob("*.json"))).outage
    last = outage.moments[-1]
    assert outage_title(outage).startswith("The host's port of Service/hello-server-external is down")
    assert (last.is_for_ever, last.ready) == (True, 1)
    assert "multinode-nodeport-worker" in last.why


@pytest.mark.slow
def test_an_event_that_takes_no_pod_has_a_box(tmp_path: Path) -> None:
    """A stopped control plane leaves stale routes, for as long as its repair takes."""
    outage = counterexample(tmp_path, app(replicas=1), "stop-control-plane", {"rollout": "deployment/web"}).outage
    assert outage_title(outage) == "Service/web is down until it is repaired: rollout of web, then control-plane-away"
    whys = {each.text: each.why for each in outage.moments}
    assert whys["requests do not reach web-b"] == "the routes are not up to date"
    assert whys["the control plane stops"] == "before the endpoints are updated"


@pytest.mark.slow
def test_a_deleted_pod_is_in_the_lane_of_its_cause(tmp_path: Path) -> None:
    """The pod that a scale-down removes is not blamed on the crash."""
    scale = {"scale": "deployment/web", "replicas": 1}
    outage = counterexample(tmp_path, app(replicas=2), "crash-container", scale).outage
    assert sorted(outage.events) == ["container-crash", "scaling of web"]
    assert [outage.events[each.event] for each in outage.moments if "deletes" in each.text] == ["scaling of web"]


@pytest.mark.slow
def test_another_long_counterexample_shows_only_its_objects(tmp_path: Path) -> None:
    """The picture for a Deployment keeps the fault, and leaves out Services and other workloads."""
    manifests = as_text(app(replicas=2, pod=apart()), app("other", replicas=1))
    trace = counterexample(tmp_path, manifests, "crash-node", of="replicas-converge")
    tidied, drawn = focused(trace)
    shown = attrs.evolve(tidied, steps=tuple(tidied.steps[number - 1] for number in drawn))
    changed = {each.object_name for step in shown.steps if not step.fault for each in step.changes}
    assert len(shown.steps) <= MAX_STEPS < len(trace.steps)
    assert shown.faults == 1
    assert changed
    assert all("Pod/web-" in name or name == "Deployment/web" for name in changed)


def test_no_lane_says_up_without_enough_pods() -> None:
    """A Service whose last pod is terminating is not called "up"."""
    moment = Moment(text="", seconds=0, pods=(PodCell(status=PodStatus.TERMINATING),), ready=0, is_down=False)
    outage = attrs.evolve(largest_outage("web"), pods=("web-a",), moments=(moment,))
    texts = {each.text for each in layout_of(outage).shapes if isinstance(each, Label)}
    assert texts & {"0 (needs 1)", "still answers", "up"} == {"0 (needs 1)", "still answers"}


def causes(trace: Trace) -> dict[str, str]:
    """Return what the last column says about each pod."""
    assert from_json(to_json(trace)).dead_end == trace.dead_end
    assert ">forever<" in svg_text(trace_layout(trace))
    return {name: pod.cause for name, pod in zip(trace.dead_end.pods, trace.dead_end.moments[-1].pods, strict=True)}


@pytest.mark.slow
def test_a_stuck_rollout_says_why_the_old_pods_stay(tmp_path: Path) -> None:
    """The new pod waits for a node, and the old ones for the new one."""
    trace = counterexample(
        tmp_path, app(replicas=2, pod=apart()), "", {"rollout": "deployment/web"}, of="replicas-converge"
    )
    first, second, new = causes(trace).values()
    assert first == "the old version stays: maxUnavailable: 25% lets 0 of 2 go before a new pod is ready"
    assert second == "the same as for web-a"
    assert "anti-affinity" in new


@pytest.mark.slow
def test_a_stuck_drain_names_its_budget(tmp_path: Path) -> None:
    """The pod that cannot be evicted has the budget beside it."""
    manifests = as_text(app(replicas=1), budget(minAvailable=1))
    trace = counterexample(tmp_path, manifests, "", {"drain": "kind-worker"}, of="drain-terminates")
    assert "PodDisruptionBudget/web forbids" in causes(trace)["web-a"]


@pytest.mark.slow
def test_a_loop_of_two_probes_shows_both_pods(tmp_path: Path) -> None:
    """The pod of a dependency has a lane, and each pod says which Service it needs."""
    web = app("web", probe("readiness", "curl", "http://api"), replicas=1)
    api = app("api", {"readinessProbe": None, **probe("startup", "curl", "http://web")}, replicas=1)
    trace = counterexample(tmp_path, as_text(web, api), "crash-container", of="replicas-converge")
    assert "Service/api" in causes(trace)["web-a"]
    assert "Service/web" in causes(trace)["api-a"]
    assert any(each.is_in_loop for each in trace.dead_end.moments)


@pytest.mark.slow
def test_the_state_graph_has_the_counterexample_of_an_event(tmp_path: Path) -> None:
    """`graph` finds what `check` finds with the events of a check file."""
    (tmp_path / "app.yaml").write_text(as_text(app(replicas=1), budget(minAvailable=1)), encoding="utf-8")
    (tmp_path / "check.yaml").write_text("manifests: app.yaml\nevents: upgrade\n", encoding="utf-8")
    assert main(["graph", str(tmp_path / "check.yaml"), f"--out={tmp_path}"]) == 0
    assert "the claim is false, forever" in next(tmp_path.glob("*.dot")).read_text(encoding="utf-8")


@pytest.mark.slow
def test_a_deadlock_of_two_rollouts_shows_who_holds_the_quota(tmp_path: Path) -> None:
    """Each rollout has its own deletions, and the refused pod stands beside those that wait for it."""
    web = app("web", probe("readiness", "curl", "http://db"), replicas=1)
    manifests = as_text(web, app("db", replicas=1, strategy={"type": "Recreate"}), quota({"pods": "2"}))
    steps = ["user.rollout(db)", "user.rollout(web)"]
    outage = dead_end_after(tmp_path, manifests, steps, {"rollout": "deployment/db"}, {"rollout": "deployment/web"})
    assert outage.events == ("rollout of db", "rollout of web")
    assert [each.event for each in outage.moments if each.pods[0].is_hit] == [0]
    assert outage.pods == ("db-a", "web-a", "web-b", "new pod of db")
    assert all("team" in each.cause for each in outage.moments[-1].pods[1:])


@pytest.mark.slow
def test_a_finished_drain_has_one_lane(tmp_path: Path) -> None:
    """The uncordon stands beside its drain, and is no further event."""
    steps = ["user.drain(kind-worker)", "user.uncordon(kind-worker)", "user.rollout(db)"]
    actions = {"drain": "kind-worker"}, {"uncordon": "kind-worker"}, {"rollout": "deployment/db"}
    outage = dead_end_after(tmp_path, as_text(app("db", replicas=1), quota({"pods": "1"})), steps, *actions)
    assert outage.events == ("drain", "rollout of db")
    assert [each.event for each in outage.moments if "uncordoned" in each.text] == [0]


def dead_end_after(folder: Path, manifests: str, commands: list[str], *actions: object) -> Outage:
    """Return the lanes of db in the run that gives each command as soon as it can, and otherwise prefers web."""
    (folder / "app.yaml").write_text(manifests, encoding="utf-8")
    compiled = Compiled(system_from(manifests=folder / "app.yaml", actions=actions, settings={"dependencies": "on"}))
    rows, taken = compiled.initial_rows()[:1], []
    while True:
        steps = [each for each in compiled.steps(rows[-1]).steps if each.row not in rows]
        given = [each for each in steps if str(each.instance) in commands[:1]]
        if not (possible := given or [each for each in steps if each.instance.urgent]):
            break
        step = max(possible, key=lambda each: "web" in str(each.instance))
        commands = commands[len(given) :]
        rows.append(step.row)
        taken.append((step.instance, step.label))
    about = PropertyInstance(prop=attrs.evolve(RUN, kind="eventually_always"), object_name="Deployment/db")
    found = Counterexample(instance=about, says="", path=Run(steps=tuple(taken), rows=tuple(rows)))
    return dead_end_in(compiled, found, "db is ready", ())


@pytest.mark.parametrize(
    ("name", "stays_down", "events", "title"),
    [
        ("replicas-converge", True, ("rollout",), "Deployment/web never converges after rollout"),
        ("replicas-converge", True, (), "Deployment/web never converges"),
        ("rollout-completes", True, ("rollout",), "rollout-completes fails for Deployment/web after rollout"),
        ("has-a-leader", False, (), "has-a-leader fails for Deployment/web without any fault"),
    ],
)
def test_the_title_names_the_property(name: str, events: tuple[str, ...], title: str, *, stays_down: bool) -> None:
    """Only replicas that do not converge are told in other words."""
    rest: dict[str, Any] = {"needed": 0, "seconds": None, "pods": (), "moments": ()}
    outage = Outage(subject="Deployment/web", claim="it holds", stays_down=stays_down, events=events, **rest)
    assert outage_title(outage, name) == title
