"""Refuses a test's own code that waits for more restarts than the model counts.

The count of a pod stays at MAX_RESTARTS, so that a crash loop has finitely many states. A comparison with a higher
number would never change its result, and a claim that rests on it would be proved.

Source: the project's own; see docs/explanation/what-a-proof-covers.md.
"""

from __future__ import annotations

from collections.abc import Sequence
from types import FunctionType

from clusterproof import SpecError
from clusterproof.models.kubernetes.components.container_runtime import MAX_RESTARTS
from clusterproof.models.kubernetes.own_code import compared_with
from clusterproof.runtime.rewriting import instructions_in, names_in
from clusterproof.runtime.source_lines import at, first_line

RESTARTS = "restarts"


def refuse_uncounted_restarts(functions: Sequence[FunctionType]) -> None:
    """Raise SpecError if one of the user's functions compares `restarts` with a number that the model cannot pass."""
    users = [each for each in functions if RESTARTS in names_in(each.__code__)]
    instructions = (each for function in users for each in instructions_in(function.__code__))
    if any((each.opname, each.argval) == ("STORE_ATTR", RESTARTS) for each in instructions):
        return  # the user's code counts by itself
    for function in users:
        numbers = (each for each in compared_with(function, RESTARTS) if isinstance(each, int))
        if (number := max(numbers, default=0)) >= MAX_RESTARTS:
            problem = (
                f"{function.__name__} compares restarts with {number}, but the model counts only to {MAX_RESTARTS}"
            )
            raise SpecError(f"{problem}.\n  compare with at most {MAX_RESTARTS - 1}{at(first_line(function))}")
