"""Functions that depend on the order of a set are found in every process, whatever its hash seed is."""

# ruff: noqa: RUF015  (what specifications should not do)
from collections.abc import Callable
from typing import Any

import pytest

from clusterproof import Component, Map, SpecError, System, cover, state
from clusterproof.checker.check import check_system

WORDS = frozenset({"the", "quick", "brown", "fox"})


@state
class Notes:
    """A set of words, and what an action takes from it."""

    words: frozenset[str]
    taken: str
    counts: Map[str, int]


def answer(function: Callable[[Any], None]) -> str:
    """Return the reason of the error for a system with one action, or an empty text without an error."""
    component = Component("reader")
    component.action(function)
    start = Notes(words=WORDS, taken="", counts=Map(dict.fromkeys(sorted(WORDS), 0)))
    result = check_system(System(start, components=[component], properties=[]))
    return "".join(one.reason for one in result.properties)


def by_the_first(notes: Notes) -> None:
    """Take the first member of a set in the function."""
    notes.taken = next(iter({"the", "quick", "brown"}))


def by_a_global(notes: Notes) -> None:
    """Take the last member of a global set."""
    for word in WORDS:
        notes.taken = word


def by_pop(notes: Notes) -> None:
    """Take a member of a copy with `pop`."""
    notes.taken = set(notes.words).pop()


def by_unpacking(notes: Notes) -> None:
    """Unpack the first member."""
    notes.taken, *_ = {word.upper() for word in notes.words}


def by_a_tie(notes: Notes) -> None:
    """Take one of several longest members."""
    notes.taken = max(set(notes.words), key=len)


def by_another_function(notes: Notes) -> None:
    """Take a member in another function."""
    notes.taken = _any_of(notes)


def _any_of(notes: Notes) -> str:
    return list(set(notes.words))[0]


@pytest.mark.parametrize(
    "function",
    [by_the_first, by_a_global, by_pop, by_unpacking, by_a_tie, by_another_function],
    ids=lambda f: f.__name__,
)
def test_what_goes_by_the_order_is_refused(function: Callable[[Any], None]) -> None:
    """A function whose result depends on the order of a set is refused, whatever
    this order is in the current process.
    """
    with pytest.raises(SpecError, match=rf"reader.{function.__name__}\(\) depends on the order of a set"):
        answer(function)


def to_all(notes: Notes) -> None:
    """Treat all members alike."""
    for word in set(notes.words):
        notes.counts[word] = 1
        cover(word)


def to_the_closure(notes: Notes) -> None:
    """Take one member after the other until none is left."""
    todo, done = {"the"}, set[str]()
    while todo:
        done.add(todo.pop())
        todo |= notes.words - done
    notes.words = frozenset(done)


def to_what_is_sorted(notes: Notes) -> None:
    """Sort the members first."""
    notes.taken = "".join(sorted(set(notes.words))) + min({"b", "a"})


def to_numbers(notes: Notes) -> None:
    """Use a set of numbers, whose order is the same in all processes."""
    notes.taken = str(list({3, 1, 2})[0])


def to_the_state(notes: Notes) -> None:
    """Use a set of the state, which has a fixed order even directly after an assignment."""
    notes.words = frozenset(word for word in notes.words if word != "the")
    notes.taken = next(iter(notes.words), "")


def to_a_set_that_is_filled(notes: Notes) -> None:
    """Let another function add members."""
    found: set[str] = set()
    _fill(found)
    notes.taken = str(len(found))


def _fill(found: set[str]) -> None:
    found.update(WORDS)


@pytest.mark.parametrize(
    "function",
    [to_all, to_the_closure, to_what_is_sorted, to_numbers, to_the_state, to_a_set_that_is_filled],
    ids=lambda f: f.__name__,
)
def test_what_does_not_is_none(function: Callable[[Any], None]) -> None:
    """A function with a set is accepted if the order makes no difference."""
    assert answer(function) == ""
