"""The masks that stand for words in traces and saved dumps."""

import glob
import hashlib
import re
from fnmatch import fnmatchcase

NUMBERED_MASK = re.compile(r"masked(?:-credential-)?[0-9]\w*")
"""The part of the word that a guess reads may follow the number. Release 0.11.0 has stored the longer form."""
_WHOLE_MASK = re.compile(rf"-*{NUMBERED_MASK.pattern}")


def numbered_mask(number: int) -> str:
    """A mask. It is a plain word, so that it can be a variable of a shell, or a part of a host's name."""
    return f"masked{number}"


def may_be_equal(one: object, other: object) -> bool:
    """Whether two values differ at most where one has a mask. Each file has its own numbers, so they say nothing.

    A mask inside a text stands for a part of one word, so that it does not hide a change beside it.

    >>> [may_be_equal("-p=masked1 -v", each) for each in ("-p=a -v", "-p=a -q -v", "-q=a -v")]
    [True, False, False]
    """
    if not (isinstance(one, str) and isinstance(other, str)) or one == other:
        return one == other
    if _WHOLE_MASK.fullmatch(one) or _WHOLE_MASK.fullmatch(other) or _is_digest(one, other) or _is_digest(other, one):
        return True
    if not (NUMBERED_MASK.search(one) or NUMBERED_MASK.search(other)):
        return False
    words, others = one.split(), other.split()
    return len(words) == len(others) and all(_fits(a, b) or _fits(b, a) for a, b in zip(words, others, strict=True))


def _fits(masked: str, word: str) -> bool:
    known = NUMBERED_MASK.split(masked)
    return fnmatchcase(word, "?*".join(map(glob.escape, known))) if len(known) > 1 else masked == word


def _is_digest(stored: str, text: str) -> bool:
    """Dumps up to 0.11.0 have a digest in the place of a text that nothing read."""
    prefix, _, digest = stored.partition("-")
    return prefix == "withheld" and digest == hashlib.sha256(text.encode(errors="replace")).hexdigest()[:4]
