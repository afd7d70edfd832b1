"""A run that reaches a limit of the simulator has no answer: it is never "ok"."""

from unittest.mock import Mock

import pytest
from support.harness.commands import run_command
from support.kubernetes import drills
from support.kubernetes.builder import NO_PROBE, app, as_text, autoscaler, requests

from clusterproof.checker.cli import main
from clusterproof.checker.k8s.drill.fixes import search
from clusterproof.checker.k8s.drill.fixes.rules import RULES_BY_NAME
from clusterproof.checker.k8s.drill.simulate import world
from clusterproof.checker.k8s.drill.simulate.world import World
from clusterproof.checker.reports.terminal.progress import ProgressLine
from clusterproof.checker.search.simulator.records import OutOfIdsError, StepLimitError
from clusterproof.checker.search.simulator.simulator import Simulator
from clusterproof.models.kubernetes.api.pods import REPLACED_ONCE
from clusterproof.models.kubernetes.setup.constants import pod_templates

WEB = app("web", replicas=3)
BY_CPU = [{"type": "Resource", "resource": {"name": "cpu", "target": {"type": "AverageValue", "averageValue": "100m"}}}]
NGINX = {"image": "nginx:1"}
ONE_POD = app("web", NGINX)


@pytest.fixture
def report(tmp_path):
    """Return a function that drills manifests, and gives the JSON."""

    def run(text, *options):
        (tmp_path / "web.yaml").write_text(text)
        return run_command(
            "drill", "-f", str(tmp_path / "web.yaml"), "--cores=1", "--placements=0", "--json=-", *options
        ).data

    return run


@pytest.fixture
def drill(report):
    """Return a function that drills one event, and gives the exit code and the cell."""

    def run(event="worker-lost", *options):
        found = report(WEB, "--event", event, *options)
        return found["exit_code"], found["services"][0]["events"][event]

    return run


def limit_runs(monkeypatch, where):
    """Make the runs reach the step limit for which `where(world, event)` holds."""
    play = World.play

    def limited(self, event, *arguments):
        with monkeypatch.context() as patch:
            if where(self, event):
                patch.setattr(self.sim, "max_steps", -1)
            return play(self, event, *arguments)

    monkeypatch.setattr(World, "play", limited)


@pytest.mark.slow
def test_three_pods_survive_a_lost_worker(drill) -> None:
    """Without a limit in the way, the input of these tests has an answer."""
    code, cell = drill()

    assert (code, cell["outcome"]) == (0, "some")


@pytest.mark.slow
@pytest.mark.parametrize("names", [2, 3], ids=["while deploying", "during the event"])
def test_too_few_pod_names_give_no_answer(drill, monkeypatch, names) -> None:
    """If the model has no name left for a pod that Kubernetes would create, the cell says so and the exit code is 3."""
    monkeypatch.setattr(pod_templates, "pool_size", lambda *_: names)
    code, cell = drill()

    assert (code, cell["outcome"]) == (3, "no answer")
    assert "more pods at once" in cell["action"]


@pytest.mark.slow
def test_a_run_is_repeated_with_more_pod_names(drill, monkeypatch, tmp_path) -> None:
    """A run that is out of names gets more, and its trace is replayed with as many."""
    size = pod_templates.pool_size
    monkeypatch.setattr(pod_templates, "pool_size", lambda pods, each: 3 if each == REPLACED_ONCE else size(pods, each))
    code, cell = drill("worker-reboot", "--workers", "1", "--event", "rollout", "--out", str(tmp_path / "out"))

    assert (code, cell["outcome"], cell["no_answer"]) == (1, "down", None)
    assert main(["replay", str(tmp_path / "out/worker-reboot-1.itf.json")]) != 2


def test_too_many_steps_give_no_answer(drill, monkeypatch) -> None:
    """If a run takes more steps than it may, the cell says so and the exit code is 3."""
    monkeypatch.setattr(world, "MIN_STEPS", 5)
    monkeypatch.setattr(world, "STEPS_PER_POD", 0)
    code, cell = drill()

    assert (code, cell["outcome"], cell["action"]) == (3, "no answer", "the cluster does not converge")


def test_a_limit_while_the_new_nodes_are_prepared(drill, monkeypatch) -> None:
    """If not even the simulator can be built, the cell has no answer."""
    monkeypatch.setattr(world, "MIN_STEPS", -1)
    monkeypatch.setattr(world, "STEPS_PER_POD", 0)
    code, cell = drill("node-replacement")

    assert (code, cell["outcome"]) == (3, "no answer")


@pytest.mark.slow
def test_a_limit_in_the_rollout_before_an_event(drill, monkeypatch) -> None:
    """A worker is also lost after a rollout, so the cell has no answer if that rollout has none."""
    limit_runs(monkeypatch, lambda _, event: event.name == "rollout")
    code, cell = drill()

    assert (code, cell["outcome"]) == (3, "no answer")


@pytest.mark.slow
def test_a_further_event_without_an_answer_is_shown(report, monkeypatch) -> None:
    """An event that is hidden when it adds no harm is shown if only it has no answer."""
    limit_runs(monkeypatch, lambda _, event: event.name == "scale-down")
    found = report(as_text(WEB, autoscaler(2, 4, metrics=BY_CPU)), "--accept", "web: any<=for good")

    assert (found["exit_code"], found["shown_events"][-1]) == (3, "scale-down")


@pytest.mark.slow
@pytest.mark.parametrize("limited", [None, "container-crash", "bad-release"])
def test_a_fix_needs_an_answer_for_every_event(report, monkeypatch, limited) -> None:
    """A second pod is not proposed if it leaves an event without an answer, even one that was an endless outage."""
    limit_runs(monkeypatch, lambda world, event: event.name == limited and world.cluster.pods == 2)
    text = app("web", NGINX | NO_PROBE)
    monkeypatch.setattr(search, "FIX_RULES", [RULES_BY_NAME["second-pod"]])
    found = report(text, "--event", "container-crash", "--event", "bad-release", "--twice", "all")

    assert found["services"][0]["events"]["bad-release"]["outcome"] == "never"
    assert [each["kind"] for each in (*found["changes"], *found["questions"])] == ["second-pod"] * (not limited)


@pytest.mark.slow
def test_a_fix_without_an_answer_in_the_whole_cluster(report, monkeypatch) -> None:
    """Fixes that help alone become questions if the cluster with all of them has no answer."""
    limit_runs(monkeypatch, lambda world, _: world.cluster.pods == 4)
    found = report(as_text(ONE_POD, app("api", NGINX | NO_PROBE)), "--event", "container-crash", "--twice=all", "-v")

    assert found["changes"] == []
    assert {each["question"].partition("together, ")[2] for each in found["questions"]} == {
        "web has no answer (container-crash)."
    }


@pytest.mark.slow
def test_no_fix_is_tried_among_neighbours_that_cannot_be_deployed(report, monkeypatch) -> None:
    """If room is short and the deployment reaches a limit, a known outage is still reported, without fixes."""
    monkeypatch.setattr(pod_templates, "pool_size", lambda *_: 2)
    text = app("web", requests(cpu=1) | NO_PROBE | {"livenessProbe": {"tcpSocket": {"port": 80}}}, replicas=3)
    found = report(text, "--event", "worker-lost", "--startup", "5m", "--set", "node_cpu=1")

    assert (found["exit_code"], found["changes"]) == (1, [])


@pytest.mark.slow
@pytest.mark.parametrize("is_deploying", [True, False], ids=["while deploying", "during the event"])
def test_a_limit_while_a_trace_is_replayed(report, tmp_path, monkeypatch, capsys, is_deploying) -> None:
    """`replay` says in one line that the run of a drill does not end."""
    report(ONE_POD, "--event", "container-crash", "--workers", "1", "--out", str(tmp_path / "out"))
    limit_runs(monkeypatch, lambda *_: True)
    if is_deploying:
        monkeypatch.setattr(World, "deploy", Mock(side_effect=StepLimitError))

    assert main(["replay", str(tmp_path / "out/container-crash-1.itf.json")]) == 2
    [line] = capsys.readouterr().err.splitlines()
    assert line.endswith("the run cannot be simulated to its end: the cluster does not converge")


@pytest.mark.slow
def test_a_limit_at_the_fault_of_a_story(monkeypatch, capsys) -> None:
    """`story` says in one line that its fault finds no free id."""
    do = Simulator.do

    def without_ids(self, action, *arguments):
        if action.fault:
            raise OutOfIdsError("no id is left")
        return do(self, action, *arguments)

    monkeypatch.setattr(Simulator, "do", without_ids)

    assert main(["story", "hello-server", "--fault", "stop-control-plane"]) == 2
    assert capsys.readouterr().err.endswith("no id is left, so there is no story to tell\n")


@pytest.mark.slow
def test_an_interrupted_drill_counts_workloads_with_some_answers(monkeypatch) -> None:
    """The headline and the number of drilled workloads agree after Ctrl-C."""

    def interrupt(_self: object, _: str, done: int, total: int) -> None:
        if done == total - 1:
            raise KeyboardInterrupt

    monkeypatch.setattr(ProgressLine, "tasks", interrupt)

    said = drills.drill("container-crash worker-lost", app(), options="-v").said

    assert said.startswith("Interrupted: answers are missing. Read ")
    assert "Drilled 1 of 1 workload, 1 of them only in part." in said
