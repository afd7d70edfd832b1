"""One page for several environments."""

from __future__ import annotations

from collections.abc import Mapping

from attrs import evolve

from clusterproof.checker.render.html.document import Cell, Document, Table
from clusterproof.checker.reports.files.html_report import check_document, diagnostic_card
from clusterproof.checker.reports.report_files import Report


def joined_document(first: Report, reports: Mapping[str, Report], headline: str, subtitle: str) -> Document:
    """The page for some reports, the worst first. first: that of the default environment, which need not be one."""
    pages = {name: _document(each) for name, each in reports.items()}
    worst, title = next(iter(pages.values())), next(filter(None, (each.title for each in pages.values())), "")
    grades = {each.grade for each in pages.values()}
    return evolve(
        worst,
        title=title or f"clusterproof {first.command}",
        headline=headline,
        subtitle=" ".join(filter(None, (subtitle, worst.subtitle if len(pages) == 1 else ""))),
        grade="waiting" if worst.grade == "good" and "waiting" in grades else worst.grade,
        table=_table({name: each.table for name, each in pages.items()}),
        cards=tuple(evolve(e, title=f"{e.title} (in {name})") for name, each in pages.items() for e in each.cards),
        facts=tuple((f"{heading} ({name})", lines) for name, each in pages.items() for heading, lines in each.facts),
    )


def _document(report: Report) -> Document:
    if report.document:
        return report.document()
    if report.result is not None:
        return check_document(report.result)
    return Document(
        title="",
        command="",
        headline=report.headline,
        grade=report.conclusion.grade,
        table=Table(headings=(), rows=()),
        heading="What can go wrong",
        cards=tuple(map(diagnostic_card, report.comment().diagnostics if report.comment else ())),
    )


def _table(tables: Mapping[str, Table]) -> Table:
    """Environments may have different events, so a cell can be empty."""
    headings = tuple(dict.fromkeys(heading for each in tables.values() for heading in each.headings))
    rows = [(name, dict(zip(each.headings, row, strict=True))) for name, each in tables.items() for row in each.rows]
    return Table(
        headings=("Environment", *headings),
        rows=tuple((Cell(text=name), *(cells.get(e, Cell(text="")) for e in headings)) for name, cells in rows),
        legend=tuple(dict.fromkeys(line for each in tables.values() for line in each.legend)),
    )
