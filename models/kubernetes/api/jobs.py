"""Jobs and CronJobs as plain frozen values: the content of a manifest after defaulting."""

from attrs import Factory

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api import defaults
from clusterproof.models.kubernetes.api.metadata import LabelSelector, ObjectMeta, Source
from clusterproof.models.kubernetes.api.pods import PodTemplate


@frozen(kw_only=True)
class PodFailurePolicyRule:
    """One rule of a Job's podFailurePolicy, for exit codes or for conditions."""

    action: str
    """Ignore, Count, FailIndex or FailJob."""
    container: str | None = None
    operator: str = ""
    """In or NotIn."""
    exit_codes: tuple[int, ...] | None = None
    conditions: tuple[tuple[str, str], ...] = ()
    """Pairs of type and status, one of which must match."""


@frozen
class SuccessPolicyRule:
    """One rule of a Job's successPolicy."""

    indexes: str | None = None
    """The indexes that must succeed, such as "0,2-3"; None for any."""
    count: int | None = None
    """How many of them must succeed; None for all."""


@frozen(kw_only=True)
class Job:
    """A Job."""

    metadata: ObjectMeta
    template: PodTemplate = Factory(PodTemplate)
    parallelism: int = 1
    completions: int | None = 1
    """None for a work queue."""
    indexed: bool = False
    backoff_limit: int = defaults.BACKOFF_LIMIT
    backoff_limit_per_index: int | None = None
    max_failed_indexes: int | None = None
    active_deadline_seconds: int | None = None
    ttl_seconds_after_finished: int | None = None
    suspend: bool = False
    pod_replacement_policy: str = "TerminatingOrFailed"
    """TerminatingOrFailed or Failed."""
    pod_failure_policy: tuple[PodFailurePolicyRule, ...] = ()
    success_policy: tuple[SuccessPolicyRule, ...] = ()
    selector: LabelSelector | None = None
    """None if the API server creates one from the Job's uid."""
    source: Source


@frozen(kw_only=True)
class CronJob:
    """A CronJob."""

    metadata: ObjectMeta
    schedule: str
    job: Job
    """The Job that is created at each scheduled time."""
    time_zone: str = ""
    suspend: bool = False
    concurrency_policy: str = "Allow"
    """Allow, Forbid or Replace."""
    starting_deadline_seconds: int | None = None
    successful_jobs_history_limit: int = defaults.CRON_JOB["successfulJobsHistoryLimit"]
    failed_jobs_history_limit: int = defaults.CRON_JOB["failedJobsHistoryLimit"]
    source: Source
