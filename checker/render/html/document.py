"""The contents of a page: a headline, a table of answers, findings, and stories with their steps."""

from collections.abc import Iterable, Mapping, Sequence
from typing import Any, Literal

from attrs import Factory

from clusterproof.checker.render.drawing.shapes import Layout
from clusterproof.checker.render.maps.service_map import ServiceMap
from clusterproof.data_classes import frozen

Grade = Literal["", "good", "waiting", "bad", "accepted"]
"""Chooses a colour. The text always says the same."""

Facts = tuple[tuple[str, tuple[str, ...]], ...]
"""Headings, each with its lines."""


@frozen(kw_only=True)
class Frame:
    """A step of a story, and the state after it."""

    text: str
    """The step in a few words."""
    doc: str = ""
    """A longer description."""
    who: str = ""
    """The component that acts."""
    seconds: int | None = None
    """The time since the start; None without a clock."""
    struck: bool = False
    """Whether the step is a fault."""
    changes: tuple[tuple[str, str, str], ...] = ()
    """Each is (object, field, change)."""
    state: Mapping[str, Any] = Factory(dict)
    """The values by name: mappings from `picture_state` for a cluster, otherwise plain values."""


@frozen(kw_only=True, eq=False)
class Story:
    """A sequence of steps that leads to a finding."""

    title: str
    about: str = ""
    """The object, which distinguishes several stories of one finding."""
    frames: tuple[Frame, ...]
    """The first frame is the initial state."""
    facts: Facts = ()
    """The rows that say what was expected, what happened and what to change."""
    ending: str = ""
    """How an infinite story continues after its last step."""
    replay: str = ""
    """The command that replays the story."""
    shown: int = -1
    """The index of the frame that best shows the finding."""
    picture: Layout | None = None
    """The picture of its trace."""


@frozen(kw_only=True)
class Cell:
    """A cell of the table; with a story it is a button."""

    text: str
    grade: Grade = ""
    story: Story | None = None


@frozen(kw_only=True)
class Table:
    """The table of answers."""

    headings: tuple[str, ...]
    rows: tuple[tuple[Cell, ...], ...]
    legend: tuple[str, ...] = ()
    """Lines that explain the words in the cells."""

    @classmethod
    def of(cls, rows: Sequence[Mapping[str, Cell]], legend: Iterable[str] = ()) -> Table:
        """The table of rows whose cells are given by their headings. A column without any text is left out."""
        headings = dict.fromkeys(heading for row in rows for heading in row)
        kept = tuple(each for each in headings if any(each in row and row[each].text for row in rows))
        cells = tuple(tuple(row.get(each, Cell(text="")) for each in kept) for row in rows)
        return cls(headings=kept, rows=cells, legend=tuple(dict.fromkeys(legend)))

    @property
    def named_rows(self) -> list[dict[str, Cell]]:
        """The rows as `of` takes them."""
        return [dict(zip(self.headings, row, strict=True)) for row in self.rows]


@frozen(kw_only=True)
class Snippet:
    """A block of code, such as a diff."""

    text: str
    to_copy: str = ""
    """The YAML to paste into a file; empty if there is none."""
    before: tuple[str, ...] = ()
    after: tuple[str, ...] = ()
    """Sentences around the code. Unlike code, they are wrapped."""


@frozen(kw_only=True)
class Card:
    """A finding, or a change to make."""

    title: str
    facts: Facts
    grade: Grade = "bad"
    code: tuple[Snippet, ...] = ()
    """The edits of the manifests."""
    code_by_workload: tuple[tuple[str, tuple[Snippet, ...]], ...] = ()
    """Pairs of workload names and YAML, if workloads need different YAML."""
    stories: tuple[Story, ...] = ()


@frozen(kw_only=True)
class Document:
    """A whole page."""

    title: str
    """The title of the browser's tab."""
    command: str
    """The command that the user typed."""
    headline: str
    """The answer in a sentence."""
    subtitle: str = ""
    """What that answer is about, if it needs saying."""
    grade: Grade
    table: Table
    heading: str = ""
    """The heading above the cards."""
    cards: tuple[Card, ...] = ()
    missing: tuple[str, ...] = ()
    """The gaps in the answer of a drill or of overlaps; the first line is a summary."""
    passages: Facts = ()
    """The caveats, assumptions and limits that the screen shows. They are never folded."""
    facts: Facts = ()
    """What only `-v` shows. It is folded."""
    exit_line: str = ""
    """The last line of the screen of a check."""
    made: str = ""
    """The date and the version of clusterproof."""
    map: ServiceMap | None = None
    """A page with a map begins with it, and has the table after the cards."""
    map_stories: Mapping[tuple[str, str], Story] = Factory(dict)
    """The stories by the name of a box and the name of an event."""
