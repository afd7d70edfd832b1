"""The count of capacity skips empty nodes and remembers sums, but answers as if it asked about every node."""

import random
from collections import Counter
from pathlib import Path

import pytest
from support.kubernetes.builder import apart, as_text, node, ports, requests, spread, workload
from support.kubernetes.tight_clusters import beside, pods_of

from clusterproof.checker.k8s.cluster.packing.packing import Packing, emptiest, size_of
from clusterproof.checker.k8s.recovery.planning import events_subject
from clusterproof.checker.request.request import Request
from clusterproof.checker.request.subject import Preparation
from clusterproof.models.kubernetes.api.topology import HOSTNAME, ZONE
from clusterproof.models.kubernetes.decisions.scheduling.inter_pod_affinity import inter_pod_affinity
from clusterproof.models.kubernetes.decisions.scheduling.node_ports import node_ports
from clusterproof.models.kubernetes.decisions.scheduling.node_resources_fit import node_resources_fit
from clusterproof.models.kubernetes.decisions.scheduling.pod_topology_spread import pod_topology_spread

NODES = [f"n{number}" for number in range(6)]
FILTERS = (node_ports, pod_topology_spread, inter_pod_affinity)


def drawn_dump(draw):
    """Yield unequal nodes, a DaemonSet on one of them, and Deployments with each rule about other pods."""
    for number, name in enumerate(NODES):
        yield node(name, {ZONE: f"z{number % 3}"}, {"cpu": draw.choice("124"), "memory": "4Gi"})
    yield workload("agent", ports(80, hostPort=80), kind="DaemonSet", pod={"nodeSelector": {HOSTNAME: "n0"}})
    key = draw.choice((HOSTNAME, ZONE))
    rules = {
        "a": apart(draw.choice(("a", "b", "agent")), key),
        "b": spread("b", key, nodeTaintsPolicy=draw.choice(("Honor", "Ignore"))),
        "c": beside(draw.choice("abc"), key),
        "d": {},
    }
    for name, rule in rules.items():
        container = requests(cpu=draw.choice(("100m", "500m", "1500m"))) | ({} if rule else ports(80, hostPort=80))
        yield (own := workload(name, container, replicas=3, pod=rule))
        yield from pods_of(own, *draw.sample(NODES, draw.randint(2, 3)))


def assert_sums(packing, pods):
    """Compare what a packing and its load remember with the pods on each node."""
    load = packing.load
    there = ((n, own) for n, all_pods in packing.on_node.items() for each, own in all_pods if not each.is_daemon_set)
    for n, free in load.without(there).items():
        if n not in packing.terminating:
            assert packing.free[n] == free
            assert emptiest(packing, pods, n) == -sum(free[name] / load.empty[n][name] for name in ("cpu", "memory"))
    assert pods.nodes == {n for n in pods.allowed if not node_resources_fit(pods.pod, load.bare_nodes[n], ())}
    assert size_of(load, pods) == max(pods.requests["cpu"] / load.empty[n]["cpu"] for n in pods.nodes)


@pytest.mark.slow
@pytest.mark.usefixtures("in_empty_folder")
@pytest.mark.parametrize("seed", range(10))
def test_each_binding_sees_the_whole_cluster(monkeypatch, seed):
    """At each binding of a count, the allowed nodes and the sums are those of a complete snapshot."""
    allowed, refusals = Packing.allowed, Counter()

    def compared(packing, pods, nodes):
        infos = {n: packing.info(n, pods.related) for n in NODES}
        expected = [n for n in NODES if not any(each(pods.pod, infos[n], [*infos.values()]) for each in FILTERS)]
        assert [*allowed(packing, pods, NODES)] == expected
        assert_sums(packing, pods)
        refusals[pods.name] += len(NODES) - len(expected)
        return allowed(packing, pods, nodes)

    monkeypatch.setattr(Packing, "allowed", compared)
    Path("dump.yaml").write_text(as_text(*drawn_dump(random.Random(seed))))

    request = Request(manifests=("dump.yaml",), nodes="dump.yaml", events=("worker-lost", "upgrade"))
    events_subject("dump", request, Preparation())

    assert len(+refusals) > 1
