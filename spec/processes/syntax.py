"""Questions about the syntax tree of a process."""

import ast
from typing import Any

Block = list[ast.stmt]

COMPREHENSIONS = (ast.GeneratorExp, ast.ListComp, ast.SetComp, ast.DictComp)


class Inlined(ast.stmt):
    """The statements of a procedure, in the place of a call."""

    _fields = ("body",)
    body: Block


class Leave(ast.stmt):
    """A jump to the end of the innermost `Inlined`."""


def blocks_of(statement: ast.stmt) -> list[Block]:
    """The blocks directly inside a statement."""
    parts = (statement, *getattr(statement, "cases", ()), *getattr(statement, "handlers", ()))
    return [getattr(part, name) for part in parts for name in ("body", "orelse") if hasattr(part, name)]


def label_of(node: ast.AST | None) -> str:
    """The name of the label that a statement is, which `Source` writes as `await "name"`; else empty."""
    match node:
        case ast.Expr(ast.Await(ast.Constant(str() as name))):
            return name
    return ""


def has(node: ast.AST, *kinds: type) -> bool:
    """Whether a tree has a node of one of these classes."""
    return any(isinstance(each, kinds) for each in ast.walk(node))


def is_endless(loop: ast.AST) -> bool:
    """Whether this is `while True`."""
    return isinstance(loop, ast.While) and isinstance(loop.test, ast.Constant) and bool(loop.test.value)


def is_default(case: ast.match_case) -> bool:
    """Whether a case matches everything."""
    return case.guard is None and isinstance(case.pattern, ast.MatchAs) and case.pattern.pattern is None


def jumps(block: Block, kinds: tuple[type, ...] = (ast.Break, ast.Continue)) -> bool:
    """Whether a block has a `break` or `continue` for the loop around it."""
    for each in block:
        inner = [each.orelse] if isinstance(each, (ast.While, ast.For)) else blocks_of(each)
        if isinstance(each, kinds) or any(jumps(one, kinds) for one in inner):
            return True
    return False


def leaves(block: Block) -> bool:
    """Whether a block has a `Leave` for the procedure around it."""
    own = [each for each in block if not isinstance(each, Inlined)]
    return any(isinstance(each, Leave) or any(map(leaves, blocks_of(each))) for each in own)


def variable(place: Any, name: str) -> ast.expr:
    """A generated expression that reads a variable."""
    made: ast.Expr = generated(place, name)[0]
    return made.value


def assignment(place: Any, name: str, value: ast.expr) -> ast.stmt:
    """A generated statement that assigns a variable."""
    made: ast.Assign = generated(place, f"{name} = _")[0]
    made.value = value
    return made


def generated(place: Any, text: str) -> list[Any]:
    """Statements that errors attribute to the first line of `place`. They have no columns, unlike the user's code."""
    block = ast.parse(text).body
    for node in (node for each in block for node in ast.walk(each) if hasattr(node, "lineno")):
        vars(node).update(lineno=place.lineno, end_lineno=place.lineno, col_offset=0, end_col_offset=0)
    return block
