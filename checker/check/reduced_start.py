"""Turns on a system's own reduction for a search, and off again in the executions that the search finds."""

from __future__ import annotations

from copy import copy

import attrs

from clusterproof.checker.results.reductions import Reduction
from clusterproof.checker.search.replay.replay import ReplayError
from clusterproof.checker.search.replay.violation import require_violation
from clusterproof.checker.search.shared.answers import EngineAnswer
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.schema import patch


def switched_on(compiled: Compiled, switch: str) -> Compiled:
    """The system with initial states in which a bool field is set."""
    part = copy(compiled)
    part.starts = _switched(compiled, tuple(compiled.initial_rows()), switch, is_on=True)
    return part


def switched_off(compiled: Compiled, answer: EngineAnswer, switch: str) -> EngineAnswer:
    """An answer with the same executions, in which a bool field is not set."""
    found = tuple(
        attrs.evolve(each, path=attrs.evolve(each.path, rows=_switched(compiled, each.path.rows, switch, is_on=False)))
        for each in answer.counterexamples
    )
    return attrs.evolve(answer, counterexamples=found)


def unreduced(compiled: Compiled, answer: EngineAnswer) -> EngineAnswer:
    """An answer of the reduced system, with the same executions in the whole one."""
    answer = switched_off(compiled, answer, compiled.system.reduction_switch)
    return attrs.evolve(answer, reductions=answer.reductions | {Reduction.POSTPONED_STEPS})


def holds_in(whole: Compiled, answer: EngineAnswer) -> bool:
    """Whether the counterexamples of an answer violate the whole system. A loop that postpones a step is not fair."""
    try:
        for found in answer.counterexamples:
            require_violation(whole, found)
    except ReplayError:
        return False
    return True


def _switched(compiled: Compiled, rows: tuple[str, ...], switch: str, *, is_on: bool) -> tuple[str, ...]:
    slot = next(each.number for each in compiled.schema.slots if each.path == switch)
    return tuple(patch(row, ((slot, compiled.schema.encode(slot, is_on)),)) for row in rows)
