"""The dependencies of a pod: the Services and quorums that its probes and its start need."""

from __future__ import annotations

from typing import Literal

from clusterproof.data_classes import frozen

Effect = Literal["startup", "liveness", "readiness", "init-waits", "init-fails", "exits"]
"""The effect while a dependency is down.

A probe fails, an init container waits or fails, or the application exits as soon as it starts.
"""


@frozen(kw_only=True)
class Need:
    """A dependency of a pod's containers on a Service, or on a quorum of their own workload."""

    target: str
    """Such as `Service/shop/db`. For a quorum it is the workload itself, such as `StatefulSet/shop/db`."""
    effect: Effect
    pods: int = 1
    """The number of pods that the target needs to be available."""
    container: str = ""
    """The init container that waits or fails."""
