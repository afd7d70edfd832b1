"""A cell whose runs needed an excuse reads `may wait`, and one whose runs needed none stays as it is."""

from pathlib import Path

import pytest
from support.harness.commands import run_on
from support.harness.effort import only_if_full
from support.kubernetes.builder import apart, app, as_text, node, webhook, workload

from clusterproof.checker.cli import main
from clusterproof.checker.k8s.recovery.caveats import guarantees
from clusterproof.checker.k8s.recovery.searches.event_search import EventSearch
from clusterproof.models.kubernetes.excuses import Excuse
from clusterproof.system import Bounds

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("in_empty_folder")]

ZONE = "topology.kubernetes.io/zone"
EXPLORE = "explore --seed 1 --database none --examples 1"
ROLLOUT = "check --event rollout --fault crash-node=1 --workers 2"
NO_SURGE = {"rollingUpdate": {"maxSurge": 0, "maxUnavailable": 1}}


def cell(words: str, *objects, code: int = 0) -> dict:
    """Return the first cell of web, from a command that must have this exit code."""
    ran = run_on(words, *objects)
    assert ran.code == code
    return ran.cell()


def test_a_rollout_that_needs_the_lost_worker():
    """The surge pod has no node until the worker returns, and a rollout without one ends."""
    found = cell(ROLLOUT, workload(pod=apart()))

    assert (found["shown"], found["excuse"], found["limits"]) == ("may wait", Excuse.ROLLOUT.value, [])
    assert cell(ROLLOUT, workload(pod=apart(), strategy=NO_SURGE))["shown"] == "PROVED"


def test_a_rollout_that_hangs_after_the_return(monkeypatch):
    """A webhook that guards its own pod stays away with its only worker, and also afterwards."""
    monkeypatch.setattr(guarantees, "MAX_OPTIONAL_STATES", 5)  # the simulation is enough
    pinned = app(pod={"nodeSelector": {"kubernetes.io/hostname": "worker-1"}})

    assert cell(f"{ROLLOUT} --out found", pinned, webhook(), code=1)["shown"] == "REFUTED"
    assert main(["replay", str(next(Path("found").glob("*.json")))]) == 0
    assert cell(ROLLOUT, pinned)["shown"] == "may wait"


@pytest.mark.parametrize(("workers", "excuse"), [(2, Excuse.SECOND_WORKER.value), (3, None)])
def test_the_loss_of_all_workers(workers, excuse):
    """Two losses need an excuse only if no worker is left."""
    found = cell(f"check --event container-crash --fault crash-node=2 --workers {workers}", workload())

    assert (found["verdict"], found["excuse"]) == ("PROVED", excuse)


def test_the_drain_of_a_lost_worker():
    """The drain waits for the pod of a Deployment, but not for that of a DaemonSet."""
    words = f"{EXPLORE} --event upgrade --fault crash-node=1 --workers 2"

    assert [cell(words, workload(kind=each))["shown"] for each in ("Deployment", "DaemonSet")] == [
        "may wait",
        "none found",
    ]


@pytest.mark.parametrize("command", ["check", EXPLORE])
@pytest.mark.parametrize("kind", ["StatefulSet", *only_if_full("Deployment")])
def test_a_daemon_set_counts_only_on_the_other_workers(command, kind, monkeypatch):
    """Its other pods are unready while their database waits, which the search finds without the simulator."""
    monkeypatch.setattr("clusterproof.checker.k8s.recovery.proving.played_alone", lambda *_: ())
    objects = app(kind="DaemonSet", needs="db: readiness"), app("db", kind=kind)

    found = cell(f"{command} --event worker-lost --workers 2 --set dependencies=on", *objects)

    assert (found["shown"] == "may wait") == (kind == "StatefulSet")


@pytest.mark.parametrize(("command", "word"), [("check", "simulated, may wait"), (EXPLORE, "may wait")])
def test_a_lost_zone(command, word):
    """Only a workload that is tied to its zone waits, and its cell still says that it is no proof."""
    Path("nodes.yaml").write_text(as_text(*(node(each, {ZONE: each}) for each in "ab")))
    words = f"{command} --event zone-lost --nodes nodes.yaml"

    ran = run_on(words, workload(pod={"nodeSelector": {ZONE: "a"}}))

    assert (ran.code, bool(ran.cell()["excuse"])) == (0, True)
    assert f"Deployment/web  {word}\n" in ran.out
    assert not cell(words, workload())["excuse"]


def test_unfinished_searches_leave_no_plain_proof(monkeypatch):
    """The proof stands if the further searches stop early, but its cell says what is open."""
    checked = EventSearch._checked

    def briefly(self, request, check, bounds, *rest):
        return checked(self, request, check, Bounds(seconds=0.0) if request.own_properties else bounds, *rest)

    monkeypatch.setattr(EventSearch, "_checked", briefly)
    monkeypatch.setattr(guarantees, "MAX_OPTIONAL_STATES", 5)

    found = cell(ROLLOUT, workload())

    assert found["excuse"] == Excuse.UNDECIDED.value
    assert [each["code"] for each in found["limits"]] == ["not-played-back"]
