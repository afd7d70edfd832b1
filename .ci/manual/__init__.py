"""Prints the generated parts of the manual, for .ci/fill_pages.py. The prose around them stands in the pages."""

import re
from collections.abc import Iterable, Sequence


def table(head: Sequence[str], rows: Iterable[Sequence[object]]) -> None:
    """Print a table of Markdown, between the blank lines that MkDocs needs."""
    first, *others = (f"| {' | '.join(map(_cell, row))} |" for row in (head, *rows))
    print("", first, "|---" * len(head) + "|", *others, "", sep="\n")


def escaped(text: str) -> str:
    """Return a text on one line, in which `<` and `*` are no markup. Code in backticks stays as it is."""
    return re.sub(r"(`[^`]*`)|[<*]", lambda found: found[1] or f"\\{found[0]}", " ".join(text.split()))


def _cell(value: object) -> str:
    return escaped(str(value)).replace("|", r"\|")
