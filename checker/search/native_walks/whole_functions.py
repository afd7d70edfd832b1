"""The pieces for whole functions: for clusters, for the clock, and for all that single statements leave open."""

from collections.abc import Sequence

from attrs import field

from clusterproof.checker.search.engines.learned.loops.kernel_pieces import ANSWER
from clusterproof.checker.search.engines.learned.pieces.batches import Learned
from clusterproof.checker.search.engines.learned.pieces.statements import Statements
from clusterproof.checker.search.engines.learned.trees.transitions import Transitions
from clusterproof.checker.search.native_walks.following import AWAITED_EXHAUSTED, AWAITED_STEP, EXHAUSTED, PLAIN_STEP
from clusterproof.checker.search.walks.context import WalkContext
from clusterproof.claims import StepInfo
from clusterproof.data_classes import define
from clusterproof.runtime.instances import Instance, PropertyInstance


@define(eq=False)
class WholeAction:
    """An instance or the clock, with its budget, the renumbering and the deadlines."""

    context: WalkContext
    statements: Statements
    transitions: Transitions
    instance: Instance

    def learn(self, row: str, _after: str, _registers: Sequence[int]) -> Learned:
        """See `Piece`. An exhausted pool is recorded only now: a report needs only the first walk that meets it."""
        transition, statements = self.transitions.of(row, self.instance), self.statements
        leaf = [len(transition.effects)]
        for effect in transition.effects:
            writes = [each for slot, character in effect.writes for each in (slot, ord(character))]
            for slot, character in effect.raw:
                writes += len(row) + slot, ord(character)
            if effect.marks:
                writes += statements.cache.notes, statements.marks.extended(0, effect.marks)
            leaf += (AWAITED_STEP if effect.awaited else PLAIN_STEP, len(writes) // 2, *writes)
        if transition.exhausted:
            self.context.exhausted |= dict.fromkeys(transition.exhausted)
            leaf[0] += 1
            leaf += AWAITED_EXHAUSTED if self.instance.urgent else EXHAUSTED, 0
        return transition.reads, transition.folds, leaf


@define(eq=False)
class WholeProperty:
    """A property or a constraint."""

    statements: Statements
    instance: PropertyInstance
    step: StepInfo | None = None
    """The step, if the property takes one. Without it, this piece only leads to that of the acting instance."""
    _of_steps: dict[StepInfo, int] = field(init=False, factory=dict)

    def learn(self, row: str, after: str, registers: Sequence[int]) -> Learned:
        """See `Piece`."""
        statements, prop, cache = self.statements, self.instance.prop, self.statements.cache
        if prop.wants_step and self.step is None:
            step = statements.actors[registers[cache.actor]].info
            if step not in self._of_steps:
                self._of_steps[step] = cache.add(WholeProperty(statements, self.instance, step), prop.name)
            return (cache.actor,), None, (1, self._of_steps[step], 0)
        judgement = statements.compiled.judge(self.instance, row, after if prop.kind == "step" else None, self.step)
        claims = [(made.holds, made.says) for made, _ in judgement.claims]
        notes = statements.claims.extended(0, claims if judgement.response is None else [judgement.response])
        return judgement.reads, judgement.folds, (1, ANSWER, 1, cache.notes, notes)
