"""Purity checks: pure functions are never reported as impure, and impure ones are found."""

import random
import time
from typing import NewType

import pytest

from clusterproof import (
    Action,
    Claims,
    Component,
    Map,
    Property,
    SetOf,
    SpecError,
    System,
    always,
    claim,
    require,
    state,
)
from clusterproof.checker.results.verdict import Verdict

Shelf = NewType("Shelf", str)
Book = NewType("Book", str)
SHELVES = (Shelf("low"), Shelf("high"))


@state
class Library:
    """Books on shelves, and the shelves that are dusted."""

    books: Map[Shelf, SetOf[Book]]
    dusted: SetOf[Shelf]


librarian = Component("librarian")


@librarian.action
def place(library: Library, shelf: Shelf, book: Book) -> None:
    """Put a book on a shelf."""
    library.books[shelf].add(book)


@librarian.action
def dust(library: Library, shelf: Shelf) -> None:
    """Dust a shelf; a count decides which slot is read next, and later shelves are read only if earlier ones pass."""
    require(all(len(library.books[each]) == 1 or each in library.dusted for each in library.books))
    library.dusted.add(shelf)


@always
def few_are_dusted(library: Library) -> Claims:
    """Always true: there are only two shelves."""
    yield claim(len(library.dusted) < 3, "at most two shelves are dusted")


@pytest.mark.slow
def test_a_pure_action_that_stops_early_is_pure(check):
    """An action that looks at interchangeable ids in order, and stops as soon as it can, is pure."""
    empty = Library(
        books=Map(dict.fromkeys(SHELVES, SetOf([Book("red"), Book("blue")]))),
        dusted=SetOf(SHELVES),
    )
    system = System(empty, components=[librarian], properties=[few_are_dusted], symmetric=[Shelf])

    assert check(system).verdict is Verdict.PROVED


stranger = Component("stranger")


@stranger.action
def lend(library: Library, shelf: Shelf) -> None:
    """Impure: takes away a random book."""
    library.books[shelf].discard(random.choice([Book("red"), Book("blue")]))


LENT: list[Shelf] = []


@stranger.action
def count_loans(library: Library, shelf: Shelf) -> None:
    """Impure: counts its calls in a global variable."""
    LENT.append(shelf)
    if len(LENT) % 2 == 0:
        library.dusted.add(shelf)


@always
def never_dusted(library: Library) -> Claims:
    """Impure: reads the clock."""
    yield claim(time.time() > 0 or not library.dusted, "nothing is dusted")


def test_what_depends_on_more_than_the_state_is_refused(check):
    """A function that uses random numbers, global variables or a clock is refused by its name."""
    empty = Library(books=Map(dict.fromkeys(SHELVES, SetOf([Book("red"), Book("blue")]))), dusted=SetOf(SHELVES))

    def reason(action: Action[...], prop: Property[Library]) -> str:
        others = {each: 0 for each in (*librarian.actions, *stranger.actions) if each is not action}
        system = System(empty, components=[librarian, stranger], properties=[prop], budgets=others)
        with pytest.raises(SpecError) as refusal:
            check(system)
        return str(refusal.value)

    assert "stranger.lend(low): the result of random.choice()" in reason(lend, few_are_dusted)
    assert "stranger.count_loans(low) changes LENT" in reason(count_loans, few_are_dusted)
    assert "never-dusted: the result of time()" in reason(place, never_dusted)
