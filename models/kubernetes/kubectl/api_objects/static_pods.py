"""The control plane's static pods, in the form of their mirror pods in kube-system.

Source: pkg/kubelet/pod/mirror_client.go, kubeadm's manifests
"""

from collections.abc import Callable, Iterator
from typing import Any

from clusterproof.models.kubernetes.api import Container, PodSpec
from clusterproof.models.kubernetes.components import node_objects
from clusterproof.models.kubernetes.kubectl.api_objects.addresses import node_ip
from clusterproof.models.kubernetes.kubectl.api_objects.container_statuses import container_statuses
from clusterproof.models.kubernetes.kubectl.api_objects.instant import Instant
from clusterproof.models.kubernetes.kubectl.api_objects.metadata import metadata, typed
from clusterproof.models.kubernetes.kubectl.api_objects.pod_specs import pod_spec
from clusterproof.models.kubernetes.state import Cluster, PodPhase, StaticPod
from clusterproof.models.kubernetes.state.names import NodeId, StaticPodId

NAMESPACE = "kube-system"


def static_pods(instant: Instant) -> Iterator[dict[str, Any]]:
    """Every static pod. A stopped process is shown as a failed container.

    For a machine that is down, the API server has the last report. Without a Node there is no mirror pod. Source:
    pkg/kubelet/kubelet.go (tryReconcileMirrorPods)
    """
    c = instant.cluster
    for s, process in c.static_pods.items():
        if node_objects.exists(c, c.scope.static_pods[s].node):
            yield _mirror_pod(instant, s, process)


def _mirror_pod(instant: Instant, s: StaticPodId, process: StaticPod) -> dict[str, Any]:
    fixed = instant.cluster.scope.static_pods[s]
    spec = PodSpec(containers=(Container(name=fixed.component),), node_name=fixed.node, host_network=True)
    pod = system_pod(
        instant,
        s,
        spec,
        lambda c: c.static_pods[s].running,
        process.restarts,
        labels={"component": fixed.component, "tier": "control-plane"},
        annotations={"kubernetes.io/config.source": "file"},
    )
    address = pod["status"]["hostIP"]
    pod["status"] |= {"podIP": address, "podIPs": [{"ip": address}]}
    return pod


def system_pod(
    instant: Instant, name: str, spec: PodSpec, runs: Callable[[Cluster], bool], restarts: int, **more: Any
) -> dict[str, Any]:
    """A pod of kube-system on the node in its spec. runs: whether its container runs; more: its metadata."""
    c, node = instant.cluster, NodeId(spec.node_name or "")
    failed = c.machines[node].up and not runs(c)
    ended = instant.last(lambda step: runs(step.before) and not runs(step.after))
    begun = instant.last_or_start(lambda step: runs(step.after) and not runs(step.before))
    waits_for = "Error" if failed else ""
    containers = container_statuses(spec, PodPhase.RUNNING, not failed, restarts, waits_for, ended, begun)
    return typed(
        "Pod",
        metadata=metadata(instant, "Pod", name, NAMESPACE, lambda _: True, **more),
        spec=pod_spec(spec),
        status={"phase": PodPhase.RUNNING.value, "hostIP": node_ip(c, node), **containers},
    )
