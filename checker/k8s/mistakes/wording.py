"""Turns notes into sentences, by filling the templates of their rules.

| in a template | gives |
|---|---|
| `{0}`, `{1}` | the name of the subject, of the second object; `{0}` lists the subjects of joined notes |
| `{key}` | a value of `Note.data`; a tuple gives its first items and the number of the others |
| `{0:kind}` | the name with its kind, such as `Service/web` |
| `{key:duration}` | seconds, such as `2m10` |
| `{key:age}`, `{key:date}`, `{key:time}`, `{key:bytes}` | seconds, such as `3d`; `2026-01-31`; with the hour; `512Mi` |
| `{key:#pod}` | a number with its noun, such as `2 pods` |
| `{0:is|are}` | the first word for one item or the number 1, else the second |
| `[[, and {key}]]` | nothing if one of its fields is empty or missing |
"""

import re
from collections.abc import Callable, Iterable, Mapping, Sequence
from datetime import UTC, datetime, timedelta
from math import ceil
from typing import Any

from clusterproof.checker.k8s.mistakes.notes import Note
from clusterproof.checker.k8s.mistakes.rule import Wording
from clusterproof.checker.render.escape import printable
from clusterproof.models.kubernetes.api.refs import ADDRESS, Ref
from clusterproof.wording import counted, duration, some_of

MAX_NAMES = 3


def age(seconds: int) -> str:
    """Format seconds in their largest unit, as kubectl does.

    >>> age(100), age(7300), age(200_000)
    ('100s', '2h', '2d')
    """
    units = ((86_400, "d"), (3600, "h"), (60, "m"))
    return next((f"{seconds // size}{unit}" for size, unit in units if seconds >= 2 * size), f"{seconds}s")


def date(time: int) -> str:
    """Format seconds since 1970 as a day in UTC."""
    return moment(time).partition("T")[0]


def moment(time: int) -> str:
    """Format seconds since 1970 as `--now` takes them."""
    return (datetime.fromtimestamp(0, UTC) + timedelta(seconds=time)).isoformat().replace("+00:00", "Z")


def amount(size: int) -> str:
    """Format bytes as a manifest would have them, to the next Mi.

    >>> amount(0), amount(2**31), amount(1_600_000_000)
    ('0', '2Gi', '1526Mi')
    """
    mebibytes = ceil(size / 2**20)
    return f"{mebibytes}Mi" if mebibytes % 1024 else f"{mebibytes // 1024}Gi" if size else "0"


def some_names(names: Iterable[str]) -> str:
    """The first few different names, and the number of the others."""
    return some_of(dict.fromkeys(names), MAX_NAMES)


_FIELD = re.compile(r"\{(\w+)(?::([^{}]*))?\}")
_OPTIONAL = re.compile(r"\[\[(.*?)\]\]")
_FORMS: Mapping[str, Callable[[Any], str]] = {
    "duration": duration,
    "age": age,
    "date": date,
    "time": moment,
    "bytes": amount,
}


def filled(wording: Wording, notes: Sequence[Note]) -> str:
    """The text for one note, or for several that differ only in their subject."""
    first = notes[0]
    template = wording if isinstance(wording, str) else wording.get(first.case, "")
    values = {**first.data, **{str(number): each for number, each in enumerate(first.objects)}}
    values["0"] = tuple(dict.fromkeys(each.objects[0] for each in notes if each.objects))

    def if_complete(part: re.Match[str]) -> str:
        return part[1] if all(values.get(key) for key, _ in _FIELD.findall(part[1])) else ""

    template = _OPTIONAL.sub(if_complete, template).lstrip()
    return printable(_FIELD.sub(lambda field: _shown(values[field[1]], field[2] or ""), template))


def _shown(value: Any, form: str) -> str:
    if "|" in form:
        return form.split("|")[(len(value) if isinstance(value, tuple) else value) != 1]
    if isinstance(value, tuple):
        return some_names(_shown(each, form) for each in value)
    if isinstance(value, Ref):
        return f"{value.kind}/{value.name}" if form == "kind" and value.kind != ADDRESS else value.name
    if form in _FORMS:
        return _FORMS[form](value)
    return counted(value, form[1:]) if form.startswith("#") else str(value)
