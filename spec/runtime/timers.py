"""How timers run out in a user's specification: when the clock has to tick, and the steps that replace the clock."""

from __future__ import annotations

import ast
import inspect
from collections.abc import Callable, Iterable, Iterator
from typing import Any

from clusterproof.components import Action, Component
from clusterproof.fairness import Fairness
from clusterproof.runtime.rewriting import definition, names_in, outer_names
from clusterproof.runtime.schema import Schema
from clusterproof.runtime.shapes import Shape
from clusterproof.runtime.user_code import user_functions
from clusterproof.values import Timer

Path = tuple[tuple[Shape, Any], ...]
"""The way from the state to a field: each record or collection, with the name or the id of its part."""


def reads_time_left(functions: Iterable[Callable[..., Any]]) -> bool:
    """Whether a function may tell running timers apart, by `seconds` or by a comparison such as `t == Timer(3)`."""
    for function in user_functions(functions):
        if "seconds" in names_in(function.__code__):
            return True
        known = outer_names(function)
        for node in ast.walk(definition(function) or ast.Pass()):
            compared = ast.walk(node) if isinstance(node, (ast.Compare, ast.match_case)) else ()
            if any(_is_running_timer(each, known) for each in compared):
                return True
    return False


def _is_running_timer(node: ast.AST, known: Any) -> bool:
    match node:
        case ast.Call(ast.Name(name), [_]) | ast.MatchClass(ast.Name(name)):
            return known.get(name) is Timer
        case ast.Name(name):
            return isinstance(known.get(name), Timer) and bool(known[name].seconds)
    return False


def expiries(schema: Schema) -> Iterator[tuple[Action[Any], tuple[Any, ...]]]:
    """For each timer of an untimed system: the action by which it runs out, and its arguments, which are ids."""
    clock, actions = Component("clock", fair=Fairness.WEAK), dict[str, Action[Any]]()
    for path in _paths_of_timers(schema, schema.root, ()):
        name = "_".join([*(key for shape, key in path if shape.kind == "object"), "runs_out"])
        if name not in actions:
            actions[name] = clock.action(_running_out(name, path))
        yield actions[name], tuple(key for shape, key in path if shape.kind != "object")


def _paths_of_timers(schema: Schema, shape: Shape, path: Path) -> Iterator[Path]:
    if shape.kind == "scalar" and schema.slots[shape.slot].role == "timer":
        yield path
    for key, child in shape.children.items():
        yield from _paths_of_timers(schema, child, (*path, (shape, key)))


def _running_out(name: str, path: Path) -> Any:
    """The function of the action for all timers whose paths differ from this one only in their ids."""

    def run_out(state: Any, *ids: Any) -> None:
        """A timer runs out."""
        keys, value = iter(ids), state
        for shape, field in path:
            parent, key = value, field if shape.kind == "object" else next(keys)
            value = getattr(parent, key) if shape.kind == "object" else parent.get(key)
            if value is None:
                return
        if value.seconds and shape.kind == "object":
            setattr(parent, key, Timer(value.seconds - 1))
        elif value.seconds:
            parent[key] = Timer(value.seconds - 1)

    function: Any = run_out
    id_types = [shape.key_type for shape, _ in path if shape.kind != "object"]
    function.__name__ = name
    function.__annotations__ = {"state": Any} | {f"id{number}": hint for number, hint in enumerate(id_types)}
    function.__signature__ = inspect.Signature(
        [inspect.Parameter(each, inspect.Parameter.POSITIONAL_ONLY) for each in function.__annotations__]
    )
    return function
