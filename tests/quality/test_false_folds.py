"""Counts and totals that treat ids differently, or that leak which ids they
counted: remembering them would be wrong.
"""

from typing import Any, NewType

import pytest

from clusterproof import (
    Claims,
    Component,
    Map,
    Property,
    SpecError,
    System,
    Table,
    always,
    claim,
    require,
    state,
    step,
)
from clusterproof.checker.check import check_system
from clusterproof.checker.results.verdict import Verdict

Guest = NewType("Guest", str)
FIRST, SECOND = Guest("g0"), Guest("g1")
DEEP = 15


@state
class At:
    """A guest."""

    mood: int = 0


@state
class Inn:
    """Two guests arrive; late in the day their moods change, and something may go wrong."""

    guests: Table[Guest, At]
    hour: int = 0
    bad: bool = False


def is_tired(g: Guest, s: Inn) -> bool:
    """Return whether a guest is tired: with mood 1, and the first guest also with mood 2."""
    mood = s.guests[g].mood
    return mood > 0 if g == FIRST else mood == 1


def inn(*properties: Property[Any], declared: bool) -> System[Inn]:
    """Return an inn in which the moods change from (0, 0) to (1, 0) to (1, 2), in either order, or from (0, 0) to (2,
    2).

    Both guests are tired only in (2, 1), which is (1, 2) with other names. For a function that counts tired guests,
    each stored row looks the same with other names, except (1, 2). There the function need not be called, because both
    of its guests were counted before in other rows. Only the second guest in (2, 2) shows that the count treats ids
    differently.
    """
    staff = Component("staff")

    @staff.action
    def arrive(s: Inn) -> None:
        """The next guest arrives."""
        require(s.hour == 0 and len(s.guests) < 2)
        s.guests.add(At())

    @staff.action
    def pass_an_hour(s: Inn) -> None:
        """An hour passes."""
        require(s.hour < DEEP and len(s.guests) == 2)
        s.hour += 1

    @staff.action
    def tire(s: Inn, g: Guest) -> None:
        """Change the mood of one guest after the other."""
        guest = require(s.guests.get(g))
        require(s.hour == DEEP and guest.mood == 0)
        moods = [at.mood for other, at in s.guests.items() if other != g]
        guest.mood = 1 if moods == [0] else 2

    @staff.action
    def tire_both(s: Inn) -> None:
        """Change the moods of both guests at once."""
        require(s.hour == DEEP and all(at.mood == 0 for at in s.guests.values()))
        for at in s.guests.values():
            at.mood = 2

    if never_bad in properties:

        @staff.action
        def go_wrong(s: Inn) -> None:
            """Something goes wrong if both guests are tired."""
            require(s.hour == DEEP and s.guests.count(is_tired, s) == 2)
            s.bad = True

    symmetric = [Guest] if declared else []
    start = Inn(guests=Table([FIRST, SECOND]))
    return System(start, components=[staff], properties=properties, symmetric=symmetric, name="inn")


@always
def never_bad(s: Inn) -> Claims:
    """Nothing goes wrong."""
    yield claim(not s.bad, "nothing went wrong")


@always
def never_two(s: Inn) -> Claims:
    """The two guests are never tired at the same time."""
    yield claim(s.hour < DEEP or s.guests.count(is_tired, s) < 2, "one at most is tired")


def tiredness(g: Guest, s: Inn) -> int:
    """Return 1 for a tired guest, and 0 for others."""
    return int(is_tired(g, s))


@always
def never_two_in_all(s: Inn) -> Claims:
    """The same property with a total."""
    yield claim(s.hour < DEEP or s.guests.total(tiredness, s) < 2, "one at most is tired in all")


@step
def never_two_then(before: Inn, after: Inn) -> Claims:
    """No step makes both guests tired."""
    tired = after.guests.matching(is_tired, after) if before.hour == DEEP else ()
    yield claim(len(tired) < 2, "one at most is tired then")


def test_an_action_that_counts_unfairly():
    """An action whose count treats ids differently is an error if they are declared symmetric; else no states are
    merged.
    """
    with pytest.raises(SpecError, match=r"go_wrong\(\) treats ids differently that are declared symmetric"):
        check_system(inn(never_bad, declared=True), engine="learned")
    assert_as_expected(inn(never_bad, declared=False))


@pytest.mark.parametrize("declared", [True, False], ids=["declared", "found"])
@pytest.mark.parametrize("prop", [never_two, never_two_in_all, never_two_then], ids=lambda prop: prop.name)
def test_a_property_that_counts_unfairly(prop, declared):
    """A property whose count treats ids differently is judged on states that are not merged."""
    assert_as_expected(inn(prop, declared=declared))


def assert_as_expected(system: System[Inn], **options: Any) -> None:
    """Assert that the learned engine refutes what the reference engine refutes, in as many steps."""
    found = check_system(system, engine="learned", **options)
    expected = check_system(system, engine="reference")

    assert found.verdict is expected.verdict is Verdict.REFUTED
    assert len(found.traces[0].steps) == len(expected.traces[0].steps)


# ---------------------------------------------------------------- what is let out


@state
class Row:
    """Cells that are on or off, and a field that depends on them."""

    cells: Map[int, bool]
    last: int = -1


class Memory:
    """A hidden memory that the checks of functions do not find."""

    seen: int = -1


def is_on(cell: int, s: Row) -> bool:
    """Return whether a cell is on, and remember this cell."""
    if s.cells[cell]:
        Memory.seen = cell
    return s.cells[cell]


def leaking() -> System[Row]:
    """Return a system in which a count gives 1 for any cell, while a hidden memory knows which cell it was."""
    staff = Component("staff")

    @staff.action
    def switch(s: Row, cell: int) -> None:
        """Switch on the first cell."""
        require(not any(s.cells.values()))
        s.cells[cell] = True

    @staff.action
    def follow(s: Row) -> None:
        """Set a field to the remembered cell."""
        require(s.cells.count(is_on, s) == 1)
        s.last = Memory.seen

    @always
    def never_far(s: Row) -> Claims:
        """Always true."""
        yield claim(s.last < 3, "it stays in the row")

    start = Row(cells=Map((number, False) for number in range(3)))
    return System(start, components=[staff], properties=[never_far], domains={int: range(3)}, name="leaking")


@pytest.mark.usefixtures("with_side_effects")
def test_what_a_count_lets_out_is_found():
    """A function that remembers which ids it counted is impure, because equal counts lead to different results."""
    result = check_system(leaking(), engine="learned")

    assert result.verdict is Verdict.ERROR
    assert "staff.follow() read something else in an equal state" in result.properties[0].reason
