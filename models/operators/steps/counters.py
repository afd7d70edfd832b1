"""Finds the fields that periodic work changes without end, such as counters, and holds ignored ones constant."""

import json
from collections.abc import Collection, Iterator, Sequence
from contextlib import suppress
from functools import reduce
from itertools import pairwise
from operator import getitem
from typing import Any

from clusterproof.models.kubernetes.api.rest.values import text_of
from clusterproof.models.operators.api_server import Objects, Stored
from clusterproof.models.operators.world import Field, World, find_object, without_times

_BOOKKEEPING = (("metadata", "resourceVersion"), ("metadata", "generation"))


def changing_fields(worlds: Sequence[World]) -> set[Field]:
    """The fields of objects that change along some worlds, other than times. A list counts as one field."""
    return {
        Field(old.key, path)
        for before, after in pairwise(worlds)
        for old in before.objects
        if (new := find_object(after.objects, old.key)) and without_times(old.text) != without_times(new.text)
        for path in _differing(old.body(), new.body(), ())
        if path not in _BOOKKEEPING
    }


def _differing(old: Any, new: Any, path: tuple[str, ...]) -> Iterator[tuple[str, ...]]:
    if isinstance(old, dict) and isinstance(new, dict):
        for name in {*old, *new}:
            yield from _differing(old.get(name), new.get(name), (*path, name))
    elif without_times(json.dumps(old)) != without_times(json.dumps(new)):
        yield path


def with_constant(fields: Collection[Field], before: Objects, new: Stored) -> Stored:
    """An object after a write, in which some fields have the values that they had before it."""
    old, paths = find_object(before, new.key), [each.path for each in fields if each.key == new.key]
    if old is None or not paths:
        return new
    was, body = old.body(), new.body()
    for *parents, name in paths:
        with suppress(LookupError, TypeError):
            reduce(getitem, parents, body)[name] = reduce(getitem, parents, was)[name]
    return old if _content(was) == _content(body) else new._replace(text=text_of(body))


def _content(body: Any) -> object:
    return body | {"metadata": body["metadata"] | dict.fromkeys(name for _, name in _BOOKKEEPING)}
