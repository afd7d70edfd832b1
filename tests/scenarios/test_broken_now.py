"""A check starts from the cluster that a dump shows: see docs/guides/check-a-running-cluster.md."""

from types import SimpleNamespace

import pytest
from support.harness.commands import run_command, run_on
from support.harness.effort import all_if_full, only_if_full
from support.kubernetes import builder, dumps
from support.kubernetes.builder import with_metadata
from support.kubernetes.checked_dumps import broken_now, checked, stored, verdicts_of
from support.kubernetes.tight_clusters import (
    PENDING,
    in_pool,
    not_ready,
    operated,
    pod_of,
    pods_of,
    running,
    sized,
    worker,
    workers,
)

from clusterproof.checker.k8s.recovery.cells import is_false_start
from clusterproof.checker.results.verdict import Verdict

pytestmark = pytest.mark.slow

NODES = workers(1000, 1000, 1000)
WEB, API = stored(sized("web", 100, 2)), running("api", 100, "n1")
FIRST, SECOND = pods_of(WEB, "n1", "n2")
CRASH, LOST, UPGRADE = "--event=container-crash", "--event=worker-lost", "--event=upgrade"
PORT = {"ports": [{"containerPort": 80, "hostPort": 80}]}


def doing(pod, **state):
    """Return a pod with another status. state: as for `dumps.pod`."""
    return pod | {"status": dumps.pod("web-9", "n1", **state)["status"]}


def of_a_new_revision(**state):
    """Return the surge pod of a rollout of web."""
    return dumps.pod("web-2", "n3", revision="r2", cpu="100m", memory="64Mi", **state)


def foreign(kind, name, cpu, *nodes, **fields):
    """Return the pods of a workload that the dump lacks."""
    return [*pods_of(with_metadata(sized(name, cpu, kind=kind, **fields), namespace="other"), *nodes)]


CRASHING = doing(SECOND, waiting="CrashLoopBackOff", restarts=9)
NOW = dumps.node("now", cpu="1m")
"""Its heartbeat dates the dump."""
BROKEN = {
    "crashing": ([FIRST, CRASHING], "pods-not-ready"),
    "unready": ([FIRST, doing(SECOND, ready=False)], "pods-not-ready"),
    "pending": ([FIRST, pod_of(WEB, PENDING, 1)], "pods-not-ready"),
    "missing": ([FIRST], "pods-not-ready"),
    "never-created": ([], "down-now"),
    "no-image": ([doing(each, waiting="ImagePullBackOff") for each in (FIRST, SECOND)], "down-now"),
    "stuck-surge": ([FIRST, SECOND, of_a_new_revision(waiting="ErrImagePull", age=900)], "rollout-now"),
    "dead-node": ([FIRST, pod_of(WEB, "n4", 1), not_ready(worker("n4", 1000))], "node-problem"),
    "terminating": (
        [FIRST, SECOND, with_metadata(pod_of(WEB, "n3", 2), deletionTimestamp=dumps.ago(dumps.HOUR))],
        "pods-not-ready",
    ),
    "older-rule": ([FIRST, pod_of(WEB, "n2", 1, **builder.apart("web"))], "rollout-now"),
}
HEALTHY = {
    "ready": [FIRST, SECOND],
    "starting": [FIRST, doing(SECOND, ready=False, age=5)],
    "rolling": [FIRST, SECOND, of_a_new_revision(ready=False, age=5)],
    "leaving": [FIRST, SECOND, with_metadata(pod_of(WEB, "n3", 2), deletionTimestamp=dumps.ago(-20))],
    "evicted-long-ago": [FIRST, SECOND, pod_of(WEB, "n3", 2) | {"status": {"phase": "Failed", "reason": "Evicted"}}],
}


@pytest.mark.parametrize(
    "name", all_if_full(BROKEN, always=["crashing", "unready", "pending", "never-created", "stuck-surge", "dead-node"])
)
def test_nothing_is_proved_that_the_dump_contradicts(tmp_path, name):
    """The workload is UNDETERMINED and its neighbour PROVED, and its code lets the run pass."""
    pods, code = BROKEN[name]
    objects = [*NODES, NOW, *API, WEB, *pods]

    found, accepted = checked(tmp_path, objects, CRASH), checked(tmp_path, objects, CRASH, f"--accept=web:{code}")

    assert (found.code, broken_now(found)) == (3, [code])
    assert verdicts_of(found) == verdicts_of(accepted) == {"api": "PROVED", "web": "UNDETERMINED"}
    assert (accepted.code, accepted.data["findings"]) == (0, [])


@pytest.mark.usefixtures("in_empty_folder")
@pytest.mark.parametrize("events", [[CRASH], []])
@pytest.mark.parametrize("name", ["crashing", *only_if_full("no-image", "dead-node")])
def test_explore_fails_for_it_as_check_does(name, events):
    """The same code lets the run pass, although all its verdicts are UNDETERMINED, and it names its seed."""
    pods, code = BROKEN[name]
    objects, words = [*NODES, NOW, WEB, *pods], ["explore", "--examples=2", "--seed=7", "--database=none", *events]

    found, accepted = run_on(words, *objects), run_on([*words, f"--accept={code}"], *objects)

    assert (found.code, accepted.code) == (3, 0)
    assert ("error", code) in found.diagnostics
    assert "--seed 7" in found.screen


@pytest.mark.parametrize("name", BROKEN)
def test_a_comparison_skips_nothing_that_has_broken_since(tmp_path, name):
    """The manifest of the workload is the same in both dumps."""
    pods, code = BROKEN[name]
    earlier = tmp_path / "earlier.yaml"
    earlier.write_text(builder.as_text(*NODES, NOW, *API, WEB, FIRST, SECOND))

    found = checked(tmp_path, [*NODES, NOW, *API, WEB, *pods], CRASH, f"--from={earlier}")

    assert (found.code, broken_now(found)) == (3, [code])


@pytest.mark.parametrize("name", HEALTHY)
def test_an_untidy_cluster_is_not_broken(tmp_path, name):
    """Pods that start, leave or have ended take no proof away."""
    found = checked(tmp_path, [*NODES, NOW, WEB, *HEALTHY[name]], CRASH)

    assert (found.code, broken_now(found)) == (0, [])


@pytest.mark.parametrize("options", [[], [CRASH]])
def test_health_needs_neither_nodes_nor_events(tmp_path, options):
    """The output of kubectl get all is enough to take a proof away."""
    assert checked(tmp_path, [WEB, FIRST, CRASHING], *options).code == 3


def test_an_accepted_code_excuses_nothing_else(tmp_path):
    """Another workload's entry does not count, and a drain that an event blocks still fails the run."""
    objects = [*NODES, *API, WEB, FIRST, CRASHING, builder.budget(minAvailable=2)]

    assert checked(tmp_path, objects, CRASH, "--accept=api:pods-not-ready").code == 3
    assert checked(tmp_path, objects, UPGRADE, "--accept=pods-not-ready").code == 1


@pytest.mark.parametrize(("second", "verdict"), [(CRASHING, "UNDETERMINED"), (SECOND, "PROVED")])
def test_a_client_loses_its_guarantee(tmp_path, second, verdict):
    """That also holds if the server's own row is not selected."""
    client = running("api", 100, "n1", pod=builder.init("until nc -z web 80; do sleep 1; done"))

    found = checked(tmp_path, [*NODES, *client, WEB, builder.service(), FIRST, second], CRASH, "--workload=api")

    assert verdicts_of(found) == {"api": verdict}


@pytest.mark.parametrize(("as_read", "verdict"), [(stored, "UNDETERMINED"), (dict, "REFUTED")])
def test_no_start_is_refuted_that_the_dump_shows_to_work(tmp_path, as_read, verdict):
    """A manifest may have changed since its pod started, and an object of the cluster has not."""
    web, pod = running("web", 100, "n1", pod=in_pool("relabelled"))

    assert verdicts_of(checked(tmp_path, [*NODES, as_read(web), pod], CRASH)) == {"web": verdict}


@pytest.mark.parametrize(("free", "verdict"), [(1000, "PROVED"), (100, "REFUTED")])
def test_a_successor_gets_what_admission_has_added(tmp_path, free, verdict):
    """An added toleration opens a pool to the new pod, and an added selector keeps the pod in it."""
    web, taints = stored(sized("web", 600)), [{"key": "team", "effect": "NoSchedule"}]
    pod = pod_of(web, "n1", tolerations=[{"key": "team", "operator": "Exists"}], **in_pool("a"))
    nodes = [*workers(1000, free, pool="a", taints=taints), worker("n3", 4000)]

    assert verdicts_of(checked(tmp_path, [*nodes, web, pod], LOST)) == {"web": verdict}


OWNER = {"apiVersion": "example.com/v1", "kind": "BrokerSet", "name": "broker", "controller": True, "uid": "b"}


@pytest.mark.parametrize(("needed", "owners", "code"), [(2, [], 1), (2, [OWNER], 3), (1, [OWNER], 0)])
@pytest.mark.parametrize("owned", [operated, *only_if_full(running)])
def test_a_budget_holds_a_drain_whoever_owns_its_pods(tmp_path, owned, needed, owners, code):
    """The drain is UNDETERMINED if an operator may relax the budget."""
    status = {"disruptionsAllowed": 2 - needed, "currentHealthy": 2, "desiredHealthy": needed, "expectedPods": 2}
    budget = with_metadata(dumps.budget("broker", status, minAvailable=needed), ownerReferences=owners)
    objects = [*NODES, *API, *owned("broker", 100, "n1", "n2"), budget]

    found = checked(tmp_path, objects, UPGRADE)

    assert (found.code, verdicts_of(found)["api"]) == (code, "PROVED")
    assert checked(tmp_path, objects, UPGRADE, "--accept=eviction-refused").code == 0


@pytest.mark.parametrize(("rules", "code"), [(in_pool("a"), 3), ({}, 0)])
def test_a_budget_waits_for_an_operators_new_pod(tmp_path, rules, code):
    """The second pod of a node leaves only when the first one runs elsewhere."""
    pods = operated("broker", 100, "n4", "n4", **rules)
    objects = [*NODES, worker("n4", 1000, pool="a"), *API, *pods, builder.budget("broker", minAvailable=1)]

    assert checked(tmp_path, objects, UPGRADE).code == code


@pytest.mark.parametrize(("needed", "code"), [(1, 1), (0, 0)])
def test_a_namespace_only_selects_rows(tmp_path, needed, code):
    """The budget of another namespace still holds the drain."""
    budget = with_metadata(builder.budget("solo", minAvailable=needed), namespace="other")
    objects = [*NODES, *API, *running("solo", 100, "n2", namespace="other"), budget]

    found = checked(tmp_path, objects, UPGRADE, "--namespace=default")

    assert (found.code, verdicts_of(found)) == (code, {"api": "PROVED"})


@pytest.mark.parametrize("kind", ["Deployment", *only_if_full("DaemonSet")])
@pytest.mark.parametrize(("port", "verdict"), [(PORT, "REFUTED"), ({}, "PROVED")])
def test_other_pods_keep_their_host_ports(tmp_path, kind, port, verdict):
    """A pod whose owner is unknown holds the port on the only other node, and the trace replays."""
    objects = [
        *NODES[:2],
        *running("web", 100, "n1", container=PORT),
        *foreign(kind, "gate", 100, "n2", container=port),
    ]

    found = checked(tmp_path, objects, LOST, f"--out={tmp_path / 'out'}")

    assert verdicts_of(found) == {"web": verdict}
    assert {run_command("replay", str(each)).code for each in tmp_path.glob("out/*.json")} == ({0} if port else set())


@pytest.mark.parametrize(("size", "verdict"), [(800, "REFUTED"), (900, "PROVED")])
def test_an_added_node_gets_the_pods_of_all_daemon_sets(tmp_path, size, verdict):
    """That includes a DaemonSet of which only the pods are known."""
    objects = [*workers(1000, size), *running("web", 600, "n1"), *foreign("DaemonSet", "logs", 300, "n1")]

    assert verdicts_of(checked(tmp_path, objects, LOST)) == {"web": verdict}


def test_blind_spots_are_named_and_fail_nothing(tmp_path):
    """A dump without budgets, a requested injection and a vertical autoscaler are each named once."""
    meshed = with_metadata(builder.thing("Namespace", "default", "v1"), labels={"istio-injection": "enabled"})
    autoscaler = builder.thing("VerticalPodAutoscaler", "api", "autoscaling.k8s.io/v1", spec={})

    found = checked(tmp_path, [*NODES, *API, meshed, autoscaler], UPGRADE)
    plain = checked(tmp_path, [*NODES, *API, builder.budget("api")], UPGRADE)

    assert (found.code, [*found.data["blind_spots"]]) == (0, ["budgets", "injection", "vertical-autoscaler"])
    assert "blind_spots" not in plain.data


def test_a_manifest_is_tried_on_a_dump(tmp_path):
    """It replaces the stored object, and no accepted code excuses that its pods fit nowhere."""
    change, options = tmp_path / "web.yaml", (CRASH, "--accept=pods-not-ready")
    codes = []
    for cpu in (200, 40_000):
        change.write_text(builder.as_text(sized("web", cpu, 2)))
        codes.append(checked(tmp_path, [*NODES, WEB, FIRST, CRASHING], "-f", str(change), *options).code)

    assert codes == [0, 1]


@pytest.mark.parametrize(("listed", "code"), [("kube-root-ca.crt", 3), ("other", 0), ("settings", 0)])
def test_new_pods_need_what_the_cluster_has_lost(tmp_path, listed, code):
    """A ConfigMap is missing if the dump lists all those of its namespace."""
    web, pod = running("web", 100, "n1", container={"envFrom": [{"configMapRef": {"name": "settings"}}]})

    assert (
        checked(tmp_path, [*NODES, stored(web), pod, stored(builder.thing("ConfigMap", listed, "v1"))], CRASH).code
        == code
    )


def test_a_start_that_is_not_refuted_hides_no_other_finding(tmp_path):
    """Both workloads are in one search, and only the first is unchanged."""
    web, *others = running("web", 100, "n1", pod=in_pool("relabelled"))
    others += running("api", 100, "n2", pod=in_pool("relabelled"))

    found = checked(tmp_path, [*NODES, stored(web), *others], CRASH, "--slicing=off")

    assert verdicts_of(found) == {"web": "UNDETERMINED", "api": "REFUTED"}


@pytest.mark.parametrize(("name", "expected"), [("replicas-converge", True), ("own-property", False)])
def test_a_dump_excuses_only_the_start(name, expected):
    """Ready pods say nothing about another property that is false before any event."""
    about, trace = "Deployment/web", SimpleNamespace(events=())
    refuted = SimpleNamespace(name=name, object_name=about, verdict=Verdict.REFUTED, traces=[trace])

    assert is_false_start(refuted, running=[about]) is expected
