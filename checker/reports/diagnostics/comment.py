"""A short summary of a run, as text for a terminal and as Markdown for a comment on a pull request."""

from collections.abc import Sequence
from textwrap import shorten

from clusterproof.checker.render.escape import markdown, printable
from clusterproof.checker.reports.conclusion.answers import Alert
from clusterproof.checker.reports.diagnostics.diagnostic import (
    Diagnostic,
    block_lines,
    brief_lines,
    lines_of_others,
    markdown_block,
)
from clusterproof.checker.reports.terminal.layout import Terminal
from clusterproof.data_classes import frozen

MAX_ITEMS = 13
"""The others are counted."""
MAX_LINES = 40
"""The height of the text for a terminal."""
MAX_BLOCKS = 3
"""Further diagnostics get only their title."""
MAX_TEXT_LINES = 6
MAX_LETTERS = 1500
COLUMN = 10


@frozen
class Item:
    """One difference or finding."""

    label: str
    """A word or two, such as `new`."""
    text: str
    advice: str = ""
    """The place, and what to do there."""


def item_of(label: str, alert: Alert) -> Item:
    """The item for findings with one cause."""
    first = alert.first
    place = f"{first.place}: " if first.file and not first.change_has_place else ""
    cause = "" if first.rule in ("outage", "never-answers") else f"{first.cause}: "
    label = "weak" if alert.is_weakness else label
    return Item(label, cause + alert.what_happens, first.change and place + first.change)


@frozen(kw_only=True)
class Summary:
    """A report that fits one screen."""

    headline: str
    unchecked: str = ""
    """The second line."""
    context: str = ""
    diagnostics: Sequence[Diagnostic] = ()
    items: Sequence[Item] = ()
    footer: str = ""
    passages: Sequence[tuple[str, str]] = ()
    """Further paragraphs of a comment, each with its heading."""

    def text(self, terminal: Terminal, *, is_whole: bool = False) -> str:
        """The lines for a terminal. is_whole: with all items."""
        column = max([COLUMN, *(len(each.label) + 4 for each in self.items if " " in each.label)])

        def lines(blocks: int, count: int) -> list[str]:
            rows = (
                line
                for each in _first_items(self.items, count, "more; -v shows all")
                for label, text in ((each.label, each.text), ("", each.advice))
                for line in (terminal.rows([(label, [text])], column))
            )
            top = [line for each in (self.headline, self.unchecked, self.context) for line in terminal.paragraph(each)]
            found = self._diagnostic_lines(terminal, blocks, count, None if is_whole else MAX_TEXT_LINES)
            return [*top, *found, *rows, *terminal.paragraph(self.footer)]

        if is_whole:
            shown = lines(len(self.diagnostics), len(self.diagnostics) + len(self.items))
        else:
            sizes = [(blocks, MAX_ITEMS) for blocks in range(MAX_BLOCKS, 1, -1)]
            sizes += ((1, count) for count in range(MAX_ITEMS, 1, -1))
            shown = lines(*next((each for each in sizes if len(lines(*each)) <= MAX_LINES), (1, 1)))
        return "\n".join(shown).rstrip() + "\n"

    def _diagnostic_lines(self, terminal: Terminal, blocks: int, count: int, limit: int | None) -> list[str]:
        lines = [line for each in self.diagnostics[:blocks] for line in ("", *block_lines(each, terminal, limit))]
        brief = [line for each in self.diagnostics[:blocks] for line in lines_of_others(each, terminal, limit)]
        brief += [line for each in self.diagnostics[blocks:count] for line in brief_lines(each, terminal, limit)]
        if rest := self.diagnostics[count:]:
            brief.append(f"and {len(rest)} more; -v shows all")
        if brief:
            lines += ["", *brief]
        return [*lines, ""] if lines else []

    def markdown(self) -> str:
        """The comment. It has no markup but its own, whatever the names of objects and files contain."""
        top = "<br/>".join(
            filter(None, (f"**{_inline(self.headline)}**", *map(_inline, (self.unchecked, self.context))))
        )
        if not (self.items or self.diagnostics or self.passages):
            return f"{top} {_inline(self.footer)}".rstrip() + "\n"
        blocks = [markdown_block(each, MAX_TEXT_LINES) for each in self.diagnostics[:MAX_BLOCKS]]
        brief = [Item(markdown(each.tag), each.title, each.place) for each in self.diagnostics[MAX_BLOCKS:]]
        items = [
            f"- **{each.label}** {_inline(each.text)}" + (f"<br/>{_inline(each.advice)}" if each.advice else "")
            for each in _first_items([*brief, *self.items], MAX_ITEMS - len(blocks), "more")
        ]
        ending = map(_inline, (*map(": ".join, self.passages), self.footer))
        return "\n\n".join(filter(None, (top, *blocks, "\n".join(items), *ending))) + "\n"


def _first_items(items: Sequence[Item], count: int, more: str) -> list[Item]:
    rest = len(items) - count
    return [*items] if rest <= 1 else [*items[:count], Item("and", f"{rest} {more}")]


def _inline(text: str) -> str:
    return markdown(shorten(printable(text), MAX_LETTERS, placeholder=" ...")).replace(">", "&gt;")
