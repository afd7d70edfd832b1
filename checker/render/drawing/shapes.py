"""The shapes and colours of all pictures. Colours have six digits, because some versions of `dot` need them."""

from collections.abc import Sequence
from typing import NamedTuple

from clusterproof.data_classes import frozen

INK, GREY, SILVER, PALE, WHITE = "#1f2933", "#5f6c7b", "#b8c1cc", "#f3f5f8", "#ffffff"
RED, PALE_RED = "#c81e1e", "#fdf0f0"
GREEN, PALE_GREEN = "#1b7f4b", "#e3f9e5"
BLUE, AMBER, YELLOW = "#1f5fbf", "#92600a", "#fdecb3"

MAX_WIDTH, MAX_HEIGHT = 1600, 1000
"""The screen that a picture should fit."""

Point = tuple[float, float]


class Box(NamedTuple):
    """A rectangle, by its top left corner."""

    x: float
    y: float
    width: float
    height: float
    fill: str
    border: str = ""


class Label(NamedTuple):
    """A line of text, by its middle or by its left end."""

    x: float
    y: float
    text: str
    size: int = 14
    ink: str = INK
    is_bold: bool = False
    is_centred: bool = True


class Line(NamedTuple):
    """A straight line or arrow."""

    start: Point
    end: Point
    ink: str
    width: float = 2
    has_head: bool = True
    is_dashed: bool = False


Shape = Box | Label | Line


@frozen
class Layout:
    """The shapes of a picture, from the back to the front. y grows downward."""

    title: str
    width: float
    height: float
    shapes: Sequence[Shape]
    headings: tuple[float, float] = (0, 0)
    """The top and the bottom of the headings, which a browser keeps in view."""
    rows: Sequence[tuple[float, float]] = ()
    """The top and the bottom of the row of each state, if the picture has one for each."""
    labels: float = 0
    """Where the labels of the rows end, which a narrow browser keeps in view."""
    failure: Box | None = None
    """The part that a narrow browser shows first."""
