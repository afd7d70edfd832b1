"""Drills in which several features meet: annotations, dependencies, leaders, operators and fixes."""

from __future__ import annotations

import json
import shutil
from pathlib import Path

import pytest
import yaml

from clusterproof.checker.cli import main

ZONE = "topology.kubernetes.io/zone"


def head(api_version, kind, name, said=None):
    annotations = {f"clusterproof/{key}": value for key, value in (said or {}).items()}
    return {"apiVersion": api_version, "kind": kind, "metadata": {"name": name, "annotations": annotations}}


def app(name, replicas=1, *, kind="Deployment", said=None, probe=True, pod=None, **spec):
    container = {"name": "main", "image": name, **({"readinessProbe": {"tcpSocket": {"port": 80}}} if probe else {})}
    template = {"metadata": {"labels": {"app": name}}, "spec": {"containers": [container], **(pod or {})}}
    spec |= {"replicas": replicas, "selector": {"matchLabels": {"app": name}}, "template": template}
    service = {**head("v1", "Service", name), "spec": {"selector": {"app": name}, "ports": [{"port": 80}]}}
    return [{**head("apps/v1", kind, name, said), "spec": spec}, service]


def postgres(instances, said=None):
    return [{**head("postgresql.cnpg.io/v1", "Cluster", "db", said), "spec": {"instances": instances}}]


@pytest.fixture(autouse=True)
def _in_a_folder(tmp_path, monkeypatch) -> None:
    monkeypatch.chdir(tmp_path)


def run(documents, event, *more):
    Path("a.yaml").write_text(yaml.safe_dump_all(documents))
    return main(["drill", "-f", "a.yaml", "--cores=1", "--placements=0", "--json=a.json", f"--event={event}", *more])


def drill(documents, event, *more):
    run(documents, event, *more)
    return json.loads(Path("a.json").read_text())


def cell(data, service):
    [row] = (each for each in data["services"] if each["name"] == f"Service/{service}")
    [found] = row["events"].values()
    return found["outcome"], found["seconds"]


@pytest.mark.parametrize(
    "others",
    [
        [*app("db"), {**head("v1", "ResourceQuota", "q"), "spec": {"hard": {"pods": 3}}}],
        app("db", kind="StatefulSet"),
    ],
    ids=["takes its room", "keeps it from starting"],
)
def test_one_bad_release_does_not_hide_another(others) -> None:
    """A workload without a readiness probe goes down, although the bad release of another one would hold it up."""
    wait = {"name": "wait", "image": "busybox", "command": ["sh", "-c", "until nc -z db 80; do sleep 1; done"]}
    web = app("web", probe=False, pod={"initContainers": [wait]})

    assert cell(drill([*others, *web], "bad-release"), "web") == ("never", None)


def test_a_probe_that_asks_a_leader() -> None:
    """Its workload is down during a failover, whose length the custom object can say."""
    documents = [*postgres(2, {"failover": "1m30s"}), *app("web", 2, said={"needs": "db-rw: readiness"})]

    assert cell(drill(documents, "worker-reboot"), "web") == ("down", 90)


def test_a_stuck_upgrade_does_not_hide_a_needed_service() -> None:
    """STUCK says that requests are answered, so the outage of a needed Service comes first."""
    spec = {"maxUnavailable": 0, "selector": {"matchLabels": {"app": "web"}}}
    budget = {**head("policy/v1", "PodDisruptionBudget", "web"), "spec": spec}
    documents = [*app("db", kind="StatefulSet"), *app("web", 2, said={"needs": "db"}), budget]

    assert cell(drill(documents, "upgrade"), "web")[0] == "down"


@pytest.mark.parametrize(
    ("key", "value"), [("quorum", "false"), ("may-run-twice", "no"), ("failover", "soon"), ("leader", "yes")]
)
def test_wrong_values_of_annotations(key, value, capsys) -> None:
    """They are wrong input, with the place."""
    assert run(app("db", kind="StatefulSet", said={key: value}), "container-crash") == 2
    assert f"a.yaml:5: clusterproof/{key}: '{value}'" in capsys.readouterr().err


def test_annotations_without_effect() -> None:
    """A misspelt one, one on the wrong kind and one on the pods get a warning each."""
    documents = [*app("web", said={"need": "db", "quorum": "majority"}), *app("db", kind="StatefulSet")]
    documents[2]["spec"]["template"]["metadata"]["annotations"] = {"clusterproof/quorum": "2"}

    notes = "\n".join(drill(documents, "container-crash")["notes"])

    assert "Did you mean clusterproof/needs?" in notes
    assert "quorum has no effect on a Deployment. It belongs on a StatefulSet" in notes
    assert "quorum has no effect on pods" in notes


def test_applications_that_differ_in_a_directory_of_the_node() -> None:
    """Only the one without data on its node is asked to run elsewhere."""
    nodes = [{"apiVersion": "v1", "kind": "Node", "metadata": {"name": n, "labels": {ZONE: n}}} for n in "ab"]
    Path("nodes.yaml").write_text(yaml.safe_dump_all(nodes))
    pinned = {"nodeSelector": {ZONE: "a"}}
    documents = [
        *app("web", pod=pinned),
        *app("api", pod=pinned | {"volumes": [{"name": "d", "hostPath": {"path": "/d"}}]}),
    ]

    questions = drill(documents, "zone-lost", "--nodes=nodes.yaml")["questions"]

    assert [each["workload"] for each in questions if each["kind"] == "more-nodes"] == ["Deployment/web"]


def test_volumes_cannot_follow_a_spread_over_zones() -> None:
    """The spread is a question, because a pod whose volume is in the fuller zone would wait for ever."""
    claim = {
        "metadata": {"name": "d"},
        "spec": {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}},
    }

    spread = {"maxSkew": 1, "topologyKey": "kubernetes.io/hostname", "whenUnsatisfiable": "DoNotSchedule"}
    pod = {"topologySpreadConstraints": [{**spread, "labelSelector": {"matchLabels": {"app": "db"}}}]}

    data = drill(app("db", 2, kind="StatefulSet", pod=pod, volumeClaimTemplates=[claim]), "zone-lost")

    assert "spread-over-zones" in [each["kind"] for each in data["questions"]]
    assert "spread-over-zones" not in [each["kind"] for each in data["changes"]]


def webhook():
    rule = {"apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["pods"]}
    hook = {"name": "a.example.org", "sideEffects": "None", "admissionReviewVersions": ["v1"], "rules": [rule]}
    hook["clientConfig"] = {"service": {"name": "hook", "namespace": "default", "port": 80}}
    return {**head("admissionregistration.k8s.io/v1", "MutatingWebhookConfiguration", "a"), "webhooks": [hook]}


def test_a_webhook_keeps_guarding_its_neighbours() -> None:
    """To leave its namespace out is a question if other applications run there."""
    data = drill([*app("hook", strategy={"type": "Recreate"}), *app("web"), webhook()], "rollout")

    assert "own-webhook" in [each["kind"] for each in data["questions"]]
    assert not data["changes"]


@pytest.mark.skipif(not (shutil.which("kustomize") or shutil.which("kubectl")), reason="needs kustomize")
@pytest.mark.parametrize(
    "documents",
    [postgres(1), [*app("db", kind="StatefulSet"), *app("web", said={"needs": "db", "may-run-twice": "true"})]],
    ids=["of an operator", "with a needed Service that stays down"],
)
def test_written_fixes_work(documents, capsys) -> None:
    """The second drill bears out what the report has promised."""
    run(documents, "worker-reboot", "--write-fixes=fixes")

    assert "all changes work" in capsys.readouterr().err


def test_a_probe_that_asks_a_service_with_needs() -> None:
    """Its workload may fail with everything that this Service needs for requests."""
    api, web = app("api", 2, said={"needs": "db"}), app("web", 2, said={"needs": "api: readiness"})

    data = drill([*web, *api, *app("db", kind="StatefulSet")], "container-crash")

    [row] = (each for each in data["services"] if each["name"] == "Service/web")
    assert row["events"]["container-crash"]["may_fail_with"] == ["Service/db"]


def test_a_probe_with_a_second_host_is_a_guess() -> None:
    """It succeeds without the first one."""
    web = app("web", 2)
    command = ["sh", "-c", "nc -z db 80 || nc -z localhost 80"]
    web[0]["spec"]["template"]["spec"]["containers"][0]["readinessProbe"] = {"exec": {"command": command}}

    data = drill([*web, *app("db", 2)], "container-crash")

    assert [each["certain"] for each in data["dependencies"]] == [False]


def test_a_quorum_without_a_service() -> None:
    """Three members in two zones lose their majority with one of them."""
    assert run(app("etcd", 3, kind="StatefulSet")[:1], "zone-lost") == 1


def test_small_nodes_beside_ample_room() -> None:
    """Pods that keep apart cannot use the room on the large nodes, so their rollout never ends."""
    nodes = [
        {**head("v1", "Node", name), "status": {"allocatable": {"cpu": cpu}}}
        for name, cpu in {"a1": "32", "a2": "1", "b1": "32", "b2": "1"}.items()
    ]
    Path("nodes.yaml").write_text(yaml.safe_dump_all(nodes))
    term = {"topologyKey": "kubernetes.io/hostname", "labelSelector": {"matchLabels": {"app": "web"}}}
    apart = {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [term]}}
    web = app("web", 2, pod={"affinity": apart})
    web[0]["spec"]["template"]["spec"]["containers"][0]["resources"] = {"requests": {"cpu": "2"}}

    data = drill([*web, *app("o"), *app("p"), *app("q")], "rollout", "--nodes=nodes.yaml")

    assert cell(data, "web")[0] == "unfinished"


def test_what_is_left_out() -> None:
    """An autoscaler does not start what was scaled to zero, and an upload is no load test."""
    spec = {"scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "web"}, "maxReplicas": 4}
    autoscaler = {**head("autoscaling/v2", "HorizontalPodAutoscaler", "web"), "spec": spec}

    data = drill([*app("web", 0), autoscaler, app("upload-generator")[0]], "container-crash")

    assert [each["name"] for each in data["services"]] == ["Deployment/upload-generator"]


def test_a_workload_with_the_name_of_an_operators() -> None:
    """The one in the files is drilled, and the custom object counts as left out."""
    data = drill([*postgres(2), *app("db", kind="StatefulSet")], "container-crash")

    assert cell(data, "db") == ("down", 10)
    assert not data["coverage"]["complete"]


def test_a_pod_with_a_directory_of_its_node_is_not_moved_unasked() -> None:
    """After a reboot it would run elsewhere, without its data."""
    data = drill(app("web", pod={"volumes": [{"name": "d", "hostPath": {"path": "/d"}}]}), "worker-lost")

    assert "leave-lost-nodes-early" in [each["kind"] for each in data["questions"]]


def test_a_new_budget_gets_a_free_name() -> None:
    """One with the name of the workload is there already, and selects other pods."""
    spec = {"maxUnavailable": 1, "selector": {"matchLabels": {"app": "other"}}}
    budget = {**head("policy/v1", "PodDisruptionBudget", "web"), "spec": spec}
    term = {"topologyKey": "kubernetes.io/hostname", "labelSelector": {"matchLabels": {"app": "web"}}}
    near = {"preferredDuringSchedulingIgnoredDuringExecution": [{"weight": 100, "podAffinityTerm": term}]}

    [change] = drill([*app("web", 2, pod={"affinity": {"podAffinity": near}}), budget], "upgrade")["changes"]

    assert [each["metadata"]["name"] for each in change["resources"]] == ["web-one-at-a-time"]


def test_pictures_of_a_failover() -> None:
    """It ends at a second in which nothing else happens."""
    assert run(postgres(2, {"failover": "33s"}), "worker-reboot", "--html=a.html") == 1
    assert "db-rw answers again" in Path("a.html").read_text()


@pytest.mark.slow
@pytest.mark.skipif(not (shutil.which("kustomize") or shutil.which("kubectl")), reason="needs kustomize")
def test_a_written_fix_for_an_event_that_then_has_no_column(capsys) -> None:
    """Once the webhook lets its own pods start, the restart of all pods tells nothing new."""
    Path("a.yaml").write_text(yaml.safe_dump_all([*app("hook", 2), webhook()]))

    main(["drill", "-f", "a.yaml", "--cores=1", "--placements=0", "--workers=3", "--zones=1", "--write-fixes=fixes"])

    assert "all changes work" in capsys.readouterr().err


def test_pods_of_operators_do_not_pull_at_each_start() -> None:
    """Their images are unknown, so nothing says that a restart needs the registry."""
    assert cell(drill(postgres(2), "registry-away"), "db-r")[0] != "down"
