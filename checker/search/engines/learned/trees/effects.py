"""The leaves of the action trees: the effects of instances, in arrays for compiled code."""

from collections.abc import Mapping, Sequence
from typing import Any, NamedTuple

import numpy as np
from attrs import evolve, field
from numpy.typing import NDArray

from clusterproof.checker.search.engines.learned.trees.columns import Columns
from clusterproof.checker.search.engines.learned.trees.growing import Growing
from clusterproof.checker.search.engines.learned.trees.transitions import Effect, Transition, Writes
from clusterproof.data_classes import define
from clusterproof.errors import ImpureError
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.instances import Instance, Step
from clusterproof.runtime.schema import patch

DISABLED = 0
"""The leaf without a step."""

EXHAUSTED = 1
"""Leaf flag: a pool had no id left."""

KEEPS_CLOCK = 2
"""Leaf flag: the clock may not pass, whatever else is possible."""

AWAITED = 1
"""Effect flag: the clock waits for it if it changes the row."""

RENUMBERS = 2
"""Effect flag: step properties see a change, even if no slot of the row changes."""

STEPPED, CHANGED = range(2)
"""The columns of `EffectArrays.seen`: an effect has changed the view of step properties, or the row itself."""


FIRST, SURE, END, RAW, FLAGS, LABEL, NAME = range(7)
"""The columns of `EffectArrays.records`.

`writes[FIRST:SURE]` are blind: their slots were not read, so they may change nothing. `writes[SURE:END]` always change
the row. RAW is the first entry in `raw`, FLAGS has AWAITED and RENUMBERS, and LABEL is the number of the instance.
NAME is the effect itself; for a passing effect, it is the lasting one that stands for it."""


_Changes = tuple[Writes, Writes, str]
"""The blind writes of an effect, its sure writes, and the old values of the slots that it reads and writes. The old
values matter because fingerprints change by the difference."""


class EffectArrays(NamedTuple):
    """Leaves and effects for compiled code. A range ends where the range of the next entry begins."""

    leaves: NDArray[np.int32]
    """[leaves + 1, 2]: the first effect of each leaf, and its flags EXHAUSTED and KEEPS_CLOCK."""
    exhausted_seen: NDArray[np.uint8]
    """[leaves]: 1 once the search has reached a leaf with the flag EXHAUSTED."""
    records: NDArray[np.int32]
    """[effects + 1, 7]: see FIRST."""
    writes: NDArray[np.int32]
    """[writes, 2]: column and value."""
    raw: NDArray[np.int32]
    """Like `writes`, with the values that step properties see instead."""
    delta: NDArray[np.uint64]
    """[effects, 2]: the XOR by which the sure writes change the two fingerprints."""
    seen: NDArray[np.uint8]
    """[effects, 2]: see STEPPED."""
    max_effects: int
    """An upper bound on the effects in one state."""


class PassingEffects(NamedTuple):
    """The effects that statements have computed for one chunk of rows. Each step may have its own, so none is kept."""

    leaves: NDArray[np.int32]
    """The first effect of each leaf."""
    first_writes: NDArray[np.int32]
    """The first write of each effect."""
    names: NDArray[np.int32]
    """See NAME."""
    writes: NDArray[np.int32]


NO_PASSING_EFFECTS = PassingEffects(
    np.zeros(0, np.int32), np.zeros(0, np.int32), np.zeros(0, np.int32), np.zeros((0, 2), np.int32)
)


@define(eq=False)
class Effects:
    """All leaves of the action trees, and their effects."""

    columns: Columns
    whole: Mapping[Instance, Instance] = field(factory=dict)
    """The instance to which each part of a divided action belongs."""
    by_number: list[tuple[Instance, Effect]] = field(init=False, factory=list)
    """Each effect with its instance, for traces, labels and marks."""
    exhausted: dict[int, tuple[Instance, tuple[str, ...]]] = field(init=False, factory=dict)
    """The instance and the pools of each leaf with the flag EXHAUSTED."""
    max_effects: dict[Instance, int] = field(init=False, factory=dict)
    """The largest number of effects in one leaf, for each instance or part."""
    names: set[int] = field(init=False, factory=set)
    """The effects that only stand for passing ones. They have no label and no writes."""
    _leaves: dict[object, int] = field(init=False, factory=dict)
    _leaf: Growing = field(init=False)
    _exhausted_seen: Growing = field(init=False)
    _effect: Growing = field(init=False)
    _writes: Growing = field(init=False)
    _raw: Growing = field(init=False)
    _delta: Growing = field(init=False)
    _seen: Growing = field(init=False)

    def __attrs_post_init__(self) -> None:
        self._leaf, self._exhausted_seen = Growing(np.int32, 2), Growing(np.uint8)
        self._effect, self._delta, self._seen = Growing(np.int32, 7), Growing(np.uint64, 2), Growing(np.uint8, 2)
        self._writes, self._raw = Growing(np.int32, 2), Growing(np.int32, 2)
        self._add_leaf(0)

    def leaf(self, instance: Instance, transition: Transition, row: str) -> int:
        """Return the leaf for a transition from a row. Transitions with the same effects share one."""
        if not transition.effects and not transition.exhausted:
            return DISABLED
        read = transition.exact
        changes = [_changes(effect, row, read) for effect in transition.effects]
        key = instance.number, transition.exhausted, transition.effects, *changes
        known = self._leaves.setdefault(key, self._leaf.size)
        if known == self._leaf.size:
            self._add(instance, transition, row, changes)
        return known

    def add_name(self, instance: Instance, outcome: int, marks: tuple[str, ...], flags: int) -> int:
        """Add an effect that stands for all passing ones of an instance with this index, these marks and flags."""
        self._add_leaf(0, self._effect.size)
        self._add_effect(instance, Effect(outcome, "", (), marks=marks, awaited=instance.urgent), "", (), ())
        self._effect.array[self._effect.size - 1, FLAGS] |= flags
        self.max_effects[instance] = max(self.max_effects.get(instance, 0), outcome + 1)
        self.names.add(self._effect.size - 1)
        return self._effect.size - 1

    def of_leaf(self, leaf: int) -> list[Effect]:
        """The effects of a leaf."""
        end = self._leaf.items[leaf + 1, 0] if leaf + 1 < self._leaf.size else self._effect.size
        return [effect for _, effect in self.by_number[self._leaf.items[leaf, 0] : end]]

    @property
    def leaf_count(self) -> int:
        """The number of leaves. The passing ones come after them."""
        return self._leaf.size

    def _put_behind(self, passing: PassingEffects) -> None:
        """Store passing effects behind the others, with the entries that end the last ranges."""
        count, leaves = len(passing.names), np.zeros((len(passing.leaves) + 1, 2), np.int32)
        leaves[:, 0] = self._effect.size + np.append(passing.leaves, np.int32(count))
        records = np.zeros((count + 1, 7), np.int32)
        records[:, FIRST] = self._writes.size + np.append(passing.first_writes, np.int32(len(passing.writes)))
        records[:-1, SURE] = records[:-1, END] = records[1:, FIRST]
        records[:, RAW] = self._raw.size
        records[:-1, FLAGS:] = self._effect.items[:, FLAGS:].take(passing.names, axis=0)
        self._leaf.put_behind(leaves)
        self._effect.put_behind(records)
        self._writes.put_behind(passing.writes)
        self._delta.put_behind(np.zeros((count, 2), np.uint64))
        self._seen.put_behind(np.zeros((count, 2), np.uint8))

    def note_seen(self, passing: PassingEffects) -> None:
        """Record which passing effects were a step, and which have changed a row."""
        for column in (STEPPED, CHANGED):
            seen = self._seen.array[self._seen.size : self._seen.size + len(passing.names), column]
            self._seen.array[np.flatnonzero(np.bincount(passing.names[seen > 0])), column] = 1

    def arrays(self, passing: PassingEffects = NO_PASSING_EFFECTS) -> EffectArrays:
        """Return the arrays for compiled code. A new leaf invalidates them."""
        self._put_behind(passing)
        return EffectArrays(
            leaves=self._leaf.array,
            exhausted_seen=self._exhausted_seen.array,
            records=self._effect.array,
            writes=self._writes.array,
            raw=self._raw.array,
            delta=self._delta.array,
            seen=self._seen.array,
            max_effects=sum(self.max_effects.values()),
        )

    def lasting_arrays(self) -> list[NDArray[Any]]:
        """The arrays without passing effects and spare capacity."""
        return [each.items for each in (self._leaf, self._effect, self._writes, self._raw, self._delta)]

    def step(self, compiled: Compiled, number: int, row: str) -> Step:
        """The step that an effect takes from a row. Raises ImpureError."""
        instance, effect = self.by_number[number]
        if number not in self.names:
            after = patch(row, effect.writes)
            return Step(instance, effect.label, after, patch(after, effect.raw), effect.marks)
        return self.repeated_step(compiled, number, row)

    def repeated_step(self, compiled: Compiled, number: int, row: str) -> Step:
        """The same, computed by the function itself."""
        instance, effect = self.by_number[number]
        if instance is compiled.clock:
            if (later := compiled.advance_clock(row)) is not None:
                return Step(instance, later[0], later[1], later[1])
        else:
            acting = instance if effect.part is None else evolve(instance, part=effect.part)
            for outcome in compiled.evaluate(row, acting).outcomes[effect.number : effect.number + 1]:
                if (step := compiled.step(row, instance, outcome)) is not None:
                    return step
        raise ImpureError(f"{instance} did something else when it was called again: it depends on more than the state")

    @property
    def exhausted_seen(self) -> NDArray[np.uint8]:
        """See `EffectArrays.exhausted_seen`."""
        return self._exhausted_seen.items

    @property
    def seen(self) -> NDArray[np.uint8]:
        """See `EffectArrays.seen`."""
        return self._seen.items

    def _add_leaf(self, flags: int, first_effect: int = 0) -> int:
        self._exhausted_seen.append(0)
        return self._leaf.append((first_effect, flags))

    def _add(self, instance: Instance, transition: Transition, row: str, changes: Sequence[_Changes]) -> None:
        first = self._effect.size
        for effect, (blind, certain, _) in zip(transition.effects, changes, strict=True):
            self._add_effect(instance, effect, row, blind, certain)
        self.max_effects[instance] = max(self.max_effects.get(instance, 0), len(transition.effects))
        flags = EXHAUSTED * bool(transition.exhausted) + KEEPS_CLOCK * bool(transition.exhausted and instance.urgent)
        leaf = self._add_leaf(flags, first)
        if transition.exhausted:
            self.exhausted[leaf] = self.whole.get(instance, instance), transition.exhausted

    def _add_effect(self, instance: Instance, effect: Effect, row: str, blind: Writes, certain: Writes) -> None:
        columns, start, raw = self.columns, self._writes.size, self._raw.size
        for slot, character in (*blind, *certain):
            self._writes.append((columns.column_of[slot], ord(character)))
        for slot, character in effect.raw:
            self._raw.append((columns.column_of[slot], ord(character)))
        self._delta.append(columns.difference(row, certain))
        renumbers = bool(effect.raw) and any(row[slot] != character for slot, character in effect.raw)
        flags = AWAITED * effect.awaited + RENUMBERS * renumbers
        self._effect.append(
            (start, start + len(blind), self._writes.size, raw, flags, instance.number, self._effect.size)
        )
        self._seen.append((0, 0))
        self.by_number.append((self.whole.get(instance, instance), effect))


def _changes(effect: Effect, row: str, read: frozenset[int]) -> _Changes:
    blind, certain, before = [], [], ""
    for write in effect.writes:
        slot, character = write
        if slot not in read:
            blind.append(write)
            continue
        before += row[slot]
        if row[slot] != character:
            certain.append(write)
    return tuple(blind), tuple(certain), before
