"""Joins the fixes for several counterexamples into one change for each object."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any

from clusterproof.models.kubernetes.explain.catalogue.fix import Fix
from clusterproof.models.kubernetes.explain.diagnosis.workloads import advice, change
from clusterproof.suggested_changes import SuggestedChange


def combined(changes: Sequence[SuggestedChange], further: Iterable[SuggestedChange]) -> list[SuggestedChange]:
    """Some changes with the fixes of further ones, except those that would undo an earlier fix.

    A fix with higher numbers replaces an earlier one, so that three pods take the place of two.
    """
    by_object = {each.object_name: each for each in changes}
    for new in further:
        old = by_object.setdefault(new.object_name, new)
        fixes = [*old.fixes]
        for fix in new.fixes:
            fixes = [fix if _raises(fix, each) else each for each in fixes]
            if fix not in fixes and all(_fields(each).keys().isdisjoint(_fields(fix)) for each in fixes):
                fixes.append(fix)
        if tuple(fixes) != old.fixes:
            by_object[new.object_name] = change(old.place, old.object_name, advice(*fixes, of=old.object_name))
    return [*by_object.values()]


def _raises(new: Fix, old: Fix) -> bool:
    """Whether a fix differs from another one only in higher numbers."""
    ours, theirs = _fields(new), _fields(old)
    changed = [(value, theirs.get(path)) for path, value in ours.items() if value != theirs.get(path)]
    return bool(changed) and all(isinstance(a, int) and isinstance(b, int) and a > b for a, b in changed)


def _fields(fix: Fix) -> dict[tuple[str, ...], Any]:
    """The values that a fix sets, by the kind and the name of their object, and their path."""
    return {
        (patch["kind"], patch["metadata"]["name"], *path): value
        for patch in fix.documents
        for path, value in _leaves(patch.get("spec"))
    }


def _leaves(value: Any, path: tuple[str, ...] = ()) -> Iterator[tuple[tuple[str, ...], Any]]:
    """The leaves of a patch. Items of a list count as one item, without the name that selects them."""
    if isinstance(value, Mapping):
        yield from (each for key, inner in value.items() if key != "name" for each in _leaves(inner, (*path, key)))
    elif isinstance(value, list) and value:
        yield from (each for item in value for each in _leaves(item, path))
    else:
        yield path, value
