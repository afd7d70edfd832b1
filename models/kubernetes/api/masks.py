"""The masks that stand for credentials in traces and saved dumps."""

from __future__ import annotations

import glob
import re
from fnmatch import fnmatchcase

_PREFIX = "masked-credential-"
NUMBERED_MASK = re.compile(rf"{_PREFIX}[0-9]+")


def numbered_mask(number: int) -> str:
    """A mask. It is a plain word, so that a shell script, a URL or a file of settings keeps its structure."""
    return f"{_PREFIX}{number}"


def may_be_equal(one: object, other: object) -> bool:
    """Whether two values differ at most where one has a mask. Each file has its own numbers, so they say nothing.

    A mask inside a text stands for a part of one word, so that it does not hide a change beside it.

    >>> [may_be_equal("-p=masked-credential-1 -v", each) for each in ("-p=a -v", "-p=a -q -v", "-q=a -v")]
    [True, False, False]
    """
    if not (isinstance(one, str) and isinstance(other, str) and (_PREFIX in one or _PREFIX in other)):
        return one == other
    if NUMBERED_MASK.fullmatch(one) or NUMBERED_MASK.fullmatch(other):
        return True
    words, others = one.split(), other.split()
    return len(words) == len(others) and all(_fits(a, b) or _fits(b, a) for a, b in zip(words, others, strict=True))


def _fits(masked: str, word: str) -> bool:
    known = NUMBERED_MASK.split(masked)
    return fnmatchcase(word, "?*".join(map(glob.escape, known))) if len(known) > 1 else masked == word
