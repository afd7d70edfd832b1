"""Finds the folds whose result says nothing about names: they add up what each id is by itself.

Others may show a relation between ids, such as their order, that only some names have. So all that they read counts
as read by the function, which is then tried under all names of these ids.
"""

from __future__ import annotations

from collections.abc import Iterable

from attrs import field

from clusterproof.checker.engines.learned.orbits.classes import IdClass
from clusterproof.checker.engines.learned.orbits.folded import id_type_of, typed_arguments
from clusterproof.checker.engines.learned.orbits.merging import Named, ids_in_paths, ids_in_slot, ids_named
from clusterproof.compiled import Compiled
from clusterproof.data_classes import define
from clusterproof.folds import Fold, Folds


@define(eq=False)
class PlainFolds:
    """The folds of a compiled system with some classes of interchangeable ids."""

    compiled: Compiled
    classes: tuple[IdClass, ...]
    _in_paths: list[tuple[Named, ...]] = field(init=False)

    def __attrs_post_init__(self) -> None:
        self._in_paths = ids_in_paths(self.compiled, self.classes)

    def are_plain(self, folds: Folds, row: str) -> bool:
        """Whether all folds of an evaluation are plain. row: one, or two for a step."""
        return all(self._is_plain(fold, row) for fold in folds.each)

    def _is_plain(self, fold: Fold, row: str) -> bool:
        given = {named for value, hint in typed_arguments(fold) for named in ids_named(value, hint, self.classes)}
        for part in fold.parts:
            own = set(ids_named(part.identity, id_type_of(fold), self.classes))
            seen = given.union(*(self._ids_at(row, place) for place in part.slots))
            if not seen <= own or len(own) > 1 or (fold.collects and own):
                return False
        return True

    def _ids_at(self, row: str, place: int) -> Iterable[Named]:
        slot = place % len(self._in_paths)
        return *self._in_paths[slot], *ids_in_slot(self.compiled, slot, ord(row[place]), self.classes)
