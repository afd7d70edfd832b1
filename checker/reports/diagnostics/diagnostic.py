"""A diagnostic in the manner of a compiler, and its text for a terminal and for Markdown.

Its texts are the user's, unescaped. Only the functions here make them safe to print.
"""

from collections.abc import Iterator
from enum import Enum
from typing import Any

from attrs import evolve, field

from clusterproof.checker.render.escape import markdown, printable
from clusterproof.checker.render.fixes import FIX
from clusterproof.checker.reports.terminal.layout import FOR_THE_REST, Terminal, wrapped
from clusterproof.checker.results.diff import Diff
from clusterproof.data_classes import frozen
from clusterproof.wording import listed

GUTTER = 5
"""The room for the number of a line."""
INDENT = GUTTER + 3
LABEL_WIDTH = 18
_ADVICE = (FIX, "help", "caution", "drawback")
"""The rows that are never cut, because advice ends with its warning."""


class Level(Enum):
    """How much a diagnostic matters."""

    ERROR = "error"
    """It fails the run, which no other level does."""
    WARNING = "warning"
    QUESTION = "question"
    """It depends on a fact that only the user knows."""
    NOTE = "note"


@frozen
class Impact:
    """What one event does."""

    event: str
    without_fix: str
    with_fix: str = ""
    """Empty unless a trial has shown it."""

    def __str__(self) -> str:
        return f"{self.event}: {self.without_fix}" + (f" (with fix: {self.with_fix})" if self.with_fix else "")


@frozen
class OtherSubject:
    """A further subject with the same code. Nothing but its own title is said of it."""

    name: str
    title: str


@frozen
class FlawKey:
    """What identifies a flaw in every command."""

    codes: tuple[str, ...]
    """The codes under which commands may report it."""
    objects: tuple[str, ...]

    def matches(self, other: FlawKey) -> bool:
        """Whether both mean one flaw. One command may name more objects than the other, such as a workload's budget."""
        own, others = {*self.objects}, {*other.objects}
        return not {*self.codes}.isdisjoint(other.codes) and (own <= others or others <= own)


@frozen(kw_only=True)
class Diagnostic:
    """One cause. All but `also` is about the subject of the title alone."""

    level: Level
    code: str
    title: str
    command: str = ""
    """The end of the title, if that is a command. It gets one line of its own, so that it can be copied."""
    place: str = ""
    diffs: tuple[Diff, ...] = ()
    """The edits of the fix, or else the user's line."""
    effects: tuple[Impact, ...] = ()
    """The worst comes last."""
    details: tuple[tuple[str, str], ...] = ()
    """Short labels with their texts."""
    listings: tuple[tuple[str, tuple[str, ...]], ...] = ()
    """Headings with lines that must not be wrapped, such as commands."""
    also: tuple[OtherSubject, ...] = ()
    keys: tuple[FlawKey, ...] = field(default=(), eq=False)
    """The flaws that it reports. Without any, no diagnostic of another command stands for it."""

    @property
    def tag(self) -> str:
        """Such as `error[single-replica]`."""
        return f"{self.level.value}[{self.code}]"

    def to_json(self) -> dict[str, Any]:
        """Its words as JSON."""
        details = [{"label": label, "text": text} for label, text in self.details]
        place = self.place or None
        return {"level": self.level.value, "code": self.code, "title": self.title, "place": place, "details": details}


def block_lines(
    diagnostic: Diagnostic, terminal: Terminal, limit: int | None = None, label_width: int = LABEL_WIDTH
) -> list[str]:
    """All about the subject of the title. limit: the most lines of each text."""
    lines = _headed(diagnostic, diagnostic.title, terminal, limit, style="bold")
    if diagnostic.place and not diagnostic.diffs:
        lines.append(_arrow(diagnostic.place, terminal))
    for diff in diagnostic.diffs:
        lines.append(_arrow(diff.with_heading(_place_of(diff)), terminal))
        for line, text in zip(diff.lines, diff.text_lines(GUTTER), strict=True):
            lines.append(terminal.paint(printable(text), line.mark.value))
    lines += _rows(diagnostic, terminal, limit, label_width)
    for heading, listing in diagnostic.listings:
        lines.append(" " * INDENT + terminal.paint(printable(heading), "dim"))
        lines += (" " * (INDENT + 2) + printable(line) for line in listing)
    return lines


def check_block(diagnostic: Diagnostic, terminal: Terminal) -> list[str]:
    """The block for a check, whose texts have full names, and whose labels need no room for events."""
    short = terminal.names.sentence
    details = tuple((label, short(text)) for label, text in diagnostic.details)
    return block_lines(evolve(diagnostic, title=short(diagnostic.title), details=details), terminal, label_width=0)


def brief_lines(diagnostic: Diagnostic, terminal: Terminal, limit: int | None = None, extra: int = 0) -> list[str]:
    """The title with as many other subjects as fit its line, or else with the worst effect if there is room.

    extra: the further letters that the names may take.
    """
    room = terminal.width - len(f"{diagnostic.tag}: ")
    text = diagnostic.title
    if diagnostic.also:
        text += "; also "
        names = tuple(each.name for each in diagnostic.also)
        text += ", ".join(names) if limit is None else _names_within(names, room + extra - len(text))
    elif diagnostic.effects:
        worst = diagnostic.effects[-1]
        longer = f"{text} ({worst.event}: {worst.without_fix})"
        if len(longer) <= room:
            text = longer
    return _headed(diagnostic, text, terminal, limit, style="")


def lines_of_others(diagnostic: Diagnostic, terminal: Terminal, limit: int | None = None) -> list[str]:
    """The brief form for the subjects that a block leaves out. Their names may take a second line."""
    if not diagnostic.also:
        return []
    rest = Diagnostic(
        level=diagnostic.level, code=diagnostic.code, title=diagnostic.also[0].title, also=diagnostic.also[1:]
    )
    return brief_lines(rest, terminal, limit, extra=terminal.width - 2 * INDENT)


def markdown_block(diagnostic: Diagnostic, limit: int | None = None) -> str:
    """The title in bold, and the rest as code. Each line of that is indented, so no text can end the block."""
    title = _markdown_text(f"{diagnostic.tag}: {diagnostic.title}")
    heading = _headed(diagnostic, diagnostic.title, Terminal(), limit, style="")
    body = [
        f"    {line.removesuffix(FOR_THE_REST)}" for line in block_lines(diagnostic, Terminal(), limit)[len(heading) :]
    ]
    others = " ".join(line.strip() for line in lines_of_others(diagnostic, Terminal(), limit))
    return "\n\n".join(
        filter(None, (f"**{title}**", "\n".join(body), _markdown_text(others.removesuffix(FOR_THE_REST))))
    ).rstrip()


def _markdown_text(text: str) -> str:
    return markdown(printable(text.strip())).replace(">", "&gt;")


def _headed(diagnostic: Diagnostic, text: str, terminal: Terminal, limit: int | None, style: str) -> list[str]:
    tag, command = f"{diagnostic.tag}:", diagnostic.command
    first, *others = wrapped(f"{tag} {text.removesuffix(f' {command}')}", terminal.width, limit, indent=" " * INDENT)
    others += [" " * (INDENT + 2) + printable(command)] if command else []
    painted = terminal.paint(tag, diagnostic.level.value) + terminal.paint(first.removeprefix(tag), style)
    return [painted, *(terminal.paint(line, style) for line in others)]


def _arrow(place: str, terminal: Terminal) -> str:
    return f"{terminal.paint('-->'.rjust(INDENT - 1), 'dim')} {printable(place)}"


def _place_of(diff: Diff) -> str:
    if diff.is_of_values:
        return f"{diff.place} (Helm values)"
    return diff.place or "a new object"


def _rows(diagnostic: Diagnostic, terminal: Terminal, limit: int | None, label_width: int) -> Iterator[str]:
    """The effects and the details, each beside its label."""
    labels = [*(each.event for each in diagnostic.effects), *(label for label, _ in diagnostic.details)]
    column = max([label_width, *(len(label) + 2 for label in labels)])
    room = terminal.width - INDENT - column

    def row(label: str, lines: list[str]) -> Iterator[str]:
        for line in lines:
            yield " " * INDENT + terminal.paint(printable(label).ljust(column), "dim") + line
            label = ""

    widest = max((len(each.without_fix) for each in diagnostic.effects if each.with_fix), default=0)
    for each in diagnostic.effects:
        lines = wrapped(each.without_fix, room, limit)
        fixed = printable(f"with fix: {each.with_fix}")
        if each.with_fix and widest + 2 + len(fixed) <= room:
            lines = [f"{printable(each.without_fix):{widest}}  {terminal.paint(fixed, '+')}"]
        elif each.with_fix:
            lines += (terminal.paint(line, "+") for line in wrapped(fixed, room, limit))
        yield from row(each.event, lines)
    for label, text in diagnostic.details:
        yield from row(label, wrapped(text, room, None if label in _ADVICE else limit))


def _names_within(names: tuple[str, ...], letters: int) -> str:
    """As many names as fit, and the number of the others."""
    texts = [", ".join(names), *(listed(names, count) for count in range(min(len(names), letters), 1, -1))]
    return next((each for each in texts if len(each) <= letters), f"{len(names)} more")
