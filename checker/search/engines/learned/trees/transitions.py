"""The complete transitions of an instance: the reads and writes of its function, and their consequences.

`Compiled.step` does more than call a user's function: it uses budgets, renumbers serial numbers, sets deadlines, and
lets the clock wait for urgent steps. A decision tree needs all of this as a function of the slots that were read. So
exactly the slots that it depends on are added to the reads.
"""

from collections.abc import Callable, Iterable

from attrs import evolve, field

from clusterproof.checker.search.shared.memo import Memo
from clusterproof.data_classes import define, frozen
from clusterproof.runtime.action_parts import ActionPart
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.evaluation import Evaluation
from clusterproof.runtime.folds import Folds
from clusterproof.runtime.instances import Instance, Step
from clusterproof.runtime.outcomes import ActionOutcome
from clusterproof.runtime.schema import differing_slots

Writes = tuple[tuple[int, str], ...]
"""Assignments, as pairs of slot and character."""


@frozen
class Effect:
    """The assignments of one outcome of an instance. It is the same for all rows with the same leaf."""

    number: int
    """The index of the outcome in its evaluation."""
    label: str
    writes: Writes
    """A write changes nothing in a row that has the value already."""
    raw: Writes = ()
    """The values that step properties see instead: serial numbers before renumbering, and the old deadlines."""
    marks: tuple[str, ...] = ()
    awaited: bool = False
    """The clock waits for this effect if it changes the row."""
    part: ActionPart | None = None
    """The part of a divided action to which it belongs."""


@frozen
class Transition:
    """All effects of an instance on a row, and the slots on which they depend."""

    reads: tuple[int, ...]
    """In the order of the first read."""
    effects: tuple[Effect, ...]
    exhausted: tuple[str, ...] = ()
    """The pools that had no id left."""
    folds: Folds | None = None

    @property
    def exact(self) -> frozenset[int]:
        """The slots whose values determine the effects. The other reads matter only through the results of folds."""
        return frozenset(self.reads if self.folds is None else self.folds.exact)

    def unfolded(self) -> Transition:
        """The same transition without folds, so that it depends on every value that was read."""
        return self if self.folds is None else evolve(self, folds=None)


@define(eq=False)
class Transitions:
    """Evaluates the instances of a compiled system, and completes their reads."""

    compiled: Compiled
    evaluate: Callable[[str, Instance], Evaluation]
    _held: tuple[int, ...] = field(init=False)
    _serials: tuple[int, ...] = field(init=False)
    _numbered: frozenset[int] = field(init=False)
    _with_deadline: tuple[Instance, ...] = field(init=False)
    _memo: Memo = field(init=False)

    def __attrs_post_init__(self) -> None:
        compiled = self.compiled
        self._held = tuple(slot.number for slot in compiled.schema.slots if slot.role == "held serial")
        self._serials = tuple(slot.number for slot in compiled.schema.slots if slot.role in ("serial", "held serial"))
        self._numbered = frozenset(self._serials)
        self._with_deadline = tuple(i for i in compiled.instances if i.deadline_slot in compiled.derived_slots)
        self._memo = Memo(compiled)

    def of(self, row: str, instance: Instance) -> Transition:
        """The transition of an instance on a row. Raises the exceptions of its function."""
        compiled, before = self.compiled, self.compiled.evaluate_with
        compiled.evaluate_with = self._memo.evaluate  # each step evaluates all actions that have a deadline
        try:
            return self._of_clock(row) if instance is compiled.clock else self._of_action(row, instance)
        finally:
            compiled.evaluate_with = before

    def _of_action(self, row: str, instance: Instance) -> Transition:
        evaluation = self.evaluate(row, instance)
        folds = evaluation.folds
        reads = dict.fromkeys(evaluation.reads if folds is None else folds.exact)
        if instance.deadline_slot >= 0 and evaluation.outcomes:
            reads[instance.deadline_slot] = None
        effects = tuple([self._effect(row, instance, n, o, reads) for n, o in enumerate(evaluation.outcomes)])
        if folds is None:
            return Transition(tuple(reads), effects, evaluation.exhausted)
        all_reads = tuple(dict.fromkeys((*evaluation.reads, *reads)))
        return Transition(all_reads, effects, evaluation.exhausted, evolve(folds, exact=tuple(reads)))

    def _of_clock(self, row: str) -> Transition:
        """The transition of the clock, which reads all timers and deadlines, and what decides whether these start."""
        reads = (*self.compiled.timer_slots, *(instance.deadline_slot for instance in self._with_deadline))
        later = self.compiled.advance_clock(row)
        if later is None:
            return Transition(reads, ())
        label, after = later
        writes = _differences(row, after, ())
        reads = tuple(dict.fromkeys((*reads, *self._deciding_deadlines(after, {slot for slot, _ in writes}))))
        return Transition(reads, (Effect(0, label, writes),))

    def _effect(
        self, row: str, instance: Instance, number: int, outcome: ActionOutcome, reads: dict[int, None]
    ) -> Effect:
        """The effect of one outcome with its consequences. Adds the slots that these depend on to `reads`."""
        outcome = outcome.within(instance.only)
        slots = [slot for slot, _ in outcome.writes]
        numbered = bool(outcome.fresh_slots) or not self._numbered.isdisjoint(slots)
        if not (numbered or self._with_deadline or instance.budget_slot >= 0):
            return Effect(number, outcome.label, outcome.writes, (), outcome.marks, instance.urgent, instance.part)
        if not outcome.fresh_slots and not any(slot in reads and row[slot] != value for slot, value in outcome.writes):
            reads |= dict.fromkeys(slots)  # these decide whether the outcome is a step at all
        step = self.compiled.step(row, instance, outcome)
        if step is None:
            return Effect(number, outcome.label, (), part=instance.part)
        writes = _differences(row, step.row, (*slots, *outcome.fresh_slots))
        if numbered:
            reads |= dict.fromkeys(self._held)
            if any(row[slot] != step.row[slot] or row[slot] != step.raw[slot] for slot in self._held):
                reads |= dict.fromkeys(self._serials)
        if self._with_deadline:
            reads |= dict.fromkeys(self._deciding_deadlines(step.row, {slot for slot, _ in writes}))
        awaited = instance.urgent or self.compiled.is_overdue(row, instance)
        return Effect(number, outcome.label, writes, self._raw(step, outcome), outcome.marks, awaited, instance.part)

    def _deciding_deadlines(self, after: str, written: set[int]) -> Iterable[int]:
        """The slots that decide which deadlines run after a step, except the slots that it has written."""
        for timed in self._with_deadline:
            yield from (slot for slot in footprint(self._memo.evaluate(after, timed)) if slot not in written)
            yield timed.deadline_slot

    def _raw(self, step: Step, outcome: ActionOutcome) -> Writes:
        """The slots in which step properties see other values than the next row has."""
        raw = dict(_differences(step.row, step.raw, outcome.fresh_slots))
        for slot in outcome.fresh_slots:
            raw[slot] = self.compiled.schema.encode(slot, self.compiled.next_serial)
        return tuple(sorted(raw.items()))


def _differences(before: str, after: str, slots: Iterable[int]) -> Writes:
    """The new values of `slots` and of all slots that differ."""
    return tuple((slot, after[slot]) for slot in sorted({*slots, *differing_slots(before, after)}))


def footprint(evaluation: Evaluation) -> Iterable[int]:
    """The slots that decide whether an evaluation gives a step: its reads and its writes."""
    yield from evaluation.reads
    for outcome in evaluation.outcomes:
        yield from (slot for slot, _ in outcome.writes)
