"""Systems in which an action does not correct what it wrote early, because of how it decides whether to act."""

from collections.abc import Callable
from typing import Any

from attrs import field, frozen
from support.traps.order_traps import Part, Plant, dials, plant
from support.traps.postponed.late_traps import passing_one
from support.traps.postponed.liveness_traps import copy_is_zero_in_the_end

from clusterproof import (
    Claims,
    Component,
    System,
    Table,
    choose,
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


def each_choice_undoes_the_other() -> System[Plant]:
    """Two choices correct one report each and spoil the other one, once an early step has made one wrong."""
    c = Component("c", fair=weak)

    @c.action(writes=("copy", "z"), recomputes=True)
    def follow(p: Plant) -> None:
        if p.x == 1:
            p.copy = 1
        elif p.x == 2 and choose((True, False)):
            p.copy = 0
            require_change()
            p.z = 1
        else:
            p.z = 0
            if p.x == 0:
                p.copy = 0
            require_change()
            p.copy = p.x // 2

    passing_one(c)
    return plant(c, prop=copy_is_zero_in_the_end)


@frozen
class Remark:
    """All remarks are equal, whatever their text."""

    text: str = field(eq=False)


@state
class Label:
    """A number, with a remark."""

    number: int = 0
    remark: Remark = Remark("")


@state
class Shelf:
    """A dial, and labels."""

    x: int = 0
    labels: Table[Part, Label] = Table(PARTS)


@eventually_always
def no_label_is_wrong(s: Shelf) -> Claims:
    """No label shows what the dial showed on the way."""
    yield claim(all(label.number == 0 and not label.remark.text for label in s.labels.values()), "all labels show 0")


def _labelling(label: Callable[[Shelf], None]) -> System[Shelf]:
    c = Component("c", fair=weak)
    c.action(writes=("labels",), recomputes=True)(label)

    @c.action
    def turn(s: Shelf) -> None:
        require(s.x < 2)
        s.x += 1

    return System(Shelf(), components=[c], properties=[no_label_is_wrong])


def _dial(_: Part, s: Shelf) -> Label | None:
    return Label(number=1) if s.x == 1 else None


def overwrites_what_it_recomputed() -> System[Shelf]:
    """An entry is written again after the guard, so that the guard no longer sees that it is wrong."""

    def label(s: Shelf) -> None:
        s.labels.recompute(_dial, s)
        require_change()
        s.labels[PARTS[0]] = Label(number=1)

    return _labelling(label)


def _copied(part: Part, s: Shelf, source: str) -> Any:
    return {"dial": _dial(part, s), "one": Label(number=1), "labels": True}[source]


def counts_with_the_same_function() -> System[Shelf]:
    """The function that recomputes the labels also counts them, with other arguments."""

    def label(s: Shelf) -> None:
        s.labels.recompute(_copied, s, "one" if s.labels.count(_copied, s, "labels") else "dial")

    return _labelling(label)


def _remarked(_: Part, s: Shelf) -> Label | None:
    return Label(remark=Remark("passing" if s.x == 1 else "")) if s.x else None


def keeps_an_equal_entry() -> System[Shelf]:
    """An entry is equal to the wanted one, but differs in a field that `==` ignores."""

    def label(s: Shelf) -> None:
        s.labels.recompute(_remarked, s)

    return _labelling(label)


def _two(_: Part) -> Label:
    return Label(number=2)


def rests_at_what_it_overwrites() -> System[Shelf]:
    """Entries that are already as recomputed are not overwritten after the guard, but others are."""

    def label(s: Shelf) -> None:
        s.labels.recompute(_two)
        if s.x != 1:
            require_change()
            for part in PARTS:
                s.labels[part] = Label()

    return _labelling(label)
