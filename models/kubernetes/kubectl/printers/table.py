"""Tables: columns with their priority, and how kubectl lays rows out.

Source: staging/src/k8s.io/apimachinery/pkg/apis/meta/v1 (TableColumnDefinition), Go's text/tabwriter as cli-runtime's
printers set it up.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from datetime import datetime
from typing import Any

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api.versions import DEFAULT_VERSION
from clusterproof.models.kubernetes.state.clock import START

ApiObject = Mapping[str, Any]
"""An object of the API as YAML and JSON show it: `metadata`, `spec`, `status`."""

Cells = list[str | int]

PADDING = 3
MIN_WIDTH = 6
"""The minimum width of a column, including its padding."""


@frozen
class Column:
    """A column of a table; `wide` ones are shown with `-o wide` only."""

    name: str
    wide: bool = False


@frozen(kw_only=True)
class Options:
    """The options for printing a table."""

    now: datetime = START
    """The time from which ages are calculated."""
    wide: bool = False
    version: str = DEFAULT_VERSION
    """The Kubernetes version, on which some columns depend."""


@frozen(kw_only=True)
class Printer:
    """How the API server prints a kind: the columns, and the cells of a row, optionally with the wide ones."""

    columns: Callable[[Options], Sequence[Column]]
    cells: Callable[[ApiObject, Options], Cells]

    def headings(self, options: Options) -> list[str]:
        """The headings as kubectl shows them."""
        return [column.name.upper() for column in self.columns(options) if options.wide or not column.wide]


def always(*columns: Column) -> Callable[[Options], Sequence[Column]]:
    """The same columns in every release."""
    return lambda _: columns


def lay_out(rows: Sequence[Sequence[str | int]]) -> list[str]:
    """The lines of a table. All columns except the last are as wide as their widest cell and three blanks."""
    texts = [[str(cell) for cell in row] for row in rows]
    widths = [max(MIN_WIDTH, PADDING + max(map(len, column))) for column in zip(*texts, strict=True)]
    return [
        "".join(f"{cell:<{width}}" for cell, width in zip(row, widths, strict=True))[: _end(row, widths)]
        for row in texts
    ]


def _end(row: Sequence[str], widths: Sequence[int]) -> int:
    """Where a line ends: the last cell has no padding."""
    return sum(widths[:-1]) + len(row[-1])
