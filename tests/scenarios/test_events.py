"""`--event`: a flawed application is REFUTED, its mended version is PROVED, and invented nodes raise no alarm."""

import re
import subprocess
import sys
from itertools import product
from pathlib import Path

import pytest
import yaml
from support.harness.commands import run_on
from support.kubernetes.builder import (
    apart,
    app,
    as_text,
    autoscaler,
    bare_pod,
    budget,
    cron_job,
    disk,
    job,
    mounts,
    node,
    ports,
    requests,
    spread,
    webhook,
    workload,
)
from support.kubernetes.event_pairs import PAIR_OF_EVENT, TOLERATES_ALL, edge

from clusterproof.checker.cli import main
from clusterproof.checker.results.stop_reason import seconds_bound
from clusterproof.checker.running.groups.joined_groups import GroupResult, stopped
from clusterproof.checker.running.unexplored import unexplored
from clusterproof.testing import PropertyFailed, check, explore, system_from

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("in_empty_folder")]

ZONE = "topology.kubernetes.io/zone"
EXPLORE = "explore --seed 1 --database none --examples 10 --bound seconds=600"
QUICK_PAIRS = {event: (event, each.flawed, each.mended) for event, each in PAIR_OF_EVENT.items() if not each.nodes}
"""`test_events_quickly.py` runs `check` on these."""
SLOW_PAIRS = {
    "disk": (
        "rollout",
        [workload(pod=mounts("data")), disk()],
        [workload(pod=mounts("data"), strategy={"type": "Recreate"}), disk()],
    ),
    "webhook": ("worker-lost", [app(), webhook()], [app(), webhook(failurePolicy="Ignore")]),
    "webhook after the worker returns": (  # a StatefulSet may wait while it is away
        "worker-lost",
        [app(kind="StatefulSet"), webhook()],
        [app(kind="StatefulSet"), webhook(failurePolicy="Ignore")],
    ),
    "anti-affinity": ("rollout --workers 1", [workload(pod=apart())], [workload()]),
    "spread": (
        "worker-lost --workers 2",
        [workload(replicas=2, pod=spread())],
        [workload(replicas=2, pod=spread(nodeTaintsPolicy="Honor"))],
    ),
}
PAIRS = QUICK_PAIRS | SLOW_PAIRS
SOUND = {
    "apart": [workload(replicas=3, pod=apart())],
    "spread over nodes": [workload(replicas=3, pod=spread())],
    "spread over zones": [workload(replicas=3, pod=spread(key=ZONE))],
    "two pools": [workload(name, replicas=2, pod={"nodeSelector": {"pool": name}, **apart(name)}) for name in "ab"],
    "one host port": [workload(name, ports(80, hostPort=80)) for name in "abc"],
    "large": [workload("web", requests(cpu="30", memory="100Gi"))],
    "autoscaled": [workload("web", requests(cpu="1"), pod=apart()), autoscaler(3, 3)],
    "missing claim": [workload(pod=mounts("data"))],
    "pinned": [workload(pod={"nodeSelector": {"kubernetes.io/hostname": "big"}})],
}


def cells(found):
    return {(each["workload"].partition("/")[2], each["event"]): each["verdict"] for each in found["cells"]}


@pytest.mark.parametrize(("flaw", "command"), [*product(SLOW_PAIRS, ["check"]), *product(PAIRS, [EXPLORE])])
def test_the_flawed_version_fails_and_the_mended_one_passes(flaw, command):
    """Both commands tell each flaw from its fix."""
    event, *versions = PAIRS[flaw]

    assert [run_on(f"{command} --event {event}", *each).code for each in versions] == [1, 0]


@pytest.mark.parametrize("flaw", PAIRS)
def test_the_search_needs_no_simulator(flaw, monkeypatch):
    """The search refutes each flaw by itself, so that no proof rests on the simulated runs."""
    monkeypatch.setattr("clusterproof.checker.k8s.recovery.proving.played_alone", lambda *_: ())
    event, flawed, _ = PAIRS[flaw]

    assert set(cells(run_on(f"check --event {event}", *flawed).data).values()) == {"REFUTED"}


@pytest.mark.parametrize("name", SOUND)
def test_invented_nodes_raise_no_alarm(name):
    """Sound applications recover from all events on the assumed cluster."""
    found = run_on(f"{EXPLORE} --event all", *SOUND[name])

    assert found.code == 0, found.said
    assert any("--nodes" in each for each in found.data["assumptions"])


def test_described_nodes_keep_their_size():
    """On real nodes without room for a further pod, a rollout never ends."""
    Path("nodes.yaml").write_text(as_text(node("n1", size={"cpu": "4", "memory": "8Gi", "pods": "110"})))
    found = run_on("check --event rollout --nodes nodes.yaml", workload("web", requests(cpu="3")), workload("small"))

    assert cells(found.data) == {("web", "rollout"): "REFUTED", ("small", "rollout"): "PROVED"}


def test_a_broken_placement_blames_no_event(monkeypatch):
    """Pods that never start on different nodes come before a rollout that hangs, which is still named."""
    monkeypatch.setattr("clusterproof.checker.k8s.recovery.proving.played_alone", lambda *_: ())
    sharing = workload("web", replicas=2, pod=mounts("data"))
    found = run_on(
        "check --event rollout --event upgrade", workload("db", pod=mounts("own")), sharing, disk(), disk("own")
    )

    first, second = (each["title"] for each in found.data["diagnostics"])
    assert found.diagnostics == [("error", "missing-replicas"), ("error", "multi-attach")]
    assert [word in first for word in ("Deployment/web", "rollout", "drain")] == [True, False, False]
    assert "Deployment/db" in second


@pytest.mark.parametrize(
    ("objects", "limit"),
    [([edge(0)], "the bound of 600 seconds"), ([edge(1)], "the 60 seconds after the first refutation in its group")],
)
def test_a_search_names_its_share_of_the_time(monkeypatch, objects, limit):
    """A check that ends long before its limit does not claim to have reached it."""

    def late(subject, _options, _progress):
        return stopped(GroupResult.of(subject, unexplored(subject)), seconds_bound(7)).result

    monkeypatch.setattr("clusterproof.checker.k8s.recovery.searches.event_search.check_one", late)
    found = run_on("check --event rollout --event upgrade", *objects)

    assert f"The search stopped at its share of {limit}" in found.said
    assert found.data["cells"][-1]["reason"] == f"its share of {limit}"


def test_the_screen_repeats_nothing_and_drops_nothing():
    """One assumption is told once for all its workloads, and a Job is excused instead of getting an empty row."""
    leaders = [workload(name, {"args": ["--leader-elect"]}) for name in "ab"]
    screen = run_on("check --event control-plane-away", *leaders, job("once")).said

    assert re.search(" a is assumed .* The same applies to b", screen)
    assert screen.count("although its elected leader") == 1
    assert "once" in screen.partition("Not checked")[2]
    assert "Job/once -" not in screen


def test_groups_give_the_verdicts_of_the_whole_cluster():
    """Without reductions the same properties fail, and a blocked drain is blamed on its own workload."""
    objects = workload(), workload("other"), budget(minAvailable=1)
    divided, whole = (run_on(f"check --event upgrade --reductions {each}", *objects).data for each in ("on", "off"))

    assert cells(divided) == {("web", "upgrade"): "REFUTED", ("other", "upgrade"): "PROVED"}
    assert cells(whole) == {("web", "upgrade"): "REFUTED", ("other", "upgrade"): "UNDETERMINED"}
    for found in (divided, whole):
        assert {each["name"] for each in found["properties"] if each["verdict"] != "PROVED"} == {"drain-is-not-blocked"}


def test_an_unfinished_cell_takes_no_verdict_from_another():
    """A bound that stops the search of a large workload leaves the proof of a small one."""
    found = run_on("check --event upgrade --bound states=60", workload("large", replicas=6), workload("small"))

    assert found.code == 3
    assert cells(found.data) == {("large", "upgrade"): "UNDETERMINED", ("small", "upgrade"): "PROVED"}


def test_what_no_search_has_gets_no_proof():
    """The loss of one of two control-plane nodes, which have no workers, stays UNDETERMINED."""
    role = {"node-role.kubernetes.io/control-plane": "true"}
    Path("nodes.yaml").write_text(as_text(node("n1", role), node("n2", role)))
    found = run_on("check --event upgrade --event worker-lost --nodes nodes.yaml", workload(), budget(minAvailable=1))
    assert cells(found.data) == {("web", "upgrade"): "REFUTED", ("web", "worker-lost"): "UNDETERMINED"}


def test_a_broken_neighbour_refutes_no_rollout():
    """A workload that never starts has its own cells, also if a quota puts another into its group."""
    limit = {"apiVersion": "v1", "kind": "ResourceQuota", "metadata": {"name": "team"}, "spec": {"hard": {"cpu": "9"}}}
    found = run_on("check --event rollout", workload("a", requests(cpu="1")), workload("b"), limit)

    assert cells(found.data) == {("a", "rollout"): "PROVED", ("b", "rollout"): "REFUTED"}


def test_an_undetermined_cell_has_its_reason_beside_a_refuted_one():
    """The screen says why, although the same property is REFUTED for another workload."""
    found = run_on("check --event rollout --bound states=60", edge(1), workload("large", replicas=6))

    assert found.shown == {("DaemonSet/web", "rollout"): "REFUTED", ("Deployment/large", "rollout"): "UNDETERMINED"}
    assert found.diagnostics == [("error", "unschedulable"), ("error", "no-answer")]
    assert "60 states" in found.screen


def test_invented_zones_are_named():
    """Three pods that need a zone each cannot surge, and the screen says how many zones it has assumed."""
    found = run_on("check --event rollout", workload(replicas=3, pod=apart(key=ZONE)))

    assert (found.code, "3 zones" in found.screen.partition("Assumed")[2]) == (1, True)


@pytest.mark.parametrize(
    ("manifest", "message"),
    [
        (workload(kind="DaemonSet", updateStrategy={"type": "OnDelete"}), "no workload has a rollout"),
        (workload(replicas=120, pod=spread()), "--workers N"),
    ],
)
def test_an_event_that_cannot_be_checked_is_refused(manifest, message):
    """The message says why, and what to write."""
    found = run_on("check --event rollout", manifest)

    assert (found.code, message in found.said) == (2, True)


def test_an_event_also_strikes_after_the_runs_of_a_cron_job():
    """The finished pod of a Job keeps a budget from counting, and the fix leaves that pod out."""
    objects = workload(), budget(maxUnavailable=1), cron_job(job(app="web"), "0 * * * *")
    found = run_on(f"{EXPLORE} --examples 1 --event upgrade --try-fixes on", *objects)

    assert found.code == 1
    assert re.search("exclude the pods of Jobs.* tried .*found no violation of", found.said), found.said


def test_one_accepted_cause_of_a_blocked_drain_leaves_the_other():
    """Two budgets block the same drain, and accepting one of them does not pass the check."""
    objects = [each for name in "ab" for each in (workload(name), budget(name, {"app": name}, minAvailable=1))]

    assert run_on("check --event upgrade --accept a:drain-is-not-blocked", *objects).code == 1


def test_excused_workloads_are_named():
    """A Deployment with a disk may wait for its worker, and a pod without a controller gets no proof."""
    found = run_on("check --event worker-lost", workload(pod=mounts("data")), disk(), bare_pod("alone"))

    assert cells(found.data) == {("web", "worker-lost"): "PROVED", ("alone", "worker-lost"): None}
    assert "web (volume)" in found.screen.partition("May wait")[2]
    assert "alone" in found.screen.partition("Not checked")[2]


@pytest.mark.parametrize("command", ["check", EXPLORE])
def test_named_faults_and_properties_count(command):
    """A named property replaces the question, and a named fault is added to the event."""
    assert run_on(f"{command} --event container-crash --property service-available", app()).code == 1
    assert run_on(f"{command} --event container-crash --fault crash-node=1", workload(pod=TOLERATES_ALL)).code == 1


def test_hypothesis_shrinks_and_remembers_a_scenario():
    """A webhook with two pods on two nodes needs two lost workers, which the database then gives at once."""
    objects = app(replicas=2, pod=apart()), webhook()
    words = "explore --event worker-lost --database kept --bound seconds=600"
    first, again = (
        run_on(f"{words} {more}", *objects) for more in ("--seed 1 --examples 500", "--seed 2 --examples 1")
    )

    assert first.diagnostics == [("error", "pod-refused")]
    assert [len(re.findall(r"worker-\d", each)) for each in first.details("events")] == [2]
    assert again.code == 1


def test_a_simulated_run_is_an_ordinary_trace():
    """It replays and is drawn, and its pinned test fails until the manifests are mended."""
    _, flawed, mended = PAIRS["upgrade"]
    run_on(f"{EXPLORE} --event upgrade --out found", *flawed)
    trace = str(next(Path("found").glob("*.json")))

    assert [main(["replay", trace]), main(["graph", trace]), main(["pin", trace, "pinned"])] == [0, 0, 0]
    assert "1 failed" in pytest_output("pinned")
    Path("app.yaml").write_text(as_text(*mended))
    assert "1 passed" in pytest_output("pinned")


def test_the_picture_of_the_guide_is_current(checkout):
    """docs/pictures/rollout.svg is what the example draws; copy it from `--out` after a change."""
    docs = checkout.root / "docs"
    run_on("check --event rollout --out found", yaml.safe_load((docs / "examples/rollout/edge.yaml").read_text()))

    assert next(Path("found").glob("*.svg")).read_text() == (docs / "pictures/rollout.svg").read_text()


def pytest_output(*words: str) -> str:
    command = [sys.executable, "-m", "pytest", "-v", "-p", "no:cacheprovider", *words]
    return subprocess.run(command, capture_output=True, text=True, check=False).stdout


@pytest.mark.parametrize(
    ("options", "message"),
    [
        ("--event rolout", "rollout"),
        ("--event bad-release", "only a drill has bad-release"),
        ("--event rollout --fault crash-zone=1", "write --event zone-lost"),
        ("--event all --set workers=1..3", "ranges work only with clusterproof explore"),
        ("--fault crash-node=1 --set workers=1..3", "ranges work only with clusterproof explore"),
        ("--event all --workload wep", "Deployment/web"),
    ],
)
def test_wrong_options_are_refused(options, message):
    """The message says what to write."""
    found = run_on(f"check {options}", workload())

    assert (found.code, message in found.said) == (2, True)


def test_tests_take_events():
    """`check` and `explore` raise for a flaw, and `check` returns the cells of a proof."""
    for search in (check, explore):
        with pytest.raises(PropertyFailed, match="replicas-converge"):
            search(system_from(manifests=[edge(1)], events="rollout"))

    assert [each.event for each in check(system_from(manifests=[edge(0)], events=["rollout"])).cells] == ["rollout"]


def test_all_commands_work_after_init(capsys):
    """Each command reads the file that `init` has written."""
    Path("k8s").mkdir()
    Path("k8s/web.yaml").write_text(as_text(app(pod=TOLERATES_ALL)))
    codes = {}
    for words in (["init"], ["drill"], ["check"], ["explore"], ["check", "--event", "rollout"]):
        quick = ["--try-fixes", "off", "--cores", "1"] if words[0] in ("check", "explore") else []
        codes[" ".join(words)] = main([*words, *quick, *(["--examples", "3"] if words[0] == "explore" else [])])
        assert "hello-server" not in capsys.readouterr().out

    assert set(codes.values()) == {0, 1}, codes
    assert (codes["check"], codes["explore"], codes["check --event rollout"]) == (1, 1, 0)
    printed = pytest_output()
    assert "after-worker-lost[Deployment/web] FAILED" in printed
    assert "after-rollout[Deployment/web] PASSED" in printed


def test_a_finding_beyond_the_screen_keeps_its_cause(monkeypatch):
    """A finding for which the screen has no room still has its code, its object, its place and its cause."""
    monkeypatch.setattr("clusterproof.checker.reports.terminal.cluster_screen.MAX_LINES", 0)
    found = run_on("check --event rollout --workers 1", workload("a", pod=apart("a")), edge(1))

    assert sorted(re.findall(r"error\[unschedulable]: [^:]*: (\w+)", found.screen)) == ["a", "web"]
    assert (found.screen.count("--> app.yaml:"), len(re.findall(r"(?m)^ +because ", found.out))) == (2, 2)


def test_two_daemon_sets_on_one_host_port_are_told_to_change_it():
    """Further nodes would have the same conflict."""
    found = run_on(
        "check --event upgrade", *(workload(name, ports(80, hostPort=80), kind="DaemonSet") for name in "ab")
    )

    assert "Change spec.template.spec.containers[].ports[].hostPort here, or in the other pod" in found.said
    assert not re.search("add nodes|label a node", found.said)
