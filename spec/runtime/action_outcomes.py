"""Evaluates one action on one state, without a system: the implementation of `Action.outcomes`."""

from __future__ import annotations

import inspect
from typing import Any

from clusterproof.declared_action import DeclaredAction
from clusterproof.runtime.evaluation import Evaluator
from clusterproof.runtime.schema import Schema, patch


def outcomes_of(action: DeclaredAction, state: Any, args: tuple[Any, ...], kwargs: dict[str, Any]) -> dict[str, Any]:
    """Return the next states by the labels of their choices. Budgets do not apply."""
    arguments = inspect.signature(action.function).bind(state, *args, **kwargs).args[1:]
    schema = Schema(state)
    row = schema.row(state)
    evaluator = Evaluator(schema)
    evaluation = evaluator.run_action(action, arguments, row, f"{action}({', '.join(map(str, arguments))})")
    found: dict[str, Any] = {}
    for outcome in evaluation.outcomes:
        issued = [schema.value_at(row, s.number) or 0 for s in schema.slots if s.role in ("serial", "held serial")]
        writes = outcome.writes + tuple((s, schema.encode(s, max(issued) + 1)) for s in outcome.fresh_slots)
        found[outcome.label] = schema.state(patch(row, writes))
    return found
