"""What the reports say about events: the table of `check --event`, and the warning of a command without events."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import NamedTuple

import attrs

from clusterproof.checker.render.escape import printable
from clusterproof.checker.reports.conclusion.answers import all_findings
from clusterproof.checker.reports.conclusion.report_data import ReportData
from clusterproof.checker.reports.diagnostics.findings import COLUMN, MAX_OBJECTS, findings
from clusterproof.checker.reports.terminal.proof_basis import merged_limits
from clusterproof.checker.reports.terminal.table_layout import GAP, table_layout
from clusterproof.checker.reports.terminal.wait_advice import advice_for, how_to_fail
from clusterproof.checker.reports.words import command_of
from clusterproof.checker.results.cell import (
    LIMITED,
    MAY_WAIT,
    NONE_FOUND,
    NOT_ASKED,
    SIMULATED,
    SIMULATED_WAIT,
    ZONE_LOST,
    EventCell,
)
from clusterproof.checker.results.verdict import Verdict
from clusterproof.groups import grouped
from clusterproof.wording import counted, limited, listed, series, some_of

MAX_NAMES = 3
MAX_LIMITS = 5

_FAILS, _IS_OPEN, _IS_EXPECTED, _HAS_LIMIT, _IS_FINE = range(5)
"""The ranks of rows: how much attention each needs, the most first."""
_RANKS = {"ERROR": _FAILS, "REFUTED": _FAILS, "UNDETERMINED": _IS_OPEN}
_RANKS |= dict.fromkeys((LIMITED, SIMULATED, SIMULATED_WAIT), _HAS_LIMIT)


class Row(NamedTuple):
    """A workload or a number of them, with the text of each cell."""

    rank: int
    name: str
    words: tuple[str, ...]


def table_rows(outcome: ReportData) -> tuple[list[str], list[Row]]:
    """The events, and the rows in the order in which they need attention."""
    by_workload = grouped((each.workload, each) for each in outcome.result.cells)
    longest_first = sorted(by_workload.values(), key=len, reverse=True)
    events = [*dict.fromkeys(each.event for row in longest_first for each in row)]
    states = grouped(((each.about, each.after), each.state) for each in all_findings(outcome.answers))
    rows = []
    for name, cells in by_workload.items():
        expected = {e.event: states[e.key][0] for e in cells if e.word == "REFUTED" and "finding" not in states[e.key]}
        words = {each.event: each.printed_word for each in cells}
        words |= {event: f"{words[event]}, {state}" for event, state in expected.items()}
        rank = min(_IS_EXPECTED if event in expected else _RANKS.get(word, _IS_FINE) for event, word in words.items())
        rows.append(Row(rank, name, tuple(words.get(event, NOT_ASKED) for event in events)))
    return events, sorted(rows)


def event_table(outcome: ReportData, limit: int | None = None) -> Iterator[str]:
    """A row for each workload and a column for each event, and then what the cells mean.

    limit: beyond it, rows without a failure are counted. With any limit, those without a verdict are left out.
    """
    events, rows = table_rows(outcome)
    if limit is not None:
        rows = _shortened([each for each in rows if set(each.words) != {NOT_ASKED}], limit)
    if rows:
        layout = table_layout(events, [each.name for each in rows], [each.words for each in rows], outcome.terminal)
        yield from layout.lines
        yield ""
        yield from outcome.terminal.row("", printable(meaning(outcome)), len(GAP))
        if limit is None:
            names = [f"{short} is {full}" for short, full in layout.abbreviated]
            yield from outcome.terminal.with_full_names.rows([("names", names)], COLUMN)
    yield from outcome.terminal.rows(qualifications(outcome, is_whole=limit is None), COLUMN)


def _shortened(rows: list[Row], limit: int) -> list[Row]:
    """Count equal rows until the table is short enough, first those that need the least attention."""
    shown = rows
    for rank in range(_IS_FINE, _FAILS, -1):
        if len(shown) <= limit:
            break
        shown = [each for each in rows if each.rank < rank]
        alike = grouped((each.words, each) for each in rows if each.rank >= rank)
        for first, *others in sorted(alike.values(), key=lambda each: (each[0].rank, len(each))):
            name = counted(len(others) + 1, "other workload" if shown else "workload")
            shown.append(first._replace(name=name) if others else first)
    return shown


def meaning(outcome: ReportData) -> str:
    """The question that the table answers."""
    subject = outcome.subject
    named = f"{series(subject.named)} {'holds' if len(subject.named) == 1 else 'hold'}" if subject.named else ""
    claim = " and ".join(filter(None, ["" if subject.omits_recovery else "the pods come back", named]))
    data = "Stored data is not checked."
    if outcome.result.coverage is not None:
        return f'Random scenarios tested whether {claim}. The result "{NONE_FOUND}" is not a proof.'
    if all(each.word not in (Verdict.PROVED.value, LIMITED) for each in outcome.result.cells):
        return f"The table shows whether {claim} after one event. {data}"
    if subject.omits_recovery:
        return f"PROVED means only that {claim} if one event happens. Full recovery was not checked."
    return f"PROVED means that {claim} after one event. {data}"


def qualifications(outcome: ReportData, *, is_whole: bool) -> Iterator[tuple[str, list[str]]]:
    """What the words in the cells mean for this run, each under its heading."""
    cells = outcome.result.cells
    names = len(cells) if is_whole else MAX_NAMES
    yield MAY_WAIT, [*_waiting_lines([each for each in cells if each.may_wait], names)]
    lines = [*map(str, merged_limits(outcome.own_limits if cells else (), names))]
    yield "but", lines if is_whole else limited(lines, MAX_LIMITS, "more, shown with -v")
    if any(each.after and each.state == "known" for each in outcome.answers):
        yield "known", ["A known finding is in the baseline or the earlier version, so it does not fail the run."]


def _waiting_lines(waiting: Sequence[EventCell], names: int) -> Iterator[str]:
    """Why pods may wait, and what to do about it. Causes with the same advice share a line."""
    for advice, cells in grouped((advice_for(each), each) for each in waiting).items():
        excused = ((("zone" if e.event == ZONE_LOST else "node", e.excuse), e.workload) for e in cells)
        causes = (
            f"Pods of {some_of(own, names)} may stay down until the lost {unit} returns, because {why}."
            for (unit, why), own in grouped(dict.fromkeys(excused).keys()).items()
        )
        yield " ".join((*causes, advice))
    if waiting:
        yield how_to_fail(waiting)


def unrecovered_sections(outcome: ReportData, limit: int | None = None) -> Iterator[list[str]]:
    """What never recovers from an event that the user has not asked about, with its cause and its fix."""
    terminal, found = outcome.terminal, findings(outcome.result.unrecovered)
    for finding in found[:limit]:
        events = tuple(dict.fromkeys(event for trace in finding.traces for event in trace.events))
        objects = some_of(finding.objects, MAX_OBJECTS)
        text = f"{objects} did not recover in a simulation of the event {series(events, 'or')}."
        command = command_of(attrs.evolve(outcome.asked, events=events), outcome.command)
        yield [
            *terminal.row("WARNING", printable(text), COLUMN),
            *finding.cause_lines(terminal),
            *finding.fix_lines(terminal, outcome.subject.applied),
            f"  {'check':<{COLUMN - 2}}To include this event: {printable(command)}",
        ]
    if limit is not None and found[limit:]:
        objects = listed(dict.fromkeys(name for each in found[limit:] for name in each.objects), MAX_OBJECTS)
        yield terminal.row("WARNING", printable(f"{len(found) - limit} more, shown with -v: {objects}"), COLUMN)
