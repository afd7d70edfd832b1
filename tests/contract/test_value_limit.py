"""A field with more values than the checker can number is UNDETERMINED, and no error of the specification."""

from contextlib import nullcontext
from typing import Any, NewType

import pytest
from support.harness.commands import run_command
from support.harness.cuts import cutting_early

from clusterproof import (
    Claims,
    Component,
    Map,
    System,
    always,
    always_eventually,
    claim,
    require,
    state,
    testing,
)
from clusterproof.checker.check import check_system
from clusterproof.checker.explore import explore_system
from clusterproof.checker.results.verdict import Verdict
from clusterproof.refinement import implements

pytestmark = pytest.mark.slow

Writer = NewType("Writer", str)
WRITERS = (Writer("a"), Writer("b"))

REASON = "has taken 40 values, the limit of clusterproof for one field"

SEARCHES: dict[str, dict[str, Any]] = {
    "auto": {},
    "reference": {"engine": "reference"},
    "learned": {"engine": "learned", "symmetry": False},
    "statements": {"engine": "learned", "symmetry": False},
    "symmetry": {"engine": "learned", "symmetry": True},
    "threads": {"engine": "learned", "workers": 2},
}


@pytest.fixture(autouse=True)
def _few_values(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("clusterproof.runtime.value_limit.MAX_VALUES", 40)
    monkeypatch.setattr("clusterproof.checker.check.complete.needs_kernel", lambda *_: True)


@state
class Book:
    """The number of entries of each writer, and their order."""

    written: Map[Writer, int]
    entries: tuple[Writer, ...] = ()


@always
def is_counted(s: Book) -> Claims:
    yield claim(len(s.entries) == sum(s.written.values()), "each entry is counted")


@always
def is_short(s: Book) -> Claims:
    yield claim(len(s.entries) < 2, "there is at most one entry")


@always_eventually
def is_anything(s: Book) -> Claims:
    yield claim(len(s.entries) >= 0, "anything holds")


def book(entries: int = 8, *, is_ordered: bool = True) -> System[Book]:
    """Return a book in which each writer makes this many entries."""
    writer = Component("writer", each=Writer)

    @writer.action
    def write(s: Book, w: Writer) -> None:
        require(s.written[w] < entries)
        s.written[w] += 1
        s.entries += (w if is_ordered else WRITERS[0],)

    start = Book(written=Map(dict.fromkeys(WRITERS, 0)))
    return System(start, components=[writer], properties=[is_counted, is_short, is_anything])


@pytest.mark.parametrize("search", SEARCHES)
def test_a_check_stops_at_the_limit(search: str) -> None:
    """The violation before it counts, and a smaller system is proved."""
    with cutting_early() if search == "statements" else nullcontext():
        counted, short, anything = check_system(book(), **SEARCHES[search]).properties
        small = check_system(book(2), **SEARCHES[search]).properties

    assert (counted.verdict, anything.verdict) == (Verdict.UNDETERMINED, Verdict.UNDETERMINED)
    assert counted.reason.startswith(f"entries {REASON}")
    assert (short.verdict, len(short.traces[0].steps)) == (Verdict.REFUTED, 2)
    assert [one.verdict for one in small] == [Verdict.PROVED, Verdict.REFUTED, Verdict.PROVED]


@state
class Totals:
    """An abstract book, whose one field has more values than any field of the book."""

    both: tuple[int, int] = (0, 0)


def refining(entries: int) -> System[Book]:
    """Return a book that implements its totals."""
    counter = Component("counter")

    @counter.action
    def count(s: Totals, is_first: bool) -> None:
        require(sum(s.both) < 2 * entries)
        s.both = (s.both[0] + is_first, s.both[1] + (not is_first))

    def totals(s: Book) -> Totals:
        return Totals(both=(s.written[WRITERS[0]], s.written[WRITERS[1]]))

    return implements(book(entries, is_ordered=False), System(Totals(), components=[counter]), totals)


@pytest.mark.parametrize("engine", ["reference", "learned"])
def test_an_abstract_system_has_the_same_limit(engine: str) -> None:
    """Its values are numbered while a property runs, but the property has raised no exception."""
    _, short, _, refines = check_system(refining(12), engine=engine).properties

    assert (short.verdict, refines.verdict) == (Verdict.REFUTED, Verdict.UNDETERMINED)
    assert refines.reason.startswith(f"both {REASON}")
    assert check_system(refining(3), engine=engine).properties[-1].verdict is Verdict.PROVED


@pytest.mark.parametrize("workers", [1, 2])
def test_a_random_search_stops_at_the_limit(workers: int) -> None:
    """Its counterexample is still shortened."""
    counted, short, _ = explore_system(book(4), seed=1, workers=workers).properties

    assert counted.verdict is Verdict.UNDETERMINED
    assert f"entries {REASON}" in counted.reason
    assert (short.verdict, len(short.traces[0].steps)) == (Verdict.REFUTED, 2)


def test_a_random_search_without_a_whole_run_does_not_pass() -> None:
    """It has tested nothing."""
    (counted,) = explore_system(book(100), properties=["is-counted"], seed=1).properties

    assert counted.is_gap
    assert REASON in counted.reason


def test_a_test_fails_with_the_reason() -> None:
    """It passes for a smaller system."""
    with pytest.raises(AssertionError, match=REASON):
        testing.check(book(), properties=["is-counted"])
    testing.check(book(2), properties=["is-counted"])


def test_the_command_says_so() -> None:
    """It has the exit code for UNDETERMINED."""
    ran = run_command("check", f"{__file__}:book", "--property", "is-counted")

    assert ran.code == 3
    assert REASON in ran.screen
