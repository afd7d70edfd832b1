"""What a workload that has an excuse still has to do, if a test has its own actions.

The excuses of `excuses.py` follow from the manifests, and cover a whole workload. They would hide any damage that an
own action does to it. So the loss then excuses only the pods that it keeps from running, and spares the others.
Source: the project's own; see docs/adr/own-actions.md.
"""

from collections.abc import Collection

from clusterproof import Claims, claim
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.api.workloads import DEPLOYMENT_KINDS
from clusterproof.models.kubernetes.components import (
    admission,
    daemonset_controller,
    deployment_controller,
    node_objects,
    quotas,
    scheduler,
    statefulset_controller,
    volumes,
    webhooks,
)
from clusterproof.models.kubernetes.components.locks import is_ready_or_standby
from clusterproof.models.kubernetes.components.own import pods_of
from clusterproof.models.kubernetes.decisions.resource_quota import pod_compute_usage
from clusterproof.models.kubernetes.setup.initial.pod_pools import pod_pools
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import (
    DaemonSetId,
    DeploymentId,
    NeededId,
    NodeId,
    PodId,
    ReplicaSetId,
    StatefulSetId,
)
from clusterproof.models.kubernetes.state.needs import Presence
from clusterproof.properties.excuses import is_meant_for
from clusterproof.properties.lost_workers import is_another_worker_away, is_shut_down, lost_workers, removed_workers


def excuses_only_pods(c: Cluster) -> bool:
    """With a lost worker: whether the other pods are judged. A second fault or a drain of the user excuses them all."""
    return c.scope.user.has_own_components and not is_another_worker_away(c)


def spared_pods_run(c: Cluster, workload: str, identity: str, complete: Claims) -> Claims:
    """The claims about a workload that has an excuse. complete: its claims without one."""
    if not excuses_only_pods(c):
        return
    missing, pods = _missing_workers(c), pods_of(c, workload)
    left = [p for p in pods if c.pods[p].node not in missing]
    unwell = [p for p in left if not _is_well(c, p)]
    spared = [p for p in unwell if not _waits_for_the_loss(c, p, missing)]
    is_held = any(_holds_its_workload(c, p, workload) for p in pods if p not in left)
    is_refused = _refuses_pods(c, workload)
    if is_held or is_refused or spared != unwell:
        has_all = is_refused or _has_all_pods(c, workload)
        says = "the pods that do not need the lost worker are running and ready"
        yield claim(has_all and not spared, says, identity, *spared)
    else:
        yield from complete


def spared_daemons_run(c: Cluster, d: DaemonSetId) -> Claims:
    """The claim about a DaemonSet. Its pod on a lost worker may hold a rollout, so the others may be old."""
    if not excuses_only_pods(c):
        return
    missing = _missing_workers(c)
    without: list[NodeId] = []
    blame: list[PodId] = []
    for n in (n for n in daemonset_controller.desired_nodes(c, d) if not c.machines[n].lost and n not in missing):
        pods = [p for p, _ in daemonset_controller.pods_on(c, d, n)]
        spared = [p for p in pods if not (_is_well(c, p) or _waits_for_the_loss(c, p, missing, among=(n,)))]
        if spared or not (pods or _refuses_pods(c, f"DaemonSet/{d}")):
            without.append(n)
            blame += spared
    yield claim(not without, "every eligible node that is left runs a ready pod of the DaemonSet", d, *without, *blame)


def _missing_workers(c: Cluster) -> list[NodeId]:
    """The workers whose pods nobody can expect to run."""
    return [*lost_workers(c), *removed_workers(c)]


def _is_well(c: Cluster, p: PodId) -> bool:
    return not c.pods[p].deleting and is_ready_or_standby(c, p, c.pods[p])


def _holds_its_workload(c: Cluster, p: PodId, workload: str) -> bool:
    """Whether a pod on a missing worker gets no replacement. Its kubelet never confirms a deletion."""
    return Ref.named(workload).kind == "StatefulSet" or not c.pods[p].deleting or _is_recreated(c, workload)


def _is_recreated(c: Cluster, workload: str) -> bool:
    ref = Ref.named(workload)
    if ref.kind not in DEPLOYMENT_KINDS:
        return False
    return deployment_controller.manifest_of(c, DeploymentId(ref.qualified_name)).strategy == "Recreate"


def _has_all_pods(c: Cluster, workload: str) -> bool:
    """Whether each pod exists that its controller creates without waiting for another one."""
    ref, pods = Ref.named(workload), [c.pods[p] for p in pods_of(c, workload)]
    if ref.kind == "StatefulSet":
        return _has_all_ordinals(c, StatefulSetId(ref.qualified_name))
    if ref.kind == "ReplicaSet":
        wanted = c.replica_sets[ReplicaSetId(ref.qualified_name)].replicas
    else:
        wanted = c.deployments[DeploymentId(ref.qualified_name)].replicas
    staying = sum(not pod.deleting for pod in pods)
    return staying >= wanted or (staying < len(pods) and _is_recreated(c, workload))


def _has_all_ordinals(c: Cluster, s: StatefulSetId) -> bool:
    manifest = statefulset_controller.manifest_of(c, s)
    pods = {int(ordinal): pod for ordinal, _, pod in statefulset_controller.pods_of(c, s)}
    for ordinal in range(manifest.start, manifest.start + c.stateful_sets[s].replicas):
        if ordinal not in pods:
            return False
        if manifest.pod_management_policy == "OrderedReady" and (pods[ordinal].deleting or not pods[ordinal].ready):
            break
    return True


def _refuses_pods(c: Cluster, workload: str) -> bool:
    """Whether a webhook or a quota may keep a workload from a new pod. A quota still counts those of a lost worker.

    The workload behind a webhook is judged by itself.
    """
    if not all(webhooks.answers(c, each) for each in c.scope.webhooks):
        return True
    pools = (each for each in pod_pools(c.scope) if each.name == workload) if c.scope.quotas else ()
    pods = (pod for each in pools for pod in each.templates)
    charges = ((q, pod) for pod in pods for q in quotas.of_namespace(c, pod.namespace))
    return any(quotas.refusal(c, q, pod_compute_usage(pod.spec), pod.spec) for q, pod in charges)


def _waits_for_the_loss(c: Cluster, p: PodId, missing: Collection[NodeId], among: Collection[NodeId] = ()) -> bool:
    """Whether a pod lacks a node, a volume or another workload. That workload is judged by itself.

    among: the only nodes that it may get; empty for any.
    """
    pod = c.pods[p]
    if pod.deleting:
        return bool(admission.refusing_deletion(c, p))
    if any(c.claims[each].attached in missing for each in c.scope.claims_of(p, pod.owner)):
        return True
    if pod.node is None:
        return not any(_could_take(c, p, n) for n in among or c.scope.nodes if n not in missing)
    targets = (NeededId(each.target) for each in c.scope.template(p, pod.owner).spec.needs)
    is_needy = any(each in c.scope.needed and c.needed[each] is Presence.AWAY for each in targets)
    return is_needy and not is_shut_down(c, pod.node)


def _could_take(c: Cluster, p: PodId, n: NodeId) -> bool:
    """Whether a node fits a pod, or might if no action had stopped, deleted, cordoned or tainted it."""
    pod, node = c.pods[p], c.nodes[n]
    is_closed = node.unschedulable or node.unreachable_no_execute or node_objects.is_given_up(c, n)
    if not (is_closed or is_shut_down(c, n)):
        return scheduler.would_fit(c, p, n)
    has_volumes = all(n in each.nodes for each in volumes.usable_nodes(c, p, pod))
    return has_volumes and is_meant_for(c.scope.template(p, pod.owner).spec, c.scope.nodes[n])
