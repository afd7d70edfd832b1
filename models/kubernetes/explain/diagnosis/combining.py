"""Joins the fixes for several counterexamples into one change for each object."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any

from clusterproof.models.kubernetes.explain.catalogue.fix import Fix
from clusterproof.models.kubernetes.explain.diagnosis.workloads import advice, change
from clusterproof.suggested_changes import SuggestedChange


def combined(changes: Sequence[SuggestedChange], further: Iterable[SuggestedChange]) -> list[SuggestedChange]:
    """Some changes with the fixes of further ones, except those that would undo an earlier fix.

    A fix replaces one for the same cause, so that three pods take the place of two.
    """
    by_object = {each.object_name: each for each in changes}
    for new in further:
        old = by_object.setdefault(new.object_name, new)
        fixes: dict[str, Fix] = {fix.cause: fix for fix in old.fixes}
        for fix in new.fixes:
            others = (each for each in fixes.values() if each.cause != fix.cause)
            if not any(_fields(each) & _fields(fix) for each in others):
                fixes[fix.cause] = fix
        if tuple(fixes.values()) != old.fixes:
            by_object[new.object_name] = change(old.place, old.object_name, advice(*fixes.values(), of=old.object_name))
    return [*by_object.values()]


def _fields(fix: Fix) -> set[tuple[str, ...]]:
    """The fields that a fix sets, each after the kind and the name of its object."""
    return {
        (patch["kind"], patch["metadata"]["name"], *path)
        for patch in fix.documents
        for path in _paths(patch.get("spec"))
    }


def _paths(value: Any) -> Iterator[tuple[str, ...]]:
    """The paths to the leaves of a patch. Items of a list count as one item, without the name that selects them."""
    if isinstance(value, Mapping):
        yield from ((key, *path) for key, inner in value.items() if key != "name" for path in _paths(inner))
    elif isinstance(value, list) and value:
        yield from (path for item in value for path in _paths(item))
    else:
        yield ()
