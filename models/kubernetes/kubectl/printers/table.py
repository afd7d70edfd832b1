"""Tables: columns with their priority, and how kubectl lays rows out.

Source: staging/src/k8s.io/apimachinery/pkg/apis/meta/v1 (TableColumnDefinition), Go's text/tabwriter as cli-runtime's
printers set it up.
"""

from collections.abc import Callable, Mapping, Sequence
from datetime import datetime
from typing import Any

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api.versions import DEFAULT_VERSION, Difference, has
from clusterproof.models.kubernetes.state.clock import START

ApiObject = Mapping[str, Any]
"""An object of the API as YAML and JSON show it: `metadata`, `spec`, `status`."""


PADDING = 3
MIN_WIDTH = 6
"""The minimum width of a column, including its padding."""


@frozen(kw_only=True)
class Options:
    """The options for printing a table."""

    now: datetime = START
    """The time from which ages are calculated."""
    wide: bool = False
    version: str = DEFAULT_VERSION
    """The Kubernetes version, on which some columns depend."""


Cell = Callable[[ApiObject, Options], str | int]


@frozen
class Column:
    """A column of a table; `wide` ones are shown with `-o wide` only."""

    name: str
    cell: Cell
    wide: bool = False
    since: Difference | None = None
    """The difference that brings the column; None if all versions have it."""


class Printer:
    """How the API server prints a kind."""

    def __init__(self, *columns: Column) -> None:
        self._columns = columns

    def columns(self, options: Options) -> list[Column]:
        """The columns in the version of the options, including the wide ones."""
        return [each for each in self._columns if each.since is None or has(options.version, each.since)]

    def headings(self, options: Options) -> list[str]:
        """The headings as kubectl shows them."""
        return [each.name.upper() for each in self._shown(options)]

    def cells(self, printed: ApiObject, options: Options) -> list[str | int]:
        """The row of an object."""
        return [each.cell(printed, options) for each in self._shown(options)]

    def _shown(self, options: Options) -> list[Column]:
        return [each for each in self.columns(options) if options.wide or not each.wide]


def lay_out(rows: Sequence[Sequence[str | int]]) -> list[str]:
    """The lines of a table. All columns except the last are as wide as their widest cell and three blanks."""
    texts = [[str(cell) for cell in row] for row in rows]
    widths = [max(MIN_WIDTH, PADDING + max(map(len, column))) for column in zip(*texts, strict=True)]
    return ["".join(map(str.ljust, row[:-1], widths)) + row[-1] for row in texts]
