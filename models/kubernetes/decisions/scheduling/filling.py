"""Whether some pods can fill nodes so that one more pod fits on none, wherever the scheduler puts them."""

from collections.abc import Mapping, Sequence
from math import prod

Amounts = Mapping[str, int]
"""By resource. A pod itself counts under `pods`."""


def fits(request: Amounts, free: Amounts) -> bool:
    """Whether a request fits into the free room of a node. A missing resource is unlimited."""
    return all(amount <= free[name] for name, amount in request.items() if name in free)


def may_fill(free: Sequence[Amounts], count: int, request: Amounts, others: Sequence[tuple[Amounts, int]]) -> bool:
    """Whether other pods may fill `count` of some nodes, so that a request fits on none of these. False is a proof.

    free: the room on each node; a missing resource is unlimited. others: each kind of pod with its number.

    >>> two = [{"cpu": 4000, "memory": 8}] * 2
    >>> [may_fill(two, 2, {"cpu": 1000, "memory": 2}, [({"cpu": 1000, "memory": 2}, n)]) for n in (7, 8)]
    [False, True]
    """
    others = [(each, number) for each, number in others if number > 0]
    total = {name: sum(each.get(name, 0) * number for each, number in others) for name in request}
    gaps, may_stay_open = list[Amounts](), len(free) - count
    for room in free:
        # A node is full once the others take its gap in any one resource.
        gap = {name: room[name] - request[name] + 1 for name in request if name in room}
        if min(gap.values(), default=1) <= 0:
            count -= 1
        elif within_reach := {name: amount for name, amount in gap.items() if amount <= total[name]}:
            gaps.append(within_reach)
        elif (may_stay_open := may_stay_open - 1) < 0:
            return False
    if count <= 0 or count > len(gaps):
        return count <= 0
    return _weigh_enough(gaps, count, others) and _are_enough(gaps, count, others)


def _weigh_enough(gaps: Sequence[Amounts], count: int, others: Sequence[tuple[Amounts, int]]) -> bool:
    """Give each resource a price, and each pod the weight of its dearest request.

    The pods that take a gap then weigh at least its price, whichever resource runs out. That holds for any prices, and
    those that make a typical gap equally dear in each resource give the best bound.
    """
    sizes = {name: sorted(gap[name] for gap in gaps if name in gap) for name in set[str]().union(*gaps)}
    typical = {name: found[len(found) // 2] for name, found in sizes.items()}
    price = {name: prod(typical.values()) // amount for name, amount in typical.items()}
    needed = sorted(min(amount * price[name] for name, amount in gap.items()) for gap in gaps)
    weight = sum(number * max(each.get(name, 0) * price[name] for name in price) for each, number in others)
    return sum(needed[:count]) <= weight


def _are_enough(gaps: Sequence[Amounts], count: int, others: Sequence[tuple[Amounts, int]]) -> bool:
    """A pod cannot be divided, so each gap takes a whole number of even the largest ones."""
    largest = {name: max(each.get(name, 0) for each, _ in others) for name in set[str]().union(*gaps)}
    needed = sorted(min(-(-amount // largest[name]) for name, amount in gap.items()) for gap in gaps)
    return sum(needed[:count]) <= sum(number for _, number in others)
