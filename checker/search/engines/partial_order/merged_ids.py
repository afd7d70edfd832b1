"""Extends a check of the kept states to those that symmetry reduction has left out."""

from collections.abc import Callable, Collection, Iterable
from functools import cached_property
from typing import Any

from attrs import field

from clusterproof.checker.search.engines.learned.orbits.classes import IdClass
from clusterproof.checker.search.engines.learned.orbits.merging import equivalent_slots
from clusterproof.checker.search.engines.learned.orbits.relevant_renamings import RelevantRenamings
from clusterproof.checker.search.symmetry.renaming import Renamer
from clusterproof.claims import Property
from clusterproof.components import Action
from clusterproof.data_classes import define
from clusterproof.equal_names import is_declared_to_ignore_names
from clusterproof.runtime.compiled import Compiled

Function = Action[Any] | Property[Any]

Probe = Callable[[str], Collection[int]]
"""Evaluates something on a row, and returns the slots that it has read."""


@define(eq=False)
class MergedIds:
    """The ids by which a search has merged states."""

    compiled: Compiled
    classes: Collection[tuple[Any, frozenset[Any]]]
    """Pairs of id type and ids, as in `EngineRun.alike`."""
    _renamings: RelevantRenamings = field(init=False)

    def __attrs_post_init__(self) -> None:
        self._renamings = RelevantRenamings(self.compiled, _joined(self.classes))

    def with_equals(self, slots: Collection[int]) -> set[int]:
        """The slots, and the same fields of all ids that are interchangeable with theirs."""
        return {each for slot in slots for each in self._equal_slots.get(slot, (slot,))}

    @cached_property
    def _equal_slots(self) -> dict[int, list[int]]:
        return equivalent_slots(self.compiled, self._renamings.classes)

    def under_renamings(self, functions: Iterable[Function | None], probe: Probe) -> Probe:
        """Extend a probe to all renamings of its state, because the search has kept only one of them.

        functions: the functions that the probe evaluates. If they ignore names, the probe stays as it is.
        The new probe raises TooManyRenamingsError if too many renamings matter.
        """
        if not self._renamings.classes or all(
            each is not None and is_declared_to_ignore_names(each) for each in functions
        ):
            return probe

        def probe_all(row: str) -> Collection[int]:
            first = probe(row)
            seen = dict.fromkeys(first)

            def probe_renamed(renamer: Renamer) -> Collection[int]:
                read = probe(renamer.row(row))
                seen.update(dict.fromkeys([renamer.back[slot] for slot in read]))
                return read

            self._renamings.failing(row, first, probe_renamed, seen)
            return seen

        return probe_all


def _joined(classes: Iterable[tuple[Any, frozenset[Any]]]) -> tuple[IdClass, ...]:
    """Merge classes that share ids, because their renamings together permute all of their ids."""
    found: list[tuple[Any, frozenset[Any]]] = []
    for hint, ids in classes:
        shared = [other for other in found if other[0] is hint and not ids.isdisjoint(other[1])]
        found = [other for other in found if other not in shared]
        found.append((hint, ids.union(*(other for _, other in shared))))
    return tuple(
        IdClass(hint=hint, ids=tuple(sorted(ids, key=str)), declared=False, pooled=False) for hint, ids in found
    )
