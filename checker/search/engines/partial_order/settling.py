"""Finds the reports that are the same in all orders of steps, once the postponed actions have come to rest.

A slot is *settled* in a state if its action assigns it there, and reads only settled slots and slots that no postponed
action writes. Then the action assigns the same value whatever it wrote before, and has nothing to do afterwards. This
follows from the recorded reads: no other values are tried.
"""

from collections.abc import Callable, Collection, Mapping
from functools import partial
from typing import Any

from attrs import field

from clusterproof.checker.search.engines.partial_order.merged_ids import Function, MergedIds
from clusterproof.checker.search.shared.memo import Memo
from clusterproof.checker.search.shared.rows import Rows, distinct_by_reads
from clusterproof.components import Action
from clusterproof.data_classes import define
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.evaluation import Judgement
from clusterproof.runtime.instances import Instance, PropertyInstance


@define(eq=False, kw_only=True)
class Settling:
    """Finds the settled slots in the states of a search."""

    compiled: Compiled
    own: Mapping[Instance, frozenset[int]]
    """The slots that each postponed instance recomputes."""
    sources: Mapping[Instance, set[int]]
    """The reports that each postponed instance was seen to read."""
    merged: MergedIds
    _owner: dict[int, Instance] = field(init=False)
    _memo: Memo = field(init=False)

    def __attrs_post_init__(self) -> None:
        self._memo = Memo(self.compiled)
        self._owner = {slot: instance for instance, slots in self.own.items() for slot in slots}

    @property
    def _actions(self) -> set[Action[Any] | None]:
        return {instance.action for instance in self.own}

    def is_acyclic(self) -> bool:
        """Whether no slot is recomputed twice, and no postponed instance depends on itself through others."""
        if len(self._owner) < sum(map(len, self.own.values())):
            return False
        left = {one: {self._owner.get(slot) for slot in self.sources.get(one, ())} for one in self.own}
        while free := [one for one, read in left.items() if read.isdisjoint(left)]:
            for one in free:
                del left[one]
        return not left

    def rests(self, action: Action[Any], states: Rows) -> bool:
        """Whether an action reads only settled slots in these states, so that it comes to rest in all orders."""

        def is_settled(row: str, reads: set[int]) -> bool:
            known: dict[Instance, Collection[int] | None] = {}
            return all(self._settled_by(one, row, reads, known) is not None for one in instances)

        instances = [one for one in self.own if one.action is action]
        return self._everywhere(states, self._actions, is_settled)

    def holds_when_settled(self, instance: PropertyInstance, states: Rows, *, vacuous: bool) -> bool:
        """Whether a property holds in these states, and reads only settled slots. Raises its exceptions.

        vacuous: it has made no claim so far, and must not make one.
        """
        return self._everywhere(
            states, {instance.prop, *self._actions}, partial(self._holds, instance, vacuous=vacuous)
        )

    def _everywhere(
        self, states: Rows, functions: Collection[Function | None], holds: Callable[[str, set[int]], bool]
    ) -> bool:
        """Whether a predicate holds in all states under all renamings. It adds its reads to its second argument."""
        always = True

        def probe(row: str) -> Collection[int]:
            nonlocal always
            reads: set[int] = set()
            always = always and holds(row, reads)
            return reads

        distinct_by_reads(states, set(), self.merged.under_renamings(functions, probe))
        return always

    def _holds(self, instance: PropertyInstance, row: str, reads: set[int], *, vacuous: bool) -> bool:
        judgement, read = self._judge(instance, row)
        reads |= read
        return judgement.holds and not (vacuous and judgement.claims) and self._are_settled(read, row, reads, {})

    def _judge(self, instance: PropertyInstance, row: str) -> tuple[Judgement, set[int]]:
        """The result and the reads of a property in a state; for a step property, on the step of the clock."""
        if instance.prop.kind != "step":
            judgement = self._memo.judge(instance, row)
            return judgement, set(judgement.reads)
        later = self.compiled.advance_clock(row)
        judgement = self._memo.judge(instance, row, later[1] if later else row, self.compiled.clock.info)
        reads = {slot % len(row) for slot in judgement.reads}
        timers = {*self.compiled.timer_slots, *self.compiled.derived_slots}
        if not reads.isdisjoint(timers):  # the earliest timer decides how much time passes
            reads |= timers
        return judgement, reads

    def _are_settled(
        self, slots: Collection[int], row: str, reads: set[int], known: dict[Instance, Collection[int] | None]
    ) -> bool:
        owned = (slot for slot in slots if slot in self._owner)
        return all(slot in (self._settled_by(self._owner[slot], row, reads, known) or ()) for slot in owned)

    def _settled_by(
        self, instance: Instance, row: str, reads: set[int], known: dict[Instance, Collection[int] | None]
    ) -> Collection[int] | None:
        """The slots that an instance settles in a row; None if it may do something else in other orders.

        reads: receives the slots on which the answer depends.
        known: the answers so far for this row.
        """
        if instance not in known:
            known[instance] = None  # so it stays if the instance depends on itself
            found = self._memo.evaluate(row, instance)
            writes = [write for outcome in found.outcomes for write in outcome.writes]
            assigned = found.guard.slots.union(slot for slot, _ in writes)
            reads.update(found.reads, (slot for slot, _ in writes))
            rests = all(row[slot] == value for slot, value in writes)
            agrees = assigned.isdisjoint(found.guard.dependent)  # else one choice may undo the write of another
            if rests and agrees and self._are_settled(found.inputs, row, reads, known):
                known[instance] = assigned
        return known[instance]
