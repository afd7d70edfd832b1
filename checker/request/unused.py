"""Finds the components and properties that a file defines and never uses. A proof then says less than it seems to."""

import ast
import inspect
from collections.abc import Iterator, Mapping
from types import ModuleType
from typing import Any, get_args

from clusterproof import claims
from clusterproof.components import Component
from clusterproof.runtime.built_in import BUILT_IN
from clusterproof.system import System

_DECORATORS = [getattr(claims, kind) for kind in get_args(claims.Kind) if hasattr(claims, kind)]


def unused_definitions(module: ModuleType, system: System[Any]) -> list[str]:
    """A warning for the components, and one for the properties. A variant or a constraint that names one uses it."""
    try:
        tree = ast.parse("" if module.__name__.startswith(BUILT_IN) else inspect.getsource(module))
    except OSError, TypeError, SyntaxError:  # it has no source, or the file was changed meanwhile
        return []
    names, taken = vars(module), {*map(id, (*system.components, *system.properties))}
    used = {*_mentions(tree), *names.get("__all__", ()), *(name for name in names if id(names[name]) in taken)}
    unused: dict[str, list[str]] = {}
    for name, line, makers in _definitions(tree):
        argument = _argument_for(names.get(name), [_value(each, names) for each in makers])
        if argument and name not in used:
            unused.setdefault(argument, []).append(f"{name} (line {line})")
    return [
        f"the file defines {', '.join(found)}, but no system has {'it' if len(found) == 1 else 'them'} in {argument}"
        for argument, found in unused.items()
    ]


def _definitions(tree: ast.AST) -> Iterator[tuple[str, int, list[ast.expr]]]:
    """The names that a file assigns or defines, also within functions, with the calls or decorators that make them."""
    for node in ast.walk(tree):
        match node:
            case ast.Assign([ast.Name(name)], ast.Call() as by) | ast.AnnAssign(ast.Name(name), _, ast.Call() as by):
                yield name, node.lineno, [by]
            case ast.FunctionDef() | ast.AsyncFunctionDef():
                yield node.name, node.lineno, node.decorator_list


def _mentions(tree: ast.AST) -> set[str]:
    """The names that a file reads, except for the components in decorators such as `@owner.action`."""
    nodes = [*ast.walk(tree)]
    decorators = (getattr(each, "func", each) for node in nodes for each in getattr(node, "decorator_list", ()))
    owners = {each.value for each in decorators if isinstance(each, ast.Attribute)}
    return {n.id for n in nodes if isinstance(n, ast.Name) and isinstance(n.ctx, ast.Load) and n not in owners}


def _value(maker: ast.expr, names: Mapping[str, Any]) -> Any:
    """The function or class that a call or a decorator names; None if it is unknown."""
    match maker:
        case ast.Call(function):
            return _value(function, names)
        case ast.Attribute(owner, name):
            return inspect.getattr_static(_value(owner, names), name, None)
    return names.get(maker.id) if isinstance(maker, ast.Name) else None


def _argument_for(value: object, makers: list[Any]) -> str:
    """The argument of System that takes a definition, if any. Within a function, only its makers are known."""
    if isinstance(value, Component) or any(each is Component for each in makers):
        return "components=[...]"
    is_property = isinstance(value, claims.Property) or any(each is one for each in makers for one in _DECORATORS)
    return "properties=[...]" if is_property else ""
