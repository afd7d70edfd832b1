"""Restricts a system for a search, by other values in its initial states, and undoes that in the executions found."""

from collections.abc import Mapping
from copy import copy

import attrs

from clusterproof.checker.results.reductions import Reduction
from clusterproof.checker.search.replay.replay import ReplayError
from clusterproof.checker.search.replay.violation import require_violation
from clusterproof.checker.search.shared.answers import Counterexample, EngineAnswer, EngineRun
from clusterproof.data_classes import frozen
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.schema import patch


@frozen(eq=False)
class Restriction:
    """Values that leave out some executions, and that no step changes: budgets of 0, and switches that are set."""

    whole: Compiled
    values: Mapping[int, object]
    """The value of each such slot."""
    reductions: tuple[Reduction, ...] = ()

    def switched_on(self, switch: str) -> Restriction:
        """The same restriction, with a bool field set."""
        slot = next(each.number for each in self.whole.schema.slots if each.path == switch)
        return attrs.evolve(self, values={**self.values, slot: True})

    def reduced(self) -> Restriction:
        """The same restriction, with the system's own reduction."""
        reduced = self.switched_on(self.whole.system.reduction_switch)
        return attrs.evolve(reduced, reductions=(Reduction.POSTPONED_STEPS,))

    def system(self) -> Compiled:
        """The system whose initial states have these values."""
        writes = tuple((slot, self.whole.schema.encode(slot, value)) for slot, value in self.values.items())
        part = copy(self.whole)
        part.starts = tuple(dict.fromkeys(patch(row, writes) for row in self.whole.initial_rows()))
        return part

    def undone(self, run: EngineRun) -> EngineRun:
        """A search of that system, with the same executions in the whole one, where more could happen but does not."""
        first = self.whole.initial_rows()[0]
        writes = tuple((slot, first[slot]) for slot in self.values)

        def in_whole(found: Counterexample) -> Counterexample:
            rows = tuple(patch(row, writes) for row in found.path.rows)
            return attrs.evolve(found, path=attrs.evolve(found.path, rows=rows))

        answers = (attrs.evolve(each, counterexamples=(*map(in_whole, each.counterexamples),)) for each in run.answers)
        return attrs.evolve(run, answers=tuple(each.using(*self.reductions) for each in answers))


def holds_in(whole: Compiled, answer: EngineAnswer) -> bool:
    """Whether the counterexamples of an answer violate the whole system. A loop that postpones a step is not fair."""
    try:
        for found in answer.counterexamples:
            require_violation(whole, found)
    except ReplayError:
        return False
    return True
