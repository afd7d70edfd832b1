"""Finds properties that make the same claims in every state.

A `reachable` property is proved as soon as each of its claims was true in some state. If other states may make further
claims, the search has to visit all states to know them.
"""

import ast
from collections.abc import Mapping
from functools import lru_cache
from types import CodeType
from typing import Any

from clusterproof.claims import Property, claim
from clusterproof.runtime.rewriting import globals_of, parsed

MAY_CLAIM_MORE = "its claims came true, but other states may make more; yield them without `if`, with constant texts"
"""The reason why a `reachable` property is not proved before all states are known."""


def may_claim_more(prop: Property[Any], made: int) -> bool:
    """Whether a `reachable` property may make other claims than those that it has made so far.

    made: their number. Even a function without conditions ends early if it looks up an argument that is no id.
    """
    return prop.kind == "reachable" and made != fixed_claims_of(prop.function)


@lru_cache(maxsize=4096)
def fixed_claims_of(function: Any) -> int | None:
    """The number of claims of a function that yields each once, under no condition, and with a constant text.

    None for others, also if there is no source code, or it does this in another way than the documentation shows.
    """
    written = parsed(function) if isinstance(getattr(function, "__code__", None), CodeType) else None
    if not isinstance(written, ast.FunctionDef):
        return None
    yields = [each for each in written.body if _is_fixed_claim(each, globals_of(function))]
    leaving = [each for each in ast.walk(written) if isinstance(each, ast.Yield | ast.YieldFrom | ast.Return)]
    return len(yields) if len(yields) == len(leaving) else None


def _is_fixed_claim(statement: ast.stmt, names: Mapping[str, Any]) -> bool:
    """Whether a statement is `yield claim(condition, "text")`."""
    match statement:
        case ast.Expr(value=ast.Yield(value=ast.Call(func=called, args=[_, ast.Constant(value=str()), *_]))):
            return _resolve(called, names) is claim
    return False


def _resolve(called: ast.expr, names: Mapping[str, Any]) -> Any:
    """The value of a name such as `claim` or `clusterproof.claim` in a module."""
    match called:
        case ast.Name(id=name):
            return names.get(name)
        case ast.Attribute(value=module, attr=name):
            return getattr(_resolve(module, names), name, None)
    return None
