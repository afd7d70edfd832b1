"""The ids of the model: names of Kubernetes objects."""

from typing import NewType

from clusterproof.docstrings import show_docstrings

DeploymentId = NewType("DeploymentId", str)
"""The key of a Deployment in `Cluster.deployments`, such as `web` or `shop/web`."""
ReplicaSetId = NewType("ReplicaSetId", str)
"""The key of a ReplicaSet in `Cluster.replica_sets`. `web-1` is the first one of the Deployment `web`."""
StatefulSetId = NewType("StatefulSetId", str)
DaemonSetId = NewType("DaemonSetId", str)
ControllerRevisionId = NewType("ControllerRevisionId", str)
"""A present or former pod template of a StatefulSet or DaemonSet, such as `StatefulSet/db@1`."""

JobId = NewType("JobId", str)
"""A Job, such as `Job/pi`, which is also the owner of its pods."""

CronJobId = NewType("CronJobId", str)
PodId = NewType("PodId", str)
"""The key of a pod in `Cluster.pods`, such as `web-a`."""
ServiceId = NewType("ServiceId", str)
BudgetId = NewType("BudgetId", str)
AutoscalerId = NewType("AutoscalerId", str)
WebhookConfigurationId = NewType("WebhookConfigurationId", str)
"""Kind and name, such as `ValidatingWebhookConfiguration/policy`."""

NamespaceId = NewType("NamespaceId", str)
QuotaId = NewType("QuotaId", str)
WorkloadId = NewType("WorkloadId", str)
"""A workload of any kind in the manifests, such as Deployment/web."""
ConfigMapId = NewType("ConfigMapId", str)
NodeId = NewType("NodeId", str)
"""The key of a node in `Cluster.nodes` and `Cluster.machines`, such as `kind-worker`."""
RemovableNodeId = NewType("RemovableNodeId", NodeId)
"""A worker whose Node object the user may delete, or take out of service."""

MonitoredNodeId = NewType("MonitoredNodeId", NodeId)
"""A node that may run out of memory."""

MemberId = NewType("MemberId", NodeId)
"""A control-plane node whose etcd member may lose its disk."""

ZoneId = NewType("ZoneId", str)
StaticPodId = NewType("StaticPodId", str)
LeaseId = NewType("LeaseId", str)
"""A Lease for the leader election of a component, with the component's name."""

ProcessId = NewType("ProcessId", str)
CustomObjectId = NewType("CustomObjectId", str)
ControllerId = NewType("ControllerId", str)
FieldPath = NewType("FieldPath", str)
"""A field of a custom object or of its controller's memory, such as `sync.status`."""

OwnerId = ReplicaSetId | ControllerRevisionId | CustomObjectId | JobId
"""The possible controller of a pod, which also determines its template.

A pod of a StatefulSet or DaemonSet belongs to the set; its label controller-revision-hash contains the revision.
"""

Ordinal = NewType("Ordinal", int)
"""The number of a StatefulSet's pod."""

DeadlineDeploymentId = NewType("DeadlineDeploymentId", DeploymentId)
"""A Deployment with progressDeadlineSeconds in its manifest."""

HistoryDeploymentId = NewType("HistoryDeploymentId", DeploymentId)
"""A Deployment that may get more old ReplicaSets than its revisionHistoryLimit."""

BareReplicaSetId = NewType("BareReplicaSetId", ReplicaSetId)
"""A ReplicaSet without a Deployment, or one that may be orphaned."""

OrphanedReplicaSetId = NewType("OrphanedReplicaSetId", ReplicaSetId)
"""A ReplicaSet whose Deployment may be deleted with --cascade=orphan."""

ForegroundReplicaSetId = NewType("ForegroundReplicaSetId", ReplicaSetId)
"""A ReplicaSet whose Deployment may be deleted with --cascade=foreground."""

OrphaningDeploymentId = NewType("OrphaningDeploymentId", DeploymentId)
"""A Deployment that may be deleted with --cascade=orphan."""

PreemptingPodId = NewType("PreemptingPodId", PodId)
"""A pod that may preempt others, because it has a higher priority."""

InitPodId = NewType("InitPodId", PodId)
"""A pod with init containers that must finish or start first."""

ProbedPodId = NewType("ProbedPodId", PodId)
"""A pod with a probe that can fail."""

AskingPodId = NewType("AskingPodId", PodId)
"""A pod with a probe that depends on another Service, or on a quorum."""

NeededId = NewType("NeededId", str)
"""A Service that pods need, such as `Service/db`, or a workload that needs its own quorum."""

ClaimId = NewType("ClaimId", str)
"""A PersistentVolumeClaim."""

VolumeId = NewType("VolumeId", str)
"""A PersistentVolume of the manifests, or the volumes that a StorageClass creates."""

RejectablePodId = NewType("RejectablePodId", PodId)
"""A pod that names its node and is not replaced when the kubelet rejects it: a bare one, or one of a Job."""

SidecarPodId = NewType("SidecarPodId", PodId)
"""A pod with sidecars."""

StartingPodId = NewType("StartingPodId", PodId)
"""A pod to which a Service may send connections before it listens."""

SlowPodId = NewType("SlowPodId", PodId)
"""A pod with a startup probe."""

RefusablePodId = NewType("RefusablePodId", PodId)
"""A bare pod that admission may refuse."""

JobPodId = NewType("JobPodId", PodId)
"""A possible pod of a Job."""

EndingPodId = NewType("EndingPodId", PodId)
"""A pod that runs to completion: of a Job, or bare with a restartPolicy other than Always. It serves no requests."""

EntryServiceId = NewType("EntryServiceId", ServiceId)
"""A Service whose node port is mapped to a port of the host."""

RegistryId = NewType("RegistryId", str)
REGISTRY = RegistryId("registry")
"""All images come from one registry."""

ExcludableNodeId = NewType("ExcludableNodeId", NodeId)
"""A node that the user may take out of load balancers."""

AddressId = NewType("AddressId", str)
"""An address that users call, such as `shop.example.com/cart`."""

TargetGroupId = NewType("TargetGroupId", str)
"""A sender and a Service, such as `ingress-nginx/web`."""

LoadBalancerId = NewType("LoadBalancerId", str)
"""A sender whose targets are all nodes."""


def pod_name(pod: PodId) -> str:
    """The name of a pod. A second pod with the same name in a StatefulSet, such as `db-0#2`, is also called `db-0`.

    The model distinguishes them like Kubernetes does by uids: a reference to the old one does not mean the new one.
    """
    return pod.partition("#")[0]


def job_name(job: JobId) -> str:
    """The name of a Job, with its namespace unless that is `default`."""
    return job.partition("/")[2]


show_docstrings(globals(), "DeploymentId", "NodeId", "PodId", "ReplicaSetId")
