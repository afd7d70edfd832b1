"""Each stored pinned test fails on its flaw, and passes once that is mended.

A test of 0.10.0 or earlier first gets the upgrade step of 0.11.0, in its copy.
"""

import re
import shutil
from collections import Counter
from pathlib import Path

import pytest
from released.as_a_user import clusterproof, delete_lines, edit, skip_without
from released.pytest_runs import ALL_PLUGINS, NO_PLUGIN, OUR_PLUGIN, outcomes_of
from released.stored import RELEASES, WITH_PROGRAMS, stored
from support.harness.effort import all_if_full, only_if_full

pytestmark = [pytest.mark.slow, pytest.mark.as_shipped]

NUMBERS = {
    "0.1.0": 1,
    "0.2.0.dev1": 2,
    "0.2.0.dev2": 3,
    "0.2.0": 4,
    "0.3.0": 1,
    "0.4.0": 2,
    "0.5.0": 5,
    "0.6.0": 7,
    "0.7.0": 4,
    "0.8.0": 10,
    "0.9.0": 8,
    "0.10.0": 14,
    "0.11.0": 6,
}
"""The number of pinned tests of each release. Some files have several."""
PLUGINS = {"0.1.0": ALL_PLUGINS, "0.2.0": NO_PLUGIN}
RENDERED_BY = {"test_chart.py": "helm", "test_of_published.py": "helm", "test_kustomization.py": "kustomize"}
DELETED_ARGUMENTS = re.compile(r'"model": "[\d.]+",|\b(simulated|whole_dump|similar_runs)=True,')
"""The setting and the arguments that the changelog of 0.11.0 tells users to delete."""

MENDED = "IS_MENDED = False", "IS_MENDED = True"
ALLOWS_ONE = "minAvailable: 1", "maxUnavailable: 1"
OLD_POD_FIRST = "maxSurge: 1, maxUnavailable: 0", "maxSurge: 0, maxUnavailable: 1"
LARGER_NODES = "cpu: '4'", "cpu: '8'"
THIRD_REPLICA = "replicas: 2", "replicas: 3"
MENDS = {
    "0.2.0.dev1/pinned/test_replicas_converge_deployment_picky.py": [
        (delete_lines, "manifests/picky.yaml", "nodeSelector")
    ],
    "0.2.0/pinned/test_paid_once.py": [(edit, "programs/processes.py", "s.paid += 1", "s.paid = 1")],
    "0.4.0/pinned/test_rollout.py": [(shutil.copy, "manifests/mended.yaml", "manifests/stuck.yaml")],
    "0.5.0/tests/pinned/test_environment.py": [(shutil.copy, "manifests/mended.yaml", "repository/plain/gate.yaml")],
    "0.5.0/tests/pinned/test_chart.py": [(edit, "repository/surge.yaml", "true", "false")],
    "0.6.0/tests/pinned": [
        (edit, "programs/purse.py", *MENDED),
        (edit, "programs/sweeper.py", *MENDED),
        (edit, "manifests/nodes.yaml", *LARGER_NODES),
        (edit, "manifests/dump.yaml", *LARGER_NODES),
        (edit, "manifests/budget.yaml", "minAvailable", "maxUnavailable"),
        (edit, "published/charts/till/templates/till.yaml", "minAvailable", "maxUnavailable"),
    ],
    "0.7.0/tests/pinned": [
        (edit, "programs/planted.py", *MENDED),
        (edit, "manifests/zones.yaml", *LARGER_NODES),
        (edit, "manifests/quota.yaml", 'pods: "4"', 'pods: "5"'),
        (delete_lines, "manifests/tied.yaml", "nodeSelector"),
    ],
    "0.8.0/tests/pinned": [
        (edit, "programs/own.py", *MENDED),
        (edit, "manifests/surge.yaml", *OLD_POD_FIRST),
        (edit, "manifests/dump-budget.yaml", "minAvailable: 2", "maxUnavailable: 1"),
        (edit, "manifests/quota.yaml", 'pods: "1"', 'pods: "20"'),  # so large that the model leaves it out
    ],
    "0.8.0/tests/pinned/test_of_outage.py": [(shutil.copy, "manifests/sound.yaml", "manifests/single.yaml")],
    "0.9.0/tests/pinned": [
        (edit, "programs/own.py", *MENDED),
        (edit, "manifests/budget.yaml", *ALLOWS_ONE),
        (delete_lines, "manifests/tolerant.yaml", "tolerations"),
        (edit, "manifests/apart.yaml", *THIRD_REPLICA),
    ],
    "0.10.0/tests/pinned": [
        (edit, "manifests/frozen.yaml", *reversed(OLD_POD_FIRST)),
        (edit, "programs/own.py", *MENDED),
        (edit, "manifests/budget.yaml", *ALLOWS_ONE),
        (edit, "manifests/gate.yaml", "[CREATE, DELETE]", "[CREATE]"),
    ],
    "0.10.0/placements/crash-and-drain": [(edit, "placements/crash-and-drain/app.yaml", *ALLOWS_ONE)],
    "0.10.0/placements/crash-of-a-zone": [
        (edit, "placements/crash-of-a-zone/app.yaml", "kubernetes.io/hostname", "topology.kubernetes.io/zone")
    ],
    "0.10.0/placements/crash-without-room": [(edit, "placements/crash-without-room/app.yaml", "cpu: '3'", "cpu: '2'")],
    "0.10.0/placements/drain-in-zones": [(edit, "placements/drain-in-zones/app.yaml", *ALLOWS_ONE)],
    "0.10.0/placements/drain-of-a-set": [
        (edit, "placements/drain-of-a-set/app.yaml", "minAvailable: 2", "maxUnavailable: 1")
    ],
    "0.10.0/placements/loss-among-clerks": [
        (edit, "placements/loss-among-clerks/app.yaml", "app: clerk}}}", "app: guard}}}")
    ],
    "0.10.0/placements/loss-and-drain": [(edit, "placements/loss-and-drain/app.yaml", *THIRD_REPLICA)],
    "0.10.0/placements/loss-of-a-set": [(edit, "placements/loss-of-a-set/app.yaml", *THIRD_REPLICA)],
    "0.10.0/placements/rollout-among-clerks": [(edit, "placements/rollout-among-clerks/app.yaml", *OLD_POD_FIRST)],
    "0.10.0/placements/rollout-by-the-user": [(edit, "placements/rollout-by-the-user/app.yaml", *OLD_POD_FIRST)],
    "0.11.0/tests/pinned": [
        (edit, "programs/own.py", *MENDED),
        (edit, "programs/locks.py", *MENDED),
        (edit, "manifests/argo.yaml", 'pods: "1"', 'pods: "2"'),
        (edit, "manifests/claim.yaml", "5Gi", "1Gi"),
        (edit, "environments/staging/budget.yaml", *ALLOWS_ONE),
    ],
    "0.11.0/tests/pinned/test_replicas_converge_deployment_crowd.py": [(edit, "manifests/many.yaml", "450m", "300m")],
}
"""The edits that mend a test, or those of a folder that have no entry of their own."""
ALWAYS_MENDED = ("0.2.0/pinned/test_paid_once.py", "0.10.0/placements/drain-in-zones")
"""A mended test searches to the end, so an ordinary run takes only one of a program and one of a cluster."""


def pinned_in(name):
    """Return the pinned tests below a folder, or the named file."""
    return [each for each in stored("pinned test") if f"{each}/".startswith(f"{name}/")]


def can_run(name):
    """Return whether the program is installed that renders the manifests of a test, if it needs one."""
    program = RENDERED_BY.get(Path(name).name)
    return program is None or shutil.which(program) is not None


def take_the_upgrade_step(name):
    """Change the copy of a test as the changelog says, unless the programs of its release keep working."""
    release, _, path = name.partition("/")
    if release not in WITH_PROGRAMS:
        file = Path(path)
        file.write_text(DELETED_ARGUMENTS.sub("", file.read_text(encoding="utf-8")), encoding="utf-8")


def outcomes_in_the_copy(names, plugins=OUR_PLUGIN):
    """Run some stored tests after their upgrade step, and return the outcome of each."""
    for name in names:
        take_the_upgrade_step(name)
    return outcomes_of(" ".join(each.partition("/")[2] for each in names), plugins)


@pytest.mark.parametrize("release", sorted({*NUMBERS, *filter(pinned_in, RELEASES)}))
def test_the_pinned_tests_fail_on_their_flaws(release, enter):
    """Each failure has a counterexample."""
    enter(release)
    names = [*filter(can_run, pinned_in(release))]
    left_out = len(pinned_in(release)) - len(names)

    outcomes = outcomes_in_the_copy(names, PLUGINS.get(release, OUR_PLUGIN))

    assert {name: each for name, each in outcomes.items() if each != "refuted"} == {}
    assert len(outcomes) == NUMBERS[release] - left_out


@pytest.mark.parametrize("name", all_if_full(MENDS, always=ALWAYS_MENDED))
def test_the_pinned_tests_pass_once_mended(name, enter):
    """They read the manifests and the programs as they are now."""
    if not can_run(name):
        skip_without(RENDERED_BY[Path(name).name])
    enter(name)
    for change, *arguments in MENDS[name]:
        change(*arguments)
    names = [each for each in pinned_in(name) if can_run(each) and (each == name or each not in MENDS)]

    outcomes = outcomes_in_the_copy(names)

    assert {name: each for name, each in outcomes.items() if each != "passed"} == {}
    assert len(outcomes) >= len(names) > 0


@pytest.mark.parametrize(
    ("release", "traces"),
    [
        ("0.10.0", "placements/drain-*/trace.json"),
        *only_if_full(
            ("0.1.0", "traces/*.json"),
            ("0.6.0", "traces/dump/trace.json"),
            ("0.7.0", "traces/scenario/trace.json"),
            ("0.9.0", "traces/both/trace.json"),
            ("0.10.0", "placements/[!d]*/trace.json"),
        ),
    ],
)
def test_a_stored_trace_can_be_pinned_again(release, traces, enter):
    """The new test fails on the flaw, too."""
    enter(release)
    files = sorted(Path().glob(traces))
    for number, file in enumerate(files):
        assert clusterproof(f"pin {file.as_posix()} again/{number}").code == 0

    assert Counter(outcomes_of("--import-mode=importlib again").values()) == {"refuted": len(files)}
