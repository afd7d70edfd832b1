"""Hands to a check all that fails `drill --from --fail-on breakage`, and the new notes about the change itself."""

import shlex
from collections.abc import Iterator, Sequence
from collections.abc import Set as AbstractSet
from math import ceil

import attrs

from clusterproof.checker.k8s.drill.change.diagnostics import of_applying
from clusterproof.checker.k8s.drill.change.environments import Review, Scope
from clusterproof.checker.k8s.drill.change.report import changed_objects
from clusterproof.checker.k8s.drill.change.run import ChangeResult
from clusterproof.checker.k8s.drill.change.unchecked import touched_unread
from clusterproof.checker.k8s.drill.model.outcome import FOREVER
from clusterproof.checker.k8s.drill.report.diagnostics import diagnostics_of
from clusterproof.checker.k8s.drill.report.note_diagnostics import note_diagnostic
from clusterproof.checker.k8s.drill.report.notes import note_answer, says
from clusterproof.checker.k8s.drill.rules.table import OF_A_CHANGE
from clusterproof.checker.k8s.events.catalogue import CHANGE
from clusterproof.checker.k8s.mistakes.describing import Describer
from clusterproof.checker.k8s.mistakes.notes import Severity
from clusterproof.checker.k8s.mistakes.rules.changes import lost_name
from clusterproof.checker.render.fixes import FIX
from clusterproof.checker.reports.conclusion.answers import Answer, alerts
from clusterproof.checker.reports.conclusion.breakage import Break, Breakage
from clusterproof.checker.reports.conclusion.reason import Reason
from clusterproof.checker.reports.diagnostics.diagnostic import Diagnostic, FlawKey, Level
from clusterproof.checker.reports.diagnostics.news import no_answer
from clusterproof.checker.results.mistake import Consequence, Mistake
from clusterproof.groups import grouped
from clusterproof.models.kubernetes.api.manifests import is_workload


def breakage_of(environment: str, found: ChangeResult, scope: Scope) -> Breakage:
    """Each answer and each gap that fails the drill of an environment, and the findings that are accepted."""
    result = found.result
    answers = () if result.coverage.has_only_side_files else result.answers  # then the gap of the main part fails
    wanted = [each for each in answers if each.fails or (each.state == "accepted" and not _needs_a_fault(each))]
    notes = [*_of_notes(found, wanted)]
    told = {answer.key for each in notes for answer in each.answers}
    cells = [*_of_cells(found, [each for each in wanted if each.key not in told])]
    notes = [_with_lost_routes(each, cells) for each in notes]
    lacking = {name for e in notes if e.fails and e.diagnostic.code == lost_name.name for name in e.workloads}
    cells = [each for each in cells if not (_follows_from(lacking, each) or _has_its_cause_in(notes, each))]
    is_played = any(each.name == CHANGE.name and each.state in ("holds", "known") for each in answers)
    return Breakage(
        breaks=[*notes, *cells],
        gaps=[*(each for each in result.gaps if each.fails), *scope.gaps_of(environment)],
        unread=touched_unread(Review(results={environment: found}, scope=scope)),
        is_harmless=is_played and not (wanted or notes),
        data=changed_objects(found),
    )


def _with_lost_routes(note: Break, cells: Sequence[Break]) -> Break:
    """A route to a missing Service leads to no workload. It strikes those that have answered its address before."""
    if note.workloads or note.diagnostic.code != lost_name.name:
        return note
    lost = {name for key in note.diagnostic.keys for name in key.objects[1:]}
    behind = [answer for each in cells for answer in each.answers if not lost.isdisjoint(answer.objects)]
    return attrs.evolve(note, workloads=_workloads(behind))


def _follows_from(lacking: AbstractSet[str], found: Break) -> bool:
    """Whether it only says what a lost name does. lacking: the workloads for which one fails the run."""
    never_ends = all(each.name == CHANGE.name and each.seconds == FOREVER for each in found.answers)
    return never_ends and bool(found.workloads) and lacking >= {*found.workloads}


def _has_its_cause_in(notes: Sequence[Break], outage: Break) -> bool:
    """Whether a note that fails or is accepted is about the same flaw. A flaw that a note only fears does not count."""
    causes = [FlawKey((e.diagnostic.code,), key.objects) for e in notes if not e.warns for key in e.diagnostic.keys]
    keys = outage.diagnostic.keys
    return bool(keys) and all(any(map(key.matches, causes)) for key in keys)


def _needs_a_fault(answer: Answer) -> bool:
    return bool(answer.event) and answer.name != CHANGE.name


def _of_notes(found: ChangeResult, answers: Sequence[Answer]) -> Iterator[Break]:
    """A question only warns, because its answer may be harmless: the old files may have been applied with -n."""
    by_key, describer = {each.key: each for each in answers}, Describer(found.change.after, found.change.before)
    comparing = {each.name for each in OF_A_CHANGE}
    for note in found.result.notes:
        answer = note_answer(note)
        if answer.key in by_key:
            answer = attrs.evolve(by_key[answer.key], reason=Reason.MISTAKE)
        elif note.rule not in comparing or note not in found.notes:
            continue
        elif not note.accepted:
            answer = attrs.evolve(answer, state="warning")
        mistake = Mistake(
            code=note.rule,
            consequence=Consequence.FAILS if note.severity in (Severity.ERROR, Severity.MISTAKE) else Consequence.WARNS,
            objects=tuple(answer.objects),
            workloads=describer.workloads(note),
            title=answer.cause,
            text=says(note),
            fix=answer.change,
        )
        diagnostic = attrs.evolve(
            note_diagnostic([note], found.result),
            level=Level.ERROR if answer.fails else Level.WARNING,
            details=((FIX, mistake.fix),) if mistake.fix else (),
        )
        answer = attrs.evolve(answer, codes=(note.rule,))
        yield Break(diagnostic=diagnostic, answers=[answer], workloads=mistake.workloads, mistake=mistake)


def _of_cells(found: ChangeResult, answers: Sequence[Answer]) -> Iterator[Break]:
    """The outages, the events that do not end, and the missing answers."""
    for alert in alerts(each for each in answers if each.name == CHANGE.name):
        yield _harm(_with_acceptance(of_applying(alert.first, found), alert.first), alert.findings)
    others = [each for each in answers if each.name != CHANGE.name or each.state != "finding"]
    for (about, state), own in grouped(((each.about, each.state), each) for each in others).items():
        if state == "no answer":
            title = f"The simulation has no answer for {about}, after {own[0].name}: {own[0].text}"
            yield Break(diagnostic=no_answer(title), answers=own, workloads=_workloads(own))
        else:
            explained = diagnostics_of(found.result, own, is_joined=False) if state == "finding" else []
            plain = Diagnostic(level=Level.ERROR, code="harmful-change", title=own[0].text, place=own[0].place)
            yield from (_harm(each, own) for each in explained or [plain])


def _with_acceptance(diagnostic: Diagnostic, outage: Answer) -> Diagnostic:
    """An outage that ends may be the known price of a change."""
    if outage.seconds == FOREVER:
        return diagnostic
    entry = shlex.quote(f"{outage.about}:{CHANGE.name}<={ceil(outage.seconds)}s")
    return attrs.evolve(diagnostic, details=(*diagnostic.details, ("to accept", f"--accept {entry}")))


def _harm(diagnostic: Diagnostic, findings: Sequence[Answer]) -> Break:
    own = [attrs.evolve(e, reason=Reason.HARMFUL_CHANGE, codes=e.codes or (diagnostic.code,)) for e in findings]
    return Break(diagnostic=diagnostic, answers=own, workloads=_workloads(own))


def _workloads(answers: Sequence[Answer]) -> list[str]:
    return [*dict.fromkeys(name for each in answers for name in each.objects if is_workload(name))]
