"""What was written for 0.5.0 still works, as far as it was new in that release."""

from __future__ import annotations

import shutil
from pathlib import Path

import pytest
from released.answers import assert_keys_of_each, refuted, rows
from released.as_a_user import (
    QUICK,
    clusterproof,
    commands_of,
    commit,
    edit,
    needs,
    quick_check,
)
from released.pytest_runs import by_folder, outcomes_of

pytestmark = [pytest.mark.slow, pytest.mark.as_shipped]

VERSION = "0.5.0"
STUCK = "-f manifests/stuck.yaml"
BOTH = f"{STUCK} -f manifests/budget.yaml --event rollout --event upgrade"
HANGING_ROLLOUT, BLOCKED_DRAIN = ("DaemonSet/gate", "rollout"), ("Deployment/till", "upgrade")


def test_the_files_follow_the_table():
    """Cells and findings keep their keys."""
    ran = quick_check(f"{BOTH} --json a.json --junit a.xml --sarif a.sarif --comment a.md --html a.html")

    assert ran.code == 1
    assert_keys_of_each(ran.data["cells"], "workload event verdict reason limits excuse unchanged properties shown")
    assert ran.cells[BLOCKED_DRAIN]["properties"]["drain-is-not-blocked"] == "REFUTED"
    assert rows(ran.data["findings"], "workload event") >= {HANGING_ROLLOUT, BLOCKED_DRAIN}
    assert ("drain-is-not-blocked", "Deployment/till") in rows(ran.data["findings"], "name object")
    assert b'after rollout"' in Path("a.xml").read_bytes()
    assert b"till" in Path("a.md").read_bytes()
    assert b"till" in Path("a.html").read_bytes()


def test_one_workload_can_be_chosen():
    """An unknown one is refused."""
    ran = quick_check(f"{BOTH} --workload till --json a.json")

    assert (ran.code, refuted(ran)) == (1, {BLOCKED_DRAIN})
    assert quick_check(f"{BOTH} --workload nobody").code == 2


def test_the_parts_of_a_check_are_baselines():
    """Together, they know both flaws."""
    for part in (1, 2):
        assert quick_check(f"{BOTH} --part {part}/2 --json {part}.json").code in (0, 1)

    assert quick_check(f"{BOTH} --baseline 1.json --baseline 2.json").code == 0


@pytest.mark.parametrize(("name", "code"), [("stuck", 1), ("mended", 2)])
def test_an_invalid_object_hides_no_flaw(name, code):
    """Without a flaw, it is bad input."""
    assert quick_check(f"-f manifests/{name}.yaml -f manifests/invalid.yaml --event rollout").code == code


@pytest.mark.parametrize(
    ("words", "code"),
    [
        (f"{BOTH} --accept gate:rollout --accept till:upgrade", 0),
        (f"{STUCK} --event rollout --accept gate:upgrade", 1),
        ("-f manifests/accepted.yaml --event rollout", 0),
        ("manifests/accepted.check.yaml", 0),
        (f"{BOTH} --baseline baselines/two-flaws.json", 0),
        (f"{STUCK} -f manifests/lock.yaml --event rollout --baseline baselines/two-flaws.json", 1),
    ],
)
def test_only_an_accepted_or_known_cell_passes(words, code):
    """An option, an annotation, a check file or a stored baseline names it."""
    assert quick_check(words).code == code


def test_all_pods_restart_at_a_cycle():
    """Then `all` includes that event, which `explore` takes, too."""
    ran = quick_check("-f manifests/quorum.yaml --event all --json a.json")
    explored = clusterproof(
        f"explore {QUICK} --examples 1 --database none -f manifests/quorum.yaml --event all-pods-restart"
    )

    assert (ran.code, explored.code) == (1, 1)
    assert ("StatefulSet/vote", "all-pods-restart") in refuted(ran)


@pytest.mark.parametrize(
    ("words", "codes"),
    [
        ("-f manifests/lock.yaml --event rollout", {1}),
        ("-f manifests/scaled.yaml --event upgrade", {1}),
        ("-f manifests/scaled.yaml --event container-crash --set autoscaled=written", {0, 1, 3}),
        ("-f manifests/scaled.yaml --event container-crash --set autoscaled=max", {0, 1, 3}),
        ("-f manifests/scaled.yaml --event container-crash --set autoscaled=by-demand", {0, 1, 3}),
        ("manifests/named.check.yaml", {1}),
        ("manifests/needs.check.yaml", {0, 3}),
    ],
)
def test_the_new_needs_and_settings_are_known(words, codes):
    """They are a lock, the sizes of an autoscaler, and keys of check files."""
    assert quick_check(words).code in codes


def test_only_a_new_flaw_fails_a_change():
    """A cell says whether it is unchanged."""
    edit(shutil.copy("manifests/stuck.yaml", "moved.yaml"), "443", "444")

    same = quick_check(f"{STUCK} --event rollout --from manifests/stuck.yaml --json a.json")

    assert same.code == 0
    assert same.cells[HANGING_ROLLOUT]["unchanged"] is True
    assert quick_check(f"{STUCK} --event rollout --from manifests/mended.yaml").code == 1
    assert quick_check("-f moved.yaml --event rollout --from manifests/stuck.yaml").code == 0


def test_the_written_workflow_fails_only_a_new_flaw(monkeypatch):
    """Its commands get the options that the action adds, and `init` still writes a check beside its file."""
    drilled, checked = commands_of("workflow.yml")
    monkeypatch.chdir("initialised")
    for name in ("mended", "stuck"):
        shutil.copy(f"../manifests/{name}.yaml", "gate.yaml")
        commit()

    assert clusterproof(f"{checked} --cores 1 --comment ../1.md --from HEAD~1 --bound seconds=3000").code == 1
    assert clusterproof(f"{drilled} --cores 1 --comment ../2.md --from HEAD~1 --fail-on breakage").code in (0, 1)
    assert Path("../1.md").read_bytes()
    assert Path("../2.md").read_bytes()
    assert clusterproof(f"{checked} --cores 1 --comment ../1.md --from HEAD").code == 0
    assert clusterproof("init --workflow").code == 0
    assert b"args: check" in Path(".github/workflows/clusterproof.yml").read_bytes()


@pytest.mark.parametrize(
    "name",
    [
        *("file", "pipe", "scaled", "environment", "lock", "quorum"),
        pytest.param("chart", marks=needs("helm")),
        pytest.param("kustomization", marks=needs("kustomize")),
    ],
)
def test_a_stored_trace_replays(name):
    """It names its sources, which are read again."""
    assert clusterproof(f"replay traces/{name}/trace.json").code == 0


def test_a_stored_trace_runs_a_command_only_with_consent():
    """Without it, the replay is refused, also after an earlier consent."""
    replay = "replay traces/command/trace.json"

    assert clusterproof(replay).code == 2
    assert clusterproof(f"{replay} --run-commands --fetch").code == 0
    assert clusterproof(replay).code == 2


def test_a_stored_trace_is_drawn():
    """It names an environment."""
    assert clusterproof("graph traces/environment/trace.json --out drawn").code == 0


def test_the_tests_of_a_user_keep_their_outcomes():
    """The programs pass, and the pinned tests find their flaws, also one that is pinned anew from a stored trace."""
    rendered = "--ignore tests/pinned/test_chart.py --ignore tests/pinned/test_kustomization.py"

    assert clusterproof("pin traces/command/trace.json tests/again --run-commands --fetch").code == 0
    assert by_folder(outcomes_of(f"tests {rendered}")) == {
        "tests.programs": {"passed": 9},
        "tests.pinned": {"refuted": 3},
        "tests.again": {"refuted": 1},
    }


@pytest.mark.parametrize(
    "name", [pytest.param("chart", marks=needs("helm")), pytest.param("kustomization", marks=needs("kustomize"))]
)
def test_a_pinned_test_renders_its_source(name):
    """It then finds its flaw."""
    assert by_folder(outcomes_of(f"tests/pinned/test_{name}.py")) == {"tests.pinned": {"refuted": 1}}


@pytest.mark.parametrize("name", ["environment", pytest.param("chart", marks=needs("helm"))])
def test_a_pinned_test_passes_once_mended(name):
    """It reads the manifest or the values as they are now."""
    shutil.copy("manifests/mended.yaml", "repository/plain/gate.yaml")
    Path("repository/surge.yaml").write_bytes(b"surge: false")

    assert by_folder(outcomes_of(f"tests/pinned/test_{name}.py")) == {"tests.pinned": {"passed": 1}}
