"""What one command has found out about a change, and the file in which `--news` passes it on.

News are new errors, warnings and questions, missing answers, and changes of parts that were not read. Old and accepted
findings, new images, caveats and `simulated` cells are not. Neither is a file under `exclude`, unless the same change
both edits and excludes it.
"""

import json
from collections.abc import Sequence
from pathlib import Path

import attrs

from clusterproof.checker.render.itf_reading import Reader, TraceFileError, read_unicode
from clusterproof.checker.reports.diagnostics.diagnostic import Diagnostic, FlawKey, Impact, Level, OtherSubject
from clusterproof.checker.request.errors import UsageError
from clusterproof.checker.results.diff import Diff, DiffLine, Mark
from clusterproof.checker.results.event_names import read_event
from clusterproof.data_classes import frozen

NO_ANSWER, NOT_READ, REFUSED = "no-answer", "not-read", "refused"
"""The codes of the diagnostics for missing answers."""


@frozen(kw_only=True)
class NewsItem:
    """A new finding, or a missing answer."""

    diagnostic: Diagnostic
    environments: tuple[str, ...] = ()
    """Where it was found; empty if there is only one environment."""


@frozen(kw_only=True)
class News:
    """All that a reviewer has to know of one run with `--from`."""

    items: Sequence[NewsItem] = ()
    unread: Sequence[str] = ()
    """The changed files and objects that could not be read, each with the reason."""
    remarks: Sequence[str] = ()
    """Sentences on what the answers rest on. They are no reason to post a comment."""
    checked: tuple[str, ...] = ()
    """The environment of a check; empty if there is only one."""
    unchecked: tuple[str, ...] = ()
    """The other environments, which further checks may cover."""


def no_answer(reason: str) -> Diagnostic:
    """The diagnostic for a missing answer."""
    return Diagnostic(level=Level.ERROR, code=NO_ANSWER, title=reason.removesuffix("."))


def news_json(news: News) -> str:
    """The file. Later releases read it, too, so a new key has to be optional."""
    return json.dumps({"news": attrs.asdict(news)}, indent=1, default=lambda member: member.value) + "\n"


def read_news(path: str) -> News:
    """Read such a file. Raises UsageError and OSError."""
    try:
        top = Reader(json.loads(read_unicode(Path(path))), path).inner("news")
        items = [
            NewsItem(diagnostic=_diagnostic(each.inner("diagnostic")), environments=each.texts("environments"))
            for each in top.inners("items")
        ]
        optional = {key: top.texts(key) for key in ("checked", "unchecked") if key in top}
        return News(items=items, unread=top.texts("unread"), remarks=top.texts("remarks"), **optional)
    except TraceFileError, ValueError, TypeError, RecursionError:
        raise UsageError(f"{path}: this is no file of --news; write it with --from REVISION --news {path}") from None


def _diagnostic(item: Reader) -> Diagnostic:
    return Diagnostic(
        level=Level(item.text("level")),
        code=item.text("code"),
        title=item.text("title"),
        place=item.text("place"),
        diffs=tuple(map(_diff, item.inners("diffs"))),
        effects=tuple(map(_impact, item.inners("effects"))),
        details=tuple((str(label), str(text)) for label, text in item.get("details")),
        listings=tuple((str(heading), tuple(map(str, lines))) for heading, lines in item.get("listings")),
        also=tuple(OtherSubject(each.text("name"), each.text("title")) for each in item.inners("also")),
        keys=tuple(FlawKey(each.texts("codes"), each.texts("objects")) for each in item.inners("keys")),
    )


def _impact(item: Reader) -> Impact:
    """Some stored files call an event by other words, and have its name under a key of its own."""
    event, name = item.text("event"), read_event(item.text("name")) if "name" in item else ""
    label = event if name in ("", event) else f"{event} ({name})"
    return Impact(label, item.text("without_fix"), item.text("with_fix"))


def _diff(item: Reader) -> Diff:
    lines = (each.record(DiffLine, mark=Mark(each.text("mark"))) for each in item.inners("lines"))
    return item.record(Diff, ["heading"], lines=tuple(lines))
