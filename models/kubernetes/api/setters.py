"""The fields of an object whose values come from another file: the patch of an overlay, or the values of a chart."""

from collections.abc import Mapping

from clusterproof.models.kubernetes.api.metadata import Source

FieldPath = tuple[str, ...]
"""The keys that lead to a field, without list indexes: ("spec", "containers", "image")."""

Setters = Mapping[FieldPath, Source]


def setter_of(setters: Setters, path: FieldPath) -> Source | None:
    """The file and line that set a field or its nearest parent."""
    return next((setters[path[:end]] for end in range(len(path), -1, -1) if path[:end] in setters), None)
