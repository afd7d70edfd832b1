"""Tracks which field manager owns which fields of an object.

Source: sigs.k8s.io/structured-merge-diff/merge/update.go, staging/src/k8s.io/apimachinery/pkg/util/managedfields
"""

import json
from functools import lru_cache
from typing import NamedTuple

from clusterproof.models.kubernetes.api.rest.errors import StatusError
from clusterproof.models.kubernetes.api.rest.schemas import Schema
from clusterproof.models.kubernetes.api.rest.values import Body, Json, text_of
from clusterproof.models.operators.api_server.field_sets import (
    FieldPath,
    applied_fields,
    changes,
    merged,
    shown,
    without_released_fields,
)

_SERVER_FIELDS = ("creationTimestamp", "generation", "managedFields", "name", "namespace", "resourceVersion", "uid")
_NEVER_OWNED = {(), ("f:apiVersion",), ("f:kind",), ("f:metadata",)} | {
    ("f:metadata", f"f:{name}") for name in _SERVER_FIELDS
}


class Manager(NamedTuple):
    """A field manager. One name counts as several managers if it uses several operations or subresources."""

    name: str
    operation: str
    """Apply or Update."""
    subresource: str


Owners = dict[Manager, frozenset[FieldPath]]


@lru_cache(maxsize=4096)
def read_owners(text: str) -> Owners:
    """The owners in the text of a stored object. The result is shared, so nobody may change it."""
    return {Manager(*manager): frozenset(_paths(tree, ())) for *manager, tree in json.loads(text or "[]")}


def _paths(tree: Body, path: FieldPath) -> list[FieldPath]:
    inner = [each for step in tree if step != "." for each in _paths(tree[step], (*path, step))]
    return [path, *inner] if "." in tree or not tree else inner


def owners_text(owners: Owners) -> str:
    """The text for a stored object, with the fields in the form of `fieldsV1`."""
    return text_of([[*manager, _tree(fields)] for manager, fields in sorted(owners.items()) if fields])


def _tree(fields: frozenset[FieldPath]) -> Body:
    root: Body = {}
    for path in sorted(fields, key=len, reverse=True):
        node = root
        for step in path:
            node = node.setdefault(step, {})
        if node:
            node["."] = {}
    return root


class Write(NamedTuple):
    """A write to an object, as far as it concerns the owners of fields."""

    manager: Manager
    schema: Schema
    ignored: tuple[FieldPath, ...]
    """The fields that this request cannot change, such as the status if it is a subresource."""

    def updated(self, owners: Owners, old: Body, new: Body) -> Owners:
        """The owners after an update or a patch: the manager takes the fields that it has changed."""
        changed, removed = self._changes(old, new)
        after = {manager: fields - changed - removed for manager, fields in owners.items()}
        return after | {self.manager: after.get(self.manager, frozenset()) | changed}

    def applied(self, owners: Owners, live: Body, given: Body, *, force: bool) -> tuple[Json, Owners]:
        """The object and the owners after a server-side apply. Raises StatusError for conflicts."""
        mine = frozenset(applied_fields(given, self.schema))
        others = {manager: fields for manager, fields in owners.items() if manager != self.manager}
        owned = {*mine, *_NEVER_OWNED}.union(*others.values())
        new = without_released_fields(
            merged(live, given, self.schema), self.schema, {*owners.get(self.manager, ())}, owned
        )
        changed, removed = self._changes(live, new)
        conflicts = sorted((manager, path) for manager, fields in others.items() for path in fields & changed)
        if conflicts and not force:
            raise _conflict(conflicts)
        after = {manager: fields - changed - removed for manager, fields in others.items()}
        return new, after | {self.manager: frozenset(filter(self._may_own, mine))}

    def _changes(self, old: Body, new: Body) -> tuple[frozenset[FieldPath], frozenset[FieldPath]]:
        found = {path: exists for path, exists in changes(old, new, self.schema) if self._may_own(path)}
        changed = frozenset(path for path, exists in found.items() if exists)
        return changed, frozenset(found) - changed

    def _may_own(self, path: FieldPath) -> bool:
        return path not in _NEVER_OWNED and not any(path[: len(each)] == each for each in self.ignored)


def _conflict(conflicts: list[tuple[Manager, FieldPath]]) -> StatusError:
    causes = [
        {"reason": "FieldManagerConflict", "message": f'conflict with "{manager.name}"', "field": shown(path)}
        for manager, path in conflicts
    ]
    listed = "\n".join(f"{each['message']}: {each['field']}" for each in causes)
    message = f"Apply failed with {len(causes)} conflict{'s' * (len(causes) > 1)}: {listed}"
    return StatusError(409, "Conflict", message, {"causes": causes})
