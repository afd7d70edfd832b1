"""The autoscaling part of a cluster's state: objects, the controller's memory, and the CPU demand."""

from typing import NewType

from clusterproof import Map, Serial, Timer, field, state

Size = NewType("Size", int)
"""A number of replicas that an autoscaler may recommend."""

Period = NewType("Period", int)
"""The period of a scaling policy, in seconds."""


@state
class HorizontalPodAutoscaler:
    """A HorizontalPodAutoscaler object."""

    resource_version: Serial = field(default=0, display=".metadata.resourceVersion")
    exists: bool = field(default=False, display="")
    current_replicas: int = field(default=0, display=".status.currentReplicas")
    desired_replicas: int = field(default=0, display=".status.desiredReplicas")
    current: int | None = field(default=None, display=".status.currentMetrics[0]")
    """The last measured value of the first metric, in percent of the requests or in millicores per pod."""


@state
class RecentChange:
    """The numbers of pods that were added and removed within the period of a scaling policy."""

    up: int = field(default=0, display=" pods added of late")
    down: int = field(default=0, display=" pods taken of late")
    counts: Timer = field(default=Timer(), display=" period of the policy")
    """The time until these changes no longer count."""


@state
class AutoscalerMemory:
    """The controller's memory about an autoscaler, which a restart clears."""

    recommended: int | None = field(default=None, display=" recommendation")
    """The recommendation of the last sync; None before the first."""
    keeps_up: Map[Size, Timer] = field(default=Map({}), display=" recommended of late")
    """For each earlier recommendation, how long it still prevents scaling down below it."""
    keeps_down: Map[Size, Timer] = field(default=Map({}), display=" recommended of late, for scaling up")
    """For each earlier recommendation, how long it still prevents scaling up beyond it."""
    changes: Map[Period, RecentChange] = field(default=Map({}), display=" change of the last seconds")
    pause: Timer = field(default=Timer(), display=" next round")
    """The time until the next sync."""


@state
class CpuDemand:
    """The CPU that the pods of a workload need together, in millicores. It is not an API object."""

    millicores: int = field(default=0, display=" millicores")
