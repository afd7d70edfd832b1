"""Plain JSON values: their canonical text, fields by path, and references to owners."""

import json
from typing import Any

Json = Any
Body = dict[str, Json]
"""An API object as plain data."""

text_of = json.JSONEncoder(sort_keys=True, separators=(",", ":")).encode
"""The JSON text of a value. Equal values have equal texts."""


def value_at(value: Json, path: str) -> Json:
    """The value of a field such as `spec.replicas`; None if it is missing."""
    for name in path.split("."):
        value = value.get(name) if isinstance(value, dict) else None
    return value


def without_fields(body: Body, *names: str) -> Body:
    """A copy without some fields."""
    return {name: value for name, value in body.items() if name not in names}


def group_and_kind(body: Body) -> tuple[str, str]:
    """The API group and the kind of an object, or of a reference to one."""
    return body["apiVersion"].rpartition("/")[0], body["kind"]


def copy_field(source: Body, target: Body, name: str) -> None:
    """Make a field of the target equal to that of the source, also if it is missing there."""
    if name in source:
        target[name] = source[name]
    else:
        target.pop(name, None)


def set_defaults(target: Body, **defaults: Json) -> None:
    """Set the fields that are missing or null."""
    target.update({name: value for name, value in defaults.items() if target.get(name) is None})


def controller_reference(owner: Body) -> Body:
    """The entry of `ownerReferences` that makes an object the controller of another."""
    identity = {name: owner["metadata"][name] for name in ("name", "uid")}
    return {name: owner[name] for name in ("apiVersion", "kind")} | identity | {"controller": True}
