"""`check --live` predicts whether tight clusters on a real control plane survive a drain, a lost node or zone.

The clusters come in pairs of a flawed and a mended one. No outcome depends on the order in which pods are scheduled.
Clusters with enough room pass only while they are healthy.
"""

from __future__ import annotations

import shutil
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest
from attrs import evolve, frozen
from observed.control_plane import ControlPlane, missing_programs
from observed.kubelets import played_kubelets
from observed.tight_clusters import ELSEWHERE, NAMESPACE, URGENT, App, Object, TightCluster
from support.harness.commands import run_command

pytestmark = pytest.mark.slow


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


@pytest.fixture(scope="module")
def server(tmp_path_factory: pytest.TempPathFactory) -> Iterator[ControlPlane]:
    """Return a whole control plane with played kubelets, and let kubectl use it."""
    if missing_programs() or not all(map(shutil.which, ("kube-controller-manager", "kube-scheduler"))):
        pytest.skip("needs etcd, kube-apiserver, kube-controller-manager, kube-scheduler and kubectl on the PATH")
    started = ControlPlane(tmp_path_factory.mktemp("room") / "data")
    try:
        started.start("--node-monitor-period=500ms", "--node-eviction-rate=10")
        for namespace in (NAMESPACE, ELSEWHERE):
            started.kubectl("create", "namespace", namespace)
        started.kubectl("create", "priorityclass", URGENT, "--value=1000")
        with played_kubelets(started.new_session(), started.server), pytest.MonkeyPatch.context() as patch:
            patch.setenv("KUBECONFIG", str(started.kubeconfig))
            patch.setenv("KUBECACHEDIR", str(started.folder / "cache"))
            yield started
    finally:
        started.session.close()
        started.stop()


@contextmanager
def running(
    server: ControlPlane, name: str, apps: tuple[App, ...], cordoned: tuple[int, ...] = (), zones: str = ""
) -> Iterator[TightCluster]:
    """Run a cluster for a while."""
    built = TightCluster(server, name, apps, zones)
    try:
        built.build(cordoned)
        yield built
    finally:
        built.remove()


@pytest.fixture(params=CASES)
def cluster(server: ControlPlane, request: pytest.FixtureRequest) -> Iterator[TightCluster]:
    """Return the running cluster of a case."""
    with running(
        server, request.param, CASES[request.param].apps, CASES[request.param].cordoned, CASES[request.param].zones
    ) as built:
        yield built


def check(event: str, folder: Path) -> Object:
    """Return the JSON of a check of the running cluster."""
    options = f"--event={event}", "--cores=1", "--try-fixes=off", f"--out={folder}", f"--json={folder}/check.json"
    return run_command("check", "--live", "-n", NAMESPACE, *options).data


def struck_node(result: Object) -> str | None:
    """Return the node that the first counterexample loses or drains; None if none does."""
    traces = (each["trace"] for each in result["properties"] if each["verdict"] == "REFUTED")
    steps = (state["#meta"] for trace in traces for state in trace["states"][1:])
    return next((each["args"][0] for each in steps if each["action"] in ("crash-node", "crash-zone", "drain")), None)


def test_the_cells_predict_what_recovers(cluster: TightCluster, tmp_path: Path) -> None:
    """Just the refuted Deployments lack pods after the event, and all pass if none does."""
    case = CASES[cluster.name]
    result = check(case.event, tmp_path)
    verdicts = {each["workload"].rpartition("/")[2]: each["verdict"] or each["shown"] for each in result["cells"]}
    node = struck_node(result) if "REFUTED" in verdicts.values() else cluster.node(1)
    assert node, "no counterexample takes a node away"

    lost = cluster.zone_of(node) if case.zones else [node]
    lacking = cluster.upgrade(node) if case.event == "upgrade" else cluster.lose(*lost)

    assert lacking == set(case.lacking)
    assert verdicts.keys() == {each.name for each in case.apps if each.namespace == NAMESPACE}
    assert {name for name, verdict in verdicts.items() if verdict == "REFUTED"} == lacking
    assert lacking or set(verdicts.values()) == {"simulated" if case.zones else "PROVED"}


# ---------------------------------------------------------------- clusters that are ill already

SMALL = {"cpu": "100m"}
UNRELATED = App("mail", (3,), SMALL)


def proved(event: str, folder: Path) -> tuple[int, set[str]]:
    """Return the exit code of a check, and the Deployments that it proves."""
    result = check(event, folder)
    cells = (each for each in result["cells"] if each["verdict"] == "PROVED")
    return result["exit_code"], {each["workload"].rpartition("/")[2] for each in cells}


def test_an_unready_pod_under_a_budget_fails_an_upgrade(server: ControlPlane, tmp_path: Path) -> None:
    """The cluster passes until one pod is unready, and the API server then really refuses to evict the other."""
    with running(server, "unready", (App("web", (1, 2), SMALL, has_budget=True), UNRELATED)) as cluster:
        assert proved("upgrade", tmp_path) == (0, {"web", "mail"})

        cluster.make_unready("web")
        code, names = proved("upgrade", tmp_path)

        assert cluster.refused_evictions() == {"web"}
        assert (code, names) in ((1, {"mail"}), (3, {"mail"}))


def test_a_pod_on_a_dead_node_is_not_proved(server: ControlPlane, tmp_path: Path) -> None:
    """The cluster passes until a node dies whose pod stays there, and the unrelated workload keeps its proof."""
    stays = {"tolerations": [{"key": "node.kubernetes.io/unreachable", "operator": "Exists", "effect": "NoExecute"}]}
    with running(server, "dead", (App("web", (1, 2), SMALL, pod=stays), UNRELATED)) as cluster:
        assert proved("rollout", tmp_path) == (0, {"web", "mail"})

        cluster.switch_off(cluster.node(1))

        assert proved("rollout", tmp_path) in ((1, {"mail"}), (3, {"mail"}))
