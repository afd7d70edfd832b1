"""A liveness counterexample marks the step after which there is no way back, and marks nothing in doubt."""

import json
from pathlib import Path
from typing import Any

import attrs
import pytest
from support.harness.checkout import Checkout
from support.harness.commands import run_command

from clusterproof import (
    Bounds,
    Claims,
    Component,
    System,
    Timer,
    Whenever,
    again_and_again,
    always,
    always_eventually,
    choose,
    claim,
    eventually_always,
    label,
    leads_to,
    process,
    require,
    state,
    weak,
)
from clusterproof.checker.check.complete import check_system
from clusterproof.checker.render.drawing.shapes import PALE_RED, Box, Label
from clusterproof.checker.render.itf import TraceFileError, from_json, read_trace, to_json
from clusterproof.checker.render.layouts import trace_layout
from clusterproof.checker.render.mermaid import step_table, trace_markdown
from clusterproof.checker.render.phrases import way_back_lines
from clusterproof.checker.render.text import trace_text
from clusterproof.checker.reports.files.trace_story import trace_story
from clusterproof.checker.results.trace import NoWayBack, Trace
from clusterproof.checker.search.replay import way_back
from clusterproof.runtime.compiled import Compiled
from clusterproof.testing import Cluster, NodeId, PropertyFailed, check, evict_pod, pods_of, stop_node, system_from

EDGE = "docs/examples/rollout/edge.yaml"


@state
class Shop:
    """A door that is locked for a while, and its key."""

    door: str = "open"
    has_key: bool = True
    turns: int = 0
    alarm: Timer = Timer()
    bell: Timer = Timer()


def is_open(s: Shop) -> Claims:
    """The door is open."""
    yield claim(s.door in ("open", "reopened"), "the door is open")


def reopens(s: Shop) -> Whenever:
    """A locked door opens again."""
    return Whenever(given=s.door == "locked", then=s.door in ("open", "reopened"))


SETTLES, RETURNS = eventually_always(is_open), always_eventually(is_open)


def shop(prop: Any = SETTLES, *others: Component, is_endless: bool = False, **options: Any) -> System[Shop]:
    """The clerk locks the door, and may lose the key before opening it again."""
    clerk = Component("clerk", fair=weak)

    @clerk.action
    def lock(s: Shop) -> None:
        require(s.door == "open")
        s.door = "locked"

    @clerk.action
    def unlock(s: Shop) -> None:
        require(s.door == "locked" and s.has_key)
        s.door = "open" if is_endless else "reopened"

    @clerk.fault
    def lose_key(s: Shop) -> None:
        require(s.door == "locked")
        s.has_key = False

    return System(Shop(), components=[clerk, *others], properties=[prop], budgets={lose_key: 1}, **options)


def trace_of(system: System[Any]) -> Trace:
    """The only counterexample."""
    [trace] = check_system(system, engine="reference", audit=False).traces
    return trace


def texts_of(trace: Trace) -> list[str]:
    """The texts in its picture."""
    return [each.text for each in trace_layout(trace).shapes if isinstance(each, Label)]


AT_THE_LOSS = NoWayBack(step=2, without=("faults",))


@pytest.mark.parametrize("prop", [SETTLES, RETURNS, leads_to(reopens), again_and_again(reopens)], ids=lambda p: p.kind)
def test_each_kind_of_liveness_gets_the_mark(prop: Any) -> None:
    """The claim is false from step 1 on, but only the loss of the key ends all hope."""
    assert trace_of(shop(prop)).no_way_back == AT_THE_LOSS


def test_a_safety_property_gets_no_mark() -> None:
    """Its last step breaks it."""
    assert trace_of(shop(always(is_open))).no_way_back is None


def test_an_endless_process_recovers_in_a_loop() -> None:
    """A door that is locked again and again opens again and again, but it never stays open, even without a fault."""
    assert trace_of(shop(RETURNS, is_endless=True)).no_way_back == AT_THE_LOSS
    assert trace_of(shop(SETTLES, is_endless=True)).no_way_back is None


@pytest.mark.parametrize("opens", [True, False])
def test_an_end_with_a_way_out_gets_no_mark(opens: bool) -> None:
    """An action without fairness is no fault, even if its component is called user."""
    user = Component("user")

    @user.action
    def call_locksmith(s: Shop) -> None:
        require(not s.has_key)
        s.has_key, s.turns = opens, 1

    trace = trace_of(shop(SETTLES, user))
    assert trace.no_way_back == (None if opens else AT_THE_LOSS)
    assert "user.call_locksmith() may never happen, as it is not declared fair" in trace_text(trace, "")


def _counter(limit: int, *, then_raises: bool = False) -> Component:
    idler = Component("idler")

    @idler.action
    def rattle(s: Shop) -> None:
        require(not s.has_key)
        if s.turns == limit and then_raises:
            raise ValueError
        s.turns = min(s.turns + 1, limit)

    return idler


def test_a_search_that_is_cut_marks_nothing(monkeypatch: pytest.MonkeyPatch) -> None:
    """The bound counts states, and so does a constraint of the system."""
    monkeypatch.setattr(way_back, "MAX_STATES", 20)
    assert trace_of(shop(SETTLES, _counter(10))).no_way_back == AT_THE_LOSS
    assert trace_of(shop(SETTLES, _counter(30))).no_way_back is None

    @always
    def few_turns(s: Shop) -> Claims:
        yield claim(s.turns < 5, "there are few turns")

    assert trace_of(shop(SETTLES, _counter(10), constraint=few_turns)).no_way_back is None


def test_an_exception_beyond_the_trace_costs_only_the_mark() -> None:
    """The check stops before the action raises."""
    result = check_system(shop(SETTLES, _counter(40, then_raises=True)), bounds=Bounds(depth=10), audit=False)
    assert [(one.verdict and one.verdict.name, one.traces[0].no_way_back) for one in result.properties] == [
        ("REFUTED", None)
    ]


@pytest.mark.parametrize(("options", "mark"), [(5, AT_THE_LOSS), (50, None)])
def test_a_sampled_choice_marks_nothing(options: int, mark: NoWayBack | None, monkeypatch: pytest.MonkeyPatch) -> None:
    """One of the options that were not tried might be a way back."""
    monkeypatch.setattr(way_back, "MAX_RUNS", 10)
    thief = Component("thief")

    @thief.action
    def guess(s: Shop) -> None:
        require(not s.has_key)
        s.turns = choose(range(options)) % 2

    assert trace_of(shop(SETTLES, thief)).no_way_back == mark


def test_a_wait_can_leave_no_way_back() -> None:
    """The step after the wait is not to blame, and the sentence says so."""
    guard = Component("guard", fair=weak)

    @guard.action
    def lock(s: Shop) -> None:
        require(s.door == "open")
        s.door, s.alarm = "locked", Timer(5)

    @guard.action(urgent=False)
    def unlock(s: Shop) -> None:
        require(s.door == "locked" and not s.alarm.due())
        s.door = "reopened"

    @guard.action
    def seal(s: Shop) -> None:
        require(s.door == "locked" and s.alarm.due())
        s.door = "sealed"

    trace = trace_of(System(Shop(), components=[guard], properties=[SETTLES], timing="timed"))
    assert way_back_lines(trace) == ["The wait before step 2 leaves no way back: after it, no run recovers for good."]
    assert "no way back since the wait" in texts_of(trace)


def test_a_way_back_may_need_a_second_that_the_clock_skips() -> None:
    """The bell must ring after the alarm, but it is too late to set it when the alarm is due."""
    guard = Component("guard", fair=weak)

    @guard.action
    def lock(s: Shop) -> None:
        require(s.door == "open")
        s.door, s.alarm = "locked", Timer(5)

    @guard.action(urgent=False)
    def set_bell(s: Shop) -> None:
        require(s.door == "locked" and not s.alarm.due() and not s.turns)
        s.bell, s.turns = Timer(3), 1

    @guard.action
    def decide(s: Shop) -> None:
        require(s.door == "locked" and s.alarm.due())
        s.door = "reopened" if s.turns and not s.bell.due() else "sealed"

    trace = trace_of(System(Shop(), components=[guard], properties=[SETTLES], timing="timed"))
    assert trace.no_way_back is not None
    assert trace.no_way_back.step == 2


def test_unseen_traces_are_not_searched() -> None:
    """The trial of a fix needs only verdicts."""
    with way_back.without_marks():
        assert trace_of(shop()).no_way_back is None


def test_each_format_shows_the_mark() -> None:
    """The terminal, Markdown and the page have the sentence, and point at the step."""
    trace = trace_of(system := shop())
    sentence = (
        "Step 2, FAULT lose-key(), leaves no way back: after it, no run without further faults recovers for good."
    )
    assert sentence in trace_text(trace, "", 200)
    assert [each.split()[0] for each in trace_text(trace, "", 200).splitlines() if "<- no way back" in each] == ["2"]
    assert trace_markdown(trace).count("no way back") == 2
    assert "no way back" in step_table(trace).splitlines()[-1]
    story = trace_story(trace, "", Compiled(system))
    assert sentence in dict(story.facts)["Happened"]
    assert [each.who for each in story.frames] == ["", "clerk", "(no way back)"]


def test_rows_are_red_only_from_the_mark_on() -> None:
    """An earlier row still says that the claim is false, and without a mark each such row is red."""
    marked = trace_of(shop())
    for trace, red, words in (
        (marked, 1, ["false", "FALSE"]),
        (attrs.evolve(marked, no_way_back=None), 2, ["FALSE"] * 2),
    ):
        boxes = [each for each in trace_layout(trace).shapes if isinstance(each, Box) and each.width > 500]
        assert [each.fill for each in boxes] == [PALE_RED] * red
        assert [each for each in texts_of(trace) if each.lower() == "false"][:2] == words
        assert ("no way back" in texts_of(trace)) == (trace is marked)


def test_the_file_keeps_the_mark() -> None:
    """The key is optional."""
    data = json.loads(json.dumps(to_json(trace_of(shop()))))
    assert from_json(data).no_way_back == AT_THE_LOSS
    del data["#meta"]["no_way_back"]
    assert from_json(data).no_way_back is None


@pytest.mark.parametrize("damage", [{"step": 0}, {"step": 3}, {"step": "2"}, {"is_wait": 1}, {"without": [1]}, None])
def test_a_damaged_mark_is_refused(damage: dict[str, Any] | None) -> None:
    """The error names the key."""
    data = to_json(trace_of(shop()))
    data["#meta"]["no_way_back"] = damage and data["#meta"]["no_way_back"] | damage
    with pytest.raises(TraceFileError, match="'no_way_back'"):
        from_json(data)


# ---------------------------------------------------------------- clusters
WORKER, QUIET = NodeId("kind-worker"), {"crash-container": 0, "stop-control-plane": 0}
POD = {"metadata": {"labels": {"app": "web"}}, "spec": {"containers": [{"name": "web", "image": "web:1"}]}}
SELECTOR = {"selector": {"matchLabels": {"app": "web"}}}
WEB = {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "web"}, "spec": SELECTOR | {"template": POD}}


def failure_of(folder: Path, **options: Any) -> Trace:
    """The first trace of a cluster, from its file."""
    with pytest.raises(PropertyFailed):
        check(system_from(**options), out=folder)
    return read_trace(min(folder.glob("*.json")))


@pytest.mark.slow
@pytest.mark.parametrize("is_endless", [False, True])
def test_the_crash_of_a_maintainer_is_marked(is_endless: bool, tmp_path: Path) -> None:
    """Until it crashes, it would uncordon the only worker, once or again and again."""

    @process(fair=weak)
    async def maintainer(c: Cluster) -> None:
        while True:
            await label("cordon")
            require(not c.nodes[WORKER].unschedulable and all(pod.ready for pod in c.pods.values()))
            c.nodes[WORKER].unschedulable = True
            await label("drain")
            require(all(evict_pod(c, p) for p in pods_of(c, "Deployment/web")))
            await label("uncordon")
            c.nodes[WORKER].unschedulable = False
            if not is_endless:
                return

    @maintainer.fault
    def crash(c: Cluster) -> None:
        maintainer.restart(c)

    @always_eventually
    def is_schedulable(c: Cluster) -> Claims:
        yield claim(not c.nodes[WORKER].unschedulable, "the worker takes pods")

    prop = is_schedulable if is_endless else "replicas-converge"
    options = {"settings": {"workers": 1}, "components": [maintainer], "faults": QUIET, "properties": [prop]}
    trace = failure_of(tmp_path, manifests=[WEB], **options)
    assert trace.no_way_back is not None
    assert str(trace.steps[trace.no_way_back.step - 1]) == "FAULT crash()"
    assert "no way back" in texts_of(trace)


@pytest.mark.slow
def test_a_drain_that_gives_up_has_not_recovered(tmp_path: Path) -> None:
    """Otherwise the mark would be at the return of the API server, after which kubectl no longer gives up."""

    @process(fair=weak)
    async def upgrader(c: Cluster) -> None:
        await label("restart")
        require(any(node.unschedulable for node in c.nodes.values()))
        stop_node(c, next(n for n in c.machines if "control-plane" in n), returns=True)

    budget = {"apiVersion": "policy/v1", "kind": "PodDisruptionBudget", "metadata": {"name": "web"}}
    manifests = [WEB, budget | {"spec": SELECTOR | {"minAvailable": 1}}]
    options = {"components": [upgrader], "events": ["drain"], "properties": ["drain-is-not-blocked"]}
    trace = failure_of(tmp_path, manifests=manifests, **options)
    assert trace.no_way_back == NoWayBack(step=1, without=("faults", "commands"))


@pytest.mark.slow
def test_commands_of_the_user_are_not_called_unfair(checkout: Checkout, tmp_path: Path) -> None:
    """A further command is possible at the end, but that nobody gives it is no cause."""
    actions = [{"rollout": "daemonset/edge"}, {"drain": "kind-worker"}]
    options = {"actions": actions, "faults": QUIET, "properties": ["replicas-converge"]}
    trace = failure_of(tmp_path, manifests=[checkout.root / EDGE], **options)
    assert "may never happen" not in trace_text(trace, "")


@pytest.mark.slow
def test_the_lanes_of_pods_point_at_a_rollout_that_cannot_end(checkout: Checkout, tmp_path: Path) -> None:
    """The file has the mark and still replays, and the first screen, which names the rollout, stays as short."""
    edge = checkout.root / EDGE
    assert "no way back" not in run_command("prove", str(edge), "--event", "rollout", "--out", str(tmp_path)).out
    [path] = tmp_path.glob("*.json")
    trace = read_trace(path)
    assert trace.dead_end is not None
    assert trace.dead_end.moments[trace.dead_end.first_lost].text == "a rollout starts"
    assert "no way back" in texts_of(trace)
    assert run_command("replay", str(path)).err == ""
    data = to_json(trace)
    data["#meta"]["dead_end"]["first_lost"] = 99
    with pytest.raises(TraceFileError, match="'first_lost'"):
        from_json(data)


def test_a_choice_that_the_loop_makes_is_not_called_never_chosen() -> None:
    """The same choice leaves the loop in one state, and belongs to it in another."""
    clerk = Component("clerk", fair=weak)

    @clerk.action
    def turn(s: Shop) -> None:
        require(s.door == "locked")
        side = choose(["left", "right"])
        s.door = "locked" if (side == "left") == (s.turns == 0) else "open"
        s.turns = 1 - s.turns

    (trace,) = check_system(System(Shop(door="locked"), components=[clerk], properties=[SETTLES])).traces

    assert {each.choices for each in trace.steps} == {"left", "right"}
    assert not any("may never choose" in each for each in trace.why.notes)
