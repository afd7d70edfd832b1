"""Workloads and Jobs that Helm or Argo CD delete in each release."""

from clusterproof.checker.inputs.repository.hooks import ARGO_HOOK, HELM_HOOK, SYNC_OPTIONS
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.jobs import Job
from clusterproof.models.kubernetes.setup.workloads import Workload

_HOOKS = {
    HELM_HOOK: ({"pre-upgrade", "post-upgrade"}, "before-hook-creation"),
    ARGO_HOOK: ({"PreSync", "Sync", "PostSync"}, "BeforeHookCreation"),
}
"""The hooks that run in each release, and the default policy, which deletes what the last run has left."""


def recreated_by(workload: Workload) -> str:
    """The annotation that makes each release delete a workload, whatever its strategy and budget say; else empty.

    Sources: https://helm.sh/docs/topics/charts_hooks/#hook-deletion-policies,
    https://argo-cd.readthedocs.io/en/stable/user-guide/sync-options/#force-sync
    """
    if isinstance(workload, api.Rollout | api.ReplicaSet | api.Pod):
        return ""
    for key, (phases, policy) in _HOOKS.items():
        if _words(workload, key) & phases and policy in _words(workload, f"{key}-delete-policy", policy):
            return key
    return SYNC_OPTIONS if _words(workload, SYNC_OPTIONS) >= {"Force=true", "Replace=true"} else ""


def leaves_its_pods(job: Job) -> bool:
    """Whether a Job exists after a release that has succeeded."""
    hooks = _words(job, HELM_HOOK) | _words(job, ARGO_HOOK)
    policies = _words(job, f"{HELM_HOOK}-delete-policy") | _words(job, f"{ARGO_HOOK}-delete-policy")
    runs = {"pre-install", "post-install"}.union(*(phases for phases, _ in _HOOKS.values()))
    return not hooks or (bool(hooks & runs) and policies.isdisjoint(("hook-succeeded", "HookSucceeded")))


def _words(found: Workload | Job, key: str, default: str = "") -> set[str]:
    return {each.strip() for each in found.metadata.annotations.get(key, default).split(",")} - {""}
