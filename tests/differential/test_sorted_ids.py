"""Fingerprints of tables of cells about two types of ids, compared with all renamings of these ids."""

import random
from itertools import chain, pairwise, permutations, product
from math import factorial, prod
from typing import NewType

import numpy as np
import pytest
from attrs import field, frozen
from hypothesis import given, settings
from hypothesis import strategies as st
from support.harness.effort import scaled

from clusterproof import Component, Map, SetOf, System, state
from clusterproof.checker.check import check_system
from clusterproof.checker.search.engines.learned.loops.kernel_orbits import (
    Orbits,
    for_parts,
    full_states,
    orbits_of_rows,
)

VALUES = 3

Book = NewType("Book", str)
Shelf = NewType("Shelf", str)
Label = NewType("Label", int)


@state
class Library:
    """Any book may be on any shelf, and any shelf may have any label."""

    books: Map[Book, SetOf[Shelf]]
    shelves: Map[Shelf, SetOf[Label]]
    labels: SetOf[Label]


def move(s: Library, b: Book, f: Shelf) -> None:
    """Put a book on a shelf, or take it away."""
    s.books[b] = s.books[b] ^ {f}


def relabel(s: Library, f: Shelf, n: Label) -> None:
    """Put a label on a shelf, or take it away."""
    s.shelves[f] = s.shelves[f] ^ {n}


@frozen
class Ids:
    """Classes of ids, by their sizes. A table has a value for each pair of ids, and for each id alone (number 0)."""

    mixing: tuple[int, ...]
    ordered: tuple[int, ...]
    lines: list[int] = field(init=False)
    places: list[int] = field(init=False)

    def __attrs_post_init__(self) -> None:
        """Note the class of each id; 0 is that of number 0."""
        object.__setattr__(self, "lines", _classes(self.mixing))
        object.__setattr__(self, "places", _classes(self.ordered))

    @property
    def renamings(self) -> int:
        """Return how many renamings there are."""
        return prod(map(factorial, (*self.mixing, *self.ordered)))

    def orbits(self) -> Orbits:
        """Return the arrays that the loops need: the same numbers for all cells about ids of the same classes."""
        known = np.random.default_rng(1).integers(1, 2**63, (3, 3, VALUES), np.uint64)
        known[:, :, 0] = 0  # such cells are empty
        cells = list(product(self.lines, self.places))
        marks = [
            m + 3 * s if 0 in (i % len(self.places), i // len(self.places)) else 0 for i, (m, s) in enumerate(cells)
        ]
        rest = np.array([[marks]], np.uint64)
        width = len(self.places)
        return Orbits(
            first=np.arange(len(cells)) * VALUES,
            cell=np.repeat(np.arange(len(cells), dtype=np.int32), VALUES),
            zobrist=np.concatenate([known[cell] for cell in cells]).reshape(1, -1, 1),
            constant=rest,
            width=width,
            cells=np.zeros_like(rest),
            before=np.zeros_like(rest),
            sums=np.zeros((1, 1), np.uint64),
            keys=np.zeros((2, width), np.uint64),
            order=np.zeros((2, width), np.int64),
        )

    def renamed(self, table: np.ndarray) -> set[bytes]:
        """Return the table under all renamings."""
        orders = [list(_orders(classes)) for classes in (self.mixing, self.ordered)]
        return {table[np.ix_(lines, places)].tobytes() for lines, places in product(*orders)}


def _classes(sizes: tuple[int, ...]) -> list[int]:
    return [0, *chain(*([number] * size for number, size in enumerate(sizes, start=1)))]


def _orders(sizes: tuple[int, ...]):
    ends = np.cumsum([1, *sizes]).tolist()
    for parts in product(*(permutations(range(start, end)) for start, end in pairwise(ends))):
        yield [0, *chain(*parts)]


def fingerprints(ids: Ids, tables: list[np.ndarray]) -> list[int]:
    """Return the fingerprints of some tables."""
    found = np.zeros((len(tables), 1), np.uint64)
    orbits_of_rows(np.array([table.ravel() for table in tables], np.uint32), ids.orbits(), found)
    return found[:, 0].tolist()


def states_of(ids: Ids, tables: list[np.ndarray]) -> int:
    """Return how many different tables the renamings of some tables are, as the search counts them."""
    rows = np.array([table.ravel() for table in tables], np.uint8)
    return full_states(rows, for_parts(ids.orbits(), 1), ids.renamings, 0)


def compare(ids: Ids, tables: list[np.ndarray]) -> None:
    """Tables have the same fingerprint if and only if one is a renaming of the other, and are counted exactly."""
    orbits = [ids.renamed(table) for table in tables]
    found = fingerprints(ids, tables)
    by_orbit = {min(orbit): fingerprint for orbit, fingerprint in zip(orbits, found, strict=True)}
    assert [by_orbit[min(orbit)] for orbit in orbits] == found
    assert len(set(found)) == len(by_orbit)
    assert states_of(ids, tables) == sum(map(len, orbits))


SIZES = st.sampled_from([(1,), (2,), (3,), (4,), (2, 2), (3, 1), (1, 2)])


@settings(max_examples=scaled(60), deadline=None)
@given(SIZES, SIZES, st.integers(2, VALUES), st.sampled_from([0.0, 0.5, 0.9]), st.randoms(use_true_random=False))
def test_tables_of_cells(mixing: tuple[int, ...], ordered: tuple[int, ...], values: int, same: float, chance) -> None:
    """Random tables, many with ids that only their pairs distinguish, are merged and counted exactly."""
    ids = Ids(mixing, ordered)
    shape = len(ids.lines), len(ids.places)
    tables = []
    for _ in range(12):
        table = np.array([[_value(chance, values, same) for _ in range(shape[1])] for _ in range(shape[0])], np.uint8)
        if chance.random() < 0.5:  # only pairs distinguish ids
            table[0], table[:, 0] = 0, 0
        shuffled = table[np.ix_(_shuffled(mixing, chance), _shuffled(ordered, chance))]
        tables += [table, shuffled]
    compare(ids, tables)


def _value(chance: random.Random, values: int, same: float) -> int:
    return 0 if chance.random() < same else chance.randrange(values)


def _shuffled(sizes: tuple[int, ...], chance: random.Random) -> list[int]:
    ends = np.cumsum([1, *sizes]).tolist()
    return [0, *chain(*(chance.sample(range(a, b), b - a) for a, b in pairwise(ends)))]


def test_every_small_table():
    """All tables of three by three ids with two values for each pair are merged and counted exactly."""
    tables = []
    for values in product(range(2), repeat=9):
        table = np.zeros((4, 4), np.uint8)
        table[1:, 1:] = np.reshape(values, (3, 3))
        tables.append(table)
    compare(Ids((3,), (3,)), tables)
    assert len(set(fingerprints(Ids((3,), (3,)), tables))) == 36  # matrices up to rows and columns: OEIS A002724


def test_pods_in_pairs_on_equal_workers():
    """Two workers with two pods each are the same whatever the names, although every pod seems to be in the same
    situation; one pod chosen as the first one distinguishes the others.
    """
    ids = Ids((2,), (4,))
    tables = []
    for pods in set(permutations((1, 1, 2, 2))):
        table = np.zeros((3, 5), np.uint8)
        for pod, worker in enumerate(pods, start=1):
            table[worker, pod] = 1
        tables.append(table)
    assert len(set(fingerprints(ids, tables))) == 1
    assert states_of(ids, tables[:1]) == 6


def test_tables_that_keep_several_fingerprints():
    """With a circle of four and one of six ids, the renamings of one table may have several fingerprints, but none of
    another table, and no fewer states are counted than there are.
    """
    ids = Ids((5,), (5,))
    table = np.zeros((6, 6), np.uint8)
    for first, last in ((1, 2), (3, 5)):
        for line in range(first, last + 1):
            table[line, line] = table[line, first if line == last else line + 1] = 1
    ring = np.zeros((6, 6), np.uint8)
    for line in range(1, 6):
        ring[line, line] = ring[line, line % 5 + 1] = 1
    chance = random.Random(0)
    orders = [(_shuffled((5,), chance), _shuffled((5,), chance)) for _ in range(50)]
    both = [set(fingerprints(ids, [each[np.ix_(*order)] for order in orders])) for each in (table, ring)]
    assert len(both[0]) <= 2
    assert len(both[1]) == 1
    assert both[0].isdisjoint(both[1])
    assert len(ids.renamed(table)) <= states_of(ids, [table]) <= 2 * len(ids.renamed(table))


@pytest.mark.parametrize(("books", "shelves", "labels"), [(2, 4, 2), (3, 2, 4), (4, 3, 1)])
@pytest.mark.parametrize(("workers", "bits"), [(1, 64), (2, 96)])
def test_three_related_types(books, shelves, labels, workers, bits):
    """A search finds every relation between three types of ids once, as many as Burnside's lemma counts."""
    ids = [Book(f"b{i}") for i in range(books)], [Shelf(f"s{i}") for i in range(shelves)], [*map(Label, range(labels))]
    start = Library(
        books=Map((b, SetOf(ids[1])) for b in ids[0]),
        shelves=Map((f, SetOf(ids[2])) for f in ids[1]),
        labels=SetOf(ids[2]),
    )
    staff = Component("staff")
    staff.action(move)
    staff.action(relabel)
    system = System(start, components=[staff], symmetric=[Book, Shelf, Label], name="library")

    result = check_system(system, engine="learned", symmetry=True, sliced=False, workers=workers, fingerprint_bits=bits)

    orders = list(product(*(permutations(range(len(each))) for each in ids)))
    unchanged = (2 ** (_circles(b, f) + _circles(f, n)) for b, f, n in orders)
    assert result.states == sum(unchanged) // len(orders)
    assert result.full_states == 2 ** (shelves * (books + labels))


def _circles(one: tuple[int, ...], other: tuple[int, ...]) -> int:
    """Return in how many circles two permutations move the pairs of their ids."""
    left, circles = set(product(range(len(one)), range(len(other)))), 0
    while left:
        first, second = left.pop()
        circles += 1
        while (pair := (one[first], other[second])) in left:
            left.remove(pair)
            first, second = pair
    return circles
