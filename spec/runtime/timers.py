"""How timers run out in a user's specification: when the clock has to tick, and the steps that replace the clock."""

from __future__ import annotations

import ast
import inspect
from collections.abc import Callable, Iterable, Iterator, Mapping
from types import FunctionType, NoneType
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
    return any(map(_reads_time_left, user_functions(functions)))


def _reads_time_left(function: FunctionType) -> bool:
    tree, known = definition(function), dict(outer_names(function))
    if tree is None:  # the methods that `dataclass` generates have no source, and touch only their own fields
        return "seconds" in names_in(function.__code__) and not function.__name__.startswith("__")
    nodes = list(ast.walk(tree))
    for node in nodes:  # a parameter or a local variable hides an outer name
        if isinstance(node, ast.arg) or (isinstance(node, ast.Name) and isinstance(node.ctx, ast.Store)):
            known.pop(node.arg if isinstance(node, ast.arg) else node.id, None)
    for node in nodes:
        match node:
            case ast.Assign([ast.Name(name)], value) if _has_running_timer(value, known):
                known[name] = Timer(1)
            case ast.Attribute(owner, "seconds") if isinstance(_value_of(owner, known), (Timer, NoneType)):
                return True
    return any(_has_running_timer(node, known) for node in nodes if isinstance(node, (ast.Compare, ast.pattern)))


def _value_of(node: ast.AST, known: Mapping[str, Any]) -> Any:
    """The constant that a name such as `LEASE` or `config.lease` stands for; None if it is unknown."""
    if isinstance(node, ast.Attribute):
        owner = _value_of(node.value, known)
        return None if owner is None else getattr(owner, node.attr, None)
    return known.get(node.id) if isinstance(node, ast.Name) else None


def _has_running_timer(tree: ast.AST, known: Mapping[str, Any]) -> bool:
    for node in ast.walk(tree):
        match node:
            case ast.Call(cls, [_]) | ast.Call(cls, keywords=[_]) | ast.MatchClass(cls):
                if _value_of(cls, known) is Timer:
                    return True
            case _:
                value = _value_of(node, known)
                listed = value if isinstance(value, (tuple, list, set, frozenset)) else [value]
                if any(isinstance(each, Timer) and each.seconds for each in listed):
                    return True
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
