"""Fields that the API server removes, because their feature gate is off in the cluster's version.

Source: pkg/api/pod/util.go (dropDisabledFields), pkg/registry/batch/job/strategy.go (dropDisabledFields)
"""

from attrs import evolve

from clusterproof.models.kubernetes.api import Container, Manifests, PodAffinityTerm, PodSpec, WeightedPodAffinityTerm
from clusterproof.models.kubernetes.api.versions import has
from clusterproof.models.kubernetes.manifests.pod_specs import with_pod_specs


def without_disabled_fields(manifests: Manifests, kubernetes_version: str) -> Manifests:
    """The manifests as a cluster of this version stores them."""
    if not has(kubernetes_version, "MatchLabelKeysInPodAffinity"):
        manifests = with_pod_specs(manifests, lambda spec, _: _without_label_keys(spec))
    if not has(kubernetes_version, "PodLifecycleSleepAction"):
        manifests = with_pod_specs(manifests, lambda spec, _: _without_sleep_actions(spec))
    if not has(kubernetes_version, "PodLevelResources"):
        manifests = with_pod_specs(manifests, lambda spec, _: evolve(spec, requests={}, limits={}))
    if not has(kubernetes_version, "JobSuccessPolicy"):
        cron_jobs = (evolve(each, job=evolve(each.job, success_policy=())) for each in manifests.cron_jobs)
        jobs = (evolve(each, success_policy=()) for each in manifests.jobs)
        manifests = evolve(manifests, jobs=tuple(jobs), cron_jobs=tuple(cron_jobs))
    return manifests


def _without_sleep_actions(spec: PodSpec) -> PodSpec:
    """Source: dropDisabledPodLifecycleSleepAction"""

    def without(each: Container) -> Container:
        return evolve(each, pre_stop_sleep_seconds=None, pre_stop_sleeps=False) if each.pre_stop_sleeps else each

    return evolve(
        spec,
        containers=tuple(map(without, spec.containers)),
        init_containers=tuple(map(without, spec.init_containers)),
    )


def _without_label_keys(spec: PodSpec) -> PodSpec:
    """Source: dropDisabledMatchLabelKeysFieldInPodAffinity"""

    def term(each: PodAffinityTerm) -> PodAffinityTerm:
        return evolve(each, match_label_keys=(), mismatch_label_keys=())

    def preferred(each: WeightedPodAffinityTerm) -> WeightedPodAffinityTerm:
        return evolve(each, pod_affinity_term=term(each.pod_affinity_term))

    return evolve(
        spec,
        required_pod_affinity=tuple(map(term, spec.required_pod_affinity)),
        required_pod_anti_affinity=tuple(map(term, spec.required_pod_anti_affinity)),
        preferred_pod_affinity=tuple(map(preferred, spec.preferred_pod_affinity)),
        preferred_pod_anti_affinity=tuple(map(preferred, spec.preferred_pod_anti_affinity)),
    )
