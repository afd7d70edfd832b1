"""The records of `drill --drain` agree with a real API server and with kubectl, in random states.

Each state has a namespace. Of the controllers, only that of budgets runs, so the states stay as they were drawn.
"""

import json
import re
import shutil
import time
from collections.abc import Iterator
from pathlib import Path
from random import Random

import pytest
from observed.control_plane import ControlPlane, missing_programs
from support.harness.effort import seeds
from support.kubernetes.dumps import Object, budget, changed, drill, drill_with, node, pod, workload

pytestmark = pytest.mark.slow

SEED, STATES = 1, 30
OWNERS = ("ReplicaSet", "ReplicaSet", "StatefulSet", "StatefulSet", "DaemonSet", "Job", "Broker", "")
SELECTORS = ({"app": "a"}, {"app": "a"}, {"app": "b"}, {"role": "master"}, {})


def create_pods(server: ControlPlane, namespace: str, app: str, random: Random) -> None:
    """Create an owner and its pods. Jobs and Brokers exist only in the references."""
    kind = random.choice(OWNERS)
    count = random.randint(1, 3)
    version = {"Job": "batch/v1", "Broker": "example.com/v1"}.get(kind, "apps/v1")
    owner = {"apiVersion": version, "kind": kind, "name": app, "uid": app, "controller": True}
    if kind.endswith("Set"):
        address = server.create(workload(app, count + random.choice((0, 0, 1)), kind)[0], namespace)
        owner["uid"] = server.session.get(address, timeout=30).json()["metadata"]["uid"]
    for number in range(count):
        phase = random.choices(("Running", "Pending", "Succeeded"), (8, 1, 1))[0]
        on = f"n{number + 1}" if kind == "DaemonSet" else random.choice(("n1", "n1", "n2"))
        made = pod(f"{app}-{number}", on, ready=phase == "Running" and random.random() < 0.75)
        labels = {"app": app, "role": random.choice(("master", "replica"))}
        made = changed(made, labels=labels, ownerReferences=[owner] if kind else [])
        address = server.create(changed(made, "status", phase=phase), namespace)
        if random.random() < 0.1:
            server.session.delete(address, timeout=30)


def create_state(server: ControlPlane, namespace: str, random: Random) -> None:
    """Create two workloads, and one or two budgets."""
    server.create({"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": namespace}})
    for app in "ab":
        create_pods(server, namespace, app, random)
    for number in range(random.choice((1, 1, 2))):
        spec = {
            random.choice(("minAvailable", "maxUnavailable")): random.choice((0, 1, 1, 2, "50%", "100%")),
            "selector": {"matchLabels": random.choice(SELECTORS)},
            "unhealthyPodEvictionPolicy": random.choice(("IfHealthyBudget", "AlwaysAllow")),
        }
        server.create(budget(f"budget-{number}", **spec), namespace)


def count_the_pods(server: ControlPlane) -> None:
    """Start the disruption controller, and wait until every budget has its status."""
    flags = "--controllers=disruption", "--secure-port=0", "--leader-elect=false", "--kube-api-qps=500"
    server.run("kube-controller-manager", f"--kubeconfig={server.kubeconfig}", *flags)
    for _ in range(600):
        budgets = server.session.get(f"{server.server}/apis/policy/v1/poddisruptionbudgets", timeout=30).json()["items"]
        if all(each["status"].get("conditions") for each in budgets):
            return
        time.sleep(0.5)
    pytest.fail("the disruption controller writes no status")


@pytest.fixture(scope="module")
def server(tmp_path_factory: pytest.TempPathFactory) -> Iterator[ControlPlane]:
    """Return an API server of its own with the states, because a drain looks at all namespaces."""
    if missing_programs() or not shutil.which("kube-controller-manager"):
        pytest.skip("needs etcd, kube-apiserver, kube-controller-manager and kubectl on the PATH")
    started = ControlPlane(tmp_path_factory.mktemp("evictions") / "data")
    try:
        started.start_api_server()
        for name in ("n1", "n2", "n3"):
            started.create(changed(node(name), "status", allocatable={"pods": "5000"}))
        for number in seeds(STATES):
            create_state(started, f"state-{number}", Random(f"{SEED}/{number}"))
        count_the_pods(started)
        yield started
    finally:
        started.session.close()
        started.stop()


@pytest.fixture(scope="module")
def drain(server: ControlPlane) -> Object:
    """Return what `--live` says about n1. The dump is saved beside the server's files."""
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("KUBECONFIG", str(server.kubeconfig))
        patch.setenv("KUBECACHEDIR", str(server.folder / "cache"))
        return drill_with(server.folder, "--live", "--drain=n1", f"--save-dump={server.folder}/saved.json").data[
            "drain"
        ]


def evictions(drain: Object) -> dict[tuple[str, str], int]:
    """Return the expected answer for each pod that kubectl evicts."""
    return {(each["namespace"], each["name"]): each["eviction"] for each in drain["pods"] if each["eviction"]}


def test_each_eviction_gets_the_recorded_answer(server: ControlPlane, drain: Object) -> None:
    """The states have evictions that pass, that a budget refuses, and that several budgets make impossible."""
    answers = {}
    for namespace, name in evictions(drain):
        eviction = {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": name}}
        address = f"{server.server}/api/v1/namespaces/{namespace}/pods/{name}/eviction?dryRun=All"
        answers[namespace, name] = server.session.post(address, json=eviction, timeout=30).status_code

    assert evictions(drain) == answers
    assert set(answers.values()) == {201, 429, 500}


def test_kubectl_treats_each_pod_as_recorded(server: ControlPlane, drain: Object) -> None:
    """With --force, it warns of the pods that it would refuse, and of those that it skips."""
    said = server.kubectl("drain", "n1", "--dry-run=client", "--force", "--ignore-daemonsets").stderr
    there = json.loads(server.kubectl("get", "pods", "-A", "--field-selector=spec.nodeName=n1", "-ojson").stdout)

    real = {"{namespace}/{name}".format(**each["metadata"]): "evicts" for each in there["items"]}
    for part in said.split(";"):
        real |= dict.fromkeys(re.findall(r"state-\d+/\w-\d", part), "skips" if "DaemonSet" in part else "refuses")
    assert {f"{each['namespace']}/{each['name']}": each["kubectl"] for each in drain["pods"]} == real
    assert set(real.values()) == {"evicts", "skips", "refuses"}


def test_a_saved_dump_gives_the_same_answer(server: ControlPlane, drain: Object, tmp_path: Path) -> None:
    """It also knows which kinds were listed and found empty."""
    items = json.loads((server.folder / "saved.json").read_text())["items"]

    again = drill(tmp_path, items, "--drain=n1").data["drain"]

    assert evictions(again) == evictions(drain)
    assert [again[key] for key in ("text", "assumptions")] == [drain[key] for key in ("text", "assumptions")]
