"""What was written for 0.3.0 still works, as far as it was new in that release."""

from __future__ import annotations

from pathlib import Path

import pytest
from released.answers import assert_keys, assert_keys_of_each, read_json, rows, services, values
from released.as_a_user import (
    check,
    clusterproof,
    drill,
    missing_flags,
    python,
    read_yaml,
)
from released.pytest_runs import NO_PLUGIN, by_folder, outcomes_of

pytestmark = [pytest.mark.slow, pytest.mark.as_shipped]

VERSION = "0.3.0"
EXPLORE = "explore --cores 1 --examples 1"
OVERLAPS = "--overlaps -f manifests/shop.yaml --workers 2 --fault crash-node=0 --fault stop-control-plane=0"
LANGUAGE = "programs/language.py"

DUMP = "-f dumps/saved.json"
"""What `--save-dump` wrote from a real API server.

n1 has one of the two pods of web, n2 the only pod of cart, n3 a pod whose budget allows no eviction, and n4 a pod with
a finalizer.
"""


def options_for(option, file):
    return " ".join(f"{option} {each}" for each in Path(file).read_text(encoding="utf-8").split())


def test_overlaps_keep_their_json():
    """A check file asks for them."""
    ran = clusterproof(f"{EXPLORE} manifests/shop.clusterproof.yaml --json a.json")

    overlaps = ran.data["overlaps"]
    assert (ran.code, ran.data["exit_code"]) == (1, 1)
    assert_keys(overlaps, "seed findings races few_pods not_tried one_event")
    for each in (*overlaps["races"], *overlaps["few_pods"], *overlaps["not_tried"], *overlaps["one_event"]):
        assert_keys(each, "object events")
    assert_keys_of_each(overlaps["findings"], "objects windows cause fix proofs")
    for each in overlaps["findings"]:
        assert_keys_of_each(each["windows"], "events seconds outage_seconds")
        assert_keys_of_each(each["proofs"], "events verdict")
    assert ["rollout", "crash"] in [window["events"] for each in overlaps["findings"] for window in each["windows"]]
    assert ("overlap", "Service/shop") in rows(ran.data["findings"], "name object")


@pytest.mark.parametrize("words", ["--accept 'shop:overlap<=10m'", "--baseline baselines/overlaps.json"])
def test_a_known_overlap_passes(words):
    """It is accepted, or in a stored baseline."""
    assert clusterproof(f"{EXPLORE} {OVERLAPS} --bound seconds=3000 --try-fixes off {words}").code == 0


@pytest.mark.parametrize(
    "words",
    [
        "replay traces/overlap.json",
        "replay traces/outage.json",
        "graph traces/outage.json --out drawn",
        *(f"replay traces/{name}.json --target {LANGUAGE}:{name}" for name in ("together", "asserts", "door")),
    ],
)
def test_a_stored_trace_opens(words):
    """It can be replayed and drawn."""
    assert clusterproof(words).code == 0


def test_pytest_collects_overlaps(capfd):
    """The plugin can also be named by its module."""
    assert outcomes_of("--collect-only -q manifests", plugins="-p clusterproof.checker.pytest_plugin") == {}

    assert any("overlap" in line.partition("::")[2].lower() for line in capfd.readouterr().out.splitlines())


def test_the_new_names_work():
    """They are `about`, `WorkloadState`, `Pod` and `explore_overlaps`."""
    assert python("programs/names.py") == 0


def test_the_pinned_test_finds_its_flaw():
    """Its trace is that of one group of workloads."""
    assert by_folder(outcomes_of("pinned", NO_PLUGIN)) == {"pinned": {"refuted": 1}}


def test_a_drain_can_be_answered_with_yes():
    """The answer has the command to run."""
    ran = drill(f"{DUMP} --drain n1 --json a.json")

    drain = ran.data["drain"]
    assert (ran.code, ran.data["format"], drain["verdict"]) == (0, 1, "yes")
    assert {*drain["command"].split()} >= {"kubectl", "drain", "n1"}
    assert_keys(drain, "nodes text seconds max_seconds cordon_refused conditions outages assumptions pods")


def test_a_drain_can_have_a_condition():
    """Somebody has to remove the finalizer."""
    ran = drill(f"{DUMP} --drain n4 --json a.json")

    assert (ran.code, ran.data["drain"]["verdict"]) == (3, "yes-if")
    assert_keys_of_each(ran.data["drain"]["conditions"], "kind object text accepted")


def test_a_drain_can_be_answered_with_no():
    """One node has an outage, and the other one hangs."""
    ran = drill(f"{DUMP} --drain n2 --drain n3 --json a.json")

    drain = ran.data["drain"]
    pods = {each["node"]: each for each in drain["pods"]}
    assert (ran.code, drain["verdict"]) == (1, "no")
    assert_keys_of_each(drain["outages"], "name seconds stays_down accepted")
    assert_keys_of_each(
        drain["pods"], "namespace name node workload kubectl eviction budgets turn stop_seconds hang replacement"
    )
    assert_keys_of_each(drain["pods"], "loses_empty_dir interrupts_job job_failure conditions assumptions")
    assert_keys(pods["n2"]["replacement"], "node obstacle preempts")
    assert_keys(pods["n3"]["hang"], "kind object text because unless")
    assert (pods["n2"]["kubectl"], pods["n3"]["eviction"], pods["n3"]["budgets"]) == ("evicts", 429, ["ledger"])


def test_the_findings_of_a_drain_can_be_accepted():
    """They keep their names."""
    names = "--accept example.com/hold:foreign-finalizer --accept drain-condition --accept job-fails"

    assert drill(f"{DUMP} --drain n2 --drain n4 --accept 'cart:upgrade<=10m' {names}").code == 0


def test_a_saved_dump_opens():
    """It knows what was not listed, and `--node` answers for a drain, too."""
    ran = drill(f"{DUMP} --node n2 --event upgrade --json a.json")

    assert (ran.code, ran.data["drain"]["verdict"]) == (1, "no")
    assert drill("-f dumps/without-budgets.json --drain n3").code == 3
    assert missing_flags("drill", "--save-dump") == set()


def test_every_code_is_still_known():
    """Each can be explained, and each rule can be accepted."""
    assert drill(options_for("--explain", "codes.txt")).code == 0
    assert drill(f"-f manifests/shop.yaml --event container-crash {options_for('--accept', 'rules.txt')}").code == 0


def test_storage_classes_count():
    """A rollout hangs on the zonal disk, and not on the shared one."""
    ran = drill("-f repositories/disks --event rollout --json a.json --sarif a.sarif")

    zonal, shared = (services(ran)[name]["events"]["rollout"] for name in ("files", "d"))
    assert (ran.code, bool(zonal["stuck"]), bool(shared["stuck"])) == (1, True, False)
    assert_keys_of_each(ran.data["causes"], "level code title workload object field file line fixes outages")
    cause = next(each for each in ran.data["causes"] if each["code"] == "multi-attach")
    assert_keys_of_each(cause["outages"], "name event inherited_from")
    assert "feared" in shared
    assert ran.data["coverage"]["units"][0]["deployed_by"] == "user"
    assert "multi-attach" in {each["properties"]["code"] for each in read_json("a.sarif")["runs"][0]["results"]}


def test_the_new_keys_of_kinds_count():
    """They are `stopped`, `unread` and `otherPods`."""
    ran = drill("-f kinds/objects.yaml --kinds kinds/kinds.yaml --event container-crash --json a.json")

    assert ran.code in (0, 1)
    assert [*services(ran)] == ["awake"]
    assert ran.data["coverage"]["not_drilled"]
    assert "replica-count" in values(ran.data["warnings"], "rule")


@pytest.mark.parametrize(
    ("words", "codes"),
    [("alone", {0}), ("together", {1}), ("asserts", {1, 4}), ("door --timing ticks", {1}), ("waiting --strict", {0})],
)
def test_a_specification_keeps_its_verdict(words, codes):
    """They have procedures, a failed assert, ticks, and `network.waiting`."""
    assert check(f"{LANGUAGE}:{words}").code in codes


def test_a_limit_fails_a_strict_check():
    """The JSON names it."""
    ran = check(f"{LANGUAGE}:limited --strict --json a.json")

    limits = ran.data["properties"][0]["limits"]
    assert_keys_of_each(limits, "code about text")
    assert (ran.code, limits[0]["code"]) == (3, "network-entries")


def test_the_action_keeps_its_input_and_its_output(checkout):
    """They are `cache`, which is not required, and `id`."""
    action = read_yaml(checkout.root / "action.yml")

    assert not action["inputs"]["cache"].get("required")
    assert action["outputs"]["id"]
