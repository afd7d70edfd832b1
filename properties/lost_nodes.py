"""Lost nodes: what happens to their pods once the user has given up the node.

Source: https://kubernetes.io/docs/concepts/cluster-administration/node-shutdown/#non-graceful-node-shutdown
"""

from clusterproof import Claims, Whenever, claim, eventually_always, leads_to
from clusterproof.models.kubernetes.components import node_objects, statefulset_controller
from clusterproof.models.kubernetes.components.endpoints import really_ready
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import NodeId, RemovableNodeId, StatefulSetId

REPLACED = "lost-pods-are-replaced"
GIVING_UP = "delete_node or taint_out_of_service"


@leads_to(name=REPLACED, needs=(GIVING_UP,))
def lost_pods_are_removed(c: Cluster, n: RemovableNodeId) -> Whenever:
    """No pod stays on a deleted Node, or Terminating on one that is out of service."""
    gone = not node_objects.exists(c, n)
    given_up = gone or node_objects.is_out_of_service(c, n)
    staying = given_up and any(pod.node == n and (gone or pod.deleting) for pod in c.pods.values())
    return Whenever(given=staying, then=not staying)


@eventually_always(name=REPLACED, needs=(GIVING_UP,))
def stateful_sets_outlive_lost_nodes(c: Cluster, s: StatefulSetId) -> Claims:
    """Once the user has given up every lost worker, a StatefulSet runs all its pods again.

    The user may take any time for this, or never do it. Nothing is claimed while a lost worker still waits for it.
    """
    stateful_set = c.stateful_sets.get(s)
    if stateful_set is None or any(_waits_for_the_user(c, n) for n in c.scope.nodes):
        return
    start = statefulset_controller.manifest_of(c, s).start
    held = statefulset_controller.pods_of(c, s)
    ready = {ordinal for ordinal, p, pod in held if really_ready(c, p, pod)}
    wanted = range(start, start + stateful_set.replicas)
    blame = [p for ordinal, p, _ in held if ordinal not in ready]
    yield claim(ready.issuperset(wanted), "every desired pod of the StatefulSet is running and ready", s, *blame)


def _waits_for_the_user(c: Cluster, n: NodeId) -> bool:
    """Whether a worker is lost forever, but its Node still exists as if it were not."""
    return c.machines[n].lost and not node_objects.is_given_up(c, n)
