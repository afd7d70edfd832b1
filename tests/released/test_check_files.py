"""Each stored check file opens, and its keys keep their effect."""

from pathlib import Path

import pytest
from released.answers import pods_of_services, rows, services
from released.as_a_user import QUICK, clusterproof, drill, needs, skip_without
from released.pytest_runs import outcomes_of
from released.stored import stored
from support.harness.effort import skip_unless_full

pytestmark = [pytest.mark.slow, pytest.mark.as_shipped]

DRILL, CHECK = "drill --cores 1 {}", f"check {QUICK} {{}}"
CRASH = "--event container-crash"
DECLARED = "0.2.0.dev3/repositories/declared/clusterproof.yaml"
UNREDUCED = "--engine reference --symmetry off --slicing off --orders all"

RUNS = {
    "0.1.0/every-key.yaml": {CHECK: {1}},
    "0.2.0.dev1/checks/built-in.yaml": {DRILL: {0}},
    "0.2.0.dev1/checks/delete-namespace.yaml": {CHECK: {0, 1}},
    "0.2.0.dev1/checks/every-action-and-fault.yaml": {f"check --cores 1 {{}} {UNREDUCED}": {0, 1}},
    "0.2.0.dev1/checks/every-key.yaml": {CHECK: {0}, DRILL: {0}},
    "0.2.0.dev1/checks/planned.clusterproof.yaml": {CHECK: {0}, DRILL: {0}},
    "0.2.0.dev1/checks/python.yaml": {CHECK: {2}, f"{CHECK} --target programs/language.py:park": {0}},
    "0.2.0.dev2/checks/drill.clusterproof.yaml": {DRILL: {0}},
    "0.2.0.dev2/checks/every-setting.yaml": {DRILL: {0}},
    "0.2.0.dev2/checks/printed-needs.yaml": {f"{DRILL} -f manifests/shop.yaml {CRASH}": {1}},
    "0.2.0.dev2/checks/reductions-off.yaml": {CHECK: {0}},
    "0.2.0.dev2/every-key.yaml": {DRILL: {0}},
    DECLARED: {
        DRILL: {3},  # two environments need consent
        f"{DRILL} --environment production": {0},
        f"{CHECK} --environment checked": {0},
        f"{DRILL} --environment commands": {3},
        f"{DRILL} --environment commands --run-commands": {0},
        f"{DRILL} --environment remote": {3},
    },
    "0.2.0.dev3/repositories/written/clusterproof.yaml": {f"{DRILL} {CRASH}": {1}},
    "0.2.0/repositories/lenient/clusterproof.yaml": {DRILL: {0}, f"{DRILL} --fail-on outages": {1}},
    "0.2.0/repositories/written/clusterproof.yaml": {DRILL: {0}},
    "0.3.0/manifests/shop.clusterproof.yaml": {f"explore {QUICK} --examples 1 --database none {{}}": {1}},
    "0.3.0/repositories/disks/clusterproof.yaml": {f"{DRILL} --event rollout": {1}},
    "0.4.0/manifests/stuck.clusterproof.yaml": {CHECK: {1}},
    "0.4.0/manifests/watcher.check.yaml": {CHECK: {1}},
    "0.4.0/repository/clusterproof.yaml": {CHECK: {1}},
    "0.5.0/initialised/clusterproof.yaml": {CHECK: {1}},
    "0.5.0/manifests/accepted.check.yaml": {CHECK: {0}},
    "0.5.0/manifests/named.check.yaml": {CHECK: {1}},
    "0.5.0/manifests/needs.check.yaml": {CHECK: {0, 3}},
    "0.5.0/repository/clusterproof.yaml": {CHECK: {1}, f"{CHECK} --environment sound": {0}},
    "0.6.0/initialised/clusterproof.yaml": {CHECK: {0}},
    "0.6.0/published/clusterproof.yaml": {CHECK: {1}},
    "0.8.0/initialised/clusterproof.yaml": {f"{CHECK} --environment staging": {0}},
    "0.9.0/blocked.yaml": {CHECK: {0}},
    "0.9.0/initialised/clusterproof.yaml": {CHECK: {0}},
    "0.10.0/initialised/clusterproof.yaml": {CHECK: {0}},
    "0.10.0/model.yaml": {CHECK: {1}},
    "0.10.0/placements/rollout-by-the-user/check.yaml": {f"{CHECK} -f placements/rollout-by-the-user/app.yaml": {1}},
    "0.11.0/environments/clusterproof.yaml": {CHECK: {1}, f"{CHECK} --environment extended": {0}},
    "0.11.0/initialised/clusterproof.yaml": {f"{CHECK} --event drain": {0}},
}
"""For each file, some commands in which it stands for `{}`, with the exit codes that are right."""


@pytest.mark.parametrize("name", stored("check file", RUNS))
def test_a_check_file_keeps_its_exit_codes(name, enter):
    """Together, the files have every key, action and fault."""
    if "/published/" in name:
        skip_without("helm")
    file = enter(name)

    for words, codes in RUNS[name].items():
        assert clusterproof(words.format(file)).code in codes, words


def test_the_keys_of_a_drill_count(enter):
    """They are `needs`, `twice` and `kinds`."""
    ran = drill(f"{enter('0.2.0.dev2/every-key.yaml')} -v --json a.json")

    assert "sessions" in services(ran)
    assert any("cart" in each["workload"] for each in ran.data["changes"])
    assert rows(ran.data["dependencies"], "purpose certain") >= {("requests", True), ("start", True)}


def test_an_environment_adds_to_the_shared_keys(enter):
    """Its sources are read, and what it excludes is not."""
    file = enter(DECLARED)

    production, staging = drill(f"{file} --json a.json"), drill(f"{file} --environment staging --json b.json")

    assert {*services(production)} == {"cart", "apps/app-a", "apps/app-b", "jobs/queue"}
    assert {*services(staging)} >= {"cart", "beta", "sessions", "preview-1"}
    assert "debug" not in services(staging)
    assert not Path(file).with_name("ran").exists()


@needs("helm")
def test_a_chart_keeps_its_keys(enter):
    """They are `values`, `set`, `release` and `namespace`."""
    ran = drill(f"{enter(DECLARED)} --environment charts --json a.json")

    assert (ran.code, pods_of_services(ran)["web"], pods_of_services(ran)["shop/second"]) == (0, 3, 2)


@skip_unless_full()
def test_pytest_collects_a_check_file(enter):
    """The plugin keeps its options."""
    options = "--clusterproof-environment commands --clusterproof-run-commands --clusterproof-out=kept"

    assert {*outcomes_of(f"{enter(DECLARED)} {options}").values()} == {"passed"}
