"""Decision trees that cache a function: each path has the slots that it read on a row, and ends in its result.

A function of ten pods reads hundreds of slots, and few of their values decide which slot it reads next. So a node has
all slots up to the next such decision. This takes a fraction of the time and memory of one node for each slot.
"""

import math
from operator import itemgetter
from typing import Any

from attrs import field

from clusterproof.data_classes import define
from clusterproof.errors import impure

Tree = Any
"""An inner node is (getter of its slots, {characters: subtree}, slots), a leaf is a result, and None is unknown."""


class Trees(dict[object, Tree]):
    """A tree for each of several functions, by any key."""

    __slots__ = ()

    def find(self, key: object, row: str) -> Any:
        """The result for a row; None if it is unknown."""
        tree: Tree = self.get(key)
        while tree.__class__ is tuple:  # as `find`, without one more call
            tree = tree[1].get(tree[0](row))
        return tree

    def add(self, key: object, reads: tuple[int, ...], row: str, leaf: Any, who: str) -> None:
        """Add the result for a row: see `insert`."""
        self[key] = insert(self.get(key), reads, row, leaf, who)


@define(eq=False)
class SharedCache:
    """What several searches of one system need to find out only once."""

    results: Trees = field(factory=Trees)
    """The evaluations of each instance of an action and of a property."""
    classes: dict[object, Any] = field(factory=dict)
    """The classes of ids that seem interchangeable, by the id types that are known not to be."""
    room: float = math.inf
    """The number of further results that it takes."""

    def add(self, key: object, reads: tuple[int, ...], row: str, result: Any, who: str) -> None:
        """Add the result for a row, if there is room: see `insert`."""
        if self.room:
            self.room -= 1
            self.results.add(key, reads, row, result, who)


def find(tree: Tree, row: str) -> Any:
    """The result for a row; None if it is unknown."""
    while tree.__class__ is tuple:
        tree = tree[1].get(tree[0](row))
    return tree


def insert(tree: Tree, reads: tuple[int, ...], row: str, leaf: Any, who: str) -> Tree:
    """Add the result for a row to a tree, and return the root.

    reads: the slots that the function read, in order.
    who: the name of the function, for the error.

    Raises ImpureError if the function behaved differently on a row with the same values.
    """
    top: dict[object, Tree] = {None: tree}
    children, values, done, node = top, None, 0, tree
    while node.__class__ is tuple:
        slots = reads[done : done + len(node[2])]
        if slots != node[2]:
            common = next((place for place, slot in enumerate(slots) if slot != node[2][place]), len(slots))
            if not common:
                raise impure(who, "read something else in an equal state")
            node = children[values] = _split(node, common)
        children, values, done = node[1], node[0](row), done + len(node[2])
        node = children.get(values)
    rest = reads[done:]
    if node is not None and (rest or node != leaf):
        raise impure(who, f"{'read' if rest else 'did'} something else in an equal state")
    if rest:
        read = itemgetter(*rest)
        leaf = read, {read(row): leaf}, rest
    children[values] = leaf
    return top[None]


def _split(node: Tree, count: int) -> Tree:
    """Split a node in two levels, so that the first reads only `count` of its slots."""
    _, children, slots = node
    first, rest = slots[:count], slots[count:]
    of_first, of_rest, read_rest = itemgetter(*range(count)), itemgetter(*range(count, len(slots))), itemgetter(*rest)
    between: dict[object, Tree] = {}
    for values, child in children.items():
        between.setdefault(of_first(values), (read_rest, {}, rest))[1][of_rest(values)] = child
    return itemgetter(*first), between, first
