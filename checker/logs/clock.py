"""Advances the timers of a specification: by the times in the log, or by any amount if it has none.

Timers count whole seconds. By a real clock, a timer that starts within one second runs out somewhere within a later
one. During that second it is *late*: it still shows one second, and runs out before the second ends.
Whole seconds from a test's own clock count as exact; fractions, dates and Unix times come from a real clock.
"""

import math
import sys
from collections.abc import Iterable, Iterator
from typing import Any

from attrs import evolve

from clusterproof.checker.logs.events import Event
from clusterproof.checker.logs.nodes import Guesses, Node
from clusterproof.checker.logs.orders import Entry, Order
from clusterproof.checker.search.shared.answers import has_clock
from clusterproof.runtime.schema import patch
from clusterproof.stepping import Machine, State, Step
from clusterproof.values import Timer

FIRST_DATE = 1e9
"""Times from 2001 on are taken to come from a real clock. If they have no fractions, they were truncated."""


class Clock:
    """The clock of a log, and the ways in which it can advance."""

    def __init__(self, machine: Machine[Any], events: Iterable[Event], order: Order) -> None:
        self._machine = machine
        compiled = machine.initial[0].tables.compiled
        self._timers = compiled.timer_slots
        self.matters = has_clock(compiled)
        """Whether the system has timers or deadlines."""
        self.first: int | None = None
        """The second in which the log begins; None if its times are not used."""
        self.is_inexact = False
        """Whether the times come from a real clock."""
        # Processes that share no order share no clock either.
        for event in events if self.matters and order != "process" else ():
            for time in (event.start, event.end):
                if time is not None:
                    self.first = math.floor(time) if self.first is None else min(self.first, math.floor(time))
                    self.is_inexact = self.is_inexact or time % 1 != 0 or time >= FIRST_DATE

    def has_begun(self, node: Node, entry: Entry) -> bool:
        """Whether the clock has reached the start of a call."""
        return node.now is None or entry.event.start is None or entry.event.start < node.now + 1

    def allows(self, node: Node, entry: Entry) -> bool:
        """Whether a call may take effect now."""
        return node.now is None or (
            self.has_begun(node, entry) and (entry.event.ok is None or node.now <= entry.latest)
        )

    def to_next_call(self, node: Node) -> Iterator[Node]:
        """Go to the start of the next call, or to a timer that runs out before it."""
        if node.now is not None:
            entries = (*node.position.calls, *node.position.unanswered)
            start = min((each.event.start or 0 for each in entries if not self.has_begun(node, each)), default=None)
            if start is not None and math.floor(start) <= self._limit(node):
                yield from self._waited(node, math.floor(start) - node.now, is_logged=True)

    def other_moves(self, node: Node, *, may_act: bool, can_act: bool) -> Iterator[Node]:
        """The nodes after every other way in which time can pass.

        may_act: there are hidden or unanswered calls.
        can_act: one of them is possible now.
        """
        if not self.matters:
            return
        for slot in sorted(node.late):
            after = _with_timers(node.state, [slot], 0)
            step = Step(call=self._machine.clock, before=node.state, after=after, raw=after, label="+0s")
            yield evolve(node.child(step, Guesses()), late=node.late - {slot})
        is_open = node.now is None or self._limit(node) == math.inf
        is_before = node.now == self.first and node.lines == node.guesses.unanswered == 0
        if is_open or is_before:  # the system may have started at any time before its first line
            for seconds in (sys.maxsize, 1):
                yield from (each for each in self._waited(node, seconds, is_logged=False) if each.key != node.key)
        if not is_open and node.now is not None and node.now + 1 <= self._limit(node):
            is_needed = can_act or any(self.has_begun(node, each) for each in node.position.calls)
            waited = self._waited(node, 1, is_logged=True)
            yield from (each for each in waited if is_needed or (may_act and (each.late or each.state != node.state)))

    def _limit(self, node: Node) -> float:
        return min(each.latest for each in node.position.calls)

    def _waited(self, node: Node, seconds: int, *, is_logged: bool) -> Iterator[Node]:
        step = None if node.late else self._machine.wait(node.state, seconds)
        if step is None:
            return
        late = frozenset(
            slot
            for slot in (self._timers if self.is_inexact else ())
            if _seconds(step.before, slot) and _seconds(step.after, slot) == 0
        )
        if late:
            after = _with_timers(step.after, late, 1)
            step = evolve(step, after=after, raw=after)
        child = node.child(step, Guesses(seconds=0 if is_logged else step.seconds))
        child.late = late
        if is_logged and node.now is not None:
            child.now = node.now + step.seconds
        yield child


def _seconds(state: State[Any], slot: int) -> int | None:
    timer = state.tables.compiled.schema.value_at(state.row, slot)  # None in an object that does not exist
    return None if timer is None else timer.seconds


def _with_timers(state: State[Any], slots: Iterable[int], seconds: int) -> State[Any]:
    compiled = state.tables.compiled
    row = patch(state.row, tuple((slot, compiled.schema.encode(slot, Timer(seconds))) for slot in slots))
    return State(state.tables, compiled.with_deadlines(row))
