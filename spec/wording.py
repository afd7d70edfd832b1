"""Counts and lists, as every message of the language, the models and the checker writes them."""

from collections.abc import Iterable, Sequence
from itertools import zip_longest


def counted(number: int, noun: str) -> str:
    """A number with its noun.

    >>> counted(1, "state"), counted(12345, "state")
    ('1 state', '12,345 states')
    """
    return f"{number:,} {noun}{'s' * (number != 1)}"


def dashed(name: str) -> str:
    """A name with dashes, as in commands and verdicts."""
    return name.replace("_", "-")


def listed(names: Iterable[str], limit: int = 4) -> str:
    """A list of at most `limit` items. If there are more names, its last item is the number of the others.

    >>> listed("abc", 3), listed("abcd", 3)
    ('a, b, c', 'a, b and 2 more')
    """
    given = [name for name in names if name]
    between = "; " if any(", " in name for name in given) else ", "
    if len(given) <= limit:
        return between.join(given)
    return f"{between.join(given[: limit - 1])} and {len(given) - limit + 1} more"


def some_of(names: Iterable[str], limit: int = 4) -> str:
    """Like `listed`, as part of a sentence.

    >>> some_of("abc", 3), some_of("abcd", 3)
    ('a, b and c', 'a, b and 2 more')
    """
    given = [*names]
    return series(given) if 0 < len(given) <= limit else listed(given, limit)


def limited(lines: Sequence[str], limit: int, others: str = "more") -> list[str]:
    """At most `limit` lines. If there are more, the last one is the number of the others.

    >>> limited("abcd", 3, "more letters")
    ['a', 'b', 'and 2 more letters']
    """
    return [*lines] if len(lines) <= limit else [*lines[: limit - 1], f"and {len(lines) - limit + 1} {others}"]


def with_object(name: str, object_name: str) -> str:
    """The name of a property with its object, such as `replicas-converge [Deployment/web]`."""
    return f"{name} [{object_name}]" if object_name else name


def capitalized(text: str) -> str:
    """The text with a capital as its first letter. Unlike `str.capitalize`, it leaves the other letters alone.

    >>> capitalized("the CPU of web")
    'The CPU of web'
    """
    return text[0].upper() + text[1:]


def with_full_stop(text: str) -> str:
    """A sentence that ends with a quote, which may have its own full stop."""
    return f"{text.removesuffix('.')}."


def paragraph(sentences: Iterable[str]) -> str:
    """Several sentences on one line.

    >>> paragraph(["The pod waits.", "No node is free"])
    'The pod waits. No node is free.'
    """
    return " ".join(map(with_full_stop, sentences))


def series(names: Iterable[str], conjunction: str = "and") -> str:
    """All names, as part of a sentence.

    >>> series("a"), series("abc"), series("ab", "or")
    ('a', 'a, b and c', 'a or b')
    """
    *first, last = names
    return f"{', '.join(first)} {conjunction} {last}" if first else last


def duration(seconds: float) -> str:
    """A length of time. An infinite one follows the word "for".

    >>> duration(10), duration(130), duration(3900), duration(float("inf"))
    ('10s', '2m10', '1h05', 'ever')
    """
    if seconds == float("inf"):
        return "ever"
    minutes, rest = divmod(int(seconds), 60)
    if not minutes:
        return f"{rest}s"
    whole = f"{minutes}m"
    if minutes >= 60:
        hours, rest = divmod(minutes, 60)
        whole = f"{hours}h"
    return f"{whole}{rest:02d}" if rest else whole


def aligned(rows: Sequence[Sequence[str]]) -> list[str]:
    """The lines of a table, with two spaces between its columns.

    >>> aligned([("NODE", "STATUS"), ("n1", "Ready")])
    ['NODE  STATUS', 'n1    Ready']
    """
    widths = [max(map(len, column)) for column in zip_longest(*rows, fillvalue="")]
    return ["  ".join(map(str.ljust, row, widths)).rstrip() for row in rows]
