"""What a dump shows to be broken now, as answers that users can accept."""

from collections.abc import Sequence
from datetime import date

from attrs import evolve

from clusterproof.checker.reports.conclusion.acceptance import Accepted
from clusterproof.checker.reports.conclusion.answers import Answer
from clusterproof.checker.reports.conclusion.cell_answers import Answered
from clusterproof.checker.results.contradiction import Contradiction
from clusterproof.checker.results.verdict import Verdict
from clusterproof.wording import series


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
    if one.broken_now and {*one.broken_now} <= {*own}:  # as a finding, it would hide a real one from a later --baseline
        return evolve(answer, state="not checked", note=note, is_excused=True)
    return answer


def is_unresolved(found: Contradiction, answer: Answer, accepted: Sequence[Accepted]) -> bool:
    """Whether something that is broken now concerns an answer, and the user does not accept it."""
    return found.concerns(answer.about, answer.after) and not _entry_for(found.codes, found.about, answer, accepted)


def _entry_for(codes: Sequence[str], about: str, answer: Answer, accepted: Sequence[Accepted]) -> Accepted | None:
    today = date.today()  # noqa: DTZ011  (the user's local date)
    warnings = [Answer(name=code, state="warning", objects=(about, answer.about)) for code in codes]
    return next((each for each in accepted if each.is_valid(today) and any(map(each.covers, warnings))), None)
