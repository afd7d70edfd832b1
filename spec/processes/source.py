"""Reads the function of a process or a procedure, and refuses what cannot be cut into steps."""

import ast
import builtins
import inspect
import sys
import typing
from collections.abc import Iterator
from types import FunctionType, ModuleType
from typing import Any, NoReturn

from clusterproof.errors import SpecError
from clusterproof.processes.labels import DONE, label
from clusterproof.processes.live_variables import assigned_in
from clusterproof.processes.syntax import Block, has, is_endless, jumps
from clusterproof.runtime.inlined_lines import offset_for
from clusterproof.runtime.rewriting import outer_names, parsed
from clusterproof.runtime.source_lines import at, first_line, shown_line
from clusterproof.runtime.user_code import is_of_library
from clusterproof.signatures import signature_of

_LABEL_OPTIONS = ("fair", "urgent", "within_seconds")


class Source:
    """The syntax tree of a function, with its labels and the annotations of its variables.

    process: for a procedure, the process that calls it.
    """

    def __init__(self, function: Any, process: Source | None = None) -> None:
        self.function, self.name = function, str(getattr(function, "__name__", function))
        if not (inspect.iscoroutinefunction(function) or inspect.isasyncgenfunction(function)):
            message = f'{self.name} is no async def.\n  write async def, with await label("...") before each step'
            raise SpecError(message + at(first_line(function)))
        tree = parsed(function)
        if not isinstance(tree, ast.AsyncFunctionDef):
            raise SpecError(f"{self.name}: the source of this function cannot be read.\n  write it in a file")
        self.tree = tree
        self._is_procedure = process is not None
        if process and process.function.__code__.co_filename != function.__code__.co_filename:
            ast.increment_lineno(tree, offset_for(function.__code__.co_filename))
        if hasattr(function, "__wrapped__"):
            instead = "the procedure without it" if process else "only @process above it"
            self.refuse(tree, "another decorator would have no effect", instead)
        self.body = tree.body[ast.get_docstring(tree) is not None :]
        self.outer = {**vars(builtins), **outer_names(function)}
        parameters = [each for each in ast.iter_child_nodes(tree.args) if isinstance(each, ast.arg)]
        declared = (each.target for each in ast.walk(tree) if isinstance(each, ast.AnnAssign))
        self.variables = assigned_in([*self.body, *declared]) | {each.arg for each in parameters}
        self.names = {*self.outer, *self.variables, *_names_of(tree, ast.expr_context)}
        self.names |= {each.arg for each in ast.walk(tree) if isinstance(each, ast.arg)}
        self.labels: dict[str, ast.Call] = {}
        self.procedures: dict[tuple[int, int], FunctionType] = {}
        """The function of each awaited call, by its `position_of`."""
        self.annotations = {each.arg: each.annotation for each in parameters if each.annotation}
        self._fixed: dict[str, Any] = {}
        """The values that the steps assume for some outer names, such as "locks.acquire"."""
        for statement in self.body:
            self._check(statement)

    def refuse(self, node: Any, what: str, instead: str) -> NoReturn:
        """Raise SpecError for the line of a node."""
        raise SpecError(f"{self.name}: {what}.\n  write {instead}{at(self.line_of(node))}")

    def line_of(self, node: Any) -> str:
        """The place of a node, such as "lock.py:23"."""
        return shown_line(self.function.__code__, node.lineno)

    def fixed(self, name: str) -> Any:
        """The value of an outer name, which must not change any more."""
        return self._fixed.setdefault(name, _value_of(name, self.outer))

    def refuse_changed_names(self) -> None:
        """Raise SpecError if a name has another value than `fixed` has returned."""
        outer = {**vars(builtins), **outer_names(self.function)}
        for name, value in self._fixed.items():
            if _value_of(name, outer) is not value:
                self.refuse(self.tree, f"{name} was replaced after @process had read it", "it once, above the process")

    def constant(self, node: ast.expr) -> Any:
        """The value of an annotation or an option."""
        try:
            if assigned := _names_of(node, ast.Load) & (_names_of(self.tree, ast.Store) | self.variables):
                raise NameError(assigned)  # noqa: TRY301  (a variable hides the global)
            return eval(ast.unparse(node), dict(self.outer))  # noqa: S307  (the user's own source)
        except NameError:
            what = f"`{ast.unparse(node)}` is needed before the process runs"
            self.refuse(node, what, "a constant or a type that the file defines above, at its top level")

    def options_of(self, name: str) -> dict[str, Any]:
        """The options that a label is given."""
        return {str(each.arg): self.constant(each.value) for each in self.labels[name].keywords}

    def process_parameters(self) -> dict[str, Any]:
        """The types of the state and of the id, by name."""
        names = list(signature_of(self.function).parameters)
        try:
            hints = typing.get_type_hints(self.function, localns=self.outer)
        except NameError as error:
            self.refuse(self.tree, f"the annotation {error.name!r} is unknown", "its definition above the process")
        if len(names) not in (1, 2) or len(names) != self.function.__code__.co_argcount or {*names} - {*hints}:
            self.refuse(self.tree, "a process takes the state, and its id if it has ids", "(s: YourState, me: YourId)")
        return {name: hints[name] for name in names}

    def _check(self, node: ast.AST) -> None:
        """Collect labels and annotations, and refuse the first mistake."""
        match node:
            case ast.Expr(ast.Await(ast.Call() as call) as awaited) if self._resolved(call.func) is label:
                self._add_label(call)
                awaited.value = call.args[0]
                return
            case ast.Await(ast.Call(callee) as call) if _is_procedure(self._resolved(callee)):
                self.procedures[position_of(call)] = self.fixed(ast.unparse(callee))
                call.func = ast.Constant(None)
                self._check(call)
                return
            case ast.AnnAssign(ast.Name(name), annotation):
                if ast.dump(self.annotations.setdefault(name, annotation)) != ast.dump(annotation):
                    self.refuse(node, f"{name} has two types", "another name for one of them")
        for what, instead in self._mistakes(node):
            self.refuse(node, what, instead)
        for child in ast.iter_child_nodes(node):
            self._check(child)

    def _add_label(self, call: ast.Call) -> None:
        name = call.args[0].value if len(call.args) == 1 and isinstance(call.args[0], ast.Constant) else None
        if not isinstance(name, str) or not name.isidentifier():
            self.refuse(call, "a label is a constant text of letters, digits and _", 'e.g. await label("read_owner")')
        if name == DONE:
            self.refuse(call, f"a process is at {DONE!r} when it has ended", "another name, or return")
        if name in self.labels:
            self.refuse(call, f"the label {name!r} is in line {self.labels[name].lineno} already", "another name")
        if any(each.arg not in _LABEL_OPTIONS for each in call.keywords):
            self.refuse(call, "a label has no such option", f"one of {', '.join(_LABEL_OPTIONS)}")
        self.labels[name] = call

    def _mistakes(self, node: ast.AST) -> Iterator[tuple[str, str]]:
        """What is wrong with a node, and what to write instead."""
        match node:
            case ast.Call(callee) if self._resolved(callee) is label:
                yield "label() without await has no effect", 'await label("...")'
            case ast.Await(ast.Call(callee)) if self._resolved(callee) is label:
                yield "a label is inside an expression or an assignment", "it on a line of its own"
            case ast.Call(callee) if _is_procedure(self._resolved(callee)):
                yield f"{ast.unparse(callee)}() without await has no effect", f"await {ast.unparse(node)}"
            case ast.Await(value):
                instead = "require(...) to wait for a condition, or the name of an async def above the process"
                yield f"only a label or a procedure can be awaited, not `{ast.unparse(value)}`", instead
            case ast.Try() | ast.With() if has(node, ast.Await):
                yield (
                    "a label or a procedure is inside `try` or `with`",
                    "an `if`, and the clean-up as a step of its own",
                )
            case ast.Try(finalbody=[_, *_]) | ast.TryStar():
                yield "a process has no `finally` or `except*`", "the clean-up after the `try`"
            case ast.AsyncFor() | ast.AsyncWith():
                yield "a process has no `async for` or `async with`", "a plain `for`, or require(...) to wait"
            case ast.FunctionDef() | ast.AsyncFunctionDef() | ast.ClassDef() | ast.Import() | ast.ImportFrom():
                yield "a process has no definitions or imports", "them above it"
            case ast.Global() | ast.Nonlocal():
                yield f"`{ast.unparse(node)}` is outside the state", "a field of the state"
            case ast.Yield() | ast.YieldFrom():
                yield "a process does not yield", 'await label("...") to end a step, and claims in a property'
            case ast.Return(value) if value is not None and not self._is_procedure:
                yield "a process has no result", "it to a field of the state"
            case ast.Name(name, ast.Del()):
                yield f"{name} is deleted", "nothing: a variable is forgotten after its last use"
            case ast.Lambda() | ast.GeneratorExp() | ast.ListComp() | ast.SetComp() | ast.DictComp():
                if has(node, ast.NamedExpr):
                    yield "`:=` is inside a comprehension or a lambda", "a loop, or a function above the process"
            case ast.While() if _may_spin(node):
                instead = "require(...) to wait, or a label on every way through the loop"
                yield "this loop may repeat forever within one step", instead

    def _resolved(self, node: ast.expr) -> Any:
        """The object behind a name such as `label` or `clusterproof.label`; None for other expressions."""
        name = ast.unparse(node)
        return None if name.partition(".")[0] in self.variables else _value_of(name, self.outer)


def position_of(node: Any) -> tuple[int, int]:
    """The line and the column of a node, which its copies share."""
    return node.lineno, node.col_offset


def _value_of(name: str, outer: dict[str, Any]) -> Any:
    first, *attributes = name.split(".")
    value = outer.get(first)
    for each in attributes:
        value = getattr(value, each, None) if isinstance(value, ModuleType) else None
    return value


def _is_procedure(value: object) -> bool:
    """Whether this is an `async def` that is not Python's own, such as `asyncio.sleep`."""
    if not isinstance(value, FunctionType) or not inspect.iscoroutinefunction(value):
        return False
    return not (is_of_library(value) and value.__module__.partition(".")[0] in sys.stdlib_module_names)


def _names_of(node: ast.AST, context: type) -> set[str]:
    return {each.id for each in ast.walk(node) if isinstance(each, ast.Name) and isinstance(each.ctx, context)}


def _may_spin(loop: ast.While) -> bool:
    """Whether a loop has no end and no label, or a turn that does nothing."""
    has_end = not is_endless(loop) or jumps(loop.body, (ast.Break,)) or has(loop, ast.Await, ast.Return, ast.Raise)
    return not has_end or (_may_be_idle(loop.body) and not has(loop.test, ast.Await))


def _may_be_idle(block: Block) -> bool:
    for each in block:
        match each:
            case ast.Continue():
                return True
            case ast.If(first) | ast.Expr(first) if has(first, ast.Await):
                return False
            case ast.Pass() | ast.Expr(ast.Constant() | ast.Call(ast.Name("require"))):
                pass
            case ast.If(_, body, orelse) if _may_be_idle(body) or _may_be_idle(orelse):
                pass
            case _:
                return False
    return True
