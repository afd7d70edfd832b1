"""Turns notes into sentences, by filling the templates of their rules.

| in a template | gives |
|---|---|
| `{0}`, `{1}` | the name of the subject, of the second object; `{0}` lists the subjects of joined notes |
| `{key}` | a value of `Note.data`; a tuple gives its first items and the number of the others; an event, its clause |
| `{0:kind}` | the name with its kind, such as `Service/web` |
| `{key:duration}` | seconds, such as `2m10` |
| `{key:age}`, `{key:date}`, `{key:time}`, `{key:bytes}` | seconds, such as `3d`; `2026-01-31`; with the hour; `512Mi` |
| `{key:#pod}` | a number with its noun, such as `2 pods` |
| `{0:is|are}` | the first word for one item or the number 1, else the second |
| `[[, and {key}]]` | nothing if one of its fields is empty or missing |
"""

import re
from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from math import inf
from typing import Any

from attrs import evolve

from clusterproof.checker.drill.model.notes import Note, Severity
from clusterproof.checker.drill.model.story import Reason
from clusterproof.checker.drill.report.story import reason_text
from clusterproof.checker.drill.report.words import age, amount, date, moment, some_names
from clusterproof.checker.drill.rules.rule import Wording
from clusterproof.checker.drill.rules.table import RULES
from clusterproof.checker.inputs.clusters.events.catalogue import Event
from clusterproof.checker.render.escape import printable
from clusterproof.checker.reports.answers import Answer, State
from clusterproof.checker.reports.repository import in_repository
from clusterproof.groups import grouped
from clusterproof.models.kubernetes.api.refs import ADDRESS, Ref
from clusterproof.wording import counted, duration

_FIELD = re.compile(r"\{(\w+)(?::([^{}]*))?\}")
_OPTIONAL = re.compile(r"\[\[(.*?)\]\]")
_FORMS: Mapping[str, Callable[[Any], str]] = {
    "duration": duration,
    "age": age,
    "date": date,
    "time": moment,
    "bytes": amount,
}
_STATES: Mapping[Severity, State] = {
    Severity.ERROR: "finding",
    Severity.MISTAKE: "warning",
    Severity.WARNING: "warning",
    Severity.QUESTION: "question",
}
_LABELS = {Severity.ASSUMPTION: "Assumed", Severity.UNCHECKED: "Not checked"}
"""The other severities stand under their own names."""


def joined(notes: Iterable[Note]) -> list[list[Note]]:
    """Group the notes that differ only in their subject and place."""
    keyed = (((n.rule, n.severity, n.case, n.objects[1:], repr(n.data), n.accepted), n) for n in notes)
    return [*grouped(keyed).values()]


def with_namespaces(notes: Iterable[Note], namesakes: Counter[tuple[str, str]]) -> Iterator[Note]:
    """As in the table, a subject has its namespace where the name alone means several. namesakes: by kind and name."""
    for note in notes:
        own = [evolve(e, name=e.qualified_name) if namesakes[e.kind, e.name] > 1 else e for e in note.objects[:1]]
        yield evolve(note, objects=(*own, *note.objects[1:]))


def says(*notes: Note) -> str:
    """What one note says, or a group from `joined`."""
    return _filled(RULES[notes[0].rule].says, notes)


def fix(*notes: Note) -> str:
    """What to do about one note, or about a group from `joined`; empty if the rule proposes nothing."""
    return _filled(RULES[notes[0].rule].fix, notes)


def sentences(*notes: Note) -> str:
    """The severity, the place, the text and the fix of one note or a group."""
    first = notes[0]
    label = (
        "" if RULES[first.rule].comes_first else f"{_LABELS.get(first.severity, first.severity.value.capitalize())}: "
    )
    place = printable(f"{first.source}: ") if first.source and first.severity in _STATES else ""
    return f"{label}{place}{says(*notes)} {fix(*notes)}".rstrip()


def _filled(wording: Wording, notes: Sequence[Note]) -> str:
    first = notes[0]
    template = wording if isinstance(wording, str) else wording.get(first.case, "")
    values = {**first.data, **{str(number): each for number, each in enumerate(first.objects)}}
    values["0"] = tuple(dict.fromkeys(each.objects[0] for each in notes if each.objects))

    def if_complete(part: re.Match[str]) -> str:
        return part[1] if all(values.get(key) for key, _ in _FIELD.findall(part[1])) else ""

    template = _OPTIONAL.sub(if_complete, template)
    return printable(_FIELD.sub(lambda field: _shown(values[field[1]], field[2] or ""), template))


def _shown(value: Any, form: str) -> str:
    if "|" in form:
        return form.split("|")[(len(value) if isinstance(value, tuple) else value) != 1]
    if isinstance(value, tuple):
        return some_names(_shown(each, form) for each in value)
    if isinstance(value, Ref):
        return f"{value.kind}/{value.name}" if form == "kind" and value.kind != ADDRESS else value.name
    if isinstance(value, Reason):
        return reason_text(value).rstrip(".")
    if isinstance(value, Event):
        return value.says
    if form in _FORMS:
        return _FORMS[form](value)
    return counted(value, form[1:]) if form.startswith("#") else str(value)


def note_answer(note: Note) -> Answer:
    """A note as an answer, for `--accept`, baselines, SARIF and JUnit. Only an error is a finding."""
    rule, source = RULES[note.rule], note.source
    file, line = in_repository(source.file, source.line) if source else ("", 0)
    return Answer(
        name=note.rule,
        about=", ".join(map(str, note.objects)),
        state="accepted" if note.accepted else _STATES.get(note.severity, "not checked"),
        text=says(note).removesuffix("."),
        rule=note.rule,
        cause=rule.title,
        change=fix(note),
        file=file,
        line=line,
        seconds=inf,
        objects=tuple(map(str, note.objects)),
        note=note.accepted,
    )


def note_json(note: Note) -> dict[str, Any]:
    """A note as plain values."""
    answer = note_answer(note)
    return {
        "rule": note.rule,
        "severity": note.severity.value,
        "origin": note.origin.value,
        "objects": [*answer.objects],
        "text": says(note),
        "fix": answer.change or None,
        "file": answer.file or None,
        "line": answer.line or None,
        "accepted": note.accepted or None,
    }
