"""The user gives up a machine: takes it out of load balancers, deletes its Node, or takes it out of service.

The last two tell the cluster that nothing runs there any more, without any check. With `only_if_down` the user acts
only while the machine is down. Source:
https://kubernetes.io/docs/concepts/cluster-administration/node-shutdown/#non-graceful-node-shutdown

A deleted Node comes back when its kubelet restarts, ready and without taints. Control-plane nodes cannot be deleted.
"""

from clusterproof import require
from clusterproof.models.kubernetes.components import apiserver, node_objects
from clusterproof.models.kubernetes.components.kubectl_jobs import user as user  # noqa: PLC0414  (whose further actions these are)
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import ExcludableNodeId, RemovableNodeId

TAINT_WRITES = ("removable_nodes.out_of_service", "nodes.resource_version", *apiserver.COMMIT)


def _require_allowed(c: Cluster, action: str, n: RemovableNodeId) -> None:
    """Not enabled for a node outside the scope, or with `only_if_down` while its machine runs."""
    require(n in c.scope.user.targets.get(action, ()) and node_objects.exists(c, n))
    require((action, n) not in c.scope.user.only_if_down or not c.machines[n].up)


@user.action(writes=("removable_nodes", "nodes", *apiserver.COMMIT))
def delete_node(c: Cluster, n: RemovableNodeId) -> None:
    """`kubectl delete node`: the object disappears at once, and the machine keeps running."""
    _require_allowed(c, "delete_node", n)
    node_objects.remove(c, n)
    apiserver.update(c, c.nodes[n])


@user.action(writes=("excluded", "nodes.resource_version", *apiserver.COMMIT))
def exclude_from_balancers(c: Cluster, n: ExcludableNodeId) -> None:
    """`kubectl label node NODE node.kubernetes.io/exclude-from-external-load-balancers=true`."""
    require(node_objects.exists(c, n) and not c.excluded[n])
    c.excluded[n] = True
    apiserver.update(c, c.nodes[n])


@user.action(writes=TAINT_WRITES)
def taint_out_of_service(c: Cluster, n: RemovableNodeId) -> None:
    """`kubectl taint nodes NODE node.kubernetes.io/out-of-service=nodeshutdown:NoExecute`."""
    _require_allowed(c, "taint_out_of_service", n)
    require(not node_objects.is_out_of_service(c, n))
    c.removable_nodes[n].out_of_service = True
    apiserver.update(c, c.nodes[n])


@user.action(writes=TAINT_WRITES)
def untaint_out_of_service(c: Cluster, n: RemovableNodeId) -> None:
    """`kubectl taint nodes NODE node.kubernetes.io/out-of-service-`: the node takes pods again."""
    _require_allowed(c, "untaint_out_of_service", n)
    require(node_objects.is_out_of_service(c, n))
    c.removable_nodes[n].out_of_service = False
    apiserver.update(c, c.nodes[n])
