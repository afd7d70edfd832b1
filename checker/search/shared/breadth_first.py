"""Breadth-first search over a compiled system. It stores each state, a shortest path to it, and optionally all edges.

The search knows nothing about properties. An observer sees each new level of states, and every step if it asks for
them. The observer also says when more states would change nothing.
"""

from array import array
from bisect import bisect_right
from collections.abc import Callable
from contextlib import suppress
from typing import Protocol

from attrs import Factory, field

from clusterproof.checker import work_clock
from clusterproof.checker.interrupts import deferred_interrupts
from clusterproof.checker.results.stop_reason import (
    ALL_DECIDED,
    FIRST_REFUTATION,
    INTERRUPTED,
    USER_ERROR,
    StopReason,
    depth_bound,
    states_bound,
    values_bound,
)
from clusterproof.checker.search.graphs.graph import Graph
from clusterproof.checker.search.shared.memory import no_memory
from clusterproof.checker.search.shared.search_options import SearchOptions
from clusterproof.checker.search.shared.stopping import Cut, Watchdog
from clusterproof.data_classes import define, frozen
from clusterproof.deadlines import Overdue
from clusterproof.errors import ImpureError, UserCodeError
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.instances import Instance, Step
from clusterproof.runtime.value_limit import TooManyValuesError

StepName = tuple[Instance, str]
"""The name of a step: its instance, and the label of its choices."""


@frozen
class LevelCounts:
    """The numbers of states and steps up to some depth."""

    states: int
    transitions: int
    stuttering: int

    def __str__(self) -> str:
        return f"{self.states:,} states by {self.transitions:,} transitions and {self.stuttering:,} stuttering"


@frozen(kw_only=True)
class Path:
    """An execution: rows[0] is an initial row, and step number i leads from rows[i] to rows[i + 1]."""

    steps: tuple[StepName, ...]
    rows: tuple[str, ...]

    def then(self, step_name: StepName, row: str) -> Path:
        """The path with one more step."""
        return Path(steps=(*self.steps, step_name), rows=(*self.rows, row))

    def joined(self, later: Path) -> Path:
        """The path with the steps of another one, which begins in its last row."""
        return Path(steps=(*self.steps, *later.steps), rows=(*self.rows, *later.rows[1:]))


class Observer(Protocol):
    """Observes a search."""

    wants_steps: bool
    wants_graph: bool

    @property
    def refuted(self) -> bool:
        """Whether something was refuted."""

    @property
    def decided(self) -> bool:
        """Whether more states would change nothing."""

    def on_states(self, search: Search, states: range) -> None:
        """Observe all states at one depth. The shortest paths to them are final."""

    def on_step(self, search: Search, source: int, step: Step) -> None:
        """Observe one step from a state that is being expanded."""

    def on_deadlock(self, search: Search, state: int) -> None:
        """Observe a state without steps, except faults."""


@define(eq=False)
class SearchState:
    """What every engine knows about its search, and its answers depend on. States are numbered as they are found."""

    compiled: Compiled
    options: SearchOptions
    level_counts: list[LevelCounts] = field(init=False, factory=list)
    """The counts at the beginning of each level."""
    transitions: int = field(init=False, default=0)
    stuttering: int = field(init=False, default=0)
    """The number of outcomes that changed nothing."""
    beyond: int = field(init=False, default=0)
    """The number of states that violate the constraint."""
    seconds: float = field(init=False, default=0.0)
    cut: StopReason | None = field(init=False, default=None)
    """The reason why the search stopped early; None if it did not."""
    error: Exception | None = field(init=False, default=None)
    """The exception that user code raised in `error_state`."""
    error_state: int = field(init=False, default=-1)
    fired: set[Instance] = field(init=False, factory=set)
    """The instances that changed a state. This field and the next two are complete when the search has ended."""
    marks_met: set[str] = field(init=False, factory=set)
    """The `cover` marks of the steps that were taken."""
    exhausted: dict[str, None] = field(init=False, factory=dict)
    """The pools that ran out of ids."""
    watchdog: Watchdog = field(init=False)

    @property
    def states(self) -> int:
        """The number of states that were found."""
        raise NotImplementedError

    @property
    def depth(self) -> int:
        """The distance of the farthest state from the start."""
        raise NotImplementedError

    def path(self, state: int) -> Path:
        """The shortest path to a state; of several, one with the fewest faults."""
        raise NotImplementedError

    def row(self, state: int) -> str:
        """The last row of that path, without the cost of the whole path for each state of a long loop."""
        raise NotImplementedError

    def stop_before_level(self, *, decided: bool, refuted: bool) -> None:
        """Raise Cut if the next level need not or must not be expanded."""
        if decided:
            raise Cut(ALL_DECIDED)
        if refuted and self.options.stop_at_first:
            raise Cut(FIRST_REFUTATION)
        if self.options.bounds.depth is not None and self.depth >= self.options.bounds.depth:
            raise Cut(depth_bound(self.options.bounds.depth))


@define(eq=False)
class Search(SearchState):
    """A breadth-first search that stores whole states."""

    observer: Observer
    between_levels: Callable[[Search], object] = lambda _: None
    """A callback before each level is expanded. It may raise Cut."""
    rows: list[str] = Factory(list)
    faults: list[int] = Factory(list)
    """The number of faults on the path to each state."""
    levels: list[int] = Factory(list)
    """The first state of each level."""
    unknown: int | None = None
    """A placeholder state without a row, which is not counted. Steps that lack a free id lead to it, and so do states
    outside the constraint. Without these edges, a bound would look like the end of a run.
    """
    graph: Graph | None = None
    _numbers: dict[str, int] = Factory(dict)
    _parents: array[int] = field(factory=lambda: array("I"))
    _taken: array[int] = field(factory=lambda: array("I"))
    """For each state, the step from its parent, as a number from `_step_numbers`."""
    _step_numbers: dict[StepName, int] = Factory(dict)

    def run(self) -> None:
        """Search until all states are found, a bound is reached, or more states would change nothing."""
        started = work_clock.now()
        self.graph = Graph() if self.observer.wants_graph else None
        observed = 0
        self.watchdog = Watchdog(self.options, [])
        with deferred_interrupts() as self.watchdog.interrupted, self.watchdog.stopping_functions():
            try:
                with self.watchdog.stopping_functions():  # a deadline of the first state may need a long evaluation
                    starts = self.compiled.initial_rows()
                for row in starts:
                    self._add(row, 0, 0, 0, initial=True)
                while observed < len(self.rows):
                    level = range(observed, len(self.rows))
                    self.levels.append(observed)
                    self.level_counts.append(LevelCounts(self.states, self.transitions, self.stuttering))
                    observed = level.stop
                    self.observer.on_states(self, level)
                    self.between_levels(self)
                    self._expand_level(level)
            except Cut as cut:
                self.cut = cut.why
            except KeyboardInterrupt:  # raised by a callback; the signal itself is only recorded
                self.cut = INTERRUPTED
            except TooManyValuesError as error:
                self.cut = values_bound(error)
            except MemoryError:
                self.cut = no_memory()
            except (UserCodeError, ImpureError) as error:
                self.cut, self.error = USER_ERROR, error
            if observed < len(self.rows):
                self.levels.append(observed)
                with suppress(TooManyValuesError):  # the search has stopped, so it proves nothing
                    self.observer.on_states(self, range(observed, len(self.rows)))
        self.seconds = work_clock.now() - started

    @property
    def states(self) -> int:
        """The number of states that were found."""
        return len(self.rows) - (self.unknown is not None)

    @property
    def depth(self) -> int:
        """The distance of the farthest state from the start."""
        deepest = self.levels[-1:] == [self.unknown] and self.levels[-1] == len(self.rows) - 1
        return max(len(self.levels) - 1 - deepest, 0)

    def depth_of(self, state: int) -> int:
        """The distance of a state from the start."""
        return bisect_right(self.levels, state) - 1

    def path(self, state: int) -> Path:
        """The shortest path to a state; of several, the one with the fewest faults."""
        step_name = list(self._step_numbers)
        steps: list[StepName] = []
        rows = [self.rows[state]]
        while self.depth_of(state) > 0:
            steps.append(step_name[self._taken[state]])
            state = self._parents[state]
            rows.append(self.rows[state])
        return Path(steps=tuple(reversed(steps)), rows=tuple(reversed(rows)))

    def row(self, state: int) -> str:
        """See `SearchState`."""
        return self.rows[state]

    # ---------------------------------------------------------------- states
    def _add(self, row: str, parent: int, taken: int, faults: int, *, initial: bool = False) -> int:
        number = len(self.rows)
        self.rows.append(row)
        self.faults.append(faults)
        self._parents.append(parent)
        self._taken.append(taken)
        if self.graph is not None:
            self.graph.add_state(initial=initial)
        if row:
            self._numbers[row] = number
        return number

    def _is_too_wide(self, level: range, limit: int) -> bool:
        """Whether a level has more states than the limit, or grows so fast that the next one will."""
        before = level.start - self.levels[self.depth_of(level.start - 1)] if level.start else len(level)
        return len(level) > limit or (len(level) > limit / 2 and len(level) > 2 * before)

    def _expand_level(self, level: range) -> None:
        self.stop_before_level(decided=self.observer.decided, refuted=self.observer.refuted)
        if self.options.max_in_level is not None and self._is_too_wide(level, self.options.max_in_level):
            raise Cut(states_bound(self.states))
        for state in level:
            self.watchdog.poll(
                states=self.states, frontier=len(self.rows) - state, depth=self.depth, refuted=self.observer.refuted
            )
            try:
                self._expand(state, level)
            except Overdue:
                self.watchdog.check_deadline()
                raise
            except UserCodeError, ImpureError:
                self.error_state = state
                raise

    def _expand(self, state: int, level: range) -> None:
        """Find every step from a state. After an interruption the state counts as unexpanded."""
        if state == self.unknown:
            if self.graph is not None:
                self.graph.expand(state, ())
            return
        row, wants_steps = self.rows[state], self.observer.wants_steps
        found = self.compiled.steps(row)
        if found.beyond:
            self._cut_at_constraint(state)
            return
        stuttering = found.stuttering
        edges: list[tuple[int, int]] = []
        taken = 0
        for step in found.steps:
            if wants_steps:
                self.observer.on_step(self, state, step)
            self.marks_met.update(step.marks)
            if step.row == row:
                stuttering += 1
                continue
            self.fired.add(step.instance)
            target = self._target(state, step, level)
            edges += ((label, target) for label in self.compiled.fairness_labels(step.instance))
            taken += 1
        self.transitions += taken
        self.stuttering += stuttering
        if found.exhausted:
            self.exhausted |= dict.fromkeys(found.exhausted)
        if self.compiled.is_deadlock(row, found):
            self.observer.on_deadlock(self, state)
        if self.graph is not None:
            self.graph.expand(state, edges + self._bound_hits(row, found.exhausted))

    def _target(self, source: int, step: Step, level: range) -> int:
        """The state after a step. A path of equal length with fewer faults replaces the known one."""
        target = self._numbers.get(step.row)
        if target is not None and target < level.stop:
            return target
        faults = self.faults[source] + step.instance.fault
        if target is not None and faults >= self.faults[target]:
            return target
        taken = self._step_numbers.setdefault((step.instance, step.label), len(self._step_numbers))
        if target is None:
            bound = self.options.bounds.states
            if bound is not None and self.states >= bound:
                raise Cut(states_bound(bound))
            return self._add(step.row, source, taken, faults)
        self.faults[target], self._parents[target], self._taken[target] = faults, source, taken
        return target

    def _cut_at_constraint(self, state: int) -> None:
        """Do not expand a state outside the constraint. An edge to the unknown state shows that a run may go on."""
        self.beyond += 1
        if self.graph is not None:
            self.graph.expand(state, [(self.compiled.clock.number, self._unknown_state())])

    def _unknown_state(self) -> int:
        if self.unknown is None:
            self.unknown = self._add("", 0, 0, 0)
        return self.unknown

    def _bound_hits(self, row: str, exhausted: tuple[str, ...]) -> list[tuple[int, int]]:
        """Edges to the unknown state, for the instances with an exhausted pool."""
        if not exhausted:
            return []
        unknown, evaluate = self._unknown_state(), self.compiled.evaluate_with
        stuck = [instance for instance in self.compiled.instances if evaluate(row, instance).exhausted]
        return [(label, unknown) for instance in stuck for label in self.compiled.fairness_labels(instance)]
