"""The state of a cluster: objects in the API server, and what really happens on the machines.

Components communicate only through the objects. The real state (machines, processes, containers, rules of kube-proxy)
is visible to properties, and to each component only for its own part.
"""

from clusterproof.models.kubernetes.state.cluster import Cluster
from clusterproof.models.kubernetes.state.custom import ControllerProcess, CustomObject, Value, WorkItem
from clusterproof.models.kubernetes.state.nodes import (
    ConditionStatus,
    Disk,
    DrainState,
    Etcd,
    Kubectl,
    Lease,
    Machine,
    Node,
    RemovableNode,
)
from clusterproof.models.kubernetes.state.pods import Container, ContainerState, Pod, PodPhase, StaticPod
from clusterproof.models.kubernetes.state.services import ConfigMap, Endpoint, EndpointCondition, Proxy, Service
from clusterproof.models.kubernetes.state.workloads import (
    ControllerRevision,
    DaemonSet,
    Deployment,
    PodDisruptionBudget,
    ReplicaSet,
    StatefulSet,
)

__all__ = [
    "Cluster",
    "ConditionStatus",
    "ConfigMap",
    "Container",
    "ContainerState",
    "ControllerProcess",
    "ControllerRevision",
    "CustomObject",
    "DaemonSet",
    "Deployment",
    "Disk",
    "DrainState",
    "Endpoint",
    "EndpointCondition",
    "Etcd",
    "Kubectl",
    "Lease",
    "Machine",
    "Node",
    "Pod",
    "PodDisruptionBudget",
    "PodPhase",
    "Proxy",
    "RemovableNode",
    "ReplicaSet",
    "Service",
    "StatefulSet",
    "StaticPod",
    "Value",
    "WorkItem",
]
