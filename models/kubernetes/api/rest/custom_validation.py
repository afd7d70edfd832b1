"""Checks a custom object against the schema of its definition.

Source: k8s.io/kube-openapi/pkg/validation/validate, staging/src/k8s.io/apiextensions-apiserver/pkg/apiserver/schema
"""

import operator
import re
from collections.abc import Iterator

from clusterproof.models.kubernetes.api.rest.decoding import PYTHON_TYPES
from clusterproof.models.kubernetes.api.rest.errors import Cause, invalid_value, required_value
from clusterproof.models.kubernetes.api.rest.schemas import Schema
from clusterproof.models.kubernetes.api.rest.values import Body, Json, text_of

_IMMUTABILITY_RULES = ("self==oldSelf", "oldSelf==self")
"""The only rules in CEL that are evaluated."""

_SIZES: dict[type, str] = {str: "Length", list: "Items", dict: "Properties"}
_DATE_TIME = re.compile(r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(.\d+)?(Z|[+-]\d\d:\d\d)", re.IGNORECASE)
_UNCHECKED_FORMATS = frozenset(
    {"byte", "cidr", "date", "duration", "email", "hostname", "ipv4", "ipv6", "mac", "uri", "uuid"}
)


def schema_causes(value: Json, old: Json, schema: Schema, path: str = "") -> Iterator[Cause]:
    """The violations of a schema in a value. old: the value before an update, or None."""
    rules = schema.rules
    if schema.name or (value is None and rules.get("nullable")):
        return
    allowed = (int, str) if rules.get("int-or-string") else PYTHON_TYPES.get(schema.type)
    if allowed is not None and type(value) not in allowed:
        wanted = schema.type or "integer,string"
        yield Cause(path, "TypeInvalid", f"Invalid value: {text_of(value)}: {path} in body must be of type {wanted}")
        return
    if rules.get("enum") and value not in rules["enum"]:
        supported = ", ".join(map(text_of, rules["enum"]))
        yield Cause(path, "NotSupported", f"Unsupported value: {text_of(value)}: supported values: {supported}")
    for why in (*_broken_limits(value, rules), *_broken_combinations(value, rules)):
        yield invalid_value(path, value, f"{path} in body {why}")
    for rule in rules.get("validations") or ():
        if _is_immutability_rule(rule) and old is not None and old != value:
            yield invalid_value(path, value, rule.get("message") or f"failed rule: {rule['rule']}")
    if isinstance(value, dict):
        yield from _object_causes(value, old if isinstance(old, dict) else {}, schema, f"{path}." if path else "")
    elif isinstance(value, list):
        yield from _list_causes(value, old if isinstance(old, list) else [], schema, path)


def _object_causes(value: Body, old: Body, schema: Schema, prefix: str) -> Iterator[Cause]:
    yield from (required_value(prefix + name) for name in schema.rules.get("required") or () if name not in value)
    for name, inner in value.items():
        if name in schema.fields or schema.values:
            yield from schema_causes(inner, old.get(name), schema.field(name), prefix + name)


def _list_causes(value: list[Json], old: list[Json], schema: Schema, path: str) -> Iterator[Cause]:
    def key(item: Json) -> str:
        has_keys = schema.list_type == "map" and isinstance(item, dict)
        return text_of({name: item.get(name) for name in schema.rules["list-map-keys"]} if has_keys else item)

    before = {key(each): each for each in old} if schema.list_type == "map" else {}
    keys = [key(each) for each in value]
    for index, item in enumerate(value):
        if schema.list_type != "atomic" and keys[index] in keys[:index]:
            yield Cause(f"{path}[{index}]", "Duplicate", f"Duplicate value: {keys[index]}")
        yield from schema_causes(item, before.get(keys[index]), schema.items, f"{path}[{index}]")


def _broken_limits(value: Json, rules: Body) -> Iterator[str]:
    if type(value) in (int, float):
        for name, word, beyond in (("minimum", "greater", operator.lt), ("maximum", "less", operator.gt)):
            is_exclusive = rules.get(f"exclusive{name.title()}")
            if name in rules and (beyond(value, rules[name]) or (is_exclusive and value == rules[name])):
                yield f"should be {word} than {'' if is_exclusive else 'or equal to '}{rules[name]}"
        if rules.get("multipleOf") and abs((ratio := value / rules["multipleOf"]) - round(ratio)) > 1e-9:
            yield f"should be a multiple of {rules['multipleOf']}"
    elif size := _SIZES.get(type(value)):
        for name, word, beyond in ((f"min{size}", "least", operator.lt), (f"max{size}", "most", operator.gt)):
            if name in rules and beyond(len(value), rules[name]):
                yield f"should have at {word} {rules[name]} {'characters' if size == 'Length' else size.lower()}"
    if isinstance(value, str):
        if "pattern" in rules and (pattern := _compiled(rules["pattern"])) and not pattern.search(value):
            yield f"should match '{rules['pattern']}'"
        if rules.get("format") == "date-time" and not _DATE_TIME.fullmatch(value):
            yield "must be of type date-time"


def _compiled(pattern: str) -> re.Pattern[str] | None:
    """None for a pattern of Go that Python lacks. It reads the classes of POSIX as something else."""
    try:
        return None if "[:" in pattern else re.compile(pattern, re.ASCII)
    except re.error:
        return None


def _broken_combinations(value: Json, rules: Body) -> Iterator[str]:
    def fits(written: Body) -> bool:
        return next(schema_causes(value, None, Schema(written)), None) is None

    if not all(map(fits, rules.get("allOf") or ())):
        yield "must validate all the schemas (allOf)"
    if rules.get("anyOf") and not any(map(fits, rules["anyOf"])):
        yield "must validate at least one schema (anyOf)"
    if rules.get("oneOf") and sum(map(fits, rules["oneOf"])) != 1:
        yield "must validate one and only one schema (oneOf)"
    if rules.get("not") and fits(rules["not"]):
        yield "must not validate the schema (not)"


def _is_immutability_rule(rule: Body) -> bool:
    return rule.get("rule", "").replace(" ", "") in _IMMUTABILITY_RULES


def unchecked_fields(schema: Schema, path: str = "") -> Iterator[str]:
    """The fields with a rule in CEL, a format or a pattern that is not evaluated."""
    rules = schema.rules
    is_unchecked = rules.get("format") in _UNCHECKED_FORMATS or _compiled(rules.get("pattern", "")) is None
    if is_unchecked or not all(map(_is_immutability_rule, rules.get("validations") or ())):
        yield path or "."
    for name, field in schema.fields.items():
        yield from () if field.name else unchecked_fields(field, f"{path}.{name}")
    for inner in (schema.values, schema.items if "items" in rules else None):
        yield from () if inner is None else unchecked_fields(inner, f"{path}[]")
