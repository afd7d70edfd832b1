"""The diagnostics for what a change brings."""

from collections.abc import Iterable, Iterator

import attrs

from clusterproof.checker.k8s.drill.change.environments import Review
from clusterproof.checker.k8s.drill.change.headline import environment_name
from clusterproof.checker.k8s.drill.change.judging import ROLLOUT
from clusterproof.checker.k8s.drill.change.run import ChangeResult
from clusterproof.checker.k8s.drill.change.unchecked import unread_before
from clusterproof.checker.k8s.drill.model.outcome import FOREVER
from clusterproof.checker.k8s.drill.report.coverage import missing_part
from clusterproof.checker.k8s.drill.report.diagnostics import diagnostics_of
from clusterproof.checker.k8s.drill.report.note_diagnostics import note_diagnostic
from clusterproof.checker.k8s.drill.report.notes import joined
from clusterproof.checker.k8s.drill.result import DrillResult
from clusterproof.checker.k8s.events.catalogue import CHANGE
from clusterproof.checker.k8s.mistakes.notes import Severity
from clusterproof.checker.reports.conclusion.answers import Answer, alerts, findings
from clusterproof.checker.reports.diagnostics.diagnostic import Diagnostic, FlawKey, Impact, Level
from clusterproof.checker.reports.diagnostics.news import NOT_READ
from clusterproof.checker.reports.diagnostics.of_checks import of_gap
from clusterproof.checker.reports.diagnostics.of_sources import (
    omission_keys,
    render_error_diagnostics,
    source_diagnostic,
)
from clusterproof.checker.request.omissions import sentence
from clusterproof.checker.results.codes import CODES, Rank
from clusterproof.groups import grouped
from clusterproof.models.kubernetes.api.omissions import Omission, Reason
from clusterproof.wording import listed

_SHOWN = (Severity.ERROR, Severity.MISTAKE, Severity.WARNING, Severity.QUESTION)


def review_diagnostics(review: Review) -> list[Diagnostic]:
    """Those of all environments, errors first. One that several environments have stands once."""
    failing = unread_environments(review)
    found = [*failing, *((one, name) for name, each in review.shown.items() for one in change_diagnostics(each))]
    merged: list[Diagnostic] = []
    for diagnostic, names in grouped(found).items():
        where = f" (in {listed(map(environment_name, dict.fromkeys(names)))})"
        is_obvious = not review.has_choice or (len(review.shown) == 1 and not failing)
        also = tuple(attrs.evolve(each, title=each.title + where) for each in diagnostic.also)
        merged.append(diagnostic if is_obvious else attrs.evolve(diagnostic, title=diagnostic.title + where, also=also))
    return sorted(merged, key=lambda each: [*Level].index(each.level))


def unread_environments(review: Review) -> list[tuple[Diagnostic, str]]:
    """A diagnostic for each environment that fails the run because it or a source cannot be read, with its name."""
    scope = review.scope
    failing = {**scope.broken, **(scope.unreadable if scope.is_strict else {})}
    found = [(Diagnostic(level=Level.ERROR, code=NOT_READ, title=why), name) for name, why in failing.items()]
    return [*found, *((of_gap(gap), name) for name, gap in scope.unanswered.items())]


def change_diagnostics(found: ChangeResult, *, is_joined: bool = True) -> Iterator[Diagnostic]:
    """Those of one environment. is_joined: as in `diagnostics_of`."""
    result = found.result
    yield from _of_omissions(found)
    notes = (each for each in found.notes if each.severity in _SHOWN and not each.accepted)
    yield from (note_diagnostic(group, result) for group in joined(notes))
    rules = {each.rule for each in result.notes}
    cells = [each for each in findings(result.answers) if each.name not in rules]
    for alert in alerts(each for each in cells if each.name == CHANGE.name):
        yield of_applying(alert.first, found)
    yield from diagnostics_of(result, [each for each in cells if each.name != CHANGE.name], is_joined=is_joined)


def _of_omissions(found: ChangeResult) -> Iterator[Diagnostic]:
    result = found.result
    errors = found.change.errors
    for each in result.new_refusals:
        yield Diagnostic(level=Level.ERROR, code="refused", title=sentence(each), keys=omission_keys("refused", [each]))
    yield from render_error_diagnostics(errors.new)
    yield from (source_diagnostic("download-failed", "could not be downloaded", each) for each in errors.downloads)
    said = {*result.new_refusals, *errors.new, *errors.downloads}
    yield from (_not_read(unread_before(each, found), []) for each in result.unrendered if each not in said)
    failing = result.coverage.omitted if result.is_strict else result.coverage.missing
    failing = [each for each in failing if each not in said and each.reason is not Reason.DOWNLOAD]
    if failing and not result.is_strict and missing_part(result.coverage):
        yield _not_read(missing_part(result.coverage).removesuffix("."), failing)
    else:
        yield from (_not_read(sentence(each), [each]) for each in failing)


def _not_read(title: str, omitted: Iterable[Omission]) -> Diagnostic:
    return Diagnostic(level=Level.ERROR, code=NOT_READ, title=title, keys=omission_keys(NOT_READ, omitted))


def _with_defects(key: FlawKey, ordinary: DrillResult) -> FlawKey:
    """A check installs the new version afresh. If pods never run even then, it reports that, and no stuck rollout."""
    causes = (each.cause for each in ordinary.harms if each.cause.workload in key.objects)
    defects = (each.code for each in causes if CODES[each.code].rank is Rank.BROKEN)
    return attrs.evolve(key, codes=tuple(dict.fromkeys((*key.codes, *defects))))


def of_applying(answer: Answer, found: ChangeResult) -> Diagnostic:
    """A finding of the event `change`. If it never ends, and any rollout has it, that one's cause and fix apply."""
    level = Level.ERROR if answer.key in found.result.failing else Level.WARNING
    rollouts = (each for each in findings(found.ordinary.answers) if (each.name, each.about) == (ROLLOUT, answer.about))
    same = [each for each in rollouts if each.seconds == answer.seconds == FOREVER]
    for cause in diagnostics_of(found.ordinary, same) if same else ():
        with_fix = "".join(each.with_fix for each in cause.effects[-1:])
        details = tuple(each for each in cause.details if each[0] != "reason" or each[1] not in answer.text)
        effects = (Impact("this change", answer.text, with_fix),)
        keys = tuple(_with_defects(each, found.ordinary) for each in cause.keys)
        return attrs.evolve(cause, level=level, effects=effects, details=details, keys=keys)
    is_dead = answer.seconds == FOREVER and not answer.is_stuck  # if it has lost its pods, a check says so
    return Diagnostic(
        level=level,
        code="harmful-change",
        title=answer.text,
        place=f"{answer.file}:{answer.line}" if answer.file else "",
        details=(("help", answer.change),) if answer.change else (),
        keys=(FlawKey(("wrong-selector",), (answer.about,)),) if is_dead else (),
    )
