"""Finds slices and searches them: from a sample of the whole system, over a short trial, to a verified slice."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Sequence
from contextlib import suppress
from typing import Any, TypeVar

from attrs import Factory, field

from clusterproof.checker.searching.judging import NO_DEADLOCK
from clusterproof.checker.searching.memo import Memo
from clusterproof.checker.searching.rows import ListedRows, Rows
from clusterproof.checker.slicing.cone import Cone
from clusterproof.checker.slicing.footprints import Footprints, Limits
from clusterproof.checker.slicing.slice import Slice
from clusterproof.compiled import Compiled
from clusterproof.data_classes import define
from clusterproof.errors import ImpureError, UserCodeError
from clusterproof.instances import PropertyInstance
from clusterproof.recorder import CutRead

Found = TypeVar("Found")


@define(eq=False)
class Slicer:
    """Finds slices of one system. They share what was seen of the whole system.

    footprints: what is already known; more states are added.
    """

    compiled: Compiled
    limits: Limits = Factory(Limits)
    footprints: Footprints = field(default=Factory(lambda self: Footprints(self.compiled), takes_self=True))
    _shadow: Compiled = field(init=False)
    _memo: Memo = field(init=False)

    def __attrs_post_init__(self) -> None:
        self.footprints.sample(self.limits)
        self._memo = Memo(self.compiled)
        self._shadow = Compiled(self.compiled.system)
        self._shadow.initial_rows()  # gives every slot a value

    def slice_for(
        self, properties: Sequence[PropertyInstance], *, named: bool = False, named_types: Iterable[Any] = ()
    ) -> Slice:
        """The part of the system that some properties depend on, judging by its first states.

        named: it always matters which free id is used. named_types: the same for these types only. Whether any step is
        possible depends on everything, so for this the slice is the whole system.
        """
        cone = self._guess(properties)
        cone.footprints = self.footprints.copied()  # so that a slice does not depend on those that were searched before
        for hint in self.footprints.interchangeable() if named else named_types:
            cone.name(hint)
        return _rehearsed(cone)

    def groups(self, properties: Iterable[PropertyInstance]) -> list[list[PropertyInstance]]:
        """Which properties to search together: those whose slices have the same actions; small slices first.

        The instances of a property stay together. A first guess of their slices is used.
        """
        families: dict[object, list[PropertyInstance]] = {}
        for about in properties:
            families.setdefault(about.judged, []).append(about)
        cones = [(self._guess(family), family) for family in families.values()]
        groups: list[tuple[Cone, list[PropertyInstance]]] = []
        for cone, family in sorted(cones, key=lambda each: -len(each[0].relevant)):
            larger = next((group for group in groups if self._is_within(cone, group[0])), None)
            if larger is None:
                groups.append((cone, list(family)))
            else:
                larger[1].extend(family)
        return [group for _, group in sorted(groups, key=lambda each: len(each[0].relevant))]

    def _is_within(self, cone: Cone, larger: Cone) -> bool:
        """Whether a larger cone contains the actions of this one, and its other actions change nothing that is kept.

        A single action more, such as one that writes a status, may mean many times as many states. Then the properties
        with few states should not wait for the others.
        """
        if not cone.relevant <= larger.relevant:
            return False
        changes = self.footprints.changes
        return not any(changes[number] & larger.kept for number in larger.relevant - cone.relevant)

    def _guess(self, properties: Sequence[PropertyInstance]) -> Cone:
        cone = self._cone(properties)
        cone.keep({slot for about in properties for slot in self.footprints.read_by(about, self._memo)})
        return cone

    def _cone(self, properties: Sequence[PropertyInstance]) -> Cone:
        cone = Cone(self.compiled, properties, self.limits, self.footprints, self._shadow)
        if any(about.judged is NO_DEADLOCK for about in properties):
            cone.keep(range(len(self.compiled.schema.slots)))
        return cone


def slice_for(compiled: Compiled, properties: Sequence[PropertyInstance], *, limits: Limits | None = None) -> Slice:
    """The part of a system that some properties depend on, judging by its first states."""
    return Slicer(compiled, limits or Limits()).slice_for(properties)


def enlarged(slice_: Slice, slot: int | None = None) -> Slice:
    """The next larger slice, after `verify` returned False or a slot outside the slice was read."""
    if slot is not None:
        slice_.cone.keep([slot])
    return _rehearsed(slice_.cone)


def explore_slice(
    slice_: Slice,
    search: Callable[[Compiled], Found],
    rows: Callable[[Found], Rows],
    silent: Callable[[Found], Collection[PropertyInstance] | None] = lambda _: None,
) -> tuple[Slice, Found]:
    """Search a slice, or a larger one if it is too small. Returns the slice and the result of the search.

    search: searches a compiled system; it may raise CutRead, and is called again for a larger slice. rows: the states
    that a search found. silent: the properties that made no claim about them, default: all.
    """
    while True:
        try:
            found = search(slice_.compiled)
        except CutRead as read:
            slice_ = enlarged(slice_, read.slot)
            continue
        if slice_.verify(rows(found), silent(found)):
            return slice_, found
        slice_ = enlarged(slice_)


# ---------------------------------------------------------------- a rehearsal
def _rehearsed(cone: Cone) -> Slice:
    """A slice that its first states do not enlarge. Raises OutOfTime at the limit."""
    while True:
        slice_ = Slice(cone)
        if slice_.whole:
            return slice_
        rows: dict[str, None] = {}
        try:
            with suppress(UserCodeError, ImpureError):  # the search meets it too, and says after which steps
                _rehearse(slice_.compiled, cone, rows)
        except CutRead as read:
            cone.keep([read.slot])
            continue
        if slice_.verify(ListedRows(list(rows)), silent=(), until=cone.limits.until):
            slice_.verified = False
            return slice_


def _rehearse(compiled: Compiled, cone: Cone, rows: dict[str, None]) -> None:
    """Search and judge the first states of a slice."""
    memo = Memo(compiled)
    part = compiled.sliced(set(range(len(compiled.schema.slots))) - compiled.cut, compiled.instances, compiled.nameless)
    part.evaluate_with, part.enabled_with = memo.evaluate, memo.enabled
    states = [about for about in cone.properties if about.judged.kind != "step"]
    stepping = [(about, about.judged.wants_step) for about in cone.properties if about.judged.kind == "step"]
    frontier = part.initial_rows()
    rows |= dict.fromkeys(frontier)
    for row in frontier:  # it grows during the iteration
        for about in states:
            memo.judge(about, row)
        for step in part.steps(row).steps if len(rows) < cone.limits.rehearsed_states else ():
            for about, wants_step in stepping:
                memo.judge(about, row, step.raw, step.instance.info if wants_step else None)
            if step.row not in rows:
                rows[step.row] = None
                frontier.append(step.row)
