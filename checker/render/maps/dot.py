"""The map as a graph for Graphviz."""

from collections.abc import Mapping, Sequence
from math import ceil, sqrt

import graphviz  # type: ignore[import-untyped]

from clusterproof.checker.render.drawing.dot import EMPTY_ROW, FONT, table, text_rows
from clusterproof.checker.render.drawing.shapes import (
    AMBER,
    GREEN,
    GREY,
    INK,
    PALE,
    PALE_GREEN,
    PALE_RED,
    RED,
    WHITE,
    YELLOW,
)
from clusterproof.checker.render.maps.service_map import Box, Level, ServiceMap

TITLE_WIDTH, BOX_WIDTH = 660, 400
COLOURS: Mapping[Level, tuple[str, str]] = {
    "ok": (GREEN, PALE_GREEN),
    "some": (AMBER, WHITE),
    "maybe": (AMBER, YELLOW),
    "accepted": (GREY, PALE),
    "stuck": (AMBER, YELLOW),
    "unknown": (GREY, WHITE),
    "down": (RED, PALE_RED),
}
"""The colours of the border and of the fill."""


def map_graph(drawn: ServiceMap, title: str, warning: str = "") -> graphviz.Digraph:
    """Addresses on the left, and their dependencies to the right. Boxes without links form a grid."""
    graph = graphviz.Digraph("clusterproof")
    lines = text_rows([title], INK, 14, TITLE_WIDTH, is_bold=True)
    lines += text_rows(drawn.legend(), GREY, 10, TITLE_WIDTH) + text_rows([warning], RED, 10, TITLE_WIDTH)
    graph.attr("graph", rankdir="LR", fontname=FONT, bgcolor=WHITE, pad="0.3", nodesep="0.18", ranksep="0.55")
    graph.attr("graph", label=table([*lines, EMPTY_ROW]), labelloc="t", labeljust="l")
    graph.attr("node", shape="box", fontname=FONT, margin="0.11,0.04")
    graph.attr("edge", color=GREY, arrowsize="0.7")
    ids, shared = {box.name: f"b{number}" for number, box in enumerate(drawn.boxes)}, drawn.shared()
    links = [link for link in drawn.links if link.needed not in shared]
    linked = {name for link in links for name in (link.caller, link.needed)}

    def weight(box: Box) -> tuple[object, ...]:
        return box.name in shared, box.name in linked, box.role == "address", box.worst.badness

    boxes = sorted(drawn.boxes, key=weight)  # Graphviz stacks them from the bottom
    for box in boxes:
        _add_box(graph, ids[box.name], box, drawn.detail_lines(box, shared))
    for link in links:
        graph.edge(ids[link.caller], ids[link.needed], style="solid" if link.is_certain else "dashed")
    alone = [ids[box.name] for box in boxes if box.name not in linked and box.name not in shared]
    columns = ceil(sqrt(len(alone) / 2))
    for number in range(1, len(alone)):
        if number % columns:
            graph.edge(alone[number - 1], alone[number], style="invis")
    return graph


def _add_box(graph: graphviz.Digraph, name: str, box: Box, details: Sequence[str]) -> None:
    line, fill = COLOURS[box.worst.level]
    lines = text_rows([box.label], INK, 11, BOX_WIDTH, is_bold=True) + text_rows(details, INK, 10, BOX_WIDTH)
    graph.node(
        name,
        label=table(lines),
        color=line,
        fillcolor=fill,
        style="filled,rounded" if box.role == "address" else "filled",
        penwidth="2.6" if box.single_point else "1",
    )
