"""Merging states: groups of ids, and the numbers for fingerprints."""

import numpy as np
import pytest
from support.strategies.symmetric_systems import Recipe, reach, symmetric_system

from clusterproof.checker.search.engines.learned.orbits.classes import Classes, find_classes
from clusterproof.checker.search.engines.learned.orbits.keys import OrbitKeys, fingerprints, values_of
from clusterproof.checker.search.engines.learned.orbits.merging import merging_of
from clusterproof.checker.search.engines.learned.trees.columns import scrambled
from clusterproof.checker.search.symmetry.renaming import Renamer
from clusterproof.models import mini_cluster, philosophers, two_phase_commit
from clusterproof.runtime.compiled import Compiled


def merging_for(system, **options):
    """Return how the ids of a system are merged."""
    compiled = Compiled(system)
    return merging_of(compiled, find_classes(compiled), **options)


def recipe(*updates, tangled=False, guests=3, rooms=2):
    """Return a recipe with one action for each update."""
    rules = tuple(((), (update,)) for update in updates)
    return Recipe(tangled=tangled, guests=guests, rooms=rooms, present=guests, rules=rules)


@pytest.mark.slow
def test_who_mixes_who_is_sorted_and_who_is_permuted():
    """Ids without relations to others mix, of two related types the smaller one is sorted, and ids with relations to
    each other are permuted.
    """
    commit = merging_for(two_phase_commit.system(6))
    assert (len(commit.renamings), commit.permutations, commit.ordered, commit.permuted) == (1, 720, (), ())
    cluster = merging_for(mini_cluster.system(p=4, n=3))
    assert [each.hint for each in cluster.unordered] == [mini_cluster.PodId]
    assert [each.hint for each in cluster.ordered] == [mini_cluster.NodeId]
    assert (len(cluster.renamings), cluster.permutations) == (1, 144)
    many_nodes = merging_for(mini_cluster.system(p=2, n=10))
    assert [each.hint for each in many_nodes.ordered] == [mini_cluster.PodId]
    tangled = merging_for(symmetric_system(recipe("hold", tangled=True)))
    assert (tangled.unordered, tangled.ordered, len(tangled.renamings)) == ((), (), 12)


@pytest.mark.slow
def test_too_many_renamings_are_cut():
    """With too many permutations, fewer ids count as interchangeable."""
    system = symmetric_system(recipe("hold", tangled=True, guests=5))

    merging = merging_for(system, max_renamings=12)

    assert merging.permutations == 12
    assert not merging_for(system, max_renamings=1).permuted


@pytest.mark.slow
@pytest.mark.parametrize("system", [two_phase_commit.system(3), mini_cluster.system(p=2)], ids=["2pc", "cluster"])
def test_renamed_rows_have_the_same_fingerprint(system):
    """Every renaming of a row has the same fingerprint as the row, with any seed."""
    compiled = Compiled(system)
    classes = find_classes(compiled)
    rows = reach(compiled, most=500).rows
    for seed in (0, 7):
        numbers = OrbitKeys(compiled, merging_of(compiled, classes), seed)
        plain = fingerprints([numbers], rows)
        for each in classes.of:
            for exchange in each.exchanges():
                renamer = Renamer(compiled, exchange)
                renamed = [renamer.row(row) for row in rows]
                assert (fingerprints([numbers], renamed) == plain).all()


GOLDEN = np.uint64(0x9E3779B97F4A7C15)
"""`scrambled` adds this first; the compiled loops do not."""


def test_arrays_keep_their_numbers_while_they_grow():
    """The numbers for fingerprints stay the same when new values appear, and without symmetry there is only one
    renaming.
    """
    compiled = Compiled(philosophers.system(3))
    numbers = OrbitKeys(compiled, merging_of(compiled, Classes(of=())))
    assert (len(numbers.constants), numbers.zobrist.shape[1]) == (1, 1)
    compiled.initial_rows()
    numbers.update()
    before = numbers.zobrist[numbers.first].copy()

    rows = reach(compiled).rows
    numbers.update()

    assert (numbers.zobrist[numbers.first] == before).all()
    values = values_of(rows)
    expected = np.bitwise_xor.reduce(numbers.zobrist[numbers.first + values, 0], axis=1)
    assert (fingerprints([numbers], rows)[:, 0] == scrambled(expected - GOLDEN)).all()
    assert len(np.unique(expected)) == len(rows)


def test_mixing_is_one_to_one_and_known():
    """The hash function is splitmix64.

    Source: https://prng.di.unimi.it/splitmix64.c, its first output for state 0.
    """
    assert int(scrambled(np.zeros(1, np.uint64))[0]) == 0xE220A8397B1DCDAF


def test_more_values_than_a_byte_have_numbers():
    """Values beyond bytes and surrogates have their own numbers, too."""
    assert values_of(["\x00\ud800\U0010ffff", "\x01\x02\xff"]).tolist() == [[0, 0xD800, 0x10FFFF], [1, 2, 255]]
