"""Graphs: the path of a trace, a small state space, and the files to which they are written."""

from __future__ import annotations

import re
import shutil
import stat
import sysconfig
from pathlib import Path
from xml.etree import ElementTree as ET

import pytest
from attrs import evolve

from clusterproof.checker.render import picture
from clusterproof.checker.render.dot import MAX_NODES, GraphTooLarge, state_space_graph, trace_graph
from clusterproof.checker.render.picture import write_graph

SIBLINGS = {0: ["fault.reboot-node(n2)"], 1: [f"gc.delete({n})" for n in range(9)]}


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
        pytest.skip(f"needs {request.param}")
    monkeypatch.setattr(picture, "renderers", lambda: [Path(found)])
    return Path(found)


@pytest.mark.parametrize("name", ["safety", "lasso", "stuttering", "hostile"])
def test_graph_reads_as_intended(examples, snapshot, name):
    """The graph of an example trace is as in its golden file."""
    snapshot(f"{name}.dot", trace_graph(examples[name], SIBLINGS if name == "safety" else {}).source)


def test_colours_have_six_digits(example):
    """Every colour has six digits, because some versions of dot draw shorter ones black."""
    source = trace_graph(example[1], SIBLINGS).source

    assert set(re.findall(r"#[0-9a-fA-F]+(?=\")", source)) == set(re.findall(r"\"(#[0-9a-f]{6})\"", source))
    assert re.search(r"(color|BGCOLOR|COLOR)=\"?[a-z]", source) is None


def test_graph_never_holds_an_address(example):
    """No attribute of the graph is a link or a path from a specification."""
    assert (
        re.search(r"\b(URL|href|target|src|image|tooltip)\s*=", trace_graph(example[1]).source, re.IGNORECASE) is None
    )


def test_siblings_are_few_and_told(examples):
    """If many steps were not taken, a few are drawn and the others are counted."""
    source = trace_graph(examples["safety"], SIBLINGS).source

    assert source.count("gc.delete(") == 2
    assert "and 7 more" in source


def test_large_graphs_are_refused(examples):
    """A graph that is too large to read is refused with its size and the limit."""
    long = evolve(examples["lasso"], steps=examples["lasso"].steps * MAX_NODES)
    with pytest.raises(GraphTooLarge, match="2002 nodes is unreadable, the limit is 500"):
        trace_graph(long)
    with pytest.raises(GraphTooLarge, match="501 nodes"):
        state_space_graph([["x"]] * (MAX_NODES + 1), [])


def test_largest_graph_is_drawn():
    """A graph with exactly the largest allowed size is drawn."""
    assert state_space_graph([["x"]] * MAX_NODES, []).source.count("TABLE COLOR") == MAX_NODES


def test_state_space_reads_as_intended(snapshot):
    """Initial and bad states are marked, faults are red, and several steps between two states share an arrow."""
    nodes = [["x = 0"], ["x = 1"], ["down"], ["x = 2", "y <> 3"]]
    edges = [
        (0, 1, "a.inc()", False),
        (0, 1, "b.inc()", False),
        (0, 2, "FAULT crash(a)", True),
        (1, 3, "a.inc()", False),
    ]

    snapshot("state-space.dot", state_space_graph(nodes, edges, initial={0}, bad={3}, title="counter").source)


@pytest.mark.slow
def test_pictures_show_names_as_they_are(examples, renderer, tmp_path):
    """A picture shows names with special characters letter by letter."""
    drawn = write_graph(trace_graph(examples["hostile"]), tmp_path, "hostile")

    assert drawn.message == ""
    assert [path.suffix for path in drawn.paths] == [".dot", ".svg", ".png"]
    text = drawn_text(tmp_path / "hostile.svg")
    for part in (r'\x1b[31m"\N"', "<b>|end;%%", r"\u202e</script>", "`#quot;`", "日本"):
        assert part in text
    assert (tmp_path / "hostile.png").read_bytes().startswith(b"\x89PNG")


def test_backslashes_are_drawn_everywhere(renderer, tmp_path):
    """Backslashes in nodes, edges and titles are drawn as they are, and never read as escapes of Graphviz."""
    names = [rf"\{letter}" for letter in "NGETHLlnrx\\"]
    graph = state_space_graph([[name] for name in names], [(0, 1, name, False) for name in names[:7]], title=r"\G")
    write_graph(graph, tmp_path, "backslashes")

    text = drawn_text(tmp_path / "backslashes.svg")
    assert all(text.count(name) >= 1 + (name in names[:7]) for name in names)


def test_without_a_renderer_the_dot_is_left(examples, monkeypatch, tmp_path):
    """Without a program that can draw, the DOT file is written, and the message says what to install."""
    monkeypatch.setattr(picture, "renderers", list)

    drawn = write_graph(trace_graph(examples["safety"]), tmp_path / "new", "../a b")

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

    drawn = write_graph(trace_graph(examples["safety"]), tmp_path / "out", "t")

    assert [path.name for path in (tmp_path / "out").iterdir()] == ["t.dot"]
    assert drawn.message == "could not draw t.dot as svg: dot: no plugin; png: dot: no plugin"
