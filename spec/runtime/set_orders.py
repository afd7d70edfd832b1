"""Finds the variables whose order some statements could see, if they hold one of Python's sets.

The order of a set depends on how it was made, so a copy may have another. Only the uses listed here do not show it.
"""

import ast
from collections.abc import Container, Sequence

from attrs import field

from clusterproof.data_classes import define

_SUMMARIES = frozenset({"all", "any", "bool", "isinstance", "len", "max", "min", "sorted"})
_TESTS_AND_CHANGES = frozenset({"add", "discard", "isdisjoint", "issubset", "issuperset", "remove", "update"})
_OPERATORS = (ast.BitAnd, ast.BitOr, ast.BitXor, ast.Sub)


def showing_order(statements: Sequence[ast.stmt], states: Container[str], taken: Container[str]) -> frozenset[str]:
    """The names of the sets whose order may make a difference to the statements.

    states: the names of the state, which sorts the sets that it is given.
    taken: the names that hide Python's built-in functions.
    """
    parents = {child: node for each in statements for node in ast.walk(each) for child in ast.iter_child_nodes(node)}
    names = [node for node in parents if isinstance(node, ast.Name) and isinstance(node.ctx, ast.Load)]
    uses = _Uses(parents, states, taken)
    while new := {each.id for each in names if each.id not in uses.showing and not uses.hide(each)}:
        uses.showing |= new
    return frozenset(uses.showing)


@define(eq=False)
class _Uses:
    """Follows a set from an expression to those around it."""

    parents: dict[ast.AST, ast.AST]
    states: Container[str]
    taken: Container[str]
    showing: set[str] = field(init=False, factory=set)
    """The names that are known so far to show their order."""

    def hide(self, node: ast.AST) -> bool:
        """Whether the order of the set that an expression gives makes no difference."""
        match parent := self.parents[node]:
            case ast.Compare() | ast.If() | ast.While() | ast.UnaryOp(ast.Not()):
                return True
            case ast.BoolOp() | ast.IfExp():
                return self.hide(parent)
            case ast.BinOp(op=op):
                return isinstance(op, _OPERATORS) and self.hide(parent)
            case ast.Attribute(attr=name):
                return name in _TESTS_AND_CHANGES
            case ast.Assign([target]):
                return self._is_hidden_in(target)
            case ast.AugAssign(target, op):
                return isinstance(op, _OPERATORS) and self._is_hidden_in(target)
            case ast.comprehension():
                return self._is_hidden_by_loop(self.parents[parent])
        return self._is_hidden_by_call(parent)

    def _is_hidden_in(self, target: ast.expr) -> bool:
        if isinstance(target, ast.Name):
            return target.id not in self.showing
        while isinstance(target, (ast.Attribute, ast.Subscript)):
            target = target.value
        return isinstance(target, ast.Name) and target.id in self.states

    def _is_hidden_by_loop(self, loop: ast.AST) -> bool:
        """Whether a comprehension hides the order. It must call nothing that could choose or assign."""
        for each in ast.walk(loop):
            if isinstance(each, ast.NamedExpr) or (isinstance(each, ast.Call) and self._callee(each) not in _SUMMARIES):
                return False
        return self.hide(loop) if isinstance(loop, ast.SetComp) else self._is_hidden_by_call(self.parents[loop])

    def _is_hidden_by_call(self, call: ast.AST) -> bool:
        if (
            not isinstance(call, ast.Call)
            or len(call.args) != 1
            or any(each.arg != "default" for each in call.keywords)
        ):
            return False
        return self._callee(call) in _SUMMARIES or (self._callee(call) in ("set", "frozenset") and self.hide(call))

    def _callee(self, call: ast.Call) -> str:
        """The name of the built-in function that is called, if any."""
        return call.func.id if isinstance(call.func, ast.Name) and call.func.id not in self.taken else ""
