"""What comes out of `matching`, `count` and `total` may depend on the order of ids, and merging must not hide that."""

from collections.abc import Callable
from typing import NewType

import pytest

from clusterproof import Claims, Component, System, Table, always, choose, claim, require, state
from clusterproof.checker.check import check_system
from clusterproof.checker.results.verdict import Verdict

Seat = NewType("Seat", int)
SEATS, VERY_LATE = 5, 400  # random walks end before this hour


@state
class Guest:
    """A guest with a rank."""

    rank: int


@state
class Hall:
    """Guests of three ranks take the first free seats, and the evening passes."""

    guests: Table[Seat, Guest] = Table([Seat(n) for n in range(SEATS)])
    hour: int = 0
    scandal: bool = False
    called: tuple[Seat, Seat] | None = None


def has_rank(seat: Seat, s: Hall, rank: int) -> bool:
    """Whether the guest on a seat has a rank."""
    return seat in s.guests and s.guests[seat].rank == rank


def leads_down(seat: Seat, s: Hall) -> bool:
    """Whether the ranks fall from this seat on, around the table."""
    return all(has_rank(Seat((seat + step) % SEATS), s, 3 - step) for step in range(3))


def weight_of_fall(seat: Seat, s: Hall) -> int:
    """The same as a number."""
    return int(leads_down(seat, s))


def is_before(seat: Seat, s: Hall, rank: int, other: Seat) -> bool:
    """Whether a guest of a rank sits next to another seat, before it."""
    return has_rank(seat, s, rank) and (seat + 1) % SEATS == other


def fall_in_matches(s: Hall) -> bool:
    """Whether the seats of the ranks, as `matching` finds them, are in reverse order."""
    first, second, third = (s.guests.matching(has_rank, s, rank) for rank in (1, 2, 3))
    return bool(first and second and third) and third < second < first


def fall_around_the_second(s: Hall) -> bool:
    """The same, with counts that are told a seat."""
    return any(
        s.guests.count(is_before, s, 3, second) and s.guests.count(is_before, s, 2, first)
        for second in s.guests.matching(has_rank, s, 2)
        for first in s.guests.matching(has_rank, s, 1)
    )


FALLS: dict[str, Callable[[Hall], bool]] = {
    "matching": fall_in_matches,
    "count of neighbours": lambda s: s.guests.count(leads_down, s) > 0,
    "total of neighbours": lambda s: s.guests.total(weight_of_fall, s) > 0,
    "count with a seat": fall_around_the_second,
}


def hall(falls: Callable[[Hall], bool], *, in_action: bool, late: int = 20) -> System[Hall]:
    """Return a hall in which falling ranks are a scandal at a late hour; an action or the property notices them."""
    host = Component("host")

    @host.action
    def seat(s: Hall) -> None:
        rank = choose([1, 2, 3])
        require(s.hour == 0 and s.guests.count(has_rank, s, rank) == 0)
        s.guests.add(Guest(rank=rank))

    @host.action
    def wait(s: Hall) -> None:
        require(s.hour < late and len(s.guests) == 3)
        s.scandal = in_action and s.hour == late - 1 and falls(s)
        s.hour += 1

    @always
    def no_scandal(s: Hall) -> Claims:
        yield claim(not (s.scandal if in_action else s.hour == late and falls(s)), "the ranks do not fall")

    return System(Hall(), components=[host], properties=[no_scandal])


@pytest.mark.parametrize("in_action", [True, False], ids=["action", "property"])
@pytest.mark.parametrize("falls", FALLS.values(), ids=FALLS)
def test_an_order_that_no_rotation_shows_is_found(falls: Callable[[Hall], bool], in_action: bool) -> None:
    """The kept state has rising ranks and no rotation reverses them, but the falling ones are found."""
    assert check_system(hall(falls, in_action=in_action), engine="learned").verdict is Verdict.REFUTED


def test_a_plain_count_keeps_the_seats_interchangeable() -> None:
    """A count of what each guest is by itself shows no order, so states are merged."""
    result = check_system(hall(lambda s: s.guests.count(has_rank, s, 2) > 1, in_action=True), engine="learned")

    assert (result.verdict, result.symmetry) == (Verdict.PROVED, "5 Seats")


def test_neighbours_that_are_only_written_are_told_apart() -> None:
    """An action that reads no seat and names two neighbours treats the seats differently, but no rotation shows it."""
    dance = Component("dance")

    @dance.action
    def call(s: Hall) -> None:
        require(s.hour == VERY_LATE)
        first = choose(range(SEATS))
        s.called = (Seat(first), Seat((first + 1) % SEATS))

    @always
    def nobody_leads_a_lower_rank(s: Hall) -> Claims:
        if s.called is not None:
            yield claim(not (has_rank(s.called[0], s, 3) and has_rank(s.called[1], s, 2)), "3 does not lead 2")

    (host,) = hall(lambda _: False, in_action=False, late=VERY_LATE).components
    system = System(Hall(), components=[host, dance], properties=[nobody_leads_a_lower_rank])

    assert check_system(system, engine="learned").verdict is Verdict.REFUTED
