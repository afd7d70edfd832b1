"""Caches the results of built-in functions for single ids in `count`, `total` and `matching`.

Two states usually differ in a few objects. For all other objects, a fold need not call its function again.
"""

from __future__ import annotations

from typing import Any

from attrs import field

from clusterproof.data_classes import define
from clusterproof.runtime.folds import FoldPart
from clusterproof.runtime.radix_trees import Tree, find, insert


@define(eq=False)
class FoldCache:
    """The results of one function for each id, with the same other arguments."""

    name: str
    trees: dict[Any, Tree] = field(init=False, factory=dict)
    """A decision tree for each id."""

    def find(self, identity: Any, row: str) -> FoldPart | None:
        """The cached result for an id on a row; None if it has to be evaluated."""
        part: FoldPart | None = find(self.trees.get(identity), row)
        return part

    def add(self, part: FoldPart, row: str) -> None:
        """Cache a result. Raises ImpureError if it contradicts an earlier one."""
        if any(slot >= len(row) for slot in part.slots):  # it has read the state after a step
            return
        self.trees[part.identity] = insert(self.trees.get(part.identity), part.slots, row, part, self.name)
