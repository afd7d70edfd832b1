"""Recompiles functions of a specification with a transformed syntax tree."""

import __future__

import ast
import copy
import dis
import inspect
from bisect import bisect_left
from collections.abc import Callable, Iterator, Mapping
from contextlib import suppress
from types import CellType, CodeType, FunctionType
from typing import Any

from clusterproof.runtime.newer_python import LAZY_IMPORT


class Rewriter:
    """Transforms functions, and the functions of one module that they call.

    change: creates the transformer of a syntax tree.
    names: additional globals of the transformed functions.
    module: the name of the module.
    """

    def __init__(self, change: Callable[[], ast.NodeTransformer], names: Mapping[str, Any], module: str) -> None:
        self.change, self.names, self.module = change, names, module
        self._made: dict[FunctionType, FunctionType] = {}

    def function(self, function: FunctionType) -> FunctionType:
        """The transformed function; the original if it has no source, or if a decorator has replaced it."""
        tree = definition(function)
        if function in self._made or tree is None:
            return self._made.get(function, function)
        names = {**globals_of(function), **self.names}
        known, variables = outer_names(function), function.__code__.co_freevars
        called = {name: CellType() for name in variables if _is_of(known.get(name), self.module)}
        closure = tuple(
            called.get(name, cell) for name, cell in zip(variables, function.__closure__ or (), strict=True)
        )
        code = compiled_like(self.change().visit(copy.deepcopy(tree)), function)
        made = FunctionType(code, names, function.__name__, function.__defaults__, closure)
        made.__kwdefaults__ = function.__kwdefaults__
        self._made[function] = made
        for name, cell in called.items():
            cell.cell_contents = self.function(known[name])
        for name in names_in(function.__code__):
            if _is_of(names.get(name), self.module):
                names[name] = self.function(names[name])
        return made


def function_like(tree: ast.FunctionDef, function: FunctionType, further: Mapping[str, CellType]) -> FunctionType:
    """A new function with the globals and closure of an existing one, and further cells. `definition` knows it."""
    code = compiled_like(tree, function, tuple(further))
    cells = {**cells_of(function), **further}
    _definitions[code.co_filename, code] = tree
    return FunctionType(code, function.__globals__, None, None, tuple(cells[name] for name in code.co_freevars))


def compiled_like(tree: ast.FunctionDef, function: FunctionType, further: tuple[str, ...] = ()) -> CodeType:
    """Compile a definition, with the closure variables of an existing function, and further ones."""
    tree.decorator_list = []
    variables = function.__code__.co_freevars + further
    own_name = "pass" if tree.name in variables else f"global {tree.name}"  # or a recursion would need a closure
    around = ast.parse(f"def around({', '.join(variables)}): {own_name}")
    around.body[0].body.append(tree)  # type: ignore[attr-defined]
    flags = function.__code__.co_flags & __future__.annotations.compiler_flag  # noqa: TID251  (a user's file)
    module = compile(ast.fix_missing_locations(around), function.__code__.co_filename, "exec", flags, dont_inherit=True)
    outer = next(each for each in module.co_consts if isinstance(each, CodeType))
    inner = (each for each in codes_in(outer) if each is not outer)  # `def f[T]()` lies one level deeper
    return next(each for each in inner if each.co_name == tree.name)


def _are_alike(one: Any, other: Any) -> bool:
    """Whether two functions do the same, by their code. Docstrings may be indented differently."""
    if not isinstance(one, CodeType) or not isinstance(other, CodeType):
        words = [" ".join(each.split()) if isinstance(each, str) else each for each in (one, other)]
        return type(one) is type(other) and bool(words[0] == words[1])
    parts = [
        (_operations(each), each.co_names, each.co_varnames, each.co_freevars, each.co_cellvars)
        for each in (one, other)
    ]
    return (
        parts[0] == parts[1]
        and len(one.co_consts) == len(other.co_consts)
        and all(map(_are_alike, one.co_consts, other.co_consts))
    )


def _operations(code: CodeType) -> list[tuple[str, object]]:
    """What a function does, and where it jumps. How it loads a method depends on the surrounding imports."""
    kept = [each for each in dis.get_instructions(code) if each.opname not in ("PUSH_NULL", "EXTENDED_ARG", "NOP")]
    offsets = [each.offset for each in kept]

    def argument(each: dis.Instruction) -> object:
        if each.opcode in dis.hasjump:
            return bisect_left(offsets, each.argval)
        return each.arg if each.opcode in dis.hasconst else each.argval

    return [(each.opname, argument(each)) for each in kept]


def cells_of(function: FunctionType) -> dict[str, CellType]:
    """The cells of the closure variables of a function, by name."""
    return dict(zip(function.__code__.co_freevars, function.__closure__ or (), strict=True))


def closure_of(function: FunctionType) -> dict[str, Any]:
    """The closure variables of a function that have a value, by name."""
    return {name: cell.cell_contents for name, cell in cells_of(function).items() if cell != CellType()}


def globals_of(function: FunctionType) -> dict[str, Any]:
    """The globals of a function, after the lazy imports that it names have happened.

    Otherwise a lazy import would hide what the function calls, and a proof could overlook `random.random`.
    """
    found = function.__globals__
    for name in names_in(function.__code__):
        if isinstance(lazy := found.get(name), LAZY_IMPORT):
            with suppress(ImportError):  # the function raises it again if it ever uses the name
                found[name] = lazy.resolve()
    return found


def outer_names(function: FunctionType) -> Mapping[str, Any]:
    """The globals and closure variables of a function, by name."""
    return {**globals_of(function), **closure_of(function)}


def codes_in(code: CodeType) -> Iterator[CodeType]:
    """The code of a function, and then that of the functions and comprehensions in it."""
    yield code
    for inner in code.co_consts:
        if isinstance(inner, CodeType):
            yield from codes_in(inner)


def names_in(code: CodeType) -> Iterator[str]:
    """The names that a function uses from outside, also in its comprehensions."""
    return (name for each in codes_in(code) for name in each.co_names)


def instructions_in(code: CodeType) -> Iterator[dis.Instruction]:
    """The instructions of a function, and then those of the functions and comprehensions in it."""
    return (instruction for each in codes_in(code) for instruction in dis.get_instructions(each))


def _is_of(value: Any, module: str) -> bool:
    return isinstance(value, FunctionType) and value.__module__ == module


_definitions: dict[tuple[str, CodeType], ast.FunctionDef | None] = {}


def definition(function: FunctionType) -> ast.FunctionDef | None:
    """The syntax tree of a function; None for lambdas, and if its source is unknown or that of another function."""
    key = function.__code__.co_filename, function.__code__  # closures of one definition share their code
    if key not in _definitions:
        _definitions[key] = _definition(function)
    return _definitions[key]


def parsed(function: FunctionType) -> ast.stmt | None:
    """The statement in the file where a function begins; None if its source is unknown."""
    try:
        # `getsourcelines` would follow `__wrapped__`, and for a code object it looks at the path of every module.
        in_file, start = inspect.findsource(function)
        lines = inspect.getblock(in_file[start:])
        indented = lines[0][0].isspace()  # lines and columns stay as in the file
        tree: Any = ast.parse("\n" * (start - indented) + "if True:\n" * indented + "".join(lines))
    except OSError, TypeError, SyntaxError, ValueError:
        return None
    first: ast.stmt = tree.body[0].body[0] if indented else tree.body[0]
    return first


def _definition(function: FunctionType) -> ast.FunctionDef | None:
    first = parsed(function)
    if not isinstance(first, ast.FunctionDef) or "__class__" in function.__code__.co_freevars:
        return None
    if "@pytest_ar" in names_in(function.__code__):  # pytest has rewritten an `assert`, which keeps its meaning
        return first
    return first if _are_alike(compiled_like(copy.deepcopy(first), function), function.__code__) else None
