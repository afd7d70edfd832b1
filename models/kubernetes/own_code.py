"""Finds the functions that a test has added to a cluster, and the values with which they compare a field."""

from __future__ import annotations

import dis
from collections.abc import Callable, Iterator, Sequence
from functools import lru_cache
from itertools import pairwise
from types import FunctionType
from typing import Any

from clusterproof import System
from clusterproof.processes.states import processes_in
from clusterproof.runtime.external_inputs import is_built_in
from clusterproof.runtime.rewriting import closure_of, instructions_in, outer_names
from clusterproof.runtime.user_code import user_functions
from clusterproof.signatures import signature_of


def own_roots(system: System[Any]) -> list[Callable[..., Any]]:
    """The user's actions, properties and processes."""
    roots = [*system.functions, *(each.program.source.function for each in processes_in(system.components))]
    return [each for each in roots if not is_built_in(each)]


@lru_cache(maxsize=1024)
def functions_of(root: Callable[..., Any]) -> tuple[FunctionType, ...]:
    """One of these, and the functions of the user that it may call."""
    wrapped = closure_of(root).values() if isinstance(root, FunctionType) else ()  # as `about` holds a property
    return tuple(user_functions([root, *(each for each in wrapped if isinstance(each, FunctionType))]))


def compared_with(function: FunctionType, field: str) -> Iterator[object]:
    """The constants, outer variables and defaults in each comparison that reads the field, also one with `in`."""
    instructions = [*instructions_in(function.__code__)]
    defaults = {name: each.default for name, each in signature_of(function).parameters.items()}
    variables = {**outer_names(function), **defaults}
    for comparison in (each for each in instructions if each.opname in ("COMPARE_OP", "CONTAINS_OP")):
        loads = [*_loads_in(comparison, instructions)]
        if ("LOAD_ATTR", field) in loads:
            for operation, argument in (each for each in loads if each[0] != "LOAD_ATTR"):
                is_variable = operation != "LOAD_CONST" and isinstance(argument, str)
                value = variables.get(argument) if is_variable else argument
                yield from value if isinstance(value, tuple | list | set | frozenset) else (value,)


def _loads_in(comparison: dis.Instruction, instructions: Sequence[dis.Instruction]) -> Iterator[tuple[str, Any]]:
    """The operation and the argument of each load in the source text of a comparison.

    Python joins two accesses to local variables into one instruction, which has only the position of the first. So
    the second may begin the comparison although the instruction lies before it.
    """
    for each, following in pairwise(instructions):
        is_joined = "LOAD_FAST" in each.opname and isinstance(each.argval, tuple)
        if is_joined and _is_part(each, comparison):
            yield from (("LOAD_FAST", name) for name in each.argval)
        elif is_joined and _is_part(following, comparison) and not _begins(following, comparison):
            yield "LOAD_FAST", each.argval[1]
        elif each.opname.startswith("LOAD_") and _is_part(each, comparison):
            yield each.opname, each.argval


def _begins(instruction: dis.Instruction, comparison: dis.Instruction) -> bool:
    """Whether an instruction loads the first variable or constant of a comparison."""
    is_load = instruction.opname.startswith("LOAD_") and instruction.opname != "LOAD_ATTR"
    return is_load and _span(instruction)[0] == _span(comparison)[0]


def _is_part(inner: dis.Instruction, outer: dis.Instruction) -> bool:
    """Whether the source text of one instruction lies within that of another."""
    (start, end), (outer_start, outer_end) = _span(inner), _span(outer)
    return outer_start <= start and end <= outer_end


def _span(instruction: dis.Instruction) -> tuple[tuple[int, int], tuple[int, int]]:
    line, last_line, column, last_column = (each or 0 for each in instruction.positions or dis.Positions())
    return (line, column), (last_line, last_column)
