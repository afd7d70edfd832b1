"""The contents of a page: a headline, a table of answers, findings, and stories with their steps."""

from __future__ import annotations

from collections.abc import Mapping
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
    names: tuple[str, ...] = ()
    """The full list of names, if the text shows only some."""


@frozen(kw_only=True)
class Table:
    """The table of answers."""

    headings: tuple[str, ...]
    rows: tuple[tuple[Cell, ...], ...]
    legend: tuple[str, ...] = ()
    """Lines that explain the words in the cells."""


@frozen(kw_only=True)
class Snippet:
    """A block of code, such as a diff."""

    text: str
    to_copy: str = ""
    """The YAML to paste into a file; empty if there is none."""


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
    """The gaps in the answer; the first line is a summary."""
    facts: Facts = ()
    """The scope and the assumptions."""
    made: str = ""
    """The date and the version of clusterproof."""
    map: ServiceMap | None = None
    """A page with a map begins with it, and has the table after the cards."""
    map_stories: Mapping[tuple[str, str], Story] = Factory(dict)
    """The stories by the name of a box and the name of an event."""
