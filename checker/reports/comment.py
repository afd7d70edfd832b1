"""A short summary of a run, as text for a terminal and as Markdown for a comment on a pull request."""

from __future__ import annotations

from collections.abc import Sequence
from textwrap import shorten

from clusterproof.checker.render.escape import markdown, printable
from clusterproof.checker.reports.answers import Alert
from clusterproof.checker.reports.terminal import Terminal
from clusterproof.data_classes import frozen

MAX_ITEMS = 13
"""With the headline, the context, the footer and the line that counts the other items, a comment has 20 lines."""
MAX_LINES = 40
"""The height of the text for a terminal."""
MAX_LETTERS = 600
COLUMN = 10


@frozen
class Item:
    """One difference or finding."""

    label: str
    """One short word, such as `new`."""
    text: str
    advice: str = ""
    """The place, and what to do there."""


def item_of(label: str, alert: Alert) -> Item:
    """The item for findings with one cause."""
    first = alert.first
    place = f"{first.file}:{first.line}: " if first.file and not first.change_has_place else ""
    cause = "" if first.rule in ("outage", "never-answers") else f"{first.cause}: "
    label = "weak" if alert.is_weakness else label
    return Item(label, cause + alert.what_happens, first.change and place + first.change)


@frozen(kw_only=True)
class Summary:
    """Without items, it is one line."""

    headline: str
    context: str = ""
    items: Sequence[Item] = ()
    footer: str = ""

    def text(self, terminal: Terminal, *, is_whole: bool = False) -> str:
        """The lines for a terminal. is_whole: with all items."""

        def wrapped(text: str) -> list[str]:
            return terminal.row("", printable(text), 0) if text else []

        def lines(count: int) -> list[str]:
            rows = (
                line
                for each in self._first_items(count)
                for label, text in ((each.label, each.text), ("", each.advice))
                for line in (terminal.row(label, printable(text), COLUMN, indent=2) if text else ())
            )
            return [*wrapped(self.headline), *wrapped(self.context), *rows, *wrapped(self.footer)]

        fitting = (count for count in range(MAX_ITEMS, 1, -1) if len(lines(count)) <= MAX_LINES)
        return "\n".join([*lines(len(self.items) if is_whole else next(fitting, 1)), ""])

    def markdown(self) -> str:
        """The comment. It has no markup but its own, whatever the names of objects and files contain."""
        headline, context, footer = f"**{_inline(self.headline)}**", _inline(self.context), _inline(self.footer)
        if not self.items:
            return " ".join(filter(None, (headline, context, footer))) + "\n"
        items = [
            f"- **{each.label}** {_inline(each.text)}" + (f"<br/>{_inline(each.advice)}" if each.advice else "")
            for each in self._first_items(MAX_ITEMS)
        ]
        return "\n\n".join(filter(None, (f"{headline} {context}".rstrip(), "\n".join(items), footer))) + "\n"

    def _first_items(self, count: int) -> list[Item]:
        rest = len(self.items) - count
        return [*self.items] if rest <= 1 else [*self.items[:count], Item("and", f"{rest} more; -v shows all")]


def _inline(text: str) -> str:
    return markdown(shorten(printable(text), MAX_LETTERS, placeholder=" ...")).replace(">", "&gt;")
