"""The room that a text needs. All pictures measure and wrap their texts here.

A picture asks for Helvetica or Arial, but the viewer chooses the font. So each letter gets its width in DejaVu Sans,
which is the usual substitute on Linux and a seventh wider, or in Arial if the letter is wider there.
"""

import math
import re
from collections.abc import Iterator
from itertools import accumulate, islice, takewhile

from clusterproof.checker.render.escape import printable

_GROUPS = {
    0.28: "'ijl",
    0.32: " ,.I",
    0.36: "-/:;\\f|",
    0.42: "!()[]rt",
    0.53: '"*J`sz',
    0.59: "?Lckvxy",
    0.62: "FTaeo",
    0.64: "$0123456789bdghnpqu{}",
    0.70: "ABEKPSVXYZ",
    0.79: "&CDGHNOQRU",
    0.84: "#+<=>^w~",
    0.90: "M",
    1.02: "%@Wm",
}
_WIDTHS = {letter: width for width, letters in _GROUPS.items() for letter in letters}
"""The width of each letter of ASCII, as a part of the size of the font."""
_OTHER = 1.25
"""Enough for emoji, and for the widest letters in common use."""
_BOLD = 0.08
"""What a bold letter needs in addition."""

MAX_LINES = 60
"""Only a text that nobody would read is longer."""
_CUT = "..."
_TO_LAST_JOINT = re.compile(r".*[-/._,:=(\[]")


def width_of(text: str, size: int, *, is_bold: bool = False) -> float:
    """The width that a line of text needs at most."""
    return math.fsum(_widths(text, size, is_bold=is_bold))


def _widths(text: str, size: int, *, is_bold: bool) -> Iterator[float]:
    extra = _BOLD if is_bold else 0
    return (size * (_WIDTHS.get(letter, _OTHER) + extra) for letter in text)


def _beginning(text: str, width: float, size: int, *, is_bold: bool) -> str:
    """As much of a text as fits, and at least one letter."""
    ends = takewhile(lambda end: end <= width + 1e-6, accumulate(_widths(text, size, is_bold=is_bold)))
    return text[: max(1, len([*ends]))]


def wrapped(text: str, width: float, size: int, limit: int = MAX_LINES, *, is_bold: bool = False) -> list[str]:
    """A user's text as printable lines of at most this width.

    >>> wrapped("it evicts metrics-server-a", 100, 13), wrapped("it evicts metrics-server-a", 100, 13, limit=2)
    (['it evicts', 'metrics-', 'server-a'], ['it evicts', 'metrics-serv...'])
    """
    lines = [*islice(_lines(printable(text).rstrip(), width, size, is_bold=is_bold), limit + 1)]
    if len(lines) <= limit:
        return [line for line, _ in lines]
    last = _beginning(lines[limit - 1][1], width - width_of(_CUT, size, is_bold=is_bold), size, is_bold=is_bold)
    return [*(line for line, _ in lines[: limit - 1]), last + _CUT]


def _lines(rest: str, width: float, size: int, *, is_bold: bool) -> Iterator[tuple[str, str]]:
    """Each line, with the text from its beginning on. It ends at a space, else after punctuation, else anywhere."""
    while rest:
        line = _beginning(rest, width, size, is_bold=is_bold)
        if line != rest:
            words = rest[: len(line) + 1].rpartition(" ")[0].rstrip()
            parts = _TO_LAST_JOINT.match(line)
            line = words or (parts[0] if parts else line)
        yield line, rest
        rest = rest[len(line) :].lstrip()


def shortened(name: str, width: float, size: int) -> str:
    """A user's name in one printable line of at most this width. Its end stays, because names often differ there."""
    name = printable(name)
    if width_of(name, size) <= width:
        return name
    half = (width - width_of(_CUT, size)) / 2
    start, end = (_beginning(each, half, size, is_bold=False) for each in (name, name[::-1]))
    return start + _CUT + end[::-1]
