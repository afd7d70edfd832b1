"""Moves the calls of procedures out of expressions, so that each becomes a block before its statement.

Python's order of evaluation must stay. So only names and constants may come before a call: nobody else changes these.
"""

import ast
from collections.abc import Callable
from typing import Any, NoReturn

from clusterproof.processes.live_variables import assigned_in
from clusterproof.processes.source import Source
from clusterproof.processes.syntax import Block, assignment, blocks_of, generated, has, jumps, label_of, variable

_OWN_LINE = "the call on a line of its own: result = await ..."


class AwaitLifter:
    """Rewrites the statements of one function.

    inline: returns the block for a call, and the variable that holds its result.
    """

    def __init__(
        self, source: Source, inline: Callable[[ast.Call], tuple[Block, str]], new_name: Callable[[str], str]
    ) -> None:
        self._source = source
        self._inline = inline
        self._new_name = new_name

    def block(self, block: Block) -> Block:
        """The statements, in which only labels are awaited."""
        return [made for each in block for made in self._statement(each)]

    def _statement(self, statement: ast.stmt) -> Block:
        if label_of(statement) or not has(statement, ast.Await):
            return [statement]
        before: Block = []
        self._lift_from_parts(statement, before)
        for inner in blocks_of(statement):
            inner[:] = self.block(inner)
        if isinstance(statement, ast.While) and before:
            return [self._testing_inside(statement, before)]
        if isinstance(statement, ast.Expr) and isinstance(statement.value, ast.Name):
            return before
        return [*before, statement]

    def _testing_inside(self, loop: ast.While, before: Block) -> ast.stmt:
        """A loop that makes the calls of its test at the start of each turn."""
        if jumps(loop.orelse):
            what = "the test of this loop calls a procedure, and its `else` has `break` or `continue`"
            self._source.refuse(loop, what, "`while True:` with the test inside")
        (test,) = generated(loop, "if not _: break")
        test.test.operand = loop.test
        test.body[:0] = loop.orelse
        loop.test = generated(loop, "True")[0].value
        loop.body[:0] = [*before, test]
        loop.orelse = []
        return loop

    def _lifted(self, node: Any, before: Block) -> Any:
        """An expression without calls of procedures. Adds these to `before`."""
        if not has(node, ast.Await):
            return node
        match node:
            case ast.Await(ast.Call() as call):
                self._lift_from_parts(call, before)
                block, result = self._inline(call)
                before += block
            case ast.BoolOp(operator, [first, *others]):
                result = self._new_name("operand")
                before += self._assigning(result, first)
                (test,) = generated(node, f"if {'not' if isinstance(operator, ast.Or) else ''} {result}: pass")
                rest = others[0] if len(others) == 1 else ast.copy_location(ast.BoolOp(operator, others), node)
                test.body = self._assigning(result, rest)
                before.append(test)
            case ast.IfExp(condition, body, orelse):
                result = self._new_name("operand")
                condition = self._lifted(condition, before)
                choice = ast.If(condition, self._assigning(result, body), self._assigning(result, orelse))
                before.append(ast.copy_location(choice, node))
            case _:
                self._lift_from_parts(node, before)
                return node
        return variable(node, result)

    def _assigning(self, name: str, value: ast.expr) -> Block:
        return self._statement(assignment(value, name, value))

    def _lift_from_parts(self, node: ast.AST, before: Block) -> None:
        parts = _always_evaluated(node)
        for child in ast.iter_child_nodes(node):
            other = child.guard if isinstance(child, ast.match_case) else child
            if other and other not in parts and not isinstance(other, ast.stmt) and has(other, ast.Await):
                self._refuse(node, "a procedure cannot be called in this part of a statement")
        earlier: list[ast.AST] = []
        for part in parts:
            if has(part, ast.Await) and not all(_stays(each, part) for each in earlier):
                self._refuse(node, "a value is computed before a procedure is called, and used after it")
            earlier.append(self._lifted(part, before))
        replaced = dict(zip(map(id, parts), earlier, strict=True))
        for name, value in ast.iter_fields(node):
            if isinstance(value, list):
                value[:] = [replaced.get(id(each), each) for each in value]
            else:
                setattr(node, name, replaced.get(id(value), value))

    def _refuse(self, node: ast.AST, what: str) -> NoReturn:
        self._source.refuse(node, what, _OWN_LINE)


def _always_evaluated(node: ast.AST) -> list[ast.AST]:
    """The parts that Python evaluates whenever it evaluates a node, in its order."""
    match node:
        case ast.If(first) | ast.While(first) | ast.Assert(first) | ast.Match(first) | ast.For(iter=first):
            return [first]
        case ast.Assign(value=first) | ast.AnnAssign(value=ast.expr() as first) | ast.NamedExpr(value=first):
            return [first]
        case ast.Compare(left, _, [right, *_]) | ast.BinOp(left, _, right) | ast.AugAssign(left, _, right):
            return [left, right]
    in_order = (ast.Expr, ast.Return, ast.UnaryOp, ast.Call, ast.keyword, ast.Attribute, ast.Subscript, ast.Starred)
    if isinstance(node, (*in_order, ast.Tuple, ast.List, ast.Set)):
        return [each for each in ast.iter_child_nodes(node) if isinstance(each, (ast.expr, ast.keyword))]
    return []


def _stays(earlier: ast.AST, later: ast.AST) -> bool:
    """Whether an expression has the same value before and after a later one."""
    if isinstance(earlier, ast.keyword):
        return earlier.arg is not None and _stays(earlier.value, later)
    if isinstance(earlier, ast.Name):
        return earlier.id not in assigned_in([later])
    return isinstance(earlier, ast.Constant)
