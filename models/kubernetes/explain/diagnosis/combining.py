"""Joins the fixes for several counterexamples into one change for each object."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any

import attrs

from clusterproof.groups import grouped
from clusterproof.models.kubernetes.explain.catalogue.fix import Fix
from clusterproof.models.kubernetes.explain.catalogue.more_nodes import add_nodes, added_nodes
from clusterproof.models.kubernetes.explain.diagnosis.workloads import advice, change
from clusterproof.suggested_changes import SuggestedChange


def combined(changes: Sequence[SuggestedChange], further: Sequence[SuggestedChange]) -> list[SuggestedChange]:
    """Some changes with the fixes of further ones, except those that would undo an earlier fix.

    Further nodes come alone, because they may make the other fixes needless.
    """
    patches = [each for each in changes if not added_nodes([each])]
    if not added_nodes(further):
        patches = _combined_patches(patches, further)
    return [*_combined_nodes(changes, further), *patches]


def _combined_nodes(changes: Sequence[SuggestedChange], further: Sequence[SuggestedChange]) -> list[SuggestedChange]:
    """The further counterexamples already have the earlier nodes, and each says how many more it needs at least."""
    nodes = {each.like: each for each in added_nodes(changes)}
    for like, needed in grouped((each.like, each) for each in added_nodes(further)).items():
        earlier = nodes[like].number if like in nodes else 0
        nodes[like] = attrs.evolve(needed[0], number=earlier + max(each.number for each in needed))
    return [add_nodes(each, is_counted=True) for each in nodes.values()]


def _combined_patches(changes: Sequence[SuggestedChange], further: Iterable[SuggestedChange]) -> list[SuggestedChange]:
    """A fix with higher numbers replaces an earlier one, so that three pods take the place of two."""
    by_object = {each.object_name: each for each in changes}
    for new in further:
        old = by_object.setdefault(new.object_name, new)
        fixes = [*old.fixes]
        for fix in new.fixes:
            fixes = [fix if _raises(fix, each) else each for each in fixes]
            if fix not in fixes and all(_adds_to(fix, each) for each in fixes):
                fixes.append(fix)
        if tuple(fixes) != old.fixes:
            by_object[new.object_name] = change(old.place, old.object_name, advice(*fixes, of=old.object_name))
    return [*by_object.values()]


def _adds_to(new: Fix, old: Fix) -> bool:
    """Whether a fix neither undoes nor only repeats another one."""
    ours, theirs = _fields(new), _fields(old)
    shared = ours.keys() & theirs.keys()
    return not shared or (shared < ours.keys() and all(ours[path] == theirs[path] for path in shared))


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
    """The leaves of a patch. Items of a list count as one item without a name, unless their topologyKeys differ."""
    if isinstance(value, Mapping):
        path = (*path, value["topologyKey"]) if "topologyKey" in value else path
        yield from (each for key, inner in value.items() if key != "name" for each in _leaves(inner, (*path, key)))
    elif isinstance(value, list) and value:
        yield from (each for item in value for each in _leaves(item, path))
    else:
        yield path, value
