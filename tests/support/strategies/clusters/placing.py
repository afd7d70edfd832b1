"""Places the pods of a drawn cluster, and then gives the nodes a little more room than that needs.

Nothing here knows how a check counts.
"""

from collections import Counter
from collections.abc import Iterator, Mapping
from random import Random

from support.kubernetes.tight_clusters import PENDING
from support.strategies.clusters.parts import (
    App,
    DrawnCluster,
    Health,
    Node,
)


def _placed(cluster: DrawnCluster) -> Iterator[tuple[App, Node]]:
    return ((app, node) for app in cluster.apps for node in cluster.nodes for n in app.homes if n == node.name)


def allows(cluster: DrawnCluster, app: App, node: Node) -> bool:
    """Return whether a pod can be on a node. A spread says nothing, because a running cluster may be skewed."""

    def has(term: tuple[str, str] | None, owner: App, other: App, there: Node) -> bool:
        if term is None or owner.namespace != other.namespace:
            return False
        return other.name == term[0] and there.domain(term[1]) == node.domain(term[1])

    placed = [*_placed(cluster)]
    if any(has(app.avoids, app, other, there) or has(other.avoids, other, app, there) for other, there in placed):
        return False
    if app.follows and not any(has(app.follows, app, other, there) for other, there in placed):
        return False
    return app.may_use(node) and node.health is not Health.NOT_READY and not node.is_spare


def place(chance: Random, cluster: DrawnCluster) -> bool:
    """Give each pod a node, and return whether the rules have allowed that. A cordon may have come after the pods."""
    is_spread_out = chance.random() < 0.5  # equal nodes then have the least room to spare
    for app in cluster.apps:
        if app.kind == "DaemonSet":
            app.homes = [each.name for each in cluster.nodes if app.may_use(each)]
            continue
        usable = [each for each in cluster.nodes if each.health is Health.OPEN or app.row in cluster.placement]
        for _ in range(app.replicas):
            allowed = [each.name for each in usable if allows(cluster, app, each)]
            if not allowed:
                return False
            chance.shuffle(allowed)
            pods = Counter(node.name for _, node in _placed(cluster))
            app.homes = [*app.homes, min(allowed, key=pods.__getitem__) if is_spread_out else allowed[0]]
    return True


def size_nodes(chance: Random, cluster: DrawnCluster) -> dict[str, Counter[str]]:
    """Give the nodes a size at or above their load, and return the room that is left."""
    loads = {each.name: Counter[str]() for each in cluster.nodes}
    for app, node in _placed(cluster):
        loads[node.name] += app.size
    are_equal, counts_pods = chance.random() < 0.6, chance.random() < 0.15
    common = chance.choice((0, 0, 0, 0, 1, 1, 2))
    for node in cluster.nodes:
        models = loads.values() if are_equal else [loads[node.name]]
        slack = common if are_equal else chance.choice((0, 0, 0, 1, 2, 3))
        if node.is_spare:
            models, slack = [loads[node.name] + each.size for each in cluster.apps], 0
        node.size = Counter({key: max(1, max(each[key] for each in models) + slack) for key in ("cpu", "memory")})
        node.size["pods"] = max(1, max(each["pods"] for each in models) + slack // 2) if counts_pods else 110
    return {each.name: each.size - loads[each.name] for each in cluster.nodes}


def add_pending_pod(chance: Random, cluster: DrawnCluster, free: Mapping[str, Counter[str]]) -> None:
    """Add a replica that fits no node now, if the input shows a Deployment that is so large, and preempts nobody."""
    shown = (each for each in cluster.apps if each.row in cluster.placement and each.kind == "Deployment")
    open_nodes = [each for each in cluster.nodes if each.health is Health.OPEN]
    large = [app for app in shown if not any(app.may_use(each) and app.size <= free[each.name] for each in open_nodes)]
    if patient := [each for each in large if not each.is_urgent]:
        app = chance.choice(patient)
        app.replicas, app.homes = app.replicas + 1, [*app.homes, PENDING]
