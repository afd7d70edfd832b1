"""One row for each source of a check, so that a wrong guess of what is deployed is seen at once."""

import os
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from typing import TYPE_CHECKING

from attrs import evolve, field

from clusterproof.checker.reports.conclusion.answers import is_expected
from clusterproof.checker.reports.conclusion.report_data import ReportData
from clusterproof.checker.reports.conclusion.unread import errors_of
from clusterproof.checker.reports.diagnostics.diagnostic import Diagnostic, Level
from clusterproof.checker.reports.diagnostics.news import NO_ANSWER, NOT_READ, REFUSED
from clusterproof.checker.request.omissions import summary, unread_count
from clusterproof.checker.results.cell import MAY_WAIT, NONE_FOUND, SIMULATED
from clusterproof.data_classes import frozen
from clusterproof.groups import grouped
from clusterproof.wording import counted, listed, some_of

if TYPE_CHECKING:
    from clusterproof.checker.reports.conclusion.sources import CheckedSource
    from clusterproof.models.kubernetes.api.omissions import Omission

WORDS = FAILED, UNANSWERED, PASSED, UNREAD, SKIPPED = "FAILED", "NO ANSWER", "PASSED", "NOT READ", "SKIPPED"
"""What a row begins with, in the order of the rows."""
MAX_NAMES = 2
_UNREAD = (NOT_READ, REFUSED)
_NO_PROOF = {MAY_WAIT: MAY_WAIT, SIMULATED: "only simulated", NONE_FOUND: "without a proof"}


@frozen(kw_only=True)
class SourceRow:
    """The result for a source."""

    word: str
    name: str
    text: str
    is_shared: bool = field(default=False, eq=False)
    """Whether nothing assigns it to an environment."""

    def __str__(self) -> str:
        return f"{self.word} {self.name}: {self.text}".removesuffix(": ")


def source_rows(outcome: ReportData, diagnostics: Sequence[Diagnostic]) -> list[SourceRow]:
    """The rows of the sources that have workloads, findings or unread parts; none unless there is a table."""
    if not ((outcome.has_table or outcome.has_no_pods) and outcome.sources):
        return []
    from clusterproof.checker.reports.conclusion.sources import concerned  # loads the model

    def about(found: Diagnostic) -> list[CheckedSource]:
        objects = [name for key in found.keys for name in key.objects]
        return concerned(outcome.sources, objects, found.place.rpartition(":")[0])

    def lacking(omission: Omission) -> list[CheckedSource]:
        own = [each for each in outcome.sources if any(omission in unit.omitted for unit in each.units)]
        return own or concerned(outcome.sources, (), omission.source.file if omission.source else "")

    found = grouped((source, each) for each in diagnostics if each.code not in _UNREAD for source in about(each))
    missing = (each for each in outcome.omitted if each.is_unread and (each in outcome.errors or not outcome.since))
    unread = grouped((source, each) for each in missing for source in lacking(each))
    remote = [e for e in unread if e not in found and not _has_cells(e, outcome) and _need_fetch(unread[e])]
    own = (each for each in outcome.sources if each not in remote)
    rows = [row for each in own if (row := _row(each, outcome, found.get(each, ()), unread.get(each, ())))]
    if remote:
        text = _unread_words([one for each in remote for one in unread[each]], "")
        rows.append(SourceRow(word=UNREAD, name=_common_name([each.name for each in remote]), text=text))
    is_explained = any(each.word in (FAILED, UNANSWERED) for each in rows) or outcome.errors
    is_open = any(e.level is Level.ERROR and e.code not in (NO_ANSWER, *_UNREAD) and not about(e) for e in diagnostics)
    if outcome.conclusion.passes or (is_explained and not is_open):
        return rows
    word, why = outcome.conclusion.word, outcome.conclusion.reason.words  # that may be due to any source
    return [evolve(e, word=word, text=f"{e.text}; {why}") if e.word == PASSED else e for e in rows]


def skipped_rows(skipped: Mapping[str, str]) -> list[SourceRow]:
    """One row for each reason why a guess has left out sources. skipped: the reason of each."""
    names = grouped((why, name) for name, why in skipped.items())
    return [SourceRow(word=SKIPPED, name=listed(own, MAX_NAMES), text=why) for why, own in names.items()]


def _has_cells(source: CheckedSource, outcome: ReportData) -> bool:
    return any(each.workload in source.objects for each in outcome.asked_cells)


def _need_fetch(omitted: Sequence[Omission]) -> bool:
    return all(each.needs_fetch for each in omitted)


def _common_name(names: Sequence[str]) -> str:
    """The folder that holds some sources, or else their names."""
    is_comparable = len({*map(os.path.isabs, names)}) == 1
    return (is_comparable and os.path.commonpath(names)) or listed(names, MAX_NAMES)


def _row(
    source: CheckedSource, outcome: ReportData, diagnostics: Sequence[Diagnostic], unread: Sequence[Omission]
) -> SourceRow | None:
    errors = [each for each in diagnostics if each.level is Level.ERROR]
    is_open = any(each.state == "no answer" and each.about in source.objects for each in outcome.answers)
    if errors:
        word, parts = FAILED, [*_error_words(errors, source, outcome)]
    elif not (parts := [*_passed_words(source, outcome)]):
        word = UNREAD
    elif is_open or any(each in errors_of(outcome.subject) for each in unread):
        word = UNANSWERED
    else:
        word = PASSED
    if word == UNREAD and not unread:
        return None
    if word != UNREAD and (warnings := sum(each.level is Level.WARNING for each in diagnostics)):
        parts.append(counted(warnings, "warning"))
    parts += [_unread_words(unread, source.name)] if unread else []
    return SourceRow(word=word, name=source.name, text="; ".join(parts), is_shared=source.shared == source.objects)


def _error_words(errors: Sequence[Diagnostic], source: CheckedSource, outcome: ReportData) -> Iterator[str]:
    """The code of each error, with the objects of the source that it strikes."""
    for code, own in grouped((each.code, each) for each in errors).items():
        objects = dict.fromkeys(key.objects[0] for each in own for key in each.keys if key.objects)
        names = [outcome.terminal.names.sentence(each) for each in objects if each in source.objects]
        yield f"{code} for {some_of(names, MAX_NAMES)}" if names else code


def _passed_words(source: CheckedSource, outcome: ReportData) -> Iterator[str]:
    """The number of workloads, and what keeps them from a plain proof; nothing without workloads."""
    cells = [each for each in outcome.asked_cells if each.workload in source.objects]
    parked = [outcome.terminal.names.sentence(each) for each in outcome.without_pods if each in source.objects]
    without_pods = [f"no pods for {some_of(parked, MAX_NAMES)}"] if parked else []
    if not cells:
        yield from without_pods
        return
    count = counted(len({each.workload for each in cells}), "affected workload" if outcome.since else "workload")
    yield f"{count}, with default values" if any(each.has_default_values for each in source.units) else count
    remarks = {(each.workload, _NO_PROOF[each.word]) for each in cells if each.word in _NO_PROOF}
    own = [each for each in outcome.answers if each.about in source.objects]
    remarks |= {(each.about, f"with {each.state} findings") for each in own if is_expected(each)}
    remarks |= {(each.about, "UNDETERMINED") for each in own if each.state == "no answer"}
    yield from (f"{number:,} {words}" for words, number in sorted(Counter(words for _, words in remarks).items()))
    yield from without_pods


def _unread_words(omitted: Sequence[Omission], source: str) -> str:
    """What is missing and why, with the names of the parts that a download would not bring."""
    first = omitted[0]
    if not omitted[1:] and first.missing_values:
        return f"needs {first.needed_values}" if first.name == source else f"{first.name} needs {first.needed_values}"
    if _need_fetch(omitted):
        return f"{counted(len(omitted), 'part')} {'need' if omitted[1:] else 'needs'} --fetch"
    names = dict.fromkeys(each.name for each in omitted if each.name not in ("", source) and not each.needs_fetch)
    what = summary(omitted) if len({each.reason for each in omitted}) == 1 else unread_count(omitted)
    return f"{what}: {listed(names, MAX_NAMES)}" if names else what
