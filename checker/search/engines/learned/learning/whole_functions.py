"""The pieces that ask a whole function, with every test of the language and of symmetry."""

from collections.abc import Sequence
from typing import Any

from clusterproof.checker.search.engines.learned.learning.learner import Learner
from clusterproof.checker.search.engines.learned.loops.kernel_pieces import ANSWER
from clusterproof.checker.search.engines.learned.pieces.batches import Learned
from clusterproof.checker.search.engines.learned.pieces.statements import Statements
from clusterproof.checker.search.shared.monitor import Finding
from clusterproof.data_classes import define
from clusterproof.errors import ImpureError, UserCodeError


@define(eq=False)
class WholeAction:
    """An instance of an action, or the clock. Its answer is a leaf of `Effects`."""

    learner: Learner
    root: int
    notes: int
    """The register for the answer."""

    def learn(self, row: str, _after: str, _registers: Sequence[int]) -> Learned:
        """Evaluate the instance. Raises the exceptions of its function."""
        learner = self.learner
        transition = learner.transition(self.root, row).unfolded()
        learner.fit([(self.root, row, transition)])
        leaf = learner.effects.leaf(learner.instances[self.root], transition, row)
        return transition.reads, None, (1, ANSWER, 1, self.notes, leaf)


@define(eq=False)
class WholeProperty:
    """A property for one object. Its answer is the number of its notes, or of the exception that it has raised."""

    learner: Learner
    finding: Finding
    statements: Statements

    def learn(self, row: str, after: str, registers: Sequence[int]) -> Learned:
        """Evaluate the property."""
        cache, finding, is_step = self.statements.cache, self.finding, self.finding.kind == "step"
        by = self.statements.actors[registers[cache.actor]] if is_step else None
        reads: tuple[int, ...] = (cache.actor,) if finding.wants_step else ()
        notes: list[Any]
        try:
            judgement = self.learner.judgement(finding, row, after if is_step else None, by)
        except (UserCodeError, ImpureError) as error:
            reads, notes = (*reads, *self.learner.compiled.evaluator.recorder.all_reads()), [error]
        else:
            claims = [(made.holds, made.says) for made, _ in judgement.claims]
            reads, notes = (*reads, *judgement.reads), claims if judgement.response is None else [judgement.response]
        return reads, None, (1, ANSWER, 1, cache.notes, self.statements.claims.extended(0, notes))
