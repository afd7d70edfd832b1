"""Text stays inside its box in every picture, as a browser measures it, also with a substitute font."""

import subprocess
from pathlib import Path
from typing import TYPE_CHECKING, Any

import attrs
import pytest
from support.harness.browser import PageOpener
from support.harness.effort import only_if_full
from support.kubernetes.builder import as_text, service, workload

from clusterproof.checker.cli import main
from clusterproof.checker.render.drawing.dot import FONT, layout_dot
from clusterproof.checker.render.drawing.shapes import Label, Layout
from clusterproof.checker.render.drawing.svg import svg_text
from clusterproof.checker.render.layouts import trace_layout
from clusterproof.checker.render.maps.dot import map_graph
from clusterproof.checker.render.maps.service_map import Box, Link, MapEvent, ServiceMap, Status
from clusterproof.checker.render.picture import renderers
from clusterproof.checker.render.state_graph import state_graph_dot
from clusterproof.checker.results.outage import Moment, Outage, PodCell, PodStatus
from clusterproof.checker.results.shortage import Demand, FilledNode, Shortage
from clusterproof.checker.results.state_graph import Edge, Node, StateGraph
from clusterproof.checker.results.trace import Change, FieldHistory, Message, Trace, TraceStep, Why

if TYPE_CHECKING:
    from playwright.sync_api import Page

pytestmark = pytest.mark.slow

SUBSTITUTE = "DejaVu Sans"
"""What Linux takes if it lacks Arial. Where it is missing, the browser takes its own default."""
NAMES = ("web", "payments-gateway-commandhandler-management-worker", "WWW_MEMORY_HOG=%@#+mmmwww", "Жёлтый-щит-Ærø")
REASON = "no node has enough memory, and the command commonly names somewhere unknown; " * 12 + "so it ends."

MEASURE = """
function placeOf(shape) {
  const { x, y, width, height } = shape.getBBox(), toPage = shape.getScreenCTM();
  const [from, to] = [new DOMPoint(x, y), new DOMPoint(x + width, y + height)].map((p) => p.matrixTransform(toPage));
  return { left: from.x, top: from.y, right: to.x, bottom: to.y };
}
/** The box of a text includes the space between lines. */
function inkOf(text) {
  const place = placeOf(text), spare = (place.bottom - place.top) / 6;
  return { ...place, top: place.top + spare, bottom: place.bottom - spare };
}
const holds = (box, ink) => box.left <= ink.left + 1 && ink.right <= box.right + 1
  && box.top <= ink.top + 1 && ink.bottom <= box.bottom + 1;
const meet = (a, b) => Math.min(a.right, b.right) > Math.max(a.left, b.left)
  && Math.min(a.bottom, b.bottom) > Math.max(a.top, b.top);

function* measured(svg) {
  const boxes = [], texts = [];
  for (const shape of svg.querySelectorAll("rect, polygon, path, text")) {
    if (shape.tagName !== "text") {
      if (getComputedStyle(shape).fill !== "none" && !shape.transform.baseVal.length) boxes.push(placeOf(shape));
    } else if (shape.textContent.trim()) {
      const ink = inkOf(shape), y = (ink.top + ink.bottom) / 2;
      const boxAt = (x) => boxes.findLast((b) => b.left <= x && x <= b.right && b.top <= y && y <= b.bottom);
      const around = [svg.getBoundingClientRect(), boxAt(ink.left + 2), boxAt((ink.left + ink.right) / 2)];
      const fits = around.every((box) => !box || holds(box, ink)) && !texts.some((other) => meet(other, ink));
      yield [`${svg.parentNode.id}: ${shape.textContent}`, fits];
      texts.push(ink);
    }
  }
}
"""


def steps(name: str) -> Trace:
    """Return a trace with fields, and with messages to others, to the sender itself, and within a step."""
    one, other = f"{name}[a]", f"{name}[b]"
    ends = [(one, other, 1, 2), (other, other, 2, 3), (one, other, 4, 4)]
    return Trace(
        property_name=f"{name} " * 30,
        why=Why(says=REASON, notes=(REASON,)),
        final=("x",),
        states=({},) * 5,
        steps=tuple(TraceStep(lane=at, process=at, component=name, action=name) for at in (one, other, other, one)),
        messages=tuple(
            Message(text=name * 2, sender=a, to=b, field="net", sent=sent, ended=ended, fate="received")
            for a, b, sent, ended in ends
        ),
        fields=(
            FieldHistory(path=f"{name}.{name}", values=("0", name, name * 3, "1", "2"), is_read=True),
            FieldHistory(path="n", values=("0", "1", "1", "1", "1")),
        ),
        false_in=(4,),
    )


def changes(name: str) -> Trace:
    """Return the trace of a system that describes its changes itself, in many lanes."""
    change = Change(object_name=f"Pod/{name}", path=".spec.nodeName", before=name, after=name * 3)
    lanes = ("user", "replicaset-controller", f"kubelet[{name}]", "scheduler")
    return Trace(
        property_name="p",
        why=Why(says=name, happened=(REASON,)),
        initial=(f"{name} runs on {name}; " * 3,),
        steps=tuple(TraceStep(lane=each, component=each, action="go", changes=(change,)) for each in lanes),
        stutters=True,
    )


def outage(name: str, count: int, *, is_dead_end: bool) -> Trace:
    """Return an outage with so many steps, or a loop with its causes."""
    moments = [
        Moment(
            text=f"the drain evicts {name}",
            why=f"the budget of {name} allows one more",
            event=(None, 0, 1)[number % 3],
            seconds=number * 1000,
            pods=(PodCell(status=[*PodStatus][1 + number % 8], node=name),) * 2,
            ready=number % 2,
            is_down=number % 4 == 2,
            is_in_loop=is_dead_end and number % 2 == 1,
        )
        for number in range(count)
    ]
    if is_dead_end:
        pods = (PodCell(status=PodStatus.PENDING, cause=REASON),) * 2
        moments.append(attrs.evolve(moments[0], pods=pods, is_for_ever=True, is_down=True, cause=REASON))
    drawn = Outage(
        subject=f"{name} " * 30,
        claim=REASON if is_dead_end else "",
        needed=1,
        seconds=5,
        stays_down=False,
        events=(f"drain {name}", "rollout"),
        pods=(f"{name}-a", "web-b"),
        moments=tuple(moments),
    )
    return Trace(property_name="p", outage=drawn)


def shortage(name: str) -> Trace:
    """Return a shortage with an open node and a closed one."""
    pods = [Demand(pod=f"{name}-a", workload=f"Deployment/{name}{n}", requests={name: n}) for n in (1, 2, 3)]
    node = FilledNode(name=name, size={name: 7}, pods=tuple(pods), closed="")
    nodes = (attrs.evolve(node, name=f"{name}-lost", closed=f"it has the taint {name}, so it ends."), node)
    drawn = Shortage(
        struck=(nodes[0].name,),
        pool=f"{name} " * 30,
        pool_nodes=(name,),
        resources=(name,),
        waiting=(pods[2],),
        nodes=nodes,
    )
    return Trace(property_name="p", shortage=drawn)


def layouts() -> dict[str, Layout]:
    """Return each kind of picture with each name."""
    found = {}
    for name in NAMES:
        traces = {
            "steps": steps(name),
            "changes": changes(name),
            "outage": outage(name, 12, is_dead_end=False),
            "loop": outage(name, 11, is_dead_end=True),
            "dead end": outage(name, 2, is_dead_end=True),
            "shortage": shortage(name),
        }
        found |= {f"{kind} of {name}": trace_layout(trace) for kind, trace in traces.items()}
    return found


def graphs() -> dict[str, Any]:
    """Return the graphs that Graphviz places."""
    found = {}
    for name in NAMES:
        nodes = (Node(marks=("start",), values=(f"{name} = {name * 3}",)), Node(new_values=(name,), is_bad=True))
        states = StateGraph(nodes=nodes, edges=(Edge(source=0, target=1, text=f"{name}.{name}()"),))
        found[f"states of {name}"] = state_graph_dot(states, [f"{name} " * 30, REASON])
        down = (Status(event="e", level="down", text="DOWN until it is repaired"),)
        drawn = ServiceMap(
            boxes=tuple(Box(name=x, label=x, role="service", pods="1 pod", statuses=down) for x in (name, name * 3)),
            links=(Link(caller=name, needed=name * 3, is_certain=True, fate="fails", why=""),),
            events=(MapEvent(name="e", says="it happens"),),
        )
        found[f"map of {name}"] = map_graph(drawn, f"{name} " * 30, REASON)
    return found


def by_graphviz(source: str) -> str:
    """Return the SVG that Graphviz makes. Its PNG has the same places."""
    if not renderers():
        pytest.skip("needs dot on the PATH")
    done = subprocess.run([renderers()[0], "-Tsvg"], input=source, capture_output=True, encoding="utf-8", check=True)
    return done.stdout[done.stdout.index("<svg") :]


def overflowing(page: Page, script: str) -> list[str]:
    """Return the texts that do not fit. script: an expression for all texts of the page, each with whether it fits."""
    texts = page.evaluate(f"() => {{ {MEASURE} return {script}; }}")
    assert len(texts) > 5
    return [each for each, fits in texts if not fits]


def overflowing_in(pictures: dict[str, str], font: str, open_page: PageOpener) -> list[str]:
    """Return the texts that leave their box or their picture, or meet another. font: replaces the declared one."""
    style = f'<style>text {{ font-family: "{font}" }}</style>' if font else ""
    body = "".join(f'<div id="{name}">{svg}</div>' for name, svg in pictures.items())
    page = open_page("about:blank")
    page.set_content(f"<!doctype html>{style}{body}")
    return overflowing(page, '[...document.querySelectorAll("svg")].flatMap((svg) => [...measured(svg)])')


@pytest.mark.parametrize("font", ["", SUBSTITUTE])
def test_text_fits_in_the_svg_of_a_trace(font: str, open_page: PageOpener) -> None:
    """Steps, outages and shortages have room for their texts; pages show the same elements."""
    assert overflowing_in({name: svg_text(each) for name, each in layouts().items()}, font, open_page) == []


@pytest.mark.parametrize("font", [*only_if_full(FONT), SUBSTITUTE])
def test_text_fits_where_graphviz_draws_a_trace(font: str, open_page: PageOpener) -> None:
    """The places are fixed, so they leave room for the font that Graphviz finds."""
    sources = {name: layout_dot(each).source.replace(FONT, f'"{font}"') for name, each in layouts().items()}

    assert overflowing_in({name: by_graphviz(each) for name, each in sources.items()}, font, open_page) == []


@pytest.mark.parametrize("font", [FONT, SUBSTITUTE])
def test_text_fits_in_graphs(font: str, open_page: PageOpener) -> None:
    """State graphs and maps have room for a wider font than the one that Graphviz has measured."""
    assert overflowing_in({name: by_graphviz(each.source) for name, each in graphs().items()}, font, open_page) == []


@pytest.mark.parametrize("font", ["Arial", SUBSTITUTE])
def test_text_fits_in_the_map_of_a_page(
    font: str, open_page: PageOpener, tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    """No part of a box is hidden behind its edge; a long name ends in an ellipsis before it."""
    manifests, page = tmp_path / "app.yaml", tmp_path / "drill.html"
    manifests.write_text(as_text(*(make(name) for name in NAMES[:2] for make in (workload, service))))
    main(["drill", "-f", str(manifests), "--event", "worker-lost", "--cores=1", "--html", str(page)])
    capsys.readouterr()
    text = page.read_text("utf-8").replace("Content-Security-Policy", "")
    text = text.replace("</head>", f'<style>* {{ font-family: "{font}" !important }}</style></head>')
    page.write_text(text, "utf-8")
    script = """[...document.querySelectorAll(".box em, .box b, .box small")].map((each) =>
      [each.textContent, holds(each.closest(".box").getBoundingClientRect(), each.getBoundingClientRect())])"""

    assert overflowing(open_page(page), script) == []


def test_titles_and_reasons_are_whole() -> None:
    """A long title or reason takes more lines, and loses no word."""
    for name, layout in layouts().items():
        drawn = "".join(each.text for each in layout.shapes if isinstance(each, Label)).replace(" ", "")
        assert layout.title.replace(" ", "") in drawn, name
        assert "..." not in layout.title
        assert name.startswith("outage") or "soitends." in drawn, name
        assert drawn.count(REASON.replace(" ", "")) == drawn.count("soitends.") or name.startswith("shortage"), name
