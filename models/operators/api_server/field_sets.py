"""Objects as sets of fields, and the merge of server-side apply.

Source: sigs.k8s.io/structured-merge-diff/typed
"""

from collections.abc import Iterator

from clusterproof.models.kubernetes.api.rest.decoding import PYTHON_TYPES
from clusterproof.models.kubernetes.api.rest.errors import StatusError
from clusterproof.models.kubernetes.api.rest.schemas import Schema
from clusterproof.models.kubernetes.api.rest.values import Json, text_of

FieldPath = tuple[str, ...]
"""Steps as in managedFields: `f:name` for a field, `k:{...}` for an item by its keys, `v:...` for an item of a set."""

Parts = dict[str, tuple[Json, Schema]]
"""The parts of a value by their step."""


def _parts(value: Json, schema: Schema) -> Parts | None:
    """The parts of a value; None if it is atomic, and so owned and replaced as a whole."""
    if isinstance(value, dict) and not schema.is_atomic_map:
        return {f"f:{name}": (each, schema.field(name)) for name, each in value.items()}
    if isinstance(value, list) and schema.list_type != "atomic":
        return {_item_step(each, schema): (each, schema.items) for each in value}
    return None


def _item_step(item: Json, schema: Schema) -> str:
    if schema.list_type == "set" or not isinstance(item, dict):
        return f"v:{text_of(item)}"
    names = schema.rules["list-map-keys"]
    return "k:" + text_of({name: item.get(name, schema.items.field(name).rules.get("default")) for name in names})


def _assembled(like: Json, parts: dict[str, Json]) -> Json:
    return list(parts.values()) if isinstance(like, list) else {step[2:]: each for step, each in parts.items()}


def _is_named(step: str, schema: Schema) -> bool:
    return step.startswith("f:") and step[2:] in schema.fields


def all_fields(value: Json, schema: Schema, path: FieldPath = ()) -> Iterator[FieldPath]:
    """The path of a value, and those of everything in it."""
    yield path
    for step, part in (_parts(value, schema) or {}).items():
        yield from all_fields(*part, (*path, step))


def applied_fields(value: Json, schema: Schema, path: FieldPath = ()) -> Iterator[FieldPath]:
    """The fields that a manager owns after it applies a value. Raises StatusError. Source: ToFieldSet"""
    parts = _parts(value, schema) or {}
    if isinstance(value, list) and 0 < len(parts) < len(value):
        raise StatusError(500, "", f"failed to create typed patch object: {shown(path)}: duplicate entries")
    for step, (inner, inner_schema) in parts.items():
        if not (schema.keeps_unknown or schema.values or isinstance(value, list) or _is_named(step, schema)):
            message = f"failed to create typed patch object: {shown((*path, step))}: field not declared in schema"
            raise StatusError(500, "", message)
        allowed = (int, float) if inner_schema.type == "integer" else PYTHON_TYPES.get(inner_schema.type)
        if inner is not None and allowed is not None and type(inner) not in allowed:
            message = f"failed to create typed patch object: {shown((*path, step))}: expected {inner_schema.type}"
            raise StatusError(500, "", message)
        if not _is_named(step, schema) or inner == {} or _parts(inner, inner_schema) is None:
            yield (*path, step)
        yield from applied_fields(inner, inner_schema, (*path, step))


def changes(old: Json, new: Json, schema: Schema, path: FieldPath = ()) -> Iterator[tuple[FieldPath, bool]]:
    """The fields that differ, each with whether the new value has it. Source: Compare"""
    if old == new:
        return
    before, after = _parts(old, schema), _parts(new, schema)
    if (before is None and old is not None) or (after is None and new is not None):
        yield path, True
    before, after = before or {}, after or {}
    for step in before.keys() | after.keys():
        if step in before and step in after:
            yield from changes(before[step][0], *after[step], (*path, step))
        else:
            yield from ((each, step in after) for each in all_fields(*(after | before)[step], (*path, step)))


def merged(live: Json, applied: Json, schema: Schema) -> Json:
    """The live value with everything that is applied. Source: merge.go"""
    before, given = _parts(live, schema), _parts(applied, schema)
    if applied is None and before:
        return live
    if not before or given is None or type(live) is not type(applied):
        return applied
    parts = {step: each for step, (each, _) in before.items()}
    parts |= {step: merged(parts.get(step), *part) for step, part in given.items()}
    return _assembled(applied, {step: parts[step] for step in _merged_order(list(before), list(given))})


def _merged_order(live: list[str], applied: list[str]) -> list[str]:
    """Applied items keep their order. Each of the others stays before the next shared item. Source: visitListItems"""
    order: list[str] = []
    waiting = list(applied)
    for step in live:
        if step not in applied:
            order.append(step)
        elif step == next((each for each in waiting if each in live), None):
            end = waiting.index(step) + 1
            order, waiting = order + waiting[:end], waiting[end:]
    return order + waiting


def without_released_fields(value: Json, schema: Schema, last: set[FieldPath], owned: set[FieldPath]) -> Json:
    """Remove the fields that a manager applied last time and nobody owns now. Source: merge/update.go (prune)"""
    parts = _parts(value, schema)
    if not parts:
        return value
    kept: dict[str, Json] = {}
    for step, part in parts.items():
        had, has = ({path[1:] for path in paths if path[:1] == (step,)} for paths in (last, owned))
        is_released = had and not has if _is_named(step, schema) else () in had and () not in has
        if not is_released:
            kept[step] = without_released_fields(*part, had, has) if had else part[0]
    return _assembled(value, kept) if kept else None


def shown(path: FieldPath) -> str:
    """A path as in the messages of the API server."""
    brackets = {"f": ".{}", "k": "[{}]", "v": "[={}]"}
    return "".join(brackets[step[0]].format(step[2:]) for step in path)
