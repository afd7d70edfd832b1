"""Translates the patches of a fix into the values of a chart, where its templates copy values into those fields."""

from collections.abc import Iterator, Mapping, Sequence
from functools import reduce
from typing import Any

from clusterproof.checker.repository.fixes.documents import changed_fields, object_of
from clusterproof.checker.repository.helm.helm_values import merged_values
from clusterproof.models.kubernetes.api import Source
from clusterproof.models.kubernetes.api.setters import FieldPath, Setters
from clusterproof.models.kubernetes.api.written import WrittenObject
from clusterproof.models.kubernetes.explain.catalogue.fix import Fix
from clusterproof.models.kubernetes.manifests.patches import merged
from clusterproof.models.kubernetes.manifests.resources import value_of

Values = dict[str, Any]


def values_to_set(fix: Fix, written: Sequence[WrittenObject]) -> Values:
    """The values that make a whole fix; empty if a part of it needs a change of a template, or there is no chart."""
    found: list[Values | None] = [None] * len(fix.resources)
    for patch in fix.patches:
        old = object_of(patch, written)
        found += _values(changed_fields(patch), value_of(old.node), (), old.setters) if old else [None]
    return {} if None in found else reduce(merged_values, found, Values())


def places_of_fix(fix: Fix, written: Sequence[WrittenObject]) -> tuple[Source, Source] | None:
    """The `places_of_change` of the first patch. The line to edit is among values only if these make the whole fix."""
    for patch in fix.patches:
        if old := object_of(patch, written):
            place, field = old.places_of_change(patch)
            return field if place.key and not values_to_set(fix, written) else place, field
    return None


def _values(patch: Any, old: Any, path: FieldPath, setters: Setters) -> Iterator[Values | None]:
    """The values for a part of a patch; None for each field that no value sets."""
    setter = setters.get(path)
    if setter is not None and setter.is_copied:
        # Helm merges mappings as the patch does, but replaces whole lists.
        value = merged(old, patch, path[-1]) if isinstance(patch, list) else patch
        yield reduce(lambda inner, name: {name: inner}, reversed(setter.key.split(".")), value)
    elif isinstance(patch, Mapping):
        for name, each in patch.items():
            below = old.get(name) if isinstance(old, Mapping) else None
            yield from _values(each, below, (*path, name), setters) if each != below else ()
    elif isinstance(patch, list) and isinstance(old, list) and len(patch) == len(old) == 1:  # the only container
        yield from _values(patch[0], old[0], path, setters)
    else:
        yield None
