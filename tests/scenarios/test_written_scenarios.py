"""Both commands play clients together with their servers: `check` with one event, and `explore` with several."""

import json
import runpy
import subprocess
import sys
from pathlib import Path

import pytest
from support.harness.commands import run_command, run_on
from support.harness.effort import only_if_full
from support.harness.shared_folders import PLANTED_FLAWS
from support.kubernetes.builder import (
    HOSTNAME,
    READY,
    RECREATE,
    apart,
    app,
    budget,
    env,
    init,
    probe,
    quota,
    service,
    spread,
    webhook,
    workload,
)
from support.kubernetes.tight_clusters import limits_of, rolling, running, sized, workers

from clusterproof.checker.k8s.recovery import planning, variants
from clusterproof.checker.k8s.recovery.scenarios import beside_proofs, exploring
from clusterproof.checker.k8s.recovery.scenarios.choosing import fixed_pick
from clusterproof.checker.k8s.recovery.searches import large_searches
from clusterproof.checker.render.itf import read_trace
from clusterproof.checker.request.errors import UsageError
from clusterproof.checker.results.trial import Effect
from clusterproof.deadlines import Overdue
from clusterproof.models.kubernetes.manifests import ManifestError
from clusterproof.testing import explore, system_from

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("in_empty_folder")]

WAITS = init("until nc -z db 80; do sleep 1; done")
PINNED = {"nodeSelector": {HOSTNAME: "n2"}}
SPREAD = spread(nodeTaintsPolicy="Honor")
NODES = workers(4000, 4000)
EXPLORE = "explore --seed 0 --bound seconds=100000 --database none"


def result_of(words: str, *objects) -> dict:
    """Run a command, and return its JSON, with the word of each cell under `table`."""
    ran = run_on(words, *objects)
    assert ran.code in (0, 1, 3), ran.said
    return ran.data | {"table": {(name.split("/")[-1], event): word for (name, event), word in ran.shown.items()}}


def client_and_server(db: dict, web: dict = WAITS) -> list:
    """Return two pods with a budget, and their database, on two workers."""
    return [*NODES, app("db", pod=db), app(replicas=2, pod=web), budget()]


def under_a_quota(pods: int) -> list:
    """Return a client whose surge may take the quota of its database, and a workload that has no part in that."""
    web = workload(replicas=2, pod=WAITS, strategy=rolling(2, 0))
    return [quota({"pods": pods}), app("db", strategy=RECREATE), web, workload("other", strategy=RECREATE)]


def first_trace() -> tuple[str, dict]:
    """Return the file and the description of a trace about convergence."""
    file = min(Path("found").glob("replicas-*.json"))
    return str(file), json.loads(file.read_text())["#meta"]


def test_a_drain_that_waits_for_a_client_of_its_own_worker():
    """The client is refuted, its stuck server loses its proof even if only that is selected, and the trace replays."""
    flawed = client_and_server(PINNED)

    assert result_of("check --event upgrade --out found", *flawed)["table"] == {
        ("db", "upgrade"): "UNDETERMINED",
        ("web", "upgrade"): "REFUTED",
    }
    assert run_command("replay", first_trace()[0]).code == 0
    assert result_of("check --event upgrade --workload db", *flawed)["table"] == {("db", "upgrade"): "UNDETERMINED"}
    assert {*result_of("check --event upgrade", *client_and_server({}))["table"].values()} == {"PROVED"}


def test_a_wait_in_a_readiness_probe():
    """The second pod loses its readiness, too, and the budget still refuses its eviction."""
    web = app("web", probe("readiness", "nc", "-z", "db", "80"), replicas=2)

    assert result_of("check --event upgrade", *NODES, app("db", pod=PINNED), web, budget())["exit_code"] == 1


def test_a_pending_workload_hides_no_deadlock():
    """The whole cluster has no healthy placement, but the client and its server have one."""
    found = result_of("check --event upgrade --workload web", *client_and_server(PINNED), sized("huge", 9000))

    assert found["table"] == {("web", "upgrade"): "REFUTED"}


def test_a_guessed_or_unwanted_wait_refutes_nothing():
    """A host name in the environment is no certain wait, and the setting switches a certain one off."""
    guessed = [*NODES, app("db", pod=PINNED), app("web", env(DB_HOST="db"), replicas=2), budget()]
    ignored = result_of("check --event upgrade --set dependencies=off", *client_and_server(PINNED))

    assert (result_of("check --event upgrade", *guessed)["exit_code"], ignored["exit_code"]) == (0, 0)


def test_the_placement_after_a_drain_although_no_drain_is_asked():
    """A drain puts both pods of a webhook that guards itself on one worker, unless an anti-affinity forbids that."""
    words = "check --event worker-lost --bound states=300 --out found"
    found = result_of(words, *NODES, app(replicas=2, pod=SPREAD), webhook())

    assert (found["exit_code"], first_trace()[1]["events"]) == (1, ["worker-lost"])
    assert found["scenarios"]["after_a_drain"]
    assert run_command("replay", first_trace()[0]).code == 0
    assert result_of(words, *workers(4000, 4000, 4000), app(replicas=2, pod=apart()), webhook())["exit_code"] != 1


def test_the_placement_of_a_dump():
    """Both pods share a worker now, which no first deployment allows."""
    pods = running("web", 100, "n2", "n2", container=READY, pod=SPREAD)
    found = result_of("check --event worker-lost --bound states=300", *NODES, *pods, service(), webhook())

    assert (found["exit_code"], found["scenarios"]["after_a_drain"]) == (1, 0)


def test_a_pass_lifts_no_limit():
    """The scenarios cannot put both clients beside their server, and the drain is still in doubt."""
    found = result_of("check --event upgrade", workers(1, 1, 4000)[2], *client_and_server(PINNED, WAITS | apart()))

    assert found["scenarios"]["runs"]
    assert (found["exit_code"], "held-drain" in limits_of(found["cells"][0])) == (0, True)


def test_only_ties_and_simulated_cells_get_scenarios(monkeypatch):
    """A workload that stands alone has none until its search is too large."""
    assert "scenarios" not in result_of("check --event upgrade", workload(replicas=3))

    monkeypatch.setattr(large_searches, "MAX_STATES", 5)
    Path("large.yaml").write_text("large_searches: simulate\nmanifests: [app.yaml]")
    found = result_of("check large.yaml --event upgrade", workload(replicas=3))

    assert (found["table"], bool(found["scenarios"]["runs"])) == ({("web", "upgrade"): "simulated"}, True)


@pytest.mark.parametrize("words", ["check", f"{EXPLORE} --examples 1"])
@pytest.mark.parametrize("is_too_large", [True, False])
def test_waits_that_no_model_holds_count_as_skipped(words, is_too_large, monkeypatch):
    """The plan with the waits counts the room no second time, and its failure is reported."""
    constants_of, room_of, rooms = planning.constants_of, planning.room_of, []

    def limited(*given, **named):
        found = constants_of(*given, **named)
        if is_too_large and given[0][0].deployments[-1].template.spec.needs:
            raise ManifestError("app.yaml", 1, "spec.replicas", "too many pods")
        return found

    monkeypatch.setattr(planning, "constants_of", limited)
    monkeypatch.setattr(planning, "room_of", lambda *given: rooms.append(given) or room_of(*given))
    skipped = result_of(f"{words} --event upgrade", *client_and_server({}))["scenarios"]["skipped"]

    assert (skipped, len(rooms)) == ([{"workloads": ["Deployment/web"], "reason": "too-large"}] * is_too_large, 1)


def test_the_allowance_names_the_group_that_it_skips(monkeypatch):
    """Its proofs stand, because the allowance is the same on every machine."""
    monkeypatch.setattr(variants, "MAX_INSTANCES", 1)
    found = result_of("check --event upgrade", *client_and_server({}))

    assert found["scenarios"]["skipped"] == [{"workloads": ["Deployment/db", "Deployment/web"], "reason": "too-large"}]
    assert found["exit_code"] == 0


def test_a_cell_does_not_pass_if_the_time_ends_before_its_scenarios(monkeypatch):
    """Otherwise a slow machine would pass what a fast one refutes."""

    def too_slow(_starts):
        raise Overdue

    monkeypatch.setattr(beside_proofs, "Stage", too_slow)

    assert {*result_of("check --event upgrade", *client_and_server(PINNED))["table"].values()} == {"UNDETERMINED"}


def test_the_choices_of_a_check_are_fixed():
    """They are the same in every process, and need no Hypothesis."""
    module = "clusterproof.checker.k8s.recovery.scenarios"
    script = (
        f"import sys, {module}.beside_proofs; print({module}.choosing.fixed_pick(1, 'a')(range(9999)), *sys.modules)"
    )
    number, *loaded = subprocess.check_output([sys.executable, "-c", script], text=True).split()

    assert (int(number), "hypothesis" in loaded) == (fixed_pick(1, "a")(range(9999)), False)


def test_two_rollouts_that_wait_for_each_other():
    """Only `explore` finds them, and its finding has just these two events, replays, and is remembered."""
    words = f"{EXPLORE} --event rollout --database kept --out found"
    found = result_of(f"{words} --examples 40 --try-fixes on", *under_a_quota(5))
    file, trace = first_trace()

    assert {key for key, word in found["table"].items() if word == "REFUTED"} == {
        ("db", "combined"),
        ("web", "combined"),
    }
    assert (trace["events"], trace["why"]["trial"]["effect"]) == (["rollout", "rollout"], Effect.NOT_FOUND.value)
    assert read_trace(Path(file)).summary == trace["summary"]
    assert run_command("replay", file).code == 0
    assert result_of(f"{words} --examples 1", *under_a_quota(5))["exit_code"] == 1
    assert result_of(f"{EXPLORE} --event rollout --examples 1", *under_a_quota(5))["exit_code"] == 0
    assert result_of("check --event rollout --bound states=300", *under_a_quota(5))["exit_code"] != 1

    assert run_command("pin", file, "pinned").code == 0
    names = runpy.run_path(str(next(Path("pinned").resolve().glob("test_*.py"))))
    (test,) = (each for name, each in names.items() if name.startswith("test_"))
    with pytest.raises(AssertionError):
        test()
    mended = result_of(f"{words} --examples 20", *under_a_quota(6))
    test()

    assert (mended["exit_code"], mended["scenarios"]["overlapped"]) == (0, [["rollout", "rollout"]])


def test_a_search_names_the_groups_that_it_did_not_reach(monkeypatch):
    """Each event was still played alone."""
    monkeypatch.setattr(exploring, "DRAWING_END", 0)
    found = result_of(f"{EXPLORE} --event rollout", workload())["scenarios"]

    assert (found["skipped"], found["overlapped"]) == ([{"workloads": ["Deployment/web"], "reason": "no-time"}], [])


def test_examples_and_statistics_in_pytest():
    """The counts of a search stand among those of Hypothesis."""
    Path("app.yaml").write_text(app())
    system = system_from(manifests=["app.yaml"], events=["upgrade"], beside=Path("app.yaml").resolve())
    result = explore(system, examples=7, seed=1)
    Path("test_it.py").write_text(
        "from clusterproof.testing import explore, system_from\n"
        "def test_it(): explore(system_from(manifests=['app.yaml'], events=['upgrade']), examples=7, seed=1)"
    )
    text = subprocess.check_output([sys.executable, "-m", "pytest", "--hypothesis-show-statistics"], text=True)

    assert result.scenarios.runs == 7
    assert f"{result.coverage.walks} random runs" in text.partition("test_it.py::test_it:")[2]
    with pytest.raises(UsageError):
        explore(system, examples=0)


@PLANTED_FLAWS.needed
@pytest.mark.parametrize(
    "name",
    [
        *only_if_full("rollout-during-a-drain-takes-the-quota", "webhook-guards-itself-in-a-rollout"),
        "rollout-after-a-lost-worker",
    ],
)
def test_a_part_of_the_benchmark(name):
    """A fixed number of examples tells the flaw from its twin."""
    folder = PLANTED_FLAWS.path / name
    lines = (folder / "case.txt").read_text().splitlines()
    case = dict(each.split(": ", 1) for each in lines if not each.startswith("#"))

    def shows_the_flaw(twin: str) -> bool:
        _, file, options = case[twin].split(maxsplit=2)
        table = result_of(f"{EXPLORE} --examples 50 {options}", (folder / file).read_text())["table"]
        return not {"REFUTED", case.get("enough")}.isdisjoint(table.values())

    assert (shows_the_flaw("flawed"), shows_the_flaw("healthy")) == (True, False)
