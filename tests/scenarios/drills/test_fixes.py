"""The fixes that a drill proposes, the questions that it asks first, and what it does not propose."""

import shutil
from functools import cache
from math import inf
from typing import Any

import pytest
import yaml
from support.kubernetes.builder import (
    HOSTNAME,
    NO_PROBE,
    RECREATE,
    ZONE,
    app,
    as_text,
    budget,
    default_class,
    disk,
    ingress,
    limit_range,
    mounts,
    node,
    on_nodes,
    ports,
    postgres,
    prefers,
    quota,
    requests,
    said,
    scaled_object,
    service,
    spread,
    webhook,
    with_metadata,
    workload,
)
from support.kubernetes.drills import Drill, drill, workers
from support.kubernetes.fix_cases import HELPED, HOST_PATH, NOT_HELPED, REDIS, TOLERANT, web

SMALL = f"{workers(3)} --set node_cpu=2"
needs_kustomize = pytest.mark.skipif(
    not (shutil.which("kustomize") or shutil.which("kubectl")), reason="needs kustomize on the PATH"
)


@cache
def _drilled(events: str, count: int, text: str) -> Drill:
    return drill(events, text, options=f"{workers(count, 2 if count > 3 else 1)} --twice=all")


def fixes_for(events: str, count: int, objects: tuple[Any, ...]) -> dict[str, Any]:
    """Return the fixes on some workers, of which four or more are in two zones."""
    return _drilled(events, count, as_text(*objects)).fixes


def badness(cell: Any) -> tuple[float, ...]:
    """Return a sort key for a cell of the JSON."""
    down, partly = (inf if cell[key] is None else cell[key] for key in ("seconds", "partly_seconds"))
    return down == inf, bool(cell["stuck"]), down, partly


def events_of(fix: Any) -> list[str]:
    """Return the events whose outcome a fix changes."""
    return [effect["event"] for effect in fix["effects"]]


@pytest.mark.slow
@pytest.mark.parametrize("kind", HELPED)
def test_a_fix_is_proposed_where_it_helps(kind: str) -> None:
    """A fix that ends or clearly shortens an outage is proposed, with its effect."""
    effects = fixes_for(*HELPED[kind])[kind]["effects"]

    assert effects
    assert all(badness(each["after"]) < badness(each["before"]) for each in effects)


@pytest.mark.slow
@pytest.mark.parametrize("kinds", NOT_HELPED)
def test_a_fix_is_not_proposed_where_it_does_not_help(kinds: str) -> None:
    """A fix that does not help, or that does not suit the workload, is not proposed."""
    assert fixes_for(*NOT_HELPED[kinds]).keys().isdisjoint(kinds.split())


# ---------------------------------------------------------------- probes and rollouts


@pytest.mark.slow
def test_all_workloads_of_a_service_get_the_fix() -> None:
    """Each of three workloads behind a Service gets a probe, because one would protect a third of the requests."""
    versions = [workload(f"web-{v}", ports(80) | NO_PROBE, selector={"app": "web", "version": v}) for v in "abc"]

    changes = drill("bad-release", *versions, service(), options=workers(2)).data["changes"]

    assert [(each["kind"], each["workload"][-1]) for each in changes] == [("readiness-probe", v) for v in "abc"]


@pytest.mark.slow
def test_no_probe_for_udp() -> None:
    """No TCP probe is proposed for a UDP port, because it would never succeed."""
    udp = web(2, ports(80, protocol="UDP") | NO_PROBE, service={"ports": [{"port": 80, "protocol": "UDP"}]})

    assert "readiness-probe" not in fixes_for("bad-release", 2, (udp,))


@pytest.mark.slow
def test_the_cause_of_a_recreated_deployment() -> None:
    """If a Deployment with the strategy Recreate cannot surge, the cause is that field as it is written."""
    found = fixes_for("rollout", 2, (web(2, ports(80, hostPort=80), strategy=RECREATE),))

    assert found["no-surge"]["cause"] == "strategy: {type: Recreate}"


@pytest.mark.slow
def test_a_daemon_set_that_stops_everywhere() -> None:
    """A DaemonSet whose rollout stops all pods at once is asked about a rollout that goes from node to node."""
    agent = app("web", kind="DaemonSet", updateStrategy={"rollingUpdate": {"maxUnavailable": "100%"}})

    [(kind, fix)] = fixes_for("bad-release rollout", 3, (agent,)).items()

    assert (kind, fix["what_to_do"]) == (
        "no-surge",
        "Stop the old pod first, on one node at a time: set maxSurge to 0 and maxUnavailable to 1.",
    )
    assert ({*events_of(fix)}, fix["question"]) == (
        {"bad-release", "rollout"},
        "Make this change only if old and new pods can safely run side by side.",
    )


@pytest.mark.slow
@pytest.mark.parametrize(("probe", "outcome"), [(NO_PROBE, "never"), ({}, "ok")])
def test_a_bad_release_may_start_beside_the_old_pod(probe: Any, outcome: str) -> None:
    """A new pod can start on the node that has the disk, so only a readiness probe stops a bad release.

    The probe is no tried fix, because its own rollout hangs if the new pod gets another node.
    """
    found = drill("bad-release", disk(), web(1, probe, pod=mounts("data")))

    assert (found.cell()["outcome"], found.kinds("changes")) == (outcome, [])


@pytest.mark.slow
@pytest.mark.parametrize(("pod", "kinds"), [({}, ["no-surge"]), (mounts("data"), [])], ids=["own disk", "shared disk"])
def test_recreate_needs_a_disk_of_its_own(pod: Any, kinds: list[str]) -> None:
    """Recreate is not proposed if another workload keeps the disk, because the new pod might then never start."""
    found = drill(
        "rollout", disk(), default_class(), web(1, pod=mounts("data")), app("jobs", pod=pod, strategy=RECREATE)
    )

    assert found.kinds("questions", "web") == kinds


@pytest.mark.slow
def test_a_webhook_keeps_guarding_its_neighbours() -> None:
    """To leave its namespace out is a question if other applications run there."""
    found = drill("rollout", app("hook", strategy=RECREATE), app("web"), webhook("hook"))

    assert "own-webhook" in found.kinds("questions")
    assert not found.kinds("changes")


# ---------------------------------------------------------------- second pods and budgets


@pytest.mark.slow
def test_what_never_ends_is_fixed_first() -> None:
    """A budget that blocks a drain permanently is changed before a second pod is added."""
    found = fixes_for("upgrade", 3, (web(1), budget(minAvailable="80%")))

    assert [*found] == ["budget", "second-pod"]
    assert "requires 1 healthy pod" in found["budget"]["effects"][0]["before"]["action"]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("limit", "what_to_do"),
    [
        ({"minAvailable": 2}, "Allow one eviction at a time: use a maxUnavailable of 1 instead of minAvailable."),
        ({"maxUnavailable": 0}, "Allow one eviction at a time: use a maxUnavailable of 1."),
    ],
)
def test_a_budget_that_lets_no_pod_go_is_no_quorum(limit: Any, what_to_do: str) -> None:
    """A budget for all pods of a StatefulSet blocks drains, and does not mean that one pod cannot answer alone."""
    [(kind, fix)] = fixes_for("container-crash upgrade", 3, (web(kind="StatefulSet"), budget(**limit))).items()

    assert (kind, fix["what_to_do"], events_of(fix)) == ("budget", what_to_do, ["upgrade"])


@pytest.mark.slow
def test_a_second_pod_makes_another_budget_unnecessary() -> None:
    """If a budget keeps the only pod from being drained, a second pod is proposed, and not another budget, too."""
    [(kind, fix)] = fixes_for("upgrade", 2, (web(1), budget(minAvailable=1))).items()

    assert (kind, fix["cause"]) == ("second-pod", "replicas: 1")


@pytest.mark.slow
def test_a_new_budget_gets_a_free_name() -> None:
    """One with the name of the workload is there already, and selects other pods."""
    [fix] = drill("upgrade", web(pod=prefers()), budget("web", {"app": "other"})).data["changes"]

    assert [each["metadata"]["name"] for each in fix["resources"]] == ["web-one-at-a-time"]


@pytest.mark.slow
def test_keda_gets_the_second_pod() -> None:
    """A second pod for a workload that KEDA scales is a patch of its ScaledObject."""
    [patch] = fixes_for("container-crash", 2, (web(1), scaled_object()))["second-pod"]["patches"]

    assert (patch["kind"], patch["spec"]) == ("ScaledObject", {"minReplicaCount": 2})


@pytest.mark.slow
def test_a_rollout_of_argo_gets_a_patch_without_lists() -> None:
    """Its releases have no answer, and its tolerations no patch: kustomize replaces whole lists of custom kinds."""
    steps = {"canary": {"steps": [{"pause": {}}]}}
    rollout = workload(kind="Rollout", strategy=steps) | {"apiVersion": "argoproj.io/v1alpha1"}

    found = drill("bad-release rollout worker-lost", rollout, service(), options=f"{workers(2)} --twice=all")
    alone = drill("worker-lost", rollout, service(), options=f"{workers(2)} --once=web")

    assert [each["outcome"] for each in found.rows["web"]["events"].values()] == [*["not possible"] * 2, "down"]
    assert [(each["kind"], each["spec"]) for each in found.fixes["second-pod"]["patches"]] == [
        ("Rollout", {"replicas": 2})
    ]
    assert not alone.fixes["leave-lost-nodes-early"].get("patches")


@pytest.mark.slow
def test_applications_of_one_shape_keep_their_names_and_their_data() -> None:
    """They share one search, but a name that is a word of a story stays, and a data store gets no second pod."""
    equal = [workload(name, {"image": "nginx"} | NO_PROBE) for name in ("pod", "mailer")]

    found = drill("worker-lost", *equal, workload("db", REDIS | NO_PROBE), options=f"{workers(3)} --twice=all")

    begin, *_, end = (line["text"] for line in found.cell("Deployment/mailer")["story"])
    [fix] = (each for each in found.data["changes"] if each["workload"] == "Deployment/mailer")
    assert begin == "worker-3 is lost, no pod of mailer runs" == fix["effects"][0]["before"]["story"][0]["text"]
    assert end == "its pod is deleted, a new pod starts, mailer runs again"
    assert found.outage("Deployment/db") == found.outage("Deployment/mailer")
    assert fix["kind"] == "second-pod"
    assert "second-pod" not in (*found.kinds("changes", "db"), *found.kinds("questions", "db"))


# ---------------------------------------------------------------- nodes


def on_labelled_workers(pod: Any, *labels: Any) -> Drill:
    """Return the drill of a lost worker, with one worker for each set of labels."""
    nodes = [node(f"worker-{number}", each) for number, each in enumerate(labels, 1)]
    return drill("worker-lost", web(pod=pod), nodes=nodes, options="-v")


@pytest.mark.slow
@pytest.mark.parametrize("others", [{}, {"disk": ["ssd"]}], ids=["alone", "among others"])
def test_a_fix_removes_only_the_rule_that_pins_pods(others: Any) -> None:
    """A required node affinity loses only the expressions that name a worker, and preferences stay."""
    found = on_labelled_workers(on_nodes({HOSTNAME: ["worker-1"], **others}), *[{"disk": "ssd"}] * 3)

    added = " ".join(line for line in found.out.splitlines() if line.lstrip().startswith("+"))
    assert "more-nodes" in found.fixes
    assert (HOSTNAME in added, "ssd" in added) == (False, bool(others))


@pytest.mark.slow
def test_pods_that_ask_for_a_rare_label() -> None:
    """Pods that only one worker accepts, because of its label, run on others that get the label."""
    fix = on_labelled_workers({"nodeSelector": {"gpu": "yes"}}, {"gpu": "yes"}, {}, {}).fixes["more-nodes"]

    assert (fix["what_to_do"], fix.get("patches", [])) == ("Give more nodes the label gpu=yes.", [])


@pytest.mark.slow
def test_only_pods_without_data_on_their_node_are_moved() -> None:
    """Of two applications that differ in a directory of the node, only the other one is asked to run elsewhere."""
    pinned = {"nodeSelector": {ZONE: "a"}}
    nodes = [node(name, {ZONE: name}) for name in "ab"]

    found = drill("zone-lost", app("web", pod=pinned), app("api", pod=pinned | HOST_PATH), nodes=nodes)

    assert [each["workload"] for each in found.data["questions"] if each["kind"] == "more-nodes"] == ["Deployment/web"]


@pytest.mark.slow
def test_volumes_cannot_follow_a_spread_over_zones() -> None:
    """The spread is a question, because a pod whose volume is in the fuller zone would wait permanently."""
    found = drill(
        "zone-lost", app("db", kind="StatefulSet", replicas=2, pod=spread("db"), volumeClaimTemplates=[disk()])
    )

    assert "spread-over-zones" in found.kinds("questions")
    assert "spread-over-zones" not in found.kinds("changes")


@pytest.mark.slow
def test_pods_that_stay_missing() -> None:
    """If pods answer but one stays missing after a worker is lost, a fix that finds it a place is proposed."""
    [(kind, fix)] = fixes_for("worker-lost", 3, (web(3, pod=spread()),)).items()

    [effect] = fix["effects"]
    assert (kind, effect["before"]["outcome"], bool(effect["before"]["action"])) == ("nodes-that-count", "some", True)


@pytest.mark.slow
def test_pods_that_tolerate_everything() -> None:
    """Pods that tolerate every taint stay on a lost worker permanently, until they name their taints."""
    [effect] = fixes_for(*HELPED["leave-lost-nodes"])["leave-lost-nodes"]["effects"]

    assert effect["before"]["action"] == "delete the Node"
    assert effect["after"]["seconds"] == 360
    assert "leave-lost-nodes" in fixes_for("worker-lost", 2, (web(pod=TOLERANT),))  # one of two pods stays missing


@pytest.mark.slow
@pytest.mark.parametrize(
    ("container", "pod", "key", "words"),
    [
        ({}, {"volumes": [{"name": "data", "emptyDir": {}}]}, "question", "lose the data in its emptyDir volume,"),
        ({}, HOST_PATH, "question", "lose the data in its hostPath volume,"),
        (REDIS, {}, "question", "lose the data in its containers,"),
        (
            REDIS,
            {"tolerations": [{"key": "a", "operator": "Exists"}]},
            "what_to_do",
            "in front of the other tolerations",
        ),
    ],
)
def test_what_leaving_a_lost_worker_early_may_cost(container: Any, pod: Any, key: str, words: str) -> None:
    """The fix warns about data on the worker, and says to keep the other tolerations only if there are some."""
    kind = "leave-lost-nodes-early"

    assert words in drill("worker-lost", web(1, container, pod=pod), options=workers(2)).fixes[kind][key]
    assert "other tolerations" not in fixes_for(*HELPED[kind])[kind]["what_to_do"]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("labels", "port", "marks", "asks"),
    [
        ({}, "sql", {}, True),
        ({"cnpg.io/instanceRole": "primary"}, "sql", {}, False),
        ({}, "metrics", {}, False),
        ({}, "sql", {"clusterproof/leader": "false"}, False),
    ],
)
def test_a_second_instance_behind_the_user_s_service(labels: Any, port: str, marks: Any, *, asks: bool) -> None:
    """Writes would reach the replica, unless the Service selects the leader, is for metrics, or is said to want all."""
    own = service("sql", {"cnpg.io/cluster": "db", **labels}, marks, ports=[{"name": port, "port": 5432}])
    found = drill("worker-reboot", postgres(1), own, options=workers(2))

    assert found.kinds("questions" if asks else "changes") == ["more-instances"]
    assert ("caution Service/sql selects all instances, so its requests may then reach a" in found.said) == asks


# ---------------------------------------------------------------- quotas


def amounts(*objects: Any) -> list[Any]:
    """Return the new amounts of the quotas, in the order in which they are written."""
    changes = _drilled("rollout worker-lost", 2, as_text(*objects)).data["changes"]
    return [patch["spec"]["hard"] for each in changes for patch in each["patches"] if patch["kind"] == "ResourceQuota"]


@pytest.mark.slow
def test_a_full_quota() -> None:
    """If a quota of CPU allows no new pod, the drill says what is used, and mends only rollouts."""
    fix = fixes_for("bad-release rollout", 2, (web(2, requests(cpu="500m")), quota({"requests.cpu": 1})))["no-surge"]

    assert events_of(fix) == ["rollout"]
    assert fix["effects"][0]["before"]["action"].endswith("used: requests.cpu=1000m, limited: requests.cpu=1000m.")


@pytest.mark.slow
def test_a_second_pod_in_a_full_quota() -> None:
    """A quota for one pod is raised for two, and for a third one during rollouts."""
    fix = fixes_for(*HELPED["quota"])["second-pod"]

    assert [patch["spec"] for patch in fix["patches"]] == [{"replicas": 2}, {"hard": {"pods": 3}}]
    assert fix["what_to_do"].endswith("Raise ResourceQuota/team to allow them.")


QUOTAS = {
    "it refuses pods": ([web(3), quota({"pods": 1})], [{"pods": 4}]),
    "a namesake stays": (
        [workload(), with_metadata(quota({"pods": 9}), namespace="test"), quota({"pods": 1})],
        [{"pods": 3}] * 2,
    ),
    "the defaults of a LimitRange": (
        [workload(), limit_range(default={"memory": "1Gi"}), quota({"limits.memory": "1Gi"})],
        [{"limits.memory": "3Gi"}] * 2,
    ),
    "a DaemonSet": ([workload(), workload("agent", kind="DaemonSet"), quota({"pods": 3})], [{"pods": 5}] * 2),
    "it is large enough": ([workload(), workload("agent", kind="DaemonSet"), quota({"pods": 5})], []),
}


@pytest.mark.slow
@pytest.mark.parametrize(("objects", "expected"), QUOTAS.values(), ids=QUOTAS)
def test_a_quota_is_raised_for_all_pods_and_a_rollout(objects: list[Any], expected: list[Any]) -> None:
    """All fixes set one amount, in which every pod of the namespace counts with what a LimitRange gives it."""
    assert amounts(*objects) == expected


@pytest.mark.slow
def test_the_fixes_of_all_applications_fit_one_quota() -> None:
    """A quota for two applications is raised for a second pod of both, and for those of two rollouts."""
    objects = *(workload(name, requests(cpu="100m")) for name in ("web", "api")), quota({"pods": 2, "cpu": "250m"})

    found = _drilled("rollout worker-lost", 2, as_text(*objects))

    assert amounts(*objects)[-1] == {"pods": 6, "cpu": "650m"}
    assert found.kinds("changes").count("second-pod") == 2


# ---------------------------------------------------------------- all fixes together


@pytest.mark.slow
def test_second_pods_that_take_the_capacity_of_a_neighbour() -> None:
    """Second pods that each fit, but together leave no capacity for a neighbour, become questions; a probe does not."""
    nginx = {"image": "nginx", **requests(cpu=1)}
    apps = app("a", nginx | ports(80) | NO_PROBE), app("b", nginx), app("db", nginx | REDIS)

    found = drill("worker-lost bad-release", *apps, options=f"{SMALL} -v --twice=all")

    assert "readiness-probe" in found.kinds("changes")
    assert ("second-pod" in found.kinds("changes"), "second-pod" in found.kinds("questions")) == (False, True)
    assert "together, db gets worse (worker-lost)" in found.said


@pytest.mark.slow
def test_no_outage_ends_while_the_database_is_down() -> None:
    """A second pod ends no outage of an address whose Service needs a database that stays down."""
    found = drill(
        "container-crash",
        app("web", {"image": "nginx"}, needs="db"),
        app("db", REDIS),
        ingress(),
        options="--twice=web",
    )

    [fix] = found.data["changes"]
    assert "still fails with db" in found.said
    assert {effect["after"]["outcome"] for effect in fix["effects"]} == {"down"}


@pytest.mark.slow
@pytest.mark.parametrize(("cpu", "is_cautioned"), [(1, True), (1.5, False)])
def test_pods_that_only_scores_keep_apart(cpu: float, is_cautioned: bool) -> None:
    """Where capacity is short, surviving a lost worker gets a caution, unless the pods cannot share a worker."""
    found = drill("worker-lost", web(2, requests(cpu=cpu)), options=SMALL)

    assert ("may push all pods of web onto one node" in found.said) == is_cautioned


_IN_ITS_NAMESPACE = {"namespace": "hook", "name": "hook", "port": 80}


@pytest.mark.slow
@needs_kustomize
@pytest.mark.parametrize(
    ("events", "objects"),
    [
        ("worker-reboot", [postgres(1)]),
        ("worker-reboot", [app("db", kind="StatefulSet"), app("web", marks=said(needs="db", may_run_twice="true"))]),
        ("", [app("hook", replicas=2, namespace="hook"), webhook(clientConfig={"service": _IN_ITS_NAMESPACE})]),
    ],
    ids=["of an operator", "with a needed Service that stays down", "for an event that then has no column"],
)
def test_written_fixes_work(events: str, objects: list[Any]) -> None:
    """The second drill bears out what the report has promised."""
    assert "all changes work" in drill(events, *objects, options=f"{workers(3)} --write-fixes=fixes").err


@pytest.mark.slow
def test_a_fix_names_the_line_of_its_field() -> None:
    """The place is in the Deployment or in the PodDisruptionBudget, and -v has that of each workload."""
    objects = workload(replicas=1), workload("cart", replicas=1), budget(maxUnavailable=0)
    text = yaml.safe_dump_all(objects)
    lines = [number for number, line in enumerate(text.splitlines(), 1) if "replicas" in line or "maxUn" in line]

    lost, upgrade = (drill(event, text, options=f"{workers(2)} --twice=all -v") for event in ("worker-lost", "upgrade"))

    assert f"--> all.yaml:{lines[0]} " in lost.said
    assert f"cart has 1 replica --> all.yaml:{lines[1]} " in lost.said
    assert f"--> all.yaml:{lines[2]} " in upgrade.said
