"""Validates a sequence of events against a machine."""

from __future__ import annotations

import enum
from collections.abc import Collection, Iterable, Iterator, Sequence
from typing import Any

from attrs import evolve

from clusterproof.checker.logs.clock import Clock
from clusterproof.checker.logs.events import Event
from clusterproof.checker.logs.moves import Moves
from clusterproof.checker.logs.names import Names
from clusterproof.checker.logs.nodes import Guesses, Node
from clusterproof.checker.logs.orders import Order, beginning, first_position
from clusterproof.checker.logs.reasons import Nearest, nearest_states
from clusterproof.checker.logs.search import Limits, Search
from clusterproof.components import Action
from clusterproof.data_classes import frozen
from clusterproof.stepping import BrokenClaim, Machine
from clusterproof.system import System

FEW_STEPS = 8
"""The first search takes so many hidden steps between two lines, because more may never end."""


class Answer(enum.Enum):
    """The answers, from the best to the worst. REFUTED: there are explanations, but each breaks a property."""

    EXPLAINED = enum.auto()
    UNDETERMINED = enum.auto()
    REFUTED = enum.auto()
    UNEXPLAINED = enum.auto()

    @property
    def exit_code(self) -> int:
        """As for the verdicts of a check."""
        return {Answer.EXPLAINED: 0, Answer.UNDETERMINED: 3}.get(self, 1)


@frozen(kw_only=True)
class Validation:
    """The answer, and what it rests on.

    explained: how many answered calls one execution explains. end: its last node. event: the first one that no
    execution explains, or where the search gave up; overlapping: the others that could have come next. reason: why the
    answer is UNDETERMINED. broken: claims of the properties that every explanation breaks, or if `is_any_of`, of those
    of which each explanation breaks some. is_at_limit: a higher limit may help. visited: the number of states.
    """

    answer: Answer
    explained: int = 0
    end: Node | None = None
    guesses: Guesses = Guesses()
    event: Event | None = None
    overlapping: tuple[Event, ...] = ()
    nearest: tuple[Nearest, ...] = ()
    reason: str = ""
    is_at_limit: bool = False
    broken: tuple[BrokenClaim, ...] = ()
    is_any_of: bool = False
    visited: int = 0


def validate(
    machine: Machine[Any],
    events: Sequence[Event],
    *,
    hidden: Iterable[Action[Any] | str] = (),
    order: Order | None = None,
    limits: Limits = Limits(),  # noqa: B008  (it is frozen)
) -> Validation:
    """Whether some execution explains the events. Raises UsageError for a name that the machine does not have.

    machine: usually `Machine(system, constraint=False, budgets=False)`. hidden: actions that may happen without an
    event. order: by default "time" if every event has a start, else "position". If the system has timers, the times
    also move its clock; without times, or with the order "process", any time may pass.
    """
    names = Names(machine)
    for event in events:
        names.check(event, f"line {event.line}")
    order = order or ("time" if all(event.start is not None for event in events) else "position")
    ordered = sorted(events, key=beginning if order == "time" else lambda event: (0, event.line))
    calls = [call for action in hidden for call in names.of_action(action, "hidden")]
    return validate_stream(Moves(machine, names, Clock(machine, ordered, order), calls), ordered, order, limits)


def checked_properties(system: System[Any]) -> tuple[str, ...]:
    """The names of the properties that a finite run can break."""
    applying = (each for each in system.properties if system.timing == "timed" or not each.timed_only)
    return tuple(dict.fromkeys(each.name for each in applying if each.kind in ("always", "step")))


def validate_stream(moves: Moves, events: Iterable[Event], order: Order, limits: Limits) -> Validation:
    """The same for events that are checked and sorted. They are read several times, and never held all at once."""
    searches = _Searches(moves, events, order, limits, [])
    strict = searches.keeping(checked_properties(moves.machine.system))
    if strict.found is not None or not strict.broken:
        return searches.answer(strict)
    free = searches.keeping(())
    if free.found is None or strict.cut:
        return searches.answer(free if free.found is None else strict)
    alone = {name: strict if len(strict.broken) == 1 else searches.keeping({name}) for name in strict.broken}
    always = {name: each for name, each in alone.items() if each.found is None and not each.cut}
    claims = [each.broken[name][1] for name, each in (always or dict.fromkeys(alone, strict)).items()]
    stopped = searches.answer(next(iter(always.values()), strict))
    return evolve(stopped, answer=Answer.REFUTED, broken=tuple(claims), is_any_of=not always)


@frozen
class _Searches:
    """The searches for one log. visits: the number of states of each."""

    moves: Moves
    events: Iterable[Event]
    order: Order
    limits: Limits
    visits: list[int]

    def keeping(self, properties: Collection[str]) -> Search:
        """The search that decides whether an execution explains the log without breaking these, or came furthest."""
        few = evolve(self.limits, steps=min(self.limits.steps, FEW_STEPS))
        done = [self._search(properties, few, depth_first=True)]
        if done[-1].found is None and "steps" in done[-1].cut and few != self.limits:
            done.append(self._search(properties, self.limits, depth_first=True))
        if done[-1].found is None and "states" in done[-1].cut:
            done.append(self._search(properties, self.limits, depth_first=False))
        if done[-1].found is not None or not done[-1].cut:
            return done[-1]
        return max(reversed(done), key=lambda each: each.reach)

    def _search(self, properties: Collection[str], limits: Limits, *, depth_first: bool) -> Search:
        self.moves.full_pool = ""
        search = Search(moves=self.moves, limits=limits, kept=properties, depth_first=depth_first)
        search.run(self._starts())
        self.visits.append(search.visited)
        return search

    def _starts(self) -> Iterator[Node]:
        """A generator, because whoever holds the first position holds all events that were read."""
        position = first_position(self.events, self.order)
        return (Node(state, position, self.moves.clock.first) for state in self.moves.machine.initial)

    def answer(self, search: Search) -> Validation:
        """What a search says by itself."""
        visited = sum(self.visits)
        if (end := search.found) is not None:
            return Validation(
                answer=Answer.EXPLAINED, explained=end.lines, end=end, guesses=end.guesses, visited=visited
            )
        nearest = nearest_states(self.moves, search.nearest)
        end = nearest[0].node if nearest else None
        calls = [entry.event for entry in end.position.calls] if end else []
        return Validation(
            answer=Answer.UNDETERMINED if search.cut else Answer.UNEXPLAINED,
            explained=end.lines if end else 0,
            end=end,
            guesses=end.guesses if end else Guesses(),
            event=next(iter(calls), None),
            overlapping=tuple(calls[1:]),
            nearest=nearest,
            reason="; ".join(self._reasons(search)),
            is_at_limit=bool(search.cut - {"pool"}),
            visited=visited,
        )

    def _reasons(self, search: Search) -> Iterator[str]:
        if "states" in search.cut:
            yield f"the search reached its bound of {self.limits.states:,.0f} states"
        if "steps" in search.cut:
            yield f"the search reached its bound of {search.limits.steps:,.0f} hidden steps between two lines"
        if "pool" in search.cut:
            yield f"{self.moves.full_pool or 'a Table'} has no free id; give it more ids in the specification"
