"""Decision trees that cache a function: each path has the slots that it read on a row, and ends in its result."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from clusterproof.errors import ImpureError, impure

Node = Any
"""An inner node is (slot, {character: node}), a leaf is a result, and None is unknown."""


def insert(root: Node, reads: Sequence[int], row: str | Mapping[int, str], leaf: Any, who: str) -> Node:
    """Add a path to a tree, and return the root.

    row: the character of each slot, at least of those that were read.
    who: the name of the function, for the error.

    Raises ImpureError if the function behaved differently on a row with the same values.
    """
    top: dict[str, Node] = {"": root}
    children, character = top, ""
    for slot in reads:
        node = children.get(character)
        if node is None:
            node = children[character] = (slot, {})
        elif node.__class__ is not tuple or node[0] != slot:
            raise contradiction(who, "read")
        children, character = node[1], row[slot]
    known = children.get(character)
    if known is not None and known != leaf:  # it read more before, or had another result for the same reads
        raise contradiction(who, "read" if known.__class__ is tuple else "did")
    children[character] = leaf
    return top[""]


def contradiction(who: str, did: str) -> ImpureError:
    """The error for a function that does not fit into its tree."""
    return impure(who, f"{did} something else in an equal state")
