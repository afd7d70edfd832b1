"""`--node` on a running cluster begins with its verdict, which comes from the pods that exist."""

import re
from collections.abc import Callable
from pathlib import Path

import pytest
from support.kubernetes.dumps import DAY, NODES, Object, ago, budget, changed, drill, node, pod, workload

pytestmark = pytest.mark.slow

Ask = Callable[..., tuple[int, str]]
LOOSE = budget("other", minAvailable=0)
WEB = [*workload("web"), pod("web-a", "n1"), pod("web-b", "n2")]
QUOTA = {"apiVersion": "v1", "kind": "ResourceQuota", "metadata": {"name": "team"}}
QUOTA |= {"spec": {"hard": {"requests.memory": "1Gi"}}}


@pytest.fixture
def ask(tmp_path: Path) -> Ask:
    """Return a function that gives the exit code and the report, in one line."""

    def asked(objects: list[Object], *words: str, nodes: tuple[Object, ...] = NODES) -> tuple[int, str]:
        found = drill(tmp_path, [*nodes, LOOSE, *objects], *words)
        return found.data["exit_code"], found.ran.screen

    return asked


def test_a_harmless_drain_may_go_ahead(ask: Ask) -> None:
    """The first sentence says so, and names the node."""
    code, report = ask(WEB, "--node=n1")

    assert (code, report.partition(".")[0]) == (0, "You can drain n1: nothing goes down")


def test_several_nodes_are_cordoned_first(ask: Ask) -> None:
    """The pod of the first finds no place on the second."""
    code, report = ask([*workload("web", 1), pod("web-a", "n1")], "--node=n1", "--node=n2", nodes=NODES[:2])

    assert code == 1
    assert report.startswith("Do not drain n1 and n2 yet: web goes down. down Service/web stays down")
    assert "2 node(s) were unschedulable" in report


def test_a_hang_names_the_pod_to_repair(ask: Ask) -> None:
    """The second node gets an answer, although the first never drains."""
    crashing = pod("db-1", "n3", owner="StatefulSet", waiting="CrashLoopBackOff")
    db = [*workload("db", kind="StatefulSet"), pod("db-0", "n1", owner="StatefulSet"), crashing]

    _, report = ask(
        [*db, budget("db", minAvailable=1), *workload("mail", 1), pod("mail-a", "n2")], "--node=n1", "--node=n2"
    )

    assert report.startswith("Do not drain n1 and n2 yet: the drain of n1 hangs, and mail goes down.")
    assert "(it requires 1 healthy pod, and has 1), because Pod/db-1 is not ready (CrashLoopBackOff)." in report


def test_one_line_says_that_only_a_loss_fails_the_run(ask: Ask) -> None:
    """The budget lets the two pods leave one after the other."""
    together = [*workload("web"), pod("web-a", "n1"), pod("web-b", "n1"), budget("web", minAvailable=1)]

    code, report = ask(together, "--node=n1")

    assert (code, report.startswith("You can drain n1")) == (1, True)
    assert "This run still fails, for an outage when n1 reboots or n1 is lost (-v). --drain" in report


def test_an_accepted_outage_does_not_forbid_the_drain(ask: Ask) -> None:
    """It is still named."""
    code, report = ask(
        [*workload("web", 1), pod("web-a", "n1")], "--node=n1", "--event=upgrade", "--accept=upgrade<=30s"
    )

    assert (
        code,
        report.startswith(
            "You can drain n1 if a new pod of web becomes ready: then only what you accept goes down. "
            "down Service/web is down for 10s"
        ),
    ) == (
        0,
        True,
    )


def test_a_replacement_that_cannot_start_is_a_warning(ask: Ask) -> None:
    """It fails the run only if an event takes the Service down, or the drain waits for it."""
    together = [*workload("web"), pod("web-a", "n1"), pod("web-b", "n1"), budget("web", maxUnavailable=1)]

    code, report = ask([*WEB, QUOTA], "--event=worker-lost")
    _, verdict = ask([*together, QUOTA], "--node=n1")

    assert (code, "web runs, but its replacement could not start:" in report) == (0, True)
    assert "must specify requests.memory" in verdict.partition("no replacement runs:")[2]


def test_the_pod_of_an_unknown_owner_counts(ask: Ask) -> None:
    """The time of its return is not claimed."""
    code, report = ask([*WEB, workload("cache")[1], pod("cache-0", "n3", owner="CacheCluster")], "--node=n3", "-v")

    assert (code, "left out" in report) == (1, False)
    assert report.startswith("Do not drain n3 yet: cache goes down. down Service/cache is down for an unknown time")


def test_a_label_of_one_pod_counts(ask: Ask) -> None:
    """No template has it, so the Service has no row."""
    leader = pod("web-a", "n1")
    leader["metadata"]["labels"]["role"] = "writer"
    service = changed(workload("writer")[1], "spec", selector={"role": "writer"})

    found = [ask([*workload("web"), leader, pod("web-b", "n2"), service], f"--node={n}") for n in ("n1", "n2")]

    assert [(code, report.partition(":")[0]) for code, report in found] == [
        (1, "Do not drain n1 yet"),
        (0, "You can drain n2"),
    ]


@pytest.mark.parametrize(
    ("metadata", "code", "verdict"),
    [
        ({"finalizers": ["example.com/keep"]}, 0, "You can drain n3 if a controller removes the finalizer"),
        ({"finalizers": ["example.com/keep"], "deletionTimestamp": ago(DAY)}, 1, "Do not drain n3 yet"),
        ({"finalizers": ["batch.kubernetes.io/job-tracking"]}, 0, "You can drain n3 if Job/batch"),
        ({"ownerReferences": [], "uid": "bare"}, 1, "Do not drain n3 yet"),
    ],
    ids=["a finalizer", "a finalizer that is overdue", "that of Jobs", "no controller"],
)
def test_kubectl_waits_for_every_pod(ask: Ask, metadata: Object, code: int, verdict: str) -> None:
    """Also for one that no row shows."""
    batch = changed(changed(pod("batch-a", "n3", owner="Job"), **metadata), "spec", restartPolicy="Never")

    found, report = ask([*WEB, batch], "--node=n3")

    assert (found, report[: len(verdict)]) == (code, verdict)


def test_without_nodes_the_pods_name_them(ask: Ask) -> None:
    """The verdict says what it cannot know."""
    _, report = ask(WEB, "--node=n1", nodes=())

    assert report.startswith("You can drain n1 if no unread Node")


def test_an_old_cluster_is_drilled_as_the_nearest_version(ask: Ask) -> None:
    """Its budget counts, although its API was removed since."""
    nodes = tuple(changed(node(name), "status", nodeInfo={"kubeletVersion": "v1.20.5"}) for name in ("n1", "n2"))
    old = changed(budget("web", minAvailable=2), uid="web") | {"apiVersion": "policy/v1beta1"}

    _, report = ask([*WEB, old], "--node=n1", nodes=nodes)

    assert report.startswith("Do not drain n1 yet: the drain of n1 hangs.")
    assert "Kubernetes 1.20 is drilled as 1.29" in report


def test_a_running_cluster_is_ranked_by_urgency(ask: Ask) -> None:
    """The platform's endless outage comes after the single pod of the user, and a release comes last."""
    store = [*workload("store", kind="StatefulSet"), *(pod(f"store-{n}", "n2", owner="StatefulSet") for n in (0, 1))]
    docs = [*workload("docs"), pod("docs-a", "n1"), pod("docs-b", "n3")]
    del docs[0]["spec"]["template"]["spec"]["containers"][0]["readinessProbe"]
    add_on = [changed(each, namespace="kube-system") for each in store]

    _, report = ask(
        [*docs, *add_on, *workload("web", 1), pod("web-a", "n1")], "--event=bad-release", "--event=worker-lost"
    )

    assert re.findall(r"error\[.*?\b(web|store|docs)\b", report) == ["web", "store", "docs"]


def test_a_dead_port_does_not_take_ready_pods_down(ask: Ask) -> None:
    """It gets a warning, and the verdict is about the port that answers."""
    web, service = workload("web")
    web["spec"]["template"]["spec"]["containers"][0]["ports"] = [{"containerPort": 80}]
    service["spec"]["ports"] = [{"name": "a", "port": 80}, {"name": "b", "port": 443, "targetPort": "https"}]

    code, report = ask([web, service, *WEB[2:]], "--node=n1")

    assert (code, "Port 443 of web does not answer" in report) == (0, True)
