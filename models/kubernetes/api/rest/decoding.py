"""Decodes and prunes objects as the API server does.

A built-in object goes through Go's structs: unknown fields and most empty ones disappear, and some missing ones appear.
A custom object is pruned by its schema.
Source: staging/src/k8s.io/apiextensions-apiserver/pkg/apiserver/schema/{pruning,defaulting}
"""

import base64
import math
import re
from collections.abc import Callable
from copy import deepcopy
from datetime import UTC, datetime
from fractions import Fraction

from clusterproof.models.kubernetes.api.quantity import parse_quantity
from clusterproof.models.kubernetes.api.rest.schemas import Schema, built_in_schema
from clusterproof.models.kubernetes.api.rest.values import Body, Json

PYTHON_TYPES: dict[str, tuple[type, ...]] = {
    "array": (list,),
    "boolean": (bool,),
    "integer": (int,),
    "number": (int, float),
    "object": (dict,),
    "string": (str,),
}
_ZEROS: Body = {"boolean": False, "integer": 0, "object": {}, "string": ""}
_TIME = re.compile(r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?(Z|[+-]\d\d:\d\d)")


class DecodingError(ValueError):
    """A value does not fit the Go type of its field."""


def allowed_types(schema: Schema) -> tuple[type, ...]:
    """The types of the values that Go can read into a built-in field."""
    return (int, str) if "int-or-string" in schema.rules else PYTHON_TYPES.get(schema.type, (int, float, str))


def decoded(value: Json, schema: Schema, unknown: list[str], path: str = "") -> Json:
    """A value of a built-in type as Go writes it after reading it. unknown: collects the dropped fields."""
    if value is None:
        value = _ZEROS.get(schema.type, "0")
    if type(value) not in allowed_types(schema):
        given = next(name for name, types in PYTHON_TYPES.items() if type(value) in types)
        wanted = schema.type or "string"
        raise DecodingError(f"json: cannot unmarshal {given} into Go struct field {path[1:]} of type {wanted}")
    if schema.keeps_unknown:
        return value
    if schema.type == "array":
        return [decoded(each, schema.items, unknown, f"{path}[{index}]") for index, each in enumerate(value)]
    if schema.values is not None:
        return {name: decoded(each, schema.values, unknown, f"{path}.{name}") for name, each in value.items()}
    if schema.type == "object":
        return _decoded_struct(value, schema, unknown, path)
    try:
        return _FORMATS[schema.rules["format"]](value) if "format" in schema.rules else value
    except ValueError as error:
        raise DecodingError(f"{path[1:]}: {error}") from None


def _decoded_struct(value: Body, schema: Schema, unknown: list[str], path: str) -> Body:
    unknown.extend(f"{path}.{name}"[1:] for name in value if name not in schema.fields)
    found: Body = {}
    for name, field in schema.fields.items():
        given = value.get(name)
        if given is not None:
            given = decoded(given, field, unknown, f"{path}.{name}")
            if given or not (field.type == "array" or field.values or "omitempty" in field.rules):
                found[name] = given
                continue
        if "absent" in field.rules:
            zero = field.rules["absent"]
            found[name] = decoded(zero, field, unknown) if zero == {} else zero
    return found


def canonical_quantity(written: Json) -> str:
    """A quantity in its shortest form: 0.5 is 500m. Source: apimachinery/pkg/api/resource/quantity.go"""
    text = str(written).strip()
    amount = parse_quantity(text)
    if text.endswith("i") and abs(amount) >= 1024 and amount.denominator == 1:
        power = max(each for each in range(7) if amount % 1024**each == 0)
        return f"{amount / 1024**power}{('', 'Ki', 'Mi', 'Gi', 'Ti', 'Pi', 'Ei')[power]}"
    if amount == 0:
        return "0"
    nanos = Fraction(math.ceil(amount * 10**9))
    power = max(each for each in range(10) if nanos % 1000**each == 0)
    suffix = f"e{3 * power - 9}" if re.search(r"[eE][-+\d]", text) else "num kMGTPE"[power]
    return f"{nanos / 1000**power}{suffix if power != 3 else ''}"


def _bytes(text: str) -> str:
    try:
        return base64.b64encode(base64.b64decode(re.sub(r"[\r\n]", "", text), validate=True)).decode()
    except ValueError:
        raise ValueError("illegal base64 data") from None


def _int32(number: int) -> int:
    if not -(2**31) <= number < 2**31:
        raise ValueError(f"cannot unmarshal number {number} into a field of type int32")
    return number


def _time(text: str, fraction: str = "") -> str:
    found = _TIME.fullmatch(text)
    if found is None or (fraction and len(found[1] or "") != len(".000000")):
        raise ValueError(f'parsing time "{text}" as RFC 3339')
    return datetime.fromisoformat(text).astimezone(UTC).strftime(f"%Y-%m-%dT%H:%M:%S{fraction}Z")


_FORMATS: dict[str, Callable[[Json], Json]] = {
    "byte": _bytes,
    "date-time": _time,
    "int32": _int32,
    "micro-time": lambda text: _time(text, ".%f"),
    "quantity": canonical_quantity,
}


def pruned(value: Json, schema: Schema, unknown: list[str], path: str = "", *, keep: bool = False) -> Json:
    """A value of a custom object without the fields that its schema does not name. Raises DecodingError."""
    keep = keep or schema.keeps_unknown
    if isinstance(value, list):
        return [pruned(each, schema.items, unknown, f"{path}[{index}]", keep=keep) for index, each in enumerate(value)]
    if not isinstance(value, dict):
        return int(value) if isinstance(value, float) and value.is_integer() else value
    is_resource = not path or "embedded-resource" in schema.rules
    found: Body = {}
    for name, inner in value.items():
        field = schema.fields.get(name) or schema.values
        if is_resource and name == "metadata":
            found[name] = decoded(inner, built_in_schema("meta.v1.ObjectMeta"), unknown, f"{path}.{name}")
        elif field is not None:
            if inner is not None or field.rules.get("nullable") or "default" in field.rules:
                found[name] = pruned(inner, field, unknown, f"{path}.{name}")
        elif keep or (is_resource and name in ("apiVersion", "kind")):
            found[name] = inner
        else:
            unknown.append(f"{path}.{name}"[1:])
    return found


def add_custom_defaults(value: Json, schema: Schema) -> None:
    """Write the defaults of a custom schema into a value."""
    if isinstance(value, list):
        for each in value:
            add_custom_defaults(each, schema.items)
    elif isinstance(value, dict):
        for name in {*schema.fields, *value}:
            field = schema.field(name)
            if field.rules.get("default") is not None and value.get(name) is None:
                is_null = name in value and field.rules.get("nullable")
                value[name] = None if is_null else deepcopy(field.rules["default"])
            if not field.name:
                add_custom_defaults(value.get(name), field)
