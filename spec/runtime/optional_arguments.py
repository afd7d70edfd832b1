"""Finds out from the source whether the argument of `require` is optional. Then 0 and "" are not ambiguous."""

import ast
import builtins
import dis
import inspect
import linecache
import typing
from collections import abc
from collections.abc import Iterator
from functools import lru_cache
from types import CodeType, FrameType
from typing import Any

import clusterproof.containers  # `from clusterproof import` would load the language, which imports this module
from clusterproof.containers import Map
from clusterproof.runtime.inlined_lines import file_and_line
from clusterproof.runtime.records import alternatives, hints_of_fields, is_named_tuple, types_in
from clusterproof.state_class import is_state_class

_FUNCTIONS = (ast.FunctionDef, ast.AsyncFunctionDef, ast.Lambda)
_NEVER_NONE = (ast.List, ast.Set, ast.Tuple, ast.Dict, ast.ListComp, ast.SetComp, ast.DictComp, ast.BinOp)
_COLLECTIONS = {
    name
    for module in (builtins, abc, clusterproof.containers)
    for name, each in vars(module).items()
    if isinstance(each, type) and issubclass(each, abc.Collection)
}


def is_optional(caller: FrameType, state_class: Any) -> bool | None:
    """Whether the source declares that the argument of the running call may be None.

    The answer is None if the source does not say, or if only some of the declarations that may be meant allow None.
    """
    return _is_optional(caller.f_code, caller.f_code.co_filename, caller.f_lasti, state_class)


@lru_cache(maxsize=4096)
def _is_optional(code: CodeType, _file: str, offset: int, state_class: Any) -> bool | None:
    """The file is part of the cache's key, because equal code may stand in two files."""
    running = [each for each in dis.get_instructions(code) if each.offset <= offset][-1].positions
    if running is None or running.end_lineno is None:
        return None
    file, line = file_and_line(code, running.end_lineno)
    try:
        module = ast.parse("".join(linecache.getlines(file, getattr(inspect.getmodule(code), "__dict__", None))))
    except SyntaxError:  # the file was changed meanwhile
        return None
    end = line, running.end_col_offset
    for function in reversed([node for node in ast.walk(module) if isinstance(node, _FUNCTIONS)]):  # inner ones first
        for call in ast.walk(function):
            if isinstance(call, ast.Call) and (call.end_lineno, call.end_col_offset) == end and len(call.args) == 1:
                hints = _Types(module, function, state_class).of(call.args[0])
                answers = {_allows_none([*alternatives(hint)]) for hint in hints}
                return answers.pop() if len(answers) == 1 else None
    return None


def _allows_none(types: list[Any]) -> bool | None:
    return type(None) in types or (None if Any in types or object in types else False)


class _Types:
    """Infers the possible types of an expression, only to tell whether they allow None. Any means unknown."""

    def __init__(self, module: ast.Module, function: ast.AST, state_class: Any) -> None:
        self._module, self._function, self._followed = module, function, set[str]()
        records = (each for each in types_in(state_class) if is_state_class(each) or is_named_tuple(each))
        self._fields = [pair for record in records for pair in hints_of_fields(record).items()]
        self._fields.append(("armed", bool))  # of a Timer

    def of(self, node: ast.AST | None) -> Iterator[Any]:
        if isinstance(node, ast.Attribute):  # of every field with this name
            yield from [hint for name, hint in self._fields if name == node.attr] or [Any]
            yield from (None for each in self._declarations(node.attr) if _written(each) is None)
        elif isinstance(node, _NEVER_NONE) or isinstance(getattr(node, "slice", None), ast.Slice):
            yield tuple
        elif isinstance(node, ast.Subscript):
            yield from (_entry(hint) for hint in self.of(node.value))
        elif isinstance(node, ast.Name):
            yield from self._of_name(node.id)
        elif isinstance(node, ast.Call):
            yield from self._of_call(node)
        elif isinstance(node, ast.BoolOp):
            yield from self._of_operands(node)
        elif isinstance(node, ast.Compare) or isinstance(getattr(node, "op", None), ast.Not):
            yield bool
        else:
            yield Any

    def _of_operands(self, node: ast.BoolOp) -> Iterator[Any]:
        """Only a false result matters: that of `or` is its last operand, and that of `and` may be any.

        An optional operand stays ambiguous. Alone its 0 would hold, but `and` would then skip the other conditions.
        """
        followed = self._followed
        for operand in node.values if isinstance(node.op, ast.And) else node.values[-1:]:
            self._followed = set(followed)
            answers = {_allows_none([*alternatives(hint)]) for hint in self.of(operand)}
            yield tuple if answers == {False} else Any

    def _declarations(self, name: str) -> Iterator[ast.AST | None]:
        """The annotations of an attribute in any class of the file, because its object may be no part of the state."""
        for node in (each for cls in ast.walk(self._module) if isinstance(cls, ast.ClassDef) for each in cls.body):
            if isinstance(node, ast.FunctionDef) and node.name == name and node.decorator_list:
                yield node.returns
            elif isinstance(node, ast.AnnAssign) and ast.unparse(node.target) == name:
                yield node.annotation

    def _of_name(self, name: str) -> Iterator[Any]:
        if name in self._followed:  # as in x = require(x)
            return
        self._followed.add(name)
        nodes = list(ast.walk(self._function))
        values = {id(each): node.value for node in nodes if isinstance(node, ast.Assign) for each in node.targets}
        declared = [node.annotation for node in nodes if isinstance(node, ast.arg) and node.arg == name]
        declared += [n.annotation for n in nodes if isinstance(n, ast.AnnAssign) and ast.unparse(n.target) == name]
        yield from map(_written, declared)
        stores = [n for n in nodes if isinstance(n, ast.Name) and n.id == name and isinstance(n.ctx, ast.Store)]
        for value in () if declared else [values.get(id(each)) for each in stores] or [None]:
            yield from self.of(value)

    def _of_call(self, call: ast.Call) -> Iterator[Any]:
        name = getattr(call.func, "id", getattr(call.func, "attr", ""))
        defined = [node for node in ast.walk(self._module) if isinstance(node, ast.FunctionDef) and node.name == name]
        defaults = [*call.args[1:], *(each.value for each in call.keywords if each.arg == "default")]
        if defined:
            yield from (_written(each.returns) for each in defined)
        elif name == "require" and call.args:
            yield from self.of(call.args[0])
        elif name in ("get", "next", "min", "max"):
            may_miss = _written(defaults[-1]) is None if defaults else name == "get"
            yield None if may_miss else tuple if defaults and isinstance(defaults[-1], _NEVER_NONE) else Any
        else:
            yield tuple if name in (*_COLLECTIONS, "sorted", "keys", "values", "items", "all", "any", "due") else Any


def _entry(hint: Any) -> Any:
    """The type of `x[...]`."""
    origin, arguments = typing.get_origin(hint), typing.get_args(hint)
    return arguments[1] if origin is Map else arguments[0] if origin is tuple and arguments[1:] == (...,) else Any


def _written(node: ast.AST | None) -> Any:
    """None for an annotation or a default that allows None, `tuple` for a collection or a bool, else Any."""
    if isinstance(node, ast.BinOp):
        return None if None in (_written(node.left), _written(node.right)) else Any
    text = "" if node is None else ast.unparse(node)
    name = text.removeprefix("typing.").partition("[")[0]
    return None if name in ("None", "Optional") else tuple if name in (*_COLLECTIONS, "bool") else Any
