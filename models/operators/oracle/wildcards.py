"""Finds the parts of a text that differ between equivalent runs, such as the user and the password in a URL."""

import re
from collections.abc import Sequence
from itertools import pairwise, takewhile
from typing import Any, NamedTuple

WORDS = re.compile(r"[A-Za-z0-9]+|[^A-Za-z0-9]")

_MIN_IDENTITY_LENGTH = 4
"""Shorter values may be equal by accident, so they get no identity."""

Identity = tuple[str, ...]
"""A random value, as it was in each sample. Holes with one identity must have one value."""

_Piece = tuple[str, ...]
"""A part of a text, as it is in each sample."""


class Hole(NamedTuple):
    """A part of a text that may have any value."""

    length: int = 0
    """Its length in the first sample."""
    identity: Identity = ()
    is_time: bool = False


class Wildcard(NamedTuple):
    """Matches a text with holes. The default matches any value."""

    fixed: tuple[str, ...] = ("", "")
    """The texts before, between and after the holes."""
    holes: tuple[Hole, ...] = (Hole(),)

    def __str__(self) -> str:
        return "*".join(self.fixed)

    def has_same_shape(self, value: object) -> bool:
        """Whether a value that matches is as long as the first sample. Otherwise a hole may have swallowed more."""
        return isinstance(value, str) and len(value) == len("".join(self.fixed)) + sum(e.length for e in self.holes)

    def match(self, text: str) -> list[tuple[Identity, str]] | None:
        """The values of the holes that have an identity; None if the text does not match."""
        first, *others = map(re.escape, self.fixed)
        for groups in ([f"(.{{{each.length}}})" for each in self.holes], ["(.*?)"] * len(self.holes)):
            if found := re.fullmatch(first + "".join(map(str.__add__, groups, others)), text, re.DOTALL):
                values = zip(self.holes, found.groups(), strict=True)
                return [(hole.identity, value) for hole, value in values if hole.identity]
        # A single character between two holes may be random itself, and equal in all samples by accident.
        certain = [self.fixed[0], *(each for each in self.fixed[1:-1] if len(each) > 1), self.fixed[-1]]
        return [] if re.fullmatch(".*?".join(map(re.escape, certain)), text, re.DOTALL) else None


def wildcard_of(values: Sequence[Any], samples: int) -> Wildcard:
    """The wildcard for values that differ. After the samples may come the first one again, at another time."""
    if not all(isinstance(each, str) for each in values):
        return Wildcard(holes=(Hole(is_time=any(each != values[0] for each in values[samples:])),))
    words = [WORDS.findall(each) for each in values]
    start = common_start(words)
    end = common_start([each[len(start) :][::-1] for each in words])[::-1]
    middles = ["".join(each[len(start) : len(each) - len(end)]) for each in words]
    fixed, holes = ["".join(start)], list[Hole]()
    for piece in _with_whole_times(_pieces(middles), samples):
        if len({*piece}) == 1:
            fixed[-1] += piece[0]
            continue
        is_time = _is_time(piece, samples)
        has_identity = not is_time and max(map(len, piece)) >= _MIN_IDENTITY_LENGTH
        holes.append(Hole(len(piece[0]), piece[:samples] if has_identity else (), is_time))
        fixed.append("")
    fixed[-1] += "".join(end)
    return Wildcard(tuple(fixed), tuple(holes))


def common_start(texts: Sequence[Sequence[str]]) -> list[str]:
    """The words or letters with which all texts begin."""
    return [words[0] for words in takewhile(lambda words: len({*words}) == 1, zip(*texts, strict=False))]


def _pieces(texts: Sequence[str]) -> list[_Piece]:
    """Cut texts at the separators that all have at the same position, or else in the same order."""
    if len({*map(len, texts)}) == 1:
        columns = enumerate(zip(*texts, strict=True))
        separators = [at for at, column in columns if len({*column}) == 1 and not column[0].isalnum()]
        cuts = sorted({0, len(texts[0]), *separators, *(at + 1 for at in separators)})
        return [tuple(each[start:end] for each in texts) for start, end in pairwise(cuts)]
    if len({re.sub("[A-Za-z0-9]+", "x", each) for each in texts}) == 1:
        return [*zip(*map(WORDS.findall, texts), strict=True)]
    return [tuple(texts)]


def _is_time(piece: _Piece, samples: int) -> bool:
    return any(each != piece[0] for each in piece[samples:])


def _with_whole_times(pieces: list[_Piece], samples: int) -> list[_Piece]:
    """Join the parts of each time. What lies between them, such as a month, may be equal in the samples by accident."""
    joined: list[_Piece] = []
    open_time: int | None = None
    for piece in pieces:
        joined.append(piece)
        if _is_time(piece, samples):
            open_time = len(joined) - 1 if open_time is None else open_time
            joined[open_time:] = [tuple(map("".join, zip(*joined[open_time:], strict=True)))]
        elif len({*piece}) > 1 or "\n" in piece[0] or '"' in piece[0]:
            open_time = None
    return joined
