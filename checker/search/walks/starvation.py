"""Looks for fair loops that the fair suffix of a walk avoids, because it serves everybody in turn.

From a state of a walk, a depth-first search keeps away from the goal of a liveness property, and may postpone the steps
of a victim. The states that it meets form a graph, in which a loop counts by the same rules as in a complete check.

A loop may need one particular number of a wide range in each round, which a walk hardly ever draws twice. So this
search tries all numbers of the ranges that a check can list.
"""

import random
from collections.abc import Collection
from contextlib import suppress

from attrs import Factory

from clusterproof.checker.search.shared.answers import Counterexample
from clusterproof.checker.search.shared.breadth_first import Path
from clusterproof.checker.search.walks.context import WalkContext
from clusterproof.checker.search.walks.fair_suffix import MAX_STATES, SuffixGraph, with_prefix
from clusterproof.checker.search.walks.summaries import Summary
from clusterproof.data_classes import define
from clusterproof.errors import ImpureError, UserCodeError
from clusterproof.runtime.branches import UpTo
from clusterproof.runtime.instances import Instance, PropertyInstance, Step
from clusterproof.runtime.ranges import MAX_LISTED
from clusterproof.runtime.single_steps import has_to_wait

STEPS_PER_STATE, STEPS_PER_WALK = 200, 50
"""The search may visit one state for so many steps of walks; the start of a walk counts as some steps. This keeps its
share of the time small without a clock, so that a seed gives the same findings on every machine."""
RUNS_PER_STATE = 100
"""So many runs of actions that list a wide range count as one state."""


@define(eq=False)
class _Listing:
    """Tries all numbers of the wide ranges that one search meets, until that has taken too many runs."""

    context: WalkContext
    max_runs: int
    runs: int = 0
    """The runs so far. Cached ones count too, because the cache depends on the earlier rounds of a process."""
    steps: list[tuple[str, Step]] = Factory(list)
    """The steps so far, each with its source."""

    def steps_from(self, row: str) -> list[Step]:
        """The steps from a state of those actions of which `Compiled.steps` has only a sample."""
        compiled, memo = self.context.compiled, self.context.memo
        found: list[Step] = []
        for instance, sample in () if compiled.is_beyond(row) else memo.enabled(row):
            if sample.is_partial and self.runs < self.max_runs and not has_to_wait(compiled, row, instance):
                listed = memo.evaluate_branches(row, instance, UpTo(min(self.max_runs, MAX_LISTED)))
                self.runs += listed.runs
                found += filter(None, (compiled.step(row, instance, outcome) for outcome in listed.outcomes))
        self.steps += ((row, step) for step in found)
        return found


@define(eq=False)
class StarvationSearch:
    """Follows the walks of one round."""

    context: WalkContext
    max_listed_runs: int
    """The number of runs of actions after which a search has only the sample of each wide range."""
    _credit: float = 0
    """The number of states that it may still visit."""
    _rng: random.Random = Factory(lambda: random.Random(0))  # noqa: S311  (a sample, not a secret)

    def after(self, walk: Summary) -> list[Counterexample]:
        """Search from the latest walk, if it is time to.

        The states of clusters and operators are costly. They are searched only for the sake of a wide range.
        """
        self._credit += (walk.steps + STEPS_PER_WALK) / STEPS_PER_STATE
        is_too_costly = self.context.compiled.system.narration.summarizes and not self.context.draws
        if self._credit < 0 or walk.error is not None or is_too_costly:
            return []
        statuses = [each for each in self.context.monitor.open_endings() if each.kind != "promise"]
        if not statuses:
            self._credit = -float("inf")
            return []
        self._rng.seed(self._rng.getrandbits(32) + sum(walk.taken))  # otherwise all rounds would choose alike
        status = self._rng.choice(statuses)
        with suppress(UserCodeError, ImpureError):  # walks report these, with their steps
            if (found := self._search(status.instance, walk.path())) is not None:
                status.broken.add(found.says)
                return [found]
        return []

    def _search(self, instance: PropertyInstance, walked: Path) -> Counterexample | None:
        self._credit -= 1 + len(walked.steps) / 8  # a known step is cheaper than a new state
        starts = self._unmet(instance, walked)
        if not starts:
            return None
        start = self._rng.choice(starts)
        listing = _Listing(self.context, self.max_listed_runs)
        rows = self._away_from_goal(instance, walked.rows[start], self._victim(walked), listing)
        self._credit -= len(rows) + listing.runs / RUNS_PER_STATE
        graph = SuffixGraph(self.context, rows, listing.steps)
        found = graph.violation(instance, pending=instance.prop.kind == "leads_to")
        return found and with_prefix(Path(steps=walked.steps[:start], rows=walked.rows[: start + 1]), found)

    def _unmet(self, instance: PropertyInstance, walked: Path) -> list[int]:
        """The positions in a path at which the goal is false; for `leads_to`, those at which it is also awaited."""
        positions = []
        is_awaited = False
        for position, row in enumerate(walked.rows):
            judgement = self.context.memo.judge(instance, row)
            is_awaited = not judgement.good and (is_awaited or judgement.given or instance.prop.kind != "leads_to")
            if is_awaited:
                positions.append(position)
        return positions

    def _victim(self, walked: Path) -> Collection[Instance]:
        """The steps to postpone: none, one instance, or all of one process."""
        if not walked.steps:
            return ()
        chosen, _ = self._rng.choice(walked.steps)
        lane = {each for each in self.context.instances if each.lane == chosen.lane}
        return self._rng.choice([set(), {chosen}, lane])

    def _away_from_goal(
        self, instance: PropertyInstance, start: str, victim: Collection[Instance], listing: _Listing
    ) -> tuple[str, ...]:
        """Some states that follow one, each after its predecessor. All others take turns, as a fair loop needs it."""
        context = self.context
        may_pass_goal = instance.prop.kind == "eventually_always"
        rows: dict[str, None] = {}
        taken_at: dict[str, int] = {}

        def delay(step: Step) -> tuple[bool, int, float]:
            cannot_recur = step.instance.budget_slot >= 0
            return cannot_recur or step.instance in victim, taken_at.get(step.instance.lane, -1), self._rng.random()

        pending = [(start, "")]
        while pending and len(rows) < MAX_STATES:
            row, lane = pending.pop()
            if row in rows or (not may_pass_goal and context.memo.judge(instance, row).good):
                continue
            rows[row] = None
            taken_at[lane] = len(rows)
            steps = sorted([*context.compiled.steps(row).steps, *listing.steps_from(row)], key=delay, reverse=True)
            pending += ((step.row, step.instance.lane) for step in steps)
        return tuple(rows)
