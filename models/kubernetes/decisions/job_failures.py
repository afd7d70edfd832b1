"""The effect of a failed pod on its Job: whether it counts, whether it ends an index or the Job, how long to wait.

Source: pkg/controller/job/{pod_failure_policy,backoff_utils,indexed_job_utils}.go
"""

from collections.abc import Iterable, Sequence

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api.jobs import PodFailurePolicyRule

DEFAULT_BACKOFF_SECONDS = 10
MAX_BACKOFF_SECONDS = 600
"""Between failures the wait doubles up to ten minutes. Source: DefaultJobPodFailureBackOff, MaxJobPodFailureBackOff."""


@frozen(kw_only=True)
class EndedContainer:
    """A container of a finished pod."""

    name: str = ""
    exit_code: int | None = None
    """None if it has not exited."""
    finished_at: float | None = None
    """In seconds; None if unknown."""


@frozen(kw_only=True)
class PodCondition:
    """A condition of a pod."""

    type: str
    status: str
    since: float | None = None
    """In seconds; None if unknown."""


@frozen(kw_only=True)
class EndedPod:
    """A pod that has finished, or is about to."""

    name: str = ""
    namespace: str = "default"
    containers: tuple[EndedContainer, ...] = ()
    init_containers: tuple[EndedContainer, ...] = ()
    conditions: tuple[PodCondition, ...] = ()
    deleted_at: float | None = None
    """Its deletionTimestamp, which includes the grace period."""
    grace_period_seconds: int = 0
    created_at: float = 0.0


@frozen
class PolicyMatch:
    """The result of the podFailurePolicy for a failed pod."""

    action: str = ""
    count_failed: bool = True
    message: str = ""
    """The reason why the Job fails."""


def match_pod_failure_policy(
    rules: Iterable[PodFailurePolicyRule], pod: EndedPod, *, backoff_limit_per_index: bool = True
) -> PolicyMatch:
    """The result of the first matching rule. Without a match, the failure counts.

    backoff_limit_per_index: the feature gate without which FailIndex rules are skipped.

    Source: matchPodFailurePolicy
    """
    for number, rule in enumerate(rules):
        reason = _match(rule, pod)
        if not reason:
            continue
        if rule.action == "Ignore":
            return PolicyMatch("Ignore", count_failed=False)
        if rule.action == "Count" or (rule.action == "FailIndex" and backoff_limit_per_index):
            return PolicyMatch(rule.action)
        if rule.action == "FailJob":
            return PolicyMatch("FailJob", message=f"{reason} matching FailJob rule at index {number}")
    return PolicyMatch()


def _match(rule: PodFailurePolicyRule, pod: EndedPod) -> str:
    """The reason why the pod matches the rule; empty if it does not."""
    where = f"{pod.namespace}/{pod.name}"
    if rule.exit_codes is not None:
        for container in (*pod.containers, *pod.init_containers):
            code = container.exit_code
            if code and rule.container in (None, container.name) and _is_among(code, rule):
                return f"Container {container.name} for pod {where} failed with exit code {code}"
        return ""
    for condition in pod.conditions:
        if (condition.type, condition.status) in rule.conditions:
            return f"Pod {where} has condition {condition.type}"
    return ""


def _is_among(code: int, rule: PodFailurePolicyRule) -> bool:
    if rule.operator not in ("In", "NotIn"):
        return False
    return (code in (rule.exit_codes or ())) == (rule.operator == "In")


def is_index_failed(failed: bool, match: PolicyMatch, index_failure_count: int, backoff_limit_per_index: int) -> bool:
    """Whether a finished pod fails its index: by the policy, or by exceeding the limit.

    index_failure_count: the failures of this index before the pod.

    Source: isIndexFailed
    """
    if not failed:
        return False
    if match.action == "FailIndex":
        return True
    return match.count_failed and index_failure_count >= backoff_limit_per_index


# Back-off


def get_remaining_backoff_time(
    failures: int,
    seconds_since_last_failure: float,
    default_backoff_seconds: float = DEFAULT_BACKOFF_SECONDS,
    max_backoff_seconds: float = MAX_BACKOFF_SECONDS,
) -> float:
    """The time until the next pod, after consecutive failures. Source: getRemainingTimeForFailuresCount."""
    if failures == 0:
        return 0
    wait = min(default_backoff_seconds * float(2 ** min(failures - 1, 60)), max_backoff_seconds)
    return max(0, wait - seconds_since_last_failure)


def past_backoff_limit_on_failure(restart_policy: str, restarts: Sequence[int], backoff_limit: int) -> bool:
    """Whether containers were restarted too often in place, which only restartPolicy OnFailure does.

    restarts: the count of every container in the pods that are Pending or Running.

    Source: pastBackoffLimitOnFailure
    """
    if restart_policy != "OnFailure":
        return False
    return sum(restarts) >= max(1, backoff_limit)
