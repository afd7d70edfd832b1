"""The twin of a system has the same instances, but the rows and the evaluations that it shares with other systems.

This engine may search it, because its keys are made of values, and its steps come in the order of the instances.
"""

import copy

import attrs

from clusterproof.checker.search.shared.answers import Counterexample, EngineRun
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.evaluation import Evaluator
from clusterproof.runtime.radix_trees import SharedCache


def twin_of(compiled: Compiled, evaluator: Evaluator, cache: SharedCache) -> Compiled:
    """The same system with the characters of a shared evaluator."""
    other = copy.copy(compiled)
    other.schema, other.evaluator, other.shared_cache = copy.copy(evaluator.schema), evaluator, cache
    other.schema.slots = compiled.schema.slots  # they have the names of its budgets
    twin = other.with_instances(compiled.instances)
    twin.starts = [twin.schema.recoded(row, compiled.schema) for row in compiled.starts]
    return twin


def with_rows_of(compiled: Compiled, run: EngineRun, twin: Compiled) -> EngineRun:
    """The result for a twin, with the counterexamples in the rows of the system itself."""

    def converted(found: Counterexample) -> Counterexample:
        rows = tuple(compiled.schema.recoded(row, twin.schema) for row in found.path.rows)
        return attrs.evolve(found, path=attrs.evolve(found.path, rows=rows))

    answers = (attrs.evolve(each, counterexamples=tuple(map(converted, each.counterexamples))) for each in run.answers)
    return attrs.evolve(run, answers=tuple(answers))
