"""What was written for 0.4.0 still works, as far as it was new in that release."""

from __future__ import annotations

import json
import shutil
from pathlib import Path
from xml.etree import ElementTree as ET

import pytest
from released.answers import assert_keys_of_each, read_json, verdicts
from released.as_a_user import (
    QUICK,
    check,
    clusterproof,
    drill,
    quick_check,
)
from released.pytest_runs import by_folder, outcomes_of

pytestmark = [pytest.mark.slow, pytest.mark.as_shipped]

VERSION = "0.4.0"
STUCK = "-f manifests/stuck.yaml"
BUDGET = "-f manifests/budget.yaml"
GATE = "DaemonSet/gate"

DUMP = "-f dumps/saved.json"
"""What `--save-dump` wrote. Both pods of web are on n1, and their budget lets one go at a time; n5 is empty."""


def test_all_events_keep_their_names_and_files():
    """Only the rollout hangs."""
    ran = quick_check(f"{STUCK} --event all --json a.json --out found --junit a.xml --sarif a.sarif")

    others = ("container-crash", "upgrade", "worker-lost", "control-plane-away")
    assert (ran.code, verdicts(ran)[GATE, "rollout"]) == (1, "REFUTED")
    assert {verdicts(ran)[GATE, each] for each in others} == {"PROVED"}
    assert_keys_of_each(ran.data["cells"], "workload event verdict reason")
    assert all(isinstance(each, str) for each in ran.data["excused"])
    assert any("gate" in each for each in ran.data["excused"])
    assert read_json("a.sarif")["runs"][0]["results"]
    assert ET.parse("a.xml").find(".//failure") is not None
    assert {each.suffix for each in Path("found").iterdir()} >= {".json", ".svg", ".dot", ".md"}


def test_only_the_named_events_are_checked():
    """The option may be repeated."""
    ran = quick_check("-f manifests/mended.yaml --event rollout --event container-crash --json a.json")

    assert (ran.code, verdicts(ran)) == (0, {(GATE, "rollout"): "PROVED", (GATE, "container-crash"): "PROVED"})


@pytest.mark.parametrize(
    ("words", "code"),
    [
        ("--event no-such-event", 2),
        ("--event rollout --accept gate:replicas-converge", 0),
        ("--event rollout --baseline baselines/stuck.json", 0),
        (f"{BUDGET} --event upgrade --baseline baselines/stuck.json --stop-at-first", 1),
    ],
)
def test_a_check_of_events_keeps_its_exit_code(words, code):
    """An unknown event is refused, and an accepted or known flaw hides no new one."""
    assert quick_check(f"{STUCK} {words}").code == code


def test_a_check_file_names_events(monkeypatch):
    """One has a need of the API server, and `init` wrote the other one."""
    ran = quick_check("manifests/watcher.check.yaml --json a.json")

    assert (ran.code, verdicts(ran)["Deployment/watcher", "control-plane-away"]) == (1, "REFUTED")
    assert drill("--explain needs-api-server").code == 0
    monkeypatch.chdir("repository")
    assert check("--try-fixes off --stop-at-first").code == 1


def test_explore_takes_an_event():
    """It finds the blocked drain."""
    assert clusterproof(f"explore {QUICK} --examples 1 --database none {BUDGET} --event upgrade").code == 1


def test_a_check_without_events_keeps_its_exit_code():
    """It only says that the rollout was not searched."""
    ran = quick_check(f"{STUCK} --json a.json")

    assert ran.code == 0
    assert "gate" in json.dumps(ran.data["unrecovered"])
    assert "unsearched-event" in {limit["code"] for each in ran.data["properties"] for limit in each.get("limits", ())}


@pytest.mark.parametrize(
    "words",
    [
        *(f"replay traces/{name}.json" for name in ("rollout", "upgrade", "control-plane-away")),
        "graph traces/rollout.json --out drawn",
        "pin traces/upgrade.json again",
    ],
)
def test_a_stored_trace_opens(words):
    """It can be replayed, drawn and pinned."""
    assert clusterproof(words).code == 0


def test_the_tests_of_a_user_keep_their_outcomes():
    """The programs pass, and the pinned tests find their flaws."""
    programs = {"passed": 14} if shutil.which("helm") else {"passed": 13, "skipped": 1}

    assert by_folder(outcomes_of("pinned programs")) == {"pinned": {"refuted": 2}, "programs": programs}


def test_pytest_collects_the_events_of_a_check_file():
    """The name of a test has its event and its workload."""
    outcomes = {end for name, end in outcomes_of("manifests").items() if f"after-rollout[{GATE}]" in name}

    failures = outcomes - {"passed", "skipped"}
    assert failures
    assert all("REFUTED" in each and "delete this test" not in each for each in failures)


def test_a_pinned_test_passes_once_mended():
    """It reads the manifest as it is now."""
    shutil.copy("manifests/mended.yaml", "manifests/stuck.yaml")

    assert by_folder(outcomes_of("pinned/test_rollout.py")) == {"pinned": {"passed": 1}}


def test_a_drain_says_what_it_waits_for():
    """Its command then has a timeout."""
    ran = drill(f"{DUMP} --drain n1 --json a.json")

    assert (ran.code, ran.data["drain"]["verdict"]) == (0, "yes")
    assert "web" in json.dumps(ran.data["drain"]["waits_for"])
    assert "--timeout" in ran.data["drain"]["command"]


@pytest.mark.parametrize(
    ("words", "code"),
    [
        (f"{DUMP} --drain n1 --fail-on waits", 3),
        (f"{DUMP} --drain n5 --fail-on waits", 0),
        ("-f dumps/without-budgets.json --drain n3", 3),
    ],
)
def test_a_drain_keeps_its_exit_code(words, code):
    """A wait can fail it, and a saved dump keeps its gaps."""
    assert drill(words).code == code
