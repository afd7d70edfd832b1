"""The domains of a cluster: the values that the parameters of actions and properties can take."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from clusterproof.models.kubernetes.components import autoscaler_controller, kube_proxy, kubectl
from clusterproof.models.kubernetes.decisions.deletion import PropagationPolicy
from clusterproof.models.kubernetes.decisions.job_containers import endless_container
from clusterproof.models.kubernetes.decisions.probes import ProbeKind
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import (
    AddressId,
    AskingPodId,
    BareReplicaSetId,
    CronJobId,
    CustomObjectId,
    DeadlineDeploymentId,
    DeploymentId,
    EndingPodId,
    EntryServiceId,
    ExcludableNodeId,
    ForegroundReplicaSetId,
    HistoryDeploymentId,
    InitPodId,
    JobId,
    JobPodId,
    MemberId,
    MonitoredNodeId,
    NeededId,
    NodeId,
    Ordinal,
    OrphanedReplicaSetId,
    OrphaningDeploymentId,
    PodId,
    PreemptingPodId,
    ProbedPodId,
    ProcessId,
    RefusablePodId,
    RejectablePodId,
    RemovableNodeId,
    ReplicaSetId,
    SidecarPodId,
    SlowPodId,
    StartingPodId,
)
from clusterproof.models.kubernetes.state.scope import ClusterScope


def domains_of(start: Cluster) -> dict[Any, Sequence[Any]]:
    """The values for the parameters of actions and properties, if the state does not define them."""
    constants = start.scope
    sizes = {size for sizes in constants.user.scales.values() for size in sizes}
    sizes |= {size for s in constants.stateful_sets for size in constants.user.stateful_set_scales.get(s, ())}
    orphans = constants.replica_sets_deleted(PropagationPolicy.ORPHAN)
    return {
        PodId: start.pods.ids,
        NodeId: tuple(constants.nodes),
        DeploymentId: tuple(constants.deployments),
        ReplicaSetId: start.replica_sets.ids,
        DeadlineDeploymentId: constants.deployments_with_deadline,
        HistoryDeploymentId: constants.deployments_with_short_history,
        JobId: tuple(constants.jobs),
        CronJobId: tuple(constants.cron_jobs),
        JobPodId: tuple(constants.job_of),
        EndingPodId: tuple(p for p in start.pods.ids if p in constants.ending_pods - _endless_pods(constants)),
        Ordinal: tuple(sorted({n for s in constants.stateful_sets.values() for n in s.pods})),
        ProcessId: tuple(constants.processes),
        RemovableNodeId: constants.removable_nodes,
        ExcludableNodeId: constants.excludable_nodes,
        MonitoredNodeId: tuple(start.memory),
        MemberId: tuple(start.disks),
        InitPodId: constants.init_pods,
        RefusablePodId: tuple(p for p in constants.bare_pods if f"Pod/{p}" in start.refused),
        RejectablePodId: constants.rejectable_pods,
        SidecarPodId: constants.sidecar_pods,
        PreemptingPodId: constants.preempting_pods,
        ProbedPodId: tuple(dict.fromkeys(p for pods in constants.probes.values() for p in pods)),
        AskingPodId: constants.asking_pods,
        NeededId: tuple(constants.needed),
        StartingPodId: constants.starting_pods,
        SlowPodId: constants.probes.get("startup", ()),
        ProbeKind: tuple(kind for kind, pods in constants.probes.items() if pods),
        CustomObjectId: tuple(constants.custom_objects),
        kubectl.Replicas: tuple(sorted(sizes)),
        kubectl.Revision: tuple(sorted({n for numbers in constants.user.undo_revisions.values() for n in numbers})),
        autoscaler_controller.Millicores: tuple(sorted({m for a in constants.autoscalers.values() for m in a.demands})),
        BareReplicaSetId: (*(r for r, rs in constants.replica_sets.items() if rs.deployment is None), *orphans),
        OrphanedReplicaSetId: orphans,
        OrphaningDeploymentId: constants.deployments_deleted(PropagationPolicy.ORPHAN),
        ForegroundReplicaSetId: constants.replica_sets_deleted(PropagationPolicy.FOREGROUND),
        PropagationPolicy: tuple(dict.fromkeys(how for d in constants.deployments for how in constants.cascades_of(d))),
        AddressId: tuple(constants.traffic.addresses),
        EntryServiceId: tuple(s for s in constants.services if kube_proxy.entry_nodes(start, s)),
    }


def _endless_pods(constants: ClusterScope) -> frozenset[PodId]:
    """The pods that should run to completion but never do, because a container is a server."""
    specs = {p: pod.spec for p, pod in constants.bare_pods.items()}
    specs |= {p: constants.jobs[j].template.spec for p, j in constants.job_of.items()}
    return frozenset(p for p in constants.ending_pods if endless_container(specs[p]))
