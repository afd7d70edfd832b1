"""Workloads that Helm or Argo CD delete in each release."""

from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.manifests.hooks import recreating_annotation
from clusterproof.models.kubernetes.setup.workloads import Workload


def recreated_by(workload: Workload) -> str:
    """The annotation that makes each release delete a workload, whatever its strategy and budget say; else empty."""
    if isinstance(workload, api.Rollout | api.ReplicaSet | api.Pod):
        return ""
    return recreating_annotation(workload.metadata.annotations)
