"""Kubernetes objects as plain frozen values: the content of a manifest after defaulting.

`manifests/` creates them, and the decisions and the model use them. Field names are those of the API in snake_case.
Quantities are integers with their unit in the name, and durations are seconds. Source:
https://kubernetes.io/docs/reference/kubernetes-api/

`rest/` has the same API on plain JSON values. Defaults, selectors and quantities stand here once, for both.
"""

from clusterproof.models.kubernetes.api.manifests import Manifests
from clusterproof.models.kubernetes.api.metadata import (
    IntOrPercent,
    Labels,
    LabelSelector,
    ObjectMeta,
    Requirement,
    Source,
)
from clusterproof.models.kubernetes.api.pods import (
    ConfigMapKeyRef,
    Container,
    ContainerPort,
    Pod,
    PodSpec,
    PodTemplate,
    Probe,
)
from clusterproof.models.kubernetes.api.scheduling import (
    NodeSelectorTerm,
    PodAffinityTerm,
    PreferredSchedulingTerm,
    Taint,
    Toleration,
    TopologySpreadConstraint,
    WeightedPodAffinityTerm,
)
from clusterproof.models.kubernetes.api.services import (
    ConfigMap,
    CustomResource,
    PodDisruptionBudget,
    Service,
    ServicePort,
)
from clusterproof.models.kubernetes.api.topology import NodeSpec, PortMapping, Topology
from clusterproof.models.kubernetes.api.workloads import DaemonSet, Deployment, ReplicaSet, Rollout, StatefulSet

__all__ = [
    "ConfigMap",
    "ConfigMapKeyRef",
    "Container",
    "ContainerPort",
    "CustomResource",
    "DaemonSet",
    "Deployment",
    "IntOrPercent",
    "LabelSelector",
    "Labels",
    "Manifests",
    "NodeSelectorTerm",
    "NodeSpec",
    "ObjectMeta",
    "Pod",
    "PodAffinityTerm",
    "PodDisruptionBudget",
    "PodSpec",
    "PodTemplate",
    "PortMapping",
    "PreferredSchedulingTerm",
    "Probe",
    "ReplicaSet",
    "Requirement",
    "Rollout",
    "Service",
    "ServicePort",
    "Source",
    "StatefulSet",
    "Taint",
    "Toleration",
    "Topology",
    "TopologySpreadConstraint",
    "WeightedPodAffinityTerm",
]
