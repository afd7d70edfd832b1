"""Refuses a test's own code that waits for more restarts than the model counts.

The count of a pod stays at MAX_RESTARTS, so that a crash loop has finitely many states. A comparison with a higher
number would never change its result, and a claim that rests on it would be proved.

Source: the project's own; see docs/explanation/what-a-proof-covers.md.
"""

from __future__ import annotations

import dis
from collections.abc import Iterator, Sequence
from types import FunctionType

from clusterproof import SpecError
from clusterproof.models.kubernetes.components.container_runtime import MAX_RESTARTS
from clusterproof.runtime.rewriting import instructions_in, names_in, outer_names
from clusterproof.runtime.source_lines import at, first_line
from clusterproof.signatures import signature_of

RESTARTS = "restarts"


def refuse_uncounted_restarts(functions: Sequence[FunctionType]) -> None:
    """Raise SpecError if one of the user's functions compares `restarts` with a number that the model cannot pass."""
    code = {each: [*instructions_in(each.__code__)] for each in functions if RESTARTS in names_in(each.__code__)}
    if any((each.opname, each.argval) == ("STORE_ATTR", RESTARTS) for own in code.values() for each in own):
        return  # the user's code counts by itself
    for function, instructions in code.items():
        if (number := max(_compared_numbers(function, instructions), default=0)) >= MAX_RESTARTS:
            problem = (
                f"{function.__name__} compares restarts with {number}, but the model counts only to {MAX_RESTARTS}"
            )
            raise SpecError(f"{problem}.\n  compare with at most {MAX_RESTARTS - 1}{at(first_line(function))}")


def _compared_numbers(function: FunctionType, instructions: Sequence[dis.Instruction]) -> Iterator[int]:
    """The constants, outer variables and defaults in each comparison that reads the field."""
    defaults = {name: each.default for name, each in signature_of(function).parameters.items()}
    variables = {**outer_names(function), **defaults}
    for comparison in (each for each in instructions if each.opname == "COMPARE_OP"):
        loads = [each for each in instructions if each.opname.startswith("LOAD_") and _is_part(each, comparison)]
        if any((each.opname, each.argval) == ("LOAD_ATTR", RESTARTS) for each in loads):
            values = (variables.get(each.argval) if isinstance(each.argval, str) else each.argval for each in loads)
            yield from (each for each in values if isinstance(each, int))


def _is_part(inner: dis.Instruction, outer: dis.Instruction) -> bool:
    """Whether the source text of one instruction lies within that of another."""
    (start, end), (outer_start, outer_end) = _span(inner), _span(outer)
    return outer_start <= start and end <= outer_end


def _span(instruction: dis.Instruction) -> tuple[tuple[int, int], tuple[int, int]]:
    line, last_line, column, last_column = (each or 0 for each in instruction.positions or dis.Positions())
    return (line, column), (last_line, last_column)
