"""Changes to random small clusters that must change no cell: other names, another order, more pods, no shortcuts."""

from __future__ import annotations

import random
from collections.abc import Sequence
from functools import cache

import attrs
import pytest
import yaml

from clusterproof.checker.drill.fixes import trials
from clusterproof.checker.drill.plan import fewer_pods
from clusterproof.checker.drill.plan.simplifying import Simplifier
from clusterproof.checker.drill.planning import planned_drill
from clusterproof.checker.drill.report.json_report import json_report
from clusterproof.checker.drill.result import DrillResult
from clusterproof.checker.drill.simulate import building
from clusterproof.checker.drill.simulate.parallel import Runner
from clusterproof.checker.inputs.targets.request import DrillChoice, Request

pytestmark = pytest.mark.slow

SEEDS = (5, 10)
NAMES = ("api", "cart", "db")
EVENTS = ("bad-release", "rollout", "container-crash", "upgrade", "worker-lost", "zone-lost")
HOSTNAME, ZONE = "kubernetes.io/hostname", "topology.kubernetes.io/zone"


def application(name: str, draw: random.Random, needed: Sequence[str] = (), sizes: Sequence[int] = (1, 2, 3)) -> list:
    """Return a workload with its Service, and maybe a budget."""
    labels, replicas = {"app": name}, draw.choice(sizes)
    term = {"topologyKey": draw.choice([HOSTNAME, ZONE]), "labelSelector": {"matchLabels": labels}}
    spread = {**term, "maxSkew": 1, "whenUnsatisfiable": draw.choice(["DoNotSchedule", "ScheduleAnyway"])}
    container = {"name": "main", "image": "app:1", "resources": {"requests": {"cpu": "10m"}}}
    container |= draw.choice([{}, {"readinessProbe": {"httpGet": {"path": "/ready", "port": 80}}}])
    container |= draw.choice([{}, {"lifecycle": {"preStop": {"sleep": {"seconds": 5}}}}])
    pod = {"containers": [container], "terminationGracePeriodSeconds": draw.choice([6, 30, 90])}
    pod |= draw.choice([{}, {"topologySpreadConstraints": [spread]}])
    spec = {"replicas": replicas, "selector": {"matchLabels": labels}}
    spec["template"] = {"metadata": {"labels": labels}, "spec": pod}
    spec |= draw.choice(
        [
            {},
            {},
            {"strategy": {"type": "Recreate"}},
            {"strategy": {"rollingUpdate": {"maxSurge": 0, "maxUnavailable": "90%"}}},
        ]
    )
    annotations = draw.choice([{}, *({"clusterproof/needs": each} for each in needed)])
    budget = draw.choice(
        [None, {"maxUnavailable": 1}, {"minAvailable": 1}, {"minAvailable": "90%"}, {"maxUnavailable": "90%"}]
    )
    bodies = [
        ("apps/v1", "Deployment", annotations, spec),
        ("v1", "Service", {}, {"selector": labels, "ports": [{"port": 80}]}),
        ("policy/v1", "PodDisruptionBudget", {}, budget and {**budget, "selector": {"matchLabels": labels}}),
    ]
    return [
        {"apiVersion": version, "kind": kind, "metadata": {"name": name, "annotations": notes}, "spec": body}
        for version, kind, notes, body in bodies
        if body
    ]


def cluster(seed: int, names: Sequence[str] = NAMES) -> list:
    """Return applications of which each may need a later one."""
    draw = random.Random(seed)
    return [each for n, name in enumerate(names) for each in application(name, draw, names[n + 1 :])]


def drilled(documents: list, *, workers: int = 4, skips_strikes: bool = True, has_fixes: bool = False) -> DrillResult:
    """Return the drill in the worst placements, because the random ones depend on the names of the pods."""
    request = Request(
        manifests=("all.yaml",),
        texts={"all.yaml": yaml.safe_dump_all(documents)},
        settings={"workers": str(workers), "node_cpu": "4"},
        drill=DrillChoice(events=EVENTS, placements=0, twice=("all",)),
    )
    plan = planned_drill(request)
    plan = attrs.evolve(plan, sampling=attrs.evolve(plan.sampling, skips_strikes=skips_strikes))
    return plan.run(Runner(cores=1), has_fixes=has_fixes)


def cells(result: DrillResult, names: Sequence[str] = NAMES, *, timed: bool = True) -> dict:
    """Return the facts of each cell, by the position of its Service among some names."""
    rows = {row.name: row for row in result.rows}
    return {
        (number, event): (each.grade, bool(each.stuck), each.seconds if timed else None)
        for number, name in enumerate(names)
        for event, each in rows[f"Service/{name}"].outcomes.items()
    }


@cache
def original(seed: int) -> DrillResult:
    """Return the drill of an unchanged cluster."""
    return drilled(cluster(seed))


@pytest.mark.parametrize("seed", SEEDS)
def test_renaming(seed: int) -> None:
    """Names make no difference, even if they sort the other way round or are words of the stories."""
    names = ("worker", "pod", "a")

    assert cells(drilled(cluster(seed, names)), names) == cells(original(seed))


@pytest.mark.parametrize("seed", SEEDS)
def test_reordering(seed: int) -> None:
    """The order of the objects makes no difference."""
    assert cells(drilled(cluster(seed)[::-1])) == cells(original(seed))


@pytest.mark.parametrize("seed", SEEDS)
def test_unrelated_pods(seed: int) -> None:
    """Further applications hide no outage, although the worst placements then ignore the sizes of the nodes."""
    more = cells(drilled([*cluster(seed), *cluster(seed + 1000, ("other",))]))

    assert [
        key
        for key, (_, stuck, seconds) in cells(original(seed)).items()
        if more[key][1] < stuck or bool(more[key][2]) < bool(seconds)
    ] == []


@pytest.mark.parametrize("seed", SEEDS)
def test_without_skipped_strikes(seed: int) -> None:
    """Striking every worker, zone and pod finds nothing more, also for the Services that need others."""
    assert cells(drilled(cluster(seed), skips_strikes=False)) == cells(original(seed))


@pytest.mark.parametrize("seed", SEEDS)
def test_without_simplified_workloads(seed: int, monkeypatch: pytest.MonkeyPatch) -> None:
    """The fields that the plan removes make no difference."""
    expected = cells(original(seed))
    monkeypatch.setattr(Simplifier, "simplified", lambda _, workload: workload)

    assert cells(drilled(cluster(seed))) == expected


@pytest.mark.parametrize("seed", SEEDS)
def test_without_fewer_pods(seed: int, monkeypatch: pytest.MonkeyPatch) -> None:
    """A large Deployment has the outcomes of the smaller one that stands in for it."""
    documents = application("api", random.Random(seed), sizes=(12,))
    few = cells(drilled(documents), ["api"])
    monkeypatch.setattr(fewer_pods, "MAX_PODS", 100)

    assert few == cells(drilled(documents), ["api"])


@pytest.mark.parametrize("seed", SEEDS)
def test_without_fewer_nodes(seed: int, monkeypatch: pytest.MonkeyPatch) -> None:
    """Fewer workers give the same kinds of outcome, although the length of an outage may differ."""
    documents = application("api", random.Random(seed))
    many = cells(drilled(documents, workers=16), ["api"], timed=False)
    monkeypatch.setattr(building, "MAX_NODES", 4)

    assert cells(drilled(documents, workers=16), ["api"], timed=False) == many


@pytest.mark.parametrize("seed", SEEDS)
def test_without_shared_searches(seed: int, monkeypatch: pytest.MonkeyPatch) -> None:
    """Applications of one shape get the fixes, effects and stories that a search of their own finds."""
    documents = [each for name in ("pod", "web") for each in application(name, random.Random(seed))]
    shared = json_report(drilled(documents, has_fixes=True))
    monkeypatch.setattr(trials, "shape_of", lambda *_: object())
    alone = json_report(drilled(documents, has_fixes=True))

    assert (shared["changes"], shared["questions"]) == (alone["changes"], alone["questions"])
