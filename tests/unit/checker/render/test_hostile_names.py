"""Names with markup, terminal codes or special characters of a format are harmless in every output."""

import json
import re
import xml.etree.ElementTree as ET
from pathlib import Path
from typing import NewType

import pytest
from attrs import evolve
from hypothesis import given
from hypothesis import strategies as st
from support.harness.commands import run_on
from support.kubernetes.builder import budget, ingress, service, thing, workload

from clusterproof import Claims, Component, Map, System, always, claim, require, state
from clusterproof.checker.check import check_system
from clusterproof.checker.render.drawing.dot import layout_dot
from clusterproof.checker.render.itf import from_json, to_json
from clusterproof.checker.render.layouts import trace_layout
from clusterproof.checker.render.mermaid import sequence_diagram, step_table, trace_markdown
from clusterproof.checker.render.picture import renderers
from clusterproof.checker.render.state_graph import state_graph_dot
from clusterproof.checker.render.text import trace_text
from clusterproof.checker.reports.conclusion.expected import ExpectedFindings
from clusterproof.checker.reports.conclusion.report_data import ReportData
from clusterproof.checker.reports.diagnostics.of_checks import check_diagnostics
from clusterproof.checker.reports.files.evidence_files import EvidenceFiles, write_evidence
from clusterproof.checker.reports.terminal.cluster_screen import cluster_screen
from clusterproof.checker.reports.terminal.details import details
from clusterproof.checker.reports.terminal.first_screen import first_screen
from clusterproof.checker.reports.terminal.layout import Terminal
from clusterproof.checker.request.request import Request
from clusterproof.checker.request.subject import Subject
from clusterproof.checker.results.state_graph import Edge, Node, StateGraph
from clusterproof.checker.results.trace import Change, Starved, Trace, TraceStep, Why, Witness

pytestmark = pytest.mark.slow

PIECES = (
    "<script>alert(1)</script>", "<b>", "</TABLE>", ">", "&", "&amp;", "&#60;", '"', "'", "\\", "\\N", "\\G", "{|}",
    "[", "](http://x)", "\x1b[31m", "\x1b]0;t\x07", "\x9b2J", "\u202e", "\u2066", "\u200b", "\ufeff", "\n", "\r",
    "\x00", "\x7f", "end", ";", "%%", "->>", "`", "```", "#quot;", "|", "javascript:", "http://evil.example", "@you",
    "$$", "~~", "日本", "\ud800", "a" * 300,
)  # fmt: skip
SHAPES = ("svg", "g", "title", "polygon", "rect", "path", "text", "polyline", "ellipse")
names = st.lists(st.sampled_from(PIECES) | st.characters(), min_size=1, max_size=4).map("".join)


@st.composite
def traces(draw: st.DrawFn) -> Trace:
    """Draw traces in which every text is hostile."""
    changes = st.builds(Change, object_name=names, path=names, before=names | st.none(), after=names | st.none())
    step = st.builds(
        TraceStep,
        lane=names,
        component=names,
        action=names,
        arguments=st.tuples(names),
        choices=names,
        fault=st.booleans(),
        at_seconds=st.none() | st.integers(0, 99),
        changes=st.tuples(changes),
        doc=names,
        source=st.none() | st.tuples(names, st.integers(0, 9)),
    )
    return Trace(
        property_name=draw(names),
        object_name=draw(names),
        says=draw(names),
        doc=draw(names),
        initial=(draw(names),),
        steps=tuple(draw(st.lists(step, min_size=1, max_size=2))),
        starved=(Starved(step=draw(names), enabled_in=1, loop_states=2),),
        why=Why(
            says=draw(names),
            witnesses=(Witness(text=draw(names), since_step=1, note=draw(names)),),
            notes=(draw(names),),
        ),
    )


def assert_printable(text: str, *, between: str = "\n") -> None:
    """Assert that no character moves the cursor, or changes a colour or the direction of writing."""
    assert text.replace(between, "").replace("\t", "").isprintable()


@given(traces(), names)
def test_text_is_printable(trace: Trace, command: str) -> None:
    """The text of a trace contains no control characters except its own line breaks."""
    assert_printable(trace_text(trace, command))


@given(traces())
def test_markdown_holds_no_markup(trace: Trace) -> None:
    """A name in Markdown cannot add a tag, a line or a cell, or end a code block."""
    diagram, table = sequence_diagram(trace), step_table(trace)
    for text in (diagram, table, trace_markdown(trace)):
        assert_printable(text)
        assert "<" not in text.replace("<br/>", "").replace("<- breaks it", "")
    assert "```" not in diagram
    assert len(table.splitlines()) == 3 + len(trace.steps)
    assert len({line.count("|") for line in table.splitlines()}) == 1


@given(traces(), names)
def test_dot_holds_no_syntax(trace: Trace, name: str) -> None:
    """A name in a graph cannot add a tag or an attribute."""
    for graph in (
        layout_dot(trace_layout(trace)),
        state_graph_dot(
            StateGraph(nodes=(Node(values=(name,)),), edges=(Edge(source=0, target=0, text=name),)), [name]
        ),
    ):
        source = str(graph.source)
        assert_printable(source)
        labels = re.findall(r"label=<(.*)>(?: [a-z]+=\S.*)?\]$", source, re.MULTILINE)
        assert len(labels) == source.count("label=") - source.count('label=""')
        tags = {element.tag for label in labels for element in ET.fromstring(f"<x>{label}</x>").iter()}
        assert tags <= {"x", "TABLE", "TR", "TD", "B", "I", "FONT", "BR", "HR"}


@given(traces())
def test_json_is_read_back(trace: Trace) -> None:
    """The JSON of a trace is plain ASCII, and is read back as the same trace, whatever its names are."""
    text = json.dumps(to_json(trace))

    assert text.isascii()
    assert text.isprintable()
    assert from_json(json.loads(text)) == trace


# ---------------------------------------------------------------- a whole check

PieceId = NewType("PieceId", str)


@state
class Board:
    """Pieces that may each move once."""

    moved: Map[PieceId, bool]


player = Component("<script>\x1b[31m")


@player.action
def move(board: Board, piece: PieceId) -> None:
    """Move a piece."""
    require(not board.moved[piece])
    board.moved[piece] = True


@always
def nothing_moves(board: Board) -> Claims:
    """<b>Nothing</b> moves."""
    yield claim(
        not any(board.moved.values()), "nothing \x9b2J has <i>moved</i>", *(p for p in board.moved if board.moved[p])
    )


@pytest.mark.parametrize("is_cluster", [False, True], ids=["specification", "cluster"])
def test_a_check_with_hostile_names(tmp_path: Path, is_cluster: bool) -> None:
    """The report and all files of a check are harmless, even if the system has hostile names."""
    pieces = [PieceId(piece) for piece in PIECES if "\ud800" not in piece]
    start = Board(moved=Map(dict.fromkeys(pieces, False)))
    system = System(start, components=[player], properties=[nothing_moves], name="</title>\x1b[2J")
    result = check_system(evolve(system, bounds=evolve(system.bounds, depth=1)))
    evidence: EvidenceFiles = write_evidence(result.traces, tmp_path)
    subject = Subject(
        title=system.name,
        request=Request(target="x:\x1b[31m"),
        system=system,
        facts=(("system", system.name),),
        scope=system.name,
        is_cluster=is_cluster,
    )
    outcome = ReportData(
        subject=subject,
        evidence=evidence,
        terminal=Terminal(),
        judgement=ExpectedFindings(earlier={}).judge(result, subject),
    )

    diagnostics = check_diagnostics(outcome) if is_cluster else []

    assert_printable(cluster_screen(outcome, diagnostics, "") if is_cluster else first_screen(outcome))
    assert_printable(details(outcome, diagnostics, ""))
    assert result.traces
    for path in evidence.files:
        assert re.fullmatch(r"[A-Za-z0-9._-]+", path.name)
        if path.suffix in (".json", ".md", ".dot"):
            assert_printable(path.read_text(encoding="utf-8"))


@pytest.mark.usefixtures("in_empty_folder")
@pytest.mark.parametrize("options", ["--event=upgrade", "--event=upgrade --strict -v", "--property=service-available"])
def test_manifests_with_hostile_names(options: str) -> None:
    """Terminal codes in manifests and in the names of their files reach neither the screen nor the comment."""
    name = "evil\x1b[2J\x9b2J\u202e\r\x07"
    web = workload(replicas=1, container={name: 1}, pod={"schedulerName": name})
    others = [workload(name), thing(f"Gadget{name}", name, "example.com/v1"), ingress()]
    file = Path("evil\u202e.yaml")
    file.write_text("\n---\n".join(map(json.dumps, [web, service(), budget(maxUnavailable=0), *others])))

    ran = run_on(f"check -f {file} {options} --comment=comment.md")

    assert ran.data["findings"]
    for text in (ran.out + ran.err, Path("comment.md").read_text(encoding="utf-8")):
        assert "evil" in text
        assert_printable(text)


@pytest.mark.skipif(not renderers(), reason="needs dot on the PATH")
def test_pictures_hold_no_script(tmp_path: Path) -> None:
    """Pictures from Graphviz contain no scripts, links or event handlers, even with hostile names."""
    pieces = [PieceId(piece) for piece in PIECES if "\ud800" not in piece]
    system = System(Board(moved=Map(dict.fromkeys(pieces, False))), components=[player], properties=[nothing_moves])
    evidence = write_evidence(check_system(evolve(system, bounds=evolve(system.bounds, depth=1))).traces, tmp_path)
    pictures = [path for path in evidence.files if path.suffix == ".svg"]

    assert evidence.message == ""
    assert pictures
    for path in pictures:
        for element in ET.fromstring(path.read_text(encoding="utf-8")).iter():
            assert element.tag.rpartition("}")[2] in SHAPES
            assert not [key for key in element.attrib if "href" in key or key.startswith("on")]
