"""Systems in which an action does not correct what it wrote early, because of how it decides whether to act."""

from __future__ import annotations

from order_traps import Part, Plant, dials, plant
from postponed_promise_traps import copy_is_zero_in_the_end
from postponed_traps import passing_one

from clusterproof import (
    Claims,
    Component,
    System,
    Table,
    claim,
    eventually_always,
    fresh,
    require,
    require_change,
    state,
    weak,
)

PARTS = Part("a"), Part("b")


def compares_only_the_sum() -> System[Plant]:
    """Two reports are written only if their sum is wrong, so they can stay exchanged."""
    c = Component("c", fair=weak)

    @c.action(writes=("copy", "z"), recomputes=True)
    def follow(p: Plant) -> None:
        require((p.copy or 0) + p.z != min(p.x, 1))
        p.copy, p.z = p.x % 2, p.x // 2

    passing_one(c)
    return plant(c, prop=copy_is_zero_in_the_end)


def assigns_after_the_guard() -> System[Plant]:
    """The copy is only written when another report changes."""
    c = Component("c", fair=weak)

    @c.action(writes=("copy", "z"), recomputes=True)
    def follow(p: Plant) -> None:
        p.z = min(p.x, 1)
        require_change()
        p.copy = p.x % 2

    passing_one(c)
    return plant(c, prop=copy_is_zero_in_the_end)


def rings_when_it_changes() -> System[Plant]:
    """What others need at once is written only if the copy changes, which it does on the way back."""
    c = Component("c", fair=weak)

    @c.action(writes=("copy", "y"), recomputes=("copy",))
    def follow(p: Plant) -> None:
        p.copy = p.x % 2
        require_change()
        p.y = p.x

    passing_one(c)
    dials(c, "look", {"y": 2}, {"alarm": True})
    return plant(c)


@state
class Crate:
    """An object without fields."""


@state
class Store:
    """A dial, and crates that are there while it is at 1."""

    x: int = 0
    crates: Table[Part, Crate] = Table(PARTS)


def _crate(_: Part, s: Store) -> Crate | None:
    return Crate() if s.x == 1 else None


@eventually_always
def empty_in_the_end(s: Store) -> Claims:
    """All crates are removed."""
    yield claim(len(s.crates) == 0, "there is no crate")


def _packing(*, in_the_end: tuple[Part, ...]) -> System[Store]:
    c = Component("c", fair=weak)

    @c.action(writes=("crates",), recomputes=True)
    def pack(s: Store) -> None:
        s.crates.recompute(_crate, s, among=in_the_end if s.x == 2 else PARTS)

    @c.action
    def turn(s: Store) -> None:
        require(s.x < 2)
        s.x += 1

    return System(Store(), components=[c], properties=[empty_in_the_end])


def forgets_one_entry() -> System[Store]:
    """In the end only one of two entries is recomputed."""
    return _packing(in_the_end=PARTS[:1])


def recomputes_all_entries() -> System[Store]:
    """Both entries are recomputed, so nothing stays behind."""
    return _packing(in_the_end=PARTS)


def guarded_copy() -> System[Plant]:
    """The copy gets a new revision whenever it changes."""
    c = Component("c", fair=weak)

    @c.action(writes=("copy", "revision"), recomputes=("copy",))
    def follow(p: Plant) -> None:
        p.copy = p.x % 2
        require_change()
        p.revision = fresh

    passing_one(c)
    return plant(c, prop=copy_is_zero_in_the_end)
