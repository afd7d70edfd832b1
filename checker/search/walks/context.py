"""A compiled system with the caches, the monitor and the visited states that its random walks share."""

import random
from collections.abc import Callable, Hashable, Iterable, Sequence
from functools import partial

from attrs import field

from clusterproof.checker.search.shared.answers import fairness_of, has_clock
from clusterproof.checker.search.shared.breadth_first import Path, StepName
from clusterproof.checker.search.shared.endless_runs import undecided_deadlock
from clusterproof.checker.search.shared.memo import Memo, Projection, remember
from clusterproof.checker.search.shared.monitor import NO_DEADLOCK, NO_DEADLOCK_CLAIM
from clusterproof.checker.search.shared.slow_steps import SlowSteps
from clusterproof.checker.search.shared.timeless_loops import Tries
from clusterproof.checker.search.walks.cells import Cells
from clusterproof.checker.search.walks.enabled import Disabled, Enabled, Possible
from clusterproof.checker.search.walks.monitor import PropertyStatus, Violation, WalkMonitor
from clusterproof.checker.search.walks.schedule import Schedule
from clusterproof.checker.search.walks.strikes import Strikes
from clusterproof.checker.search.walks.visited import VisitedStates
from clusterproof.data_classes import define
from clusterproof.fairness import Fairness
from clusterproof.initial_states import ChosenStates
from clusterproof.runtime.branches import ByLabel, Drawn, Undecided
from clusterproof.runtime.clock import drawn_wait, seconds_of
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.instances import Instance, PropertyInstance, Step
from clusterproof.runtime.outcomes import ActionOutcome
from clusterproof.runtime.ranges import drawn_index
from clusterproof.runtime.records import everything_in
from clusterproof.runtime.schema import differing_slots, patch
from clusterproof.runtime.single_steps import evaluate_branches, uniquely_labelled

MAX_KNOWN = 1_000_000
"""The limit on cached results of groups; each needs a few hundred bytes."""

MAX_RUNS_IN_WALKS = 5_000
"""`Compiled.max_runs` for a random search."""
SLOTS_SEARCHED = 8
"""The number of random slots in which a draw looks for a number."""
MAX_NAMED = 5_000
"""The limit on steps that are cached by name. Attempts to shrink a counterexample share most of their states."""


@define(eq=False)
class WalkContext:
    """Everything that the random walks of one system share. It also computes their steps."""

    compiled: Compiled
    property_instances: Sequence[PropertyInstance]
    poll: Callable[[], object] = lambda: None
    """A callback before each step, which may raise an exception to end the walk."""
    outlasts_timers: bool = False
    """Whether a run goes on until its longest timer is due. Callers with a fixed amount of work cannot afford that."""
    memo: Memo = field(init=False)
    disabled: Disabled = field(init=False)
    monitor: WalkMonitor = field(init=False)
    visited: VisitedStates = field(init=False)
    cells: Cells = field(init=False)
    starts: list[str] = field(init=False)
    instances: tuple[Instance, ...] = field(init=False)
    """The instances of the system by number, followed by the clock."""
    taken: list[int] = field(init=False)
    """The number of times that each instance was taken."""
    steps: int = field(init=False, default=0)
    exhausted: dict[str, None] = field(init=False, factory=dict)
    """The pools that ran out of ids."""
    undecided: dict[str, None] = field(init=False, factory=dict)
    """The lines of the wide choices because of which a deadlock, a loop or a step of the clock was left out."""
    unended: dict[str, None] = field(init=False, factory=dict)
    """The properties that were still undecided when a run had to be cut."""
    draws: bool = field(init=False, default=False)
    """Whether a walk has met a wide range. States then seldom repeat, so each step runs just one drawn branch."""
    tried_loops: set[Hashable] = field(init=False, factory=set)
    """The timeless loops in which waits have shown no counterexample. Many walks end in the same ones."""
    tries: Tries = field(init=False)
    slow_steps: SlowSteps = field(init=False)
    strikes: Strikes = field(init=False)
    timed: bool = field(init=False)
    promises: dict[int, Fairness] = field(init=False)
    urgent: frozenset[int] = field(init=False)
    """The instances for which the clock may have to wait."""
    promised: frozenset[int] = field(init=False)
    """The instances with fairness."""
    budgets: frozenset[int] = field(init=False)
    """The slots that hold the remaining budgets."""
    _not_last: frozenset[int] = field(init=False)
    _has_deadlines: bool = field(init=False)
    _timers: Projection = field(init=False, factory=Projection)
    _jumps: dict[object, tuple[str, tuple[tuple[int, str], ...]] | None] = field(init=False, factory=dict)
    """For the values of all timers: the label and the writes of the clock's next step."""
    _named: dict[tuple[str, StepName], Step | None] = field(init=False, factory=dict)

    def __attrs_post_init__(self) -> None:
        compiled = self.compiled
        self.memo = remember(compiled)
        compiled.judge_with = self.memo.judge
        self.starts = compiled.initial_rows()
        self.instances = (*compiled.instances, compiled.clock)
        self.timed, self.promises = has_clock(compiled), fairness_of(compiled)
        self.slow_steps, self.strikes = SlowSteps(compiled), Strikes.of(compiled)
        self.urgent = frozenset(i.number for i in compiled.instances if i.urgent or i.deadline_slot >= 0)
        self.promised = frozenset(i.number for i in compiled.instances if compiled.is_fair(i) and not i.fault)
        self.budgets = frozenset(i.budget_slot for i in compiled.instances if i.budget_slot >= 0)
        self._not_last = frozenset(number for number in self.urgent if not self.instances[number].last)
        self._timers.widen(compiled.timer_slots)
        self._has_deadlines = any(i.deadline_slot >= 0 for i in self.instances)
        self.reset()

    def reset(self) -> None:
        """Reset everything that influences the next walks. Memoized results stay, because they only save time."""
        self.disabled = Disabled(self.memo)
        statuses = [PropertyStatus(instance) for instance in self.property_instances]
        self.monitor = WalkMonitor(statuses, self.memo.judge, len(self.compiled.schema.slots))
        self.visited = VisitedStates.for_rows_like(self.compiled.initial_rows()[0])
        self.cells = Cells(self.visited.rows)
        self.taken = [0] * len(self.instances)
        self.exhausted, self._jumps, self.tried_loops = {}, {}, set()
        self.undecided, self.unended, self.draws = {}, {}, False
        self.tries = Tries()

    def drawn_start(self, rng: random.Random) -> int:
        """The number of a random initial state. If they come from a wide range, its ends are more likely."""
        if isinstance(self.compiled.system.initial, ChosenStates):
            return drawn_index(range(len(self.starts)), rng)
        return rng.randrange(len(self.starts))

    def enabled_at(self, row: str) -> Enabled:
        """The candidates in the first row of a walk."""
        return Enabled(self.disabled, row, {self.compiled.clock.number} if self.timed else set())

    def step_of(
        self, enabled: Enabled, number: int, rng: random.Random, *, draws_wait: bool = False, draws: bool = False
    ) -> tuple[Step, list[int]] | None:
        """A step of an instance or the clock that changes something, and the slots in which the rows may differ.

        draws: run drawn branches, which may miss a step. Otherwise a wide range gives only its fixed sample.
        """
        row = enabled.row
        if number == self.compiled.clock.number:
            wait = self.compiled.seconds_until_due(row) if draws_wait else 0
            return self.clock_step(row, enabled.among(self.urgent), drawn_wait(wait, rng) if wait else None)
        drawn = None
        if draws:
            selection = Drawn(rng, partial(self._number_in, row, rng))
            drawn = evaluate_branches(self.compiled, row, self.instances[number], selection)
        possible = enabled.possible(number, drawn)
        if possible is None:
            return None
        instance, evaluation = possible
        self.poll()
        self.draws |= evaluation.is_partial
        if evaluation.exhausted:
            self.exhausted |= {pool: None for pool in evaluation.exhausted if not isinstance(pool, Undecided)}
        if instance.last and self._is_awaited(row, enabled.among(self._not_last)):
            return None
        outcomes = evaluation.outcomes
        first = int(rng.random() * len(outcomes)) if len(outcomes) > 1 else 0
        for outcome in outcomes[first:] + outcomes[:first]:
            step = self.compiled.step(row, instance, outcome)
            if step is not None:
                return step, self._changed(row, step, outcome)
        return None

    def _number_in(self, row: str, rng: random.Random) -> int | None:
        """A random one of the integers in a state; None if some random slots hold none."""
        for slot in rng.sample(range(len(row)), min(len(row), SLOTS_SEARCHED)):
            value = self.compiled.schema.value_at(row, slot)
            if numbers := {part for part in everything_in(value) if type(part) is int}:
                return rng.choice(sorted(numbers))
        return None

    def _changed(self, row: str, step: Step, outcome: ActionOutcome) -> list[int]:
        changed = [slot for slot, character in outcome.writes if row[slot] != character]
        changed += outcome.fresh_slots
        if step.instance.budget_slot >= 0:
            changed.append(step.instance.budget_slot)
        after = step.row
        if after != step.raw:
            changed += [slot for slot in self.compiled.derived_slots if row[slot] != after[slot]]
        return changed

    def clock_step(
        self, row: str, possible: Iterable[Possible], at_most: int | None = None
    ) -> tuple[Step, list[int]] | None:
        """The step of the clock, unless an urgent step is possible or no timer runs. at_most: its seconds."""
        if not self.timed:
            return None
        compiled = self.compiled
        timers = self._timers.of(row)
        if self._has_deadlines or timers not in self._jumps:  # any field may decide whether a deadline starts
            later = compiled.advance_clock(row)
            self._jumps[timers] = later and (later[0], tuple((s, later[1][s]) for s in differing_slots(row, later[1])))
        jump = self._jumps[timers]
        if jump is None or self._is_awaited(row, possible):
            return None
        label, writes = jump
        if at_most is not None and at_most < seconds_of(label) and (early := compiled.advance_clock(row, at_most)):
            return Step(compiled.clock, *early, early[1]), [*differing_slots(row, early[1])]
        after = patch(row, writes)
        return Step(compiled.clock, label, after, after), [slot for slot, _ in writes]

    def _has_to_wait(self, row: str, instance: Instance) -> bool:
        """Whether an instance has `last=True`, and another one has to act first."""
        return instance.last and self._is_awaited(row, (one for one in self.memo.enabled(row) if not one[0].last))

    def _is_awaited(self, row: str, possible: Iterable[Possible]) -> bool:
        """Whether the clock has to wait for one of these instances."""
        for instance, evaluation in possible:
            if self.compiled.holds_up_clock(row, instance, evaluation):
                if evaluation.exhausted and evaluation.undecided is not None:
                    self.undecided[evaluation.undecided] = None
                return True
        return False

    def is_busy(self, enabled: Enabled) -> bool:
        """Whether the clock has to wait in the current row of a walk."""
        return self._is_awaited(enabled.row, enabled.among(self.urgent))

    def is_stuck(self, row: str) -> bool:
        """Whether only faults are possible, even if the pools were larger."""
        steps = self.compiled.steps(row)
        if (undecided := undecided_deadlock(self.compiled, row, steps)) is not None:
            self.undecided[undecided] = None
        return self.compiled.is_deadlock(row, steps)

    def deadlocks(self, row: str) -> list[Violation]:
        """Record and return the violation of `deadlock="forbidden"` in a row, unless one is known."""
        for status in self.monitor.statuses:
            if status.instance.prop is NO_DEADLOCK and not status.broken and self.is_stuck(row):
                status.broken.update(status.claims)
                return [Violation(instance=status.instance, says=NO_DEADLOCK_CLAIM)]
        return []

    def trim_caches(self) -> None:
        """Clear the caches of actions and properties if they have grown too large."""
        known = [group.known for group in self.memo.groups]
        checked = [group.known for group in (*self.monitor.of_states, *self.monitor.of_steps)]
        if sum(map(len, known)) + sum(map(len, checked)) > MAX_KNOWN:
            for answers in known:
                answers.clear()
            for places in checked:
                places.clear()

    def step_named(self, row: str, step_name: StepName) -> Step | None:
        """The step with this name, if it is possible and changes something.

        The clock goes on until something is due. In a user's specification, it stops after the seconds of its label.
        """
        key = row, step_name
        if key not in self._named:
            if len(self._named) >= MAX_NAMED:
                self._named.clear()
            self._named[key] = self._step_named(row, step_name)
        return self._named[key]

    def _step_named(self, row: str, step_name: StepName) -> Step | None:
        instance, label = step_name
        if self.compiled.is_beyond(row):
            return None
        if instance is self.compiled.clock:
            seconds = seconds_of(label) if self.compiled.schema.is_own else 0
            found = self.clock_step(row, self.memo.enabled(row), seconds or None)
            return None if found is None else found[0]
        if self._has_to_wait(row, instance):
            return None
        memo = self.memo  # a step without a label has one branch, and the walks use the same evaluation
        evaluation = memo.evaluate_branches(row, instance, ByLabel(label)) if label else memo.evaluate(row, instance)
        steps = (
            self.compiled.step(row, instance, outcome) for outcome in evaluation.outcomes if outcome.label == label
        )
        return next(filter(None, steps), None)

    def with_unique_labels(self, path: Path) -> Path:
        """The path of a walk, with "#2" and so on where drawn options look the same."""
        if not self.draws:
            return path
        steps = map(partial(uniquely_labelled, self.compiled), path.steps, path.rows, path.rows[1:])
        return Path(steps=tuple(steps), rows=path.rows)

    def next_step(
        self, enabled: Enabled, schedule: Schedule, *, draws_wait: bool = False
    ) -> tuple[Step, list[int]] | None:
        """The step that a schedule takes next; None if there is none, or the run has left the constraint."""
        if self.compiled.is_beyond(enabled.row):
            return None
        for draws in (True, False) if self.draws else (False,):  # all draws may be refused, although a step exists
            for number in schedule.order(enabled.candidates):
                found = self.step_of(enabled, number, schedule.rng, draws_wait=draws_wait, draws=draws)
                if found is not None:
                    return found
        return None
