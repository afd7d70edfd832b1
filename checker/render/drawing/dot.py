"""A picture for Graphviz, which makes the PNG. The layout neato keeps everything where it is put.

Every label is an HTML-like label made from escaped text, so names cannot contain Graphviz commands.
"""

import html
import math
from collections.abc import Iterable, Sequence

import graphviz  # type: ignore[import-untyped]

from clusterproof.checker.render.drawing.measure import MAX_LINES, width_of, wrapped
from clusterproof.checker.render.drawing.shapes import WHITE, Box, Label, Layout, Line
from clusterproof.checker.render.escape import printable

POINTS_PER_INCH = 72
MAX_CELL = 65535  # Graphviz refuses wider cells
FONT = "Arial"
"""It is as wide as Helvetica, for which Graphviz takes a wider font on many systems."""
EMPTY_ROW = '<TR><TD HEIGHT="10"></TD></TR>'


def _markup(text: str, ink: str, size: int, *, is_bold: bool = False) -> str:
    """A line of text for an HTML-like label."""
    # Graphviz also expands \N, \G and others in HTML-like labels, after the entities. A doubled backslash stays one.
    words = html.escape(printable(text)).replace("\\", "&#92;&#92;") or "&#160;"
    words = f'<FONT COLOR="{ink}" POINT-SIZE="{size}">{words}</FONT>'
    return f"<B>{words}</B>" if is_bold else words


def text_rows(
    texts: Iterable[str], ink: str, size: int, width: int, limit: int = MAX_LINES, *, is_bold: bool = False
) -> list[str]:
    """Texts as rows for `table`, of at most this width.

    Graphviz measures the font that it finds, but an SVG may be shown in a wider one. So each row states its width.
    """
    rows = []
    for line in (line for text in texts for line in wrapped(text, width, size, limit, is_bold=is_bold)):
        room = math.ceil(width_of(line, size, is_bold=is_bold))
        cell = f'<TD ALIGN="LEFT" WIDTH="{room}">{_markup(line, ink, size, is_bold=is_bold)}</TD>'
        rows.append(f"<TR><TD></TD>{cell}</TR>")  # the empty cell keeps a label off its arrow
    return rows


def table(rows: Sequence[str]) -> str:
    """The HTML-like label with these rows."""
    return f'<<TABLE BORDER="0" CELLSPACING="2" CELLPADDING="0">{"".join(rows) or EMPTY_ROW}</TABLE>>'


def layout_dot(layout: Layout) -> graphviz.Digraph:
    """Write a picture. Graphviz draws each node with its edges in the order of the file, from back to front."""
    graph = graphviz.Digraph("clusterproof")
    graph.attr("graph", layout="neato", inputscale=str(POINTS_PER_INCH), splines="false", pad="0")
    graph.attr("node", shape="plain", fontname=FONT, label="")
    for number, shape in enumerate([Box(0, 0, layout.width, layout.height, WHITE), *layout.shapes]):
        match shape:
            case Box():
                _add_box(graph, f"box{number}", shape)
            case Label():
                _add_label(graph, f"text{number}", shape, layout.width)
            case Line():
                _add_line(graph, f"from{number}", f"to{number}", shape)
    return graph


def _add_line(graph: graphviz.Digraph, start: str, end: str, line: Line) -> None:
    for name, point in ((start, line.start), (end, line.end)):
        graph.node(name, shape="point", width="0", style="invis", pos=_at(*point))
    look = {"arrowhead": "normal" if line.has_head else "none", "style": "dashed" if line.is_dashed else "solid"}
    graph.edge(start, end, color=line.ink, penwidth=str(line.width), arrowsize="0.7", **look)


def _at(x: float, y: float) -> str:
    return f"{x:g},{-y:g}!"


def _add_box(graph: graphviz.Digraph, name: str, box: Box) -> None:
    graph.node(
        name,
        shape="box",
        style="rounded,filled",
        fixedsize="true",
        width=f"{box.width / POINTS_PER_INCH:.3f}",
        height=f"{box.height / POINTS_PER_INCH:.3f}",
        fillcolor=box.fill,
        color=box.border or box.fill,
        pos=_at(box.x + box.width / 2, box.y + box.height / 2),
    )


def _add_label(graph: graphviz.Digraph, name: str, label: Label, right: float) -> None:
    words = _markup(label.text, label.ink, label.size, is_bold=label.is_bold)
    x = label.x
    if not label.is_centred:  # Graphviz centres every node, so the text gets a cell that reaches the right edge
        cell = f'<TD ALIGN="LEFT" WIDTH="{min(right - x, MAX_CELL):.0f}">{words}</TD>'
        words = f'<TABLE BORDER="0" CELLPADDING="0" CELLSPACING="0"><TR>{cell}</TR></TABLE>'
        x += min(right - x, MAX_CELL) / 2
    graph.node(name, label=f"<{words}>", pos=_at(x, label.y))
