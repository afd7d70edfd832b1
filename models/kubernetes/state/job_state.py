"""The state of Jobs, and the controller's data about their pods."""

from enum import Enum

from clusterproof import Serial, Timer, field, state


class JobEnd(Enum):
    """The outcome of a Job, once it is known."""

    OPEN = "-"
    COMPLETE = "SuccessCriteriaMet"
    FAILED = "FailureTarget"


class PodCount(Enum):
    """How a finished pod is counted."""

    OPEN = "-"
    """The controller has not recorded the pod yet."""
    SUCCEEDED = "succeeded"
    """The pod is in status.uncountedTerminatedPods.succeeded of its Job."""
    FAILED = "failed"
    """The pod is in status.uncountedTerminatedPods.failed of its Job."""
    LET_GO = "let go"
    """The pod will not be counted."""


@state
class Job:
    """A Job object."""

    uid: Serial = field(default=0, display=".metadata.uid")
    resource_version: Serial = field(default=0, display=".metadata.resourceVersion")
    deleting: bool = field(default=False, display=".metadata.deletionTimestamp")
    manifest: int = field(default=0, display=".metadata.annotations[last-applied]")
    """The number of the last applied manifest, which is also its spec."""
    started: bool = field(default=False, display=".status.startTime")
    suspended: bool | None = field(default=None, display=".status.conditions[Suspended]")
    active: int = field(default=0, display=".status.active")
    succeeded: int = field(default=0, display=".status.succeeded")
    failed: int = field(default=0, display=".status.failed")
    completed_indexes: str = field(default="", display=".status.completedIndexes")
    failed_indexes: str = field(default="", display=".status.failedIndexes")
    target: JobEnd = field(default=JobEnd.OPEN, display=".status.conditions")
    """The outcome, once it is known."""
    reason: str = field(default="", display=".status.conditions[].reason")
    finished: bool = field(default=False, display=" finished")
    """Whether the condition Complete or Failed reports the outcome."""
    deadline: Timer = field(default=Timer(), display=".spec.activeDeadlineSeconds")
    """The remaining time of activeDeadlineSeconds."""
    ttl: Timer = field(default=Timer(), display=".spec.ttlSecondsAfterFinished")
    failures: int = field(default=0, display=" failures in a row")
    """The number of consecutive failures, in the controller's memory."""
    back_off: Timer = field(default=Timer(), display=" back-off")
    """The time until the next pod may be created, in the controller's memory."""


@state
class JobPod:
    """The tracking of a Job's pod, until the finished pod is counted. The pod's id stays in use until then."""

    finalizer: bool = field(default=True, display=".metadata.finalizers[job-tracking]")
    """Whether the pod has the finalizer batch.kubernetes.io/job-tracking."""
    count: PodCount = field(default=PodCount.OPEN, display=" uncounted end")
    index_failures: int = field(default=0, display=".metadata.annotations[job-index-failure-count]")
    """The number of earlier failures of its completion index."""
    back_off: Timer = field(default=Timer(), display=" back-off of its index")
    """The time until its index may get the next pod."""


@state
class CronJob:
    """A CronJob object, and the progress of its schedule."""

    uid: Serial = field(default=0, display=".metadata.uid")
    resource_version: Serial = field(default=0, display=".metadata.resourceVersion")
    manifest: int = field(default=0, display=".metadata.annotations[last-applied]")
    last_schedule: int = field(default=0, display=".status.lastScheduleTime")
    """The number of the last scheduled time that the controller has handled."""
    passed: int = field(default=0, display=" times that have passed")
    """How many scheduled times have passed."""
    next: Timer = field(default=Timer(), display=" next time")
    """The time until the next scheduled time."""
    deadline: Timer = field(default=Timer(), display=".spec.startingDeadlineSeconds")
    """The remaining time of startingDeadlineSeconds, counted from the last scheduled time."""
