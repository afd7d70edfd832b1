"""Places the picture of an outage or a dead end: a column for each step, and a lane for each event and each pod."""

import math
from collections.abc import Iterable, Mapping, Sequence
from itertools import groupby, pairwise
from typing import NamedTuple

from clusterproof.checker.render.drawing.measure import width_of, wrapped
from clusterproof.checker.render.drawing.shapes import (
    BLUE,
    GREY,
    INK,
    MAX_WIDTH,
    PALE,
    PALE_RED,
    RED,
    WHITE,
    YELLOW,
    Box,
    Label,
    Layout,
    Line,
    Shape,
)
from clusterproof.checker.render.escape import printable
from clusterproof.checker.render.outages.text import how_long, outage_title, time_of
from clusterproof.checker.render.phrases import NO_WAY_BACK
from clusterproof.checker.results.outage import Moment, Outage, PodCell, PodStatus
from clusterproof.wording import series, some_of

EVENT_COLOURS = (BLUE, "#7c3aad", "#a65b00", "#00707a")
POD_COLOURS: Mapping[PodStatus, tuple[str, str]] = {
    PodStatus.READY: ("#c4ebcf", "#14532d"),
    PodStatus.STARTING: (YELLOW, "#6b4a00"),
    PodStatus.PENDING: (YELLOW, "#6b4a00"),
    PodStatus.TERMINATING: ("#dde2e8", INK),
    PodStatus.STOPPED: ("#dde2e8", INK),
}
"""The fill and the ink of a pod; for any other status, `BROKEN`."""
BROKEN = ("#52606d", WHITE)
LACKING = ("#f9d2d2", RED)

MIN_WIDTH = 760
MAX_ROUTED = 3
MAX_COLUMN, MIN_COLUMN = 184, 116
MIN_HEADINGS, MAX_HEADINGS = 136, 260
MARGIN = 28
BAR, GAP, LINE = 30, 6, 17
INSET = 8
"""The space on each side of the box of a step, for the arrows."""
FOR_EVER = 490
"""The width of the last column, if it has the causes."""


class _Cell(NamedTuple):
    """A part of a bar. Equal neighbours are joined."""

    text: str
    fill: str = PALE
    ink: str = INK
    more: str = ""
    """The rest of the text, if it fits."""


def layout_of(outage: Outage, property_name: str = "", way_back: Sequence[str] = ()) -> Layout:
    """The picture of an outage.

    property_name: the property that it refutes.
    way_back: the sentence on the step after which there is no way back.
    """
    return _Canvas(outage, outage_title(outage, property_name)).layout(way_back)


def _colour(event: int) -> str:
    return EVENT_COLOURS[event % len(EVENT_COLOURS)]


def _time_cell(moment: Moment) -> _Cell:
    return _Cell("forever", RED, WHITE) if moment.is_for_ever else _Cell(time_of(moment) or "later")


def _availability_cell(outage: Outage, moment: Moment) -> _Cell:
    if moment.is_down:
        return _Cell("DOWN", RED, WHITE, how_long(outage))
    if moment.ready >= outage.needed:
        return _Cell("up", *POD_COLOURS[PodStatus.READY])
    is_leaving = any(each.status is PodStatus.TERMINATING for each in moment.pods)
    return _Cell("still answers" if is_leaving else "too few ready", *POD_COLOURS[PodStatus.STARTING])


def _routes_cell(moment: Moment) -> _Cell:
    routed, unrouted = (printable(some_of(each, MAX_ROUTED)) for each in (moment.routed, moment.unrouted))
    if not unrouted:
        return _Cell(routed or "none")
    colours = LACKING if moment.is_down else POD_COLOURS[PodStatus.STARTING]
    if not routed:
        return _Cell(f"do not lead to {unrouted}", *colours)
    return _Cell(f"still lead to {routed}", *colours, f", not to {unrouted}")


def _pod_cell(pod: PodCell) -> _Cell:
    if pod.status is PodStatus.ABSENT and pod.cause:
        return _Cell("does not exist", *BROKEN)
    fill, ink = POD_COLOURS.get(pod.status, BROKEN)
    more = ""
    if pod.status in (PodStatus.READY, PodStatus.STARTING):
        more = f" on {printable(pod.node)}"
    elif pod.status is PodStatus.TERMINATING:
        more = ", still answers"
    return _Cell(pod.status.value, fill, ink, more)


class _Canvas:
    """Draws from the top to the bottom."""

    def __init__(self, outage: Outage, title: str) -> None:
        self.outage = outage
        self.title = title
        count = len(outage.moments)
        self.narrow = count - 1 if outage.moments[-1].is_for_ever else count
        """The number of columns before the wide one."""
        room = MAX_WIDTH - 2 * MARGIN - (count - self.narrow) * FOR_EVER
        names = (width_of(printable(each), 14, is_bold=each in outage.lanes) for each in (*outage.lanes, *outage.pods))
        wanted = math.ceil(max(names, default=0)) + 2 * GAP
        self.headings = max(MIN_HEADINGS, min(MAX_HEADINGS, wanted, room - self.narrow * MIN_COLUMN))
        self.column = max(MIN_COLUMN, min(MAX_COLUMN, (room - self.headings) // max(1, self.narrow)))
        self.width = max(MIN_WIDTH, self._left(count) + MARGIN)
        self.y: float = MARGIN
        self.shapes: list[Shape] = []
        self.bottoms: dict[int, float] = {}
        """The lower edge of the box in each column that has one."""
        self.crossings: dict[int, float] = {}
        """Where the room begins below the arrows that cross a column."""

    def layout(self, way_back: Sequence[str]) -> Layout:
        """Draw everything."""
        outage = self.outage
        self._paragraph(self.title, 22, INK, is_bold=True)
        if outage.claim:
            self._paragraph(f"expected: {outage.claim}", 15, INK)
        for sentence in (*outage.blame, *way_back):
            self._paragraph(sentence, 15, RED)
        for note in outage.notes:
            self._paragraph(note, 14, GREY)
        self.y += 16
        begin = self.y - GAP
        if outage.first_lost:
            self._flag()
        top = self.y
        self._bar("time", [_Cell("before"), *map(_time_cell, outage.moments[1:])])
        if any(each.is_in_loop for each in outage.moments):
            self._bar(
                "loop", (_Cell("again and again" if each.is_in_loop else "", RED, WHITE) for each in outage.moments)
            )
        below = self.y + GAP
        self.y += GAP
        for event in range(len(outage.lanes)):
            self._event_lane(event)
        self._consequences(below)
        self._pod_lanes()
        self._totals()
        failure, height = self._shade_outage(top), self.y + MARGIN - GAP
        return Layout(self.title, self.width, height, self.shapes, (begin, begin), (), self._left(0), failure)

    def _left(self, column: float) -> float:
        return MARGIN + self.headings + min(column, self.narrow) * self.column + max(0, column - self.narrow) * FOR_EVER

    def _flag(self) -> None:
        """Point at the column of the step after which there is no way back."""
        left, middle = self._left(self.outage.first_lost), self._left(self.outage.first_lost + 0.5)
        self._cell(_Cell(NO_WAY_BACK, RED, WHITE), Box(left, self.y, self.column - 3, BAR, RED), is_crossed=False)
        self.shapes.append(Line((middle, self.y + BAR), (middle, self.y + BAR + 14), RED))
        self.y += BAR + 16

    def _paragraph(self, text: str, size: int, ink: str, *, is_bold: bool = False) -> None:
        for line in wrapped(text, self.width - 2 * MARGIN, size, is_bold=is_bold):
            self.shapes.append(Label(MARGIN, self.y + size / 2, line, size, ink, is_bold, is_centred=False))
            self.y += size * 1.5

    def _heading(self, text: str, height: float, ink: str = GREY) -> None:
        lines = wrapped(text, self.headings - GAP, 14, limit=2, is_bold=ink != GREY)
        for number, line in enumerate(lines):
            y = self.y + height / 2 + (number - (len(lines) - 1) / 2) * (LINE - 1)
            self.shapes.append(Label(MARGIN, y, line, 14, ink, is_bold=ink != GREY, is_centred=False))

    def _bar(self, heading: str, cells: Iterable[_Cell], *, is_crossed: bool = False) -> None:
        """Draw a lane. is_crossed: arrows cross it at the edges of columns, so texts keep away from these."""
        self._heading(heading, BAR)
        column = 0
        for cell, same in groupby(cells):
            count = len([*same])
            width = self._left(column + count) - self._left(column) - 3
            if cell.text:
                self._cell(cell, Box(self._left(column), self.y, width, BAR, cell.fill), is_crossed=is_crossed)
            column += count
        self.y += BAR + GAP

    def _cell(self, cell: _Cell, box: Box, *, is_crossed: bool) -> None:
        is_bold, room, middle = cell.fill == RED, box.width - 4, box.x + box.width / 2
        fits = width_of(cell.text + cell.more, 13, is_bold=is_bold) <= room
        if self.outage.components:  # the node often explains what a component does, so it may take a second line
            fits = fits or width_of(cell.more, 13, is_bold=is_bold) <= room
        text = cell.text + cell.more if fits else cell.text
        if is_crossed and width_of(text, 13, is_bold=is_bold) <= self.column - 7:
            middle = box.x + (self.column - 3) / 2
        self.shapes.append(box)
        lines = wrapped(text, room, 13, limit=2, is_bold=is_bold)
        for number, line in enumerate(lines):
            y = box.y + BAR / 2 + (number - (len(lines) - 1) / 2) * 13
            self.shapes.append(Label(middle, y, line, 13, cell.ink, is_bold))

    def _caption(self, moment: Moment, ink: str) -> list[Label]:
        """The lines of a step, which are not placed yet."""
        room = (FOR_EVER if moment.is_for_ever else self.column) - 2 * INSET - 4
        text = [Label(0, 0, line, 13, ink, is_bold=True) for line in wrapped(moment.text, room, 13, is_bold=True)]
        if moment.cause:
            return text + [Label(0, 0, line, 13, RED) for line in wrapped(moment.cause, room, 13)]
        return text + [Label(0, 0, line, 12, WHITE if ink == WHITE else GREY) for line in wrapped(moment.why, room, 12)]

    def _write(self, lines: Sequence[Label], column: int, middle: float) -> None:
        for number, line in enumerate(lines):
            y = middle + (number - (len(lines) - 1) / 2) * LINE
            self.shapes.append(line._replace(x=self._left(column + 0.5), y=y))

    def _event_lane(self, event: int) -> None:
        colour = _colour(event)
        steps = {column: each for column, each in enumerate(self.outage.moments) if each.event == event}
        first = min(steps, default=0)
        captions = {column: self._caption(each, WHITE if column == first else colour) for column, each in steps.items()}
        heights = {column: max(len(lines), 2) * LINE + 14 for column, lines in captions.items()}
        height = max(heights.values(), default=BAR)
        middle = self.y + height / 2
        self._heading(self.outage.lanes[event], height, colour)
        for column, lines in captions.items():
            fill = colour if column == first else WHITE
            top = middle - heights[column] / 2
            left, right = self._left(column) + INSET, self._left(column + 1) - INSET
            self.shapes.append(Box(left, top, right - left, heights[column], fill, colour))
            self._write(lines, column, middle)
            self.bottoms[column] = top + heights[column]
        for earlier, later in pairwise(steps):
            start, end = self._left(earlier + 1) - INSET, self._left(later) + INSET - 1
            self.shapes.append(Line((start, middle), (end, middle), colour))
            for column in range(earlier + 1, later):
                self.crossings[column] = middle + GAP
        self.y += height + 2 * GAP

    def _consequences(self, top: float) -> None:
        """The steps without an event have no box, and stand right above the pods."""
        moments = enumerate(self.outage.moments)
        captions = {column: self._caption(each, INK) for column, each in moments if each.event is None}
        bottoms = (self.crossings.get(column, top) + len(lines) * LINE for column, lines in captions.items())
        self.y = max([self.y, *bottoms])
        for column, lines in captions.items():
            self._write(lines, column, self.y - len(lines) * LINE / 2)
        self.y += 2 * GAP

    def _pod_lanes(self) -> None:
        arrows = []
        for number, name in enumerate(self.outage.pods):
            for column, moment in enumerate(self.outage.moments):
                if moment.event is not None and moment.pods[number].is_hit:
                    x = self._left(column) + 17
                    arrows.append(Line((x, self.bottoms[column]), (x, self.y), _colour(moment.event)))
            cells = [_pod_cell(each.pods[number]) for each in self.outage.moments]
            turns = {
                each.pods[number].status.value or "absent": None for each in self.outage.moments if each.is_in_loop
            }
            if len(turns) > 1:
                cells[-1] = _Cell(
                    "replaced again and again" if "absent" in turns else f"{series(turns)} in turn", *BROKEN
                )
            self._bar(name, cells, is_crossed=True)
            for line in wrapped(self.outage.moments[-1].pods[number].cause, FOR_EVER - 16, 13):
                self.shapes.append(Label(self._left(self.narrow) + 8, self.y + 3, line, 13, RED, is_centred=False))
                self.y += LINE
        self.shapes += arrows
        self.y += 2 * GAP

    def _totals(self) -> None:
        outage = self.outage
        if outage.claim:
            cells = [_Cell("FALSE", RED, WHITE) if each.is_down else _Cell("true") for each in outage.moments]
            for column, each in enumerate(outage.moments[: outage.first_lost]):
                cells[column] = _Cell("false", *POD_COLOURS[PodStatus.PENDING]) if each.is_down else cells[column]
            if any(each.is_in_loop and not each.is_down for each in outage.moments):
                cells[-1] = _Cell("FALSE again and again", RED, WHITE)
            self._bar("expected", cells)  # in a cluster, "claim" would mean a volume
            return
        counts = []
        for moment in outage.moments:
            if moment.ready < outage.needed:
                counts.append(_Cell(str(moment.ready), *LACKING, f" (needs {outage.needed})"))
            else:
                counts.append(_Cell(str(moment.ready)))
        self._bar("ready pods", counts)
        if outage.routes:
            self._bar(printable(outage.routes), map(_routes_cell, outage.moments))
        self._bar("availability", (_availability_cell(outage, each) for each in outage.moments))

    def _shade_outage(self, top: float) -> Box | None:
        """Draw the background of the columns in which something is wrong, and return the top of the first one."""
        down = [column for column, each in enumerate(self.outage.moments) if each.is_down]
        if self.outage.first_lost:
            down = [self.outage.first_lost, len(self.outage.moments) - 1]
        if not down:
            return None
        left, width = self._left(down[0]), self._left(down[-1] + 1) - self._left(down[0]) - 3
        self.shapes.insert(0, Box(left, top, width, self.y - GAP - top, PALE_RED))
        return Box(left, top, self._left(down[0] + 1) - left, BAR, "")
