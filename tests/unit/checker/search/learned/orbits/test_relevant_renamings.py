"""The ids that a function sees in the values that it reads."""

from support.strategies.symmetric_systems import Recipe, reach, symmetric_system

from clusterproof.checker.search.engines.learned.orbits.classes import find_classes
from clusterproof.checker.search.engines.learned.orbits.merging import ids_in_paths, ids_in_slot
from clusterproof.checker.search.engines.learned.orbits.relevant_renamings import RelevantRenamings
from clusterproof.runtime.compiled import Compiled


def test_cached_ids_are_those_in_the_value():
    """With the cache, each slot of each state names the same ids in the same order as without it."""
    recipe = Recipe(tangled=True, guests=3, rooms=2, present=3, rules=(((), ("hold",)),))
    compiled = Compiled(symmetric_system(recipe))
    classes = find_classes(compiled).of
    names, in_paths = RelevantRenamings(compiled, classes), ids_in_paths(compiled, classes)
    found = set()

    for row in reach(compiled, most=100).rows:
        for slot, character in enumerate(row):
            in_value = tuple(ids_in_slot(compiled, slot, ord(character), classes))
            assert [*dict.fromkeys(names.ids_at(slot, character))] == [*dict.fromkeys((*in_paths[slot], *in_value))]
            found.add(in_value)

    assert len(found) > 2
