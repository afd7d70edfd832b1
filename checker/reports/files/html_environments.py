"""One page for several environments."""

from collections.abc import Mapping

from attrs import evolve

from clusterproof.checker.render.html.document import Cell, Document, Table
from clusterproof.checker.reports.files.html_report import diagnostic_card
from clusterproof.checker.reports.report_files import Report


def joined_document(first: Report, reports: Mapping[str, Report]) -> Document:
    """The page of the first of some reports, with the rows, cards and details of all.

    first: the report of the default environment, which need not be one of them.
    """
    pages = {name: _document(each) for name, each in reports.items()}
    worst, title = next(iter(pages.values())), next(filter(None, (each.title for each in pages.values())), "")
    grades = {each.grade for each in pages.values()}
    rows = [{"Environment": Cell(text=name), **row} for name, each in pages.items() for row in each.table.named_rows]
    cards = [(name, card) for name, each in pages.items() for card in each.cards]
    return evolve(
        worst,
        title=title or f"clusterproof {first.command}",
        grade="waiting" if worst.grade == "good" and "waiting" in grades else worst.grade,
        table=Table.of(rows, (line for each in pages.values() for line in each.table.legend)),
        cards=tuple(evolve(card, title=f"{card.title.removesuffix('.')} (in {name})") for name, card in cards),
        facts=tuple((f"{heading} ({name})", lines) for name, each in pages.items() for heading, lines in each.facts),
    )


def _document(report: Report) -> Document:
    """An environment without a search has no page of its own."""
    if report.document:
        return report.document()
    return Document(
        title="",
        command="",
        headline=report.headline,
        grade=report.conclusion.grade,
        table=Table.of([]),
        heading="What can go wrong",
        cards=tuple(map(diagnostic_card, report.comment().diagnostics if report.comment else ())),
        exit_line=report.conclusion.exit_line(),
    )
