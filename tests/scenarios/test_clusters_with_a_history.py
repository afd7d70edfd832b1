"""What only a cluster with a history has: paused Deployments, stuck DaemonSets, and objects that nothing uses."""

from pathlib import Path

import pytest
from support.harness.commands import run_command, run_on
from support.harness.effort import only_if_full
from support.kubernetes import builder, dumps
from support.kubernetes.builder import thing
from support.kubernetes.checked_dumps import broken_now, stored, verdicts_of
from support.kubernetes.tight_clusters import in_pool, pod_of, pods_of, sized, worker, workers

from clusterproof.models.kubernetes.manifests.limits import MAX_OBJECTS

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("in_empty_folder")]

NODES, NOW = workers(1000, 1000, 1000), dumps.node("now", cpu="1m")
CRASH, LOST = "check --event=container-crash", "check --event=worker-lost"
PAUSED = stored(sized("web", 100, 2, paused=True))


@pytest.mark.parametrize("nodes", [NODES, []])
def test_a_paused_deployment_keeps_its_pods(nodes):
    """It has no rollout, and one that is first installed with the pause still gets no pod."""
    found = run_on(f"{LOST} --event=rollout", *nodes, PAUSED, *pods_of(PAUSED, "n1", "n2"))

    assert found.code == 0
    assert {event: cell["verdict"] for (_, event), cell in found.cells.items() if cell["verdict"]} == {
        "worker-lost": "PROVED"
    }
    assert run_on(LOST, *nodes, PAUSED).code == 1


def test_the_pods_of_a_paused_deployment_have_their_own_rules():
    """An edit of the template since the pause reaches no pod."""
    nodes = [worker("n1", 1000, pool="old"), worker("n2", 1000), worker("n3", 1000)]
    edited = stored(sized("web", 100, 2, paused=True, pod=in_pool("old")))

    assert run_on(LOST, *nodes, PAUSED, *pods_of(PAUSED, "n1", "n1", **in_pool("old"))).cell()["shown"] == "REFUTED"
    assert run_on(LOST, *nodes, edited, *pods_of(PAUSED, "n1", "n2")).cell()["shown"] == "PROVED"


def test_the_pods_of_a_paused_deployment_have_their_own_needs():
    """Neither the ConfigMap nor the requests of the template count."""
    reads, whole_list = (
        {"envFrom": [{"configMapRef": {"name": "gone"}}]},
        stored(thing("ConfigMap", "kube-root-ca.crt")),
    )
    edited = stored(sized("web", 8000, 2, paused=True, container=reads))
    needy = pods_of(sized("web", 100, 2, container=reads), "n1", "n2")

    assert run_on(LOST, *NODES, whole_list, edited, *pods_of(PAUSED, "n1", "n2")).code == 0
    assert broken_now(run_on(LOST, *NODES, whole_list, PAUSED, *needy)) == ["rollout-now"]


@pytest.mark.parametrize(
    ("awaited", "jobs", "expected"),
    [
        ("migrate", ["other"], ["rollout-now"]),
        ("migrate", [], []),
        ('migrate && echo "job done"', ["migrate"], []),
        ("migrate-$REVISION", ["migrate-7"], []),
    ],
)
def test_the_job_that_pods_wait_for_may_be_gone(awaited, jobs, expected):
    """A dump without any Job may not have listed them."""
    web = stored(sized("web", 100, pod=builder.init(f"kubectl wait --for=condition=complete job/{awaited}")))
    listed = [stored(builder.job(each)) for each in jobs]

    assert broken_now(run_on(CRASH, *NODES, web, pod_of(web, "n1"), *listed)) == expected


@pytest.mark.parametrize(("size", "code"), [(1000, 0), (150, 1)])
def test_a_rollout_that_is_paused_midway_keeps_its_surge_pod(size, code):
    """Two small workers hold the two replicas, but not the three pods."""
    surge = dumps.pod("web-2", "n3", revision="r2", cpu="100m", memory="64Mi", age=900)

    assert run_on(LOST, *workers(size, size, size), PAUSED, *pods_of(PAUSED, "n1", "n2"), surge).code == code


@pytest.mark.parametrize(
    ("counters", "spec", "age", "expected"),
    [
        ({"numberMisscheduled": 0}, {}, dumps.DAY, ["rollout-now"]),
        ({"numberMisscheduled": 0, "updatedNumberScheduled": 1}, {}, dumps.DAY, ["rollout-now"]),
        ({"numberMisscheduled": 0, "updatedNumberScheduled": 2}, {}, dumps.DAY, []),
        ({"numberMisscheduled": 0, "updatedNumberScheduled": 1}, {}, 30, []),
        ({"numberMisscheduled": 0}, {"updateStrategy": {"type": "OnDelete"}}, dumps.DAY, []),
        ({}, {}, dumps.DAY, []),
    ],
)
def test_the_rollout_of_a_daemon_set_can_be_stuck(counters, spec, age, expected):
    """A new pod may show that it goes on, and a dump that release 0.8 has saved lacks the counters."""
    status = {"desiredNumberScheduled": 2, "currentNumberScheduled": 2, "numberReady": 2, **counters}
    logs = stored(sized("logs", 0, kind="DaemonSet", **spec)) | {"status": status}
    newest = pod_of(logs, "n2", 1) | {"status": dumps.pod("logs-1", "n2", age=age)["status"]}

    assert broken_now(run_on(CRASH, dumps.node("n1"), dumps.node("n2"), logs, pod_of(logs, "n1"), newest)) == expected


@pytest.mark.parametrize("paused", [False, True])
def test_a_missing_object_is_not_also_assumed(paused):
    """The list of ConfigMaps is whole, because it has the one that Kubernetes makes."""
    web = stored(sized("web", 100, paused=paused, container={"envFrom": [{"configMapRef": {"name": "settings"}}]}))

    found = run_on(CRASH, *NODES, NOW, web, pod_of(web, "n1"), stored(thing("ConfigMap", "kube-root-ca.crt")))

    assert broken_now(found) == ["rollout-now"]
    assert found.screen.count("settings") == 1


def unused(kind):
    """Return more objects than a model holds."""
    if kind == "Service":
        return [builder.service(f"old-{n}", type="ExternalName", externalName="a.example") for n in range(MAX_OBJECTS)]
    return [thing("ConfigMap", f"old-{n}", data={"a": "b"}) for n in range(MAX_OBJECTS)]


@pytest.mark.parametrize("kind", [*only_if_full("ConfigMap"), "Service"])
@pytest.mark.parametrize("others", [[], [builder.workload("cart")]])
def test_unused_objects_change_no_cell(kind, others):
    """This holds for one group and for several, and the trace of a failure replays."""
    reads = {"env": [{"name": "A", "valueFrom": {"configMapKeyRef": {"name": "settings", "key": "a"}}}]}
    for key, code in ("a", 0), ("b", 1):
        objects = [builder.app("web", reads), thing("ConfigMap", "settings", data={key: "1"}), *others]
        alone, beside = run_on(CRASH, *objects), run_on(f"{CRASH} --out=traces", *objects, *unused(kind))

        assert (beside.code, beside.shown) == (code, alone.shown)

    assert run_command("replay", str(next(Path("traces").glob("*.json")))).code == 0


def test_a_service_that_something_needs_stays():
    """Its lack of pods still takes the proof away."""
    objects = [builder.workload(), builder.service("policy"), builder.webhook("policy")]

    assert verdicts_of(run_on(LOST, *objects, *unused("Service"))) == verdicts_of(run_on(LOST, *objects))
    assert verdicts_of(run_on(LOST, *objects)) != {"web": "PROVED"}


def test_a_quota_still_counts_them():
    """The model lacks them, but the caveat stays."""
    found = run_on(LOST, builder.workload(), builder.quota({"configmaps": 10}), *unused("ConfigMap"))

    assert found.cell()["shown"] != "PROVED"
