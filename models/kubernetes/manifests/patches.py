"""Applies strategic merge patches, as far as fixes and the templates of Argo CD use them."""

from collections.abc import Mapping, Sequence
from typing import Any

MERGE_KEYS = {
    "containers": ("name",),
    "initContainers": ("name",),
    "volumes": ("name",),
    "volumeMounts": ("mountPath",),
    "webhooks": ("name",),
    "topologySpreadConstraints": ("topologyKey", "whenUnsatisfiable"),
}
"""The lists that fixes change and that kustomize merges, with the fields that identify an item. It replaces others."""


def merged(old: Any, patch: Any, field: str = "", keys: Mapping[str, Sequence[str]] = MERGE_KEYS) -> Any:
    """A value after a strategic merge patch. field: the name of the field that holds it.

    keys: the lists that are merged. A custom kind has none, which makes it a merge patch (RFC 7386).

    >>> merged({"a": 1, "containers": [{"name": "x"}]}, {"a": None, "containers": [{"name": "x", "b": 2}]})
    {'containers': [{'name': 'x', 'b': 2}]}
    """
    if isinstance(patch, Mapping):
        new = dict(old) if isinstance(old, Mapping) else {}
        new |= {name: merged(new.get(name), value, name, keys) for name, value in patch.items()}
        return {name: value for name, value in new.items() if name not in patch or value is not None}
    if field not in keys or not isinstance(old, list) or patch is None:
        return patch
    items = {tuple(map(each.get, keys[field])): each for each in old}
    for each in patch:
        key = tuple(map(each.get, keys[field]))
        if each.get("$patch") == "delete" and key in items and "$patch" not in items[key]:
            del items[key]
        else:
            items[key] = merged(items.get(key), each)
    return [*items.values()]
