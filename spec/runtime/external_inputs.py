"""Finds what functions use besides the state: random numbers, clocks, files, changing globals.

A function must give the same result for the same state. Calls whose results vary are refused. Other uses that may be
constant are reported with every verdict. The functions of the built-in models are not examined.
"""

from __future__ import annotations

import ast
import builtins
import os
import random
import sys
import textwrap
import time
import uuid
from collections import deque
from collections.abc import Callable, Iterable, Iterator
from datetime import date
from functools import cache, partial
from types import FunctionType, MethodType, ModuleType
from typing import Any

from clusterproof.data_classes import frozen
from clusterproof.runtime.rewriting import outer_names, source_of
from clusterproof.signatures import signature_of
from clusterproof.state_class import is_state_class

BUILT_IN = "clusterproof."

_CALLS_USER_CODE = "calls_user_code"

_CLOCKS = (
    "time",
    "time_ns",
    "monotonic",
    "monotonic_ns",
    "perf_counter",
    "perf_counter_ns",
    "localtime",
    "process_time",
)
_NONDETERMINISTIC = (
    *(getattr(time, name) for name in _CLOCKS),
    os.urandom,
    uuid.uuid1,
    uuid.uuid4,
    builtins.input,
    builtins.id,
    builtins.hash,
    os.getpid,
    os.times,
)
_ENVIRONMENT = (
    *(os.environ, os.getenv, os.getcwd, os.listdir, os.stat, os.path.exists, os.cpu_count, builtins.open, sys.argv),
    *(time.strftime, time.ctime, time.gmtime, time.asctime),
)
CONTAINERS = (list, dict, set, bytearray, deque)
_CHANGES = ("add", "append", "clear", "discard", "extend", "insert", "pop", "popitem", "remove", "setdefault", "update")


@frozen
class ExternalInputs:
    """The things that a function uses besides its arguments, as they are written in its source."""

    nondeterministic: str = ""
    """A call whose result varies, such as `time.time`; empty if there is none."""
    used: tuple[str, ...] = ()
    """The inputs that may differ on another machine, such as `os.environ`."""
    changed: tuple[str, ...] = ()
    """The variables outside the function that it changes."""
    exact_type: str = ""
    """A comparison of `type(...)` with a state class, which is false for every view; empty if there is none."""
    discarded: tuple[FunctionType, ...] = ()
    """The functions that it calls without using their result."""
    unused: str = ""
    """A statement that only computes a value, such as `s.n == 1`; empty if there is none."""


def calls_user_code[F: Callable[..., Any]](function: F) -> F:
    """Declare that a built-in function calls user code, so that it is checked like user code."""
    setattr(function, _CALLS_USER_CODE, True)
    return function


def function_behind(value: object) -> FunctionType | None:
    """The plain function behind a function, a method or a partial; None for anything else."""
    while isinstance(value, MethodType | partial):
        value = value.func if isinstance(value, partial) else value.__func__
    return value if isinstance(value, FunctionType) else None


def is_built_in(function: Callable[..., Any]) -> bool:
    """Whether a function or class belongs to clusterproof, and is not declared to call user code."""
    module = getattr(function, "__module__", "")
    # `functools.wraps` copies the name of the module, but not its globals.
    if hasattr(function, "__wrapped__"):
        wrapper = getattr(function, "__globals__", {}).get("__name__", module)
        if not str(wrapper).startswith(BUILT_IN):
            return False
    return str(module).startswith(BUILT_IN) and not hasattr(function, _CALLS_USER_CODE)


@cache
def external_inputs_of(function: Callable[..., Any]) -> ExternalInputs:
    """Search the source of a function, and of the functions of its module that it names, for external inputs."""
    nondeterministic, used, changed = dict[str, None](), dict[str, None](), dict[str, None]()
    pending, seen, exact_types, discarded = [function], set[Any](), list[str](), list[FunctionType]()
    unused = list[str]()
    while pending:
        one = pending.pop()
        if not isinstance(one, FunctionType) or one in seen or is_built_in(one):
            continue
        seen.add(one)
        tree = _tree(one)
        known = _outer_objects(one, tree)
        for name, value in _names_in(tree, known):
            if is_nondeterministic(value):
                nondeterministic[name] = None
            elif any(value is each for each in _ENVIRONMENT):
                used[name] = None
            elif (called := function_behind(value)) and called.__module__ == function.__module__:
                pending.append(called)
            elif isinstance(value, Iterator):  # taking something from it changes what the next call finds
                changed[name] = None
        changed |= dict.fromkeys(_changed(tree, known))
        exact_types += _exact_types(tree, known)
        discarded += _discarded_calls(tree, known)
        unused += _unused_values(tree) if one.__name__ != "<lambda>" else ()  # its source is the line around it
    return ExternalInputs(
        nondeterministic=next(iter(nondeterministic), ""),
        used=tuple(used),
        changed=tuple(changed),
        exact_type=next(iter(exact_types), ""),
        discarded=tuple(discarded),
        unused=next(iter(unused), ""),
    )


def purity_assumptions(functions: Iterable[Callable[..., Any]]) -> tuple[str, ...]:
    """The assumptions that verdicts depend on if functions use more than the state."""
    found: dict[str, None] = {}
    for function in functions:
        inputs = external_inputs_of(function)
        found |= {f"{function.__name__} uses {name}, which may be different elsewhere": None for name in inputs.used}
        found |= {
            (f"{function.__name__} changes {name}, which is assumed to make no difference"): None
            for name in inputs.changed
        }
    return tuple(found)


def is_nondeterministic(value: Any) -> bool:
    """Whether a function of Python gives varying results."""
    owner, name = getattr(value, "__self__", None), getattr(value, "__name__", "")
    if isinstance(value, FunctionType) and value.__module__ == "secrets":
        return True
    if isinstance(owner, random.Random):  # `random.choice` is a method of the shared generator
        return True
    if isinstance(owner, type) and issubclass(owner, date):
        return name in ("now", "today", "utcnow")
    return any(value is each for each in _NONDETERMINISTIC)


# ---------------------------------------------------------------- reading the source


def _tree(function: FunctionType) -> ast.AST:
    """The syntax tree of a function; an empty one without source."""
    try:
        return ast.parse(textwrap.dedent(source_of(function)))
    except OSError, TypeError, SyntaxError, ValueError:
        return ast.Module([], [])


def _outer_objects(function: FunctionType, tree: ast.AST) -> dict[str, Any]:
    """The objects behind the names that are not local variables. A local import counts if its module is loaded."""
    known = {**vars(builtins), **outer_names(function)}
    for name in _own_names(tree):
        known.pop(name, None)
    parameters = signature_of(function).parameters.values()  # all calls share a default such as `seen=[]`
    known |= {each.name: each.default for each in parameters if isinstance(each.default, CONTAINERS)}
    for node in ast.walk(tree):
        if isinstance(node, ast.Import):
            known |= {each.asname or each.name: sys.modules.get(each.name) for each in node.names}
        elif isinstance(node, ast.ImportFrom):
            module = sys.modules.get(node.module or "")
            known |= {each.asname or each.name: getattr(module, each.name, None) for each in node.names}
    return known


def _own_names(tree: ast.AST) -> set[str]:
    """The variables of a function, and of the comprehensions and functions inside it."""
    declared = {name for node in ast.walk(tree) if isinstance(node, ast.Global) for name in node.names}
    arguments = {node.arg for node in ast.walk(tree) if isinstance(node, ast.arg)}
    stored = {node.id for node in ast.walk(tree) if isinstance(node, ast.Name) and isinstance(node.ctx, ast.Store)}
    return (arguments | stored) - declared


def _names_in(tree: ast.AST, known: dict[str, Any]) -> Iterator[tuple[str, Any]]:
    """Yield (source text, object) for each name and attribute in the source."""
    for node in ast.walk(tree):
        if isinstance(node, (ast.Name, ast.Attribute)):
            yield ast.unparse(node), _resolved(node, known)


def _discarded_calls(tree: ast.AST, known: dict[str, Any]) -> Iterator[FunctionType]:
    """Yield each function whose call, or a list of whose calls, is a whole statement."""
    for node in ast.walk(tree):
        match node:
            case ast.Expr(ast.Call(name) | ast.ListComp(ast.Call(name))):
                if called := function_behind(_resolved(name, known)):
                    yield called


def _unused_values(tree: ast.AST) -> Iterator[str]:
    """Yield each statement that is only a comparison, a sum, a difference, a union or a generator."""
    for node in ast.walk(tree):
        match node:
            case ast.Expr(ast.Compare() | ast.GeneratorExp() | ast.BinOp(op=ast.Add() | ast.Sub() | ast.BitOr())):
                yield ast.unparse(node)


def _resolved(node: ast.AST, known: dict[str, Any]) -> Any:
    if isinstance(node, ast.Name):
        return known.get(node.id)
    if not isinstance(node, ast.Attribute):
        return None
    owner = _resolved(node.value, known)
    return getattr(owner, node.attr, None) if isinstance(owner, (ModuleType, type, random.Random)) else None


def _exact_types(tree: ast.AST, known: dict[str, Any]) -> Iterator[str]:
    """The comparisons of `type(...)` with a class of the state."""
    for node in ast.walk(tree):
        if isinstance(node, ast.Compare):
            sides = (node.left, *node.comparators)
            asks = any(isinstance(each, ast.Call) and _resolved(each.func, known) is type for each in sides)
            named = (one for each in sides for one in getattr(each, "elts", [each]))
            if asks and any(is_state_class(_resolved(each, known)) for each in named):
                yield ast.unparse(node)


def _changed(tree: ast.AST, known: dict[str, Any]) -> Iterator[str]:
    """The variables outside the function that it changes."""
    for node in ast.walk(tree):
        if isinstance(node, (ast.Global, ast.Nonlocal)):
            yield from node.names
        if not isinstance(node, (ast.Subscript, ast.Attribute)) or not isinstance(node.value, ast.Name):
            continue
        owner, assigned = known.get(node.value.id), isinstance(node.ctx, (ast.Store, ast.Del))
        if (owner is not None and assigned) or (
            isinstance(owner, CONTAINERS) and getattr(node, "attr", "") in _CHANGES
        ):
            yield node.value.id
