"""The first lines and the comment of `check --from`."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from clusterproof.checker.reports.conclusion.answers import alerts
from clusterproof.checker.reports.conclusion.gaps import Gap
from clusterproof.checker.reports.conclusion.report_data import ReportData
from clusterproof.checker.reports.diagnostics.comment import Item, Summary, conclusion, item_of, warning_items
from clusterproof.checker.reports.words import ADD_RECOVERY
from clusterproof.checker.results.cell import NOT_ASKED, UNCHANGED
from clusterproof.groups import grouped
from clusterproof.wording import counted, listed, some_of


def change_summary(outcome: ReportData, since: str, gaps: Sequence[Gap]) -> Summary:
    """What is new, what has no answer, and how much was searched."""
    new = alerts(outcome.answers)
    answer = conclusion(len(new), "new finding", outcome.why_no_answer, none="no new finding")
    return Summary(
        headline=f"Recovery after the changes since {since}: {answer}.",
        context=" ".join(_extent(outcome)),
        items=[*(item_of("new", each) for each in new), *_other_items(outcome, gaps)],
    )


def _extent(outcome: ReportData) -> Iterator[str]:
    cells = outcome.result.cells
    searched = dict.fromkeys(each.workload for each in cells if each.word not in (UNCHANGED, NOT_ASKED))
    yield from omitted_recovery(outcome)
    done = [f"checked {some_of(searched)}"] if searched else []
    if unchanged := {each.workload for each in cells if each.is_unchanged} - searched.keys():
        done.append(f"skipped {counted(len(unchanged), 'unchanged workload')}")
    if done:
        yield f"This run {', and '.join(done)}."
    if name := chosen_environment(outcome):
        yield f"Only the environment {name} was checked."


def omitted_recovery(outcome: ReportData) -> Iterator[str]:
    """The sentence for a check whose properties replace recovery."""
    if outcome.subject.omits_recovery:
        yield f"The check covers only {some_of(outcome.subject.named)}. {ADD_RECOVERY}"


def chosen_environment(outcome: ReportData) -> str:
    """The environment that was checked; empty if there is no other."""
    request = outcome.subject.request
    chosen = [each.environment for each in request.declarations if len(each.environments) > 1]
    chosen += (each.environment for each in request.rendered.values() if len(each.environments) > 1)
    return next(filter(None, chosen), "")


def _other_items(outcome: ReportData, gaps: Sequence[Gap]) -> Iterator[Item]:
    undecided = grouped((each.reason, each.workload) for each in outcome.result.cells if each.word == "UNDETERMINED")
    for reason, names in undecided.items():
        yield Item("undecided", f"{listed(dict.fromkeys(names))}: {reason}")
    yield from (Item(each.kind, each.text) for each in gaps if each.fails)
    yield from warning_items(outcome.answers)
    for state in ("known", "accepted"):
        if cells := dict.fromkeys(f"{e.about} ({e.after or e.name})" for e in outcome.answers if e.state == state):
            yield Item(state, listed(cells))
    yield from (Item("caveat", str(each)) for each in outcome.result.shown_caveats)
    if names := [each.about for each in gaps if not each.fails]:
        yield Item("left out", listed(names))
