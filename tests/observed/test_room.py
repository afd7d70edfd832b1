"""`check --live` predicts whether tight clusters on a real control plane survive a drain, a lost node or zone.

The clusters come in pairs of a flawed and a mended one. No outcome depends on the order in which pods are scheduled.
Clusters with enough room pass only while they are healthy.
"""

from collections.abc import Mapping
from http import HTTPStatus
from pathlib import Path

import pytest
from attrs import Factory, evolve, frozen
from observed.installation import UNREACHABLE, Installation
from observed.judge.events import Judge
from observed.objects import is_ready, owner_of, path_of
from support.harness.commands import run_command
from support.harness.effort import all_if_full, skip_unless_full
from support.kubernetes import builder
from support.kubernetes.builder import ZONE, Object

# In every run, test_labels.py and scenarios/test_broken_now.py use stored answers of a control plane.
pytestmark = [pytest.mark.slow, skip_unless_full()]

ELSEWHERE, URGENT = "other", "urgent"
SIZE = {"cpu": "4", "memory": "8Gi"}
STAYS = {"key": UNREACHABLE, "operator": "Exists", "effect": "NoExecute"}


@frozen
class App:
    """A Deployment, and the worker of each of its pods."""

    name: str
    workers: tuple[int, ...]
    requests: Mapping[str, str]
    namespace: str = ""
    has_budget: bool = False
    pod: Mapping[str, object] = Factory(dict)
    """Further fields of its pods."""

    def deployment(self) -> Object:
        """Return it without replicas. Its pods are ready at once, and leave a lost node after a second."""
        pod = {"tolerations": [STAYS | {"tolerationSeconds": 1}], **self.pod}
        own = builder.workload(self.name, builder.requests(**self.requests) | builder.NO_PROBE, pod=pod, replicas=0)
        return builder.with_metadata(own, namespace=self.namespace)


@frozen
class Case:
    """A cluster of three workers, each with 4 cores and 8 GiB. The first worker is the hardest to do without."""

    event: str
    apps: tuple[App, ...]
    lacking: tuple[str, ...] = ()
    """The Deployments that do not recover."""
    cordoned: tuple[int, ...] = ()
    zones: str = ""


# Two workers would hold the 6 cores, but the large pod needs 2.2 of them on one.
LARGE = App("reports", (1,), {"cpu": "2200m"})
API, CART = App("api", (2, 3), {"cpu": "1200m"}), App("cart", (2, 3), {"cpu": "700m"})

# The second pod of web may leave only when the replacement of the first one is ready.
WEB = App("web", (1, 1), {"memory": "3Gi"}, has_budget=True)
CACHE = App("cache", (2, 3), {"memory": "6Gi"})

# The second worker has one gap. The pod of the other namespace gets it, if necessary by preemption.
NEIGHBOURS = (
    App("web", (1,), {"cpu": "2"}),
    App("agent", (1, 2), {"cpu": "2"}, ELSEWHERE, pod={"priorityClassName": URGENT}),
)

CASES = {
    "no-gap": Case("worker-lost", (LARGE, API, CART), lacking=("reports",)),
    "one-gap": Case("worker-lost", (LARGE, evolve(API, workers=(2, 2)), evolve(CART, workers=(3, 3)))),
    "budget-waits": Case("upgrade", (WEB, CACHE), lacking=("web",)),
    "exact-fit": Case("upgrade", (WEB, evolve(CACHE, requests={"memory": "5Gi"}))),
    "cordoned-spare": Case("worker-lost", NEIGHBOURS, lacking=("web",), cordoned=(3,)),
    "open-spare": Case("worker-lost", NEIGHBOURS),
    # Any one worker may be lost, but the only worker of the second zone has to hold both pods.
    "full-zone": Case("zone-lost", (App("web", (1, 2), {"cpu": "2100m"}),), lacking=("web",), zones="aab"),
    "spare-zone": Case("zone-lost", (App("web", (1, 2), {"cpu": "2"}),), zones="aab"),
}


def build(cluster: Installation, *apps: App, zones: str = "") -> None:
    """Run some Deployments on three workers. zones: a letter for each worker."""
    cluster.add_workers(builder.node(str(n), {ZONE: zones[n - 1]} if zones else {}, SIZE) for n in (1, 2, 3))
    cluster.apply(builder.thing("PriorityClass", URGENT, "scheduling.k8s.io/v1", value=1000))
    for app in apps:
        cluster.apply(app.deployment())
        if app.has_budget:
            cluster.apply(builder.budget(app.name))
        cluster.place(f"Deployment/{app.name}", map(cluster.worker, app.workers))
    cluster.wait_until_whole()
    cluster.client.wait("the budgets have counted the pods", lambda: budgets_allow(cluster))


def budgets_allow(cluster: Installation) -> bool:
    """Return whether each budget allows an eviction."""
    return all(each["status"]["disruptionsAllowed"] for each in cluster.seen("PodDisruptionBudget"))


def check(cluster: Installation, event: str, folder: Path) -> Object:
    """Return the JSON of a check of the running cluster."""
    options = f"--event={event}", "--cores=1", "--try-fixes=off", f"--out={folder}", f"--json={folder}/check.json"
    return run_command("check", "--live", "-n", cluster.name, *options).data


def struck_node(result: Object) -> str | None:
    """Return the node that the first counterexample loses or drains; None if none does."""
    traces = (each["trace"] for each in result["properties"] if each["verdict"] == "REFUTED")
    steps = (state["#meta"] for trace in traces for state in trace["states"][1:])
    return next((each["args"][0] for each in steps if each["action"] in ("crash-node", "crash-zone", "drain")), None)


@pytest.mark.parametrize("name", all_if_full(CASES, always=("no-gap", "one-gap")))
def test_the_cells_predict_what_recovers(judge: Judge, name: str, tmp_path: Path) -> None:
    """Just the refuted Deployments lack pods after the event, and all pass if none does."""
    case, cluster = CASES[name], judge.installation
    build(cluster, *case.apps, zones=case.zones)
    cluster.cordon(*map(cluster.worker, case.cordoned))
    result = check(cluster, case.event, tmp_path)
    verdicts = {each["workload"].rpartition("/")[2]: each["verdict"] or each["shown"] for each in result["cells"]}
    node = struck_node(result) if "REFUTED" in verdicts.values() else cluster.worker(1)
    assert node, "no counterexample takes a node away"

    zones = dict(zip(cluster.workers, case.zones or cluster.workers, strict=True))
    lost = [each for each in zones if zones[each] == zones[node]]
    stuck = judge.upgrade(node) if case.event == "upgrade" else judge.lose(*lost)
    lacking = {row.rpartition("/")[2] for row in stuck}

    assert lacking == set(case.lacking)
    assert verdicts.keys() == {each.name for each in case.apps if not each.namespace}
    assert {each for each, verdict in verdicts.items() if verdict == "REFUTED"} == lacking
    assert lacking or set(verdicts.values()) == {"simulated" if case.zones else "PROVED"}


# ---------------------------------------------------------------- clusters that are ill already

SMALL = {"cpu": "100m"}
UNRELATED = App("mail", (3,), SMALL)


def proved(cluster: Installation, event: str, folder: Path) -> tuple[int, set[str]]:
    """Return the exit code of a check, and the Deployments that it proves."""
    result = check(cluster, event, folder)
    cells = (each for each in result["cells"] if each["verdict"] == "PROVED")
    return result["exit_code"], {each["workload"].rpartition("/")[2] for each in cells}


def test_an_unready_pod_under_a_budget_fails_an_upgrade(installation: Installation, tmp_path: Path) -> None:
    """The cluster passes until one pod is unready, and the API server then really refuses to evict the other."""
    build(installation, App("web", (1, 2), SMALL, has_budget=True), UNRELATED)
    assert proved(installation, "upgrade", tmp_path) == (0, {"web", "mail"})

    for_an_hour = {"metadata": {"annotations": {"played/unready-seconds": "3600"}}}
    installation.client.send("PATCH", path_of(installation.pods("Deployment/web")[0]), for_an_hour)
    installation.client.wait("the budget allows nothing", lambda: not budgets_allow(installation))
    code, names = proved(installation, "upgrade", tmp_path)

    answers = {owner_of(each): installation.evict(each).status_code for each in installation.pods() if is_ready(each)}
    assert answers == {"Deployment/web": HTTPStatus.TOO_MANY_REQUESTS, "Deployment/mail": HTTPStatus.CREATED}
    assert (code, names) in ((1, {"mail"}), (3, {"mail"}))


def test_a_pod_on_a_dead_node_is_not_proved(installation: Installation, tmp_path: Path) -> None:
    """The cluster passes until a node dies whose pod stays there, and the unrelated workload keeps its proof."""
    build(installation, App("web", (1, 2), SMALL, pod={"tolerations": [STAYS]}), UNRELATED)
    assert proved(installation, "rollout", tmp_path) == (0, {"web", "mail"})

    installation.lose(installation.worker(1))

    assert proved(installation, "rollout", tmp_path) in ((1, {"mail"}), (3, {"mail"}))
