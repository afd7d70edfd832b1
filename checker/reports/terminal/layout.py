"""The width of a stream, and whether it shows colours."""

import os
import shutil
from collections.abc import Iterable, Iterator
from textwrap import wrap
from typing import TextIO

from attrs import evolve

from clusterproof.checker.render.escape import printable
from clusterproof.checker.render.short_names import FULL_NAMES, ShortNames
from clusterproof.data_classes import frozen

PLAIN_WIDTH = 100
MAX_WIDTH = 140
MIN_WIDTH = 30
FOR_THE_REST = " (-v)"
"""It ends a shortened text, except in a comment, which has no such option."""

_COLOURS = {
    "PROVED": "32",
    "REFUTED": "1;31",
    "UNDETERMINED": "33",
    "ERROR": "1;31",
    "PASSED": "1;32",
    "FAILED": "1;31",
    "NO ANSWER": "1;33",
    "NOT READ": "33",
    "not checked": "2",
    "dim": "2",
    "bold": "1",
    "error": "1;31",
    "warning": "1;33",
    "question": "1;35",
    "note": "1;36",
    "-": "31",
    "+": "32",
}


@frozen
class Terminal:
    """A width, whether to colour, and what sentences call the objects of a cluster."""

    width: int = PLAIN_WIDTH
    coloured: bool = False
    names: ShortNames = FULL_NAMES

    @classmethod
    def of(cls, stream: TextIO) -> Terminal:
        """The terminal of a stream. Files and pipes are wide and have no colours."""
        if not stream.isatty():
            return cls()
        coloured = "NO_COLOR" not in os.environ and os.environ.get("TERM") != "dumb"
        return cls(min(shutil.get_terminal_size().columns, MAX_WIDTH), coloured)

    @property
    def with_full_names(self) -> Terminal:
        """The same terminal for rows that are no sentences, such as the steps of a trace."""
        return evolve(self, names=FULL_NAMES)

    def paint(self, text: str, style: str) -> str:
        """The text in the colour of a verdict, if there are colours."""
        return f"\x1b[{_COLOURS[style]}m{text}\x1b[0m" if self.coloured and style in _COLOURS else text

    def row(self, heading: str, text: str, column: int, indent: int = 0) -> list[str]:
        """A heading with text beside it, wrapped in its column."""
        first = f"{' ' * indent}{heading:<{column - indent}}"
        room = max(self.width - column, 30)
        lines = wrap(text, room, break_on_hyphens=False, break_long_words=False) or [""]
        return [(first + lines[0]).rstrip(), *(" " * column + line for line in lines[1:])]

    def paragraph(self, text: str, indent: str = "") -> list[str]:
        """Sentences with short names, whose further lines are indented."""
        return wrapped(self.names.sentence(text), self.width, indent=indent)

    def rows(self, parts: Iterable[tuple[str, Iterable[str]]], column: int) -> Iterator[str]:
        """Indented headings, each with its sentences beside it. They get short names, and empty ones are left out."""
        for heading, lines in parts:
            for number, line in enumerate(filter(None, lines)):
                inner = len(line) - len(line.lstrip(" "))  # an indented line keeps its indentation when it is wrapped
                text = printable(self.names.sentence(line)[inner:])
                yield from self.row("" if number else heading, text, column + inner, indent=2)


def wrapped(text: str, width: int, limit: int | None = None, indent: str = "") -> list[str]:
    """A text in at most `limit` printable lines. A word stays whole, because it may be a path."""
    return wrap(
        printable(text),
        max(width, MIN_WIDTH),
        subsequent_indent=indent,
        break_on_hyphens=False,
        break_long_words=False,
        max_lines=limit,
        placeholder=f" ...{FOR_THE_REST}",
    )


def joined_sections(sections: Iterable[Iterable[str]]) -> str:
    """A report with an empty line between its sections. Empty sections are left out."""
    return "\n\n".join(filter(None, ("\n".join(line.rstrip() for line in lines) for lines in sections))) + "\n"
