"""etcd: one store with a member on each control-plane node. Every committed write gets the next revision.

Source: https://etcd.io/docs/v3.6/learning/api_guarantees/, https://etcd.io/docs/v3.6/op-guide/failures/
"""

from clusterproof import fresh
from clusterproof.models.kubernetes.state import Cluster, Disk
from clusterproof.models.kubernetes.state.names import NodeId
from clusterproof.models.kubernetes.state.static_pods import ETCD, static_pod


def is_up(c: Cluster) -> bool:
    """Whether the store answers: writes and linearizable reads need more than half of the members."""
    members = [static_pod(ETCD, n) for n in c.scope.control_planes]
    return 2 * sum(c.static_pods[m].running for m in members) > len(members)


def answers_on(c: Cluster, n: NodeId) -> bool:
    """Whether the member on a control-plane node answers: it must belong to a majority."""
    return c.static_pods[static_pod(ETCD, n)].running and is_up(c)


def has_its_data(c: Cluster, n: NodeId) -> bool:
    """Whether the member on a control-plane node has its disk. Members that never lose one have no entry."""
    return c.disks.get(n) is not Disk.EMPTY


def has_new_store(c: Cluster) -> bool:
    """Whether the only member has started a new, empty store."""
    return Disk.BEGUN_ANEW in c.disks.values()


def starts_new_store(before: Cluster, after: Cluster) -> bool:
    """Whether a step starts an empty store: then all objects are gone, and nothing was written."""
    return Disk.BEGUN_ANEW in set(after.disks.values()) - set(before.disks.values())


def commit(c: Cluster) -> int:
    """Commit a write: the store gets the next revision, which is returned for the written object."""
    c.etcd.revision = fresh
    return fresh
