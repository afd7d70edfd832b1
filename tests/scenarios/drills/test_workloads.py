"""What a drill makes of volumes, quorums, operators, annotations and limits."""

from typing import Any

import pytest
from support.kubernetes.builder import (
    NO_PROBE,
    ZONE,
    apart,
    app,
    autoscaler,
    bare_pod,
    budget,
    disk,
    init,
    limit_range,
    mounts,
    node,
    on_nodes,
    postgres,
    quota,
    requests,
    said,
    service,
    thing,
    workload,
)
from support.kubernetes.drills import drill, drill_cells, workers

CRASH = "container-crash"


@pytest.mark.slow
@pytest.mark.parametrize(
    "others",
    [[app("db"), quota({"pods": 3})], [app("db", kind="StatefulSet")]],
    ids=["takes its quota", "keeps it from starting"],
)
def test_one_bad_release_does_not_hide_another(others: list[Any]) -> None:
    """A workload without a readiness probe goes down, although the bad release of another one would hold it up."""
    web = app("web", NO_PROBE, pod=init("until nc -z db 80; do sleep 1; done"))

    assert drill_cells("bad-release", *others, web).outage() == ("never", None)


def test_what_is_left_out() -> None:
    """An autoscaler does not start what was scaled to zero, and an upload is no load test."""
    found = drill_cells(CRASH, app("web", replicas=0), autoscaler(), workload("upload-generator"))

    assert [*found.rows] == ["Deployment/upload-generator"]


@pytest.mark.slow
def test_small_nodes_beside_ample_capacity() -> None:
    """Pods that keep apart cannot use the capacity of the large nodes, so their rollout never ends."""
    nodes = [node(name, size={"cpu": cpu}) for name, cpu in {"a1": "32", "a2": "1", "b1": "32", "b2": "1"}.items()]

    found = drill_cells("rollout", app("web", requests(cpu=2), replicas=2, pod=apart()), *map(app, "opq"), nodes=nodes)

    assert found.cell()["outcome"] == "unfinished"


@pytest.mark.slow
@pytest.mark.parametrize(("cpu", "outcome", "code"), [(1, "never", "same-node"), (3, "ok", "partial-recovery")])
def test_only_pods_that_fit_together_share_a_node(cpu: int, outcome: str, code: str) -> None:
    """A drain cannot move two pods of three cores onto one node of four, so the loss of a node takes at most one."""
    db = workload("db", requests(cpu=cpu), kind="StatefulSet", replicas=2, pod=on_nodes({ZONE: ["zone-1"]}))
    web = app("web", requests(cpu="250m"), replicas=2)

    found = drill_cells("worker-lost-after-upgrade", db, web, options=f"{workers(4, zones=2)} --set=node_cpu=4")

    assert found.cell("StatefulSet/db")["outcome"] == outcome
    assert [each["code"] for each in found.data["causes"] if each["workload"] == "StatefulSet/db"] == [code]


# ---------------------------------------------------------------- volumes and quorums


@pytest.mark.slow
def test_a_zone_is_lost_during_a_stuck_rollout() -> None:
    """A lost zone replaces the old and the new pod of a stuck rollout, and other Services still get an answer."""
    found = drill_cells("zone-lost", disk(), app("wiki", pod=mounts("data")), app("web"), options=workers(2, zones=2))

    assert [found.cell(name)["outcome"] for name in ("wiki", "web")] == ["never", "down"]


@pytest.mark.slow
def test_pods_that_share_a_disk() -> None:
    """If only one node can use a volume, the second pod is said never to start."""
    row = drill_cells("rollout", disk(), app("web", replicas=2, pod=mounts("data")), options=workers(2)).rows["web"]

    assert (row["broken"], "Multi-Attach error" in row["lacks"]) == (None, True)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("claims", "action"),
    [
        ([], "delete the Node"),
        ([disk()], "bring the node back"),
    ],
)
def test_pods_of_a_stateful_set_that_tolerate_everything(claims: list[Any], action: str) -> None:
    """Deleting such a pod on a lost worker does not replace it: that takes another Node, or one near its data."""
    web = app("web", kind="StatefulSet", pod={"tolerations": [{"operator": "Exists"}]}, volumeClaimTemplates=claims)

    assert drill_cells("zone-lost", web, options=workers(2, zones=2)).cell()["action"].startswith(action)


@pytest.mark.slow
@pytest.mark.parametrize(("zones", "code"), [(2, 1), (3, 0)])
def test_a_quorum_needs_three_zones(zones: int, code: int) -> None:
    """Three members lose their majority with one of two zones, even without a Service, and three are recommended."""
    etcd = workload("etcd", kind="StatefulSet", replicas=3, pod=apart("etcd"))

    found = drill_cells("zone-lost", etcd, budget("etcd"), options=workers(3 if zones == 3 else 4, zones))

    assert (found.code, "etcd needs 3 zones to survive the loss of one" in found.said) == (code, zones == 2)
    assert found.data["events"]["zone-lost"] == f"one of {zones} zones is lost"


# ---------------------------------------------------------------- LimitRanges

SIZES = {"large": 2, "little": "500m"}
TWO_SIZES = [workload(name, requests(cpu=cpu), labels={"tier": "web"}) for name, cpu in SIZES.items()]


@pytest.mark.slow
@pytest.mark.parametrize("limits", [{"max": {"cpu": 1}}, {"default": {"cpu": 1}}])
def test_only_the_workload_with_too_large_requests_is_refused(limits: Any) -> None:
    """A workload whose pods are refused never runs, and one like it with smaller requests does."""
    found = drill("rollout", *TWO_SIZES, limit_range(**limits))

    assert found.rows["Deployment/large"]["broken"].startswith("LimitRange/small refuses new pods: ")
    assert "LimitRange/small: Change the LimitRange" in found.said
    assert (found.rows["Deployment/little"]["broken"], found.outage("Deployment/little")) == (None, ("ok", 0))


@pytest.mark.slow
def test_a_service_that_lacks_the_pods_of_one_workload() -> None:
    """If one of two workloads behind a Service is refused, the other one answers, and the rollout does not end."""
    found = drill_cells("rollout", *TWO_SIZES, service("web", {"tier": "web"}), limit_range(max={"cpu": 1}))

    assert (found.rows["web"]["broken"], found.cell()["outcome"]) == (None, "unfinished")
    assert found.rows["web"]["lacks"]


def test_pods_within_the_limits_run() -> None:
    """A LimitRange that allows what the containers request refuses nothing."""
    found = drill_cells("rollout", *TWO_SIZES, limit_range(min={"cpu": "100m"}, max={"cpu": 2}))

    assert [row["broken"] for row in found.rows.values()] == [None, None]


# ---------------------------------------------------------------- annotations


@pytest.mark.parametrize(
    ("key", "value"), [("quorum", "false"), ("may-run-twice", "no"), ("failover", "soon"), ("leader", "yes")]
)
def test_wrong_values_of_annotations(key: str, value: str) -> None:
    """They are wrong input, with the place."""
    found = drill(CRASH, app("db", kind="StatefulSet", marks=said(**{key: value})))

    assert (found.code, f"all.yaml:1: clusterproof/{key}: '{value}'" in found.err) == (2, True)


@pytest.mark.slow
def test_annotations_without_effect() -> None:
    """A misspelt one, one on the wrong kind and one on the pods get a warning each."""
    db = workload("db", kind="StatefulSet")
    db["spec"]["template"]["metadata"]["annotations"] = said(quorum="2")

    notes = "\n".join(drill_cells(CRASH, app("web", marks=said(need="db", quorum="majority")), db).data["notes"])

    assert "Did you mean clusterproof/needs?" in notes
    assert "quorum has no effect on a Deployment. Move the annotation to a StatefulSet" in notes
    assert "quorum has no effect on pods" in notes


# ---------------------------------------------------------------- leaders and operators


@pytest.mark.slow
def test_a_service_for_the_leader() -> None:
    """It is down until its pod is back or another one leads, which is quick if the leader is stopped in order."""
    objects = workload("x", kind="StatefulSet", replicas=3), service("x", {"app": "x", "x-active": "true"})

    cells = drill_cells("container-crash worker-lost rollout", *objects, options=workers(3)).rows["x"]["events"]

    assert {name: each["seconds"] for name, each in cells.items()} == {CRASH: 10, "rollout": 5, "worker-lost": 30}


@pytest.mark.slow
def test_the_fix_changes_the_custom_object() -> None:
    """One instance of CloudNativePG blocks an upgrade, and the one finding has a patch for the Cluster."""
    found = drill("upgrade rollout", postgres(1))

    [[patch]] = (each["patches"] for each in found.data["changes"])
    assert [each["outcome"] for each in found.rows["db-rw"]["events"].values()] == ["not possible", "unfinished"]
    assert (patch["kind"], patch["spec"], found.data["coverage"]["complete"]) == ("Cluster", {"instances": 2}, True)
    assert ("instances: 2" in found.out, "No fix" in found.out) == (True, False)


@pytest.mark.slow
def test_the_only_master() -> None:
    """Elasticsearch stops with its only master although data nodes still run, and its budget lets no pod go."""
    sets = [{"name": "m", "count": 1}, {"name": "d", "count": 2, "config": {"node.roles": ["data"]}}]
    elastic = thing("Elasticsearch", "x", "elasticsearch.k8s.elastic.co/v1", spec={"nodeSets": sets})

    cells = drill_cells("container-crash upgrade", elastic).rows["x-es-http"]["events"]

    assert {name: each["outcome"] for name, each in cells.items()} == {CRASH: "down", "upgrade": "unfinished"}


@pytest.mark.slow
def test_a_workload_with_the_name_of_an_operators() -> None:
    """The one in the files is drilled, and the custom object counts as left out."""
    found = drill_cells(CRASH, postgres(2), app("db", kind="StatefulSet"))

    assert (found.outage("db"), found.data["coverage"]["complete"]) == (("down", 10), False)


@pytest.mark.slow
def test_a_budget_may_be_for_the_pods_of_an_operator() -> None:
    """A budget that selects nothing is called idle only if all pods are known."""
    objects = budget("db", {"cluster": "db"}), bare_pod()

    assert [bool(drill_cells(CRASH, *more, *objects).warned("idle-budget")) for more in ([postgres(3)], [])] == [
        False,
        True,
    ]


def test_only_pods_of_unknown_operators() -> None:
    """If operators make all pods, the message says so."""
    found = drill("", postgres(3) | {"kind": "Pooler"}, budget("db", {"cluster": "db"}))

    assert (found.code, "Pooler db: a controller that is not simulated makes its pods" in found.err) == (2, True)
