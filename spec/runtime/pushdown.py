"""Predicate pushdown for sets: `any(m.ballot == b for m in s.sent)` reads only the members with ballot b.

Functions are recompiled so that a set gets the condition of a comprehension before it is read. If a possible member
fails the condition in every state, its slot is not read.
"""

import ast
from collections.abc import Callable
from types import FunctionType
from typing import Any

from clusterproof.runtime.action_parts import uses_fixed_values
from clusterproof.runtime.rewriting import Rewriter

_AMONG = "__among"
_TRUE = ast.Constant(value=True)
_BUILT_IN = {"all", "any"}
_EAGER = {*_BUILT_IN, "choose", "frozenset", "list", "max", "min", "next", "set", "sorted", "sum", "tuple"}
"""Functions that consume a generator at once and do not keep it."""


def with_pushdown(function: Callable[..., Any]) -> Callable[..., Any]:
    """Recompile a function, and the functions of its module that it calls, with predicate pushdown."""
    if not isinstance(function, FunctionType) or _BUILT_IN & {*function.__globals__, *function.__code__.co_freevars}:
        return function  # `any` may mean something else there
    return Rewriter(_Pushdown, {_AMONG: among}, function.__module__).function(function)


def among(members: Any, condition: Callable[[Any], object]) -> Any:
    """The members of a set that may fulfil a condition. Anything but a set of the state is returned unchanged.

    The condition is also evaluated for ids that are no members. So it may use only immutable values: a defaultdict, for
    example, would keep the key.
    """
    found = getattr(type(members), "among", None)
    return found(members, condition) if found is not None and uses_fixed_values(condition) else members


class _Pushdown(ast.NodeTransformer):
    """Passes the conditions of comprehensions to what they iterate over."""

    def visit(self, node: ast.AST) -> Any:
        """`(... for m in SET if CONDITION)`, also for a list, a set or a dict."""
        if isinstance(node, (ast.GeneratorExp, ast.ListComp, ast.SetComp, ast.DictComp)):
            return self._with_conditions(node, node.generators)
        return super().visit(node)

    def visit_Call(self, node: ast.Call) -> ast.AST:
        """`any(CONDITION for m in SET)`, and `all(not CONDITION for m in SET)`."""
        called = getattr(node.func, "id", "")
        if called in ("any", "all") and len(node.args) == 1 and isinstance(node.args[0], ast.GeneratorExp):
            inner = node.args[0]
            if isinstance(inner.elt, ast.Starred):  # `any(*f(m) for m in SET)` has no condition for one member
                return self.generic_visit(node)
            matters = inner.elt if called == "any" else ast.UnaryOp(ast.Not(), inner.elt)
            node.args = [self._with_conditions(inner, inner.generators, matters)]
            return node
        return self.generic_visit(node)

    def visit_FunctionDef(self, node: ast.FunctionDef) -> ast.AST:
        """`for m in SET: if CONDITION: ...`, unless the variable is used after the loop."""
        inside = list(ast.walk(node))
        own = {each.id for each in inside if isinstance(each, ast.Name) and isinstance(each.ctx, ast.Store)}
        own |= {each.arg for each in inside if isinstance(each, ast.arg)}
        own |= {each.name for each in inside if isinstance(each, ast.FunctionDef)}
        if own & _BUILT_IN:
            return node
        for loop in (each for each in inside if isinstance(each, ast.For)):
            only, name = loop.body[0], getattr(loop.target, "id", "")
            is_filter = loop.body == [only] and not loop.orelse and not _is_used_later(name, loop)
            if isinstance(only, ast.If) and not only.orelse and is_filter and _is_local(node, name):
                loop.iter = _filtered(loop.iter, name, only.test)
        return self.generic_visit(node)

    def _with_conditions(self, node: ast.expr, clauses: list[ast.comprehension], *matters: ast.expr) -> ast.expr:
        """Push the `if` clauses of a comprehension down to their collections.

        matters: further conditions for the members of the last collection.
        """
        late = [each for each in clauses if _is_used_later(getattr(each.target, "id", ""), node)]
        self.generic_visit(node)
        for clause in clauses:
            conditions = [*clause.ifs, *(matters if clause is clauses[-1] else ())]
            if conditions and isinstance(clause.target, ast.Name) and not clause.is_async and clause not in late:
                clause.iter = _filtered(clause.iter, clause.target.id, ast.BoolOp(ast.And(), [*conditions, _TRUE]))
        return node


def _is_local(function: ast.FunctionDef, name: str) -> bool:
    """Whether a name is used only in loops and comprehensions over it, and no such loop is inside another one."""
    over = [
        node
        for node in ast.walk(function)
        for each in (node, *getattr(node, "generators", ()))
        if getattr(getattr(each, "target", None), "id", "") == name and isinstance(each, (ast.For, ast.comprehension))
    ]
    if any(isinstance(inner, ast.For) and inner in over for node in over for inner in list(ast.walk(node))[1:]):
        return False
    inside = {id(each) for node in over for each in ast.walk(node)}
    return bool(name) and all(id(n) in inside for n in ast.walk(function) if isinstance(n, ast.Name) and n.id == name)


def _is_used_later(name: str, loop: ast.AST) -> bool:
    """Whether a function or a generator in a loop may read its variable late, and so see a member that was skipped."""
    inside = list(ast.walk(loop))[1:]
    calls = [
        node for node in inside if isinstance(node, ast.Call) and getattr(node.func, "id", "") in {*_EAGER, _AMONG}
    ]
    at_once = [each for call in calls for each in (*call.args, *(keyword.value for keyword in call.keywords))]
    late = [n for n in inside if isinstance(n, (ast.Lambda, ast.FunctionDef, ast.GeneratorExp)) and n not in at_once]
    return any(isinstance(each, ast.Name) and each.id == name for node in late for each in ast.walk(node))


def _filtered(members: ast.expr, name: str, condition: ast.expr) -> ast.expr:
    """Wrap a collection in a call of `among`, unless the condition assigns, awaits or yields."""
    inside = list(ast.walk(condition))
    if any(isinstance(node, (ast.NamedExpr, ast.Await, ast.Yield, ast.YieldFrom)) for node in inside):
        return members
    arguments = ast.arguments([], [ast.arg(name)], None, [], [], None, [])
    return ast.Call(ast.Name(_AMONG, ast.Load()), [members, ast.Lambda(arguments, condition)], [])
