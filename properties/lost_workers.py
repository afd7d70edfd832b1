"""Which workers are away in a check of events, and who has taken them.

Only a fault or the user excuses anything. A worker that a test's own action has stopped or drained is no fault,
because that action could otherwise hide its own damage.
Source: the project's own; see docs/adr/own-actions.md.
"""

from clusterproof.models.kubernetes.components.lost_zones import nodes_in_zone_of
from clusterproof.models.kubernetes.state import Cluster, DrainState
from clusterproof.models.kubernetes.state.names import NodeId
from clusterproof.models.kubernetes.state.nodes import OwnStop
from clusterproof.models.kubernetes.state.scope import ClusterScope


def lost_workers(c: Cluster) -> list[NodeId]:
    """The workers that a fault has taken for ever, if the check excuses anything for them."""
    if not c.scope.excuses_lost_workers:
        return []
    return [n for n in c.scope.nodes if c.machines[n].lost and not is_shut_down(c, n)]


def is_shut_down(c: Cluster, n: NodeId) -> bool:
    """Whether an own action has stopped a machine."""
    return n in c.shutdowns and c.shutdowns[n].by_own is not OwnStop.NONE


def removed_workers(c: Cluster) -> list[NodeId]:
    """The workers that own actions have stopped before the loss, or that were not healthy anyway.

    The loss then strikes a smaller cluster. The runs without a loss judge whether those stops do any harm.
    """
    return [n for n, each in c.shutdowns.items() if each.by_own is OwnStop.AWAY]


def is_another_worker_away(c: Cluster) -> bool:
    """Whether a fault or the user has stopped, cut off or drained a node beside a lost worker or zone."""
    together = lost_with(c.scope, lost_workers(c)[0])
    return any(_is_struck(c, n) or _is_drained_by_the_user(c, n) for n in c.scope.nodes if n not in together)


def _is_struck(c: Cluster, n: NodeId) -> bool:
    return not (c.machines[n].up and c.machines[n].link) and not is_shut_down(c, n)


def _is_drained_by_the_user(c: Cluster, n: NodeId) -> bool:
    return c.drains[n] is not DrainState.NONE and not (n in c.shutdowns and c.shutdowns[n].has_own_drain)


def lost_with(scope: ClusterScope, n: NodeId) -> set[NodeId]:
    """A lost node, and those that the same event takes."""
    return {n, *nodes_in_zone_of(scope, n)} if scope.zones_may_be_lost else {n}
