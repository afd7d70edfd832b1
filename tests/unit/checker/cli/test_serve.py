"""`clusterproof serve`: an API server for every step of a trace, tested with plain HTTP and with the real kubectl."""

import json
import os
import shutil
import signal
import subprocess
import sys
from collections.abc import Callable, Iterator
from functools import cache
from http.client import HTTPConnection
from pathlib import Path
from threading import Thread
from typing import Any
from urllib.parse import urlsplit

import pytest
from attrs import frozen
from support.kubernetes.clusters import WORKER, changed, deployment, disruption_budget, running_cluster, service
from support.kubernetes.runs import Run

from clusterproof import Timer
from clusterproof.checker.cli.clusters.serve import TraceServer, kubeconfig, written
from clusterproof.models.kubernetes.components import faults, kubectl, node_lifecycle
from clusterproof.models.kubernetes.kubectl.api_objects.instant import Instant
from clusterproof.models.kubernetes.kubectl.api_server.server import ApiServer
from clusterproof.models.kubernetes.kubectl.api_server.store import RunStore
from clusterproof.models.kubernetes.kubectl.client.get import get
from clusterproof.models.kubernetes.kubectl.client.request import request
from clusterproof.models.kubernetes.state.names import PodId, StaticPodId

START, CRASHED, MARKED, DELETED, NO_STORE, STOPPED = range(6)
"""The steps of the trace."""
PODS = "/api/v1/namespaces/default/pods"
TABLE = {"Accept": "application/json;as=Table;v=v1;g=meta.k8s.io,application/json"}
KUBECTL = shutil.which("kubectl", path=f"{Path(sys.executable).parent}{os.pathsep}{os.environ['PATH']}")


@cache
def moments() -> tuple[Instant, ...]:
    """Return a trace: a worker crashes and is marked, its pod is deleted, and etcd and the control plane stop."""
    c = running_cluster(deployment(2), service(), disruption_budget(), actions={"delete-pod": 1})
    run = Run(c)
    found = [run.now]
    run.take(faults.crash_node, WORKER)
    found.append(run.now)
    run.wait(50).cluster = changed(run.cluster, "nodes", WORKER, grace=Timer(0))
    run.take(node_lifecycle.mark_unreachable, WORKER)
    found.append(run.now)
    run.take(kubectl.delete_pod, PodId("web-a"))
    found.append(run.now)
    etcd = StaticPodId("etcd-kind-control-plane")
    run.become(changed(run.cluster, "static_pods", etcd, running=False), faults.kill_process, etcd)
    found.append(run.now)
    run.take(faults.stop_control_plane)
    return (*found, run.now)


@frozen
class Client:
    """Sends requests to a server, as kubectl does."""

    server: TraceServer

    def ask(self, step: int, path: str, method: str = "GET", **headers: str) -> tuple[int, Any]:
        """Return the status and the body of the answer at a step."""
        address = urlsplit(self.server.cluster_address(step))
        connection = HTTPConnection(address.netloc, timeout=10)
        try:
            connection.request(method, address.path + path, headers=headers)
            response = connection.getresponse()
            return response.status, json.loads(response.read())
        finally:
            connection.close()

    def names(self, step: int, path: str) -> list[str]:
        """Return the names of the objects in a list."""
        return [one["metadata"]["name"] for one in self.ask(step, path)[1]["items"]]

    def watch(self, step: int, path: str, count: int) -> list[tuple[str, Any]]:
        """Return the first events of a watch."""
        address = urlsplit(self.server.cluster_address(step))
        connection = HTTPConnection(address.netloc, timeout=10)
        try:
            connection.request("GET", address.path + path)
            response = connection.getresponse()
            events = [json.loads(response.readline()) for _ in range(count)]
            return [(event["type"], event["object"]) for event in events]
        finally:
            connection.close()


@pytest.fixture(scope="module")
def client() -> Iterator[Client]:
    """Serve the trace on a free port of this machine."""
    story = RunStore(last=len(moments()) - 1, instant_after=moments().__getitem__)
    with TraceServer(ApiServer(story), 0) as server:
        thread = Thread(target=server.serve_forever, kwargs={"poll_interval": 0.01})
        thread.start()
        try:
            yield Client(server)
        finally:
            server.shutdown()
            thread.join()


# ---------------------------------------------------------------- reading


def test_clients_discover_what_there_is(client: Client) -> None:
    """The server lists its groups, versions and kinds, and answers everything else with status 404."""
    groups = client.ask(START, "/apis")[1]["groups"]
    assert {"apps", "batch", "coordination.k8s.io", "events.k8s.io"} <= {group["name"] for group in groups}
    found = {one["name"]: one for one in client.ask(START, "/api/v1?timeout=32s")[1]["resources"]}
    assert (found["pods"]["kind"], found["pods"]["shortNames"], found["nodes"]["namespaced"]) == ("Pod", ["po"], False)
    assert client.ask(START, "/apis/apps/v1")[1]["groupVersion"] == "apps/v1"
    assert client.ask(START, "/version")[1]["gitVersion"].startswith("v1.")

    for path in ("/openapi/v3", "/api/v1/secrets", "/api/v1/pods/web-a", f"{PODS}/web-a/log"):
        status, answer = client.ask(START, path)
        assert (status, answer["kind"], answer["reason"]) == (404, "Status", "NotFound")


@pytest.mark.slow
def test_objects_change_from_step_to_step(client: Client) -> None:
    """Each step has its own state, and its own resourceVersion."""
    assert client.names(CRASHED, PODS) == ["web-a", "web-b"]
    assert client.names(START, "/api/v1/namespaces") == ["default", "kube-node-lease", "kube-public", "kube-system"]
    nodes = [client.ask(step, f"/api/v1/nodes/{WORKER}")[1] for step in (START, CRASHED, MARKED)]
    assert [node["status"]["conditions"][0]["status"] for node in nodes] == ["True", "True", "Unknown"]
    assert [node["metadata"]["resourceVersion"] for node in nodes] == ["1", "2", "3"]

    status, answer = client.ask(START, f"{PODS}/nope")
    assert (status, answer["message"], answer["details"]["kind"]) == (404, 'pods "nope" not found', "pods")


@pytest.mark.slow
@pytest.mark.parametrize(
    ("query", "names"),
    [
        ("labelSelector=app%3Dweb", ["web-a", "web-b"]),
        ("labelSelector=app+in+(web,db),!tier", ["web-a", "web-b"]),
        ("labelSelector=app!%3Dweb", []),
        ("labelSelector=app+notin+(web)", []),
        ("labelSelector=tier", []),
        ("fieldSelector=metadata.name%3Dweb-b", ["web-b"]),
        (f"fieldSelector=spec.nodeName%3D{WORKER},status.phase!%3DFailed", ["web-a", "web-b"]),
        ("fieldSelector=spec.hostNetwork%3Dtrue", []),
    ],
)
def test_objects_are_selected(client: Client, query: str, names: list[str]) -> None:
    """Label and field selectors work as in the real API server."""
    assert client.names(START, f"{PODS}?{query}") == names


@pytest.mark.slow
@pytest.mark.parametrize(
    ("query", "message"),
    [
        ("labelSelector=a%3Db%3Dc", "unable to parse requirement: a=b=c"),
        ("fieldSelector=spec.nope%3D1", "field label not supported: spec.nope"),
        ("fieldSelector=nope", "invalid selector: 'nope'; can't understand 'nope'"),
        ("watch=1&resourceVersion=x", "invalid resource version: 'x'"),
    ],
)
def test_wrong_selectors_are_refused(client: Client, query: str, message: str) -> None:
    """An invalid selector or version is answered with status 400 and a message."""
    status, answer = client.ask(START, f"{PODS}?{query}")
    assert (status, answer["reason"], answer["message"]) == (400, "BadRequest", message)


@pytest.mark.slow
def test_events_name_their_object(client: Client) -> None:
    """`kubectl describe` finds the events of an object by its uid."""
    uid = client.ask(MARKED, f"/api/v1/nodes/{WORKER}")[1]["metadata"]["uid"]
    found = client.ask(MARKED, f"/api/v1/events?fieldSelector=involvedObject.uid%3D{uid}")[1]["items"]
    assert [event["reason"] for event in found] == ["NodeNotReady"]


@pytest.mark.slow
def test_tables_are_those_of_the_own_kubectl(client: Client) -> None:
    """A client that requests a table gets the same cells that `clusterproof kubectl` prints."""
    table = client.ask(DELETED, PODS, **TABLE)[1]
    own = get(moments()[DELETED], request(["pods"], output="wide")).out.splitlines()

    assert table["kind"] == "Table"
    assert " ".join(column["name"].upper() for column in table["columnDefinitions"]) == " ".join(own[0].split())
    assert [" ".join(row["cells"]) for row in table["rows"]] == [" ".join(line.split()) for line in own[1:]]


@pytest.mark.slow
def test_nothing_can_be_changed(client: Client) -> None:
    """Requests that would change something are answered with status 405, and change nothing."""
    for method in ("POST", "PUT", "PATCH", "DELETE"):
        status, answer = client.ask(START, f"{PODS}/web-a", method)
        assert (status, answer["reason"]) == (405, "MethodNotAllowed")
    assert client.names(START, PODS) == ["web-a", "web-b"]


@pytest.mark.slow
def test_an_error_does_not_end_the_connection(client: Client) -> None:
    """After an error, the connection stays open for the next request, even if the failed one had a body."""
    address = urlsplit(client.server.cluster_address(START))
    connection = HTTPConnection(address.netloc, timeout=10)
    for method, path, status in (("PATCH", f"{PODS}/web-a", 405), ("GET", f"{PODS}/nope", 404), ("GET", PODS, 200)):
        connection.request(method, address.path + path, "{}" if method == "PATCH" else None)
        response = connection.getresponse()
        assert (response.status, response.will_close, bool(response.read())) == (status, False, True)
    connection.close()


# ---------------------------------------------------------------- watching


@pytest.fixture
def quick(monkeypatch: pytest.MonkeyPatch) -> None:
    """Play the trace without pauses."""
    monkeypatch.setattr("clusterproof.models.kubernetes.kubectl.api_server.server.STEP_SECONDS", 0.001)


@pytest.mark.slow
@pytest.mark.usefixtures("quick")
def test_a_watch_plays_the_story(client: Client) -> None:
    """A watch sends the objects of the step, unless the client has them already, and then all later changes."""
    found = client.watch(START, f"{PODS}?watch=1", 3)
    assert [(kind, one["metadata"]["name"]) for kind, one in found] == [
        ("ADDED", "web-a"),
        ("ADDED", "web-b"),
        ("MODIFIED", "web-a"),
    ]
    (only,) = client.watch(START, f"{PODS}?watch=1&resourceVersion=1&fieldSelector=metadata.name%3Dweb-a", 1)
    assert only[0] == "MODIFIED"
    assert only[1]["metadata"]["deletionTimestamp"]


@pytest.mark.slow
@pytest.mark.usefixtures("quick")
def test_clients_that_keep_a_list_stay_at_the_step(client: Client) -> None:
    """A client that requests bookmarks, such as k9s, gets the objects of the step and no later changes."""
    options = "watch=1&allowWatchBookmarks=true&sendInitialEvents=true&resourceVersionMatch=NotOlderThan"
    found = client.watch(CRASHED, f"{PODS}?{options}", 4)

    assert [kind for kind, _ in found] == ["ADDED", "ADDED", "BOOKMARK", "BOOKMARK"]
    assert found[2][1]["metadata"]["annotations"] == {"k8s.io/initial-events-end": "true"}
    assert found[3][1]["metadata"]["resourceVersion"] == str(CRASHED + 1)


@pytest.mark.slow
def test_a_watch_ends_in_time(client: Client) -> None:
    """A watch ends after timeoutSeconds, with a complete answer."""
    address = urlsplit(client.server.cluster_address(MARKED))
    connection = HTTPConnection(address.netloc, timeout=10)
    connection.request("GET", f"{address.path}{PODS}?watch=1&timeoutSeconds=1&allowWatchBookmarks=1")
    lines = connection.getresponse().read().splitlines()
    connection.close()
    assert [json.loads(line)["type"] for line in lines][:2] == ["ADDED", "ADDED"]


# ---------------------------------------------------------------- who is answered


@pytest.mark.slow
def test_outages_are_as_in_life(client: Client) -> None:
    """Without etcd the server answers with errors, and without a control plane it refuses connections."""
    status, answer = client.ask(NO_STORE, PODS)
    assert (status, answer["message"][:34]) == (500, "rpc error: code = Unavailable desc")
    with pytest.raises(ConnectionRefusedError):
        client.ask(STOPPED, PODS)


@pytest.mark.slow
def test_only_clients_with_the_kubeconfig_are_answered(client: Client) -> None:
    """A request with a wrong token or another host name is answered with status 401."""
    path = urlsplit(client.server.cluster_address(START)).path
    port = client.server.server_port
    for host, token in (("attacker.example", path), (f"127.0.0.1:{port}", "/guessed/0")):
        connection = HTTPConnection("127.0.0.1", port, timeout=10)
        connection.request("GET", f"{token}{PODS}", headers={"Host": host})
        response = connection.getresponse()
        assert (response.status, json.loads(response.read())["reason"]) == (401, "Unauthorized")
        connection.close()


# ---------------------------------------------------------------- the command


@pytest.fixture
def trace(here: Path, command: Callable[..., Any]) -> str:
    """Write the trace of a lost worker, and return its name."""
    (here / "web.yaml").write_text(deployment())
    options = ("--fault", "crash-node=1", "--fault", "stop-control-plane=0", "--fault", "crash-container=0")
    command("check", "-f", "web.yaml", "--workers", "1", "--property", "replicas-converge", *options, "--out", "out")
    return "out/replicas-converge-Deployment-web.json"


def test_the_command_serves_until_ctrl_c(here: Path, trace: str) -> None:
    """The command writes a kubeconfig file with a context for each step, and Ctrl-C removes it without a message."""
    words = [sys.executable, "-m", "clusterproof", "serve", f"{trace}@3", "--kubeconfig", "kubeconfig"]
    with subprocess.Popen(words, cwd=here, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True) as running:
        assert running.stdout is not None
        lines = [running.stdout.readline() for _ in range(4)]
        text, mode = (here / "kubeconfig").read_text(), (here / "kubeconfig").stat().st_mode
        running.send_signal(signal.SIGINT)
        out, err = running.communicate(timeout=30)

    assert lines[1:3] == [
        f"  export KUBECONFIG={here / 'kubeconfig'}\n",
        "  kubectl --context step-3 get pods -o wide\n",
    ]
    assert ("name: step-4" in text, mode & 0o777) == (True, 0o600)
    assert (running.returncode, out, err, (here / "kubeconfig").exists()) == (0, "", "", False)


@pytest.mark.slow
def test_wrong_arguments(here: Path, trace: str, command: Callable[..., Any]) -> None:
    """A wrong trace, step or port is refused with one line, and so is an existing kubeconfig file."""
    (here / "mine").write_text("precious")
    for words, says in (
        (["nope.json"], "nope.json: does not exist; write a file that clusterproof check --out DIR has written"),
        (["web.yaml"], "web.yaml: is not a trace"),
        ([f"{trace}@99"], "there is no step '99'"),
        ([trace, "--kubeconfig", "mine"], "--kubeconfig mine: the file exists already; write the name of a new one"),
        ([trace, "--kubeconfig", str(Path.home() / ".kube" / "config")], "this file belongs to kubectl"),
        ([trace, "--port", "web"], "write a number up to 65535"),
    ):
        done = command("serve", *words)
        assert (done.code, done.err.count("\n"), says in done.err) == (2, 1, True), done.err
    assert (here / "mine").read_text() == "precious"


@pytest.mark.slow
@pytest.mark.skipif(KUBECTL is None, reason="needs kubectl on the PATH")
def test_the_real_kubectl(client: Client, tmp_path: Path) -> None:
    """The real kubectl can read every step, and prints the same tables and errors as `clusterproof kubectl`."""
    addresses = [client.server.cluster_address(step) for step in range(len(moments()))]
    with written(kubeconfig(addresses, [""] * len(addresses), START), str(tmp_path / "kubeconfig")) as file:

        def real(step: int, *words: str) -> tuple[str, str]:
            options = ("--kubeconfig", str(file), "--cache-dir", str(tmp_path), "--context", f"step-{step}")
            done = subprocess.run([str(KUBECTL), *options, *words], capture_output=True, text=True, check=False)
            return done.stdout, done.stderr

        for words in ("all", "pods,nodes,endpointslices", "events", "leases,ns", "pod web-a nope"):
            for output in ("", "wide", "name"):
                own = get(moments()[DELETED], request(words.split(), output=output))
                assert real(DELETED, "get", *words.split(), "-o", output) == (own.out, own.err)
        assert "NodeNotReady" in real(MARKED, "describe", "node", WORKER)[0]
        assert real(MARKED, "describe", "all,pdb,endpointslices,namespaces")[1] == ""
        assert real(START, "rollout", "status", "deploy/web")[0] == 'deployment "web" successfully rolled out\n'
        assert "condition met" in real(START, "wait", "--for=condition=Ready", "pod/web-a")[0]
        assert (
            real(START, "get", "pods", "-o", "custom-columns=N:.metadata.name", "--no-headers")[0] == "web-a\nweb-b\n"
        )
        assert "was refused" in real(STOPPED, "get", "pods")[1]
