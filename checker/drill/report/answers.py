"""The answers of a drill for other programs: one for each address or Service and each event."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from math import inf

import attrs

from clusterproof.checker.drill.fixes.application_drill import ApplicationResult
from clusterproof.checker.drill.model.events import Event
from clusterproof.checker.drill.model.outcome import Grade, Outcome, ServiceResult
from clusterproof.checker.drill.model.proposals import ProposedFix
from clusterproof.checker.drill.outcomes.entry_points import same_outage
from clusterproof.checker.drill.report.places import places_of_fix
from clusterproof.checker.drill.report.story import action_text, diagnosis_of, line_text, reason_text
from clusterproof.checker.drill.report.table import names_of, some_names
from clusterproof.checker.drill.report.words import cell, circumstances, duration
from clusterproof.checker.reports.answers import Answer, State, name_of
from clusterproof.checker.reports.repository import in_repository
from clusterproof.models.kubernetes.api.written import WrittenObject
from clusterproof.models.kubernetes.setup.workloads import bare_name
from clusterproof.system import Diagnosis

_STATES: Mapping[Grade, State] = {
    Grade.DOWN: "finding",
    Grade.NEVER: "finding",
    Grade.UNFINISHED: "finding",
    Grade.NO_ANSWER: "no answer",
    Grade.NOT_POSSIBLE: "not checked",
}
"""By the grade of an outcome; where some requests fail, the Service still answers."""


def drill_answers(
    drilled: Sequence[ApplicationResult], events: Sequence[Event], written: Sequence[WrittenObject]
) -> Iterator[Answer]:
    """An answer for each Service and each event, with the cause and the fix if one was found.

    drilled: the result for each application.
    written: all objects as in their files.
    """
    found = {row.name: (one, row) for one in drilled for row in one.entry_points}
    found |= {row.name: (one, row) for one in drilled for row in one.rows}
    rows = {name: row for name, (_, row) in found.items()}
    names, public = names_of([*rows.values()]), _addresses(rows.values())
    for one, row in found.values():
        for event, outcome in (
            (e, fact) for e in events for fact in row.outcomes[e.name].facts[: 1 if row.broken else None]
        ):
            answer = _answer(one, row, event, outcome, names[row.name], written)
            if answer.state == "finding" and row.is_address and (same := same_outage(row, event.name, rows, outcome)):
                text = f"{answer.text}; this counts as the finding of {names[same]}"
                answer = Answer(name=event.name, about=row.name, state="not checked", text=text, objects=answer.objects)
            elif answer.state == "finding" and outcome.seconds and outcome.fails_with and row.broken is None:
                causes = [
                    _answer(*found[name], event, rows[name].outcomes[event.name].facts[0], names[name], written)
                    for name in outcome.fails_with
                ]
                answer = _caused_by(answer, causes, some_names([names[name] for name in outcome.fails_with]))
            elif answer.state == "holds" and outcome.may_fail_with:
                needed = some_names([names[name] for name in outcome.may_fail_with])
                answer = attrs.evolve(answer, text=f"{answer.text.removesuffix('*')}, but may fail with {needed}")
            yield answer if outcome.stuck else _with_addresses(answer, public.get(row.name, ()), names)


def _addresses(rows: Iterable[ServiceResult]) -> Mapping[str, Sequence[ServiceResult]]:
    """The rows of the addresses that lead to or through each Service."""
    found: dict[str, list[ServiceResult]] = {}
    for row in rows:
        for name in (*row.services, *row.controllers):
            found.setdefault(name, []).append(row)
    return found


def _with_addresses(answer: Answer, addresses: Sequence[ServiceResult], names: Mapping[str, str]) -> Answer:
    """Name in a finding the addresses that go down with it. If a Service has one address, that can accept it too."""
    down = [each for each in addresses if each.outcomes[answer.name].grade in (Grade.DOWN, Grade.NEVER)]
    if answer.state != "finding" or not down:
        return answer
    text = f"{answer.text}; it serves {some_names([names[each.name] for each in down])}"
    return attrs.evolve(answer, text=text, objects=(*answer.objects, *([down[0].name] * (len(addresses) == 1))))


def _caused_by(answer: Answer, causes: Sequence[Answer], needed: str) -> Answer:
    """Name in a finding the Services that cause it. Without a fix of its own, it points to one of theirs."""
    answer = attrs.evolve(answer, text=f"{answer.text}; it fails with {needed}")
    cause = next((each for each in causes if each.change), causes[-1])
    if answer.change:
        return answer
    change = cause.change and f"for {bare_name(cause.about)}: {cause.change}"
    fix = {"rule": cause.rule, "cause": cause.cause, "help": cause.help, "change": change}
    return attrs.evolve(answer, file=cause.file or answer.file, line=cause.line or answer.line, **fix)  # type: ignore[arg-type]  # all are texts


def _answer(
    one: ApplicationResult,
    row: ServiceResult,
    event: Event,
    outcome: Outcome,
    shown: str,
    written: Sequence[WrittenObject],
) -> Answer:
    state = "finding" if row.broken is not None else _STATES.get(outcome.grade, "holds")
    objects = row.name, *row.services, *row.workloads
    if outcome.excuse:
        text = f"{cell(outcome)}; {reason_text(outcome.excuse)}"
        return Answer(name=event.name, about=row.name, state="holds", text=text, objects=objects)
    if state != "finding":
        text = {"no answer": action_text(outcome), "not checked": "the event cannot happen here"}.get(
            state, cell(outcome)
        )
        return Answer(name=event.name, about=row.name, state=state, text=text, objects=objects)
    fix = fix_for(one, row, event, is_stuck=bool(outcome.stuck))
    file, line = _place(one, row, fix, written)
    broken = row.broken and diagnosis_of(row.broken)
    return Answer(
        name=event.name,
        about=row.name,
        state=state,
        text=_never(broken, shown) if broken else outage_text(row, event, outcome, shown),
        rule="never-answers" if broken else fix.rule if fix else "outage",
        cause="Never answers" if broken else fix.cause if fix else "Outage",
        help=_what_to_do(fix),
        change="; ".join(broken.change) if broken else _what_to_do(fix),
        story=tuple(f"{duration(line.seconds):>8}  {line_text(line)}" for line in outcome.story),
        file=file,
        line=line,
        objects=objects,
        event=event.says,
        is_stuck=bool(outcome.stuck),
        seconds=inf if outcome.grade is not Grade.DOWN else outcome.seconds,
    )


def _what_to_do(fix: ProposedFix | None) -> str:
    if fix is None:
        return ""
    return f"{fix.question} If so, {fix.what_to_do}" if fix.question else str(fix.what_to_do)


def fix_for(one: ApplicationResult, row: ServiceResult, event: Event, *, is_stuck: bool = False) -> ProposedFix | None:
    """The first fix that helps against an outage, or ends a stuck event; None if there is none."""
    wanted = (row.name, event.name)
    return next(
        (
            a
            for a in (*one.fixes, *one.questions)
            if any((e.service, e.event) == wanted and not (is_stuck and e.after.stuck) for e in a.effects)
        ),
        None,
    )


def _place(
    one: ApplicationResult, row: ServiceResult, fix: ProposedFix | None, written: Sequence[WrittenObject]
) -> tuple[str, int]:
    """The place of the first field to change, else of the first workload behind the Service."""
    if fix is not None:
        found, _ = places_of_fix(fix, written, one.sources[fix.workload])
    else:
        workload = row.workloads[0]
        found = next((each.source for each in written if name_of(each) == workload), one.sources[workload])
    return in_repository(found.file, found.line)


def _never(why: Diagnosis, shown: str) -> str:
    return f"{shown} never answers: {'; '.join(why.happened) or 'its pods do not answer'}"


def outage_text(row: ServiceResult, event: Event, outcome: Outcome, shown: str) -> str:
    """Describe the outage of a Service, in a sentence without its full stop."""
    when = circumstances(event, [outcome])
    if outcome.grade is Grade.UNFINISHED:
        return f"{shown}: when {when}, {action_text(outcome)}"
    stops = f"{shown} stops {'answering' if row.takes_requests else 'running'}"
    if outcome.grade is Grade.NEVER:
        return f"{stops} when {when}, until you {action_text(outcome)}"
    return f"{stops} for {duration(outcome.seconds)} when {when}"
