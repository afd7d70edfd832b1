"""What was written for 0.6.0 still works, as far as it was new in that release."""

from __future__ import annotations

import shutil

import pytest
from released.answers import assert_keys, assert_keys_of_each, read_json, rows, values
from released.as_a_user import (
    check,
    clusterproof,
    commands_of,
    commit,
    drill,
    edit,
    needs,
    posted_by,
    quick_check,
)
from released.pytest_runs import by_folder, outcomes_of

pytestmark = [pytest.mark.slow, pytest.mark.as_shipped]

VERSION = "0.6.0"
TYPO = "-f manifests/typo.yaml"
CRASH = "--event container-crash"
OF_THE_CHART = "tests/pinned/test_of_published.py"
DUMP = "-f manifests/dump.yaml -n shop --event worker-lost"


def test_a_shortage_keeps_its_json():
    """The dump cannot lose a worker, and CPU is in millicores."""
    ran = check(f"--bound seconds=3000 {DUMP} --json a.json --sarif a.sarif")

    room, shortages = ran.data["room"], ran.data["shortages"]
    assert ran.code == 1
    assert_keys(room, "can_lose_a_worker text workers closed own_pods other_pods size has_placement margin")
    assert rows([room], "can_lose_a_worker workers own_pods other_pods") == {("no", 2, 1, 1)}
    assert_keys_of_each(shortages, "events objects struck pool pool_nodes resources waiting nodes like at_least enough")
    assert_keys_of_each(shortages[0]["waiting"], "pod workload requests")
    assert_keys_of_each(shortages[0]["nodes"], "name size pods closed")
    assert_keys_of_each(shortages[0]["enough"], "like number")
    assert shortages[0]["waiting"][0]["requests"]["cpu"] == 3000
    assert any("unschedulable" in each["codes"] for each in ran.data["findings"])
    results = read_json("a.sarif")["runs"][0]["results"]
    assert any("unschedulable" in each.get("properties", {}).get("codes", ()) for each in results)


def test_a_further_node_makes_room():
    """It is given beside the dump."""
    ran = quick_check(f"{DUMP} -f manifests/third-node.yaml --json a.json")

    assert ran.code == 0
    assert ran.data["room"]["can_lose_a_worker"] in ("yes", "yes, but")
    assert_keys(ran.data["room"]["margin"], "percent in_every_placement")


def test_a_stored_baseline_knows_its_shortage():
    """The nodes are in a file of their own."""
    cluster = "-f manifests/large.yaml --nodes manifests/nodes.yaml"

    assert quick_check(f"{cluster} --event worker-lost --baseline baselines/shortage.json").code == 0


def test_a_stored_baseline_knows_only_its_mistake():
    """A further one fails."""
    ran = quick_check(f"{TYPO} {CRASH} -f manifests/port.yaml --baseline baselines/mistake.json --json a.json")

    assert ran.code == 1
    assert_keys_of_each(ran.data["mistakes"], "code object workloads effect text fix file line accepted known")
    mistakes = {(each["code"], each["effect"], bool(each["known"])) for each in ran.data["mistakes"]}
    assert mistakes >= {("wrong-selector", "fails", True), ("never-answers", "fails", False)}
    assert quick_check(f"{TYPO} {CRASH} --baseline baselines/mistake.json").code == 0


def test_a_check_knows_the_codes():
    """They can be accepted and explained, and a refused update has one."""
    accepted = "--accept till:wrong-selector --accept till:eviction-refused"

    ran = quick_check(f"-f manifests/selector.yaml --from manifests/sound.yaml {CRASH} --json a.json")

    assert ran.code == 1
    assert "refused-update" in values(ran.data["mistakes"], "code")
    assert quick_check(f"{TYPO} -f manifests/budget.yaml --event upgrade {accepted}").code == 0
    assert clusterproof("check --explain multi-attach").code == 0


def test_a_drill_takes_all_events():
    """It has an answer."""
    assert drill("-f manifests/sound.yaml --event all").code in (0, 1)


def test_stored_news_are_not_misread():
    """Another release may refuse these files with exit code 2."""
    assert clusterproof("comment --check news/check.json --check news/nothing.json --drill news/drill.json").code in (
        1,
        2,
    )
    assert clusterproof("comment --check news/nothing.json").code in (0, 2)


def test_the_written_workflow_comments_only_on_a_new_mistake(monkeypatch):
    """Its commands get the options that the action adds, and its last step runs as it is."""
    drilled, checked = commands_of("workflow.yml")
    checked += " --cores 1 --comment ../1.md --news ../1.news --bound seconds=3000"
    drilled += " --cores 1 --comment ../2.md --news ../2.news --fail-on breakage"
    monkeypatch.chdir("initialised")
    commit()
    shutil.copy("../manifests/typo.yaml", "till.yaml")
    commit()

    assert [clusterproof(f"{each} --from HEAD~1").code for each in (checked, drilled)] == [1, 1]
    assert "wrong-selector" in posted_by("../workflow.yml", CHECK="1.news", DRILL="2.news")
    assert [clusterproof(f"{each} --from HEAD").code for each in (checked, drilled)] == [0, 0]
    assert posted_by("../workflow.yml", CHECK="1.news", DRILL="2.news") == ""
    assert clusterproof("comment --check ../1.news --drill ''").code == 1  # a step without a result is news


@pytest.mark.parametrize(
    "words",
    [
        *(f"replay traces/{name}/trace.json" for name in ("shortage", "dump", "unread", "rollout")),
        pytest.param("replay traces/published/trace.json", marks=needs("helm")),
        "replay traces/wide/trace.json --target programs/purse.py:system",
        "replay traces/process/trace.json --target programs/sweeper.py:system",
        "graph traces/dump/trace.json --out drawn",
    ],
)
def test_a_stored_trace_opens(words):
    """It can be replayed and drawn."""
    assert clusterproof(words).code == 0


def test_the_programs_keep_their_flaws():
    """One has a setting with many digits, and the other one a process on a cluster."""
    wide = "programs/purse.py:system --set balance=1000000000000"

    assert clusterproof(f"explore {wide} --cores 1 --seed 1 --database none").code == 1
    assert quick_check("programs/sweeper.py:system").code == 1


def test_the_tests_of_a_user_keep_their_outcomes():
    """The programs pass, and the pinned tests find their flaws, also one that is pinned anew from a stored trace."""
    assert clusterproof("pin traces/dump/trace.json tests/again").code == 0

    assert by_folder(outcomes_of(f"tests --ignore {OF_THE_CHART}")) == {
        "tests.programs": {"passed": 8},
        "tests.pinned": {"refuted": 6},
        "tests.again": {"refuted": 1},
    }


def test_the_pinned_tests_pass_once_mended():
    """They read the manifests and the programs as they are now."""
    for file in ("programs/purse.py", "programs/sweeper.py"):
        edit(file, "IS_MENDED = False", "IS_MENDED = True")
    for file in ("manifests/nodes.yaml", "manifests/dump.yaml"):
        edit(file, "cpu: '4'", "cpu: '8'")
    edit("manifests/budget.yaml", "minAvailable", "maxUnavailable")

    assert by_folder(outcomes_of(f"tests/pinned --ignore {OF_THE_CHART}")) == {"tests.pinned": {"passed": 6}}


@needs("helm")
def test_the_pinned_test_of_a_chart_passes_only_once_mended():
    """It renders the chart as it is now."""
    assert by_folder(outcomes_of(OF_THE_CHART)) == {"tests.pinned": {"refuted": 1}}
    edit("published/charts/till/templates/till.yaml", "minAvailable", "maxUnavailable")
    assert by_folder(outcomes_of(OF_THE_CHART)) == {"tests.pinned": {"passed": 1}}
