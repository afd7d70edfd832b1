"""Makes names safe to print: a specification, or a trace file from elsewhere, may contain anything."""

import re
from collections.abc import Iterator
from itertools import chain, count

MAX_STEM = 100
_MENTION = r"(?<![a-z0-9])@[a-z0-9][a-z0-9_@/-]*"
_MARKDOWN = re.compile(rf"(?P<mention>{_MENTION})|[\\`*_\[<&|~$@#]|:(?=//)|(?<=www)\.", re.IGNORECASE | re.ASCII)
_DEVICES = {"CON", "PRN", "AUX", "NUL", *(f"{port}{n}" for port in ("COM", "LPT") for n in range(10))}


def printable(text: str) -> str:
    r"""Escape everything that is not printable, on one line: terminal codes, newlines, bidirectional marks.

    >>> print(printable("web\x1b[31m\n"))
    web\x1b[31m\n
    """
    if text.isprintable():
        return text
    return "".join(letter if letter.isprintable() else repr(letter)[1:-1] for letter in text)


def markdown(text: str) -> str:
    """Escape text for a cell of a Markdown table: bars, emphasis, links, mentions and HTML."""
    return "<br/>".join(_MARKDOWN.sub(_as_text, printable(line)) for line in text.split("\n"))


def _as_text(markup: re.Match[str]) -> str:
    """GitHub looks for mentions after it has decoded the entities, but not in code."""
    return f"`{markup[0]}`" if markup["mention"] else f"&#{ord(markup[0])};"


def file_stem(text: str) -> str:
    """Turn a name into a file name without extension that is valid in every file system.

    >>> file_stem("replicas-converge Deployment/web")
    'replicas-converge-Deployment-web'
    """
    stem = re.sub(r"[^A-Za-z0-9._-]+", "-", text)[:MAX_STEM].strip("-.")
    if not stem:
        return "trace"
    # Windows opens a device, whatever follows the first dot.
    return f"_{stem}" if stem.split(".")[0].upper() in _DEVICES else stem


def numbered(stem: str, between: str = "-") -> Iterator[str]:
    """The names to try for a file that must replace no other: `a`, `a-2`, `a-3`..."""
    return chain([stem], (f"{stem}{between}{number}" for number in count(2)))
