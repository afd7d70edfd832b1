"""Decides whether some fair run from a state satisfies a liveness property: see docs/adr/traces.md."""

from collections.abc import Collection, Iterator, Sequence
from typing import NamedTuple

from attrs import field

from clusterproof.checker.interrupts import was_interrupted
from clusterproof.checker.search.graphs.graph import Graph
from clusterproof.checker.search.graphs.liveness import find_violation
from clusterproof.checker.search.shared.answers import fairness_of
from clusterproof.checker.search.shared.memo import Memo, remember
from clusterproof.checker.search.shared.slow_steps import SlowSteps, own_slow_steps
from clusterproof.data_classes import define
from clusterproof.fairness import Fairness
from clusterproof.runtime.clock import seconds_left
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.evaluation import Evaluation, Judgement
from clusterproof.runtime.instances import Instance, PropertyInstance, Step

KINDS = frozenset({"eventually_always", "always_eventually", "leads_to", "again_and_again"})
"""The kinds of properties for which the states of a run say whether it satisfies them."""
FIRST_LOOK = 32
"""Loops are looked for after this many states, and then whenever their number has doubled."""
RUNS_PER_STATE = 10
"""This many branches of one evaluation count as a state, because a wide choice may lead to few states."""


class UnknownError(Exception):
    """The search has reached its bound, or has not seen every step."""


class Position(NamedTuple):
    """A row, with what the property needs to know about the run so far and about the row."""

    row: str
    is_good: bool
    """Whether the claim is true. For `leads_to`: whether no `given` waits for its `then`."""
    is_given: bool


GIVEN_UP = Position("", is_good=False, is_given=False)
"""Where a step leads after which a run does not count as recovered."""

Edges = Sequence[tuple[int, Position]]
"""The label of fairness and the target of each step."""


@define(eq=False)
class Recovery:
    """The searches for one property. They share one bound, and skip the states that are known to be lost."""

    compiled: Compiled
    instance: PropertyInstance
    states_left: int
    giving_up: Collection[Instance] = ()
    """The steps that satisfy the property only because they withdraw what was asked for."""
    _memo: Memo = field(init=False)
    _fairness: dict[int, Fairness] = field(init=False)
    _timing: SlowSteps = field(init=False)
    _untimely: set[int] = field(init=False)
    """The user's slow steps, if they may also come in the seconds that the clock skips."""
    _lost: set[Position] = field(init=False, factory=lambda: {GIVEN_UP})

    def __attrs_post_init__(self) -> None:
        self._memo = remember(self.compiled)
        self._fairness = fairness_of(self.compiled, self.instance.prop)
        self._timing = SlowSteps(self.compiled)
        self._untimely = set() if self.compiled.ticks else own_slow_steps(self.compiled)
        self.compiled.observe = self._count_branches

    def _count_branches(self, _row: str, _function: object, result: Evaluation | Judgement) -> None:
        self.states_left -= result.runs // RUNS_PER_STATE if isinstance(result, Evaluation) else 0

    def position(self, row: str, before: Position | None) -> Position:
        """The position of a run that comes to a row. before: None at its start."""
        judgement = self._memo.judge(self.instance, row)
        is_idle = self.instance.prop.kind == "leads_to" and not judgement.given and (before is None or before.is_good)
        return Position(row, judgement.good or is_idle, judgement.given)

    def is_possible(self, start: Position) -> bool:
        """Whether some fair run from a position satisfies the property. Raises UnknownError, and what functions raise.

        It goes depth first, because most runs of a healthy system recover.
        """
        expanded: dict[Position, Edges] = {}
        todo, seen = [start] if start not in self._lost else [], {start}
        next_look, is_complete = FIRST_LOOK, True
        while todo:
            here = todo.pop()
            steps = self._steps(here.row)
            is_complete = is_complete and not self._may_come_between(here.row, steps)
            edges = expanded[here] = [*self._edges(here, steps)]
            if self._may_stay(here) and not any(label in self._fairness for label, _ in edges):
                return True
            new = dict.fromkeys(there for _, there in edges if there not in seen and there not in self._lost)
            seen.update(new)
            todo += reversed(new)
            self.states_left -= len(new)
            if len(expanded) == next_look or self.states_left < 0 or not todo:
                next_look *= 2
                if self._has_good_loop(expanded):
                    return True
            if self.states_left < 0 or was_interrupted():
                raise UnknownError
        if not is_complete:
            raise UnknownError
        self._lost |= seen
        return False

    def _steps(self, row: str) -> list[Step]:
        found = self.compiled.steps(row)
        is_sampled = any(evaluation.is_partial for _, evaluation in self._memo.enabled(row))
        if found.beyond or found.exhausted or is_sampled:
            raise UnknownError
        return [step for step in found.steps if step.row != row]

    def _edges(self, here: Position, steps: Sequence[Step]) -> Iterator[tuple[int, Position]]:
        for step in steps:
            there = GIVEN_UP if step.instance in self.giving_up else self.position(step.row, here)
            yield from ((label, there) for label in self.compiled.fairness_labels(step.instance))

    def _may_come_between(self, row: str, steps: Sequence[Step]) -> bool:
        """Whether it may matter in which second a slow step comes, because more than its own deadline runs."""
        compiled = self.compiled
        slow = [step.instance for step in steps if step.instance.number in self._untimely]
        if not (slow and any(step.instance is compiled.clock for step in steps)):
            return False
        running = {slot for slot in compiled.clock_slots if seconds_left(compiled.schema.value_at(row, slot))}
        return any(running - {each.deadline_slot} for each in slow)

    def _may_stay(self, position: Position) -> bool:
        """Whether a run that ends in a position satisfies the property."""
        return position.is_good or (self.instance.prop.kind == "again_and_again" and not position.is_given)

    def _has_good_loop(self, expanded: dict[Position, Edges]) -> bool:
        """A run satisfies a property if it violates the opposite one, so the engines' search for loops finds it."""
        graph, positions = Graph(), [*expanded]
        numbers = {each: graph.add_state() for each in positions}
        outside = graph.add_state()  # fairness must also see the steps that lead to other states
        for each, edges in expanded.items():
            graph.expand(numbers[each], [(label, numbers.get(there, outside)) for label, there in edges])
        stalling = self._timing.on(lambda state: positions[state].row)
        bad, kind = [not each.is_good for each in positions], self.instance.prop.kind
        opposites = [("always_eventually" if kind == "eventually_always" else "eventually_always", bad)]
        if kind == "again_and_again":
            opposites.append(("always_eventually", [each.is_given for each in positions]))
        return any(find_violation(other, graph, self._fairness, holds, (), stalling) for other, holds in opposites)
