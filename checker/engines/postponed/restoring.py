"""Whether what a property reads of postponed actions depends only on the rest of a state."""

from __future__ import annotations

import enum
from collections.abc import Collection, Mapping, Sequence
from functools import partial
from typing import Any

from attrs import field

from clusterproof.checker.engines.postponed.equal_ids import EqualIds
from clusterproof.checker.searching.memo import KnownReads, Memo
from clusterproof.checker.searching.rows import Rows, told_apart
from clusterproof.compiled import Compiled, patch
from clusterproof.components import Action
from clusterproof.data_classes import define
from clusterproof.evaluation import Evaluation, Judgement
from clusterproof.instances import Instance, PropertyInstance
from clusterproof.surroundings import is_built_in

MOST_VALUES = 30
"""How many known values of a slot are tried."""

SOME_VALUES = 2
"""The same for what is tried in every state, and not only where time passes."""


@define(eq=False, kw_only=True)
class Restoring:
    """Tests the promise of actions that recompute fields, where a property reads these.

    own: for each postponed instance the slots that it recomputes. sources: what it was seen to read that postponed
    instances write, also in rows with other values. equal: the ids that a state treats alike. _tried: everything that
    functions read in such rows. _fields: the slots of each object.
    """

    compiled: Compiled
    own: Mapping[Instance, frozenset[int]]
    sources: dict[Instance, set[int]]
    equal: EqualIds
    _owner: dict[int, Instance] = field(init=False)
    _fields: dict[int, list[int]] = field(init=False, factory=dict)
    _memo: Memo = field(init=False)
    _tried: set[int] = field(init=False, factory=set)

    def __attrs_post_init__(self) -> None:
        self._memo = Memo(self.compiled)
        self._owner = {slot: instance for instance, slots in self.own.items() for slot in slots}
        for slot, entry in enumerate(self.compiled.schema.entries):
            self._fields.setdefault(entry, []).append(slot)

    @property
    def _actions(self) -> set[Action[Any] | None]:
        return {instance.action for instance in self.own}

    @property
    def _is_tested(self) -> bool:
        """Whether all postponed actions are built in: tests of the Kubernetes model try these in many clusters."""
        return all(action is not None and is_built_in(action.function) for action in self._actions)

    def comes_to_rest(self) -> bool:
        """Whether postponed actions cannot go on forever in one instant: none depends on itself through others."""
        return len(self._in_order()) == len(self.own)

    def _in_order(self) -> list[Instance]:
        """The postponed instances, each after those that it reads. Some are missing if there is no such order."""
        if len(self._owner) < sum(map(len, self.own.values())):  # two actions recompute the same slot
            return []
        found, left = list[Instance](), dict.fromkeys(self.own)
        while left:
            read = {one: {self._owner.get(slot) for slot in self.sources.get(one, ())} - {one} for one in left}
            free = [one for one in left if read[one].isdisjoint(left)]
            if not free:
                break
            found += free
            left = dict.fromkeys(one for one in left if one not in free)
        return found

    def rests(self, states: Rows) -> bool:
        """Whether each postponed action has nothing more to do in these states after it has acted once.

        That must be so whatever they and others wrote before. What follows from other values becomes known, too, and is
        tried in the slots of those who read it.
        """
        if self._is_tested:
            return self.comes_to_rest()
        restless = False

        def look(row: str, instance: Instance) -> Collection[int]:
            nonlocal restless
            read = self._evaluate(instance, row).reads
            pending = () if restless else sorted(self._owner.keys() & read)
            slots = self.equal.without_repeated(row, pending, (instance.action,))
            own = self.own[instance]
            spoilt = [other for slot in slots for other in self._others(row, slot, none=slot in own)]
            after = set[str]().union(*(self._results(instance, other) for other in spoilt))
            restless = restless or any(self._results(instance, one) != {one} for one in after)
            return self._tried

        for instance in self._in_order():
            self._tried.clear()
            told_apart(states, set(), self.equal.under_other_names([instance.action], partial(look, instance=instance)))
        return not restless and self.comes_to_rest()

    def decides_alone(self, instance: Instance, early: frozenset[int], waiting: Collection[int], states: Rows) -> bool:
        """Whether what an instance writes in some slots is the same, whatever is in those that are written last.

        early: these slots. waiting: what postponed instances write last; it is tried with other values, and as this
        instance would leave it.
        """
        alone = True

        def look(row: str) -> Collection[int]:
            nonlocal alone
            changes, found = self.changes(instance, row, early), self._evaluate(instance, row)
            pending = sorted(set(waiting).intersection(found.reads))
            slots = self.equal.without_repeated(row, pending, (instance.action,))
            others = [other for slot in slots for other in self._others(row, slot)[:SOME_VALUES]]
            others += [patch(row, tuple(each for each in one.writes if each[0] in waiting)) for one in found.outcomes]
            alone = alone and all(self.changes(instance, other, early) == changes for other in others)
            return self._tried.union(early)  # whether these change depends on them, even if it does not read them

        self._tried.clear()
        told_apart(states, set(), self.equal.under_other_names([instance.action], KnownReads(look).of))
        return alone

    def changes(self, instance: Instance, row: str, slots: Collection[int]) -> set[tuple[tuple[int, str], ...]]:
        """What an instance may change in some slots, for each outcome; nothing if it cannot act."""
        outcomes = self._evaluate(instance, row).outcomes
        changing = (
            tuple((slot, value) for slot, value in outcome.writes if slot in slots and row[slot] != value)
            for outcome in outcomes
        )
        return set(changing) or {()}

    def restores(self, about: PropertyInstance, states: Rows, *, silent: bool) -> bool:
        """Whether postponed actions would correct other values in the slots that a property reads in these states.

        silent: it has made no claim so far, and may not make one. Raises the exceptions of the property for values that
        it may meet on the way.
        """
        wrong = False

        def look(row: str) -> Collection[int]:
            nonlocal wrong
            judgement, reads = self._judge(about, row)
            pending = sorted(slot for slot in reads if slot in self._owner)
            for slot in self.equal.without_repeated(row, pending, (about.judged,)):
                for other in self._others(row, slot, none=False):
                    self._judge(about, other)  # or it raises an exception on the way
            for slot in pending:  # it grows during the iteration
                read = set(self._evaluate(self._owner[slot], row).reads)
                pending += sorted(each for each in read - reads if each in self._owner)
                reads |= read
            wrong = wrong or not judgement.holds or (silent and bool(judgement.claims))
            wrong = wrong or not self._corrects_all(row, pending)
            return self._tried

        self._tried.clear()
        told_apart(states, set(), self.equal.under_other_names([about.judged, *self._actions], look))
        return not wrong

    def _judge(self, about: PropertyInstance, row: str) -> tuple[Judgement, set[int]]:
        """What a property says about a state, or about the time that passes in it, and what it reads for that."""
        if about.judged.kind != "step":
            judgement = self._memo.judge(about, row)
            reads = set(judgement.reads)
        else:
            later = self.compiled.advance_clock(row)
            judgement = self._memo.judge(about, row, later[1] if later else row, self.compiled.clock.info)
            reads = {slot % len(row) for slot in judgement.reads}
            timers = {*self.compiled.timer_slots, *self.compiled.derived_slots}
            reads |= set() if reads.isdisjoint(timers) else timers  # the next one decides how much time passes
        self._tried |= reads
        return judgement, reads

    def _corrects_all(self, row: str, slots: Sequence[int]) -> bool:
        """Whether everybody who recomputes some of these slots corrects them, as far as that can be tried."""
        needed, able = set[Instance](), set[Instance]()
        owners = [self._owner[slot].action for slot in slots]
        for slot in self.equal.without_repeated(row, slots, owners):
            instance, others = self._owner[slot], self._others(row, slot)
            if any(self._after(instance, each)[slot] != row[slot] for each in (row, *others)):
                return False
            needed.add(instance)
            able |= {instance} if others else set()
        return needed == able

    def _evaluate(self, instance: Instance, row: str) -> Evaluation:
        """What an instance does on a row."""
        evaluation = self._memo.evaluate(row, instance)
        self._tried.update(evaluation.reads)
        self.sources.setdefault(instance, set()).update(slot for slot in evaluation.reads if slot in self._owner)
        return evaluation

    def _after(self, instance: Instance, row: str) -> str:
        """The row after an instance has acted, if it can; serial numbers stay."""
        results = self._results(instance, row)
        return results.pop() if len(results) == 1 else row

    def _results(self, instance: Instance, row: str) -> set[str]:
        """The rows that an instance may leave behind; the same row if it cannot act."""
        return {patch(row, outcome.writes) for outcome in self._evaluate(instance, row).outcomes} or {row}

    def _others(self, row: str, slot: int, *, none: bool = True) -> list[str]:
        """The row with other values in a slot, or with another object there or none. none: also with None."""
        schema = self.compiled.schema
        entry, here = schema.entries[slot], schema.value_at(row, slot)
        if entry >= 0 and not schema.value_at(row, entry):
            return []
        if schema.slots[slot].role == "member":
            return [patch(row, ((slot, schema.encode(slot, not here)),))]
        if schema.slots[slot].role != "presence":
            values = [each for each in self._values_besides(slot, here) if none or each is not None]
            return [patch(row, ((slot, schema.encode(slot, each)),)) for each in values]
        fields = self._fields.get(slot, ())
        changed = {slot: not here} | {each: None if here else self._usual(each) for each in fields}
        return [patch(row, tuple((each, schema.encode(each, value)) for each, value in changed.items()))]

    def _usual(self, slot: int) -> Any:
        """A value that a field of an object has had; nothing is inside the object."""
        if self.compiled.schema.slots[slot].role in ("presence", "member"):
            return False
        return next((value for value in self.compiled.schema.decode[slot] if value is not None), None)

    def _values_besides(self, slot: int, here: Any) -> list[Any]:
        """Other values for a slot: known ones, neighbours of a number, and None."""
        found = [value for value in self.compiled.schema.decode[slot] if value is not None][:MOST_VALUES]
        if isinstance(here, bool):
            found.append(not here)
        elif isinstance(here, int):
            found += (here + 1, here - 1)
        elif isinstance(here, enum.Enum):
            found += type(here)
        return [value for value in dict.fromkeys((*found, None)) if value != here]
