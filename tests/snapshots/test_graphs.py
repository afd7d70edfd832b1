"""Graphs: the path of a trace, a small state space, and the files to which they are written."""

import re
import shutil
import stat
import sysconfig
from pathlib import Path
from xml.etree import ElementTree as ET

import pytest

from clusterproof.checker.render import picture
from clusterproof.checker.render.drawing.dot import layout_dot
from clusterproof.checker.render.drawing.svg import svg_text
from clusterproof.checker.render.layouts import trace_layout
from clusterproof.checker.render.picture import write_graph
from clusterproof.checker.render.state_graph import state_graph_dot
from clusterproof.checker.results.state_graph import Edge, Node, StateGraph


def drawn_text(svg: Path) -> str:
    """Return the whole text in an SVG, without line breaks."""
    texts = ET.parse(svg).iter("{http://www.w3.org/2000/svg}text")
    return "".join("".join(text.itertext()) for text in texts).replace("\xa0", " ")


@pytest.fixture(params=["dot", "graphviz-pure"])
def renderer(request, monkeypatch) -> Path:
    """Return each program that can draw, and hide the others."""
    folders = [None, sysconfig.get_path("scripts")]
    found = next((path for folder in folders if (path := shutil.which(request.param, path=folder))), None)
    if found is None:
        pytest.skip(f"needs {request.param} on the PATH")
    monkeypatch.setattr(picture, "renderers", lambda: [Path(found)])
    return Path(found)


@pytest.mark.parametrize("name", ["safety", "lasso", "stuttering", "hostile"])
def test_picture_reads_as_intended(examples, snapshot, name):
    """The picture of an example trace is as in its golden file."""
    snapshot(f"{name}.svg", svg_text(trace_layout(examples[name])))


def test_colours_have_six_digits(example):
    """Every colour has six digits, because some versions of dot draw shorter ones black."""
    source = layout_dot(trace_layout(example[1])).source

    assert set(re.findall(r"#[0-9a-fA-F]+(?=\")", source)) == set(re.findall(r"\"(#[0-9a-f]{6})\"", source))
    assert re.search(r"(color|BGCOLOR|COLOR)=\"?[a-z]", source) is None


def test_graph_never_holds_an_address(example):
    """No attribute of the graph is a link or a path from a specification."""
    assert (
        re.search(
            r"\b(URL|href|target|src|image|tooltip)\s*=", layout_dot(trace_layout(example[1])).source, re.IGNORECASE
        )
        is None
    )


def test_state_graph_reads_as_intended(snapshot):
    """The trace is red, a way out is green, faults are dashed, and several steps between two states share an arrow."""
    nodes = (
        Node(marks=("start",), values=("x = 0",), is_in_trace=True),
        Node(new_values=("x = 1",), is_way_out=True, cut_steps=2),
        Node(new_values=("x = 2",), values=("y <> 3",), is_in_trace=True, is_bad=True),
    )
    edges = (
        Edge(source=0, target=1, text="a.inc()"),
        Edge(source=0, target=1, text="b.inc()"),
        Edge(source=0, target=2, text="FAULT crash(a)", is_fault=True, is_taken=True),
    )

    snapshot("state-space.dot", state_graph_dot(StateGraph(nodes=nodes, edges=edges), ["counter"]).source)


@pytest.mark.slow
def test_pictures_show_names_as_they_are(examples, renderer, tmp_path):
    """A picture shows names with special characters letter by letter."""
    drawn = write_graph(layout_dot(trace_layout(examples["hostile"])), tmp_path, "hostile")

    assert drawn.message == ""
    assert [path.suffix for path in drawn.paths] == [".dot", ".svg", ".png"]
    text = drawn_text(tmp_path / "hostile.svg")
    for part in (r'\x1b[31m"\N"', "<b>|end;%%", r"\u202e</script>", "`#quot;`", "日本"):
        assert part in text
    assert (tmp_path / "hostile.png").read_bytes().startswith(b"\x89PNG")


def test_backslashes_are_drawn_everywhere(renderer, tmp_path):
    """Backslashes in nodes, edges and titles are drawn as they are, and never read as escapes of Graphviz."""
    names = [rf"\{letter}" for letter in "NGETHLlnrx\\"]
    edges = tuple(Edge(source=0, target=1, text=name) for name in names[:7])
    graph = state_graph_dot(StateGraph(nodes=tuple(Node(values=(name,)) for name in names), edges=edges), [r"\G"])
    write_graph(graph, tmp_path, "backslashes")

    text = drawn_text(tmp_path / "backslashes.svg")
    assert all(text.count(name) >= 1 + (name in names[:7]) for name in names)


def test_without_a_renderer_the_dot_is_left(examples, monkeypatch, tmp_path):
    """Without a program that can draw, the DOT file is written, and the message says what to install."""
    monkeypatch.setattr(picture, "renderers", list)

    drawn = write_graph(layout_dot(trace_layout(examples["safety"])), tmp_path / "new", "../a b")

    assert drawn.paths == [tmp_path / "new" / "a-b.dot"]
    assert drawn.message == (
        "wrote only a-b.dot, because no program here draws it: install Graphviz, or `pip install graphviz-pure`"
    )


def test_a_broken_renderer_is_told(examples, monkeypatch, tmp_path):
    """If the drawing program fails, the DOT file remains without a partial picture, and the message has the program's
    error.
    """
    broken = tmp_path / "dot"
    broken.write_text('#!/bin/sh\necho half > "$4"\necho "no plugin" >&2\nexit 1\n')
    broken.chmod(broken.stat().st_mode | stat.S_IXUSR)
    monkeypatch.setattr(picture, "renderers", lambda: [broken])

    drawn = write_graph(layout_dot(trace_layout(examples["safety"])), tmp_path / "out", "t")

    assert [path.name for path in (tmp_path / "out").iterdir()] == ["t.dot"]
    assert drawn.message == "could not draw t.dot as svg: dot: no plugin; png: dot: no plugin"
