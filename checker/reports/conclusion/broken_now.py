"""What a dump shows to be broken now: as answers that users can accept, and as text."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from datetime import date

from attrs import evolve

from clusterproof.checker.render.escape import printable
from clusterproof.checker.reports.conclusion.acceptance import Accepted
from clusterproof.checker.reports.conclusion.answers import Answer
from clusterproof.checker.reports.conclusion.cell_answers import Answered
from clusterproof.checker.reports.terminal.layout import Terminal
from clusterproof.checker.results.contradiction import Contradiction
from clusterproof.checker.results.reasons import parts_of
from clusterproof.checker.results.verdict import Verdict
from clusterproof.wording import limited, series

HEADING = "BROKEN NOW"
COLUMN = 12
MAX_SHOWN = 5


def with_broken_now(answered: Answered, found: Sequence[Contradiction], accepted: Sequence[Accepted]) -> Answer:
    """The answer, which is excused if the user accepts all that is broken now, and no event has added anything."""
    answer, one = answered
    if one.code and one.verdict is Verdict.UNDETERMINED:
        entry = _entry_for([one.code], one.object_name, answer, accepted)
        return (
            evolve(answer, state="not checked", note=f"{entry} (as {one.code})", is_excused=True) if entry else answer
        )
    if one.code:  # it has nothing to do with what is broken now
        return answer
    own = [each for each in found if each.concerns(answer.about, answer.after)]
    if not own or any(each.events or not answer.after for each in one.traces):
        return answer
    if one.traces and not any(each.explains_start for each in own):
        return answer
    if one.verdict is Verdict.REFUTED and not one.traces:
        answer = evolve(answer, codes=own[0].codes[-1:])
    entries = [_entry_for(each.codes, each.about, answer, accepted) for each in own]
    if not all(entries):
        return answer
    note = f"{entries[0]} (as {series(dict.fromkeys(each.name for each in entries if each))})"
    if one.verdict is Verdict.REFUTED:
        return evolve(answer, state="accepted", note=note)
    if is_only_broken_now(one.reason, own):  # as a finding, it would hide a real one from a later --baseline
        return evolve(answer, state="not checked", note=note, is_excused=True)
    return answer


def _entry_for(codes: Sequence[str], about: str, answer: Answer, accepted: Sequence[Accepted]) -> Accepted | None:
    today = date.today()  # noqa: DTZ011  (the user's local date)
    warnings = [Answer(name=code, state="warning", objects=(about, answer.about)) for code in codes]
    return next((each for each in accepted if each.is_valid(today) and any(map(each.covers, warnings))), None)


def is_only_broken_now(reason: str, found: Sequence[Contradiction]) -> bool:
    """Whether what is broken now explains a verdict. Any other part of its reason is a further doubt."""
    parts = parts_of(reason)
    return bool(parts) and {each.text for each in found}.issuperset(parts)


def broken_now_lines(
    found: Sequence[Contradiction], answers: Sequence[Answer], terminal: Terminal, *, is_whole: bool = False
) -> Iterator[str]:
    """Each thing with its code, first those that fail the run, and then what to do about these."""
    unexpected = [each for each in answers if each.state in ("finding", "no answer")]
    unexpected = [each for each in unexpected if not (each.story and each.state == "finding")]  # it has its own fix
    failing = [one for one in found if any(one.concerns(each.about, each.after) for each in unexpected)]
    failing.sort(key=lambda each: each.verdict is not Verdict.REFUTED)
    lines = [f"{each.codes[0]}: {each.text}" for each in dict.fromkeys((*failing, *found))]
    for number, line in enumerate(lines if is_whole else limited(lines, MAX_SHOWN, "more, shown with -v")):
        heading = "" if number else HEADING
        first, *others = terminal.row(heading, printable(terminal.names.sentence(line)), COLUMN)
        yield terminal.paint(heading, "warning") + first[len(heading) :] if heading else first
        yield from others
    if failing:
        option = f"--accept={failing[0].about.rpartition('/')[2]}:{failing[0].codes[0]}"
        advice = f"Resolve this first. To judge only the rest, accept each entry, as with {option}."
        yield from terminal.rows([("fix", [advice])], COLUMN)
