"""JSON patches and strategic merge patches. The patched value may be changed in place."""

from copy import deepcopy

from clusterproof.models.kubernetes.api.rest.errors import NotModelledError, StatusError, bad_request
from clusterproof.models.kubernetes.api.rest.schemas import Schema
from clusterproof.models.kubernetes.api.rest.values import Body, Json, text_of
from clusterproof.models.kubernetes.decisions.three_way_merge import element_order

_ORDER = "$setElementOrder/"
_DELETE = "$deleteFromPrimitiveList/"


def json_patched(old: Body, operations: Json) -> Json:
    """Apply a JSON patch. Raises StatusError. Source: RFC 6902, as gopkg.in/evanphx/json-patch.v4 implements it"""
    if not isinstance(operations, list) or not all(isinstance(each, dict) for each in operations):
        raise bad_request(
            "error decoding patch: json: cannot unmarshal object into Go value of type []handlers.jsonPatchOp"
        )
    root = {"": old}
    try:
        for operation in operations:
            _apply_operation(root, operation)
    except LookupError, TypeError, ValueError, AttributeError:
        raise StatusError(422, "Invalid", "the server rejected our request due to an error in our request") from None
    return root[""]


def _apply_operation(root: Body, operation: Body) -> None:
    """Unlike in the RFC, a missing field of an object may be replaced, and is equal to null."""
    action, value = operation["op"], operation.get("value")
    if action in ("move", "copy"):
        source, key = _resolve_pointer(root, operation["from"])
        action, value = "add", source.pop(key) if action == "move" else deepcopy(_value(source, key))
    parent, key = _resolve_pointer(root, operation["path"])
    if action == "test":
        if text_of(_value(parent, key)) != text_of(value):
            raise ValueError(operation)
    elif action == "remove":
        del parent[key]
    elif action == "add" and isinstance(parent, list):
        if not 0 <= key <= len(parent):
            raise IndexError(key)
        parent.insert(key, value)
    elif action in ("add", "replace"):
        parent[key] = value
    else:
        raise ValueError(action)


def _value(parent: Json, key: Json) -> Json:
    return parent.get(key) if isinstance(parent, dict) else parent[key]


def _resolve_pointer(root: Body, pointer: str) -> tuple[Json, Json]:
    """The list or object that holds the value at a JSON pointer, and its index or name there."""
    parent: Json = None
    key: Json = None
    for part in pointer.split("/"):
        parent = root if key is None else parent[key]
        if isinstance(parent, list):
            key = len(parent) if part == "-" else int(part)
        else:
            key = part.replace("~1", "/").replace("~0", "~")
    return parent, key


def strategically_patched(old: Json, patch: Body, schema: Schema) -> Body:
    """Apply a strategic merge patch. Raises StatusError.

    Source: staging/src/k8s.io/apimachinery/pkg/util/strategicpatch/patch.go (mergeMap)
    """
    directive = patch.get("$patch")
    if directive == "delete":
        return {}
    if directive not in (None, "replace"):
        raise StatusError(500, "", f"unknown patch type: {directive}")
    new = dict(old) if isinstance(old, dict) and directive is None else {}
    if "$retainKeys" in patch:
        new = {name: value for name, value in new.items() if name in patch["$retainKeys"]}
    for name, value in patch.items():
        if name.startswith(_DELETE):
            field = name.removeprefix(_DELETE)
            new[field] = [each for each in new.get(field) or () if each not in value]
        elif name.startswith("$"):
            continue
        elif value is None or (isinstance(value, dict) and "$patch" in value and name not in new):
            new.pop(name, None)
        elif isinstance(value, dict):
            new[name] = strategically_patched(new.get(name), value, schema.field(name))
        elif (
            isinstance(value, list) and new.get(name) and "merge" in schema.field(name).rules.get("patch-strategy", "")
        ):
            new[name] = _merged_list(new[name], value, schema.field(name))
        else:
            new[name] = _without_directives(value)
    for name, order in patch.items():
        if name.startswith(_ORDER) and (field := name.removeprefix(_ORDER)) in new:
            new[field] = _in_order(new[field], order, old.get(field) or [], schema.field(field))
    return new


def _without_directives(value: Json) -> Json:
    if isinstance(value, list):
        return [_without_directives(each) for each in value if not (isinstance(each, dict) and "$patch" in each)]
    if isinstance(value, dict):
        return {name: _without_directives(each) for name, each in value.items() if each is not None and name[:1] != "$"}
    return value


def _merge_key(item: Json, schema: Schema) -> str:
    key = schema.rules.get("patch-merge-key")
    if key is not None and not (isinstance(item, dict) and key in item):
        raise StatusError(500, "", f"map: {text_of(item)} does not contain declared merge key: {key}")
    return text_of(item if key is None else item[key])


def _merged_list(old: list[Json], patch: list[Json], schema: Schema) -> list[Json]:
    directives = [each.get("$patch") if isinstance(each, dict) else None for each in patch]
    given = [each for each, directive in zip(patch, directives, strict=True) if directive is None]
    if "replace" in directives:
        return given
    merged = {_merge_key(each, schema): each for each in old}
    if len(merged) < len(old) and "patch-merge-key" in schema.rules:
        raise NotModelledError("a strategic merge into a list in which two items have the same key is not modelled")
    for item, directive in zip(patch, directives, strict=True):
        if directive is not None:
            merged.pop(_merge_key(item, schema), None)
    for item in given:
        key = _merge_key(item, schema)
        merged[key] = strategically_patched(merged.get(key), item, schema.items) if isinstance(item, dict) else item
    return _in_order(list(merged.values()), given, old, schema)


def _in_order(items: list[Json], order: list[Json], old: list[Json], schema: Schema) -> list[Json]:
    by_key = {_merge_key(each, schema): each for each in items}
    named = [key for key in dict.fromkeys(_merge_key(each, schema) for each in order) if key in by_key]
    before = [_merge_key(each, schema) for each in old]
    others = [key for key in by_key if key not in named]
    return [by_key[key] for key in element_order(named, others, list(dict.fromkeys(before + others)))]
