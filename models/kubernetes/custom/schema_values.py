"""Applies the schema of a CustomResourceDefinition to YAML, with errors that have a line and say what to write.

The rules are those of the API server in `api/rest`. Only the wording is added here.
Source: https://kubernetes.io/docs/tasks/extend-kubernetes/custom-resources/custom-resource-definitions/
"""

import re
from collections.abc import Iterator
from types import MappingProxyType
from typing import NoReturn

from clusterproof.models.kubernetes.api.rest.custom_validation import schema_causes
from clusterproof.models.kubernetes.api.rest.decoding import PYTHON_TYPES, DecodingError, add_custom_defaults, pruned
from clusterproof.models.kubernetes.api.rest.errors import NotModelledError
from clusterproof.models.kubernetes.api.rest.schemas import Schema
from clusterproof.models.kubernetes.api.rest.values import Json
from clusterproof.models.kubernetes.api.yaml_nodes import ListNode, MapNode, Node
from clusterproof.models.kubernetes.manifests.errors import ManifestError
from clusterproof.models.kubernetes.manifests.fields import Fields, did_you_mean
from clusterproof.models.kubernetes.manifests.resources import value_of

_ZEROS: dict[str, int | str | bool] = {"string": "", "integer": 0, "boolean": False}
_WITHOUT_TYPE = ("x-kubernetes-preserve-unknown-fields", "x-kubernetes-int-or-string")


def read_schema(fields: Fields) -> Schema:
    """A schema whose fields all have a type and a valid default. Raises ManifestError."""
    schema = Schema(value_of(fields.node))
    if not fields.choice("type", PYTHON_TYPES, "") and not any(map(fields.has, _WITHOUT_TYPE)):
        fields.fail("type", f"is missing; write one of {', '.join(PYTHON_TYPES)}")
    properties = fields.fields_or_empty("properties")
    for name in [*properties.names()]:
        read_schema(properties.required_fields(name, "write its schema"))
    if schema.type == "array":
        read_schema(fields.required_fields("items", "write the schema of the items"))
    if isinstance(schema.rules.get("additionalProperties"), dict):
        read_schema(fields.fields_or_empty("additionalProperties"))
    if fields.has("default"):
        read_value(fields, "default", schema)
    return schema


def read_value(parent: Fields, name: str, schema: Schema) -> Json:
    """The value of a field with its defaults, frozen; a missing one is an empty object. Raises ManifestError."""
    parent.ignore(name)
    unknown: list[str] = []
    try:
        value = pruned(
            value_of(parent.node.entries[name].node) if parent.has(name) else {}, schema, unknown, f".{name}"
        )
        add_custom_defaults(value, schema)
        cause = next(schema_causes(value, None, schema, name), None)
    except (DecodingError, NotModelledError) as error:
        parent.fail(name, f"{error}; write it in another way")
    if cause is not None and cause.reason == "TypeInvalid":
        unknown = []  # they follow from the wrong type
    for path in unknown:  # the API server would drop it, and the controller would never see it
        *above, last = _parts(path)[1:]
        _fail(parent, path, f"Kubernetes has no such field here{did_you_mean(last, schema.at(above).fields)}")
    if cause is not None:
        said = cause.message.replace(f"{cause.field} in body ", "")
        _fail(parent, cause.field, f"{said}; write what the schema of the CustomResourceDefinition asks for")
    return _frozen(value)


def scalars_of(schema: Schema, prefix: str = "") -> Iterator[tuple[str, Schema]]:
    """The strings, integers and booleans below an object, by their path, such as `sync.status`."""
    for name, inner in schema.fields.items():
        if inner.type == "object":
            yield from scalars_of(inner, f"{prefix}{name}.")
        elif inner.type in _ZEROS:
            yield f"{prefix}{name}", inner


def first_value(scalar: Schema) -> int | str | bool:
    """The value of a scalar before it is written: its default, or Go's zero value."""
    default: int | str | bool | None = scalar.rules.get("default")
    return _ZEROS[scalar.type] if default is None else default


def _parts(path: str) -> list[str]:
    return re.findall(r"[^.\[\]]+", path)


def _fail(parent: Fields, path: str, message: str) -> NoReturn:
    """Raise an error at the line of a field below a mapping, or of its nearest parent."""
    node: Node = parent.node
    line = parent.source.line
    for part in _parts(path):
        if isinstance(node, MapNode) and part in node.entries:
            line = node.entries[part].line
            node = node.entries[part].node
        elif isinstance(node, ListNode) and part.isdecimal() and int(part) < len(node.items):
            node = node.items[int(part)]
            line = node.line
        else:
            break
    raise ManifestError(parent.source.file, line, f"{parent.path}.{path}".removeprefix("."), message)


def _frozen(value: Json) -> Json:
    if isinstance(value, list):
        return tuple(map(_frozen, value))
    return MappingProxyType({name: _frozen(each) for name, each in value.items()}) if isinstance(value, dict) else value
