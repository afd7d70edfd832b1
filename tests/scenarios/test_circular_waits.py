"""Pods that wait for their peers, for a lock or for each other: flawed versions fail, and their fixes pass."""

import json
from pathlib import Path

import attrs
import pytest
from support.harness.commands import Ran, run_on
from support.harness.effort import all_if_full
from support.kubernetes.builder import app, as_text, budget, env, init, probe, said, webhook, workload

from clusterproof.checker.cli import main
from clusterproof.checker.k8s.events.catalogue import CHECKED_EVENTS
from clusterproof.checker.k8s.recovery import proving
from clusterproof.checker.k8s.recovery.searches import large_searches
from clusterproof.testing import system_from

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("in_empty_folder")]

RESTART = "all-pods-restart"
HEADLESS = {"clusterIP": "None"}
PUBLISHED = {**HEADLESS, "publishNotReadyAddresses": True}
JOINS = {**env(SEEDS="db-0.db"), **probe("readiness", "is-ready")}
RECREATE = {"type": "Recreate"}


def members(needs="", replicas=2, service=PUBLISHED, container=JOINS, **spec):
    return app("db", container, kind="StatefulSet", needs=needs, replicas=replicas, service=service, **spec)


def waits(name, other):
    return app(name, pod=init(f"until nc -z {other} 80; do sleep 1; done"))


def locked(**spec):
    return workload(marks=said(needs="lock: readiness"), **spec)


FLAWS = {
    "quorum": (RESTART, [members("quorum: readiness")], "With OrderedReady, the next pod"),
    "own Service": (RESTART, [members("db: readiness", 1, HEADLESS)], "lists only ready pods"),
    "both": (RESTART, [members("db, quorum: readiness", 2, HEADLESS)], "lists only ready pods"),
    "init containers": (RESTART, [waits("a", "b"), waits("b", "a")], "is available only when"),
    "declared": (RESTART, [app("a", needs="b: readiness"), app("b", needs="a: readiness")], "is available only when"),
    "webhook": (RESTART, [app(), webhook()], "policy.example.com"),
    "lock": ("rollout", [locked()], "holds the lock"),
    "lock with a standby": ("rollout", [locked(replicas=2)], "holds the lock"),
    "lock of a DaemonSet": ("rollout", [locked(kind="DaemonSet")], "holds the lock"),
    "lock in order": ("container-crash", [locked(kind="StatefulSet", replicas=3)], "With OrderedReady, the next pod"),
}


def table(ran: Ran) -> dict[tuple[str, str], str]:
    """Return what each cell reads, by its workload without the kind, and its event."""
    return {(name.partition("/")[2], event): word for (name, event), word in ran.shown.items()}


@pytest.mark.parametrize("flaw", all_if_full(FLAWS, always=["quorum", "init containers", "webhook", "lock"]))
def test_a_finding_has_its_circle_and_a_proved_fix(flaw):
    """The screen and the picture say what closes the circle, the fix is proved, and the trace replays."""
    event, objects, words = FLAWS[flaw]

    ran = run_on(f"check --event {event} --out found --try-fixes auto", *objects)

    assert ran.code == 1
    assert words in ran.screen
    assert words in " ".join(min(Path("found").glob("*.md")).read_text().split())
    change = "these changes" if flaw in ("both", "lock in order") else "this change"
    assert f"With {change}, replicas-converge is PROVED" in ran.screen
    assert main(["replay", str(min(Path("found").glob("*.json")))]) == 0


@pytest.mark.parametrize("flaw", ["quorum", "own Service", "init containers", "webhook", "lock with a standby"])
def test_the_search_needs_no_simulator(flaw, monkeypatch):
    """The search refutes each flaw by itself."""
    monkeypatch.setattr(proving, "played_alone", lambda *_: ())
    event, objects, _ = FLAWS[flaw]

    assert set(table(run_on(f"check --event {event}", *objects)).values()) == {"REFUTED"}


@pytest.mark.parametrize(
    ("objects", "asked"),
    [
        ([waits("a", "b"), waits("b", "a"), waits("c", "a")], "ab"),
        ([waits("a", "b"), app("b")], ""),
        ([app("a"), webhook("a")], "a"),
        ([app("a"), app("b"), webhook("a", objectSelector={"matchLabels": {"app": "b"}})], ""),
        ([waits("a", "b"), app("b"), webhook("a", objectSelector={"matchLabels": {"app": "b"}})], "ab"),
    ],
    ids=["a circle", "a chain", "its own webhook", "another's webhook", "a need and a webhook"],
)
def test_all_restarts_only_circles(objects, asked):
    """`--event all` loses all pods of the workloads on a cycle, and of no others."""
    cells = table(run_on("explore --event all --examples 1 --seed 1 --database none", *objects))

    assert {row: word for (row, event), word in cells.items() if event == RESTART} == dict.fromkeys(asked, "REFUTED")


def test_an_added_search_that_is_too_large_fails_nothing(monkeypatch):
    """Even beside a named fault, the cell says that it was only simulated, unless the event is named."""
    monkeypatch.setattr(large_searches, "MAX_ADDED_STATES", 10)
    sound = members("quorum: readiness", podManagementPolicy="Parallel")

    ran = run_on("check --event all --fault crash-container=1 --junit out.xml", sound)

    assert (ran.code, table(ran)["db", RESTART]) == (0, "simulated")
    assert '<skipped message="only simulated' in Path("out.xml").read_text()
    assert f"To run the full search, add --event {RESTART}." in ran.screen
    assert table(run_on(f"check --event {RESTART}", sound)) == {("db", RESTART): "PROVED"}


@pytest.mark.parametrize(
    ("fields", "line", "fix"),
    [
        ({}, "quorum", "Parallel"),
        ({"container": JOINS | env(ME="$(hostname -f)"), "serviceName": "db"}, "quorum", "Parallel"),
        ({"replicas": 1, "service": HEADLESS}, "db", "publishNotReadyAddresses"),
    ],
)
def test_a_guess_says_what_to_paste(fields, line, fix):
    """A guess refutes only once its line is pasted, and `nothing` ends it."""
    ran = run_on("check --event upgrade -v", members(**fields))

    assert (ran.code, table(ran)) == (0, {("db", "upgrade"): "PROVED, but"})
    assert f'clusterproof/needs: "{line}: readiness"' in ran.screen
    assert fix in ran.screen
    assert run_on(f"check --event {RESTART}", members(f"{line}: readiness", **fields)).code == 1
    assert table(run_on("check --event upgrade", members(f"{line}: nothing", **fields))) == {
        ("db", "upgrade"): "PROVED"
    }


@pytest.mark.parametrize(
    "fields",
    [{"podManagementPolicy": "Parallel"}, {"container": env(SEEDS="db-0.db")}, {"container": JOINS | env(USER="db")}],
    ids=["mended", "a probe of a socket", "only a namesake"],
)
def test_no_guess_without_signs(fields):
    """Other StatefulSets get a plain proof."""
    assert table(run_on(f"check --event {RESTART}", members(**fields))) == {("db", RESTART): "PROVED"}


def test_standbys_are_no_finding_unless_a_budget_counts_them():
    """One ready pod is all that a lock allows, so a budget that keeps one blocks each drain of the holder."""
    sound = locked(replicas=2, strategy=RECREATE)

    assert run_on("check --event upgrade", sound).code == 0
    assert run_on("check --event upgrade", sound, budget(minAvailable=1)).code == 1


def test_any_pod_may_hold_the_lock_at_first():
    """The initial states have each pod as the only ready one."""
    manifests = as_text(locked(kind="StatefulSet", replicas=3, podManagementPolicy="Parallel")) + "\n"
    states = system_from(manifests=manifests, settings={"workers": 1}).initial_states

    assert {tuple(p for p, pod in c.pods.items() if pod.ready) for c in states} == {(f"web-{n}",) for n in range(3)}


def test_the_drill_follows_a_lock():
    """It reports the rollout that hangs, misses no standby, and proposes no rolling update as a fix."""
    flawed, sound = (run_on("drill", locked(replicas=2, **each)).screen for each in ({}, {"strategy": RECREATE}))

    assert "holds the lock" in flawed
    assert "missing-replicas" not in flawed + sound
    assert "type: RollingUpdate" not in sound


@pytest.mark.parametrize(("fault", "word"), [("exceed-memory-limit", "UNDETERMINED"), ("crash-container", "PROVED")])
def test_an_event_that_cannot_happen_proves_nothing(monkeypatch, fault, word):
    """A new entry of the catalogue is UNDETERMINED if it lets a pod exceed a limit that it does not have."""
    monkeypatch.setitem(
        CHECKED_EVENTS, "new", attrs.evolve(CHECKED_EVENTS["container-crash"], name="new", starts=(fault,))
    )

    assert table(run_on("check --event new", workload())) == {("web", "new"): word}


def test_an_event_judges_only_its_own_properties():
    """A crash loop after a lost worker says nothing about the control plane."""
    objects = app("a", needs="b: start"), app("b", needs="a: start")
    events = "--event worker-lost --event control-plane-away --set dependencies=on --workers 1"

    code = run_on(f"check {events} --stop-at-first", *objects).code

    verdicts = (each["properties"] for each in json.loads(Path("out.json").read_text())["cells"])
    assert code == 1
    assert {name for each in verdicts for name in each if each[name] == "REFUTED"} == {"replicas-converge"}


def test_peers_need_no_port_of_their_service():
    """A Service that only lists the peers may name a port on which nothing listens."""
    sound = members("db: readiness", 1, container=JOINS | env(PORT="81"))

    assert table(run_on(f"check --event {RESTART}", sound)) == {("db", RESTART): "PROVED"}
