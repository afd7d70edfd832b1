"""The table of `check --event`, and what its words mean."""

from collections.abc import Iterator, Sequence
from typing import NamedTuple

from clusterproof.checker.reports.conclusion.answers import all_findings
from clusterproof.checker.reports.conclusion.flux_controllers import FLUX, flux_controllers
from clusterproof.checker.reports.conclusion.headline import added_faults
from clusterproof.checker.reports.conclusion.report_data import ReportData
from clusterproof.checker.reports.terminal.caveats import caveats_of
from clusterproof.checker.reports.terminal.proof_basis import merged_limits
from clusterproof.checker.reports.terminal.table_layout import GAP, table_lines
from clusterproof.checker.request.question import RECOVERY_PROPERTIES
from clusterproof.checker.results.cell import (
    LIMITED,
    MAY_WAIT,
    NONE_FOUND,
    NOT_ASKED,
    SEE_ERROR,
    SIMULATED,
    SIMULATED_WAIT,
    UNCHANGED,
    ZONE_LOST,
    CellKey,
    EventCell,
)
from clusterproof.checker.results.verdict import Verdict
from clusterproof.groups import grouped
from clusterproof.wording import series

MAX_ROWS = 8

_FAILS, _IS_OPEN, _IS_EXPECTED, _HAS_LIMIT, _IS_FINE = range(5)
"""The ranks of rows: how much attention each needs, the most first."""
_RANKS = {"ERROR": _FAILS, "REFUTED": _FAILS, SEE_ERROR: _FAILS, "UNDETERMINED": _IS_OPEN}
_RANKS |= dict.fromkeys((LIMITED, SIMULATED, SIMULATED_WAIT), _HAS_LIMIT)
_LEGEND = {
    SIMULATED: "The workload recovered in simulations, which are not a proof.",
    SEE_ERROR: "The workload has an error that the search does not cover, so nothing is proved about it.",
    "known": "A known finding is in the baseline or the earlier version, so it does not fail the run.",
    UNCHANGED: "The change does not affect the recovery of the workload, so it was not checked.",
    NOT_ASKED: "The workload was not checked under this event. For example, it is a Job, or has 0 replicas.",
}


class Row(NamedTuple):
    """A workload, with the text of each cell."""

    rank: int
    name: str
    words: tuple[str, ...]


def table_rows(outcome: ReportData) -> tuple[list[str], list[Row]]:
    """The events, and the rows in the order in which they need attention."""
    by_workload = grouped((each.workload, each) for each in outcome.shown.cells)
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


def _short_rows(outcome: ReportData) -> list[Row]:
    """The rows that were asked about. Those of Flux's controllers that pass become one, with their weakest words."""
    rows, flux = [each for each in table_rows(outcome)[1] if set(each.words) != {NOT_ASKED}], flux_controllers(outcome)
    passing = [each for each in rows if each.name in flux and each.rank >= _HAS_LIMIT]
    if len(passing) < 2:
        return rows

    def strength(word: str) -> tuple[bool, bool, bool]:
        return word == NOT_ASKED, word == Verdict.PROVED.value, word != MAY_WAIT

    words = tuple(min(column, key=strength) for column in zip(*(each.words for each in passing), strict=True))
    name = FLUX if len(passing) == len(flux) else "Flux's other controllers"
    return [*(each for each in rows if each not in passing), Row(_IS_FINE, name, words)]


def fits_a_screen(outcome: ReportData) -> bool:
    """Whether the first screen has a row for every workload."""
    return len(_short_rows(outcome)) <= MAX_ROWS


def _failing(outcome: ReportData) -> set[str]:
    return {each.about for each in outcome.answers if each.after and each.fails}


def limited_cells_on_screen(outcome: ReportData) -> set[CellKey]:
    """The cells that the first screen shows as `PROVED, but`."""
    limited, failing = {each.key for each in outcome.shown.cells if each.printed_word == LIMITED}, _failing(outcome)
    return limited if fits_a_screen(outcome) else {(name, event) for name, event in limited if name in failing}


def event_table(outcome: ReportData, *, is_whole: bool) -> Iterator[str]:
    """A row for each workload and a column for each event. A long table keeps only the rows that fail."""
    events, rows = table_rows(outcome)
    if not is_whole:
        failing = _failing(outcome)
        rows = _short_rows(outcome) if fits_a_screen(outcome) else [e for e in rows if e.name in failing]
    shown = [each for number, each in enumerate(rows) if is_whole or number < MAX_ROWS or each.rank == _FAILS]
    if shown:
        terminal = outcome.terminal.with_full_names if is_whole else outcome.terminal
        headings = tuple(events)
        yield from table_lines(headings, [each.name for each in shown], [each.words for each in shown], terminal)
    if rest := rows[len(shown) :]:
        yield f"{GAP}and {len(rest)} more without a verdict"


def meaning(outcome: ReportData) -> str:
    """The question that the table answers."""
    subject = outcome.subject
    names = [each for each in subject.named if subject.omits_recovery or each not in RECOVERY_PROPERTIES]
    named = f"{series(names)} {'holds' if len(names) == 1 else 'hold'}" if names else ""
    claim = " and ".join(filter(None, ["" if subject.omits_recovery else "the pods come back", named]))
    if outcome.result.coverage is not None:
        return f'Random runs tested whether {claim}. The result "{NONE_FOUND}" is not a proof.'
    only = " Full recovery was not checked." if subject.omits_recovery else ""
    if subject.request.named_disruptions:
        return f"The table shows whether {claim}.{only}"
    faults = added_faults(outcome)
    also = f", alone or together with {faults}" if faults else ""
    if all(each.word not in (Verdict.PROVED.value, LIMITED) for each in outcome.shown.cells):
        return f"The table shows whether {claim} after one event{f' with {faults}' if faults else ''}."
    if subject.omits_recovery:
        return f"PROVED means only that {claim} if one event happens{also}.{only}"
    return f"PROVED means that {claim} after one event{also}."


def qualifications(outcome: ReportData) -> Iterator[tuple[str, list[str]]]:
    """All caveats of the table, each under the word of the cells that it is about."""
    cells = outcome.shown.cells
    yield MAY_WAIT, [*_waiting_lines([each for each in cells if each.may_wait])]
    if cells:
        simulated = {each.key for each in cells if each.word == SIMULATED}
        caveats = caveats_of(outcome.shown, len(cells), lambda limit: limit)
        others = (each for each in outcome.subject.input_limits if each not in outcome.shown.shown_caveats)
        yield "but", [*(e.text for e in caveats if e.cells - simulated), *map(str, merged_limits(others, len(cells)))]
        yield SIMULATED, [each.text for each in caveats if each.cells <= simulated]


def legend(outcome: ReportData) -> Iterator[tuple[str, list[str]]]:
    """The meaning of the words in the cells that neither a verdict nor a passage explains."""
    words = {word for row in table_rows(outcome)[1] for text in row.words for word in text.split(", ")}
    yield from ((word, [text]) for word, text in _LEGEND.items() if word in words)


def _waiting_lines(waiting: Sequence[EventCell]) -> Iterator[str]:
    """Why pods may wait, and what to do about it. Causes with the same advice share a line."""
    if not waiting:
        return
    from clusterproof.checker.reports.terminal.wait_advice import advice_for, how_to_fail  # loads the model

    for advice, cells in grouped((advice_for(each), each) for each in waiting).items():
        excused = ((("zone" if e.event == ZONE_LOST else "node", e.excuse), e.workload) for e in cells)
        causes = (
            f"Pods of {series(own)} may stay down until the lost {unit} returns, because {why}."
            for (unit, why), own in grouped(dict.fromkeys(excused).keys()).items()
        )
        yield " ".join((*causes, advice))
    yield how_to_fail(waiting)
