"""Preemption: important pods get a place, at the cost of less important ones only.

Source: https://kubernetes.io/docs/concepts/scheduling-eviction/pod-priority-preemption/
"""

from clusterproof import Claims, StepInfo, claim, eventually_always, step
from clusterproof.models.kubernetes.components.preemption import candidates
from clusterproof.models.kubernetes.components.scheduler import priority_of
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import PodId, PreemptingPodId


@eventually_always(name="preemption-makes-room")
def preemption_makes_room(c: Cluster, p: PreemptingPodId) -> Claims:
    """After the last fault, no pod waits for a node that is full of pods with lower priority.

    It may still wait forever if something other than resources keeps it away.
    """
    pod = c.pods.get(p)
    if pod is not None:
        waits = pod.node is None and not pod.deleting
        yield claim(not (waits and candidates(c, p, pod)), "no pod with a lower priority takes its place", p)


def _is_deleted(p: PodId, before: Cluster, after: Cluster) -> bool:
    return not before.pods[p].deleting and (p not in after.pods or after.pods[p].deleting)


@step(name="preemption-spares-the-important")
def preemption_spares_the_important(before: Cluster, after: Cluster, by: StepInfo, p: PreemptingPodId) -> Claims:
    """A preempted pod has a lower priority than the pod that replaces it."""
    if (by.component, by.action) != ("scheduler", "preempt") or by.arguments[0] != p:
        return
    mine = priority_of(before, p, before.pods[p])
    for victim in before.pods.matching(_is_deleted, before, after):
        theirs = priority_of(before, victim, before.pods[victim])
        yield claim(theirs < mine, "a victim has a lower priority", victim, p)
