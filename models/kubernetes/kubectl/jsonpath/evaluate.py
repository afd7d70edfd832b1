"""What the parts of a template do: the parser builds a template from these functions."""

import json
import operator
from collections.abc import Callable, Mapping, Sequence
from functools import reduce
from typing import Any

Step = Callable[[list[Any]], list[Any]]
"""A step of a path, a whole path or a constant: it turns the values found so far into the next ones."""
Template = Callable[[Any], str]
"""A template, or a part of one: it gives the output for an object. A missing field prints nothing, as with kubectl."""

_COMPARE: Mapping[str, Callable[[Any, Any], bool]] = {
    "==": operator.eq,
    "!=": operator.ne,
    "<": operator.lt,
    "<=": operator.le,
    ">": operator.gt,
    ">=": operator.ge,
}


class TemplateError(ValueError):
    """A template that is invalid, or that cannot be evaluated; the text is one line."""


def joined(parts: Sequence[Template]) -> Template:
    """One part after the other."""
    return lambda current: "".join(part(current) for part in parts)


def repeated(over: Step, body: Template) -> Template:
    """`{range over}body{end}`."""
    return lambda current: "".join(map(body, over([current])))


def printed(expression: Step) -> Template:
    """The results of an expression, separated by a space."""
    return lambda current: " ".join(map(_text, expression([current])))


def _text(value: Any) -> str:
    if isinstance(value, str):
        return value
    if value is None:
        return "<nil>"
    return json.dumps(value, separators=(",", ":"), sort_keys=True, ensure_ascii=False)


def constant(value: str | float | bool) -> Step:
    """A number, true, false or text."""
    return lambda _: [value]


def path(steps: Sequence[Step]) -> Step:
    """One step after the other. An empty path is the object itself."""
    return lambda start: reduce(lambda values, step: step(values), steps, start)


def union(members: Sequence[Step]) -> Step:
    """Several paths from the same values, with their results concatenated: `[0,2]`, `['a.b','c']`."""
    return lambda values: [found for member in members for found in member(values)]


def named(name: str) -> Step:
    """A field by its name: `.metadata`."""
    return lambda values: [value[name] for value in values if isinstance(value, Mapping) and name in value]


def wildcard(values: list[Any]) -> list[Any]:
    """Everything in an object or a list: `.*`, `[*]`."""
    return [each for value in values for each in _inside(value)]


def descent(values: list[Any]) -> list[Any]:
    """An object or list and everything below it: `..`."""
    return [each for value in values if (inside := _inside(value)) for each in (value, *descent(inside))]


def subscript(which: int | slice) -> Step:
    """Some items of a list: `[0]`, `[-1]`, `[0:2]`, `[::2]`."""
    return lambda values: [item for value in values for item in _items(_list(value, "subscripted"), which)]


def filtered(left: Step, sign: str, right: Step | None) -> Step:
    """The items of a list for which a comparison holds; without a right side, those that have the left one."""

    def holds(item: Any) -> bool:
        return bool(left([item])) if right is None else _holds(left([item]), sign, right([item]))

    return lambda values: [item for value in values for item in _list(value, "filtered") if holds(item)]


def _inside(value: Any) -> list[Any]:
    if isinstance(value, Mapping):
        return [each for _, each in sorted(value.items())]
    return list(value) if isinstance(value, list) else []


def _list(value: Any, what: str) -> list[Any]:
    if value is None:
        return []
    if not isinstance(value, list):
        raise TemplateError(f"{_text(value)[:40]} is not array or slice and cannot be {what}")
    return value


def _items(items: list[Any], which: int | slice) -> list[Any]:
    if isinstance(which, slice):
        if which.step is not None and which.step < 1:
            raise TemplateError("step must be >= 1")
        return items[which]
    if not -len(items) <= which < len(items):
        raise TemplateError(f"array index out of bounds: index {which}, length {len(items)}")
    return [items[which]]


def _holds(left: list[Any], sign: str, right: list[Any]) -> bool:
    if len(left) > 1 or len(right) > 1:
        raise TemplateError("can only compare one element at a time")
    return bool(left and right) and _compared(left[0], sign, right[0])


def _compared(left: Any, sign: str, right: Any) -> bool:
    if sign in ("==", "!="):
        return _COMPARE[sign](_kind(left), _kind(right)) if _kind(left) != _kind(right) else _COMPARE[sign](left, right)
    if _kind(left) != _kind(right) or _kind(left) not in ("number", "text"):
        raise TemplateError(f"{_text(left)[:40]} and {_text(right)[:40]} cannot be compared by {sign}")
    return _COMPARE[sign](left, right)


def _kind(value: Any) -> str:
    """The type for comparisons: true is not a number."""
    if isinstance(value, bool):
        return "truth"
    return "number" if isinstance(value, int | float) else "text" if isinstance(value, str) else "other"
