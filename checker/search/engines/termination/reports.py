"""Writes the reports that the search has left out into a row, so that a property can be judged there."""

from collections.abc import Collection
from typing import Any

from clusterproof.checker.search.engines.termination.reduced_steps import DeclinedError, ReducedSteps
from clusterproof.checker.search.shared.memo import Memo
from clusterproof.components import Action
from clusterproof.groups import grouped
from clusterproof.runtime.evaluation import Judgement
from clusterproof.runtime.instances import Instance, PropertyInstance


class Reports:
    """The instances of some actions among `Termination.reports`."""

    def __init__(self, reduced: ReducedSteps, memo: Memo, actions: Collection[Action[Any]]) -> None:
        self._reduced, self._memo, compiled = reduced, memo, memo.compiled
        self._instances = [each for each in compiled.instances if each.action in actions]
        self.slots = {slot for each in self._instances for slot in compiled.writable(each) or ()}
        """The slots that they may write."""
        self._content = {n for n in self.slots - compiled.schema.latches if compiled.schema.slots[n].role != "serial"}
        self._overwritten = {
            action: self._content & {slot for each in own for slot in compiled.writable(each) or ()}
            for action, own in grouped((each.action, each) for each in self._instances).items()
        }

    def other_writers(self) -> list[Instance]:
        """The other instances that may change the content of the reports, which latches and serial numbers are not."""
        compiled = self._memo.compiled
        others = {each: compiled.writable(each) for each in compiled.instances if each not in self._instances}
        return [each for each, slots in others.items() if slots is None or slots & self._content]

    def written_into(self, row: str, *, from_scratch: bool = False) -> str:
        """The row after all the steps that they can take. Raises DeclinedError.

        from_scratch: require that no action reads the content that it writes. One step then gives its final value.
        """
        for _ in range(len(self._instances) + 1):
            before = row
            for each in self._instances:
                found = self._memo.evaluate(row, each)
                if from_scratch and not self._overwritten[each.action].isdisjoint(found.inputs):
                    raise DeclinedError(f"{each.action} depends on what it has written before")
                for outcome in found.outcomes:
                    row = step.row if (step := self._memo.compiled.step(row, each, outcome)) else row
            if row == before:
                return row
        raise DeclinedError("the reports do not settle")

    def require_read_by(self, instance: PropertyInstance, found: Judgement) -> None:
        """Raises DeclinedError if a judgement has read a field that is left out, and that no report has written."""
        if not self._reduced.unread.intersection(found.reads) <= self.slots:
            raise DeclinedError(f"{instance.prop.name} reads a field that was left out")
