"""The rows of the sources as lines for a terminal."""

from collections.abc import Iterable, Iterator

from clusterproof.checker.render.escape import printable
from clusterproof.checker.reports.conclusion.source_rows import WORDS, SourceRow
from clusterproof.checker.reports.terminal.layout import Terminal
from clusterproof.groups import grouped
from clusterproof.wording import counted

MAX_ROWS = 6
"""The limit for each word, so that the errors stay on the first screen."""
MAX_NAME_WIDTH = 36
"""A longer name has a line of its own."""


def first_rows(rows: Iterable[SourceRow], *, is_whole: bool = False) -> Iterator[SourceRow]:
    """The rows, the failing ones first. Unless all are wanted, the last one of a word may count the others."""
    by_word = grouped((each.word, each) for each in rows)
    for word in sorted(by_word, key=WORDS.index):
        own = by_word[word]
        if is_whole or len(own) <= MAX_ROWS:
            yield from own
        else:
            yield from own[: MAX_ROWS - 1]
            yield SourceRow(word=word, name=f"{counted(len(own) - MAX_ROWS + 1, 'more source')} (-v)", text="")


def source_table(rows: Iterable[SourceRow], terminal: Terminal, *, is_whole: bool) -> Iterator[str]:
    """The lines, with the word, the name and the text of each row in columns."""
    shown = [*first_rows(rows, is_whole=is_whole)]
    word_width = max((len(each.word) for each in shown), default=0)
    name_width = max((len(each.name) for each in shown if len(each.name) <= MAX_NAME_WIDTH), default=0)
    for each in shown:
        start, column = f"  {terminal.paint(each.word, each.word)}{'':<{word_width - len(each.word)}}  ", word_width + 4
        lines = terminal.row("", printable(each.text), column + name_width + 2)
        if len(each.name) > name_width:
            yield from (start + printable(each.name), *filter(None, lines))
        else:
            yield from (f"{start}{printable(each.name):<{name_width}}  {lines[0].lstrip()}", *lines[1:])
