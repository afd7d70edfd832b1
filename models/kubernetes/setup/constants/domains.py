"""The domains of a cluster: the values that the parameters of actions and properties can take."""

from collections.abc import Sequence
from typing import Any

from clusterproof.models.kubernetes.components import autoscaler_controller, kubectl
from clusterproof.models.kubernetes.components.endpoints import entry_nodes
from clusterproof.models.kubernetes.decisions.deletion import PropagationPolicy
from clusterproof.models.kubernetes.decisions.job_containers import endless_container
from clusterproof.models.kubernetes.decisions.probes import ProbeKind
from clusterproof.models.kubernetes.state import Cluster, names
from clusterproof.models.kubernetes.state.scope import ClusterScope


def domains_of(start: Cluster) -> dict[Any, Sequence[Any]]:
    """The values for the parameters of actions and properties, if the state does not define them."""
    constants = start.scope
    sizes = {size for sizes in constants.user.scales.values() for size in sizes}
    sizes |= {size for s in constants.stateful_sets for size in constants.user.stateful_set_scales.get(s, ())}
    orphans = constants.replica_sets_deleted(PropagationPolicy.ORPHAN)
    return {
        names.PodId: start.pods.ids,
        names.NodeId: tuple(constants.nodes),
        names.DeploymentId: tuple(constants.deployments),
        names.ReplicaSetId: start.replica_sets.ids,
        names.DeadlineDeploymentId: constants.deployments_with_deadline,
        names.HistoryDeploymentId: constants.deployments_with_short_history,
        names.JobId: tuple(constants.jobs),
        names.CronJobId: tuple(constants.cron_jobs),
        names.JobPodId: tuple(constants.job_of),
        names.EndingPodId: tuple(p for p in start.pods.ids if p in constants.ending_pods - _endless_pods(constants)),
        names.Ordinal: tuple(sorted({n for s in constants.stateful_sets.values() for n in s.pods})),
        names.ProcessId: tuple(constants.processes),
        names.RemovableNodeId: constants.removable_nodes,
        names.ExcludableNodeId: constants.excludable_nodes,
        names.MonitoredNodeId: tuple(start.memory),
        names.MemberId: tuple(start.disks),
        names.InitPodId: constants.init_pods,
        names.RefusablePodId: tuple(p for p in constants.bare_pods if f"Pod/{p}" in start.refused),
        names.RejectablePodId: constants.rejectable_pods,
        names.SidecarPodId: constants.sidecar_pods,
        names.PreemptingPodId: constants.preempting_pods,
        names.ProbedPodId: tuple(dict.fromkeys(p for pods in constants.probes.values() for p in pods)),
        names.AskingPodId: constants.asking_pods,
        names.NeededId: tuple(constants.needed),
        names.StartingPodId: constants.starting_pods,
        names.SlowPodId: constants.probes.get("startup", ()),
        ProbeKind: tuple(kind for kind, pods in constants.probes.items() if pods),
        names.CustomObjectId: tuple(constants.custom_objects),
        kubectl.Replicas: tuple(sorted(sizes)),
        kubectl.Revision: tuple(sorted({n for numbers in constants.user.undo_revisions.values() for n in numbers})),
        autoscaler_controller.Millicores: tuple(sorted({m for a in constants.autoscalers.values() for m in a.demands})),
        names.BareReplicaSetId: (*(r for r, rs in constants.replica_sets.items() if rs.deployment is None), *orphans),
        names.OrphanedReplicaSetId: orphans,
        names.OrphaningDeploymentId: constants.deployments_deleted(PropagationPolicy.ORPHAN),
        names.ForegroundReplicaSetId: constants.replica_sets_deleted(PropagationPolicy.FOREGROUND),
        PropagationPolicy: tuple(dict.fromkeys(how for d in constants.deployments for how in constants.cascades_of(d))),
        names.AddressId: tuple(constants.traffic.addresses),
        names.EntryServiceId: tuple(s for s in constants.services if entry_nodes(start, s)),
    }


def _endless_pods(constants: ClusterScope) -> frozenset[names.PodId]:
    """The pods that should run to completion but never do, because a container is a server."""
    specs = {p: pod.spec for p, pod in constants.bare_pods.items()}
    specs |= {p: constants.jobs[j].template.spec for p, j in constants.job_of.items()}
    return frozenset(p for p in constants.ending_pods if endless_container(specs[p]))
