"""Finds fair loops that do not stall a timer: see "Slow steps take time in the end" in docs/adr/language.md.

A loop *stalls* a timer that runs and that it never sets, if one of its steps could have waited for the clock.
"""

from collections.abc import Callable, Iterable, Iterator, Sequence
from functools import partial
from itertools import pairwise
from typing import Any, Protocol

from clusterproof.checker.search.graphs.fairness import FairnessConstraints
from clusterproof.checker.search.graphs.graph import Graph
from clusterproof.checker.search.graphs.lasso import (
    Goal,
    LabelledEdges,
    Steps,
    fair_loop,
    nearest_within,
    rotated,
    short_fair_loop,
)
from clusterproof.checker.search.graphs.strongly_connected import fair_components
from clusterproof.data_classes import frozen


class NoTimeLeftError(Exception):
    """The bound on seconds has ended the search for a loop."""


class Timing(Protocol):
    """What the steps between two rows mean for the timers."""

    def running(self, row: Any) -> set[int]:
        """The timers that run in a row."""
        ...

    def sets(self, before: Any, after: Any) -> set[int]:
        """The timers that a step changes or starts again. A step of the clock changes all that run."""
        ...

    def could_wait(self, before: Any, after: Any) -> bool:
        """Whether only slow steps lead from one row to the other, and time would pass if they came later."""
        ...


class PerState(Protocol):
    """A number for each state, in a list or an array."""

    def __getitem__(self, state: int, /) -> Any:
        """The number of a state."""
        ...


def stalled_timers(timing: Timing, rows: Sequence[Any]) -> set[int]:
    """The timers that a loop stalls. Its last row is the first one again."""
    timers = timing.running(rows[0])
    for step in pairwise(rows):
        if timers:
            timers -= timing.sets(*step)
    return timers if timers and any(timing.could_wait(*step) for step in pairwise(rows)) else set()


@frozen(eq=False)
class Stalling:
    """The timing of the numbered states of one graph."""

    timing: Timing
    row_of: Callable[[int], Any]
    on_discard: Callable[[], None] = lambda: None
    """Is called when a loop gives way to `other_loop`."""

    def stalled_by(self, loop: Steps) -> set[int]:
        """The timers that a loop stalls."""
        return stalled_timers(self.timing, [self.row_of(state) for _, state in (loop[-1], *loop)])

    def other_loop(
        self,
        graph: LabelledEdges,
        constraints: FairnessConstraints,
        components: Iterable[set[int]],
        wanted: PerState,
        costs: PerState,
    ) -> Steps:
        """A fair loop through a wanted state that stalls no timer, from its cheapest state; empty if there is none.

        components: all fair components, because finding nothing is a proof. The first one with such a loop is used.
        """
        self.on_discard()
        for component in components:
            states = sorted(component, key=lambda state: (costs[state], state))
            start = next(state for state in states if wanted[state])
            loop = self._setting_timers(graph, constraints, states, start)
            # Otherwise no step of the component sets one of its timers, so each step that could wait would stall it.
            loop = loop or self._never_waiting(graph, constraints, states, wanted)
            if loop:
                return rotated(loop, min((state for _, state in loop), key=lambda state: (costs[state], state)))
        return ()

    def _setting_timers(
        self, graph: LabelledEdges, constraints: FairnessConstraints, states: list[int], start: int
    ) -> Steps:
        """A fair loop with a detour to set each timer that it would stall; empty if no step sets one of them."""
        nearest = partial(nearest_within, graph, set(states))
        walk: Steps = ()
        while stalled := self.stalled_by(loop := fair_loop(graph, constraints, nearest, start, walk)):
            setting = next(self._edges_that_set(graph, states, stalled), None)
            if setting is None:
                return ()
            source, label, target = setting
            here = walk[-1][1] if walk else start
            if here != source:
                walk += nearest(here, Goal(state=source))
            walk += ((label, target),)
        return loop

    def _edges_that_set(
        self, graph: LabelledEdges, states: list[int], timers: set[int]
    ) -> Iterator[tuple[int, int, int]]:
        rows, inside = self.row_of, set(states)
        for source in states:
            for label, target in graph.edges(source):
                if target in inside and timers & self.timing.sets(rows(source), rows(target)):
                    yield source, label, target

    def _never_waiting(
        self, graph: LabelledEdges, constraints: FairnessConstraints, states: list[int], wanted: PerState
    ) -> Steps:
        """A fair loop without the steps that could wait. These lead to a sink, so that fairness still sees them."""
        part = Graph()
        numbers = {state: part.add_state() for state in states}
        sink = part.add_state()

        def redirected(source: int, target: int) -> int:
            stays = target in numbers and not self.timing.could_wait(self.row_of(source), self.row_of(target))
            return numbers[target] if stays else sink

        for state, number in numbers.items():
            part.expand(number, [(label, redirected(state, target)) for label, target in graph.edges(state)])
        is_wanted = [bool(wanted[state]) for state in states]
        components = fair_components(part, constraints, [True] * len(states), is_wanted)
        if not components:
            return ()
        component = min(components, key=min)
        loop = short_fair_loop(part, constraints, component, min(filter(is_wanted.__getitem__, component)))
        return tuple((label, states[number]) for label, number in loop)
