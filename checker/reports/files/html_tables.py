"""The table on the page of a check: a row for each workload, or else a row for each property."""

from collections.abc import Mapping

from clusterproof.checker.render.html.document import Cell, Grade, Story, Table
from clusterproof.checker.reports.conclusion.answers import is_expected
from clusterproof.checker.reports.conclusion.report_data import ReportData
from clusterproof.checker.reports.terminal.details import why_not
from clusterproof.checker.reports.terminal.event_table import legend, meaning, table_rows
from clusterproof.checker.reports.terminal.proof_basis import with_caveats
from clusterproof.checker.reports.terminal.property_answers import PropertyAnswer, property_answers
from clusterproof.checker.results.cell import LIMITED, MAY_WAIT, NONE_FOUND
from clusterproof.checker.results.trace import Trace
from clusterproof.checker.results.verdict import Verdict
from clusterproof.groups import grouped
from clusterproof.wording import listed

MAX_OBJECTS = 4

Place = tuple[str, str]
"""A workload and an event, or a property and an empty text."""
_WORST_FIRST = (Verdict.ERROR, Verdict.REFUTED, Verdict.UNDETERMINED, Verdict.PROVED, None)
_GRADES: Mapping[str, Grade] = {
    Verdict.ERROR.value: "bad",
    Verdict.REFUTED.value: "bad",
    Verdict.UNDETERMINED.value: "waiting",
    Verdict.PROVED.value: "good",
    LIMITED: "accepted",
    MAY_WAIT: "accepted",
}


def traces_of_table(outcome: ReportData) -> dict[Place, Trace]:
    """The trace that each cell leads to: if possible, one that is neither accepted nor known."""
    answered = sorted(outcome.judgement.answered, key=lambda each: is_expected(each.answer))
    places = (((each.about, each.after) if outcome.has_table else (one.name, ""), one) for each, one in answered)
    traces = grouped(
        (place, trace) for place, one in places if place[1] or not outcome.has_table for trace in one.traces
    )
    return {place: own[0] for place, own in traces.items()}


def answer_table(outcome: ReportData, stories: Mapping[Place, Story | None]) -> Table:
    """The table, the worst row first. stories: those of the `traces_of_table`."""
    return _event_table(outcome, stories) if outcome.has_table else _property_table(outcome, stories)


def _cell(word: str, story: Story | None) -> Cell:
    is_excused = word.startswith(f"{Verdict.REFUTED.value}, ")
    return Cell(text=word, grade="accepted" if is_excused else _GRADES.get(word, ""), story=story)


def _event_table(outcome: ReportData, stories: Mapping[Place, Story | None]) -> Table:
    """The table of the terminal, with all its rows."""
    events, rows = table_rows(outcome)
    return Table(
        headings=("Workload", *events),
        rows=tuple(
            (Cell(text=name), *(_cell(word, stories.get((name, e))) for e, word in zip(events, words, strict=True)))
            for _, name, words in rows
        ),
        legend=(
            f"{meaning(outcome)} Stored data is not checked.",
            *(f'"{word}": {line}' for word, lines in legend(outcome) for line in lines),
        ),
    )


def _property_table(outcome: ReportData, stories: Mapping[Place, Story | None]) -> Table:
    """Many built-in properties do not apply to a cluster, so only a specification has rows without a verdict."""
    answers = (each for each in property_answers(outcome) if each.verdict or not outcome.subject.is_cluster)
    return Table.of(
        [
            {
                "Answer": _cell(_word(each, outcome), stories.get((each.name, ""))),
                "Property": Cell(text=each.name),
                "Objects": Cell(text=_objects(each)),
                "Meaning": Cell(text=outcome.terminal.names.sentence(_meaning(each))),
            }
            for each in sorted(answers, key=lambda each: _WORST_FIRST.index(each.verdict))
        ]
    )


def _word(answer: PropertyAnswer, outcome: ReportData) -> str:
    """As in a cell, a refutation that fails no run says why."""
    own = [
        each for each, one in outcome.judgement.answered if one.name == answer.name and one.verdict is answer.verdict
    ]
    is_excused = answer.verdict is Verdict.REFUTED and own and all(map(is_expected, own))
    return f"{answer.word}, {own[0].state}" if is_excused else answer.word


def _objects(answer: PropertyAnswer) -> str:
    """A search that has not ended does not know which of the possible pods ever exist."""
    names = (one.object_name for one in answer.results)
    if answer.verdict is Verdict.UNDETERMINED:
        names = ("pods" if name.startswith("Pod/") else name for name in names)
    return listed(dict.fromkeys(names), MAX_OBJECTS)


def _meaning(answer: PropertyAnswer) -> str:
    """The description of a property with its caveats, or the reason why it has no answer."""
    first = next((one for one in answer.results if not one.found_nothing), answer.results[0])
    text = first.doc
    if answer.verdict is None:
        text = why_not(first) or text
    elif answer.verdict in (Verdict.ERROR, Verdict.UNDETERMINED) and answer.word != NONE_FOUND:
        text = first.reason or text
    return with_caveats(" ".join(text.split()), dict.fromkeys(each for one in answer.results for each in one.caveats))
