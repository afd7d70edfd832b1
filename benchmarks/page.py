"""Write figures and tables into README.md."""

import re
from collections.abc import Iterable, Iterator, Mapping

Row = tuple[str, ...]


def seconds(number: float) -> str:
    """Return a time with a decimal only below ten seconds."""
    return f"{number:.1f}" if round(number, 1) < 10 else f"{number:.0f}"


def mebibytes(number: float) -> str:
    """Return an amount of memory as a whole number."""
    return f"{number:,.0f}"


def lines(rows: Iterable[Row]) -> Iterator[str]:
    """Yield the lines of a table in Markdown, whose first row is the heading."""
    for number, row in enumerate(rows):
        yield f"| {' | '.join(row)} |"
        if number == 0:
            yield "|---" * len(row) + "|"


def filled(page: str, parts: Mapping[str, str]) -> str:
    """Return a page with each part between `<!-- NAME -->` and `<!-- end -->`."""
    place = re.compile(r"<!-- (\w+) -->\n.*?<!-- end -->", re.DOTALL)
    return place.sub(lambda found: f"<!-- {found[1]} -->\n\n{parts[found[1]]}\n\n<!-- end -->", page)
