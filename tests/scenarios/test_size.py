"""Size alone fails no run: large searches are left to their simulations, and shared volumes join no workloads."""

import re
from itertools import pairwise
from pathlib import Path
from types import SimpleNamespace

import attrs
import pytest
from support.harness.commands import run_command, run_on
from support.harness.effort import only_if_full
from support.kubernetes.builder import (
    apart,
    as_text,
    budget,
    claim,
    cron_job,
    disk,
    job,
    mounts,
    quota,
    read,
    service,
    thing,
    workload,
)

from clusterproof.checker.answering import check_trials
from clusterproof.checker.k8s.cluster import whole
from clusterproof.checker.k8s.recovery.searches import large_searches
from clusterproof.checker.k8s.simulator.simulation import Simulation
from clusterproof.checker.reports.terminal import progress
from clusterproof.checker.running.groups import scheduler
from clusterproof.checker.search.shared import parallel
from clusterproof.checker.search.shared.search_options import LongSearch, Progress
from clusterproof.checker.search.shared.stopping import Watchdog
from clusterproof.models.kubernetes.api.topology import NodeSpec, Topology
from clusterproof.models.kubernetes.setup.initial.groups import independent_groups
from clusterproof.models.kubernetes.state.user_actions import UserActions
from clusterproof.testing import check as check_in_test
from clusterproof.testing import system_from

pytest_plugins = ["pytester"]

ALLOWANCE = 150
"""More states than the searches of SMALL have, and fewer than the rollout of LARGE."""
LARGE, SMALL = workload(replicas=6), workload("cart")
SETTING, IN_FULL = "large_searches: simulate", "large_searches: search"


@pytest.fixture
def check(tmp_path, monkeypatch):
    """Return a function that checks some objects through a check file, with a small allowance."""
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(large_searches, "MAX_STATES", ALLOWANCE)

    def checking(words, *objects, lines=SETTING):
        Path("app.yaml").write_text(as_text(*objects))
        Path("clusterproof.yaml").write_text(f"sources: [app.yaml]\nevents: rollout\n{lines}\n")
        return run_command("check", *words.split(), "--cores=1", "--json=out.json")

    return checking


def test_a_large_search_passes_without_a_proof(check):
    """Its cell reads `simulated`, the last line counts it, and no output proves its property."""
    run = check("", LARGE, SMALL)

    assert run.code == run.data["exit_code"] == 0
    assert [run.cell("web", "rollout")["shown"], run.cell("cart", "rollout")["shown"]] == ["simulated", "PROVED"]
    assert run.data["conclusion"] == "none-found"
    assert "without a full proof" in run.out.splitlines()[0]
    assert run.screen.endswith("1 result was only simulated")
    assert [each["object"] for each in run.data["properties"]] == ["Deployment/cart"]
    assert [each["object"] for each in run.data["not_checked"]] == ["Deployment/web"]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("words", "lines", "code", "word"),
    [
        ("", SETTING, 0, "simulated"),
        ("--strict", SETTING, 3, "simulated"),
        (f"--bound states={ALLOWANCE - 1}", SETTING, 3, "UNDETERMINED"),
        (f"--bound states={ALLOWANCE + 1}", SETTING, 0, "simulated"),
        ("--bound states=100000", SETTING, 0, "PROVED"),
        (f"--bound states={ALLOWANCE}", IN_FULL, 3, "UNDETERMINED"),
        ("", IN_FULL, 0, "PROVED"),
        ("", "", 0, "simulated"),
    ],
)
def test_the_allowance_follows_the_setting(check, words, lines, code, word):
    """A higher bound raises the allowance, a lower one ends the search without an answer, and `--strict` fails."""
    run = check(words, LARGE, lines=lines)

    assert (run.code, run.cell("web", "rollout")["shown"]) == (code, word)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("words", "lines", "word"),
    [("", SETTING, "simulated"), ("--bound states=5000", SETTING, "PROVED"), ("", IN_FULL, "PROVED")],
)
def test_more_pods_get_fewer_states(check, monkeypatch, words, lines, word):
    """The allowance counts states times the pods of each group, unless the user has given a bound."""
    monkeypatch.setattr(large_searches, "MAX_STATES", 5000)
    monkeypatch.setattr(large_searches, "MAX_WORK", 6 * 20)

    run = check(words, LARGE, SMALL, lines=lines)

    assert (run.code, run.cell("web", "rollout")["shown"], run.cell("cart", "rollout")["shown"]) == (0, word, "PROVED")
    assert (20 in [each["states"] for each in run.data["explorations"]]) == (word == "simulated")


@pytest.fixture
def spare_allowances(check, monkeypatch):
    """Let LARGE count as large, and let its rollout need more than two allowances, and less than four."""
    needed = sum(each["states"] for each in check("", LARGE, lines=IN_FULL).data["explorations"])
    monkeypatch.setattr(whole, "MANY_REPLICAS", 6)
    monkeypatch.setattr(large_searches, "MAX_STATES", 5000)
    monkeypatch.setattr(large_searches, "MAX_WORK", 6 * (needed // 3))
    return needed // 3


@pytest.mark.slow
@pytest.mark.parametrize(
    ("words", "others", "allowances"),
    [
        ("", [SMALL], None),
        ("", [workload("cart", replicas=6)], 2),
        *only_if_full(
            ("--workload web", [workload("cart", replicas=6)], 2),
            ("--workload web", [workload(name, replicas=6) for name in ("a", "b", "c", "d")], 1),
            ("--orders all", [], 5),
        ),
    ],
)
def test_few_large_workloads_get_the_spare_allowances(check, spare_allowances, words, others, allowances):
    """Small workloads take none, a selection frees none, and the general engines keep their own factor."""
    run = check(words, LARGE, *others)

    assert run.cell("web", "rollout")["shown"] == ("simulated" if allowances else "PROVED")
    assert not allowances or allowances * spare_allowances in [each["states"] for each in run.data["explorations"]]


@pytest.mark.slow
@pytest.mark.usefixtures("spare_allowances")
def test_the_cores_change_no_cell(check):
    """Each process finds the placements and the allowances for itself."""
    Path("app.yaml").write_text(as_text(LARGE, SMALL))
    words = "check", "--event=rollout", "--event=container-crash", "--json=out.json"
    one, two = (run_command(*words, f"--cores={cores}").data for cores in (1, 2))

    assert one["cells"] == two["cells"]
    assert [each["states"] for each in one["explorations"]] == [each["states"] for each in two["explorations"]]
    assert {each["shown"] for each in one["cells"]} == {"PROVED"}


@pytest.mark.slow
@pytest.mark.parametrize(
    ("words", "states"), [("", 20), ("--orders all", 100), ("--orders all --bound states=3000", 3000)]
)
def test_cheaper_states_get_a_larger_allowance(check, monkeypatch, words, states):
    """The general engines get five times the states for six pods, but never more than the user has allowed."""
    monkeypatch.setattr(large_searches, "MAX_STATES", 3000)
    monkeypatch.setattr(large_searches, "MAX_WORK", 6 * 20)

    run = check(words, LARGE)

    assert (run.code, run.cell("web", "rollout")["shown"]) == (0, "simulated")
    assert [each["states"] for each in run.data["explorations"]] == [states]


@pytest.mark.slow
@pytest.mark.parametrize(("factor", "word"), [(1, "simulated"), (large_searches.GENERAL_STATES_FACTOR, "PROVED")])
def test_a_declined_search_gets_the_larger_allowance(check, monkeypatch, factor, word):
    """A single pod keeps its proof although an obstacle leaves its search to the general engines."""
    monkeypatch.setattr(large_searches, "GENERAL_STATES_FACTOR", factor)
    monkeypatch.setattr(large_searches, "MAX_WORK", 30)

    run = check("", workload(pod={"nodeName": "worker-1"}))

    assert (run.code, run.cell("web", "rollout")["shown"]) == (0, word)


@pytest.fixture
def long_searches(monkeypatch):
    """Let every search count as long, and report its progress at once."""
    poll = Watchdog.poll

    def polling(self, *, frontier=0, **counts):
        if self.options.progress:
            self.options.progress(Progress(states=1, rate=1, frontier=frontier, depth=1, elapsed_seconds=1))
        return poll(self, frontier=frontier, **counts)

    monkeypatch.setattr(scheduler, "LONG_SECONDS", 0)
    monkeypatch.setattr(Watchdog, "poll", polling)


@pytest.mark.slow
@pytest.mark.usefixtures("long_searches")
@pytest.mark.parametrize(
    ("lines", "least", "expected"),
    [(IN_FULL, 0, [1, 1, 1]), (IN_FULL, 2, [1, 1, 0]), (SETTING, 0, [0, 0, 0])],
    ids=["passing", "flawed", "bounded"],
)
def test_a_long_search_gives_advice(check, lines, least, expected):
    """Without a state limit, it names its tie and a bound once, and the setting only if its simulations have passed."""
    team = {"team": "shop"}
    tied = (workload(name, labels={"app": name, **team}) for name in ("web", "cart"))

    run = check("--event upgrade --try-fixes off", *tied, budget("shop", team, minAvailable=least), lines=lines)

    assert [run.err.count(each) for each in ("PodDisruptionBudget/shop", "--bound", SETTING)] == expected


@pytest.mark.slow
@pytest.mark.usefixtures("long_searches")
@pytest.mark.parametrize(
    ("options", "expected"),
    [
        ("--event container-crash --fault kill-process=1", {"--fault=crash-container=1", "--fault=kill-process=1"}),
        ("--event drain --fault kill-process=1", {"--fault=kill-process=1", "--set=upgrades=1"}),
        ("--event rollout --fault kill-process=1", {"--fault=kill-process=1", "--event=rollout"}),
        ("--fault kill-process=1 --fault crash-container=1", {"--fault=crash-container=1", "--fault=kill-process=1"}),
        ("--fault partition-node=1", set()),
        ("--event control-plane-away --fault reboot-node=1", set()),
        ("--event control-plane-away", set()),
    ],
)
def test_a_search_in_all_orders_leads_to_explore(options, expected, tmp_path, monkeypatch):
    """Only a second fault that turns off the reductions gets the command, which has the same faults, and runs."""
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(progress, "PATIENCE_SECONDS", 0)
    Path("web.yaml").write_text(as_text(workload()))

    said = run_command("check", "-f", "web.yaml", "--cores=1", *options.split()).err
    commands = [each.split() for each in re.findall(r"clusterproof (explore .*)", said)]

    assert len(commands) == bool(expected)
    for words in commands:
        given = {f"{option}={value}" for option, value in pairwise(words) if not value.endswith("=0")}
        assert {each for each in given if each.startswith(("--fault", "--event", "--set"))} == expected
        assert run_command(*words, "--examples=1", "--database=none").code in (0, 1)


@pytest.mark.slow
@pytest.mark.usefixtures("long_searches")
@pytest.mark.parametrize(("policy", "notices"), [("Local", 1), ("Cluster", 0)])
def test_a_long_search_names_the_obstacle_to_its_proof(policy, notices, in_empty_folder):
    """It says once why the proof of service-available has declined, and does not advise fewer replicas."""
    objects = workload(replicas=2), service(type="NodePort", externalTrafficPolicy=policy)
    question = "--event container-crash --fault stop-control-plane=1 --property service-available"

    said = run_on(f"check {question}", *objects).err

    assert said.count("does not apply to Deployment/web, because") == said.count("clusterproof explore") == notices
    assert "replicas" not in said


def test_an_obstacle_reaches_the_process_that_shows_the_progress():
    """It belongs to its own search, is cut to its room, and ends with its batch."""
    counts, batch = parallel._Counts.of(3, 0.0), SimpleNamespace(numbers=(1, 2))
    now = Progress(states=1, rate=1, frontier=1, depth=1, elapsed_seconds=1)

    for obstacle, expected in (("é" * 999, "é" * 256), ("a pod has a claim", "a pod has a claim"), ("", "")):
        counts.note(batch, attrs.evolve(now, long_searches=(LongSearch(2, obstacle),)))
        assert counts.together().long_searches == (LongSearch(2, expected),)
    counts.end(batch)
    assert not counts.together().long_searches


@pytest.mark.slow
@pytest.mark.parametrize(
    "further",
    ["actions: [{scale: deployment/web, replicas: 9}]", "faults: {crash-container: 1}", "scope: {timing: untimed}"],
)
def test_the_setting_passes_nothing_that_no_simulation_plays(check, further):
    """A named action or fault may be the very thing that fails, so its search decides, as without the setting."""
    run = check(f"--bound states={ALLOWANCE}", LARGE, lines=f"{SETTING}\n{further}")

    assert (run.code, run.cell("web", "rollout")["shown"]) == (3, "UNDETERMINED")


@pytest.mark.slow
def test_a_search_without_simulations_has_no_allowance(check, monkeypatch):
    """The setting takes no verdict from it."""
    monkeypatch.setattr(large_searches, "MAX_STATES", 3)
    scaling = f"{SETTING}\nactions: [{{scale: deployment/web, replicas: 3}}]"

    assert check("--try-fixes off", workload(), quota({"pods": 2}), lines=scaling).code == 1
    assert check("", workload(), lines=scaling).cell("web", "rollout")["shown"] == "PROVED"


@pytest.mark.slow
def test_one_proved_search_does_not_prove_a_cell(check, monkeypatch):
    """A lost worker takes two searches, so some allowance lies between their sizes."""
    sizes = sorted(each["states"] for each in check("--event worker-lost", LARGE, lines=IN_FULL).data["explorations"])
    assert sizes[-2] + 1 < sizes[-1]
    monkeypatch.setattr(large_searches, "MAX_STATES", sizes[-1] - 1)

    run = check("--event worker-lost", LARGE)

    assert (run.code, run.cell("web", "worker-lost")["shown"]) == (0, "simulated")
    assert run.data["cells"][0]["properties"] == {}


@pytest.mark.slow
def test_a_large_flawed_workload_fails(check):
    """The simulations find the flaw, and an accepted flaw leaves nothing UNDETERMINED by size."""
    flawed = workload(replicas=6, pod=mounts("data")), disk(), SMALL

    assert check("--event upgrade", LARGE, budget(minAvailable=6)).code == 1
    assert check("--event upgrade", LARGE, budget(minAvailable=5)).code == 0
    assert check("", *flawed).code == 1
    assert check("--accept replicas-converge", *flawed).code == 0


@pytest.mark.slow
def test_what_voids_a_proof_voids_a_simulation(check):
    """A workload that would be UNDETERMINED with one pod does not pass with six."""
    unenforced = quota({"requests.storage": "1Gi"}), claim("data", "2Gi")

    for replicas in (1, 6):
        run = check("", workload(replicas=replicas, pod=mounts("data")), *unenforced)
        assert (run.code, run.cell("web", "rollout")["shown"]) == (3, "UNDETERMINED")
        assert "this check does not cover the limit on requests.storage" in run.screen


@pytest.mark.slow
def test_a_simulation_without_an_end_passes_nothing(check, monkeypatch):
    """The search still stops at its allowance."""
    play = Simulation.broken_by

    def without_an_answer(simulation, scenario, *arguments, **options):
        if scenario.moves:
            simulation.failure = "a simulated run has no answer"
            return []
        return play(simulation, scenario, *arguments, **options)

    monkeypatch.setattr(Simulation, "broken_by", without_an_answer)

    run = check("", LARGE)

    assert (run.code, run.cell("web", "rollout")["shown"]) == (3, "UNDETERMINED")


@pytest.mark.slow
def test_the_heading_names_a_property_that_only_some_cells_prove(check):
    """A drain is about nodes, so the property has no verdict of its own."""
    run = check("--event upgrade --property drain-is-not-blocked", workload(replicas=8), SMALL, budget())

    assert [run.cell(name)["shown"] for name in ("web", "cart")] == ["simulated", "PROVED"]
    assert all(each in run.out.partition("\n\n")[0] for each in ("without a full proof", "drain-is-not-blocked"))


@pytest.mark.slow
def test_a_fix_whose_cell_is_simulated_is_still_one(check, monkeypatch):
    """That another event fails says nothing against it, and no option is promised to search further."""
    monkeypatch.setattr(large_searches, "MAX_STATES", 20)
    monkeypatch.setattr(check_trials, "MIN_STATES", 40)

    run = check("--event rollout --event worker-lost --workers 3", workload(replicas=3, pod=apart()))

    assert "maxSurge" in run.details("fix")[0]
    assert "UNDETERMINED: only simulated, because the search is large. However," in run.screen
    assert "However, replicas-converge is still REFUTED after worker-lost." in run.screen


@pytest.mark.slow
def test_a_trial_rules_out_no_harm_that_it_has_only_simulated(check, monkeypatch):
    """The drain is proved with the new budget, but the reboot of a worker is too large."""
    monkeypatch.setattr(large_searches, "MAX_STATES", 400)

    run = check("--event worker-lost --event upgrade", LARGE, budget(minAvailable=6))

    assert "is PROVED for web. The trial could not decide whether the fix breaks replicas-c" in run.screen


@pytest.mark.slow
def test_tests_follow_the_setting(check, pytester, monkeypatch, tmp_path):
    """The test of such a cell is skipped, and `check` passes with a warning."""
    monkeypatch.chdir(tmp_path)
    check("", LARGE, SMALL)

    with pytest.warns(UserWarning, match="not proved: Deployment/web was only simulated"):
        check_in_test(system_from("clusterproof.yaml"))
    result = pytester.runpytest_inprocess(tmp_path / "clusterproof.yaml", "-k", "after-rollout", "-W", "default")
    result.assert_outcomes(passed=1, skipped=1)


@pytest.mark.slow
def test_a_changed_cron_job_is_not_searched(check):
    """The whole check leaves it out, and so does the check of its change."""
    Path("before.yaml").write_text(as_text(SMALL, cron_job(job(), "0 6 * * *")))

    run = check("-f app.yaml --event all --from before.yaml", SMALL, cron_job(job(backoffLimit=2), "0 6 * * *"))

    assert (run.code, run.data["states"]) == (0, 0)
    assert "This run checked" not in run.screen


def volume(name="files", mode="ReadWriteMany", **spec):
    whole = {"accessModes": [mode], "capacity": {"storage": "1Gi"}, "csi": {"driver": "d", "volumeHandle": name}}
    return thing("PersistentVolume", name, spec=whole | spec)


def static(name="data", mode="ReadWriteMany"):
    return claim(name, accessModes=[mode], storageClassName="")


IN_ZONE = {"required": {"nodeSelectorTerms": [{"matchExpressions": [{"key": "z", "operator": "In", "values": ["a"]}]}]}}


@pytest.mark.parametrize(
    ("storage", "groups"),
    [
        ([volume(), static()], 2),
        ([volume(mode="ReadOnlyMany"), static(mode="ReadOnlyMany")], 2),
        ([volume(), volume("more"), static()], 2),
        ([volume(mode="ReadWriteOnce"), static(mode="ReadWriteOnce")], 1),
        ([volume(mode="ReadWriteOncePod"), static(mode="ReadWriteOncePod")], 1),
        ([volume(nodeAffinity=IN_ZONE), static()], 1),
        ([volume(), volume("more", nodeAffinity=IN_ZONE), static()], 1),
        ([volume(), static(), static("rival"), workload("third", pod=mounts("rival"))], 1),
        ([static()], 1),
    ],
)
def test_only_a_shared_volume_joins_nothing(storage, groups):
    """A disk, a volume in a zone, and a volume that another claim may take still join their workloads."""
    nodes = tuple(NodeSpec(name=f"worker-{zone}", labels={"z": zone}) for zone in "ab")
    manifests = read(workload(pod=mounts("data")), workload("cart", pod=mounts("data")), *storage)

    assert len(independent_groups([manifests], Topology(name="two", nodes=nodes), UserActions())) == groups


@pytest.mark.slow
@pytest.mark.parametrize("further", [*only_if_full([]), [budget(minAvailable=1)]])
def test_workloads_on_a_shared_volume_have_the_cells_of_one_search(check, further):
    """Searching them apart changes no cell, with a flaw and without."""
    objects = volume(), static(), workload(pod=mounts("data")), workload("cart", pod=mounts("data")), *further

    apart, together = (
        check(f"--event all --try-fixes off {each}", *objects, lines=IN_FULL) for each in ("", "--slicing off")
    )

    assert apart.code == together.code == len(further)
    for one, other in zip(apart.data["cells"], together.data["cells"], strict=True):
        assert one["shown"] == other["shown"] or "Fix that first" in other["reason"]
