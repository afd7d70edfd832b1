"""Changes to random small clusters that must change no cell: other names, another order, more pods, no shortcuts."""

import random
from collections.abc import Callable, Sequence
from functools import cache
from typing import Any

import pytest
from support.kubernetes.builder import (
    HOSTNAME,
    NO_PROBE,
    RECREATE,
    ZONE,
    budget,
    pause,
    requests,
    said,
    service,
    spread,
    workload,
)
from support.kubernetes.drills import Drill, drill, drill_cells
from support.kubernetes.shortcuts import strike_everything

from clusterproof.checker.k8s.cluster.facts.simplifying import Simplifier
from clusterproof.checker.k8s.drill.plan import shrinking
from clusterproof.checker.k8s.drill.simulate import building
from clusterproof.checker.k8s.drill.simulate.cluster import DrilledCluster

pytestmark = [pytest.mark.slow, pytest.mark.parametrize("seed", [5, 10])]

NAMES = ("api", "cart", "db")
EVENTS = "bad-release rollout container-crash upgrade worker-lost zone-lost"
STRATEGIES = [{}, {}, RECREATE, {"rollingUpdate": {"maxSurge": 0, "maxUnavailable": "90%"}}]
BUDGETS = [None, {"maxUnavailable": 1}, {"minAvailable": 1}, {"minAvailable": "90%"}, {"maxUnavailable": "90%"}]


def application(name: str, draw: random.Random, needed: Sequence[str] = (), sizes: Sequence[int] = (1, 2, 3)) -> list:
    """Return a workload with its Service, and maybe a budget."""
    replicas, key = draw.choice(sizes), draw.choice([HOSTNAME, ZONE])
    rule = spread(name, key, whenUnsatisfiable=draw.choice(["DoNotSchedule", "ScheduleAnyway"]))
    container = {"image": "app:1", **requests(cpu="10m"), **draw.choice([NO_PROBE, {}]), **draw.choice([{}, pause(5)])}
    pod = {"terminationGracePeriodSeconds": draw.choice([6, 30, 90]), **draw.choice([{}, rule])}
    strategy, marks = draw.choice(STRATEGIES), draw.choice([{}, *(said(needs=each) for each in needed)])
    made = workload(name, container, pod=pod, marks=marks, replicas=replicas, strategy=strategy)
    return [made, service(name), *([budget(name, **limit)] if (limit := draw.choice(BUDGETS)) else [])]


def cluster(seed: int, names: Sequence[str] = NAMES) -> list:
    """Return applications of which each may need a later one."""
    draw = random.Random(seed)
    return [each for n, name in enumerate(names) for each in application(name, draw, names[n + 1 :])]


def drilled(objects: list, workers: int = 4, run: Callable[..., Drill] = drill_cells) -> Drill:
    """Return the drill in the worst placements, because the random ones depend on the names of the pods."""
    return run(EVENTS, *objects, options=f"--workers={workers} --set node_cpu=4 --twice=all")


def cells(found: Drill, names: Sequence[str] = NAMES, *, timed: bool = True) -> dict[tuple[int, str], Any]:
    """Return the facts of each cell, by the position of its Service among some names."""
    return {
        (number, event): (each["outcome"], bool(each["stuck"]), each["seconds"] if timed else None)
        for number, name in enumerate(names)
        for event, each in found.rows[name]["events"].items()
    }


@cache
def original(seed: int) -> dict[tuple[int, str], Any]:
    """Return the cells of an unchanged cluster."""
    return cells(drilled(cluster(seed)))


def test_renaming(seed: int) -> None:
    """Names make no difference, even if they sort the other way round or are words of the stories."""
    names = ("worker", "pod", "a")

    assert cells(drilled(cluster(seed, names)), names) == original(seed)


def test_reordering(seed: int) -> None:
    """The order of the objects makes no difference."""
    assert cells(drilled(cluster(seed)[::-1])) == original(seed)


def test_unrelated_pods(seed: int) -> None:
    """Further applications hide no outage, although the worst placements then ignore the sizes of the nodes."""
    more = cells(drilled([*cluster(seed), *cluster(seed + 1000, ("other",))]))

    for key, (_, is_stuck, seconds) in original(seed).items():
        assert (more[key][1] >= is_stuck, more[key][2] != 0 or seconds == 0) == (True, True), key


def test_without_skipped_strikes(seed: int, monkeypatch: pytest.MonkeyPatch) -> None:
    """Striking every worker, zone and pod finds nothing more, also for the Services that need others."""
    expected = original(seed)
    strike_everything(monkeypatch)

    assert cells(drilled(cluster(seed))) == expected


def test_without_simplified_workloads(seed: int, monkeypatch: pytest.MonkeyPatch) -> None:
    """The fields that the plan removes make no difference."""
    expected = original(seed)
    monkeypatch.setattr(Simplifier, "simplified", lambda _, workload: workload)

    assert cells(drilled(cluster(seed))) == expected


def test_without_fewer_pods(seed: int, monkeypatch: pytest.MonkeyPatch) -> None:
    """A large Deployment has the outcomes of the smaller one that stands in for it."""
    objects = application("api", random.Random(seed), sizes=(12,))
    few = cells(drilled(objects), ["api"])
    monkeypatch.setattr(shrinking, "MAX_PODS", 100)

    assert few == cells(drilled(objects), ["api"])


def test_without_fewer_nodes(seed: int, monkeypatch: pytest.MonkeyPatch) -> None:
    """Fewer workers give the same kinds of outcome, although the length of an outage may differ."""
    objects = application("api", random.Random(seed))
    many = cells(drilled(objects, workers=16), ["api"], timed=False)
    monkeypatch.setattr(building, "MAX_NODES", 4)

    assert cells(drilled(objects, workers=16), ["api"], timed=False) == many


def test_without_shared_searches(seed: int, monkeypatch: pytest.MonkeyPatch) -> None:
    """Applications of one shape get the cells, stories and fixes that simulations of their own give."""
    objects = [each for name in ("pod", "web") for each in application(name, random.Random(seed))]
    shared = drilled(objects, run=drill).data
    monkeypatch.setattr(DrilledCluster, "shape", lambda *_, **__: object())
    alone = drilled(objects, run=drill).data

    assert shared == alone
