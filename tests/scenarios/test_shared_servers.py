"""Control-plane nodes that take pods, and the limits that hold for a whole input."""

from pathlib import Path
from typing import Any

import pytest
from support.harness.commands import Ran
from support.kubernetes import dumps
from support.kubernetes.builder import Object, node, workload
from support.kubernetes.full_nodes import asking, cell_of, checked, nodes

from clusterproof.checker.cli import main

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("in_empty_folder")]

ROLE = {"node-role.kubernetes.io/control-plane": "true"}
K3S = {**ROLE, "node.kubernetes.io/instance-type": "k3s"}
WEB = asking("web")


def servers(count: int, labels: dict[str, str] = K3S, **spec: Any) -> list[Object]:
    """Return control-plane nodes of two cores."""
    return [node(f"server-{n}", labels, {"cpu": 2}, **spec) for n in range(1, count + 1)]


def input_limits(found: Ran) -> list[str]:
    """Return the codes of the limits of the whole input."""
    return [each["code"] for each in found.data.get("input_limits", ())]


@pytest.mark.parametrize("taints", [[], [{"key": "busy", "effect": "PreferNoSchedule"}]])
def test_one_of_three_servers_is_lost(taints: list[Object]) -> None:
    """Three workloads that fill three servers are refuted by a trace that replays, and two are proved."""
    apps, cluster = [WEB, asking("mail"), asking("cart")], servers(3, taints=taints)

    assert cell_of(checked(apps, cluster, "--out=traces")) == ("REFUTED", [])
    assert main(["replay", str(min(Path("traces").glob("*.json")))]) == 0
    assert cell_of(checked(apps[:2], cluster)) == ("PROVED", [])


def test_a_needed_server_is_the_exception() -> None:
    """The answer is about the agent, and only --strict fails because of the server."""
    cluster = [*servers(1), *nodes(1)]
    found, full = checked([WEB], cluster), checked([asking("web", replicas=2)], cluster)

    assert (found.code, cell_of(found)) == (0, ("PROVED, but", ["control-plane-node"]))
    assert found.data["room"]["can_lose_a_worker"] == "yes, but"
    assert "server-1" in found.screen.partition("Caveats")[2]
    assert checked([WEB], cluster, "--strict").code == 3
    assert (full.code, input_limits(full)) == (1, ["control-plane-node"])


@pytest.mark.parametrize(("count", "expected"), [(1, ("PROVED, but", ["control-plane-node"])), (3, ("PROVED", []))])
def test_a_node_with_only_etcd_may_be_needed(count: int, expected: tuple[str, list[str]]) -> None:
    """A member of etcd without an API server counts as a worker, but its loss is proved only if a quorum is left."""
    members = [node(f"etcd-{n}", {"node-role.kubernetes.io/etcd": "true"}, {"cpu": 2}) for n in range(count)]
    cluster = [*members, *servers(1, taints=[{"key": "server", "effect": "NoSchedule"}]), *nodes(1)]

    assert cell_of(checked([WEB], cluster)) == expected


def test_the_quorum_counts_ready_members() -> None:
    """The control plane needs a server if another one is down, or if that server alone runs etcd."""
    first, *others = [*servers(3, ROLE), *nodes(1)]
    down = dumps.changed(first, "status", conditions=[dumps.condition("Ready", False)])
    [member] = servers(1, {**K3S, "node-role.kubernetes.io/etcd": "true"})

    found = [checked([WEB], [each, *others]).data.get("input_limits", ()) for each in (first, down, member)]

    assert [[each["about"] for each in limits] for limits in found] == [[], ["server-2 or server-3"], ["server-1"]]


def test_a_second_lost_server_gets_no_proof() -> None:
    """Two faults may end the quorum, which the model of a lost server keeps."""
    assert cell_of(checked([WEB], servers(3), "--fault=crash-node=1"))[0] == "UNDETERMINED"


def test_static_pods_are_assumed_only_if_unknown() -> None:
    """A pod of two cores fits on a server of two cores if the dump shows that it has no static pods."""
    dns = dumps.changed(dumps.pod("dns-a", "server-1"), namespace="kube-system")

    assert [checked([WEB], [*servers(3, ROLE), *pods]).code for pods in ([], [dns])] == [1, 0]


@pytest.mark.parametrize("cluster", [servers(1), nodes(1)])
def test_the_only_node_needs_no_search(cluster: list[Object]) -> None:
    """No cell is proved, and a pod that never starts is still refuted."""
    found = checked([WEB, workload("agent", kind="DaemonSet")], cluster)

    assert (found.code, found.data["room"]["can_lose_a_worker"], input_limits(found)) == (1, "no", ["only-node"])
    assert {(each["shown"], each["verdict"]) for each in found.data["cells"]} == {("may wait", None)}
    assert checked([WEB], cluster, "--accept=only-node").code == 0
    assert checked([WEB], cluster, "--accept=only-node", "--strict").code == 3
    assert checked([asking("web", 3)], cluster, "--accept=only-node").code == 1


@pytest.mark.parametrize(("replicas", "words", "code"), [(1, [], 0), (2, [], 1), (1, ["--bound=states=2"], 3)])
def test_an_unmodelled_version_qualifies_no_row(replicas: int, words: list[str], code: int) -> None:
    """It stands once among the caveats, whatever the verdict."""
    cluster = [dumps.changed(each, "status", nodeInfo={"kubeletVersion": "v1.99.0"}) for each in nodes(2)]

    found = checked([asking("web", replicas=replicas)], cluster, "--html=out.html", *words)

    page = Path("out.html").read_text()
    assert (found.code, input_limits(found)) == (code, ["unmodelled-version"])
    assert [each.count("Kubernetes 1.99") for each in found.screen.split("Caveats:")] == [0, 1]
    assert "Kubernetes 1.99" in page
    assert "PROVED, but" not in found.screen + page


def test_full_servers_need_a_worker_of_their_size() -> None:
    """A trial confirms the new node, which is not suggested for pods that select the control plane."""
    [free] = checked([asking("web", replicas=3)], servers(3), "--try-fixes=on").data["shortages"]
    [tied] = checked([asking("web", replicas=3, pod={"nodeSelector": ROLE})], servers(3)).data["shortages"]

    assert (free["enough"], tied["like"]) == ([{"like": "server-1", "number": 1}], "")
