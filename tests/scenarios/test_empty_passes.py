"""Neither a trial nor a random search of a cluster passes where it has shown nothing."""

from pathlib import Path

import pytest
from support.harness.commands import run_on
from support.kubernetes.builder import apart, as_text, budget, quota, service
from support.kubernetes.changes import workload

from clusterproof.testing import PropertyFailed, explore, explore_system, system_from

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("in_empty_folder")]

AVAILABLE = "--property=service-available"
EXPLORE = "explore --seed=1 --database=none"
STOPS_FIRST = {"strategy": {"rollingUpdate": {"maxSurge": 0, "maxUnavailable": 2}}}
CURED = "service-available is PROVED"
HANGS = "Do not make this change, because replicas-converge is then REFUTED"
SCOPED = quota({"pods": 1}, scopes=["NotTerminating"])
UNCOVERED = "this check does not cover the limit on pods with scopes"


@pytest.mark.parametrize(("command", "cured"), [("prove", CURED), (f"{EXPLORE} --examples=3", "found no violation")])
def test_a_fix_that_hangs_the_rollout_is_no_cure(command: str, cured: str) -> None:
    """Without room for a surge, the old pods answer forever, but with a third worker, the same fix works."""
    words = f"{command} --event=rollout {AVAILABLE} --try-fixes=on"
    full, spare = (run_on(f"{words} --workers={n}", workload(pod=apart(), **STOPS_FIRST), service()) for n in (2, 3))

    assert (HANGS in full.screen, cured in full.screen) == (True, False)
    assert (HANGS in spare.screen, cured in spare.screen) == (False, True)


def test_an_older_hang_under_another_event_does_not_speak_against_a_fix() -> None:
    """The budget blocks the drain with or without the fix for the rollout, and the user has not asked about that."""
    words = f"prove --event=rollout --event=drain {AVAILABLE} --try-fixes=on"
    ran = run_on(words, workload(**STOPS_FIRST), service(), budget(maxUnavailable=0))

    assert f"With this change, {CURED}" in ran.screen


@pytest.mark.parametrize(("fields", "code"), [({}, 1), ({"minReadySeconds": 7}, 0)])
def test_a_named_fault_strikes_between_any_two_steps(fields: dict[str, int], code: int) -> None:
    """The control plane stops after the old pod is deleted, and before the routes lead to the new one."""
    words = f"{EXPLORE} --event=rollout --fault=stop-control-plane=1 {AVAILABLE}"

    assert run_on(words, workload(replicas=1, **fields), service()).code == code


@pytest.mark.parametrize("question", ["--event=rollout", "--fault=crash-container=1"])
def test_explore_has_the_exit_code_of_prove_for_a_gap(question: str) -> None:
    """The model leaves out a quota with scopes, which matters only if the pods may exceed it."""
    words = f"{EXPLORE} --examples=2 {question}"
    gap = run_on(words, workload(), SCOPED)

    assert (gap.code, gap.diagnostics, UNCOVERED in gap.screen) == (3, [("error", "no-answer")], True)
    assert run_on(words, workload(), quota({"pods": 50}, scopes=["NotTerminating"])).code == 0


def test_a_check_file_may_allow_the_gap() -> None:
    """As for `prove`, the gap is then a warning."""
    Path("own.yaml").write_text("undetermined: allow\nevents: [rollout]")
    ran = run_on(f"{EXPLORE} own.yaml --examples=2", workload(), SCOPED)

    assert (ran.code, ran.diagnostics) == (0, [("warning", "no-answer")])


def test_the_gap_fails_a_test() -> None:
    """`explore` raises an exception, and the result of `explore_system` has the exit code."""
    Path("gap.yaml").write_text(as_text(workload(), SCOPED))
    Path("plain.yaml").write_text(as_text(workload()))
    gap, plain = (system_from(manifests=each, events=["rollout"]) for each in ("gap.yaml", "plain.yaml"))

    with pytest.raises(PropertyFailed, match="limit on pods"):
        explore(gap, examples=2, seed=1, database=None)
    explore(plain, examples=2, seed=1, database=None)
    assert [explore_system(each, examples=2, seed=1).exit_code("refuted") for each in (gap, plain)] == [3, 0]
