"""Deployments and ReplicaSets.

Source: https://kubernetes.io/docs/reference/kubernetes-api/workload-resources/deployment-v1/ and
pkg/apis/apps/v1/defaults.go (SetDefaults_Deployment), pkg/apis/apps/validation/validation.go (ValidateDeploymentSpec)
"""

from collections.abc import Mapping

from attrs import evolve

from clusterproof.models.kubernetes.api import (
    Deployment,
    IntOrPercent,
    ObjectMeta,
    ReplicaSet,
    Rollout,
    Source,
    defaults,
)
from clusterproof.models.kubernetes.manifests.fields import Fields
from clusterproof.models.kubernetes.manifests.metadata import read_metadata
from clusterproof.models.kubernetes.manifests.pods import read_pod_template
from clusterproof.models.kubernetes.manifests.rules import read_count_or_percent
from clusterproof.models.kubernetes.manifests.selectors import read_workload_selector

SPEC_HINT = "write the spec with selector and template (render patches first)"

ZERO = (0, "0%")


def read_deployment(top: Fields) -> Deployment:
    """A Deployment with its defaults."""
    metadata = read_metadata(top)
    spec = top.required_fields("spec", SPEC_HINT)
    strategy, max_surge, max_unavailable = _read_strategy(spec)
    deployment = evolve(
        read_replicated_workload(Deployment, metadata, spec, top.source),
        strategy=strategy,
        max_surge=max_surge,
        max_unavailable=max_unavailable,
        progress_deadline_seconds=read_progress_deadline(spec),
        progress_deadline_given=spec.has("progressDeadlineSeconds"),
        revision_history_limit=spec.integer(
            "revisionHistoryLimit", defaults.DEPLOYMENT["revisionHistoryLimit"], minimum=0
        ),
        paused=spec.boolean("paused", default=False),
    )
    spec.close()
    top.close()
    return deployment


def read_progress_deadline(spec: Fields) -> int:
    """progressDeadlineSeconds, which must exceed minReadySeconds."""
    deadline = spec.integer("progressDeadlineSeconds", defaults.DEPLOYMENT["progressDeadlineSeconds"], minimum=0)
    if deadline <= spec.integer("minReadySeconds", 0, minimum=0):
        name = "progressDeadlineSeconds" if spec.has("progressDeadlineSeconds") else "minReadySeconds"
        spec.fail(name, "progressDeadlineSeconds must exceed minReadySeconds; write a longer deadline")
    return deadline


def _read_strategy(spec: Fields) -> tuple[str, IntOrPercent, IntOrPercent]:
    """The strategy's type, maxSurge and maxUnavailable; the last two have no effect for Recreate."""
    strategy = spec.fields_or_empty("strategy")
    kind = strategy.choice("type", ("RollingUpdate", "Recreate"), "RollingUpdate")
    rolling = strategy.fields_or_empty("rollingUpdate")
    if kind == "Recreate" and strategy.has("rollingUpdate"):
        strategy.fail("rollingUpdate", "may not be given with type: Recreate; remove it or write type: RollingUpdate")
    strategy.close()
    return kind, *read_rolling_update(rolling, defaults.DEPLOYMENT_UPDATE, max_surge_percent=None)


def read_rolling_update(
    rolling: Fields, default: Mapping[str, IntOrPercent], *, max_surge_percent: int | None
) -> tuple[IntOrPercent, IntOrPercent]:
    """maxSurge and maxUnavailable, which must not both be 0."""
    given = read_count_or_percent(rolling, "maxSurge", percent_maximum=max_surge_percent)
    surge = default["maxSurge"] if given is None else given
    given = read_count_or_percent(rolling, "maxUnavailable")
    unavailable = default["maxUnavailable"] if given is None else given
    refuse_zeros(rolling, surge, unavailable)
    rolling.close()
    return surge, unavailable


def refuse_zeros(rolling: Fields, surge: IntOrPercent, unavailable: IntOrPercent) -> None:
    """Raise ManifestError if an update could neither start nor stop a pod."""
    if surge in ZERO and unavailable in ZERO:
        rolling.fail("maxUnavailable", "is 0 and so is maxSurge, so nothing could ever change; write 1 for one")


def read_replica_set(top: Fields) -> ReplicaSet:
    """A ReplicaSet with its defaults."""
    metadata = read_metadata(top)
    spec = top.required_fields("spec", SPEC_HINT)
    replica_set = read_replicated_workload(ReplicaSet, metadata, spec, top.source)
    spec.close()
    top.close()
    return replica_set


def read_replicated_workload[ReplicatedWorkload: (Deployment, ReplicaSet, Rollout)](
    kind: type[ReplicatedWorkload], metadata: ObjectMeta, spec: Fields, source: Source
) -> ReplicatedWorkload:
    """A workload with its replicas, selector, template and minReadySeconds."""
    template = read_pod_template(spec)
    return kind(
        metadata=metadata,
        replicas=spec.integer("replicas", defaults.REPLICA_SET["replicas"], minimum=0),
        replicas_given=spec.has("replicas"),
        selector=read_workload_selector(spec, template.labels),
        template=template,
        min_ready_seconds=spec.integer("minReadySeconds", 0, minimum=0),
        source=source,
    )
