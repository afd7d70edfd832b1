"""The short table of nodes and pods as which a state prints."""

from collections.abc import Mapping

from clusterproof import Table
from clusterproof.models.kubernetes.state.names import NodeId, PodId
from clusterproof.models.kubernetes.state.nodes import ConditionStatus, Machine, Node
from clusterproof.models.kubernetes.state.pods import Container, Pod
from clusterproof.wording import aligned


def nodes_text(nodes: Mapping[NodeId, Node], machines: Mapping[NodeId, Machine]) -> str:
    """What the API server says about each node, and what its machine really does."""
    rows = [("NODE", "STATUS", "MACHINE")]
    for n, node in nodes.items():
        status = "Ready" if node.ready is ConditionStatus.TRUE else "NotReady"
        status += ",SchedulingDisabled" if node.unschedulable else ""
        status += ",NoExecute" if node.unreachable_no_execute else ""
        rows.append((n, status, "down" if not machines[n].up else "up" if machines[n].link else "cut off"))
    return "\n".join(aligned(rows))


def pods_text(pods: Table[PodId, Pod], containers: Table[PodId, Container]) -> str:
    """A table with a row for each pod: its status in the API server, and the real state of its container.

    A deleted pod keeps its row while its container exists.
    """
    rows = [("POD", "STATUS", "READY", "NODE", "CONTAINER")]
    for p in dict.fromkeys((*pods, *containers)):
        container = containers[p].state.value if p in containers else "-"
        if (pod := pods.get(p)) is None:
            rows.append((p, "Deleted", "no", containers[p].node or "-", container))
        else:
            status = "Terminating" if pod.deleting else pod.phase.value
            rows.append((p, status, "yes" if pod.ready else "no", pod.node or "-", container))
    return "\n".join(aligned(rows))
