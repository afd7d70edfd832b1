"""Drills of dumps start from the state that they show, and say what is wrong with it."""

import json
from pathlib import Path

import pytest
from support.kubernetes.dumps import (
    DAY,
    HOUR,
    NODES,
    Object,
    ago,
    budget,
    condition,
    container,
    drill,
    drill_with,
    metrics,
    node,
    pod,
    tls,
    workload,
)

from clusterproof.checker.cli import main

WEB = [*workload("web"), pod("web-a", "n1")]
CRASHING = pod("web-b", "n2", waiting="CrashLoopBackOff", restarts=47, last_exit=("Error", 60))
BLOCKED = {"disruptionsAllowed": 0, "currentHealthy": 1, "desiredHealthy": 1, "expectedPods": 2}


@pytest.mark.slow
def test_a_healthy_dump_has_no_finding(tmp_path: Path) -> None:
    """Neither one old kill nor restarts at the start of a pod are worth a word."""
    killed = pod("web-b", "n2", age=90 * DAY, restarts=1, last_exit=("OOMKilled", 30 * DAY))
    calmed = pod("web-c", "n3", restarts=4, last_exit=("Error", DAY - 100))

    found = drill(tmp_path, [*NODES, *workload("web", 3), pod("web-a", "n1"), killed, calmed], "--node=n1")

    assert (found.data["exit_code"], found.said()) == (0, [])


@pytest.mark.slow
def test_a_crashing_pod_is_no_spare(tmp_path: Path) -> None:
    """The report says what follows, and --healthy gives the answer for the manifests."""
    dump = [*NODES, *WEB, CRASHING]

    found, healthy = (drill(tmp_path, dump, "--event=worker-lost", *more) for more in ((), ("--healthy",)))

    assert found.said() == [
        "web has 1 healthy pod of 2 (CrashLoopBackOff), for 24h. If n1 is lost, it is down for 6m.",
        "In 1 pod of web, web restarts again and again (47 restarts, the last 60s ago).",
    ]
    assert (healthy.cell("web", "worker-lost"), healthy.said()) == ("some", [])
    assert healthy.said("present-state")


@pytest.mark.slow
@pytest.mark.parametrize(
    ("others", "n1", "n2"),
    [
        ([CRASHING], "down 360", "ok"),
        ([pod("web-b", "n2", ready=False, age=5)], "down 5", "ok"),
        ([pod("web-b", "n2", waiting="ImagePullBackOff")], "never", "ok"),
        ([pod("web-b", "")], "never", "ok"),
        ([pod("web-b", "n2"), pod("web-c", "n3", revision="r2", waiting="ImagePullBackOff")], "some", "some"),
    ],
    ids=["crashing", "starting", "image is gone", "pending for an unknown reason", "stuck rollout"],
)
def test_pods_are_as_they_are(tmp_path: Path, others: list[Object], n1: str, n2: str) -> None:
    """Only the loss of a healthy pod does harm, and it lasts if no new pod can start."""
    found = (drill(tmp_path, [*NODES, *WEB, *others], "--event=worker-lost", f"--node={n}") for n in ("n1", "n2"))

    assert [each.cell("web", "worker-lost") for each in found] == [n1, n2]


@pytest.mark.slow
@pytest.mark.parametrize("listed", [[CRASHING, pod("web-a", "n1", ready=False)], []], ids=["by pods", "by counters"])
def test_a_service_without_a_ready_pod_is_down(tmp_path: Path, listed: list[Object]) -> None:
    """It fails the run, also without nodes, and if the dump has only the Deployment."""
    found = drill(tmp_path, [*workload("web", status={"replicas": 2}), *listed], "--event=rollout")

    assert (found.data["exit_code"], bool(found.row("web")["broken"])) == (1, True)
    assert found.said("down-now")[0].startswith("web is down now, with 0 of 2 pods ready")


@pytest.mark.parametrize(
    ("second", "event", "cell", "codes"),
    [
        (pod("web-b", "n2", ready=False, age=3), "worker-lost", "some", []),
        (pod("web-b", "n2", ready=False, age=3), "control-plane-away", "down 600", ["starting-pods"]),
        (pod("web-b", "n2"), "worker-lost", "down 7", ["starting-pods"]),
        (CRASHING, "worker-lost", "down 360", ["unhealthy-pods"]),
    ],
    ids=["both start", "the event prolongs the start", "the event takes the ready pod", "the other pod crashes"],
)
def test_a_pod_that_has_just_started_is_not_unhealthy(tmp_path, second, event, cell, codes):
    """The wait for it is no outage, unless an event causes or prolongs that wait."""
    dump = [*NODES, *workload("web"), pod("web-a", "n1", ready=False, age=3), second]

    found = drill(tmp_path, dump, f"--event={event}")

    assert (found.cell("web", event), [each["code"] for each in found.data["causes"]]) == (cell, codes)
    assert found.data["exit_code"] == (1 if codes else 0)


@pytest.mark.slow
@pytest.mark.parametrize("nodes", [NODES, ()], ids=["with nodes", "without"])
@pytest.mark.parametrize(("kind", "owner"), [("Deployment", "ReplicaSet"), ("StatefulSet", "StatefulSet")])
def test_a_new_pod_has_the_causes_of_a_ready_one(tmp_path, nodes, kind, owner):
    """The loss of its worker is blamed on the manifest, and not on the health of the pod."""
    pods = pod("web-0", "n1", owner=owner), pod("web-0", "n1", owner=owner, ready=False, age=3)

    ready, new = (drill(tmp_path, [*nodes, *workload("web", 1, kind), each], "--event=worker-lost") for each in pods)

    assert new.cell("web", "worker-lost") == ready.cell("web", "worker-lost")
    assert [each["code"] for each in new.data["causes"]] == [each["code"] for each in ready.data["causes"]] != []


@pytest.mark.slow
@pytest.mark.parametrize(("age", "status"), [(HOUR, "True"), (3, "Unknown")], ids=["old", "on a dead node"])
def test_a_pod_that_will_not_become_ready_is_not_starting(tmp_path, age, status):
    """Its Service is broken, even if a replacement would run some minutes later."""
    nodes = [node("n1", "a", condition("Ready", status, 2)), *NODES[1:]]

    found = drill(tmp_path, [*nodes, *workload("web", 1), pod("web-a", "n1", ready=False, age=age)], "--event=rollout")

    assert (found.data["exit_code"], bool(found.row("web")["broken"])) == (1, True)


@pytest.mark.slow
def test_a_later_pod_of_a_stateful_set_outlives_a_failing_one(tmp_path: Path) -> None:
    """Pods keep their ordinals, although the controller would not create db-1 while db-0 fails."""
    pods = [pod("db-0", "n3", owner="StatefulSet", waiting="CrashLoopBackOff"), pod("db-1", "n1", owner="StatefulSet")]

    found = (drill(tmp_path, [*NODES, *workload("db", kind="StatefulSet"), *pods], f"--node={n}") for n in ("n1", "n3"))

    assert [each.cell("db", "worker-lost") for each in found] == ["never", "ok"]


@pytest.mark.slow
def test_a_node_that_is_down_has_no_healthy_pod(tmp_path: Path) -> None:
    """Its pod still says that it is ready, and an upgrade leaves the node out."""
    nodes = [node("n1"), node("n2", "b", condition("Ready", "Unknown", 180)), node("n3")]

    found = drill(tmp_path, [*nodes, *WEB, pod("web-b", "n2")], "--event=worker-lost", "--event=upgrade")

    assert [found.row("web")["events"][each]["outcome"] for each in ("worker-lost", "upgrade")] == ["down", "down"]
    assert "n2 is NotReady, for 3m." in found.said()


@pytest.mark.slow
@pytest.mark.parametrize(
    ("second", "status"),
    [
        (CRASHING, BLOCKED),
        (
            pod("web-b", "n2"),
            {"disruptionsAllowed": 0, "conditions": [condition("DisruptionAllowed", "False", reason="SyncFailed")]},
        ),
    ],
    ids=["a pod crashes", "the controller fails"],
)
def test_a_budget_that_allows_no_eviction_blocks_the_drain(tmp_path: Path, second: Object, status: Object) -> None:
    """The replacement of a crashing pod is not assumed to work."""
    found = drill(tmp_path, [*NODES[::-1], *WEB, second, budget("web", status, minAvailable=1)], "--event=upgrade")

    assert found.cell("web", "upgrade") == "stuck"
    assert "A drain of n1" in found.said("budget-blocks-now")[0]


@pytest.mark.slow
def test_a_budget_of_pods_that_are_not_drilled_blocks_the_drain(tmp_path: Path) -> None:
    """It fails the question about their node, and no other."""
    others = [pod("queue-a", "n3", owner="Queue"), budget("queue", BLOCKED, minAvailable=1)]

    found = (drill(tmp_path, [*NODES, *WEB, pod("web-b", "n2"), *others], f"--node={n}") for n in ("n1", "n3"))

    assert [each.data["exit_code"] for each in found] == [0, 1]


@pytest.mark.slow
def test_one_namespace_does_not_answer_for_a_whole_node(tmp_path: Path) -> None:
    """A budget elsewhere may block the drain."""
    found = drill(tmp_path, [*NODES, *WEB, pod("web-b", "n2")], "--node=n1", "--event=upgrade", "-n", "default")

    assert found.said("other-namespaces")


@pytest.mark.slow
def test_a_note_says_which_namesake_it_means(tmp_path: Path) -> None:
    """Staging and production often have the same names."""
    staging = [each | {"metadata": each["metadata"] | {"namespace": "staging"}} for each in (*WEB, CRASHING)]

    found = drill(tmp_path, [*NODES, *WEB, pod("web-b", "n2"), *staging], "--node=n3", "--event=upgrade")

    assert found.ran.out.count("staging/web has 1 healthy pod of 2") == 1


@pytest.mark.parametrize(("unavailable", "code"), [(1, 1), (0, 0)])
@pytest.mark.parametrize("options", [["--event=control-plane-away"], ["--event=worker-lost", "--node=n3"]])
def test_a_rollout_may_leave_only_a_starting_pod(tmp_path, options, unavailable, code):
    """Its Service is down until that pod is ready, whether or not the event prolongs the wait."""
    web, service = workload("web", 1)
    web["spec"]["strategy"] = {"rollingUpdate": {"maxSurge": 1, "maxUnavailable": unavailable}}
    dump = [*NODES, web, service, pod("web-a", "n1"), pod("web-b", "n2", revision="r2", ready=False, age=3)]
    found = drill(tmp_path, dump, *options)
    assert (found.data["exit_code"], found.row("web")["broken"]) == (code, None)


@pytest.mark.slow
def test_a_rollout_that_repairs_pods_is_not_stuck(tmp_path: Path) -> None:
    """The failing pod is of the older template."""
    new = [pod(f"web-{each}", f"n{each}", revision="r2", age=HOUR) for each in (1, 3)]

    found = drill(tmp_path, [*NODES, *workload("web"), *new, CRASHING], "--node=n1")

    assert found.said("rollout-now") == ["A rollout of web is under way."]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("other", "expected"),
    [
        ([], "down 360"),
        ([pod("build-a", "n2", owner="Job", cpu="3")], "never"),
        ([pod("kafka-0", "n2", owner="StrimziPodSet", cpu="3")], "never"),
        ([node("n2", "b", condition("DiskPressure", "True"))], "never"),
    ],
    ids=["nothing", "a Job", "an operator", "pressure"],
)
def test_other_pods_and_pressure_take_capacity(tmp_path: Path, other: list[Object], expected: str) -> None:
    """A replacement needs the one worker that is left."""
    found = drill(
        tmp_path, [*NODES[:2], *workload("web", 1, cpu="2"), pod("web-a", "n1", cpu="2"), *other], "--node=n1"
    )

    assert found.cell("web", "worker-lost") == expected


@pytest.mark.slow
def test_injected_sidecars_take_capacity(tmp_path: Path) -> None:
    """A new pod gets the sidecar that the real ones have."""
    injected = pod("web-a", "n1", cpu="1")
    injected["spec"]["containers"].append(container("proxy", cpu="1"))

    found = drill(tmp_path, [node("n1"), node("n2", cpu="1500m"), *workload("web", 1, cpu="1"), injected], "--node=n1")

    assert found.cell("web", "worker-lost") == "never"


@pytest.mark.slow
@pytest.mark.parametrize(
    ("seen", "words", "expected"),
    [
        ({"startup": 170}, (), "down 170"),
        ({"startup": 170}, ("--set=deployment/web.startup=30s",), "down 30"),
        ({"startup": 170, "restarts": 1}, (), "down 10"),
        ({"startup": 5 * HOUR}, (), "down 10"),
    ],
)
def test_start_up_times_come_from_pods(tmp_path: Path, seen: Object, words: tuple[str], expected: str) -> None:
    """A pod that has restarted, or became ready hours after its start, shows none."""
    found = drill(tmp_path, [*NODES, *workload("web", 1), pod("web-a", "n1", **seen)], "--node=n1", *words)

    assert found.cell("web", "upgrade") == expected


@pytest.mark.slow
def test_pods_that_pile_up_are_evicted(tmp_path: Path) -> None:
    """The request that the note proposes ends the evictions."""

    def dump(**requests: str) -> list[Object]:
        pods = [pod("web-a", "n1", **requests), pod("web-b", "n2", **requests)]
        return [*NODES[:2], *workload("web", **requests), *pods, metrics("web-a", "5Gi"), metrics("web-b", "3500Mi")]

    found, mended = (drill(tmp_path, each, "--node=n1") for each in (dump(), dump(memory="6Gi")))

    assert "n2 runs out of memory and evicts web" in found.said("memory-eviction")[0]
    assert [each["fix"] for each in found.data["warnings"] if each["rule"] == "memory-eviction"] == ["Request 6Gi."]
    assert mended.said("memory-eviction") == []
    assert "n1 is 63% full" in found.said("memory-headroom")[0]


@pytest.mark.slow
def test_the_request_that_ends_an_outage_is_proposed(tmp_path: Path) -> None:
    """A drained pod goes to a worker that only looks empty, whose kubelet then evicts a neighbour."""
    nodes = [node("n1", memory="4Gi"), node("n2", "b", memory="4Gi"), node("n3", memory="4Gi")]
    web = [*workload("web"), pod("web-a", "n1"), pod("web-b", "n3"), metrics("web-a", "2Gi"), metrics("web-b", "2Gi")]
    cache = [*workload("cache", 1), pod("cache-a", "n2"), metrics("cache-a", "3Gi")]

    found = drill(tmp_path, [*nodes, *web, *cache], "--node=n1", "--event=upgrade", f"--write-fixes={tmp_path}/fixes")

    assert found.cell("cache", "upgrade").startswith("down")
    assert [(each["workload"], each["kind"]) for each in found.data["changes"]] == [
        ("Deployment/cache", "memory-request")
    ]


@pytest.mark.slow
def test_a_stuck_drain_comes_with_its_commands(tmp_path: Path) -> None:
    """The answer names the node, and the time of the state."""
    found = drill(tmp_path, [*NODES, *WEB, CRASHING, budget("web", BLOCKED, minAvailable=1)], "--node=n1", "-v")

    report = found.ran.screen
    assert report.startswith("Do not drain n1 yet: the drain of n1 hangs.")
    assert "for node in n1; do kubectl --context staging drain $node" in report
    assert f"The state is that of {ago(0)}" in report


@pytest.mark.slow
def test_a_use_above_the_limit_is_an_outage(tmp_path: Path) -> None:
    """A setting can say what no sample shows."""
    manifests = workload("web")
    manifests[0]["spec"]["template"]["spec"]["containers"][0]["resources"] = {"limits": {"memory": "1Gi"}}

    found = drill(tmp_path, manifests, "--event=rollout", "--set=deployment/web.memory=2Gi")

    assert found.row("web")["broken"]
    assert found.said("use-above-limit") == ["The pods of web need 2Gi, and are killed at their limit of 1Gi."]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("command", "is_warned"),
    [("java -Xmx1g -jar a.jar", True), ("java -Xmx2g -Xmx768m", False), ("node --max-old-space-size=1024", True)],
)
def test_a_heap_must_stay_below_the_limit(tmp_path: Path, command: str, is_warned: bool) -> None:
    """The last flag counts."""
    manifests = workload("web")
    first = manifests[0]["spec"]["template"]["spec"]["containers"][0]
    first |= {"command": ["sh", "-c", command], "resources": {"limits": {"memory": "1Gi"}}}

    assert bool(drill(tmp_path, manifests, "--event=bad-release").said("heap-above-limit")) == is_warned


@pytest.mark.slow
@pytest.mark.parametrize(
    ("today", "rules", "code"),
    [("2026-03-02", [], 0), ("2026-04-10", ["renewal-overdue"], 0), ("2026-05-02", ["certificate-expired"], 1)],
)
def test_certificates_are_judged_on_the_given_date(tmp_path: Path, today: str, rules: list[str], code: int) -> None:
    """The dates count, although cert-manager says that the certificate is ready."""
    ingress, _ = tls("web", "shop.example.com", 0)
    status = {"notAfter": ago(-60 * DAY), "renewalTime": ago(-30 * DAY), "conditions": [condition("Ready", "True")]}
    managed = {"apiVersion": "cert-manager.io/v1", "kind": "Certificate", "metadata": {"name": "shop"}}
    managed |= {"spec": {"secretName": "web"}, "status": status}

    found = drill(tmp_path, [*workload("web"), ingress, managed], "--event=bad-release", f"--now={today}")

    assert [each["rule"] for each in found.data["warnings"] if each["severity"] in ("error", "warning")] == rules
    assert found.data["exit_code"] == code
    assert all(today in text for text in found.said(*rules, "certificate-valid"))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("ends_ago", "rules"), [(DAY, ["certificate-expired"]), (-5 * DAY, ["certificate-ends-soon"]), (-20 * DAY, [])]
)
def test_the_certificate_in_a_secret_is_read(tmp_path: Path, ends_ago: int, rules: list[str]) -> None:
    """Nothing is known to renew it, so its last two weeks get a warning."""
    dump = [*workload("web"), *tls("web", "shop.example.com", ends_ago)]

    found = drill(tmp_path, dump, "--event=bad-release", f"--now={ago(0)}")

    assert [each["rule"] for each in found.data["warnings"] if each["severity"] in ("error", "warning")] == rules


@pytest.mark.slow
def test_a_damaged_status_gets_a_warning_with_its_place(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """The rest of that status still counts."""
    monkeypatch.chdir(tmp_path)
    damaged = pod("web-b", "n2", waiting="CrashLoopBackOff")
    damaged["status"]["containerStatuses"][0]["restartCount"] = "many"

    found = drill(tmp_path, [*NODES, *WEB, damaged], "--node=n1")

    (note,) = (each for each in found.data["warnings"] if each["rule"] == "damaged-status")
    assert '"many"' in (tmp_path / "dump.json").read_text().splitlines()[note["line"] - 1]
    assert found.cell("web", "worker-lost") == "down 360"


@pytest.mark.slow
def test_a_zone_is_drained_and_lost(tmp_path: Path) -> None:
    """Events strike only the zone that is named."""
    found = (drill(tmp_path, [*NODES, *WEB, pod("web-b", "n3")], f"--zone={zone}") for zone in "ab")

    assert [each.row("web")["events"]["zone-lost"]["outcome"] for each in found] == ["down", "ok"]


@pytest.mark.parametrize(
    ("words", "message"),
    [
        (["--node=worker-9"], "worker-9"),
        (["--zone=moon"], "moon"),
        (["--node=worker-1", "--event=rollout"], "does not happen to one node"),
        (["--now=tomorrow"], "write a date such as"),
        (["--set=node_memroy=4Gi"], "node_memory"),
    ],
)
def test_wrong_options_get_one_line(capsys: pytest.CaptureFixture[str], words: list[str], message: str) -> None:
    """The line names the mistake."""
    assert main(["drill", "hello-server", *words]) == 2
    assert message in capsys.readouterr().err


@pytest.mark.slow
def test_a_trace_starts_from_the_same_state(tmp_path: Path) -> None:
    """Its replay knows the failing pod and the node."""
    drill(tmp_path, [*NODES, *WEB, CRASHING], "--node=n1", "--event=worker-lost", f"--out={tmp_path / 'traces'}")

    (trace,) = (tmp_path / "traces").iterdir()
    assert main(["replay", str(trace)]) in (0, 1)


@pytest.mark.slow
def test_an_address_with_an_expired_certificate_never_answers(tmp_path: Path) -> None:
    """Its Service does, and who accepts the certificate gets the cells without it."""
    ingress, secret = tls("web", "shop.example.com", DAY)
    paths = [{"path": "/", "pathType": "Prefix", "backend": ingress["spec"].pop("defaultBackend")}]
    ingress["spec"]["rules"] = [{"host": "shop.example.com", "http": {"paths": paths}}]
    words = [*workload("web"), ingress, secret], "--event=container-crash", f"--now={ago(0)}"

    found, accepted = drill(tmp_path, *words), drill(tmp_path, *words, "--accept=certificate-expired")

    cells = [each.data["entry_points"][0]["events"]["container-crash"]["outcome"] for each in (found, accepted)]
    assert (cells, found.row("web")["broken"], accepted.data["exit_code"]) == (["never", "some"], None, 0)


@pytest.mark.slow
def test_a_service_that_is_down_can_be_accepted(tmp_path: Path) -> None:
    """The rule stands for its whole row."""
    dump = [*NODES, *workload("web"), CRASHING, pod("web-a", "n1", ready=False)]

    found = [drill(tmp_path, dump, "--event=rollout", f"--accept={name}:down-now") for name in ("web", "n1")]

    assert [each.data["exit_code"] for each in found] == [0, 1]


@pytest.mark.slow
def test_a_crashing_pod_is_to_be_repaired(tmp_path: Path) -> None:
    """Accepting its outages would also hide those of a later crash."""
    found = drill(tmp_path, [*NODES, *WEB, CRASHING], "--event=container-crash", "-v")

    said = found.ran.screen
    assert ("Repair the pods" in said, "--accept" in said) == (True, False)


FAILED = {"replicas": 2, "conditions": [condition("Available", False)]}
"""The status of a Deployment without a ready pod."""


def _plain(name: str, replicas: int = 2) -> list[Object]:
    """Return a workload and its Service as a person writes them."""
    deployment, service = workload(name, replicas)
    return [deployment | {"metadata": {"name": name}}, service]


def _saved(folder: Path, objects: list[Object]) -> list[str]:
    """Write each object into a file of its own, and return the paths in order."""
    folder.mkdir()
    files = [folder / f"{number}.json" for number in range(len(objects))]
    for file, each in zip(files, objects, strict=True):
        file.write_text(json.dumps(each))
    return [*map(str, files)]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("objects", "has_present"),
    [
        ([*workload("web", status=FAILED), *_plain("mail")], False),
        (workload("web", status=FAILED), False),
        ([each | {"metadata": {"name": "web", "uid": "u"}} for each in workload("web", status=FAILED)], True),
        ([*workload("web", status=FAILED), CRASHING, *_plain("mail")], True),
    ],
    ids=["among plain workloads", "beside a plain Service", "only exports", "with pods"],
)
def test_an_export_among_manifests_has_no_present(tmp_path: Path, objects: list[Object], *, has_present: bool) -> None:
    """The status in a folder counts only if the folder has pods, or nothing that a person wrote."""
    _saved(tmp_path / "k8s", objects)

    found = drill_with(tmp_path, "-f", str(tmp_path / "k8s"), "--event=worker-lost")

    assert (bool(found.said("down-now")), bool(found.said("date"))) == (has_present, has_present)
    assert ("ignored the status in" in str(found.said("input"))) != has_present


@pytest.mark.slow
@pytest.mark.parametrize("is_export_last", [False, True])
def test_a_status_ends_with_its_object(tmp_path: Path, *, is_export_last: bool) -> None:
    """Of two duplicates, only the later one gives a status and a date."""
    export, (plain, service) = workload("web", status=FAILED)[0], _plain("web", 3)
    files = _saved(tmp_path / "k8s", [service, *((plain, export) if is_export_last else (export, plain))])

    found = drill_with(tmp_path, *(f"-f{each}" for each in files), "--event=worker-lost")

    assert (bool(found.said("down-now")), bool(found.said("date"))) == (is_export_last, is_export_last)
