"""Advice for the Python exceptions that beginners of the language meet."""

import re
from typing import Any

from attrs.exceptions import FrozenInstanceError

_BY_TEXT = (
    (r"'Action' object is not callable", "put what two actions share into a plain function, and call it in both"),
    (r"'Property' object is not callable", "put what two properties share into a plain function, and call it in both"),
    (r"choose\(\) takes 1 positional", "give the options as one tuple, e.g. choose((1, 2))"),
    (r"claim\(\) missing .*'says'", "say what should hold, e.g. claim(s.n < 3, 'there are at most two')"),
    (r"_TableView\.add\(\) takes 2", "write s.table.add(value), which takes a free id, or s.table[key] = value"),
    (r"'_?(Map|SetOf|Table|Set)View' object (does not support|doesn't support) item", "assign to one of its entries"),
    (r"__init__\(\) takes 1 positional", "write the names of the fields, e.g. Job(owner=ANN)"),
    (r"for [|&^-]=?: '(frozenset|OrderedSet)'", "write a set, e.g. s.items |= {x}"),
    (r"'NoneType'", "it may be None: test `x is not None` first, or write x = require(x) in an action"),
    (r"unhashable type: '(list|dict|set)'", "use a tuple or a frozenset"),
)
_BY_METHOD: dict[tuple[type[Any], str], str] = {
    (tuple, "append"): "a tuple is a value: write s.items = (*s.items, x)",
    (tuple, "extend"): "a tuple is a value: write s.items = (*s.items, *others)",
    (tuple, "pop"): "a tuple is a value: write first, *rest = s.items, and s.items = tuple(rest)",
    (tuple, "remove"): "a tuple is a value: write s.items = tuple(i for i in s.items if i != x)",
    (frozenset, "add"): "a frozenset is a value: write s.items |= {x}",
    (frozenset, "update"): "a frozenset is a value: write s.items |= others",
    (frozenset, "remove"): "a frozenset is a value: write s.items -= {x}",
    (frozenset, "discard"): "a frozenset is a value: write s.items -= {x}",
}


def advice_for(error: BaseException) -> str:
    """Return what to write instead, or "" if the error is no typical mistake."""
    if isinstance(error, AssertionError):
        return "write require(...) if the action is not possible then, or yield a claim in a property"
    if isinstance(error, FrozenInstanceError):
        return "a message or a new object is a value: write x = evolve(x, field=...)"
    if isinstance(error, AttributeError):
        return _about_attribute(error.obj, error.name or str(error))
    return next((advice for pattern, advice in _BY_TEXT if re.search(pattern, str(error))), "")


def _about_attribute(owner: Any, name: str) -> str:
    shape = getattr(owner, "_place", None)
    if name == "__delitem__":
        return "the ids of a Map are fixed: declare a Table for objects that come and go"
    if shape is None:
        found = (advice for (cls, known), advice in _BY_METHOD.items() if name == known and isinstance(owner, cls))
        return next(found, "")
    if shape.kind == "object":
        return f"{shape.cls.__name__} has the fields {', '.join(shape.children)}"
    if shape.kind == "map":
        return f"the ids of a Map are fixed: write {shape.path}[key] = value, or declare a Table"
    return f"write {shape.path}[key] = value, {shape.path}.add(value) or del {shape.path}[key]"
