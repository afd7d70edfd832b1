"""The outages that remain after all fixes."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from math import inf

from clusterproof.checker.drill.fixes.application_drill import ApplicationResult
from clusterproof.checker.drill.model.events import Event
from clusterproof.checker.drill.model.outcome import Grade, ServiceResult
from clusterproof.checker.drill.outcomes.entry_points import same_outage
from clusterproof.checker.drill.plan.second_pods import Twice
from clusterproof.checker.drill.report.story import action_text
from clusterproof.checker.drill.report.table import some_names
from clusterproof.checker.drill.report.words import duration, length
from clusterproof.checker.render.escape import printable
from clusterproof.checker.reports.terminal import Terminal

MAX_LINES = 6
HOUR = 3600

_HINTS = {
    Twice.STOPS_FIRST: "If old and new pods may run side by side, remove the strategy Recreate and drill again.",
    Twice.OF_AN_OPERATOR: "If an operator makes the pods, raise their number in the object that it reads.",
    Twice.HAS_DATA: "More pods help only where the application copies its data to them.",
}
"""A hint for workloads with one pod, by the reason why no second pod is proposed."""
_MAY_KEEP_NO_DATA = "If a workload only looks like a data store, say --twice NAME and drill again."


def remaining_outages(
    drilled: Sequence[ApplicationResult],
    events: Sequence[Event],
    names: Mapping[str, str],
    terminal: Terminal,
    *,
    verbose: bool,
) -> Iterator[str]:
    """List the remaining outages, and why no second pod is proposed. Equal ones are combined unless verbose."""
    found: dict[tuple[str, str], list[str]] = {}
    rows = {row.name: row for one in drilled for row in (*one.fixed_entry_points, *one.fixed_rows)}
    for one in drilled:
        for row in _with_own_outages(one, rows):
            outages = _outages(row, events) if row.broken is None else ""
            if outages:
                why = next((one.single_pods[name] for name in row.workloads if name in one.single_pods), None)
                kind = why and why.reason + (f" ({why.detail})" if verbose and why.detail else "")
                alone = row.name if verbose else ""
                text = f"{outages} (no second pod: {kind})" if kind else outages
                needed = dict.fromkeys(names[name] for each in row.outcomes.values() for name in each.fails_with)
                text += f" (fails with {some_names([*needed])})" if needed else ""
                found.setdefault((text, alone), []).append(names[row.name])
    if not found:
        return
    if any(one.questions for one in drilled):
        yield "Until you answer, these outages remain:"
    else:
        yield "These outages remain:" if any(one.fixes for one in drilled) else "No change was found that helps:"
    shown = list(found.items())[: None if verbose else MAX_LINES]
    for (outages, _), who in shown:
        yield from terminal.row("", f"{some_names(who)}: {printable(outages)}", 3)
    if len(found) > len(shown):
        yield f"   and {len(found) - len(shown)} more; -v shows all"


def _with_own_outages(one: ApplicationResult, rows: Mapping[str, ServiceResult]) -> Iterator[ServiceResult]:
    """The fixed rows of an application, without the addresses that only repeat another row's outages."""
    for row in one.fixed_entry_points:
        if any(each.is_outage and not same_outage(row, event, rows) for event, each in row.outcomes.items()):
            yield row
    yield from one.fixed_rows


def remaining_hints(
    drilled: Sequence[ApplicationResult], refused: Collection[tuple[str, str]], terminal: Terminal
) -> Iterator[str]:
    """Hints for the outages that remain after all fixes. refused: (Service, event) of the unaccepted outages."""
    left: dict[str, float] = {}
    hints: dict[str, None] = {}
    for one in drilled:
        for row in (*one.fixed_entry_points, *one.fixed_rows):
            outages = [o for event, o in row.outcomes.items() if o.is_outage and (row.name, event) in refused]
            if outages and row.broken is None:
                left[row.name] = max(inf if o.stuck else o.seconds for o in outages)
                reasons = [one.single_pods[name] for name in row.workloads if name in one.single_pods]
                hints |= dict.fromkeys(_HINTS.get(why.answer, "") for why in reasons)
                hints |= dict.fromkeys(_MAY_KEEP_NO_DATA for why in reasons if why.detail)
    for hint in filter(None, hints):
        yield from terminal.row("", hint, 3)
    if left:
        name, seconds = next(iter(left.items()))
        yield "   If this is fine, accept it:" if len(left) == 1 else "   Accept what is fine, for example:"
        yield f'     --accept "{printable(name)}: any<={duration(seconds if seconds < HOUR else inf)}"'


def _outages(row: ServiceResult, events: Sequence[Event]) -> str:
    """The outages of a Service, the longest first; events of the same length together."""
    alike: dict[str, list[str]] = {}
    left = [(fact, " ".join(event.heading)) for event in events for fact in row.outcomes[event.name].facts]
    for outcome, name in sorted(left, key=lambda each: each[0].badness, reverse=True):
        if outcome.is_outage:
            endless = {
                Grade.NEVER: f"until you {action_text(outcome)}",
                Grade.UNFINISHED: f"does not end: {action_text(outcome).rstrip('.')}",
            }
            lasts = endless.get(outcome.grade) or length(outcome)
            alike.setdefault(lasts, []).append(name)
    return "; ".join(f"{', '.join(same)} {lasts}" for lasts, same in alike.items())
