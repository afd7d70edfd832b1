"""Decides which mistakes of two runs are the same."""

import re
from collections.abc import Hashable, Iterable

from clusterproof.groups import grouped


def paired[Key: tuple[Hashable, ...]](old: Iterable[Key], new: Iterable[Key]) -> dict[Key, Key]:
    """The old key of each new one that has any: the same, or else one whose item has moved in a list.

    Each old key counts once, so that a second mistake cannot hide behind a known one.
    """
    before, after = dict.fromkeys(old), dict.fromkeys(new)
    pairs = {key: key for key in after if key in before}
    left = grouped((_without_indexes(key), key) for key in before if key not in pairs)
    for key in after:
        if key not in pairs and (moved := left.get(_without_indexes(key))):
            pairs[key] = moved.pop(0)
    return pairs


def _without_indexes(key: tuple[Hashable, ...]) -> tuple[Hashable, ...]:
    return tuple(re.sub(r"\[\d+]", "[]", each) if isinstance(each, str) else each for each in key)
