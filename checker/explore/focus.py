"""A search by events: it tries each event alone, then each pair, then all, and keeps a finding for each minimal set.

With every event allowed, any cluster fails in the end, and the first counterexample says little about it. Runs with few
events also repeat their values, so that they are many times faster.
"""

from __future__ import annotations

import math
from collections.abc import Collection, Iterator, Sequence
from itertools import combinations, count
from typing import NamedTuple

from attrs import evolve

from clusterproof.checker.search.walks.events import Events
from clusterproof.checker.search.walks.swarm import SwarmConfig
from clusterproof.data_classes import frozen

FIRST_ROUND, LONGEST_ROUND = 4, 256
"""The number of configurations in a round. The upper limit bounds the memory."""

LONGEST_PARTIAL_ROUND = 32
"""The same limit for a round that leaves events out. So a long search spends most of its time on all events."""


@frozen(kw_only=True)
class Focus:
    """The settings of a search by events, which may be one of several that share a time limit."""

    event_sets: Sequence[Events] = ()
    """The only sets of events to try; empty for the usual ones."""
    skipped: Collection[tuple[str, str]] = ()
    """The properties that another search has refuted, each with its object."""
    until: float = math.inf
    """The time, by `work_clock.now`, at which even the first walk is abandoned."""


class Round(NamedTuple):
    """The plan of a round."""

    size: int
    """The number of its configurations."""
    off: Events = frozenset()
    """The events that do not happen."""
    is_plain: bool = False
    """Whether all its walks begin at the start, have the full length, and allow all reactions."""

    def applied_to(self, config: SwarmConfig) -> SwarmConfig:
        """A drawn configuration, as this round uses it.

        Few walks have to be plain: an outage takes time, which passes only after all reactions.
        """
        if self.is_plain:
            return evolve(config, off=self.off, brief=False, restart_rate=0.0)
        return evolve(config, off=self.off or config.off)


def planned_rounds(examples: int, events: Sequence[str], focus: Focus | None) -> list[Round]:
    """The rounds of a search with this number of configurations. events: the most interesting ones first."""
    if focus is None or not events:
        rounds: Iterator[Round] = (Round(min(FIRST_ROUND << min(n, 16), LONGEST_ROUND)) for n in count())
    else:
        rounds = _by_events(frozenset(events), (focus.event_sets or _event_sets(events))[-examples:])
    planned: list[Round] = []
    while examples > 0:
        plan = next(rounds)
        planned.append(plan._replace(size=min(plan.size, examples)))
        examples -= plan.size
    return planned


def _event_sets(events: Sequence[str]) -> list[Events]:
    few = [frozenset(some) for size in (1, 2) for some in combinations(events, size)]
    return list(dict.fromkeys([*few, frozenset(events)]))


def _by_events(events: Events, event_sets: Sequence[Events]) -> Iterator[Round]:
    """Rounds for each set in turn, which are twice as long each time."""
    size = 1
    while True:
        for allowed in event_sets:
            off = events - allowed
            yield Round(min(size, LONGEST_PARTIAL_ROUND) if off else size, off, is_plain=size <= FIRST_ROUND)
        size = min(2 * size, LONGEST_ROUND)
