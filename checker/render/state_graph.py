"""A graph of states for Graphviz to place, with a counterexample in red."""

from collections.abc import Iterable, Sequence

import graphviz  # type: ignore[import-untyped]

from clusterproof.checker.render.drawing.dot import FONT, table, text_rows
from clusterproof.checker.render.drawing.shapes import GREEN, GREY, INK, PALE_GREEN, PALE_RED, RED, SILVER, WHITE
from clusterproof.checker.results.state_graph import Edge, Node, StateGraph
from clusterproof.groups import grouped
from clusterproof.wording import counted, limited

MAX_LINES, LINES_OF_VALUE = 8, 5
SIZE, TEXT_WIDTH, TITLE_WIDTH = 11, 410, 960


def state_graph_dot(states: StateGraph, title: Sequence[str]) -> graphviz.Digraph:
    """Draw states and steps. Steps between the same two states share an arrow."""
    graph = graphviz.Digraph("clusterproof")
    heading = text_rows(title[:1], INK, SIZE, TITLE_WIDTH, is_bold=True)
    heading += text_rows(title[1:], GREY, SIZE, TITLE_WIDTH)
    graph.attr("graph", label=table(heading), labelloc="t", fontname=FONT, bgcolor=WHITE, pad="0.3", ranksep="0.25")
    graph.attr("node", shape="box", style="rounded,filled", margin="0.06", fontname=FONT)
    graph.attr("edge", fontname=FONT, arrowsize="0.8")
    for number, node in enumerate(states.nodes):
        _add_node(graph, f"s{number}", node)
    for edges in grouped(
        ((each.source, each.target, each.is_taken, each.is_fault), each) for each in states.edges
    ).values():
        _add_arrow(graph, edges, states.nodes[edges[0].target])
    return graph


def _add_node(graph: graphviz.Digraph, name: str, node: Node) -> None:
    border, fill = SILVER, WHITE
    if node.is_bad:
        fill = PALE_RED
    elif node.is_way_out:
        border, fill = GREEN, PALE_GREEN
    lines = limited([*node.new_values, *node.values], MAX_LINES, "more fields")
    new = len(node.new_values)
    rows = _rows([", ".join(node.marks)], RED if node.is_bad else GREEN, is_bold=True)
    rows += _rows(lines[:new], INK, is_bold=True) + _rows(lines[new:], INK)
    if node.cut_steps:
        rows += _rows([f"({counted(node.cut_steps, 'step')} not drawn)"], GREY)
    look = {"color": RED, "penwidth": "2", "group": "trace"} if node.is_in_trace else {"color": border}
    graph.node(name, label=table(rows), fillcolor=fill, **look)


def _add_arrow(graph: graphviz.Digraph, edges: Sequence[Edge], target: Node) -> None:
    first = edges[0]
    look = {"color": GREEN if target.is_way_out else GREY}
    if first.is_taken:
        look = {"color": RED, "penwidth": "2.4", "weight": "20"}
    label = table(_rows(limited([each.text for each in edges], MAX_LINES), look["color"]))
    graph.edge(
        f"s{first.source}", f"s{first.target}", label=label, style="dashed" if first.is_fault else "solid", **look
    )


def _rows(texts: Iterable[str], ink: str, *, is_bold: bool = False) -> list[str]:
    return text_rows(texts, ink, SIZE, TEXT_WIDTH, LINES_OF_VALUE, is_bold=is_bold)
