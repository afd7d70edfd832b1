"""Runs that begin where the default scheduler puts the pods, and findings that need another placement."""

from pathlib import Path
from unittest.mock import Mock

import pytest
from support.harness.commands import run_command, run_on
from support.harness.effort import only_if_full
from support.kubernetes import dumps, tight_clusters
from support.kubernetes.builder import (
    HOSTNAME,
    apart,
    autoscaler,
    budget,
    default_class,
    disk,
    prefers,
    thing,
    workload,
)
from support.kubernetes.tight_clusters import sized

from clusterproof.checker.k8s.recovery import usual_placement, variants
from clusterproof.checker.k8s.recovery.plan import EventPlan
from clusterproof.checker.render.itf import read_trace

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("in_empty_folder")]

CHECK = "check --event upgrade --bound states=500"
ONLY_SIMULATIONS = "check --event upgrade --bound states=1"


def database(replicas, **pod):
    """Return a StatefulSet with disks, and its budget."""
    return workload("db", replicas=replicas, pod=pod, kind="StatefulSet", volumeClaimTemplates=[disk()]), budget(
        "db", maxUnavailable=1
    )


def workers(zones):
    """Return one worker for each letter, which is its zone."""
    return [dumps.node(f"n{number}", zone) for number, zone in enumerate(zones, start=1)]


@pytest.mark.parametrize("zones", ["aab", "aba", "baa"])
def test_a_simulation_finds_what_the_usual_placement_breaks(zones):
    """The scores put two of four disks into the zone with one worker, wherever that worker stands in the file."""
    ran = run_on(ONLY_SIMULATIONS, *database(4), nodes=workers(zones))

    assert ran.cell("db")["shown"] == "REFUTED"
    assert not ran.details("placement")


def test_its_trace_replays():
    """A trace that names the usual placement begins in the same state again."""
    run_on(f"{CHECK} --stop-at-first --out traces", *database(4), nodes=workers("aba"))
    (trace,) = Path("traces").glob("replicas*.json")

    assert read_trace(trace).run["request"]["settings"]["placement"] == "usual"
    assert run_command("replay", str(trace)).code == 0


def test_the_other_simulations_miss_it(monkeypatch):
    """Without the usual placement, the same flaw is left to the search on some of these clusters."""
    monkeypatch.setattr(EventPlan, "has_usual_placement", lambda *_: False)

    assert 3 in (run_on(ONLY_SIMULATIONS, *database(4), nodes=workers(each)).code for each in ("aab", "aba", "baa"))


@pytest.mark.parametrize("words", [CHECK, "explore --event upgrade --examples 5 --seed 0"])
def test_a_placement_that_the_scores_avoid_still_refutes(words):
    """Three pods usually get three workers, so the finding says that its placement is unusual."""
    ran = run_on(words, *database(3), nodes=workers("abc"))

    assert (ran.code, ran.diagnostics) == (1, [("error", "unschedulable")])
    assert ran.details("placement")


def test_a_preference_makes_the_placement_usual():
    """Pods that prefer each other share a worker by the scores."""
    ran = run_on(CHECK, *database(3, **prefers("db")), nodes=workers("abc"))

    assert (ran.code, ran.details("placement")) == (1, [])


@pytest.mark.parametrize(
    ("pod", "neighbour", "is_unusual"),
    [
        ({}, workload("cache"), True),
        (prefers("cache"), workload("cache"), False),
        *only_if_full(
            ({}, workload("cache", pod=prefers("db", "podAntiAffinity")), False),
            ({}, dumps.pod("cache-1", "n1", cpu="3900m", memory="7Gi"), False),
            ({"schedulerName": "packer"}, workload("cache"), False),
        ),
    ],
)
def test_what_the_simulations_lack_may_change_the_scores(pod, neighbour, is_unusual):
    """The remark is left out if a neighbour or another scheduler may put the pods together."""
    ran = run_on(CHECK, *database(3, **pod), neighbour, *workers("abc"))

    assert (ran.code, bool(ran.details("placement"))) == (1, is_unusual)


def local_volumes(*nodes):
    """Return a class without a provisioner, and a volume on each of some nodes."""
    found = [default_class("kubernetes.io/no-provisioner")]
    for number, node in enumerate(nodes):
        terms = [{"matchExpressions": [{"key": HOSTNAME, "operator": "In", "values": [node]}]}]
        spec = {"capacity": {"storage": "1Gi"}, "accessModes": ["ReadWriteOnce"], "storageClassName": "main"}
        spec |= {"local": {"path": f"/{number}"}, "nodeAffinity": {"required": {"nodeSelectorTerms": terms}}}
        found.append(thing("PersistentVolume", f"disk-{number}", spec=spec))
    return found


@pytest.mark.parametrize(
    ("others", "keeps_apart", "adds_a_node"),
    [
        ([default_class()], True, True),
        *only_if_full(
            ([default_class() | {"volumeBindingMode": "Immediate"}], False, True),
            (
                [autoscaler(3, 5, scaleTargetRef={"apiVersion": "apps/v1", "kind": "StatefulSet", "name": "db"})],
                False,
                True,
            ),
        ),
        (local_volumes("n1", "n1", "n2"), False, False),
        *only_if_full((local_volumes("n1", "n1", "n2", "n3"), True, False)),
    ],
)
def test_no_advice_leaves_a_pod_without_a_node(others, keeps_apart, adds_a_node):
    """Pods are kept apart only if their volumes can follow, and a new node cannot mount a local volume."""
    screen = run_on(CHECK, *database(3), *others, nodes=workers("abc")).screen

    assert ("podAntiAffinity" in screen, "each zone" in screen) == (keeps_apart, adds_a_node)


@pytest.mark.parametrize(("nodes", "is_unusual"), [(("n1", "n1", "n2"), False), (("n1", "n2", "n3"), True)])
def test_a_placement_that_a_dump_shows_is_not_unusual(nodes, is_unusual):
    """The remark is left out if the pods of the dump fail where they are."""
    pods = [dumps.pod(f"db-{number}", node, owner="StatefulSet") for number, node in enumerate(nodes)]
    ran = run_on(CHECK, *database(3), *pods, *workers("abc"))

    assert (ran.code, bool(ran.details("placement"))) == (1, is_unusual)


@pytest.mark.parametrize(("pod", "zones"), [(apart("db"), "abc"), ({}, "aabb")])
def test_each_advice_mends_the_drain(pod, zones):
    """The drain is proved if the pods keep apart, or if each zone has a second worker."""
    assert run_on("check --event upgrade", *database(3, **pod), nodes=workers(zones)).code == 0


def test_keeping_apart_is_no_fix_for_disks_that_share_a_worker():
    """Its update hangs on the pods of the dump, and the blocked drain and the missing pod stay one error."""
    pods = [dumps.pod(f"db-{number}", node, owner="StatefulSet") for number, node in enumerate(("n1", "n1", "n2"))]
    ran = run_on("check --event upgrade --try-fixes on", *database(3), *pods, *workers("abc"))

    assert ran.diagnostics == [("error", "unschedulable")]
    assert {each["effect"] for each in ran.data["fixes"]} == {"update hangs"}


@pytest.mark.parametrize(("placements", "instances", "is_listed"), [(2, 10_000, False), (3, 400, True)])
def test_giving_up_once_changes_no_finding(monkeypatch, placements, instances, is_listed):
    """Each counterexample gets the same remark alone as after others, although fewer listings are tried.

    The cluster has two usual placements. Only the system of a lost worker has more than 400 instances of actions.
    """
    listing, asked = Mock(wraps=usual_placement._in_all_placements), []
    with monkeypatch.context() as patch:
        patch.setattr(usual_placement._Comparison, "is_unusual", lambda self, one: asked.append((self.cluster, one)))
        objects, nodes = (sized("web", 300, 2), sized("api", 600)), tight_clusters.workers(1000, 1000, 500)
        run_on("check --event rollout --event worker-lost --bound states=300", *objects, nodes=nodes)
    monkeypatch.setattr(usual_placement, "_in_all_placements", listing)
    monkeypatch.setattr(usual_placement, "MAX_PLACEMENTS", placements)
    monkeypatch.setattr(variants, "MAX_INSTANCES", instances)
    alone = [usual_placement._Comparison(cluster).is_unusual(trace) for cluster, trace in asked]

    assert len(alone) > 1
    assert any(alone) == is_listed
    for step in (1, -1):
        listing.reset_mock()
        shared = usual_placement._Comparison(asked[0][0])
        assert [shared.is_unusual(trace) for _, trace in asked[::step]] == alone[::step]
        assert (listing.call_count > 1) == is_listed
