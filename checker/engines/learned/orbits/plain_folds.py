"""Finds the folds whose result says nothing about names: they add up what each id is by itself.

Others may show a relation between ids, such as their order, that only some names have. So all that they read counts
as read by the function, which is then tried under all names of these ids.
"""

from __future__ import annotations

from clusterproof.checker.engines.learned.orbits.all_names import AllNames
from clusterproof.checker.engines.learned.orbits.folded import id_type_of, typed_arguments
from clusterproof.checker.engines.learned.orbits.merging import ids_named
from clusterproof.folds import Fold


def is_plain(fold: Fold, row: str, names: AllNames) -> bool:
    """Whether a fold collects no interchangeable ids, and looks at one at a time. row: one, or two for a step."""
    slots = len(names.compiled.schema.slots)
    given = {named for value, hint in typed_arguments(fold) for named in ids_named(value, hint, names.classes)}
    for part in fold.parts:
        own = set(ids_named(part.identity, id_type_of(fold), names.classes))
        seen = given.union(*(names.ids_at(place % slots, row[place]) for place in part.slots))
        if not seen <= own or len(own) > 1 or (fold.collects and own):
            return False
    return True
