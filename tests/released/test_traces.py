"""Each stored trace is drawn as it was recorded, and replays while today's model agrees."""

import json
import runpy
import shutil
from pathlib import Path

import pytest
from released.answers import read_json
from released.as_a_user import clusterproof, in_a_new_process, skip_without
from released.stored import lines_of, stored
from support.harness.effort import all_if_full, every_fourth

from clusterproof.testing import replay

pytestmark = [pytest.mark.slow, pytest.mark.as_shipped]

REPLAYS = dict(line.partition(" ")[::2] for line in lines_of("replays.txt"))
OF_TESTS = {
    "0.7.0/traces/scheduler/trace.json": "programs/planted.py",
    **{f"0.8.0/traces/{name}/trace.json": "programs/own.py" for name in ("moved", "removed", "replaced", "timed")},
    **{f"0.9.0/traces/{name}/trace.json": "programs/own.py" for name in ("closed", "grown")},
    "0.10.0/traces/sweeping/trace.json": "programs/own.py",
}
"""The traces that name no target, because a test has built their system. Its function has the name of their folder."""
ONLY_RECORDED = (
    "0.5.0/traces/timeless_loop.json",  # its loop is no counterexample once time passes
    "0.9.0/repositories/base.json",  # today's guess does not read the folder of its workload
)
TRACES = stored("trace", [*REPLAYS, *OF_TESTS, *ONLY_RECORDED])
RENDERED_BY = {
    "helm": ("0.5.0/traces/chart/", "0.6.0/traces/published/", "0.9.0/repositories/chart-"),
    "kustomize": ("0.5.0/traces/kustomization/", "0.9.0/repositories/base", "0.9.0/repositories/flux"),
}


@pytest.fixture
def put_back(enter, monkeypatch):
    """Return a function that enters the folder in which a trace was written, and returns the path of that trace."""

    def at_its_place(name):
        for program, prefixes in RENDERED_BY.items():
            if name.startswith(prefixes):
                skip_without(program)
        file = Path(enter(name))
        if file.parent.name != "repositories":
            return file.as_posix()
        monkeypatch.chdir(file.with_suffix(""))
        Path(".git/traces").mkdir(parents=True)  # no search of the repository finds the trace there
        Path(".git/HEAD").touch()
        return shutil.copy(f"../{file.name}", ".git/traces/trace.json")

    return at_its_place


@pytest.fixture
def alone(enter, tmp_path, monkeypatch):
    """Return a function that enters a folder with only one trace, as trace.json, and returns what that says."""

    def in_an_empty_folder(name):
        folder = tmp_path / "far/from/other/tests"  # the relative paths of a trace lead upwards
        folder.mkdir(parents=True)
        shutil.move(enter(name), folder / "trace.json")
        copy = Path.cwd()
        monkeypatch.chdir(folder)
        shutil.rmtree(copy)
        return read_json("trace.json")["#meta"]

    return in_an_empty_folder


def faults_of(recorded):
    """Return the names of the faults among the steps of a trace, as a story writes them."""
    steps = (step for step, _ in recorded["run"]["steps"] if step.startswith("fault."))
    return {each.removeprefix("fault.").partition("(")[0].replace("_", "-") for each in steps}


@pytest.mark.parametrize("name", TRACES)
def test_a_trace_is_drawn_from_its_file_alone(name, alone):
    """Neither its picture nor its story needs the manifests or the program."""
    recorded = alone(name)

    drawn, told = clusterproof("graph trace.json --out drawn"), clusterproof("replay trace.json")

    assert drawn.code == 0
    assert (recorded["object"] or "").rpartition("/")[2] in Path("drawn/trace.dot").read_text(encoding="utf-8")
    assert told.code in (0, 2)
    assert recorded["property"] in told.out
    assert {each for each in faults_of(recorded) if each not in told.out.replace("_", "-")} == set()


def test_each_trace_is_listed_once():
    """A trace replays, needs the system of a test, or has a reason for which it is only recorded."""
    assert sorted([*REPLAYS, *OF_TESTS, *ONLY_RECORDED]) == stored("trace")


@pytest.mark.parametrize("name", all_if_full(REPLAYS, always=every_fourth(REPLAYS)))
def test_a_listed_trace_replays(name, put_back):
    """Its steps break its claim in today's model."""
    words = f"replay {put_back(name)} {REPLAYS[name]}"

    assert (in_a_new_process(words) if "/operator/" in words else clusterproof(words).code) == 0


@pytest.mark.parametrize("name", OF_TESTS)
def test_the_trace_of_a_test_replays_in_python(name, enter):
    """All its steps are possible in the system of that test."""
    file = Path(enter(name))
    system = runpy.run_path(OF_TESTS[name])[file.parent.name]()

    assert len(replay(system, file)) == len(read_json(file)["#meta"]["run"]["steps"]) + 1


@pytest.mark.parametrize("name", [*OF_TESTS, *ONLY_RECORDED])
def test_a_trace_that_cannot_be_replayed_tells_its_story(name, put_back):
    """`replay` prints what was recorded, and exits with 2."""
    file = put_back(name)

    ran = clusterproof(f"replay {file}")

    assert ran.code == 2
    assert read_json(file)["#meta"]["property"] in ran.out


def test_a_changed_guess_is_not_blamed_on_the_manifests(put_back):
    """The files of this repository are as they were, but today's guess reads other ones."""
    ran = clusterproof(f"replay {put_back('0.9.0/repositories/base.json')}")

    assert "today's guess" in ran.err
    assert "manifests have changed" not in ran.said


def test_a_trace_runs_a_command_only_with_consent(enter):
    """Without it, the replay is refused, also after an earlier consent."""
    words = f"replay {enter('0.5.0/traces/command/trace.json')}"

    assert [clusterproof(f"{words} {option}").code for option in ("", "--run-commands", "")] == [2, 0, 2]


@pytest.mark.parametrize(
    "name",
    [
        "0.1.0/traces/built-in-fault.json",
        "0.2.0.dev1/traces/files.json",
        "0.2.0.dev2/traces/drill.itf.json",
        "0.10.0/placements/loss-among-clerks/trace.json",
    ],
)
def test_kubectl_looks_into_a_trace(name, enter):
    """It lists the pods after the first step."""
    ran = clusterproof(f"kubectl {enter(name)}@1 get pods -o json")

    assert ran.code == 0
    assert json.loads(ran.out)["items"]


@pytest.mark.parametrize("name", [each for each in TRACES if "/placements/" in each])
def test_a_trace_of_a_placement_does_not_begin_in_the_first(name, enter):
    """Such a trace must find its initial state again if the states get other numbers."""
    assert read_json(enter(name))["#meta"]["run"]["initial"] > 0
