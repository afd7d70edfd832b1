"""Finds the functions that a test has added to a cluster, and the values with which they compare a field."""

from __future__ import annotations

import dis
from collections.abc import Callable, Iterator
from functools import lru_cache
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
        loads = [each for each in instructions if each.opname.startswith("LOAD_") and _is_part(each, comparison)]
        if any((each.opname, each.argval) == ("LOAD_ATTR", field) for each in loads):
            for each in (each for each in loads if each.opname != "LOAD_ATTR"):
                is_variable = each.opname != "LOAD_CONST" and isinstance(each.argval, str)
                value = variables.get(each.argval) if is_variable else each.argval
                yield from value if isinstance(value, tuple | list | set | frozenset) else (value,)


def _is_part(inner: dis.Instruction, outer: dis.Instruction) -> bool:
    """Whether the source text of one instruction lies within that of another."""
    (start, end), (outer_start, outer_end) = _span(inner), _span(outer)
    return outer_start <= start and end <= outer_end


def _span(instruction: dis.Instruction) -> tuple[tuple[int, int], tuple[int, int]]:
    line, last_line, column, last_column = (each or 0 for each in instruction.positions or dis.Positions())
    return (line, column), (last_line, last_column)
