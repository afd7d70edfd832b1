"""StatefulSets and DaemonSets.

Source: https://kubernetes.io/docs/reference/kubernetes-api/workload-resources/stateful-set-v1/,
https://kubernetes.io/docs/reference/kubernetes-api/workload-resources/daemon-set-v1/,
pkg/apis/apps/v1/defaults.go (SetDefaults_StatefulSet, SetDefaults_DaemonSet) and
pkg/apis/apps/validation/validation.go (ValidateStatefulSetSpec, ValidateDaemonSetSpec)
"""

from clusterproof.models.kubernetes.api import DaemonSet, IntOrPercent, StatefulSet, defaults
from clusterproof.models.kubernetes.manifests.fields import INT32_MAX, Fields
from clusterproof.models.kubernetes.manifests.metadata import read_metadata
from clusterproof.models.kubernetes.manifests.names import DNS_LABEL
from clusterproof.models.kubernetes.manifests.pods import read_pod_template
from clusterproof.models.kubernetes.manifests.rules import read_count_or_percent, unless_disabled
from clusterproof.models.kubernetes.manifests.selectors import read_workload_selector
from clusterproof.models.kubernetes.manifests.storage import read_claim_templates
from clusterproof.models.kubernetes.manifests.workloads import SPEC_HINT, ZERO, read_rolling_update

STRATEGIES = ("RollingUpdate", "OnDelete")
POLICIES = ("OrderedReady", "Parallel")


def read_stateful_set(top: Fields) -> StatefulSet:
    """A StatefulSet with its defaults."""
    metadata = read_metadata(top, syntax=DNS_LABEL)
    spec = top.required_fields("spec", SPEC_HINT)
    claims = read_claim_templates(spec)
    template = read_pod_template(spec, claims=dict.fromkeys(each.metadata.name for each in claims))
    strategy, partition, max_unavailable = _read_stateful_strategy(spec)
    stateful_set = StatefulSet(
        metadata=metadata,
        replicas=spec.integer("replicas", defaults.STATEFUL_SET["replicas"], minimum=0),
        replicas_given=spec.has("replicas"),
        selector=read_workload_selector(spec, template.labels),
        template=template,
        pod_management_policy=spec.choice("podManagementPolicy", POLICIES, "OrderedReady"),
        strategy=strategy,
        partition=partition,
        max_unavailable=max_unavailable,
        start=_read_start(spec),
        service_name=DNS_LABEL.optional(spec, "serviceName"),
        volume_claim_templates=claims,
        volume_claims_retained=_read_retention(spec),
        min_ready_seconds=spec.integer("minReadySeconds", 0, minimum=0),
        revision_history_limit=_read_history_limit(spec),
        source=top.source,
    )
    spec.close()
    top.close()
    return stateful_set


def _read_stateful_strategy(spec: Fields) -> tuple[str, int, IntOrPercent | None]:
    """The strategy's type, partition and maxUnavailable; the last two count only for RollingUpdate."""
    strategy = spec.fields_or_empty("updateStrategy")
    kind = strategy.choice("type", (*STRATEGIES, "Recreate"), "RollingUpdate")
    if kind == "Recreate":
        strategy.require_version("type", "is Recreate", "StatefulSetRecreateStrategy", "RollingUpdate or OnDelete")
    if kind != "RollingUpdate" and strategy.has("rollingUpdate"):
        strategy.fail("rollingUpdate", f"may not be given with type: {kind}; remove it or write type: RollingUpdate")
    rolling = strategy.fields_or_empty("rollingUpdate")
    partition = rolling.integer("partition", 0, minimum=0)
    max_unavailable = unless_disabled(rolling, lambda: _read_max_unavailable(rolling))
    rolling.close()
    strategy.close()
    return kind, partition, max_unavailable


def _read_max_unavailable(rolling: Fields) -> IntOrPercent | None:
    max_unavailable = read_count_or_percent(rolling, "maxUnavailable")
    if max_unavailable in ZERO:
        rolling.fail("maxUnavailable", "is 0, so that no pod could ever be updated; write 1 for example")
    return max_unavailable


def _read_history_limit(spec: Fields) -> int:
    """A negative limit keeps all revisions. Source: stateful_set_control.go (truncateHistory)"""
    limit = spec.integer("revisionHistoryLimit", defaults.STATEFUL_SET["revisionHistoryLimit"])
    return INT32_MAX if limit < 0 else limit


def _read_retention(spec: Fields) -> tuple[str, str]:
    """The retention policy for claims: whenDeleted and whenScaled. It has no effect in the model."""
    policy = spec.fields("persistentVolumeClaimRetentionPolicy")
    if policy is None:
        return "Retain", "Retain"
    spec.note("persistentVolumeClaimRetentionPolicy", "is not modelled, because claims are assumed to stay")
    when_deleted, when_scaled = (
        policy.choice(name, ("Retain", "Delete"), "Retain") for name in ("whenDeleted", "whenScaled")
    )
    policy.close()
    return when_deleted, when_scaled


def _read_start(spec: Fields) -> int:
    ordinals = spec.fields_or_empty("ordinals")
    start = ordinals.integer("start", 0, minimum=0)
    ordinals.close()
    return start


def read_daemon_set(top: Fields) -> DaemonSet:
    """A DaemonSet with its defaults."""
    metadata = read_metadata(top)
    spec = top.required_fields("spec", SPEC_HINT)
    template = read_pod_template(spec)
    strategy, max_surge, max_unavailable = _read_daemon_strategy(spec)
    daemon_set = DaemonSet(
        metadata=metadata,
        selector=read_workload_selector(spec, template.labels),
        template=template,
        strategy=strategy,
        max_surge=max_surge,
        max_unavailable=max_unavailable,
        min_ready_seconds=spec.integer("minReadySeconds", 0, minimum=0),
        revision_history_limit=spec.integer(
            "revisionHistoryLimit", defaults.DAEMON_SET["revisionHistoryLimit"], minimum=0
        ),
        source=top.source,
    )
    spec.close()
    top.close()
    return daemon_set


def _read_daemon_strategy(spec: Fields) -> tuple[str, IntOrPercent, IntOrPercent]:
    """The type, maxSurge and maxUnavailable, of which exactly one must be 0. Source: ValidateRollingUpdateDaemonSet."""
    strategy, default = spec.fields_or_empty("updateStrategy"), defaults.DAEMON_SET_UPDATE
    kind = strategy.choice("type", STRATEGIES, "RollingUpdate")
    rolling = strategy.fields_or_empty("rollingUpdate")
    strategy.close()
    if kind == "OnDelete":
        return kind, default["maxSurge"], default["maxUnavailable"]
    surge, unavailable = read_rolling_update(rolling, default, max_surge_percent=100)
    if surge not in ZERO and unavailable not in ZERO:
        rolling.fail("maxSurge", f"may not be set while maxUnavailable is {unavailable}; write maxUnavailable: 0")
    return kind, surge, unavailable
