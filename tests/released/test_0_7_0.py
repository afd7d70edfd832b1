"""What was written for 0.7.0 still works, as far as it was new in that release."""

from __future__ import annotations

from pathlib import Path

import pytest
from released.answers import assert_keys_of_each, refuted, rows, values, verdicts
from released.as_a_user import (
    clusterproof,
    commands_of,
    delete_lines,
    drill,
    edit,
    quick_check,
)
from released.pytest_runs import by_folder, outcomes_of

pytestmark = [pytest.mark.slow, pytest.mark.as_shipped]

VERSION = "0.7.0"
TILL = "Deployment/shop/till"
ZONES = "-f manifests/zones.yaml --event worker-lost"
CRASHING = "-f manifests/crashing.yaml --event upgrade"
REFUSED = "-f manifests/sound.yaml -f manifests/refused.yaml"
CRASH = "--event container-crash"


@pytest.mark.parametrize("command", ["check", "explore", "drill"])
def test_the_long_help_lists_rare_flags(command):
    """One of them is `--cores`."""
    ran = clusterproof(f"{command} --help-all")

    assert (ran.code, "--cores" in ran.out) == (0, True)


def test_the_capacity_keeps_its_json():
    """Only the loss of a zone does not fit, and what is left is in millicores and bytes."""
    ran = quick_check(f"{ZONES} --event zone-lost --json a.json")

    capacity = ran.data["capacity"]
    assert (ran.code, refuted(ran)) == (1, {(TILL, "zone-lost")})
    assert_keys_of_each(capacity, "event fit worst losses")
    for each in capacity:
        assert_keys_of_each(each["losses"], "name nodes pool fit left without_room waiting is_proved_by_sum added_by")
    assert rows(capacity, "event fit") >= {("worker-lost", "fits in every order"), ("zone-lost", "does not fit")}
    (worst,) = (loss for each in capacity for loss in each["losses"] if loss["name"] == each["worst"] == "a")
    assert (sorted(worst["nodes"]), worst["without_room"]) == (["main-1", "main-2"], [TILL])
    assert (worst["left"]["cpu"], worst["left"]["memory"]) == (-2000, 2**34)
    assert (worst["is_proved_by_sum"], worst["added_by"]) == (True, None)


def test_a_dump_fails_only_what_is_asked():
    """No zone is lost by itself, but a manifest after the dump counts."""
    assert quick_check(ZONES).code == 0
    assert quick_check(f"{ZONES} -f manifests/larger.yaml").code == 1


def test_a_pool_that_can_grow_passes():
    """The JSON names the new node, and the limits of the input."""
    ran = quick_check("-f manifests/growing.yaml --event worker-lost --json a.json")

    assert ran.code == 0
    assert "new-node" in values(ran.cells[TILL, "worker-lost"]["limits"], "code")
    assert ran.data["capacity"][0]["losses"][0]["added_by"]
    assert "unmodelled-version" in values(ran.data["input_limits"], "code")


def test_what_is_broken_now_does_not_pass():
    """The JSON also names what the dump lacks."""
    ran = quick_check(f"{CRASHING} --json a.json")

    assert ran.code in (1, 3)
    assert_keys_of_each(ran.data["broken_now"], "code object text workloads events")
    assert "down-now" in values(ran.data["broken_now"], "code")
    assert "budgets" in ran.data["blind_spots"]


def test_what_is_broken_now_can_be_accepted():
    """That proves nothing."""
    names = ["till:down-now", "pods-not-ready", "rollout-now", "node-problem", "budget-blocks-now"]

    ran = quick_check(f"{CRASHING} --json a.json {' '.join(f'--accept {each}' for each in names)}")

    assert ran.code == 0
    assert verdicts(ran)[TILL, "upgrade"] != "PROVED"


def test_invalid_objects_can_be_accepted():
    """Their codes keep their names."""
    accepted = "--accept prices:invalid-field --accept clerk:unknown-field --accept reader:removed-api"

    assert quick_check(f"{REFUSED} {CRASH} {accepted}").code == 0


def test_a_stored_baseline_knows_only_its_invalid_objects():
    """A further one fails."""
    known = f"{REFUSED} {CRASH} --baseline baselines/invalid.json"

    ran = quick_check(f"{known} -f manifests/also-refused.yaml --json a.json")

    failing = [each for each in ran.data["mistakes"] if each["effect"] == "fails"]
    assert (quick_check(known).code, ran.code) == (0, 1)
    assert {(each["code"], each["object"].split(",")[0], bool(each["known"])) for each in failing} >= {
        ("invalid-field", "Role/prices", True),
        ("unknown-field", "ServiceAccount/clerk", True),
        ("removed-api", "Role/reader", True),
        ("invalid-field", "Role/taxes", False),
    }


def test_the_stored_baseline_of_a_drill_knows_them_too():
    """A further one fails."""
    known = f"{REFUSED} --event rollout --baseline baselines/drill.json"

    assert (drill(known).code, drill(f"{known} -f manifests/also-refused.yaml").code) == (0, 1)


def test_the_nightly_workflow_finds_a_blocked_drain(monkeypatch):
    """It writes the traces that the workflow uploads."""
    _, nightly, _ = commands_of("workflow.yml")
    monkeypatch.chdir("nightly")

    ran = clusterproof(f"{nightly} --cores 1 --try-fixes off --examples 10 --seed 1 --json ../a.json")

    assert ran.code == 1
    assert ran.data["scenarios"]
    assert ("Deployment/till", "upgrade") in refuted(ran)
    assert any(Path("traces").glob("*.json"))


@pytest.mark.parametrize(
    "words",
    [
        *(f"replay traces/{name}/trace.json" for name in ("zone", "scenario", "tied")),
        "graph traces/kubelet/trace.json --target programs/planted.py:kubelet --out drawn",
    ],
)
def test_a_stored_trace_opens(words):
    """It can be replayed, and one with a replaced action can be drawn."""
    assert clusterproof(words).code == 0


def test_the_tests_of_a_user_keep_their_outcomes():
    """The programs pass, and the pinned tests find their flaws, also one that is pinned anew from a stored trace."""
    assert clusterproof("pin traces/scenario/trace.json tests/again").code == 0

    assert by_folder(outcomes_of("tests")) == {
        "tests.programs": {"passed": 13},
        "tests.pinned": {"refuted": 4},
        "tests.again": {"refuted": 1},
    }


def test_the_pinned_tests_pass_once_mended():
    """They read the manifests and the program as they are now."""
    edit("programs/planted.py", "IS_MENDED = False", "IS_MENDED = True")
    edit("manifests/zones.yaml", "cpu: '4'", "cpu: '8'")
    edit("manifests/quota.yaml", 'pods: "4"', 'pods: "5"')
    delete_lines("manifests/tied.yaml", "nodeSelector")

    assert by_folder(outcomes_of("tests/pinned")) == {"tests.pinned": {"passed": 4}}
