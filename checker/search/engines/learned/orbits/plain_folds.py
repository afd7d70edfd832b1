"""Finds *plain* folds, whose result cannot reveal names: each term depends on one id alone.

Other folds may reveal a relation between ids, such as their order, that holds only under some renamings. So their reads
count as reads of the function itself, which is then tested under all renamings of these ids.
"""

from clusterproof.checker.search.engines.learned.orbits.folded import id_type_of, typed_arguments
from clusterproof.checker.search.engines.learned.orbits.merging import ids_named
from clusterproof.checker.search.engines.learned.orbits.relevant_renamings import RelevantRenamings
from clusterproof.runtime.folds import Fold


def is_plain(fold: Fold, row: str, names: RelevantRenamings) -> bool:
    """Whether a fold collects no interchangeable ids, and inspects one at a time. For a step, `row` is two rows."""
    slots = len(names.compiled.schema.slots)
    given = {named for value, hint in typed_arguments(fold) for named in ids_named(value, hint, names.classes)}
    for part in fold.parts:
        own = set(ids_named(part.identity, id_type_of(fold), names.classes))
        seen = given.union(*(names.ids_at(position % slots, row[position]) for position in part.slots))
        if not seen <= own or len(own) > 1 or (fold.collects and own):
            return False
    return True
