"""The overlaps as a page for browsers."""

from collections.abc import Iterable, Mapping, Sequence

import attrs

from clusterproof.checker.k8s.overlaps.replaying import first_state_of
from clusterproof.checker.k8s.overlaps.report import words
from clusterproof.checker.k8s.overlaps.result import ApplicationResult, Finding
from clusterproof.checker.k8s.overlaps.run import OverlapPlan, OverlapResult
from clusterproof.checker.k8s.overlaps.traces import compiled_from
from clusterproof.checker.render.html.document import Card, Cell, Document, Facts, Grade, Table
from clusterproof.checker.reports.conclusion.answers import Answer, State
from clusterproof.checker.reports.diagnostics.change_diffs import snippet_of
from clusterproof.checker.reports.files.trace_story import trace_story

_GRADES: Mapping[State, Grade] = {
    "finding": "bad",
    "no answer": "waiting",
    "accepted": "accepted",
    "known": "accepted",
    "holds": "good",
}


def overlaps_document(result: OverlapResult, answers: Sequence[Answer], command: str, grade: Grade) -> Document:
    """The page. command: what the user has typed."""
    rows = []
    for each in answers:
        state = Cell(text="no finding" if each.state == "holds" else each.state, grade=_GRADES.get(each.state, ""))
        texts = {"Property": each.name, "Objects": each.about, "Meaning": each.text}
        rows.append({"Answer": state} | {heading: Cell(text=text) for heading, text in texts.items()})
    return Document(
        title="clusterproof explore: overlaps",
        command=command,
        headline=words.headline(result),
        grade=grade,
        table=Table.of(rows),
        heading="What can go wrong",
        cards=tuple(_card(each, one, result.plan) for one in result.applications for each in one.findings),
        passages=_facts([*words.named_rows(result, len(result.plan.subjects)), *words.scope_rows(result)]),
    )


def with_properties(own: Document, other: Document, grade: Grade, first_line: str) -> Document:
    """One page for the overlaps and for the search of the properties that the user has named.

    first_line: that of this search, if it fails the run.
    """
    return attrs.evolve(
        own,
        headline=" ".join(filter(None, (first_line, own.headline, other.subtitle))),
        grade=grade,
        table=Table.of([*own.table.named_rows, *other.table.named_rows], other.table.legend),
        cards=own.cards + other.cards,
        passages=own.passages + other.passages,
        facts=other.facts,
    )


def _facts(rows: Iterable[words.Row]) -> Facts:
    return tuple((heading.capitalize(), tuple(lines)) for heading, lines in rows if any(lines))


def _card(finding: Finding, application: ApplicationResult, plan: OverlapPlan) -> Card:
    title = words.finding_text(finding, finding.subjects[0])
    rows = [("window", words.window_lines(finding.windows)), *words.cause_rows(finding, plan)]
    facts = _facts([*rows, ("tried", [*words.trial_lines(finding, plan)])])
    card = Card(title=title, facts=facts, code=tuple(map(snippet_of, words.fix_diffs(finding, plan))))
    if finding.trace is None or application.cluster is None:
        return card
    world, _ = first_state_of(finding.trace, application.cluster)
    story = attrs.evolve(trace_story(finding.trace, "", compiled_from(world)), title=title, facts=facts)
    return attrs.evolve(card, stories=(story,))
