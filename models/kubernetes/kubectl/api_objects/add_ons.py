"""The add-ons of a kind cluster with a metrics server: pods in kube-system that no check needs.

They are not in the state. Their nodes are fixed, and their restarts follow from what happened to the machines before.
Source: sigs.k8s.io/kind/pkg/cluster/internal/create/actions/installcni, kubeadm's add-ons,
https://github.com/kubernetes-sigs/metrics-server
"""

from collections.abc import Iterator
from typing import Any

from clusterproof.models.kubernetes.api import Container, PodSpec
from clusterproof.models.kubernetes.components import etcd, node_objects
from clusterproof.models.kubernetes.kubectl.api_objects.instant import Instant
from clusterproof.models.kubernetes.kubectl.api_objects.static_pods import NAMESPACE, system_pod
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import DaemonSetId, DeploymentId, NodeId
from clusterproof.models.kubernetes.state.scope import ClusterScope

COREDNS, KINDNET, KUBE_PROXY, METRICS_SERVER = "coredns", "kindnet", "kube-proxy", "metrics-server"


def add_on_pods(instant: Instant) -> Iterator[dict[str, Any]]:
    """The add-on pods that the manifests do not define, on existing nodes, as their kubelets last reported them."""
    if etcd.has_new_store(instant.cluster):
        return  # their Deployments and DaemonSets are lost, too
    for workload, pods in _placed(instant.cluster.scope).items():
        own, scope = f"{NAMESPACE}/{workload}", instant.cluster.scope
        if DeploymentId(own) not in scope.deployments and DaemonSetId(own) not in scope.daemon_sets:
            on_nodes = {name: n for name, n in pods.items() if node_objects.exists(instant.cluster, n)}
            yield from (_pod(instant, name, workload, n) for name, n in on_nodes.items())


def _placed(scope: ClusterScope) -> dict[str, dict[str, NodeId]]:
    """The pods of each add-on with their nodes. CoreDNS is on the first node: it starts before the workers."""
    nodes = tuple(scope.nodes)
    workers = [n for n in nodes if n not in scope.control_planes]
    first = next((n for n in scope.control_planes if n in nodes), nodes[0])
    return {
        COREDNS: {f"{COREDNS}-a": first, f"{COREDNS}-b": first},
        KINDNET: {f"{KINDNET}-{n}-a": n for n in nodes},
        KUBE_PROXY: {f"{KUBE_PROXY}-{n}-a": n for n in nodes},
        METRICS_SERVER: {f"{METRICS_SERVER}-a": workers[0] if workers else first},
    }


def _pod(instant: Instant, name: str, workload: str, node: NodeId) -> dict[str, Any]:
    def runs(c: Cluster) -> bool:
        machine = c.machines[node]
        return machine.up and (machine.proxy or workload != KUBE_PROXY)

    on_host = workload in (KINDNET, KUBE_PROXY)
    spec = PodSpec(containers=(Container(name=workload),), node_name=node, host_network=on_host)
    restarts = sum(runs(step.after) and not runs(step.before) for step in instant.past)
    return system_pod(instant, name, spec, runs, restarts, labels={"k8s-app": workload})
