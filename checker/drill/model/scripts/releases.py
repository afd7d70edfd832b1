"""The workloads that a release deletes and creates anew, whatever their strategy and budget say.

Sources: https://helm.sh/docs/topics/charts_hooks/#hook-deletion-policies,
https://argo-cd.readthedocs.io/en/stable/user-guide/sync-options/#force-sync
"""

from __future__ import annotations

from clusterproof.checker.inputs.clusters.workloads import Workload
from clusterproof.models.kubernetes import api as objects

HELM_HOOK, ARGO_HOOK, SYNC_OPTIONS = "helm.sh/hook", "argocd.argoproj.io/hook", "argocd.argoproj.io/sync-options"
_HOOKS = {
    HELM_HOOK: ({"pre-upgrade", "post-upgrade"}, "before-hook-creation"),
    ARGO_HOOK: ({"PreSync", "Sync", "PostSync"}, "BeforeHookCreation"),
}
"""The hooks that run in each release, and the default policy, which deletes what the last run has left."""


def recreated_by(workload: Workload) -> str:
    """The annotation that makes each release delete a workload; empty if there is none."""
    if isinstance(workload, objects.Rollout | objects.ReplicaSet | objects.Pod):
        return ""

    def words(key: str, default: str = "") -> set[str]:
        return {each.strip() for each in workload.metadata.annotations.get(key, default).split(",")}

    for key, (phases, policy) in _HOOKS.items():
        if words(key) & phases and policy in words(f"{key}-delete-policy", policy):
            return key
    return SYNC_OPTIONS if words(SYNC_OPTIONS) >= {"Force=true", "Replace=true"} else ""
