"""A pool that is too small is one finding, with a picture of its nodes and a tried fix."""

import json
from pathlib import Path

import pytest
from support.kubernetes import dumps
from support.kubernetes.builder import as_text, budget, node, requests, workload
from support.kubernetes.full_nodes import asking, checked, nodes

from clusterproof.checker.answering import check_trials
from clusterproof.checker.cli import main
from clusterproof.checker.render.itf import read_trace
from clusterproof.testing import PropertyFailed, check, system_from

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("in_empty_folder")]

pytest_plugins = ["pytester"]

TRY = "--try-fixes=on"
PAIR = [asking("web"), asking("mail")]
"""Each fills one node."""


def test_one_finding_with_a_fix_that_works() -> None:
    """Two workloads share one finding, and the node that its trial adds really mends the cluster."""
    ran = checked(PAIR, nodes(2, "main"), TRY, "--html=out.html")

    assert (ran.code, ran.diagnostics) == (1, [("error", "unschedulable")])
    assert "fix Add 1 node like main-1 to the pool main. tried With this change" in ran.screen
    assert "replicas-converge is PROVED for web and mail" in ran.screen
    assert "lower" not in ran.screen.lower()
    assert Path("out.html").read_text().count('"title":"error[unschedulable]: ') == 1
    [shortage] = ran.data["shortages"]
    assert sorted(shortage["objects"]) == ["Deployment/mail", "Deployment/web"]
    assert (shortage["resources"], shortage["enough"]) == (["cpu"], [{"like": "main-1", "number": 1}])
    assert [each["codes"] for each in ran.data["findings"]] == [["unschedulable"]] * 2
    assert checked(PAIR, nodes(3, "main")).code == 0


def test_the_number_of_nodes_is_found() -> None:
    """The pods need one more node to start, and a second one to survive a loss."""
    pods = [asking("web", replicas=3)]

    [shortage] = checked(pods, nodes(2), TRY).data["shortages"]

    assert (shortage["events"], shortage["enough"]) == ([], [{"like": "node-1", "number": 2}])
    assert [checked(pods, nodes(count)).code for count in (3, 4)] == [1, 0]


def test_a_trial_that_is_cut_short_gives_a_lower_bound(monkeypatch: pytest.MonkeyPatch) -> None:
    """If one node is too few and no check is left for two, these are advised as untried."""
    monkeypatch.setattr(check_trials.Trials, "_obstacle", lambda self: "no time" if self.results else "")

    screen = checked([asking("web", replicas=3)], nodes(2, "a"), TRY).screen

    assert "fix Add 2 nodes like a-1 to the pool a. trial This change could not be tried: no time" in screen


def test_each_event_gets_its_own_trial() -> None:
    """The nodes for a lost worker are not counted up by another event, which the trial says it has left out."""
    pods = [asking("web", replicas=2), budget(minAvailable=2)]

    ran = checked(pods, nodes(2), "--event=worker-lost", "--event=upgrade", TRY)

    assert [each["enough"] for each in ran.data["shortages"]] == [[{"like": "node-1", "number": 1}]]
    assert "is PROVED for web. The trial covered only worker-lost." in ran.screen


def test_pools_stay_apart() -> None:
    """Each pool that is too small has its own finding and its own fix."""
    pods = [asking("web", replicas=2, pool="main"), asking("train", replicas=2, pool="gpu")]

    ran = checked(pods, [*nodes(2, "main"), *nodes(2, "gpu")])

    found = {each["pool"]: (each["objects"], each["like"]) for each in ran.data["shortages"]}
    assert found == {"main": (["Deployment/web"], "main-1"), "gpu": (["Deployment/train"], "gpu-1")}
    assert ran.diagnostics == [("error", "unschedulable")] * 2
    assert [("main-1" in each, "gpu-1" in each) for each in ran.details("fix")] == [(True, False), (False, True)]


def test_a_new_node_has_its_daemons() -> None:
    """A cordoned node is no room, and a new one has only what the pod of a DaemonSet leaves."""
    agent = workload("agent", requests(cpu=1), kind="DaemonSet")
    workers = [*nodes(1, "a", unschedulable=True), node("a-2", {"pool": "a"}, {"cpu": 2})]

    ran = checked([agent, asking("web", 1, 3)], workers, "--event=container-crash", TRY)

    [shortage] = [each for each in ran.data["shortages"] if "Deployment/web" in each["objects"]]
    assert [each["closed"] for each in shortage["nodes"]] == ["cordoned", ""]
    assert shortage["enough"] == [{"like": "a-2", "number": 2}]
    assert "untried Alternatively, uncordon a-1" in ran.screen


def test_the_daemons_of_a_dump_count_on_old_and_new_nodes() -> None:
    """A node has its real size, and a new one has only the room that a DaemonSet outside the manifests leaves."""
    agents = [dumps.pod(f"agent-{n}", f"node-{n}", owner="DaemonSet", cpu="1") for n in (1, 2)]

    data = checked([asking("web", 1, 3)], [*nodes(2), *agents], TRY).data

    [shortage] = data["shortages"]
    assert {each["size"]["cpu"] for each in shortage["nodes"]} == {2000}
    assert shortage["nodes"][0]["pods"][0] == {"pod": "", "workload": "DaemonSet/agent", "requests": {"cpu": 1000}}
    assert shortage["enough"] == [{"like": "node-1", "number": 2}]


def test_a_group_that_is_searched_alone_shows_the_real_nodes() -> None:
    """Its search needs neither the label of the pool nor the last half of a core, but the report has both."""
    workers = [node(name, {"pool": "main"}, {"cpu": "2500m"}) for name in ("a", "b")]

    screen = checked([asking("web", replicas=2)], workers).screen

    assert "pool main" in screen
    assert "with 0.5 of 2.5 cores free" in screen


def test_no_node_helps_a_pod_that_is_too_large() -> None:
    """More nodes of the same size are no advice for a pod that is larger than each."""
    ran = checked([asking("web", 3)], nodes(2))

    assert ran.data["shortages"][0]["resources"] == ["cpu"]
    assert "Lower spec.template.spec.containers[].resources.requests.cpu" in ran.screen
    assert ran.data["shortages"][0]["like"] == ""


def test_no_node_helps_the_pod_of_a_daemon_set() -> None:
    """It can only run on its own node, so the advice is neither a node nor another node affinity."""
    screen = checked([workload("agent", requests(cpu=3), kind="DaemonSet")], nodes(2), "-v").screen

    assert "DaemonSet/agent: Set spec.template.spec.priorityClassName" in screen
    assert "remove" not in screen.lower()


def test_devices_and_places_run_out() -> None:
    """A node without a device has none, and a pod takes one place."""
    train = workload("train", {"resources": {"limits": {"example.com/gpu": 1}}}, replicas=2)
    with_gpu = [node(name, size={"example.com/gpu": 1}) for name in ("gpu-1", "gpu-2")]
    narrow = [node(name, size={"pods": 1}) for name in ("a", "b")]

    [devices] = checked([train], [node("plain"), *with_gpu]).data["shortages"]
    [places] = checked([workload(replicas=2)], narrow).data["shortages"]

    assert (devices["like"], devices["nodes"][0]["size"]) == ("gpu-1", {"example.com/gpu": 0})
    assert (places["resources"], places["waiting"][0]["requests"]) == (["pods"], {"pods": 1})


@pytest.mark.parametrize(
    ("replicas", "fix"), [(2, "Stop an old pod before a new pod starts"), (1, "Add 1 node like node-1")]
)
def test_a_surge_pod_gets_the_cheaper_fix(replicas: int, fix: str) -> None:
    """A rollout stops an old pod first, unless that costs an outage."""
    screen = checked([asking("web", replicas=replicas)], nodes(replicas), "--event=rollout", TRY).screen

    assert fix in screen.partition(" fix ")[2].partition(" tried ")[0]
    assert "replicas-converge is PROVED for web" in screen
    assert "lower" not in screen.lower()


def test_a_drain_that_waits_for_room() -> None:
    """A budget that waits for a pod without room belongs to the shortage."""
    ran = checked([asking("web", 1, 4), budget()], nodes(2), "--event=upgrade", TRY)

    assert len(ran.data["shortages"]) == len(ran.diagnostics) == 1
    assert ran.data["shortages"][0]["enough"] == [{"like": "node-1", "number": 1}]


def test_another_flaw_is_no_harm_of_the_new_node() -> None:
    """A workload that the run leaves out, and that fails anyway, does not count against the fix."""
    stuck = asking("stuck", 0, pool="none")

    screen = checked([asking("web", replicas=2), stuck], nodes(2), TRY, "--workload=web").screen

    assert "replicas-converge is PROVED for web" in screen


def test_each_workload_is_accepted_by_itself() -> None:
    """Who accepts the shortage for one workload has not accepted it for the other."""
    one, both = ["--accept=web:unschedulable"], ["--accept=web:unschedulable", "--accept=mail:unschedulable"]

    assert [checked(PAIR, nodes(2), *words).code for words in (one, both)] == [1, 0]


def test_the_trace_keeps_the_shortage() -> None:
    """`graph` draws the nodes from the file alone, and the lanes of pods from a file of an earlier release."""
    checked(PAIR, nodes(2), "--out=traces")
    path = Path("traces/replicas-converge-Deployment-web.json")
    shortage, data = read_trace(path).shortage, json.loads(path.read_text())
    del data["#meta"]["shortage"]
    Path("old.json").write_text(json.dumps(data))

    assert [main(["graph", str(each), "--out=drawn"]) for each in (path, "old.json")] == [0, 0]
    assert shortage is not None
    assert [each.closed for each in shortage.nodes if each.name in shortage.struck] == ["lost"]
    assert Path("drawn", f"{path.stem}.svg").read_text() == path.with_suffix(".svg").read_text()
    assert "0 of 2 cores free" in path.with_suffix(".svg").read_text()
    assert "never converges" in Path("drawn/old.svg").read_text()


def test_pytest_tells_the_steps_once(pytester: pytest.Pytester) -> None:
    """A test and a check file show one trace for a shortage, and name all that it strikes."""
    Path("app.yaml").write_text(as_text(*PAIR))
    Path("nodes.yaml").write_text(as_text(*nodes(2)))
    Path("app.clusterproof.yaml").write_text("manifests: [app.yaml]\nnodes: nodes.yaml\nevents: [worker-lost]\n")

    with pytest.raises(PropertyFailed, match=r"strikes all of Deployment/\w+ and Deployment/\w+") as failure:
        check(system_from(manifests="app.yaml", nodes="nodes.yaml", events=["worker-lost"]))
    texts = [each.longreprtext for each in pytester.inline_run().getfailures()]

    assert str(failure.value).count("  FAULT crash-node") == 1
    assert sorted(("FAULT" in each, "the same shortage" in each) for each in texts) == [(False, True), (True, False)]
    assert all("Add nodes like node-1" in each for each in (*texts, str(failure.value)))
