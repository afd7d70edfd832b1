"""The findings that the user accepts: `--accept`, `accept:` in a check file, and an annotation in a manifest.

All three have the same syntax: `[OBJECT:]EVENT<=DURATION` or `[OBJECT:]RULE` for a drill, and `[OBJECT:]PROPERTY` or
`[OBJECT:]EVENT` for a check, or `[OBJECT:]CODE` for both, optionally followed by `until DATE` and
`because REASON`.
"""

from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from datetime import date
from functools import partial
from math import inf
from typing import Any

from attrs import evolve

from clusterproof.checker.render.short_names import Verbatim
from clusterproof.checker.reports.conclusion.answers import Answer, name_of
from clusterproof.checker.request.errors import Place, UsageError, unknown
from clusterproof.checker.request.object_names import objects_called
from clusterproof.checker.request.request import Request
from clusterproof.checker.request.startup import duration_seconds
from clusterproof.checker.results.codes import ACCEPTABLE, CODES
from clusterproof.checker.results.event_names import read_event
from clusterproof.data_classes import frozen
from clusterproof.wording import series

ANNOTATION = "clusterproof/accept"
ANY = "any"
"""Stands for every event of a drill, and for no property."""
OVERLAP = "overlap"
"""The name of the findings of `explore --overlaps`, which are accepted like those of an event."""
FOR_GOOD = "for good"
_MAY_HIDE = "only the first cause is reported, so there may be others"
"""A search ends at one counterexample for each property, object and event, and a drill names one cause."""


@frozen(kw_only=True)
class DrillNames:
    """What an entry may name besides properties."""

    events: Collection[str]
    rules: Collection[str]
    columns: Collection[str] = ()
    """The events that a check has, too."""


@frozen(kw_only=True)
class Accepted:
    """An entry that accepts findings."""

    name: str
    """The event, the property or the code."""
    about: str = ""
    """The object or the Service; empty for all."""
    seconds: float = inf
    """How long an outage may last."""
    is_for_cells: bool = False
    """Whether it names an event of a check. Who accepts an outage has not accepted that pods never come back."""
    until: date | None = None
    """The last day on which the entry is valid."""
    reason: str = ""

    def covers(self, answer: Answer) -> bool:
        """Whether this entry accepts the finding, apart from its date."""
        name = answer.after if self.is_for_cells else answer.name
        is_named = bool(answer.event) if self.name == ANY else self.name == name
        return is_named and (not self.about or self._is_about(answer)) and answer.seconds <= self.seconds

    def names_a_cause_of(self, answer: Answer) -> bool:
        """Whether this entry has one of the codes of a finding, and means its object."""
        return self.name in ACCEPTABLE and self.name in answer.codes and (not self.about or self._is_about(answer))

    def is_about_one_of(self, objects: Collection[str]) -> bool:
        """Whether it names one of some objects, or is for all."""
        return not self.about or self.about in _names(objects)

    def is_valid(self, today: date) -> bool:
        """Whether it has not expired."""
        return self.until is None or self.until >= today

    def _is_about(self, answer: Answer) -> bool:
        """`web:drain` means the row of web, and not those that fail because of web or of a budget of that name."""
        means_row = self.is_for_cells and not self.about.startswith("PodDisruptionBudget/")
        return self.about in _names([answer.about] if means_row else answer.objects)

    def lacks_duration_for(self, answer: Answer) -> bool:
        """Whether it names the event and the object of an outage, but is written for a check."""
        return self.is_for_cells and evolve(self, is_for_cells=False).covers(answer)

    def __str__(self) -> str:
        """The note that reports show beside the finding."""
        until = f" until {self.until}" if self.until else ""
        return f"accepted{until}{f': {self.reason}' if self.reason else ''}"


def _names(objects: Collection[str]) -> set[str]:
    """The names of some objects, with and without kind and namespace. The path of an address is not a name."""
    return {*objects, *(each.rpartition("/")[2] for each in objects if each[:1].isupper())}


def unknown_objects(accepted: Iterable[Accepted], objects: Collection[str]) -> list[str]:
    """The names in accepted findings that mean none of some objects."""
    known = _names(objects)
    return [*dict.fromkeys(each.about for each in accepted if each.about and each.about not in known)]


def accepted_by(
    request: Request,
    written: Sequence[Any],
    known: Callable[[], DrillNames],
    own: Collection[str] = (),
    *,
    is_check: bool = False,
    is_cluster: bool = True,
) -> list[Accepted]:
    """Everything that the user accepts. Raises UsageError with the place of an invalid entry.

    written: the objects of the manifests, which may have the annotation.
    known: is called only for an entry that needs these names, because it loads the model.
    own: the properties of the user's own system.
    """
    parse = partial(_parse, known=known, own=own, is_cluster=is_cluster)
    drill = request.drill.accept if request.drill else ()
    in_file, in_drill = request.place("accept"), request.place("drill", "accept")
    # Drills and checks share annotations and files. What is written only for a drill needs a duration.
    found = [parse(text, in_file or "--accept", may_be_cell=is_check or bool(in_file)) for text in request.accept]
    found += [parse(text, in_drill or "--accept", may_be_cell=False) for text in drill]
    names = [*map(name_of, written)] if found else []
    found = [evolve(each, about=about) for each in found for about in _full_names(each.about, names)]
    for each in written:
        source = each.place(f"metadata.annotations.{ANNOTATION}")
        place = Place.of(source.file, source.line, shown_as=f"{source}: {ANNOTATION}")
        for text in each.metadata.annotations.get(ANNOTATION, "").splitlines():
            if text.strip():
                found.append(evolve(parse(text, place, may_be_cell=True), about=name_of(each)))
    return found


def _full_names(about: str, names: Sequence[str]) -> Sequence[str]:
    """Resolve a name with a kind or a namespace to full names. A bare name stays, and means every such object."""
    return (objects_called(about, names) if "/" in about else []) or [about]


def _parse(
    text: str, place: str, *, known: Callable[[], DrillNames], own: Collection[str], is_cluster: bool, may_be_cell: bool
) -> Accepted:
    what, _, reason = text.partition(" because ")
    what, _, until = what.partition(" until ")
    before, sign, length = what.partition("<=")
    about, colon, name = before.rpartition(":")
    about, name = about.strip(), name.strip()
    is_of_specification = name in own and not is_cluster and not sign
    names = DrillNames(events=(), rules=()) if is_of_specification else known()
    events = (*names.events, OVERLAP, ANY)
    if name not in own:  # a property of the user may be called like an event
        known_names = (*events, *own, *_properties(), *names.rules, *ACCEPTABLE)
        name = read_event(name)
        _refuse_unknown(name, dict.fromkeys(known_names), place)
    is_for_cells = may_be_cell and name in names.columns and not sign
    if (name in events and not length.strip() and not is_for_cells) or (colon and not about):
        raise UsageError.at(place, f"{text!r} is not EVENT<=DURATION; write for example worker-lost<=60s")
    if sign and name not in events:
        kind = "code" if name in CODES else "property"
        raise UsageError.at(place, f"{text!r}: a {kind} has no duration; write {name}")
    return Accepted(
        name=name,
        about=about,
        seconds=inf if length.strip() in ("", FOR_GOOD) else duration_seconds(length.strip(), place),
        is_for_cells=is_for_cells,
        until=_day(until.strip(), place) if until else None,
        reason=reason.strip(),
    )


def _refuse_unknown(name: str, names: Collection[str], place: str) -> None:
    if name in CODES and name not in names:
        raise UsageError.at(place, f"{name} names no cause in the manifests; accept an event or a property instead")
    if name not in names:
        raise unknown("event or property", name, names, place)


def _day(text: str, place: str) -> date:
    try:
        return date.fromisoformat(text)
    except ValueError:
        raise UsageError.at(place, f"{text!r} is not a date; write for example until 2030-12-31") from None


def _properties() -> Collection[str]:
    from clusterproof.properties.catalogue import CATALOGUE

    return CATALOGUE.keys()


def with_accepted(answers: Iterable[Answer], accepted: Sequence[Accepted]) -> Iterator[Answer]:
    """Mark the findings that are accepted today, and add a note to those whose acceptance has expired."""
    today = date.today()  # noqa: DTZ011  (the user's local date)
    for answer in answers:
        found = [each for each in accepted if each.covers(answer)] if _can_be_accepted(answer) else []
        # A code excuses only a finding. A warning is accepted by the name of its rule, which `covers` compares.
        by_code = [each for each in accepted if each.names_a_cause_of(answer)] if answer.state == "finding" else []
        if valid := next((each for each in found if each.is_valid(today)), None):
            yield evolve(answer, state="accepted", note=str(valid))
        elif valid_codes := [each for each in by_code if each.is_valid(today)]:
            yield _with_codes_accepted(answer, valid_codes)
        elif found or by_code:
            yield evolve(answer, note=f"was {(found or by_code)[0]}")
        elif answer.state == "finding" and any(each.lacks_duration_for(answer) for each in accepted):
            example = f"{answer.name}<=60s"
            yield evolve(answer, note=f"accepted only for check; for a drill, write for example {example}")
        else:
            yield answer


def expired(accepted: Iterable[Accepted]) -> list[Accepted]:
    """The entries whose date has passed."""
    today = date.today()  # noqa: DTZ011  (the user's local date)
    return [each for each in accepted if not each.is_valid(today)]


def was_accepted(answer: Answer, accepted: Iterable[Accepted]) -> bool:
    """Whether a finding has lost its acceptance. It then fails `--from`, however old it is."""
    return answer.state == "finding" and any(e.covers(answer) or e.names_a_cause_of(answer) for e in expired(accepted))


def _with_codes_accepted(finding: Answer, accepted: Sequence[Accepted]) -> Answer:
    """A finding is accepted only if all its causes are."""
    codes = dict.fromkeys(each.name for each in accepted)
    if others := [each for each in finding.codes if each not in codes]:
        return evolve(
            finding,
            note=f"not accepted: you accept {series(codes)}, but the finding is also caused by {series(others)}",
        )
    return evolve(finding, state="accepted", note=f"{accepted[0]} (as {series(codes)}; {_MAY_HIDE})")


def _can_be_accepted(answer: Answer) -> bool:
    is_note = answer.name == answer.rule and answer.state == "not checked"
    return is_note or answer.state in ("finding", "warning", "question")


def accepted_lines(answers: Sequence[Answer]) -> Iterator[str]:
    """List the findings with a valid or expired acceptance, in one line for each object and reason."""
    alike: dict[tuple[str, str], dict[str, None]] = {}
    stuck = {(each.about, each.name) for each in answers if each.is_stuck and not each.note}
    for answer in (each for each in answers if each.note):
        name = f"the outage in {answer.name}" if (answer.about, answer.name) in stuck else answer.question
        if answer.is_excused:  # all properties of the cell are
            name = answer.after or name
        alike.setdefault((answer.about, answer.note), {})[name] = None
    for (about, note), names in alike.items():
        yield Verbatim(f"{f'{about}: ' if about else ''}{', '.join(names)}, {note}")
