"""Turns the notes of a drill into sentences, answers and JSON."""

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping
from math import inf
from typing import Any

from attrs import evolve

from clusterproof.checker.k8s.drill.model.story import Reason
from clusterproof.checker.k8s.drill.report.story import reason_text
from clusterproof.checker.k8s.drill.rules.table import ALL_RULES
from clusterproof.checker.k8s.events.catalogue import Event
from clusterproof.checker.k8s.mistakes.notes import Note, Severity
from clusterproof.checker.k8s.mistakes.wording import filled
from clusterproof.checker.render.escape import printable
from clusterproof.checker.reports.conclusion.answers import Answer, State
from clusterproof.checker.reports.repository import in_repository
from clusterproof.groups import grouped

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
    return filled(ALL_RULES[notes[0].rule].says, [*map(_in_words, notes)])


def fix(*notes: Note) -> str:
    """What to do about one note, or about a group from `joined`; empty if the rule proposes nothing."""
    return filled(ALL_RULES[notes[0].rule].fix, [*map(_in_words, notes)])


def sentences(*notes: Note) -> str:
    """The severity, the place, the text and the fix of one note or a group."""
    first = notes[0]
    label = (
        ""
        if ALL_RULES[first.rule].comes_first
        else f"{_LABELS.get(first.severity, first.severity.value.capitalize())}: "
    )
    place = printable(f"{first.source}: ") if first.source and first.severity in _STATES else ""
    return f"{label}{place}{says(*notes)} {fix(*notes)}".rstrip()


def _in_words(note: Note) -> Note:
    """The note with a clause for each reason and event among its data."""

    def clause(value: object) -> object:
        if isinstance(value, Reason):
            return reason_text(value).rstrip(".")
        return value.says if isinstance(value, Event) else value

    return evolve(note, data={key: clause(value) for key, value in note.data.items()})


def note_answer(note: Note) -> Answer:
    """A note as an answer, for `--accept`, baselines, SARIF and JUnit. Only an error is a finding."""
    rule, source = ALL_RULES[note.rule], note.source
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
