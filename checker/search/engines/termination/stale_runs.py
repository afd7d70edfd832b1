"""Looks for a run that breaks an upheld property where the count gives no proof. Its last span writes no report."""

import copy
from collections.abc import Iterable, Iterator

from clusterproof.checker.search.engines.termination.reduced_steps import ReducedSteps
from clusterproof.checker.search.engines.termination.unreduced_runs import UnreducedRun
from clusterproof.checker.search.engines.termination.upholding import Upholding
from clusterproof.checker.search.shared.answers import Counterexample
from clusterproof.checker.search.shared.memo import Memo
from clusterproof.checker.search.symmetry.state_keys import Key
from clusterproof.runtime.instances import Step

MAX_STEPS = 10_000
"""The steps that all trials for one property may take. The count may suspect many spans that break nothing."""


class StaleRuns:
    """The trials for one property without a proof."""

    def __init__(self, reduced: ReducedSteps, memo: Memo, upholding: Upholding) -> None:
        self._reduced, self._memo, self._upholding = reduced, memo, upholding
        self._steps_left, self._shortest = MAX_STEPS, float("inf")
        self.found: Counterexample | None = None

    def try_after(self, start: str, steps: Iterable[Step], length: int) -> None:
        """Try the rest that these steps end, and the span that they begin. Raises DeclinedError and FieldIsRead.

        length: their number. After a counterexample, only fewer steps are tried.
        """
        if length >= self._shortest:
            return
        first = UnreducedRun(self._reduced, self._memo, start)
        if not all(self._follow(first, each) for each in steps):
            return
        if found := next(filter(None, map(self._broken_by, self._worst_runs(first))), None):
            self.found, self._shortest = found, length

    def _worst_runs(self, first: UnreducedRun) -> Iterator[UnreducedRun]:
        """A run, and its continuations that lose all objects of its end, and then take time."""
        upholding, seen = self._upholding, set[tuple[Key, int]]()
        if first.path.steps:
            yield first
        stack = [(first, upholding.objects_in(first.row))]
        while stack:
            run, left = stack.pop()
            for step in reversed(self._reduced.steps(run.row)):
                kept, key = left & upholding.objects_in(step.row), self._reduced.key(step.row)
                may_break = not left and upholding.takes_time(step)
                may_lose_all = upholding.most_losses.get(key, -1) >= len(kept)
                goes_on = may_lose_all and (key, len(kept)) not in seen and not upholding.ends_span(run.row, step)
                if not ((may_break or goes_on) and self._follow(longer := copy.copy(run), step)):
                    continue
                if may_break:
                    yield longer
                if goes_on:
                    seen.add((key, len(kept)))
                    stack.append((longer, kept))

    def _follow(self, run: UnreducedRun, step: Step) -> bool:
        self._steps_left -= 1
        return self._steps_left >= 0 and run.follow(step)

    def _broken_by(self, run: UnreducedRun) -> Counterexample | None:
        instance, (last, _) = self._upholding.instance, run.path.steps[-1]
        found = self._memo.judge(instance, run.path.rows[-2], run.row, last.info)
        says = next((each.says for each, _ in found.claims if not each.holds), None)
        return None if says is None else Counterexample(instance=instance, says=says, path=run.path)
