"""Reads from an operator's source what a running line does with the result of its call."""

import ast
import dis
import linecache
from collections.abc import Sequence
from functools import cache, reduce
from types import CodeType, FrameType
from typing import Literal, NamedTuple

from clusterproof.signatures import signature_of

_Use = Literal["dropped", "returned", "caught", "decorating", "used"]
_Position = tuple[int | None, int | None]
_USES: dict[type, _Use] = {ast.Expr: "dropped", ast.Return: "returned", ast.Lambda: "returned"}


class _Site(NamedTuple):
    function: str
    """The source of what is called, such as `cursor.execute`."""
    result: _Use
    positional: int = 0
    """The number of arguments without a name."""
    named: tuple[str | None, ...] = ()


def called_name(frame: FrameType) -> str:
    """The source of the function that a frame is calling."""
    return _site(frame.f_code, frame.f_lasti).function


def drops_the_result(frames: Sequence[FrameType]) -> bool:
    """Whether a call is made only for its effect. frames: the operator's, the innermost first."""
    uses = (_site(each.f_code, each.f_lasti).result for each in frames)
    return next((each for each in uses if each != "returned"), "dropped") == "dropped"


def is_catching(frame: FrameType) -> bool:
    """Whether a frame reads the class in an `except` clause."""
    return _site(frame.f_code, frame.f_lasti).result == "caught"


def is_decorating(frame: FrameType) -> bool:
    """Whether a frame applies a decorator. The call that makes it has the same position, but the definition follows."""
    if _site(frame.f_code, frame.f_lasti).result != "decorating":
        return False
    following = (each.opname for each in dis.get_instructions(frame.f_code) if each.offset > frame.f_lasti)
    return next(each for each in following if "CALL" not in each).startswith("STORE_")


def is_raising(frame: FrameType) -> bool:
    """Whether a frame is at a `raise` statement."""
    return dis.opname[frame.f_code.co_code[frame.f_lasti]] == "RAISE_VARARGS"


def unpacked_count(frame: FrameType) -> int | None:
    """The number of values that a frame takes from a sequence, as in `code, text = answer`; None if it does not."""
    return _unpackings(frame.f_code).get(frame.f_lasti)


def lacking_arguments(frame: FrameType) -> list[str]:
    """If a frame is unpacking `**` for a call, the parameters that its other arguments leave open."""
    if dis.opname[frame.f_code.co_code[frame.f_lasti]] != "DICT_MERGE":
        return []
    site = _site(frame.f_code, frame.f_lasti)
    first, *attributes = site.function.split(".")
    try:
        callee = reduce(getattr, attributes, {**frame.f_globals, **frame.f_locals}[first])
        parameters = [*signature_of(callee).parameters.values()][site.positional :]
    except KeyError, AttributeError, TypeError, ValueError:
        return []
    plain = (each for each in parameters if each.kind in (each.POSITIONAL_OR_KEYWORD, each.KEYWORD_ONLY))
    return [each.name for each in plain if each.name not in site.named]


@cache
def _unpackings(code: CodeType) -> dict[int, int | None]:
    return {each.offset: each.arg for each in dis.get_instructions(code) if each.opname == "UNPACK_SEQUENCE"}


@cache
def _site(code: CodeType, offset: int) -> _Site:
    _, line, _, column = [*code.co_positions()][offset // 2]
    return _sites("".join(linecache.getlines(code.co_filename))).get((line, column), _Site("a function", "used"))


@cache
def _sites(source: str) -> dict[_Position, _Site]:
    """The calls and caught classes in a file, by the position of their end, which `await` shares with its call."""
    sites: dict[_Position, _Site] = {}
    uses: dict[ast.AST, _Use] = {}
    for parent in ast.walk(ast.parse(source)):
        use = uses.get(parent, "used") if _passes_results_on(parent) else _USES.get(type(parent), "used")
        for child in ast.iter_child_nodes(parent):
            uses[child] = use
            if isinstance(child, ast.Call):
                given = len(child.args), tuple(each.arg for each in child.keywords)
                sites[child.end_lineno, child.end_col_offset] = _Site(_short_name(child.func), use, *given)
            elif isinstance(child, ast.Subscript) and not isinstance(child.ctx, ast.Load):
                sites[child.end_lineno, child.end_col_offset] = _Site(f"{_short_name(child.value)}[key]", "used")
        for decorator in getattr(parent, "decorator_list", ()):
            sites[decorator.end_lineno, decorator.end_col_offset] = _Site(_short_name(decorator), "decorating")
        if isinstance(parent, ast.ExceptHandler) and parent.type:
            for caught in parent.type.elts if isinstance(parent.type, ast.Tuple) else [parent.type]:
                sites[caught.end_lineno, caught.end_col_offset] = _Site(_short_name(caught), "caught")
    return sites


def _passes_results_on(node: ast.AST) -> bool:
    """Whether a node is `await`, or a function such as `asyncio.wait_for`."""
    is_wrapper = isinstance(node, ast.Call) and _short_name(node.func).startswith("asyncio.")
    return is_wrapper or isinstance(node, ast.Await)


def _short_name(function: ast.expr) -> str:
    """A function without the arguments of the calls that lead to it, which may be long or secret."""
    if isinstance(function, ast.Attribute):
        return f"{_short_name(function.value)}.{function.attr}"
    if isinstance(function, ast.Call):
        return f"{_short_name(function.func)}()"
    return function.id if isinstance(function, ast.Name) else "..."
