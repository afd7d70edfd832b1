"""Traces follow each message of a network, and three formats draw it as an arrow."""

import json
import subprocess
from typing import Any, NewType

import attrs
import pytest

from clusterproof import Component, System, state
from clusterproof.checker.render.drawing.dot import layout_dot
from clusterproof.checker.render.drawing.shapes import BLUE, SILVER, Label, Line
from clusterproof.checker.render.itf import TraceFileError, from_json, to_json
from clusterproof.checker.render.layouts import trace_layout
from clusterproof.checker.render.mermaid import sequence_diagram
from clusterproof.checker.render.picture import renderers
from clusterproof.checker.results.trace import Trace
from clusterproof.checker.search.replay.building import build_run
from clusterproof.checker.search.shared.breadth_first import Path as Steps
from clusterproof.networks import Bag, Fifo, Network
from clusterproof.runtime.compiled import Compiled

Node = NewType("Node", str)
ANN, BOB = Node("ann"), Node("bob")


@state
class Note:
    sender: Node
    to: Node
    n: int


@state
class Wires:
    bag: Bag[Note] = frozenset()
    fifo: Fifo[Note] = frozenset()
    set: frozenset[Note] = frozenset()
    steps: int = 0


def run(kind: Any, script: str, start: Wires = Wires()) -> Trace:  # noqa: B008
    """The trace of some actions. `lose#1` takes the second of its outcomes."""
    network = Network(kind, kind, loses=True, duplicates=kind != "set", reorders=kind == "fifo")
    nodes = Component("nodes")

    @nodes.action
    def one(s: Wires) -> None:
        s.steps += 1
        network.send(s, Note(sender=ANN, to=BOB, n=1))

    @nodes.action
    def two(s: Wires) -> None:
        network.send(s, Note(sender=ANN, to=BOB, n=2))

    @nodes.action
    def take(s: Wires) -> None:
        s.steps += network.receive(s, BOB, Note).n

    @nodes.action
    def again(s: Wires) -> None:
        s.steps += 1
        network.send(s, network.receive(s, BOB, Note))

    @nodes.action
    def wipe(s: Wires) -> None:
        setattr(s, kind, frozenset())

    compiled = Compiled(System(start, components=[nodes, network], budgets=dict.fromkeys(network.actions, 2)))
    rows, steps = compiled.initial_rows(), []
    for name, _, place in (word.partition("#") for word in script.split()):
        step = [each for each in compiled.steps(rows[-1]).steps if each.instance.name == name][int(place or 0)]
        rows.append(step.row)
        steps.append((step.instance, step.label))
    return build_run(compiled, Steps(rows=tuple(rows), steps=tuple(steps)))


@pytest.mark.parametrize(
    ("kind", "script", "expected"),
    [
        ("bag", "one two take#1", ["1 1 in flight None", "2 2 received 3"]),
        ("bag", "one duplicate take lose", ["1 1 received 3", "1 1 lost 4 copy"]),
        ("bag", "one again", ["1 1 received 2", "1 2 in flight None"]),
        ("bag", "one two wipe", ["1 1 lost 3", "2 2 lost 3"]),
        ("fifo", "one two reorder take", ["1 1 in flight None", "2 2 received 4"]),
        ("fifo", "one two one lose#2 take", ["1 1 received 5", "2 2 in flight None", "1 3 lost 4"]),
        ("set", "one take take", ["1 1 received 2", "1 1 received 3 copy"]),
        ("set", "one one take lose", ["1 1 received 3", "1 2 lost 4"]),
    ],
)
def test_each_message_is_followed(kind: str, script: str, expected: list[str]) -> None:
    """A trace knows the step that sent each message and its fate, also where the states do not show it."""
    messages = run(kind, script).messages

    assert [f"{m.text[-2]} {m.sent} {m.fate} {m.ended}{' copy' * m.is_copy}" for m in messages] == expected


def test_messages_of_the_initial_state() -> None:
    """A message that is there at the start has an arrow from step 0."""
    trace = run("set", "take", Wires(set=frozenset({Note(sender=ANN, to=BOB, n=7)})))

    assert [(m.text, m.sent, m.ended) for m in trace.messages] == [("Note(n=7)", 0, 1)]
    assert "there at the start" in sequence_diagram(trace)


def test_mermaid_has_an_arrow_for_each_message() -> None:
    """Lanes are processes, and the shape and the text of an arrow say what became of its message."""
    lines = [line.strip() for line in sequence_diagram(run("bag", "one duplicate take lose two")).splitlines()]

    assert [line for line in lines if line.startswith(("participant", "L"))] == [
        "participant L0 as ann",
        "participant L1 as bob",
        "L0->>L1: Note(n=1)<br/>sent in step 1",
        "L0--xL1: Note(n=1) (duplicate, lost)<br/>sent in step 1",
        "L0--)L1: Note(n=2) (in flight)<br/>sent in step 5",
    ]


def test_arrows_lead_from_the_sending_row_to_the_receiving_one() -> None:
    """An arrow begins on the sender's lane in the row of its step, and ends beside the receiver's in a later row."""
    drawn = trace_layout(run("fifo", "one two take take"))
    lines = [each for each in drawn.shapes if isinstance(each, Line)]
    ann, bob = (line.start[0] for line in lines if line.ink == SILVER)

    def place(x: float, y: float) -> tuple[bool, int]:
        return abs(x - ann) < abs(x - bob), sum(top <= y for top, _ in drawn.rows) - 1

    arrows = [[place(*line.start), place(*line.end)] for line in lines if line.ink == BLUE]
    assert arrows == [[(True, 1), (False, 3)], [(True, 2), (False, 4)]]


def test_undelivered_messages_are_in_the_picture() -> None:
    """A lost message has its arrow, and one in flight is named with its ends."""
    texts = {each.text for each in trace_layout(run("bag", "one lose two")).shapes if isinstance(each, Label)}

    assert {"Note(n=1) (lost)", "Note(n=2) from ann to bob (step 3)"} <= texts


def test_trace_files_keep_the_messages() -> None:
    """A trace is read back with its messages, and a message beyond the last step is refused."""
    trace = run("bag", "one duplicate take")
    data = json.loads(json.dumps(to_json(trace)))

    assert (from_json(data).messages, from_json(data).steps) == (trace.messages, trace.steps)
    data["#meta"]["messages"][0]["ended"] = 9
    with pytest.raises(TraceFileError, match="steps from 0 to 3"):
        from_json(data)


@pytest.mark.skipif(not renderers(), reason="needs dot on the PATH")
def test_names_stay_text() -> None:
    """Markup in the names of processes and in messages is drawn as text, by Graphviz and by Mermaid."""
    trace, odd = run("bag", "one take"), '<b>"x";\\N\nend'
    trace = attrs.evolve(trace, messages=tuple(attrs.evolve(m, text=odd, to=odd) for m in trace.messages))
    source = layout_dot(trace_layout(trace)).source

    svg = subprocess.run([renderers()[0], "-Tsvg"], input=source, capture_output=True, text=True, check=True).stdout

    assert svg.count("&lt;b&gt;&quot;x&quot;;\\N\\nend") == 2
    assert [part for part in ("<b>", '"', "\nend") if part in sequence_diagram(trace)] == []
