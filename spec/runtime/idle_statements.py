"""Refuses a statement of a user's function that has no effect, such as `s.n == 1`, before it ever runs."""

import ast
import inspect
from collections.abc import Callable
from functools import cache
from types import FunctionType, ModuleType
from typing import Any

import attrs

from clusterproof.claims import claim
from clusterproof.errors import SpecError
from clusterproof.linearizability import answered, called, linearizable
from clusterproof.runtime.built_in import function_behind
from clusterproof.runtime.rewriting import definition, outer_names
from clusterproof.runtime.source_lines import at, shown_line
from clusterproof.runtime.user_code import user_functions
from clusterproof.state_class import evolve

YIELD_IT = "in a property, write yield claim(...) or yield from other(...)"


def refuse_idle_statements(function: Callable[..., Any], who: str) -> None:
    """Raise SpecError if a function or one of its callees has such a statement."""
    for problem in filter(None, map(_first_problem, user_functions([function]))):
        raise SpecError(f"{who}: {problem}")


@cache
def _first_problem(function: FunctionType) -> str:
    statements = (each for each in ast.walk(definition(function) or ast.Pass()) if isinstance(each, ast.Expr))
    for statement in statements:
        line = at(shown_line(function.__code__, statement.lineno))
        match statement.value:
            case ast.Compare() | ast.GeneratorExp() | ast.BinOp(op=ast.Add() | ast.Sub() | ast.BitOr()):
                problem = f"the statement `{ast.unparse(statement)}` has no effect"
                return f"{problem}.\n  write an assignment, require(...) or yield claim(...){line}"
            case ast.Call(name) | ast.ListComp(ast.Call(name)):
                callee = function_behind(_outer_value(name, function))
                if callee and (instead := _use_of_result(callee)):
                    problem = f"the result of {callee.__name__}(...) is not used, so the call has no effect"
                    return f"{problem}.\n  {instead}{line}"
    return ""


def _outer_value(node: ast.AST, function: FunctionType) -> Any:
    """The global or closure variable that an expression names, also through a module or a class; else None."""
    if isinstance(node, ast.Attribute) and isinstance(owner := _outer_value(node.value, function), (ModuleType, type)):
        return getattr(owner, node.attr, None)
    is_outer = isinstance(node, ast.Name) and node.id not in function.__code__.co_varnames
    return outer_names(function).get(ast.unparse(node)) if is_outer else None


def _use_of_result(callee: FunctionType) -> str:
    """Say how to use the result of a function that has no other effect; empty for other functions."""
    if callee in (claim, linearizable) or inspect.isgeneratorfunction(callee):
        return YIELD_IT
    if callee in (evolve, attrs.evolve, called, answered):
        return "assign it to a field of the state"
    return "write def instead of async def" if inspect.iscoroutinefunction(callee) else ""
