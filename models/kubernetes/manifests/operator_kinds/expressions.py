"""Expands the `$(...)` expressions in an entry of the table of kinds with the fields of a custom object.

>>> scope = {"name": "db", "spec": {"instances": 3, "roles": ["broker"]}}
>>> expand({"name": "$(name)-rw", "size": "$(spec.size|spec.instances|1)", "zone": "$(spec.zone)"}, scope)
{'name': 'db-rw', 'size': 3}
>>> expand(["$(spec.instances) > 2", "controller in $(spec.roles)", "$(spec.type|disk) != ephemeral"], scope)
[True, False, True]
"""

import re
from collections.abc import Callable, Collection, Iterator, Mapping
from operator import ge, gt, le, lt
from typing import Any

Scope = Mapping[str, Any]
"""The variables of expressions: `name`, `metadata`, `spec`, `item`, `made` and the related objects."""

_REFERENCE = re.compile(r"\$\(([^()]*)\)")
_CONDITION = re.compile(r"([^\s=!<>]+)\s*(==|!=|<=?|>=?|(?<=\s)in(?=\s))\s*([^\s=!<>]+)")
_ORDERS: Mapping[str, Callable[[int, int], bool]] = {"<": lt, "<=": le, ">": gt, ">=": ge}
_STEP = re.compile(r"\[([^\]]*)\]|([^.\[]+)")


def expand(value: Any, scope: Scope) -> Any:
    """A part of an entry with every expression replaced, and without the fields that have no value."""
    if isinstance(value, Mapping):
        pairs = ((expand(key, scope), expand(each, scope)) for key, each in value.items())
        return {key: each for key, each in pairs if each not in (None, {})}
    if isinstance(value, list):
        return [expand(each, scope) for each in value]
    if not isinstance(value, str) or "$(" not in value:
        return value
    if condition := _CONDITION.fullmatch(value):
        return _holds(expand(condition[1], scope), condition[2], expand(condition[3], scope))
    if whole := _REFERENCE.fullmatch(value):
        return _value(whole[1], scope)
    return _REFERENCE.sub(lambda found: text_of(_value(found[1], scope)), value)


def is_condition(value: object) -> bool:
    """Whether an unexpanded value can be a condition: a constant, one expression, a comparison, or a list of these."""
    if isinstance(value, list):
        return all(map(is_condition, value))
    if not isinstance(value, str):
        return not isinstance(value, Mapping)
    return "$(" not in value or bool(_REFERENCE.fullmatch(value) or _CONDITION.fullmatch(value))


def is_true(condition: object) -> bool:
    """Whether an expanded condition holds. A false in quotes is false, too."""
    if isinstance(condition, list):
        return all(map(is_true, condition))
    return bool(condition) and text_of(condition).lower() not in ("false", "no", "off", "none", "0")


def text_of(value: object) -> str:
    """A value as YAML writes it."""
    return "" if value is None else str(value).lower() if isinstance(value, bool) else str(value)


def _value(alternatives: str, scope: Scope) -> Any:
    """The first alternative that has a value. An alternative that does not start with a variable is a constant."""
    for each in alternatives.split("|"):
        first, *steps = _steps(each) or [""]
        if first not in scope:
            return int(each) if each.isdecimal() and str(int(each)) == each else _BOOLEANS.get(each, each)
        found = scope[first]
        for step in steps:
            found = _part(found, step)
        if found is not None:
            return found
    return None


_BOOLEANS = {"true": True, "false": False}


def _part(value: Any, step: str) -> Any:
    """A field of a mapping, or the item of a list that has this name, such as a container."""
    if isinstance(value, list):
        return next((each for each in value if isinstance(each, Mapping) and each.get("name") == step), None)
    return value.get(step) if isinstance(value, Mapping) else None


def _steps(path: str) -> list[str]:
    return [bracketed or plain for bracketed, plain in _STEP.findall(path)]


def _holds(left: Any, operator: str, right: Any) -> bool:
    if operator == "in":
        return left in right if isinstance(right, list) else left == right
    if operator in _ORDERS:
        return _ORDERS[operator](*(int(each) if text_of(each).isdecimal() else 0 for each in (left, right)))
    return (text_of(left) == text_of(right)) == (operator == "==")


def paths_in(value: Any, roots: Collection[str]) -> Iterator[tuple[str, ...]]:
    """The paths that the expressions in a part of an entry read, if they start with one of the roots."""
    if isinstance(value, Mapping | list):
        for each in [*value, *value.values()] if isinstance(value, Mapping) else value:
            yield from paths_in(each, roots)
    elif isinstance(value, str):
        paths = (_steps(each) for found in _REFERENCE.findall(value) for each in found.split("|"))
        yield from (tuple(path) for path in paths if path and path[0] in roots)
