"""Finds step properties that compare a report while another action writes it."""

from collections.abc import Collection, Sequence
from functools import partial

from attrs import field

from clusterproof.checker.search.engines.partial_order.merged_ids import MergedIds
from clusterproof.checker.search.engines.partial_order.reduced_system import ReducedSystem
from clusterproof.checker.search.shared.memo import KnownReads, Memo, read_by_any
from clusterproof.checker.search.shared.rows import Rows, distinct_by_reads
from clusterproof.data_classes import define
from clusterproof.runtime.instances import Instance, PropertyInstance


@define(eq=False)
class ReportComparisons:
    """Checks the steps of ordinary actions that write a report of a postponed action.

    Whether such a step changes the report depends on its earlier value. Every other step leaves the report unchanged.
    """

    system: ReducedSystem
    states: Rows
    """All states of the search."""
    merged: MergedIds
    _memo: Memo = field(init=False)
    _is_compared: bool = field(init=False, default=False)

    def __attrs_post_init__(self) -> None:
        self._memo = Memo(self.system.compiled)

    def compares_while_written(self, property_instances: Sequence[PropertyInstance]) -> bool:
        """Whether a property reads a report in one of these steps. Raises the exceptions of the property."""
        # Under a renaming, an action may write a slot that the property was seen to compare only for another id.
        compared = self.merged.with_equals(self.system.compared[property_instances[0].prop])
        actions = [action for action, slots in self.system.shared_writes.items() if not slots.isdisjoint(compared)]
        if not actions:
            return False
        writers = [each for each in self.system.compiled.instances if each.action in actions]
        for instance in property_instances:
            steps = [KnownReads(partial(self._check_steps, instance=instance, by=by)) for by in writers]
            probe = self.merged.under_renamings((instance.prop, *actions), partial(read_by_any, steps))
            distinct_by_reads(self.states, set(), probe)
        return self._is_compared

    def _check_steps(self, row: str, instance: PropertyInstance, by: Instance) -> Collection[int]:
        """Evaluate the property on the steps of an instance from a row, and return the slots that were read."""
        evaluation, written = self._memo.evaluate(row, by), self.system.written
        reads = set(evaluation.reads)
        for outcome in evaluation.outcomes:
            reports = written.intersection(slot for slot, _ in outcome.writes)
            if reports:
                after = self.system.compiled.apply(row, by, outcome) or row
                judgement = self._memo.judge(instance, row, after, by.info if instance.prop.wants_step else None)
                property_reads = {slot % len(row) for slot in judgement.reads}
                takes_a_free_id = not written.isdisjoint(evaluation.reads)  # it may be another one in other orders
                self._is_compared |= takes_a_free_id or not reports.isdisjoint(property_reads)
                reads |= property_reads
        return reads
