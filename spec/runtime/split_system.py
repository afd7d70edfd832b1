"""A system in which some frozensets are split, so that functions read single members; see `split_sets`.

Its functions are rewritten, and get objects that only resemble frozensets. So every evaluation is compared with that of
the original function on the state without split sets, and one difference ends the splitting.
"""

from collections.abc import Callable, Iterable, Mapping
from functools import lru_cache, partial
from typing import Any

from attrs import field

from clusterproof.claims import StepInfo
from clusterproof.data_classes import define
from clusterproof.errors import SpecError, UserCodeError
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.evaluation import Evaluation, Evaluator, Judgement
from clusterproof.runtime.instances import Instance, PropertyInstance
from clusterproof.runtime.member_sets import NotSplitError
from clusterproof.runtime.outcomes import ActionOutcome
from clusterproof.runtime.schema import patch


@define(eq=False)
class SplitSystem(Compiled):
    """A system with a slot for each member of some sets. Its actions and properties are those of the original."""

    whole: Compiled
    """The system without split sets."""
    members: Mapping[int, Iterable[Any]]
    """For the slot of each set to split: its possible members."""
    original: Callable[[str, Instance], Evaluation] | None = None
    """A cached version of `whole.evaluate`."""
    _confirmed: Callable[[str, Instance], Evaluation] = field(init=False)
    _undivided: dict[int, Instance] = field(init=False)

    def __attrs_post_init__(self) -> None:
        whole = self.whole
        self.schema = whole.schema.with_split(self.members)
        evaluator = whole.evaluator
        self.evaluator = Evaluator(self.schema, timed=evaluator.timed, pushdown=True, purity=evaluator.purity)
        self.instances, self.clock, self.groups, self.constraint = (
            whole.instances,
            whole.clock,
            whole.groups,
            whole.constraint,
        )
        self.starts = [self.schema.split_row(row) for row in whole.initial_rows()]
        self._confirmed = lru_cache(maxsize=4096)(self._confirm)  # the parts of an action meet the same rows
        self._undivided = {instance.number: instance for instance in whole.instances}
        self._prepare()

    def evaluate(self, row: str, instance: Instance) -> Evaluation:
        """Return the reads and outcomes of an instance on a row.

        Raises NotSplitError if its function behaves differently because a set is split.
        """
        if instance.part is None:
            return self._confirm(row, instance)
        found = _attempt(partial(Compiled.evaluate, self, row, instance))
        undivided = self._confirmed(row, self._undivided[instance.number])
        if found is None or not set(found.outcomes) <= set(undivided.outcomes):
            raise NotSplitError
        return found

    def _confirm(self, row: str, instance: Instance) -> Evaluation:
        """Evaluate an undivided instance. Raises NotSplitError unless the original has the same outcomes in order."""
        joined = self.schema.joined_row(row)
        original = (self.original or self.whole.evaluate)(joined, instance)
        found = _attempt(partial(Compiled.evaluate, self, row, instance))
        if found is None or found.exhausted != original.exhausted:
            raise NotSplitError
        if not self.evaluator.new:  # otherwise members are missing, and the search starts again with them
            ours = [_effect(each, self.schema.joined_row(patch(row, each.writes))) for each in found.outcomes]
            if ours != [_effect(each, patch(joined, each.writes)) for each in original.outcomes]:
                raise NotSplitError
        return found

    def judge(
        self, instance: PropertyInstance, row: str, after: str | None = None, step: StepInfo | None = None
    ) -> Judgement:
        """Evaluate a property on a row or a step. Raises NotSplitError, as `evaluate` does."""
        joined = self.schema.joined_row
        original = self.whole.judge(instance, joined(row), None if after is None else joined(after), step)
        found = _attempt(partial(Compiled.judge, self, instance, row, after, step))
        if found is None or _summary(found) != _summary(original):
            raise NotSplitError
        return found


def _attempt[T](evaluate: Callable[[], T]) -> T | None:
    """The result; None for an error, which only counts if the original function raises it."""
    try:
        return evaluate()
    except SpecError, UserCodeError:
        return None


def _effect(outcome: ActionOutcome, row: str) -> object:
    return outcome.label, row, outcome.fresh_slots, outcome.marks


def _summary(judgement: Judgement) -> object:
    return judgement.response, judgement.image, [(made.holds, made.says) for made, _ in judgement.claims]
