"""Runs functions with their sets in another order, to find those that depend on the order.

The order of Python's sets changes from process to process. A function that takes the first member, for example, could
be PROVED in one run and REFUTED in the next.
"""

from __future__ import annotations

import ast
from collections.abc import Callable
from functools import cache
from types import FunctionType
from typing import Any

from clusterproof.runtime.ordered_sets import sort_key
from clusterproof.runtime.rewriting import Rewriter, definition, outer_names, with_callees

Order = Callable[[list[Any]], list[Any]]

ORDERS: tuple[Order, ...] = (
    lambda members: members,
    lambda members: members[::-1],
    lambda members: members[1:] + members[:1],
)
"""The permutations of the sorted members that are tried. Between them, each position gets several members."""

_ITERATING = {"all", "any", "dict", "enumerate", "filter", "iter", "list", "map", "max", "min", "next", "repr"}
_ITERATING |= {"reversed", "sorted", "str", "sum", "tuple", "zip", "join", "extend", "from_iterable", "fromkeys"}
"""Functions that iterate over their arguments and do not keep them."""

_IN_ORDER, _POP = "__in_order", "__pop"


@cache
def in_other_orders(function: FunctionType) -> tuple[FunctionType, ...]:
    """A recompiled version of the function for each order of sets; empty if it uses no sets."""
    return tuple(_SetOrder(order).function(function) for order in ORDERS) if _has_sets(function) else ()


def _has_sets(function: FunctionType) -> bool:
    """Whether a function, or one of its module that it calls, may create or use sets."""
    return any(
        isinstance(node, (ast.Set, ast.SetComp))
        or (isinstance(node, ast.Name) and _may_be_set(one, node.id))
        or (isinstance(node, ast.Attribute) and node.attr == "keys")  # as in s.jobs.keys() - s.done
        for one in with_callees(function)
        for node in ast.walk(definition(one) or ast.Module([], []))
    )


def _may_be_set(function: FunctionType, name: str) -> bool:
    return name in ("set", "frozenset") or isinstance(outer_names(function).get(name), (set, frozenset))


class _SetOrder:
    """Makes functions iterate over their sets in one given order."""

    def __init__(self, order: Order) -> None:
        self.order = order

    def function(self, function: FunctionType) -> FunctionType:
        """Recompile a function, and the functions of its module that it calls."""
        names = {_IN_ORDER: self.in_order, _POP: self.pop}
        return Rewriter(_WrapIterables, names, function.__module__).function(function)

    def in_order(self, value: Any) -> Any:
        """The members of a set in this order; other values unchanged. Numbers have the same hash in every process."""
        if type(value) not in (set, frozenset) or all(isinstance(member, (int, float)) for member in value):
            return value
        return self.order(sorted(value, key=sort_key))

    def pop(self, value: Any) -> Any:
        """The replacement of `value.pop()`."""
        members = self.in_order(value)
        if members is value or not members:
            return value.pop()
        value.remove(members[0])
        return members[0]


class _WrapIterables(ast.NodeTransformer):
    """Wraps everything that is iterated over in a call."""

    def visit_For(self, node: ast.For) -> ast.AST:
        """`for x in SET`."""
        node.iter = _wrapped(node.iter)
        return self.generic_visit(node)

    def visit_comprehension(self, node: ast.comprehension) -> ast.AST:
        """`... for x in SET`."""
        node.iter = _wrapped(node.iter)
        return self.generic_visit(node)

    def visit_Starred(self, node: ast.Starred) -> ast.AST:
        """`[*SET]`."""
        if isinstance(node.ctx, ast.Load):
            node.value = _wrapped(node.value)
        return self.generic_visit(node)

    def visit_Assign(self, node: ast.Assign) -> ast.AST:
        """`x, *others = SET`."""
        if any(isinstance(target, (ast.Tuple, ast.List)) for target in node.targets):
            node.value = _wrapped(node.value)
        return self.generic_visit(node)

    def visit_Call(self, node: ast.Call) -> ast.AST:
        """`list(SET)` and `SET.pop()`."""
        called = node.func
        if isinstance(called, ast.Attribute) and called.attr == "pop" and not node.args:
            node.func, node.args = ast.Name(_POP, ast.Load()), [called.value]
        elif getattr(called, "id", getattr(called, "attr", "")) in _ITERATING:
            node.args = [each if isinstance(each, ast.Starred) else _wrapped(each) for each in node.args]
        return self.generic_visit(node)


def _wrapped(value: ast.expr) -> ast.expr:
    return ast.Call(ast.Name(_IN_ORDER, ast.Load()), [value], [])
