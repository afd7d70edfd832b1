"""Decides which answers of a reduced search hold in all orders: see docs/adr/partial-order-reduction.md."""

from collections.abc import Collection, Iterator, Sequence
from contextlib import suppress
from functools import cached_property, partial
from itertools import combinations
from typing import Any

from attrs import field

from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.search.engines.learned.orbits.relevant_renamings import TooManyRenamingsError
from clusterproof.checker.search.engines.partial_order.comparing import ReportComparisons
from clusterproof.checker.search.engines.partial_order.fresh_ids import FreshIds
from clusterproof.checker.search.engines.partial_order.merged_ids import MergedIds
from clusterproof.checker.search.engines.partial_order.reduced_system import ReducedSystem
from clusterproof.checker.search.engines.partial_order.settling import Settling
from clusterproof.checker.search.shared.answers import EngineAnswer, EngineRun, alternatives
from clusterproof.checker.search.shared.memo import KnownReads, Memo, read_by_any
from clusterproof.checker.search.shared.monitor import LIVENESS, NO_DEADLOCK
from clusterproof.checker.search.shared.rows import JoinedRows, Rows, distinct_by_reads
from clusterproof.claims import RESPONSES, Property
from clusterproof.components import Action
from clusterproof.data_classes import define
from clusterproof.errors import ImpureError, SpecError, UserCodeError
from clusterproof.runtime.built_in import is_built_in
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.instances import Instance, PropertyInstance
from clusterproof.runtime.schema import patch
from clusterproof.wording import dashed

HYPOTHETICAL_ERRORS = UserCodeError, SpecError, ImpureError, TooManyRenamingsError
"""The errors that a hypothetical step or a renamed state may raise. They only prevent the proof."""


@define(eq=False, slots=False)
class Proofs:
    """The answers of a reduced search that hold in all orders."""

    system: ReducedSystem
    run: EngineRun
    answers: tuple[EngineAnswer, ...] = field(init=False, default=())
    reads_stale_reports: bool = field(init=False, default=False)
    """Some answers trust built-in actions to come to rest: see `_rests`."""
    compiled: Compiled = field(init=False)

    def __attrs_post_init__(self) -> None:
        self.compiled = self.system.compiled
        if self._may_miss_states() or self._observes_serials():
            return
        groups = FreshIds(self.system, self.run).groups()
        unaffected = (answers for answers in groups if self._is_unaffected(answers[0].instance.prop, answers))
        self.answers = tuple(answer for answers in unaffected for answer in answers)

    @property
    def noticed(self) -> dict[PropertyInstance, set[Action[Any] | None]]:
        """The unproved properties that may still hold, each with the postponed actions that are visible to it."""
        found = {}
        for answer in self.run.answers if self.run.exhaustive else ():
            if answer not in self.answers and answer.verdict in (Verdict.PROVED, None):
                prop, writes = answer.instance.prop, self.system.writes
                at_rest = self.system.at_rest.get(prop, set())
                seen = self.system.observed(prop) | at_rest
                found[answer.instance] = {each.action for each, own in writes.items() if not own.isdisjoint(seen)}
                if at_rest or prop.kind in LIVENESS:
                    found[answer.instance] |= self.system.with_history
        return {instance: actions for instance, actions in found.items() if actions}

    def obstacles(self) -> Iterator[str]:
        """The reasons why properties need more orders of steps, as sentences."""
        if self.run.engine == "reference":
            yield "reports cannot be written last: only the engine that caches transitions can do this"
        elif self.run.exhaustive and self._may_miss_states():
            yield "reports cannot be written last: states recur, or actions recompute fields from each other"
        names = {(instance.prop.name, action) for instance, actions in self.noticed.items() for action in actions}
        yield from sorted(f"{name} may notice when {action} acts" for name, action in names)

    # ---------------------------------------------------------------- for all properties
    def _may_miss_states(self) -> bool:
        """Whether the search may have missed states, because it was cut or postponed actions may never rest."""
        return not self.run.exhaustive or self.run.ends is None or not self._settling.is_acyclic()

    def _observes_serials(self) -> bool:
        """Whether some state holds a serial number, which reveals every write, or has an object without one yet."""
        schema, held, issued = (
            self.compiled.schema,
            self.system.slots_of("held serial"),
            self.system.slots_of("serial"),
        )

        def is_observed(row: str, slot: int) -> bool:
            exists = schema.presence_slots[slot] < 0 or bool(schema.value_at(row, schema.presence_slots[slot]))
            return exists and (schema.value_at(row, slot) is None) == (slot in issued)

        slots = [*held, *issued]
        rows = self.run.rows.distinct({*slots, *(schema.presence_slots[slot] for slot in slots)} - {-1})
        return any(is_observed(row, slot) for row in rows for slot in slots)

    # ---------------------------------------------------------------- for one property
    def _is_unaffected(self, prop: Property[Any], answers: Sequence[EngineAnswer]) -> bool:
        """Whether a property has these answers no matter when the postponed actions run."""
        if prop is NO_DEADLOCK or prop not in self.system.exact or any(map(self._is_open, answers)):
            return False
        if prop.kind == "reachable":  # its witness has to be a run of the system itself
            return False
        seen, property_instances = self.system.observed(prop), [answer.instance for answer in answers]
        vacuous = {answer.instance for answer in answers if answer.verdict is None}
        with suppress(*HYPOTHETICAL_ERRORS):
            if prop.kind == "step":
                return self._only_compares(property_instances) and self._holds_in_all_orders(
                    property_instances, vacuous
                )
            if prop.kind not in LIVENESS:
                return not seen
            if not self._awaited_steps_are_fair or not self._rests or self.run.ends is None:
                return False
            if prop.kind in RESPONSES:  # proved in merged states, so all objects got their responses at the same time
                return not seen
            return not seen or (not vacuous and self._reads_settled_slots(property_instances, vacuous, self.run.ends))
        return False

    def _only_compares(self, property_instances: Sequence[PropertyInstance]) -> bool:
        """Whether a step property at most compares reports, and never in a step in which another action writes them."""
        comparing = ReportComparisons(self.system, self.run.rows, self._merged)
        return not self.system.exact[property_instances[0].prop] and not comparing.compares_while_written(
            property_instances
        )

    def _holds_in_all_orders(
        self, property_instances: Sequence[PropertyInstance], vacuous: Collection[PropertyInstance]
    ) -> bool:
        """Whether a step property also holds on the steps of postponed actions, and on those of the clock.

        Postponed actions are at rest when time passes, so the property may read their reports then.
        """
        if not self._holds_on_postponed_steps(property_instances, vacuous):
            return False
        if not self.system.at_rest.get(property_instances[0].prop):
            return True
        return self._rests and self._reads_settled_slots(property_instances, vacuous, self.run.pauses)

    def _reads_settled_slots(
        self, property_instances: Sequence[PropertyInstance], vacuous: Collection[PropertyInstance], states: Rows | None
    ) -> bool:
        """Whether a property holds in these states, whatever postponed actions wrote before."""
        return states is not None and all(
            self._settling.holds_when_settled(instance, states, vacuous=instance in vacuous)
            for instance in property_instances
        )

    def _is_open(self, answer: EngineAnswer) -> bool:
        """Whether an answer may differ in other orders, where a postponed action that never ran may run."""
        names = {dashed(action.name) for action in self.system.actions}
        return answer.verdict not in (Verdict.PROVED, None) or not names.isdisjoint(alternatives(answer.needs))

    @property
    def _awaited_steps_are_fair(self) -> bool:
        """Whether all steps that the clock waits for are fair. Otherwise a run may end before them."""
        waited_for = (each for each in self.compiled.instances if each.urgent or each.deadline_slot >= 0)
        return all(each.fairness is not None for each in waited_for)

    @cached_property
    def _rests(self) -> bool:
        """Whether postponed actions come to rest in all orders.

        One that reads a report of a stopped component may find any value there. Built-in ones are trusted to rest then.
        """
        ends, pauses, turns = self.run.ends, self.run.pauses, self.run.turns
        if ends is None or pauses is None or turns is None or self.system.with_history:
            return False
        states = JoinedRows((ends, pauses, turns))
        unsure = [action for action in self.system.actions if not self._settling.rests(action, states)]
        self.reads_stale_reports = bool(unsure)
        return all(is_built_in(action.function) for action in unsure)

    @cached_property
    def _settling(self) -> Settling:
        return Settling(
            compiled=self.compiled,
            own=self.system.recomputed,
            sources=self.system.sources,
            merged=self._merged,
        )

    @cached_property
    def _memo(self) -> Memo:
        return Memo(self.compiled)

    @cached_property
    def _merged(self) -> MergedIds:
        """The ids by which any of the searches merged states."""
        return MergedIds(
            self.compiled, {each for run in (*self.run.earlier, self.run) for each in run.symmetry_classes}
        )

    def _holds_on_postponed_steps(
        self, property_instances: Sequence[PropertyInstance], vacuous: Collection[PropertyInstance]
    ) -> bool:
        """Whether a step property keeps its answer if postponed actions run in any other state.

        Of the slots that it reads, these steps change only serial numbers. But it may depend on the action that runs.

        vacuous: the instances that have made no claim.
        """
        memo, differs = self._memo, False

        def check_step(row: str, instance: PropertyInstance, by: Instance) -> Collection[int]:
            nonlocal differs
            assert by.action is not None
            runs, gate_reads = self.compiled.evaluator.gate(by.action, by.arguments, row)
            if not runs and self.system.written.isdisjoint(gate_reads):  # nor would it run after others acted early
                return gate_reads
            info, reads, reacts = by.info if instance.prop.wants_step else None, set(gate_reads), False
            early = self.system.early.get(by) if self.system.sees_divided_steps(instance.prop) else None
            for after in self._after(by, row, early):
                judgement = memo.judge(instance, row, after, info)
                reads.update(slot % len(row) for slot in judgement.reads)
                reacts = reacts or not judgement.holds or (instance in vacuous and bool(judgement.claims))
            if reacts or not reads.isdisjoint(self.system.written):
                evaluation = memo.evaluate(row, by)
                decisive = {*gate_reads, *evaluation.reads}
                if not evaluation.outcomes and decisive.isdisjoint(self.system.written):  # it never acts here
                    return decisive
                differs = True
            if not reads.isdisjoint(self.system.serial_writers):  # a serial number may be cleared in between
                evaluation = memo.evaluate(row, by)
                differs = differs or self.system.clears_serial(evaluation)
                reads.update(evaluation.reads)
            return reads.union(memo.evaluate(row, by).reads) if early else reads

        for instance in property_instances:
            steps = [KnownReads(partial(check_step, instance=instance, by=by)) for by in self.system.writes]
            probe = self._merged.under_renamings((instance.prop, *self.system.actions), partial(read_by_any, steps))
            distinct_by_reads(self.run.rows, set(), probe)
        return not differs

    def _after(self, by: Instance, row: str, early: frozenset[int] | None) -> Iterator[str]:
        """The rows after a postponed action has issued any subset of its serial numbers.

        early: the slots that it may have changed in the same step.
        """
        compiled = self.compiled
        slots = (compiled.writable(by) or frozenset()).intersection(self.system.serial_writers)
        issued = tuple((slot, compiled.schema.encode(slot, compiled.next_serial)) for slot in slots)
        outcomes = self._memo.evaluate(row, by).outcomes if early else ()
        rows = {row, *(patch(row, outcome.within(early).writes) for outcome in outcomes)}
        for count in range(len(issued) + 1):
            yield from (patch(each, some) for each in rows for some in combinations(issued, count))
