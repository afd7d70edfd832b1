"""Checks liveness on a random walk, by extending it with a fair suffix.

A finite walk alone says nothing about liveness. The suffix has no faults and no user actions, and always takes the fair
step that has waited longest. Its states, with all their steps, form a small graph. The same search for fair lassos as
in an exhaustive check finds true counterexamples there.
"""

import math
import random
from collections.abc import Iterable, Mapping, Sequence

from attrs import evolve, field

from clusterproof.checker.search.graphs import liveness
from clusterproof.checker.search.graphs.graph import Graph
from clusterproof.checker.search.graphs.lasso import Goal, nearest_within
from clusterproof.checker.search.graphs.stalling import Stalling
from clusterproof.checker.search.shared.answers import Counterexample, fairness_of, lasso_of, unfair_for
from clusterproof.checker.search.shared.breadth_first import Path, StepName
from clusterproof.checker.search.shared.monitor import LIVENESS, is_pending
from clusterproof.checker.search.shared.timeless_loops import fairness_with_weak_clock, with_time_passing
from clusterproof.checker.search.walks.context import WalkContext
from clusterproof.checker.search.walks.enabled import Enabled
from clusterproof.checker.search.walks.monitor import PropertyStatus
from clusterproof.claims import RESPONSES
from clusterproof.data_classes import define
from clusterproof.errors import ImpureError, UserCodeError
from clusterproof.fairness import Fairness
from clusterproof.runtime.clock import seconds_left
from clusterproof.runtime.instances import PropertyInstance, Step

MAX_STATES = 300
"""The number of last states that form the graph, if the suffix does not reach a stable state."""

MAX_WAITING_STEPS = 30_000
"""The most steps that a run takes to outlast a timer."""


def fair_suffix(
    context: WalkContext, row: str, rng: random.Random, max_steps: int, without: frozenset[int] = frozenset()
) -> Path:
    """A fair path from the end of a walk.

    It ends in a stable state, outside the constraint, after `max_steps`, or when it only repeats its states.

    without: the fair instances that it never takes.
    """
    promised = context.promised - without
    rows, steps = [row], list[StepName]()
    enabled = context.enabled_at(row)
    taken_at = [-1] * len(context.instances)
    seen = {row}
    recurred = 0
    for now in range(max_steps):
        found = None if context.compiled.is_beyond(row) else _fair_step(context, enabled, promised, taken_at, rng)
        if found is None:
            break
        step, changed = found
        taken_at[step.instance.number] = now
        row = step.row
        rows.append(row)
        steps.append((step.instance, step.label))
        recurred = recurred + 1 if row in seen else 0
        if recurred > len(seen):
            break
        seen.add(row)
        enabled.moved(row, changed)
    return Path(steps=tuple(steps), rows=tuple(rows))


def waiting_steps(context: WalkContext, row: str, steps_per_second: float) -> int:
    """The steps that a run may add to outlast the longest timer of a state."""
    compiled = context.compiled
    longest = max((seconds_left(compiled.schema.value_at(row, slot)) for slot in compiled.clock_slots), default=0)
    return min(math.ceil(longest * steps_per_second), MAX_WAITING_STEPS) if context.outlasts_timers else 0


def _fair_step(
    context: WalkContext, enabled: Enabled, promised: frozenset[int], taken_at: Sequence[int], rng: random.Random
) -> tuple[Step, list[int]] | None:
    """The fair step that has waited longest, or else a step of the clock."""
    for number in sorted(enabled.candidates & promised, key=taken_at.__getitem__):
        found = context.step_of(enabled, number, rng)
        if found is not None and found[0].row != enabled.row:
            return found
    return context.step_of(enabled, context.compiled.clock.number, rng)


@define(eq=False)
class SuffixGraph:
    """The last of some states, as a graph with their steps. Of a wide range, it has the sample and the known steps.

    Fairness asks only whether an action is possible, and its sample tells that. So the numbers that nobody has tried
    can hide a loop, but they cannot make a loop of this graph unfair.
    """

    context: WalkContext
    states: Sequence[str]
    known: Iterable[tuple[str, Step]] = ()
    """Possible steps, each with its source."""
    rows: list[str] = field(init=False)
    graph: Graph = field(init=False, factory=Graph)
    _more_steps: dict[str, list[Step]] = field(init=False)
    """The known steps of actions from each state to another one of the graph."""

    def __attrs_post_init__(self) -> None:
        self.rows = list(dict.fromkeys(self.states[-MAX_STATES:]))
        numbers = {row: number for number, row in enumerate(self.rows)}
        self._more_steps = {row: [] for row in self.rows}
        for row, step in self.known:
            if row in numbers and step.row in numbers and step.instance is not self.context.compiled.clock:
                self._more_steps[row].append(step)
        for number in range(len(self.rows)):
            self.graph.add_state(initial=number == 0)
        for source, row in enumerate(self.rows):
            self.graph.expand(source, self._edges(row, numbers))

    def _edges(self, row: str, numbers: dict[str, int]) -> list[tuple[int, int]]:
        found = self.context.compiled.steps(row)
        may_hold_clock = found.undecided is not None and self._may_hold_clock(row)
        if found.beyond or may_hold_clock:  # as in an exhaustive search: a run may go on from here, with unknown steps
            return [(self.context.compiled.clock.number, self.graph.add_state())]
        edges: list[tuple[int, int]] = []
        for step in (*found.steps, *self._more_steps[row]):
            if step.row != row:
                target = numbers.get(step.row)
                if target is None:
                    target = numbers[step.row] = self.graph.add_state()
                edges += ((label, target) for label in self.context.compiled.fairness_labels(step.instance))
        if found.exhausted:
            unknown = self.graph.add_state()
            hits = [i for i in self.context.compiled.instances if self.context.memo.evaluate(row, i).exhausted]
            edges += [(label, unknown) for hit in hits for label in self.context.compiled.fairness_labels(hit)]
        return edges

    def _may_hold_clock(self, row: str) -> bool:
        """Whether an urgent action is undecided, and with it the clock. Records the undecided actions that matter.

        One that is only fair counts as possible, as with an exhausted pool. That can rule out a loop, and adds none.
        """
        is_urgent = False
        for instance, evaluation in self.context.memo.enabled(row):
            if evaluation.undecided is not None and (instance.urgent or self.context.compiled.is_fair(instance)):
                self.context.undecided[evaluation.undecided] = None
                is_urgent |= instance.urgent
        return is_urgent

    def violation(self, instance: PropertyInstance, *, pending: bool = False) -> Counterexample | None:
        """A fair run among these states that violates a liveness property; its path begins with the first state.

        The run leaves these states only if they have a timeless loop, in which it lets time pass.

        pending: `given` was true before the first state, and `then` has not been true since.
        """
        judgements = [self.context.memo.judge(instance, row) for row in self.rows]
        good, given = [each.good for each in judgements], [each.given for each in judgements]
        given[0] = given[0] or pending
        context = self.context
        fairness = fairness_of(context.compiled, instance.prop) if instance.prop.without_fairness else context.promises
        found = self._lasso(instance, fairness, good, given, context.slow_steps.on(self.rows.__getitem__))
        if found is not None or not context.timed:
            return found
        timeless = self._lasso(instance, fairness_with_weak_clock(context.compiled, instance.prop), good, given)
        if timeless is None:
            return None
        loop = instance, timeless.path.rows[timeless.loop_from :], timeless.path.steps[timeless.loop_from :]
        if loop in context.tried_loops:
            return None
        # Each round of the loop waits for at least a second.
        max_steps = MAX_STATES + waiting_steps(context, timeless.path.rows[-1], len(loop[1]))
        cut_before = context.tries.cut
        found = with_time_passing(context.compiled, timeless, max_steps, pending=pending, tries=context.tries)
        if found is None:
            context.tried_loops.add(loop)
            if context.tries.cut > cut_before:
                context.unended[instance.prop.name] = None
        return found

    def _lasso(
        self,
        instance: PropertyInstance,
        fairness: Mapping[int, Fairness],
        good: list[bool],
        given: list[bool],
        stalling: Stalling | None = None,
    ) -> Counterexample | None:
        found = liveness.find_violation(instance.prop.kind, self.graph, fairness, good, given, stalling)
        if found is None:
            return None
        if found.stem_state:
            stem = nearest_within(self.graph, {*range(len(self.rows))}, 0, Goal(state=found.stem_state))
            found = evolve(found, stem_state=0, path=stem + found.path)
        start = Path(steps=(), rows=(self.rows[0],))
        return lasso_of(
            self.context.compiled, instance, start, found, self.rows.__getitem__, self._more_steps.__getitem__
        )


def liveness_violations(context: WalkContext, walked: Path, suffix: Path) -> list[Counterexample]:
    """Counterexamples for the liveness properties that a path from an initial state violates with this suffix."""
    found = _violations_at_the_end(context, walked, suffix, context.monitor.statuses)
    if any(each.prop.without_fairness for each in context.property_instances):
        found += violations_without_fairness(context, walked.joined(suffix))
    return found


def violations_without_fairness(context: WalkContext, run: Path) -> list[Counterexample]:
    """Counterexamples that leave a run just before a step on which a property must not rely, and never take it."""
    found: list[Counterexample] = []
    for status in (each for each in context.monitor.open_endings() if each.instance.prop.without_fairness):
        unfair = unfair_for(context.compiled, status.instance.prop)
        for number in (number for number, (taken, _) in enumerate(run.steps) if taken.number in unfair):
            if status.broken or context.memo.judge(status.instance, run.rows[number]).good:
                continue
            walked = Path(steps=run.steps[:number], rows=run.rows[: number + 1])
            if is_pending_on(context, status.instance, walked.rows):
                rng = random.Random(0)  # noqa: S311  (a sample, not a secret)
                suffix = fair_suffix(context, walked.rows[-1], rng, MAX_STATES, unfair)
                found += _violations_at_the_end(context, walked, suffix, [status])
    return found


def _violations_at_the_end(
    context: WalkContext, walked: Path, suffix: Path, statuses: Iterable[PropertyStatus]
) -> list[Counterexample]:
    at_rest = len(set(suffix.rows)) == len(suffix.rows)
    tail = suffix.rows[-1:] if at_rest else _recurring(suffix.rows)
    last = suffix.rows[-1:] if at_rest else suffix.rows[-MAX_STATES:]
    graph: SuffixGraph | None = None
    found: list[Counterexample] = []
    for status in statuses:
        if status.kind == "promise":  # only a complete search follows the abstract system
            continue
        if status.kind not in LIVENESS or status.broken or status.error is not None:
            continue
        violation: Counterexample | None = None
        try:
            if may_violate(context, status.instance, tail):
                before = (*walked.rows, *suffix.rows[1 : suffix.rows.index(last[0]) + 1])
                pending = status.kind == "leads_to" and is_pending_on(context, status.instance, before)
                if pending or _may_owe(context, status.instance, last):
                    graph = graph or SuffixGraph(context, last)
                    violation = graph.violation(status.instance, pending=pending)
        except (UserCodeError, ImpureError) as error:
            whole = walked.joined(suffix)
            raised = path_to_error(context, whole, status.instance)
            if raised is None:
                raise  # raised by an action, not by the property
            status.error = error
            found.append(raised)
        if violation is not None:
            status.broken.add(violation.says)
            first = suffix.rows.index(violation.path.rows[0])
            lead = Path(steps=suffix.steps[:first], rows=suffix.rows[: first + 1])
            found.append(with_prefix(walked.joined(lead), violation))
        status.note_ending()
    return found


def path_to_error(context: WalkContext, path: Path, instance: PropertyInstance) -> Counterexample | None:
    """The path to the first state in which a property raises an exception, as a counterexample without a claim."""
    steps, rows = path.steps, path.rows
    for number, row in enumerate(rows):
        try:
            context.memo.judge(instance, row)
        except UserCodeError, ImpureError:
            return Counterexample(instance=instance, says="", path=Path(steps=steps[:number], rows=rows[: number + 1]))
    return None


def _recurring(rows: Sequence[str]) -> list[str]:
    """The recurring states."""
    seen: set[str] = set()
    again: dict[str, None] = {}
    for row in rows:
        if row in seen:
            again[row] = None
        seen.add(row)
    return list(again) or list(rows[-1:])


def may_violate(context: WalkContext, instance: PropertyInstance, tail: Sequence[str]) -> bool:
    """Whether a run that stays in these states may violate a liveness property."""
    good = [context.memo.judge(instance, row).good for row in tail]
    return not (all(good) if instance.prop.kind == "eventually_always" else any(good))


def _may_owe(context: WalkContext, instance: PropertyInstance, rows: Sequence[str]) -> bool:
    """False for a response whose `given` is false in all these states, so that they need no graph."""
    return instance.prop.kind not in RESPONSES or any(context.memo.judge(instance, row).given for row in rows)


def is_pending_on(context: WalkContext, instance: PropertyInstance, rows: Sequence[str]) -> bool:
    """Whether `given` was true on the path and `then` has not been true since."""
    return is_pending(context.memo.judge(instance, row) for row in rows)


def with_prefix(before: Path, violation: Counterexample) -> Counterexample:
    """The counterexample, with a path to its first state in front."""
    loop_from = None if violation.loop_from is None else violation.loop_from + len(before.steps)
    return evolve(violation, path=before.joined(violation.path), loop_from=loop_from)
