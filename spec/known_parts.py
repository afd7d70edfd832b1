"""Remembers what built-in functions found for single ids in `count`, `total` and `matching`.

Two states usually differ in a few objects. For all others, a count finds the same again without calling its function.
"""

from __future__ import annotations

from typing import Any

from attrs import field

from clusterproof.data_classes import define
from clusterproof.decision_trees import Node, insert
from clusterproof.folds import Part


@define(eq=False)
class KnownParts:
    """What one function found for each id, with the same other arguments.

    trees: per id a decision tree whose leaves are Parts.
    """

    name: str
    trees: dict[Any, Node] = field(init=False, factory=dict)

    def find(self, identity: Any, row: str) -> Part | None:
        """What is known for an id on a row; None if it has to be evaluated."""
        node = self.trees.get(identity)
        while node.__class__ is tuple:
            node = node[1].get(row[node[0]])
        part: Part | None = node
        return part

    def keep(self, part: Part, row: str) -> None:
        """Remember what was found on a row. Raises ImpureError if the function read otherwise before."""
        if any(slot >= len(row) for slot in part.slots):  # of the state after a step
            return
        self.trees[part.identity] = insert(self.trees.get(part.identity), part.slots, row, part, self.name)
