"""Update the tables in README.md and the pictures from results/: `python benchmarks/page.py`."""

from __future__ import annotations

import re
from pathlib import Path

import pictures
import tables
from csv_files import RESULTS, read_rows
from peers import PEERS
from rows import CoresRow, GrowthRow, Row

DOCS = Path(__file__).parent.parent / "docs"
TITLES = {name: peer.title for name, peer in PEERS.items()}


def renew() -> None:
    """Write the tables into the page, and draw the pictures."""
    page = Path(__file__).parent / "README.md"
    page.write_text(with_tables(page.read_text(encoding="utf-8")), encoding="utf-8")
    pictures.draw_side_by_side(_rows(), TITLES, DOCS / "pictures" / "side-by-side.svg")
    pictures.draw_cores(_cores_rows(), DOCS / "pictures" / "cores.svg")


def with_tables(text: str) -> str:
    """Return the page with tables of the saved measurements."""
    text = with_table(text, "side-by-side", tables.as_markdown(tables.side_by_side(_rows(), TITLES)))
    growth = read_rows(RESULTS / "growth.csv", GrowthRow)
    text = with_table(text, "growth", tables.as_markdown(tables.growth(growth)))
    questions = read_rows(RESULTS / "questions.csv", GrowthRow)
    text = with_table(text, "questions", tables.as_markdown(tables.growth(questions, tables.QUESTIONS)))
    commands = read_rows(RESULTS / "commands.csv", CoresRow)
    text = with_table(text, "commands", tables.as_markdown(tables.cores(commands)))
    return with_table(text, "cores", tables.as_markdown(tables.cores(_cores_rows())))


def _cores_rows() -> list[CoresRow]:
    return read_rows(RESULTS / "cores.csv", CoresRow)


def _rows() -> list[Row]:
    return read_rows(RESULTS / "side_by_side.csv", Row)


def with_table(text: str, name: str, table: str) -> str:
    """Return the page with a new table between `<!-- name -->` and `<!-- end of name -->`."""
    place = re.compile(rf"(<!-- {name} -->\n).*(<!-- end of {name} -->)", re.DOTALL)
    return place.sub(lambda found: f"{found[1]}\n{table}\n\n{found[2]}", text)


if __name__ == "__main__":
    renew()
