"""What must continue without the control plane, and what must stop."""

from clusterproof import require
from clusterproof.models.kubernetes.components import (
    apiserver,
    container_runtime,
    deployment_controller,
    disruption_controller,
    endpointslice_controller,
    kube_proxy,
    kubectl,
    kubelet,
    node_lifecycle,
    replicaset_controller,
)
from clusterproof.models.kubernetes.components.kubectl_apply import send
from clusterproof.models.kubernetes.state import Cluster, ContainerState
from clusterproof.models.kubernetes.state.names import NodeId, PodId, ServiceId
from planted import systems
from planted.defect import Defect


def kill_without_apiserver(c: Cluster, n: NodeId, p: PodId) -> None:
    """A kubelet that cannot reach the API server stops its containers."""
    container = require(c.containers.get(p))
    require(container.node == n and container.state is ContainerState.RUNNING and not apiserver.is_serving(c))
    container_runtime.exit_container(c, p)


def flush_without_apiserver(c: Cluster, n: NodeId, s: ServiceId) -> None:
    """A node treats a missing answer as an empty list of endpoints, and removes its rules."""
    rules = c.proxies[n].rules[s]
    require(not apiserver.is_serving(c) and len(list(rules)) > 0)
    for p in list(rules):
        rules.discard(p)


def always(_c: Cluster) -> bool:
    """The component always runs."""
    return True


def proxy_process_runs(c: Cluster, n: NodeId) -> bool:
    """The proxy programs the stored endpoints even if it cannot reach the API server."""
    return c.machines[n].proxy and c.machines[n].up


def apply_without_an_answer(c: Cluster) -> None:
    """kubectl writes the next document even if no API server answers."""
    require(c.kubectl.applied < c.kubectl.to_apply)
    document = c.scope.documents[c.kubectl.applied]
    c.kubectl.applied = c.kubectl.applied + 1
    send(c, document)


DEFECTS = (
    Defect(
        name="a kubelet stops its containers when the apiserver is away",
        system=systems.outage,
        also={kubelet.kubelet: kill_without_apiserver},
        red=frozenset(
            {
                "containers_keep_running",
                "entry_point_reachable",
                "no_request_to_dead_endpoint",
                "service_answers_while_time_passes",
            }
        ),
    ),
    Defect(
        name="a kubelet never restarts a container that exited",
        system=systems.outage_with_crash,
        never=[kubelet.restart_container],
        red=frozenset({"deployments_converge", "exited_containers_come_back", "service_answers_again"}),
    ),
    Defect(
        name="a proxy programs without an apiserver",
        system=systems.outage_with_crash,
        runs_when={kube_proxy.kube_proxy: proxy_process_runs},
        red=frozenset({"proxies_keep_their_rules"}),
    ),
    Defect(
        name="a node flushes its rules without an apiserver",
        system=systems.outage,
        also={kubelet.kubelet: flush_without_apiserver},
        red=frozenset({"entry_point_reachable", "service_answers_while_time_passes"}),
    ),
    Defect(
        name="a node flushes its rules without an apiserver, and without a clock",
        system=systems.untimed_outage,
        also={kubelet.kubelet: flush_without_apiserver},
        red=frozenset({"entry_point_reachable", "service_answers_in_every_state", "service_answers_while_time_passes"}),
    ),
    Defect(
        name="the ReplicaSet controller writes without an apiserver",
        system=systems.outage_with_scale,
        runs_when={replicaset_controller.controller: always},
        red=frozenset({"no_pod_is_written", "no_replica_set_is_written"}),
    ),
    Defect(
        name="the Deployment controller writes without an apiserver",
        system=systems.outage_with_scale,
        runs_when={deployment_controller.controller: always},
        red=frozenset({"no_deployment_is_written", "no_replica_set_is_written"}),
    ),
    Defect(
        name="the EndpointSlice controller writes without an apiserver",
        system=systems.outage_with_crash,
        runs_when={endpointslice_controller.controller: always},
        red=frozenset({"no_service_is_written"}),
    ),
    Defect(
        name="the disruption controller writes without an apiserver",
        system=systems.outage_with_crash,
        runs_when={disruption_controller.controller: always},
        red=frozenset({"no_budget_is_written"}),
    ),
    Defect(
        name="kubectl writes without an apiserver",
        system=systems.outage_with_apply,
        instead={kubectl.apply_document: apply_without_an_answer},
        never=[kubectl.skip_document],
        red=frozenset({"no_config_map_is_written"}),
    ),
    Defect(
        name="the node lifecycle controller writes without an apiserver",
        system=systems.outage_with_lost_node,
        runs_when={node_lifecycle.controller: always},
        red=frozenset({"no_node_is_written", "no_pod_is_written"}),
    ),
)
