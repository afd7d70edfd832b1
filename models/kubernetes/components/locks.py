"""Locks: of the pods of a workload that declares one, only one at a time is ready. The others are standbys.

A lock needs no state. The pod that is ready holds it, also while it terminates, until it stops or fails its probe.

It keeps the lock on a node that is cut off, too. Kubernetes counts standbys as unavailable, so a rolling update,
OrderedReady or a budget may wait for them forever.
"""

from collections.abc import Iterable

from clusterproof.models.kubernetes.components.container_runtime import runs
from clusterproof.models.kubernetes.components.endpoints import is_ready, really_ready
from clusterproof.models.kubernetes.state import Cluster, Pod
from clusterproof.models.kubernetes.state.names import PodId


def holder(c: Cluster, p: PodId) -> PodId | None:
    """The other pod that holds the lock which this one needs."""
    return next((other for other in c.scope.lock_rivals.get(p, ()) if is_ready(c, other)), None)


def is_standby(c: Cluster, p: PodId) -> bool:
    """Whether a pod runs, and waits for a lock."""
    if p not in c.scope.lock_rivals or p not in c.pods or c.pods[p].deleting:
        return False
    return runs(c, p) and holder(c, p) is not None


def is_ready_or_standby(c: Cluster, p: PodId, pod: Pod) -> bool:
    """Whether a pod is all that its workload can want of it."""
    return really_ready(c, p, pod) or is_standby(c, p)


def expected_ready(c: Cluster, pods: Iterable[PodId], wanted: int) -> int:
    """How many of the wanted pods of a workload are ready in the end."""
    return min(wanted, 1) if any(p in c.scope.lock_rivals for p in pods) else wanted
