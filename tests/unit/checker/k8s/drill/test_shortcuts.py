"""What a drill leaves out to be quick changes no answer."""

from pathlib import Path
from typing import Any

import pytest
from support.harness.commands import run_command, run_on
from support.kubernetes.builder import (
    HOSTNAME,
    ZONE,
    apart,
    app,
    as_text,
    budget,
    init,
    node,
    prefers,
    probe,
    read,
    requests,
    spread,
    workload,
)
from support.kubernetes.drills import Drill, drill_cells, without_fixes, workers
from support.kubernetes.shortcuts import strike_everything

from clusterproof.checker.k8s.drill import planning
from clusterproof.checker.k8s.drill.outcomes import cluster_drill, merging, player
from clusterproof.checker.k8s.drill.outcomes.twins import twins_in
from clusterproof.checker.k8s.drill.simulate import strikes
from clusterproof.checker.k8s.drill.simulate.capacity import has_ample_capacity
from clusterproof.checker.k8s.events.catalogue import EVENTS
from clusterproof.checker.request.request import Request
from clusterproof.checker.results.event_names import stored_event
from clusterproof.models.kubernetes.api import NodeSpec

SPREAD = app("spread", replicas=2, pod=spread("spread", ZONE))
APART = app("apart", replicas=2, pod=apart("apart")), budget("apart", minAvailable=1)
MIXED = SPREAD, app("one"), *APART, workload("agent", kind="DaemonSet")
NEEDING = (
    app("db", kind="StatefulSet"),
    app("cache", pod=prefers("cache"), replicas=2),
    app("web", probe("readiness", "curl", "cache"), replicas=3),
    app("mail", pod=init("until nc -z db 80; do sleep 1; done")),
)


def cells(found: Drill) -> dict[tuple[str, str], object]:
    """Return the outcome, its length, its likelihood and its causes for each Service and event."""
    keys = "outcome", "seconds", "likelihood", "fails_with"
    return {(name, e): [o[key] for key in keys] for name, row in found.rows.items() for e, o in row["events"].items()}


@pytest.mark.slow
@pytest.mark.parametrize(("events", "objects"), [("", MIXED), ("worker-lost", NEEDING)], ids=["mixed", "needing"])
def test_skipped_strikes_change_no_answer(events: str, objects: Any, monkeypatch: pytest.MonkeyPatch) -> None:
    """Striking every worker, zone and pod in every placement gives the same outcomes and likelihoods."""
    quick = drill_cells(events, *objects, options="--placements=2")
    strike_everything(monkeypatch)

    assert cells(quick) == cells(drill_cells(events, *objects, options="--placements=2"))
    assert not events or [quick.cell(name)["fails_with"] for name in ("web", "mail")] == [
        ["Service/cache"],
        ["Service/db"],
    ]


@pytest.mark.slow
@pytest.mark.usefixtures("in_empty_folder")
def test_further_placements_only_for_who_needs_them(monkeypatch):
    """A rare outage gets its further placements alone, has the same outcome as in the whole cluster, and replays."""
    objects = app("rare", replicas=2, pod=spread("rare", ZONE, whenUnsatisfiable="ScheduleAnyway")), *APART, app("one")
    command = "drill --event=worker-lost --out=traces"

    def outcomes():
        rows = run_on(command, *objects).data["services"]
        return {each["name"]: each["events"]["worker-lost"] for each in rows}

    # The trace should come from one of the further placements.
    monkeypatch.setattr(
        merging, "_rank", lambda one: (one.is_outage, bool(one.origin and one.origin.placement.without))
    )
    quick = outcomes()
    traces = {each: each.read_text() for each in Path("traces").iterdir()}
    monkeypatch.setattr(cluster_drill, "independent_applications", lambda _: ())

    assert [each["outcome"] for each in quick.values()] == [each["outcome"] for each in outcomes().values()]
    assert quick["Service/rare"]["likelihood"]["of"] == 20
    (alone,) = (text for text in traces.values() if '"without"' in text)
    assert "one-a" not in alone
    Path("alone.json").write_text(alone)
    assert run_command("replay", "alone.json").code == 0


@pytest.mark.slow
@pytest.mark.usefixtures("in_empty_folder")
def test_further_placements_judge_no_drain_without_its_blocker(monkeypatch):
    """A neighbour that blocks a drain also keeps it from taking a workload down in the further placements."""
    rare = app("rare", replicas=2, pod=spread("rare", ZONE, whenUnsatisfiable="ScheduleAnyway"))
    objects = rare, app("apart", replicas=2, pod=apart("apart")), budget("apart", maxUnavailable=0), app("one")

    def drains():
        rows = run_on("drill --event=drain --event=worker-lost", *objects).data["services"]
        return [each["events"]["upgrade"] for each in rows]

    with without_fixes():
        quick = drains()
        monkeypatch.setattr(cluster_drill, "independent_applications", lambda _: ())

        assert quick == drains()


@pytest.mark.slow
def test_a_strike_that_is_skipped_wrongly_is_noticed(monkeypatch: pytest.MonkeyPatch) -> None:
    """If no Service counts as exposed, the outage after a rollout is missed, and the comparison shows it."""
    monkeypatch.setattr(strikes, "_groups", lambda *_: {})
    quick = drill_cells("zone-lost", SPREAD)
    strike_everything(monkeypatch)

    assert cells(quick) != cells(drill_cells("zone-lost", SPREAD))


@pytest.mark.slow
def test_one_placement_keeps_the_sizes_of_the_workers() -> None:
    """A DaemonSet fills the small workers of one zone, so both pods go to the other, however crowded the cluster is."""
    agent = workload("agent", requests(cpu=1, memory="2Gi"), kind="DaemonSet")
    large, small = {"cpu": 64, "memory": "256Gi", "pods": 110}, {"cpu": 3, "memory": "5Gi", "pods": 110}
    nodes = [*(node(name, {ZONE: "a"}, large) for name in "abc"), node("d", {ZONE: "b"}, small)]
    others = (workload(f"w{number}") for number in range(6))

    assert drill_cells("zone-lost", agent, app("web", requests(cpu="200m"), replicas=2), *others, nodes=nodes).cell()[
        "seconds"
    ]


@pytest.mark.slow
def test_an_event_that_is_not_played_would_tell_nothing() -> None:
    """Without pools, autoscalers, pulls and cycles, each cannot happen or does what another event does."""
    needing = app("one", needs="web: start"), app("web", needs="db: readiness", replicas=3)
    objects = *needing, budget(minAvailable=1), app("db", kind="StatefulSet", replicas=2)
    # The premise of the other two is that an image has a moving tag, and that the workers are in pools.
    events = [each for each in EVENTS if each.compared_with and not each.replaces_nodes]
    names = {name for each in events for name in (each.name, *each.compared_with)}

    played = drill_cells("", *objects, options=workers(3)).data["events"]
    rows = drill_cells(" ".join(names), *objects, options=workers(3)).rows.values()

    assert not any(each.name in played for each in EVENTS if each.compared_with)
    assert {row["events"]["all-pods-restart"]["outcome"] for row in rows} == {"down"}
    for row in rows:
        for event in (each for each in events if not each.only_endless):
            seconds = [row["events"][stored_event(name)]["seconds"] for name in (event.name, *event.compared_with)]
            assert seconds[0] <= max(seconds[1:])


@pytest.mark.slow
def test_twins_change_no_answer(monkeypatch: pytest.MonkeyPatch) -> None:
    """Equal applications get the same cells, stories and explanations if each is simulated."""
    kept = [each for name in "ab" for each in (app(name, replicas=2), budget(name, minAvailable=2))]
    objects = *kept, *(app(name) for name in "cd"), *(app(name, replicas=2, pod=spread(name, ZONE)) for name in "ef")
    copied = drill_cells("upgrade worker-lost zone-lost", *objects).data
    monkeypatch.setattr(player, "twins_in", lambda _: {})

    assert copied == drill_cells("upgrade worker-lost zone-lost", *objects).data


@pytest.mark.parametrize(
    ("others", "count"),
    [([], 1), ([workload("near", pod=prefers("two"))], 0), ([app("caller", needs="two")], 0)],
    ids=["alone", "preferred", "needed"],
)
def test_an_application_that_another_one_names_is_no_twin(others: list[Any], count: int) -> None:
    """Leaving it out could change the outcomes of the other."""
    texts = {"all.yaml": as_text(app("one"), app("two"), *others)}

    assert len(twins_in(planning.planned_drill(Request(manifests=("all.yaml",), texts=texts)).cluster)) == count


@pytest.mark.parametrize(
    ("cpu", "fields", "is_ample"),
    [
        pytest.param(1, {"replicas": 3}, True, id="twice in one zone"),
        pytest.param(1, {"replicas": 4}, False, id="no capacity for a rollout in one zone"),
        pytest.param(3, {}, False, id="a pod that needs a nearly empty node"),
        pytest.param(1, {"replicas": 2, "pod": {"nodeSelector": {HOSTNAME: "a"}}}, False, id="a small pool"),
    ],
)
def test_when_capacity_is_ample(cpu: int, fields: Any, is_ample: bool) -> None:
    """Capacity is ample if the nodes that pods may use hold all of them twice, even without a zone."""
    size = {"cpu": 4000, "memory": 2**33, "pods": 110}
    places = zip("abcd", "xyxy", strict=True)
    nodes = [NodeSpec(name=name, labels={HOSTNAME: name, ZONE: zone}, allocatable=size) for name, zone in places]

    assert has_ample_capacity(read(workload("web", requests(cpu=cpu), **fields)), nodes) is is_ample
