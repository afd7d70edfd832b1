"""An edit of the user's YAML, in the form that reports show."""

from enum import Enum

from clusterproof.data_classes import frozen


class Mark(Enum):
    """What an edit does to a line."""

    KEPT = "|"
    REMOVED = "-"
    ADDED = "+"


@frozen
class DiffLine:
    """One line of YAML. Its text is the user's, so a report has to escape it."""

    mark: Mark
    text: str
    number: int | None = None
    """The line in the file; None if the line is new, or stands in another file."""


@frozen(kw_only=True)
class Diff:
    """The edit of one object, or of the values of one chart."""

    place: str
    """The file and line to edit; empty for a new object."""
    lines: tuple[DiffLine, ...]
    is_of_values: bool = False
    """Whether the lines are values of a chart, and not fields of an object."""
    heading: str = ""
    """When to make the edit, if it is one of several steps. Stored reports have this key."""

    def with_heading(self, place: str) -> str:
        """The words for its place, followed by its heading if it has one."""
        return f"{place}: {self.heading}" if self.heading else place

    def text_lines(self, width: int = 0) -> list[str]:
        """Each line with its number and mark. width: the least room for the numbers."""
        numbers = [str(line.number or "") for line in self.lines]
        width = max([width, *map(len, numbers)])
        numbered = zip(numbers, self.lines, strict=True)
        return [f"{number:>{width}} {line.mark.value} {line.text}" for number, line in numbered]
