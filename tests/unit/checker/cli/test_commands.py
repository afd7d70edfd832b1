"""The commands on small systems: JSON, evidence, replay, graph, footprint, list."""

import json
import signal
import subprocess
import sys
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest

from clusterproof.checker.request import request

Command = Callable[..., Any]

RUN_KEYS = {
    "version", "exit_code", "engine", "exhaustive", "timing", "states", "transitions", "stuttering", "depth", "seconds",
    "peak_mib", "chance_missed", "reductions", "assumptions", "explorations", "not_checked", "properties", "findings",
    "audit", "incomplete", "interrupted", "conclusion",
}  # fmt: skip


@pytest.mark.slow
@pytest.mark.parametrize(
    ("words", "states", "outcomes"),
    [
        (["two-phase-commit"], 288, 1145),
        (["two_phase_commit", "--set", "n=5"], 8832, 58145),
        (["philosophers"], 322, 1068),
    ],
)
def test_classics_have_their_known_counts(command: Command, words: list[str], states: int, outcomes: int) -> None:
    """The small models have exactly the states and outcomes that other checkers count."""
    ran = command("check", *words, "--json", "-")
    data = json.loads(ran.out)

    assert (ran.code, data["exit_code"], data["exhaustive"]) == (0, 0, True)
    assert (data["states"], data["transitions"] + data["stuttering"]) == (states, outcomes)


@pytest.mark.slow
@pytest.mark.usefixtures("bridge")
def test_a_proof_without_any_action_has_a_warning(command: Command, here: Path) -> None:
    """A component that is created again has no actions, and the report says so beside the proof."""
    (here / "idle.py").write_text(
        "import bridge\n"
        "from clusterproof import Component, System\n"
        "busy = bridge.system()\n"
        "system = System(busy.initial, components=[Component('traffic')], properties=busy.properties)\n"
    )

    assert "no component has an action" in command("check", "idle.py:system", "--property", "one-at-a-time").out
    assert "no component has an action" not in command("check", "bridge.py:system").out


@pytest.mark.usefixtures("bridge")
def test_json_has_the_keys_that_were_promised(command: Command, here: Path) -> None:
    """The JSON of a check has exactly the documented keys, and contains the traces."""
    ran = command("check", "bridge.py:system", "--json", "run.json")
    data = json.loads((here / "run.json").read_text())

    assert set(data) == RUN_KEYS
    assert (ran.code, data["exit_code"]) == (1, 1)
    assert [(one["name"], one["verdict"], one["trace"] is None) for one in data["properties"]] == [
        ("one-at-a-time", "REFUTED", False),
        ("calm", "REFUTED", False),
        ("cars-are-counted", "PROVED", True),
        ("full", "PROVED", False),
    ]
    for one in data["properties"]:
        one["verdict"], one["trace"] = "", None
    assert not any(word in json.dumps(data) for word in ("PROVED", "REFUTED", "UNDETERMINED", "ERROR"))


@pytest.mark.slow
@pytest.mark.usefixtures("bridge")
def test_json_to_standard_output_is_alone(command: Command) -> None:
    """With `--json -`, only JSON is printed."""
    ran = command("check", "bridge.py:system", "--json", "-", "--stop-at-first")

    assert set(json.loads(ran.out)) == RUN_KEYS
    assert ran.err == ""


@pytest.mark.slow
@pytest.mark.usefixtures("bridge")
def test_every_trace_replays(command: Command, here: Path) -> None:
    """Every trace that `check --out` writes can be replayed: safety, liveness and witnesses."""
    command("check", "bridge.py:system", "--out", "traces")
    traces = sorted((here / "traces").glob("*.json"))

    assert [path.stem for path in traces] == ["calm", "full", "one-at-a-time"]
    for path in traces:
        ran = command("replay", str(path), "--target", "bridge.py:system")
        assert (ran.code, ran.err) == (0, "")
        assert "again" in ran.out.splitlines()[-1]
    assert {path.suffix for path in (here / "traces").iterdir()} >= {".json", ".md", ".dot"}


@pytest.mark.slow
@pytest.mark.usefixtures("bridge")
def test_a_trace_replays_from_elsewhere(command: Command, here: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """A trace of a system in Python replays from any directory."""
    command("check", "bridge.py:system", "--out", "traces")
    (here / "below").mkdir()
    monkeypatch.chdir(here / "below")

    assert command("replay", "../traces/calm.json", "--target", "../bridge.py:system").code == 0


def _tampered(path: Path, change: Callable[[Any], None]) -> None:
    data = json.loads(path.read_text())
    change(data)
    path.write_text(json.dumps(data))


def _other_state(data: Any) -> None:
    data["states"][1]["crossing[c0]"] = not data["states"][1]["crossing[c0]"]


def _other_step(data: Any) -> None:
    data["#meta"]["run"]["steps"][1] = ["traffic.leave(c1)", ""]


def _unknown_step(data: Any) -> None:
    data["#meta"]["run"]["steps"][0] = ["traffic.fly(c1)", ""]


def _other_name(data: Any) -> None:
    data["states"][1]["#meta"]["action"] = "leave"


def _other_property(data: Any) -> None:
    data["#meta"]["property"] = "nothing"


def _harmless(data: Any) -> None:
    data["#meta"]["claim"] = "no car comes from nowhere"


def _no_request(data: Any) -> None:
    del data["#meta"]["run"]["request"]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("change", "says"),
    [
        (_other_state, "does not match the system as it is now; after step 1, crossing[c0] is True, but was False"),
        (_other_step, "step 2, traffic.leave(c1), is not enabled; enabled are"),
        (_unknown_step, "step 1, traffic.fly(c1), is not an action of this system with these arguments"),
        (_other_name, "step 1 is traffic.enter(c0), but was traffic.leave(c0)"),
        (_other_property, "the system no longer has a property nothing; run the check again"),
        (_harmless, "the steps are possible, but 'no car comes from nowhere' is no longer broken"),
        (_no_request, "does not say what was checked; write it with clusterproof check --out DIR"),
    ],
)
@pytest.mark.usefixtures("bridge")
def test_a_trace_that_was_changed_is_refused(
    command: Command, here: Path, change: Callable[[Any], None], says: str
) -> None:
    """A trace with changed content is refused in one line with exit code 2."""
    command("check", "bridge.py:system", "--property", "one-at-a-time", "--out", "traces")
    path = here / "traces" / "one-at-a-time.json"
    _tampered(path, change)
    ran = command("replay", str(path), "--target", "bridge.py:system")

    assert (ran.code, ran.err.count("\n")) == (2, 1)
    assert says in ran.err
    assert ran.out.splitlines()[-1].startswith("not replayed")


def test_a_specification_that_was_mended_refutes_its_old_trace(command: Command, bridge: Path) -> None:
    """After the bug in a specification is fixed, its old trace no longer replays."""
    command("check", "bridge.py:system", "--property", "one-at-a-time", "--out", "traces")
    sys.modules.pop("bridge", None)
    bridge.write_text(
        bridge.read_text().replace("require(not bridge.crossing[car])", "require(not any(bridge.crossing.values()))")
    )
    ran = command("replay", "traces/one-at-a-time.json", "--target", "bridge.py:system")

    assert ran.code == 2
    assert "step 2, traffic.enter(c1), is not enabled" in ran.err


@pytest.mark.slow
@pytest.mark.usefixtures("bridge")
def test_graphs_of_a_trace_and_of_a_state_space(command: Command, here: Path) -> None:
    """`graph` draws a trace with the steps that were not taken, and the whole state space of a small system."""
    command("check", "bridge.py:system", "--property", "one-at-a-time", "--out", "traces")
    trace = command("graph", "traces/one-at-a-time.json", "--target", "bridge.py:system", "--out", "pictures")
    space = command("graph", "bridge.py:system", "--out", "pictures")

    assert (trace.code, space.code) == (0, 0)
    drawn = (here / "pictures" / "one-at-a-time-states.dot").read_text()
    assert "traffic.leave(c0)" in drawn
    states = (here / "pictures" / "bridge.py-system-states.dot").read_text()
    assert "FAULT collapse()" in states
    assert "8 states" in states
    assert "in red: REFUTED" in states


@pytest.mark.usefixtures("bridge")
def test_a_trace_is_drawn_without_its_system(command: Command, here: Path, bridge: Path) -> None:
    """`graph` draws a trace even if its system no longer exists."""
    command("check", "bridge.py:system", "--property", "one-at-a-time", "--out", "traces")
    sys.modules.pop("bridge", None)
    bridge.unlink()
    ran = command("graph", "traces/one-at-a-time.json", "--target", "bridge.py:system", "--out", "pictures")

    assert ran.code == 0
    assert "without the steps that were not taken: no such file: 'bridge.py'" in ran.out
    assert (here / "pictures" / "one-at-a-time.dot").is_file()


def test_footprints_are_recorded(command: Command) -> None:
    """`footprint` shows what each action reads and writes, combined for all ids."""
    ran = command("footprint", "two-phase-commit")

    assert ran.code == 0
    assert "  prepare\n    reads     votes[*]\n    writes    sent[*], votes[*]\n" in ran.out
    assert "recorded in 288 states, all there are" in ran.out


def test_list_names_everything(command: Command) -> None:
    """`list` has a line for every model, property and fault."""
    from clusterproof.checker.request import builtins
    from clusterproof.models.kubernetes.check_scope import FAULTS
    from clusterproof.properties.catalogue import CATALOGUE

    named = {line.split()[0] for line in command("list").out.splitlines() if line.startswith("  ")}

    assert {*builtins.names(), *CATALOGUE, *FAULTS} <= named


@pytest.mark.usefixtures("bridge")
def test_faults_and_timing_of_any_system_can_be_set(command: Command) -> None:
    """`--fault` sets the budget of a user's own fault, and `--set` sets an argument of the function that builds the
    system.
    """
    ran = command("check", "bridge.py:system", "--fault", "collapse=0", "--set", "cars=1", "--timing", "untimed")

    assert "faults: collapse 0 times\n" in ran.out
    assert "all 2 states" in ran.out


@pytest.mark.skipif(sys.platform == "win32", reason="sends a signal as a terminal does")
@pytest.mark.slow
def test_ctrl_c_keeps_what_was_found(here: Path) -> None:
    """Ctrl-C during a search prints the counts so far and UNDETERMINED, and the exit code is 3."""
    words = [sys.executable, "-m", "clusterproof", "check", "mini-cluster", "--set", "p=6", "--set", "n=3"]
    with subprocess.Popen(words, cwd=here, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True) as running:
        time.sleep(5.0)
        running.send_signal(signal.SIGINT)
        out, _ = running.communicate(timeout=60)

    assert running.returncode == 3
    assert "interrupted" in out
    assert "UNDETERMINED" in out.splitlines()[-1]


@pytest.mark.slow
def test_verify(command, bridge):
    """`--verify N` adds a line to the report, and N must be a number of states."""
    told = command("check", "bridge.py:system", "--verify", "50")
    written = command("check", "bridge.py:system", "--json", "-")
    wrong = [command("check", "bridge.py:system", "--verify", text) for text in ("0", "-1", "many", "1e3")]

    assert "verified  all 8 states: the reference engine gives the same answers" in told.out
    assert "verified" not in json.loads(written.out)
    assert [(ran.code, ran.err.count("\n")) for ran in wrong] == [(2, 1)] * 4
    assert wrong[2].err.startswith("clusterproof: --verify many: 'many' is not a number of states")


@pytest.mark.slow
@pytest.mark.usefixtures("bridge")
def test_a_trace_of_an_older_model_replays(command: Command, here: Path) -> None:
    """A trace replays even if the model has gained or lost fields since it was written."""

    def older(data: Any) -> None:
        new = [slot for slot in data["vars"] if slot.startswith("crossing")]
        data["vars"] = [*(slot for slot in data["vars"] if slot not in new), "speed[c0]"]
        for state in data["states"]:
            state["speed[c0]"] = 1
            for slot in new:
                del state[slot]

    command("check", "bridge.py:system", "--property", "one-at-a-time", "--out", "traces")
    path = here / "traces" / "one-at-a-time.json"
    _tampered(path, older)

    assert command("replay", str(path), "--target", "bridge.py:system").code == 0


@pytest.mark.slow
def test_the_bounds_of_a_system_count(command, bridge):
    """A system's own bounds apply unless the command line changes them, and the advice says how to remove them."""
    with bridge.open("a") as file:
        file.write("\nfrom clusterproof import Bounds\n\nshallow = system(3)\nshallow.bounds = Bounds(depth=1)\n")
    own = command("check", "bridge.py:shallow", "--property", "cars-are-counted")

    assert own.code == 3
    assert "the bound of depth 1" in own.out
    assert "--bound depth=unbounded" in own.out
    assert "the bound of depth 2" in command("check", "bridge.py:shallow", "--bound", "depth=2").out
    assert command("check", "bridge.py:shallow", "--property", "full", "--bound", "depth=unbounded").code == 0


COUNTS = """
from clusterproof import Component, System, always, claim, require, state

@state
class Counter:
    n: int = 0

counter = Component("counter")

@counter.action
def count(s: Counter):
    require(s.n < 499)
    s.n += 1

@always
def small(s: Counter):
    yield claim(s.n < 3, "it is small")

@always
def limited(s: Counter):
    yield claim(s.n < 500, "it is limited")

system = System(name="counts", initial=Counter(), components=[counter], properties=[small, limited])
"""


@pytest.mark.slow
def test_a_time_limit_is_used_up_after_a_refutation(
    here: Path, command: Command, monkeypatch: pytest.MonkeyPatch
) -> None:
    """After a refutation, a check ends soon by itself, but uses the time that the user gave."""
    monkeypatch.setattr(request, "MORE_SECONDS", 0.0)
    (here / "counts.py").write_text(COUNTS)

    assert "UNDETERMINED  limited" in command("check", "counts.py:system").out
    assert "UNDETERMINED" not in command("check", "counts.py:system", "--bound", "seconds=600").out
