"""Properties of every kind for the hotels of `symmetric_systems`, about all ids or about single ones."""

from typing import Any

from support.strategies.symmetric_systems import Guest, Room

from clusterproof import (
    Claims,
    Property,
    StepInfo,
    Whenever,
    always,
    always_eventually,
    claim,
    eventually_always,
    leads_to,
    reachable,
    step,
)


@always
def goes_on(_s: object) -> Claims:
    """Always true, so that no search ends early because everything is decided."""
    yield claim(True, "it goes on")


@always
def never_full(s: Any) -> Claims:
    """Two claims about all guests and rooms."""
    yield claim(len(s.guests) < 3, "there are fewer than three guests")
    yield claim(s.count == 0 or any(s.open.values()), "after the count a room is open")


@always
def never_holds(s: Any, g: Guest) -> Claims:
    """A property of one guest."""
    yield claim(s.holder != g, "it never holds", g)


@always
def never_unhappy(s: Any, g: Guest) -> Claims:
    """A property of one guest, if it is there."""
    if g in s.guests:
        yield claim(s.guests[g].mood == 0 or g in s.marked, "it is calm or marked", g)


@always
def never_meets(s: Any, g: Guest, r: Room) -> Claims:
    """A property of a guest and a room."""
    yield claim(g not in s.guests or s.guests[g].room != r, "they never meet", g, r)


@always
def never_closes(s: Any, r: Room) -> Claims:
    """A property of one room."""
    yield claim(s.open[r], "it never closes", r)


@step
def marks_stay(before: Any, after: Any) -> Claims:
    """A property of every step."""
    yield claim(len(after.marked) >= len(before.marked), "no mark is lost")


@step
def nobody_leaves_unmarked(before: Any, after: Any, g: Guest) -> Claims:
    """A property of steps in which one guest leaves."""
    if g in before.guests and g not in after.guests:
        yield claim(g in before.marked, "who leaves is marked", g)


@step
def rule_one_is_gentle(before: Any, after: Any, by: StepInfo, g: Guest) -> Claims:
    """A property of one guest in the steps of one rule."""
    if by.action == "rule1" and g in by.arguments:
        yield claim((g in before.guests) == (g in after.guests), "rule 1 neither brings nor takes it", g)


@reachable
def marks_all(s: Any) -> Claims:
    """All guests may be marked at the same time."""
    yield claim(len(s.guests) > 0 and all(g in s.marked for g in s.guests), "all are marked")


@reachable
def gets_in(s: Any, g: Guest, r: Room) -> Claims:
    """Every guest may get into every room, and may be the holder."""
    yield claim(g in s.guests and s.guests[g].room == r, "it gets in", g, r)
    yield claim(s.holder == g, "it holds", g)


@eventually_always
def settles_open(s: Any) -> Claims:
    """In the end all rooms are open."""
    yield claim(all(s.open.values()), "all rooms are open")


@eventually_always
def settles_marked(s: Any, g: Guest) -> Claims:
    """In the end a guest who is there is marked."""
    yield claim(g not in s.guests or g in s.marked, "it is marked", g)


@always_eventually
def lets_go(s: Any) -> Claims:
    """Again and again there is no holder."""
    yield claim(s.holder is None, "nobody holds")


@always_eventually
def opens_again(s: Any, r: Room) -> Claims:
    """Again and again a room is open."""
    yield claim(s.open[r], "it is open", r)


@leads_to
def holders_let_go(s: Any) -> Whenever:
    """A holder does not stay the holder forever."""
    return Whenever(given=s.holder is not None, then=s.holder is None)


@leads_to
def the_marked_hold(s: Any, g: Guest) -> Whenever:
    """A marked guest becomes the holder in the end, or leaves."""
    return Whenever(given=g in s.marked, then=s.holder == g or g not in s.guests)


@leads_to
def the_closed_open(s: Any, r: Room) -> Whenever:
    """A closed room opens again."""
    return Whenever(given=not s.open[r], then=s.open[r])


@always
def the_first_never_holds(s: Any) -> Claims:
    """A property of a guest whose name is in the code."""
    yield claim(s.holder != "g0", "g0 never holds")


@step
def the_first_stays(before: Any, after: Any, g: Guest) -> Claims:
    """A property that claims more about one guest than about the others."""
    yield claim(g > "g0" or g not in before.guests or g in after.guests, "g0 stays", g)


@eventually_always
def the_first_holds(s: Any) -> Claims:
    """In the end the holder is one of two guests."""
    yield claim(s.holder is None or str(s.holder) in "g0 g2", "g0 or g2 holds")


FAIR_TO_IDS: tuple[Property[Any], ...] = (
    never_full, never_holds, never_unhappy, never_meets, never_closes, marks_stay, nobody_leaves_unmarked,
    rule_one_is_gentle, marks_all, gets_in, settles_open, settles_marked, lets_go, opens_again, holders_let_go,
    the_marked_hold, the_closed_open,
)  # fmt: skip
"""Properties that treat all ids equally."""

UNFAIR_TO_IDS: tuple[Property[Any], ...] = (the_first_never_holds, the_first_stays, the_first_holds)
"""Properties that distinguish ids, although none of them is about a single id."""
