"""What was written for 0.2.0 still works, as far as it was new in that release."""

from __future__ import annotations

import shutil
from pathlib import Path

import pytest
from released.answers import services, values
from released.as_a_user import (
    check,
    clusterproof,
    drill,
    edit,
    in_a_new_process,
    python,
    read_yaml,
)
from released.pytest_runs import NO_PLUGIN, by_folder, outcomes_of

pytestmark = [pytest.mark.slow, pytest.mark.as_shipped]

VERSION = "0.2.0"
CRASH = "--event container-crash"
BREAKAGE = "--fail-on breakage"
DRAINS = "-f dumps/healthy.yaml --event upgrade"
PROCESSES = "programs/processes.py"


def test_fail_on_tells_a_weakness_from_breakage():
    """The only pod of cart is down when it crashes, and the option wins over the file."""
    lenient = drill("-f repositories/lenient --json 1.json")
    strict = drill("-f repositories/lenient --fail-on outages --json 2.json")

    assert (lenient.code, lenient.data["exit_code"], strict.code) == (0, 0, 1)
    assert values(lenient.data["findings"], "weakness") == {True}
    assert {isinstance(each["excuse"], str | None) for each in services(lenient)["cart"]["events"].values()} == {True}
    assert any(not each.get("weakness") for each in strict.data["findings"])


@pytest.mark.parametrize(
    ("words", "code"),
    [
        (f"-f manifests/single.yaml {CRASH}", 1),
        ("-f dumps/crashing.yaml", 1),
        ("-f manifests/selector.yaml --from manifests/single.yaml --event change", 2),
        ("-f manifests/single.yaml -f manifests/mistake.yaml --from manifests/single.yaml --event change", 1),
    ],
)
def test_breakage_fails(words, code):
    """That is a named event, a Service that is down now, a refused update, or a new mistake."""
    assert drill(f"{words} {BREAKAGE}").code == code


def test_a_change_says_what_it_simulates():
    """Neither a new weakness nor a field that is not checked fails."""
    edit(shutil.copy("manifests/double.yaml", "arguments.yaml"), 'image: "app:1"', 'image: "app:1", args: [--quiet]')

    weaker = drill(f"-f manifests/single.yaml --from manifests/double.yaml {BREAKAGE} --json 1.json")
    unchecked = drill("-f arguments.yaml --from manifests/double.yaml --event change --json 2.json")

    assert (weaker.code, unchecked.code) == (0, 0)
    assert isinstance(weaker.data["change"]["text"], str)
    for change, keys in (
        (weaker.data["change"], ["simulated"]),
        (unchecked.data["change"], ["simulated", "not_checked"]),
    ):
        by_workload = {name: fields for key in keys for name, fields in change[key].items()}
        assert isinstance(by_workload["Deployment/cart"], list)
        assert by_workload["Deployment/cart"]


@pytest.mark.parametrize(
    ("words", "code"),
    [
        (f"{DRAINS} --node n1 --node n2", 1),
        (f"-f dumps/healthy.yaml --node n2 --node n1 {BREAKAGE}", 1),
        (f"{DRAINS} --node n2 --node n3", 0),
    ],
)
def test_each_named_node_counts(words, code):
    """The only pod of cart is on n1."""
    assert drill(words).code == code


def test_the_new_rules_can_be_accepted():
    """So can the drain."""
    rules = """dead-port foreign-finalizer host-path last-pods-drained missing-budgets near-memory-limit network-disk
        other-version replacement-fails shared-file-system unknown-owner unread-kind unwritten-namespace"""
    options = " ".join(f"--accept {each}" for each in rules.split())

    assert drill(f"{DRAINS} --node n1 --node n2 --accept 'cart: upgrade<=10m' {options}").code == 0


def test_the_file_that_init_wrote_opens():
    """Its sources replace the guess, and its weaknesses do not fail."""
    ran = drill("-f repositories/written --json a.json")

    assert (ran.code, [*services(ran)], ran.data["coverage"]["guessed"]) == (0, ["cart"], False)
    assert ran.data["findings"]


def test_a_file_of_kinds_may_name_a_storage_class():
    """Its single pod has an outage."""
    assert drill(f"-f kinds/objects.yaml --kinds kinds/kinds.yaml {CRASH}").code == 1


@pytest.mark.parametrize(
    ("name", "words"),
    [
        ("weaknesses", f"drill -f repositories/lenient {CRASH} --fail-on outages"),
        ("nodes", f"drill {DRAINS} --node n1 --node n2"),
        ("from", f"drill -f manifests/single.yaml {CRASH}"),
        ("race", f"check {PROCESSES}:race"),
    ],
)
def test_a_stored_baseline_knows_its_findings(name, words):
    """The file baselines/written has the commands that wrote them."""
    assert clusterproof(f"{words} --cores 1 --baseline baselines/{name}.json").code == 0


@pytest.mark.parametrize("name", ["swap", "resumes", "budgeted", "branches", "punctual"])
def test_correct_processes_pass(name):
    """Together, they use every name for processes."""
    assert check(f"{PROCESSES}:{name}").code == 0


@pytest.mark.parametrize("name", ["race", "restarts", "lingers", "late"])
def test_flawed_processes_fail(name):
    """Their stored traces replay."""
    assert check(f"{PROCESSES}:{name}").code == 1
    assert clusterproof(f"replay traces/{name}.json --target {PROCESSES}:{name}").code == 0


def test_processes_work_beyond_a_check():
    """They can be explored and pinned, and the program steps through them."""
    assert clusterproof(f"explore --cores 1 {PROCESSES}:race --seed 1").code == 1
    assert clusterproof(f"pin traces/race.json again --target {PROCESSES}:race").code == 0
    assert python(PROCESSES) == 0


def test_the_pinned_tests_find_their_flaws():
    """They need no plugin."""
    assert by_folder(outcomes_of("pinned", NO_PLUGIN)) == {"pinned": {"refuted": 4}}


def test_a_pinned_test_passes_once_mended():
    """It reads the program as it is now."""
    edit(PROCESSES, "s.paid += 1", "s.paid = 1")

    assert by_folder(outcomes_of("pinned/test_paid_once.py", NO_PLUGIN)) == {"pinned": {"passed": 1}}


def test_an_operator_leaves_no_file():
    """It may write into its scratch folder, and a write elsewhere refutes nothing."""
    assert in_a_new_process("check --cores 1 programs/operator/sketch.py:inside") == 0
    assert in_a_new_process("check --cores 1 programs/operator/sketch.py:outside") in (0, 2, 3)
    assert not Path("programs/operator/written").exists()
    assert not Path("/operator-data").exists()


def test_the_action_keeps_its_input(checkout):
    """It is `fail-on`, and is not required."""
    assert not read_yaml(checkout.root / "action.yml")["inputs"]["fail-on"].get("required")
