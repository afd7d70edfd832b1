"""Loss of the control plane: containers keep running, proxies keep their rules, and nothing is written.

Source: https://kubernetes.io/docs/tasks/debug/debug-cluster/#cluster-failure-modes
"""

from collections.abc import Callable, Iterator

from clusterproof import Claims, StepInfo, Whenever, claim, leads_to, step
from clusterproof.equal_names import ignores_names
from clusterproof.models.kubernetes.components import apiserver, etcd, kubelet, node_objects
from clusterproof.models.kubernetes.components.container_runtime import runs
from clusterproof.models.kubernetes.components.failing_pods import is_killed_after_each_start
from clusterproof.models.kubernetes.decisions.scheduler import may_run_on
from clusterproof.models.kubernetes.property_names import SURVIVE
from clusterproof.models.kubernetes.setup.initial.pod_pools import pod_pools
from clusterproof.models.kubernetes.state import Cluster, ContainerState
from clusterproof.models.kubernetes.state.names import (
    AutoscalerId,
    BudgetId,
    ConfigMapId,
    ControllerRevisionId,
    DaemonSetId,
    DeploymentId,
    NodeId,
    PodId,
    QuotaId,
    ReplicaSetId,
    ServiceId,
    StatefulSetId,
)
from clusterproof.models.kubernetes.state.pods import ENDED
from clusterproof.models.kubernetes.state.scope import ClusterScope
from clusterproof.models.kubernetes.state.static_pods import APISERVER, ETCD
from clusterproof.notices import Notice, ShortForm

NO_WRITE = "no-write-while-control-plane-down"


def is_degraded(c: Cluster) -> bool:
    """Whether an API server or an etcd member is down. With only one of each, nothing answers then."""
    parts = (s for s, fixed in c.scope.static_pods.items() if fixed.component in (ETCD, APISERVER))
    return not all(c.static_pods[s].running for s in parts)


def has_completed(c: Cluster, p: PodId) -> bool:
    """Whether the container of a pod that runs to completion has finished its work."""
    container = c.containers.get(p) if p in c.scope.ending_pods else None
    return container is not None and container.state is ContainerState.COMPLETED


@step(name=SURVIVE)
@ignores_names
def containers_keep_running(before: Cluster, after: Cluster, by: StepInfo, p: PodId) -> Claims:
    """No container stops because the control plane is down, then or later, and none fails a probe or its requests.

    Faults, earlier deletions and probes that fail for another reason may stop a container meanwhile. A container that
    runs to completion may also have finished. Pods on a stopped control-plane node stop with it.

    For lack of the API server, no probe may kill a container or fail its readiness, and no requests may fail.

    With several control-plane nodes, this applies as soon as one of them lacks a part, even if others answer.
    """
    if p in after.scope.api_clients and not apiserver.is_serving(after):
        yield from _does_without_api_server(before, after, by, p)
    if not is_degraded(before) or not runs(before, p):
        return
    if has_completed(after, p):
        return
    says = "without the control plane, only a fault, a failed probe or an earlier deletion stops a container"
    yield claim(by.fault or runs(after, p) or (by.component == "kubelet" and _is_to_stop(before, p)), says, p)


def _does_without_api_server(before: Cluster, after: Cluster, by: StepInfo, p: PodId) -> Claims:
    effects = after.scope.api_clients[p]
    if "requests" in effects:
        yield claim(not runs(after, p), "a running pod answers its requests without the API server", p)
    if by.component != "kubelet" or p not in by.arguments or p not in before.scope.asking_pods:
        return
    missed = effects.intersection(before.missed[p])
    if by.action == kubelet.kill_unhealthy_container.name:
        yield claim(
            missed.isdisjoint(("liveness", "startup")), "no probe kills a container for lack of the API server", p
        )
    elif by.action == kubelet.become_unready.name:
        yield claim("readiness" not in missed, "a ready pod stays ready without the API server", p)


def excused_workloads(scope: ClusterScope) -> Iterator[Notice]:
    """A line for each workload whose pods may stop with a control-plane node. A managed control plane is no node."""
    nodes = [node for n, node in scope.nodes.items() if n in scope.control_planes]
    for pool in pod_pools(scope):
        if any(may_run_on(each.spec, node) for each in pool.templates for node in nodes):
            short = ShortForm("{names} may stop with a control-plane node", (pool.name,))
            yield Notice(f"Pods of {pool.name} need not survive on a stopped control-plane node.", short)


def _is_to_stop(c: Cluster, p: PodId) -> bool:
    """Whether the kubelet knows that the pod is being deleted, or a failed probe kills the container.

    The container is then restarted, which the property below checks.
    """
    container = c.containers[p]
    return container.heard or bool({"liveness", "startup"}.intersection(container.silent))


@leads_to(name=SURVIVE)
@ignores_names
def exited_containers_come_back(c: Cluster, p: PodId) -> Whenever:
    """A container that exits is restarted, unless its pod ends or its node is lost."""
    pod = c.pods.get(p)
    container = c.containers.get(p)
    if pod is None or container is None or container.node is None:
        return Whenever(given=False, then=True)
    spec = c.scope.template(p, pod.owner).spec
    restarts = spec.restart_policy != "Never" and not is_killed_after_each_start(c, p, pod)
    exited = container.state is ContainerState.EXITED
    if p in c.scope.sidecar_pods and spec.unmounted_sources and container.state is ContainerState.RUNNING:
        exited = container.sidecars_exited
    gone = pod.deleting or pod.phase in ENDED
    machine = c.machines[container.node]
    lost = not machine.up or not machine.kubelet or not machine.synced
    return Whenever(given=restarts and exited, then=not exited or gone or lost)


@step(name=SURVIVE)
@ignores_names
def proxies_keep_their_rules(before: Cluster, after: Cluster, by: StepInfo, n: NodeId, s: ServiceId) -> Claims:
    """While the control plane is down, kube-proxy adds no endpoint that it did not know before."""
    if is_degraded(before):
        informed = by.component != "kube-proxy" or apiserver.is_serving(before)
        new = () if informed else tuple(p for p in after.proxies[n].rules[s] if p not in before.proxies[n].rules[s])
        yield claim(not new, "without a control plane a proxy programs no new endpoint", n, *new)


# ---------------------------------------------------------------- nothing is written


def unwritten(before: Cluster, after: Cluster, identity: str, stored: Callable[[Cluster], object]) -> Claims:
    """The claim that an object stays as it is while no API server answers. A step that resets the store does not count.

    stored: gives the part of the object that is in the store.
    """
    if is_degraded(before) and not etcd.starts_new_store(before, after):
        says = "nothing in the store changes while apiserver or etcd is down"
        yield claim(stored(before) == stored(after) or apiserver.is_serving(before), says, identity)


def _quota(c: Cluster, q: QuotaId) -> object:
    """The time for which the pods of a lost node still count is in the memory of the controller."""
    quota = c.quotas[q]
    return quota.resource_version, quota.exists, quota.observed, dict(quota.used.items())


def _pod(c: Cluster, p: PodId) -> object:
    pod = c.pods.get(p)
    if pod is None:
        return None
    return (pod.owner, pod.deleting, pod.node, pod.unschedulable, pod.phase, pod.ready, pod.restarts)


@step(name=NO_WRITE)
@ignores_names
def no_pod_is_written(before: Cluster, after: Cluster, p: PodId) -> Claims:
    """No Pod object changes while the control plane is down."""
    yield from unwritten(before, after, p, lambda c: _pod(c, p))


@step(name=NO_WRITE)
@ignores_names
def no_replica_set_is_written(before: Cluster, after: Cluster, r: ReplicaSetId) -> Claims:
    """No ReplicaSet object changes while the control plane is down."""
    yield from unwritten(before, after, r, lambda c: c.replica_sets.get(r))


@step(name=NO_WRITE)
@ignores_names
def no_deployment_is_written(before: Cluster, after: Cluster, d: DeploymentId) -> Claims:
    """No Deployment object changes while the control plane is down."""
    yield from unwritten(before, after, d, lambda c: c.deployments.get(d))


@step(name=NO_WRITE)
@ignores_names
def no_stateful_set_is_written(before: Cluster, after: Cluster, s: StatefulSetId) -> Claims:
    """No StatefulSet object changes while the control plane is down."""
    yield from unwritten(before, after, s, lambda c: c.stateful_sets.get(s))


@step(name=NO_WRITE)
@ignores_names
def no_daemon_set_is_written(before: Cluster, after: Cluster, d: DaemonSetId) -> Claims:
    """No DaemonSet object changes while the control plane is down."""
    yield from unwritten(before, after, d, lambda c: c.daemon_sets.get(d))


@step(name=NO_WRITE)
@ignores_names
def no_controller_revision_is_written(before: Cluster, after: Cluster, r: ControllerRevisionId) -> Claims:
    """No ControllerRevision object changes while the control plane is down."""
    yield from unwritten(before, after, r, lambda c: c.controller_revisions.get(r))


@step(name=NO_WRITE)
@ignores_names
def no_service_is_written(before: Cluster, after: Cluster, s: ServiceId) -> Claims:
    """No Service and no EndpointSlice changes while the control plane is down."""
    yield from unwritten(before, after, s, lambda c: (c.services[s].exists, c.services[s].endpoints))


@step(name=NO_WRITE)
@ignores_names
def no_budget_is_written(before: Cluster, after: Cluster, b: BudgetId) -> Claims:
    """No PodDisruptionBudget object changes while the control plane is down."""
    yield from unwritten(before, after, b, lambda c: c.budgets[b])


@step(name=NO_WRITE)
@ignores_names
def no_autoscaler_is_written(before: Cluster, after: Cluster, a: AutoscalerId) -> Claims:
    """No HorizontalPodAutoscaler object changes while the control plane is down."""
    yield from unwritten(before, after, a, lambda c: c.autoscalers[a])


@step(name=NO_WRITE)
@ignores_names
def no_quota_is_written(before: Cluster, after: Cluster, q: QuotaId) -> Claims:
    """No ResourceQuota object changes while the control plane is down."""
    yield from unwritten(before, after, q, lambda c: _quota(c, q))


@step(name=NO_WRITE)
@ignores_names
def no_config_map_is_written(before: Cluster, after: Cluster, m: ConfigMapId) -> Claims:
    """No ConfigMap object changes while the control plane is down."""
    yield from unwritten(before, after, m, lambda c: c.config_maps[m])


@step(name=NO_WRITE)
@ignores_names
def no_node_is_written(before: Cluster, after: Cluster, n: NodeId) -> Claims:
    """No Node object changes while the control plane is down."""
    yield from unwritten(before, after, n, lambda c: _node(c, n))


def _node(c: Cluster, n: NodeId) -> object:
    if not node_objects.exists(c, n):
        return None
    node = c.nodes[n]
    taints = (node.unreachable_no_schedule, node.unreachable_no_execute, node_objects.is_out_of_service(c, n))
    return (node.ready, node.unschedulable, *taints)
