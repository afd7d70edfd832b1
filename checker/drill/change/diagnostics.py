"""The diagnostics for what a change brings."""

from collections.abc import Iterator

import attrs

from clusterproof.checker.drill.change.environments import Review
from clusterproof.checker.drill.change.headline import environment_name
from clusterproof.checker.drill.change.judging import ROLLOUT
from clusterproof.checker.drill.change.run import ChangeResult
from clusterproof.checker.drill.change.unchecked import unread_before
from clusterproof.checker.drill.model.outcome import FOREVER
from clusterproof.checker.drill.report.coverage import missing_part
from clusterproof.checker.drill.report.diagnostics import diagnostics_of
from clusterproof.checker.drill.report.note_diagnostics import note_diagnostic
from clusterproof.checker.drill.report.notes import joined
from clusterproof.checker.inputs.clusters.events.catalogue import CHANGE
from clusterproof.checker.inputs.targets.omissions import sentence
from clusterproof.checker.mistakes.notes import Severity
from clusterproof.checker.reports.answers import Answer, alerts, findings
from clusterproof.checker.reports.diagnostic import Diagnostic, Impact, Level, OtherSubject
from clusterproof.groups import grouped
from clusterproof.models.kubernetes.api.omissions import Omission, Reason
from clusterproof.wording import listed

_SHOWN = (Severity.ERROR, Severity.MISTAKE, Severity.WARNING, Severity.QUESTION)


def review_diagnostics(review: Review) -> list[Diagnostic]:
    """Those of all environments, errors first. One that several environments have stands once."""
    scope = review.scope
    failing = {**scope.broken, **(scope.unreadable if scope.is_strict else {})}
    found = [(Diagnostic(level=Level.ERROR, code="not-read", title=why), name) for name, why in failing.items()]
    found += ((one, name) for name, each in review.shown.items() for one in _diagnostics(each))
    merged: list[Diagnostic] = []
    for diagnostic, names in grouped(found).items():
        where = f" (in {listed(map(environment_name, dict.fromkeys(names)))})"
        is_obvious = len(review.shown) == 1 and not failing
        also = tuple(attrs.evolve(each, title=each.title + where) for each in diagnostic.also)
        merged.append(diagnostic if is_obvious else attrs.evolve(diagnostic, title=diagnostic.title + where, also=also))
    return sorted(merged, key=lambda each: [*Level].index(each.level))


def _diagnostics(found: ChangeResult) -> Iterator[Diagnostic]:
    result = found.result
    yield from _of_omissions(found)
    notes = (each for each in found.notes if each.severity in _SHOWN and not each.accepted)
    yield from (note_diagnostic(group, result) for group in joined(notes))
    rules = {each.rule for each in result.notes}
    cells = [each for each in findings(result.answers) if each.name not in rules]
    for alert in alerts(each for each in cells if each.name == CHANGE.name):
        yield _of_applying(alert.first, found)
    yield from diagnostics_of(result, [each for each in cells if each.name != CHANGE.name])


def _of_omissions(found: ChangeResult) -> Iterator[Diagnostic]:
    result = found.result
    errors = found.change.errors
    yield from (Diagnostic(level=Level.ERROR, code="refused", title=sentence(each)) for each in result.new_refusals)
    for first, *others in grouped((each.detail, each) for each in errors.new).values():  # units may share a base
        names = (f"{each.kind} {each.name}" for each in others)
        also = tuple(OtherSubject(name, f"{name} does not render") for name in names)
        yield attrs.evolve(_of_unit("render-error", "does not render", first), also=also)
    yield from (_of_unit("download-failed", "could not be downloaded", each) for each in errors.downloads)
    said = {*result.new_refusals, *errors.new, *errors.downloads}
    titles = [unread_before(each, found) for each in result.unrendered if each not in said]
    failing = result.coverage.omitted if result.is_strict else result.coverage.missing
    failing = [each for each in failing if each not in said and each.reason is not Reason.DOWNLOAD]
    if failing and not result.is_strict and missing_part(result.coverage):
        titles.append(missing_part(result.coverage).removesuffix("."))
    else:
        titles += map(sentence, failing)
    yield from (Diagnostic(level=Level.ERROR, code="not-read", title=each) for each in titles)


def _of_unit(code: str, what: str, omission: Omission) -> Diagnostic:
    return Diagnostic(
        level=Level.ERROR,
        code=code,
        title=f"{omission.kind} {omission.name} {what}",
        place=str(omission.source or ""),
        details=(("reason", omission.detail),),
    )


def _of_applying(answer: Answer, found: ChangeResult) -> Diagnostic:
    """A finding of the event `change`. If it never ends, and any rollout has it, that one's cause and fix apply."""
    level = Level.ERROR if answer.key in found.result.failing else Level.WARNING
    rollouts = (each for each in findings(found.ordinary.answers) if (each.name, each.about) == (ROLLOUT, answer.about))
    same = [each for each in rollouts if each.seconds == answer.seconds == FOREVER]
    for cause in diagnostics_of(found.ordinary, same) if same else ():
        with_fix = "".join(each.with_fix for each in cause.effects[-1:])
        details = tuple(each for each in cause.details if each[0] != "reason" or each[1] not in answer.text)
        return attrs.evolve(
            cause, level=level, effects=(Impact("this change", answer.text, with_fix),), details=details
        )
    return Diagnostic(
        level=level,
        code="harmful-change",
        title=answer.text,
        place=f"{answer.file}:{answer.line}" if answer.file else "",
        details=(("help", answer.change),) if answer.change else (),
    )
