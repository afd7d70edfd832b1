"""Finds out whether the nodes that an autoscaler or a provider may add would end a shortage."""

from collections import Counter
from collections.abc import Sequence

from clusterproof.checker.k8s.cluster.packing.load import take
from clusterproof.checker.k8s.recovery.capacity.moving import Order, Removal
from clusterproof.checker.k8s.recovery.room.growth import Growth, Offer
from clusterproof.models.kubernetes.decisions.scheduling.filling import fits
from clusterproof.wording import series


def added_by(growth: Growth | None, removal: Removal, orders: Sequence[Order]) -> str:
    """Who adds the nodes for the pods that these orders leave without room; empty if some pod would get none."""
    if growth is None or not orders:
        return ""
    added = [_new_nodes(growth, removal, each) for each in orders]
    return series(sorted({each.pool.by for nodes in added for each in nodes})) if all(added) else ""


def lost_autoscalers(growth: Growth, removal: Removal, order: Order) -> set[str]:
    """The autoscalers that have no pod at the end of an order, and so add no node."""
    struck = {pods.name for pods, _ in removal.leaving} | {each.pods.name for each in order.moved}
    running = {pods.name for n, there in order.after.on_node.items() if n not in removal.lost for pods, _ in there}
    return {each.by for each in growth.pools if each.run_by & struck and not each.run_by & running}


def _new_nodes(growth: Growth, removal: Removal, order: Order) -> list[Offer]:
    """The nodes that take all pods without room; none if there are not enough."""
    added: list[tuple[Offer, Counter[str]]] = []
    waiting, lost = order.without_room, lost_autoscalers(growth, removal, order)
    for pod in waiting:
        originals = pod.nodes if removal.event.loses_a_zone else (*pod.nodes, *pod.pods.allowed & {*removal.lost})
        offers = (each for each in growth.offers(pod.pods, removal.event, originals) if each.pool.by not in lost)
        usable = [each for each in offers if not each.pool.only_for_drains or each.like.name in removal.lost]
        shares = (free for each, free in added if each in usable and fits(pod.pods.requests, free))
        has_rival = any(each is not pod and each.pods.name in pod.pods.rivals for each in waiting)
        room = None if has_rival else next(shares, None)
        if room is None:
            taken = [each.like.name for each, _ in added]
            possible = [each for each in usable if each.pool.more_like(each.like, taken)]
            if not possible:
                return []
            offer = max(possible, key=lambda each: each.free.get("cpu", 0))
            room = Counter(offer.free)
            added.append((offer, room))
        take(room, pod.pods.requests)
    return [each for each, _ in added]
