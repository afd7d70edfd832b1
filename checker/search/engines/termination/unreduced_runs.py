"""Repeats the steps of the search on the unreduced system, as each counterexample requires."""

from collections.abc import Iterable, Iterator

from clusterproof.checker.search.engines.termination.reduced_steps import ReducedSteps
from clusterproof.checker.search.shared.breadth_first import Path
from clusterproof.checker.search.shared.memo import Memo
from clusterproof.runtime.instances import Instance, Step


class UnreducedRun:
    """A run of the unreduced system. Its reports free ids, so a new object may have another one than in the search."""

    def __init__(self, reduced: ReducedSteps, memo: Memo, start: str) -> None:
        self.row, self.path = start, Path(steps=(), rows=(start,))
        self._memo, self._keys, whole = memo, reduced.keys, memo.compiled
        self._reports = [each for each in whole.instances if each.action in reduced.declared.reports]
        self._compiled = whole.with_instances(whole.instances)
        self._compiled.enabled_with = memo.enabled

    def all_steps(self) -> list[Step]:
        """The steps that are possible now."""
        return self._compiled.steps(self.row).steps

    def follow(self, reduced: Step) -> bool:
        """Take a step with the effect of one of the search. Returns whether there is one."""
        like, wanted = reduced.instance, self._keys.of(reduced.row)
        steps: Iterable[Step]
        if like is self._compiled.clock or like.last:
            self.write_reports()
            steps = self.all_steps()
        else:
            similar = (
                one for one in self._compiled.instances if (one.component, one.name) == (like.component, like.name)
            )
            steps = self._steps_of(sorted(similar, key=lambda each: each.number != like.number))
        return self._take(step for step in steps if self._keys.of(step.row) == wanted)

    def write_reports(self) -> None:
        """Take the steps that the search has left out. The clock waits for them."""
        while self._take(self._steps_of(self._reports)):
            pass

    def _steps_of(self, instances: Iterable[Instance]) -> Iterator[Step]:
        for each in instances:
            steps = (self._compiled.step(self.row, each, one) for one in self._memo.evaluate(self.row, each).outcomes)
            yield from (step for step in steps if step is not None and step.row != self.row)

    def _take(self, steps: Iterator[Step]) -> bool:
        step = next(steps, None)
        if step is not None:
            self.row, self.path = step.row, self.path.then((step.instance, step.label), step.row)
        return step is not None
