"""The picture of a specification's trace, its state graph, and its display in a notebook."""

import re
from base64 import b64decode
from typing import Any
from xml.etree import ElementTree as ET

import pytest
from attrs import evolve

from clusterproof import (
    Claims,
    Component,
    Map,
    System,
    Whenever,
    always,
    claim,
    eventually_always,
    label,
    leads_to,
    process,
    require,
    state,
    weak,
)
from clusterproof.checker.check.complete import check_system
from clusterproof.checker.cli.explorer.property_status import StatusMonitor
from clusterproof.checker.cli.explorer.visits import Visits
from clusterproof.checker.render.drawing.shapes import Label
from clusterproof.checker.render.itf import TraceFileError, from_json, to_json
from clusterproof.checker.render.layouts import trace_layout
from clusterproof.checker.render.steps.columns import columns_of
from clusterproof.checker.render.steps.rows import caption, rows_of
from clusterproof.checker.results.state_graph import StateGraph
from clusterproof.checker.results.trace import FieldHistory, Message, Trace, TraceStep
from clusterproof.checker.search.replay.neighbourhood import MAX_BEGINNING, MAX_TRACE, state_graph
from clusterproof.checker.search.replay.whole_run import counterexample_of
from clusterproof.runtime.compiled import Compiled


@state
class Lamp:
    """A switch that may be flipped faster than its lamp follows."""

    colour: str = "white"
    is_used: bool = False
    switch: int = 0
    light: int = 0


hand, wire = Component("hand"), Component("wire", fair=weak)


@hand.action
def flip(s: Lamp) -> None:
    """Flip the switch."""
    s.switch, s.is_used = 1 - s.switch, True


@wire.action
def follow(s: Lamp) -> None:
    """The light follows."""
    s.light = s.switch


@eventually_always
def settles(s: Lamp) -> Claims:
    """The light follows the switch."""
    yield claim(s.light == s.switch, "the light <b>follows</b>")


@leads_to
def shines(s: Lamp) -> Whenever:
    """The light comes on."""
    return Whenever(given=s.switch == 1, then=s.light == 1)


LAMP = System(Lamp(), components=[hand, wire], properties=[settles])


@state
class Counts:
    """Two counters."""

    of: Map[str, int] = Map({"a": 0, "b": 0})


@process
async def adder(s: Counts) -> None:
    """Add in private, write, and wait for ever."""
    await label("read")
    seen: int = s.of["a"]
    await label("add")
    seen += 2
    await label("write")
    s.of["a"] = seen
    await label("wait")
    require(s.of["b"] == 1)


STUCK = System(Counts(), components=[adder], deadlock="forbidden")
counter = Component("counter")


@counter.action
def count(s: Counts) -> None:
    """Count without end."""
    s.of["a"] += 1


@always
def small(s: Counts) -> Claims:
    """The count stays small."""
    yield claim(s.of["a"] < 250, "it is small")


def trace_of(system: System[Any]) -> Trace:
    """Return the first counterexample."""
    return check_system(system, engine="reference", stop_at_first=True).traces[0]


def texts(trace: Trace) -> list[str]:
    """Return the texts of a trace's picture."""
    return [each.text for each in trace_layout(trace).shapes if isinstance(each, Label)]


def graph_of(system: System[Any]) -> StateGraph:
    """Return the states around the first counterexample."""
    compiled = Compiled(system)
    return state_graph(compiled, counterexample_of(compiled, trace_of(system)))


def test_false_states_and_read_fields_are_marked() -> None:
    """Exactly the states with a false claim are marked, and the fields that it read come first."""
    trace = trace_of(LAMP)
    columns, notes = columns_of(trace, range(len(trace.states)), 1000)

    assert [*trace.false_in] == [at for at, each in enumerate(trace.states) if each["light"] != each["switch"]]
    assert 0 < texts(trace).count("FALSE") == len(trace.false_in) < len(trace.steps)
    assert [(each.name, each.is_read) for each in columns] == [("switch", True), ("light", True), ("is_used", False)]
    assert notes == [("unchanged", "colour white")]


def test_a_response_is_false_from_its_request_on() -> None:
    """`leads_to` is not marked before `given`, and stays marked when `given` ends."""
    trace = trace_of(evolve(LAMP, properties=[shines]))

    assert trace.states[2]["switch"] == 0
    assert trace.false_in == tuple(range(1, len(trace.states)))


def test_an_older_trace_is_drawn_without_marks() -> None:
    """A file keeps the marks, one without them still has its columns, and a damaged one is refused."""
    trace = trace_of(LAMP)
    data = to_json(trace)
    assert from_json(data) == trace
    data["#meta"]["fields"][0]["values"].pop()
    with pytest.raises(TraceFileError, match="one for each state"):
        from_json(data)
    del data["#meta"]["fields"], data["#meta"]["false_in"]

    assert {"switch", "FALSE", "the claim reads"} & {*texts(from_json(data))} == {"switch"}


def test_local_steps_are_folded() -> None:
    """Steps that change only private variables share a row, which keeps their values; a deadlock is named."""
    trace = trace_of(STUCK)

    assert rows_of(trace) == [[0], [1, 2, 3]]
    assert caption(trace, [1, 2, 3]) == "read, add, write; now seen = 2"
    assert "deadlock: no step is possible" in texts(trace)


def long_trace(*fields: FieldHistory) -> Trace:
    """Return 30 steps in five lanes, each of which receives a message."""
    lanes = [f"replica-{n % 5}" for n in range(31)]
    steps = tuple(TraceStep(lane=each, process=each, component="replica", action="append_entry") for each in lanes[1:])
    messages = tuple(
        Message(
            text=f"Append(index={n})",
            sender=lanes[n],
            to=lanes[n + 1],
            field="net",
            sent=n,
            ended=n + 1,
            fate="received",
        )
        for n in range(30)
    )
    return Trace(
        property_name="p",
        says="logs agree",
        final=("x",),
        states=({},) * 31,
        steps=steps,
        messages=messages,
        fields=fields,
        false_in=(30,),
    )


def test_thirty_steps_of_a_wide_state_fit_a_screen() -> None:
    """The field that was read keeps its column, and those without room are counted."""
    values = tuple(map(str, range(31)))
    trace = long_trace(*(FieldHistory(path=f"field{n}", values=values, is_read=n == 39) for n in range(40)))
    layout = trace_layout(trace)
    shown = [each for each in texts(trace) if each.startswith("field")]

    assert (layout.width <= 1600, layout.height <= 1000, shown[0]) == (True, True, "field39")
    assert any(each.startswith(f"{40 - len(shown)} more changing fields") for each in texts(trace))


def test_a_long_collection_shows_what_changes() -> None:
    """A new member is not cut off with the end of a long value."""
    values = tuple("{" + ", ".join(f"Vote(n={n}, to=(1, 2))" for n in range(last)) + "}" for last in range(31))

    assert "+ Vote(n=29, to=(1, 2))" in texts(long_trace(FieldHistory(path="votes", values=values)))


def test_the_state_graph_has_the_loop_and_a_way_out() -> None:
    """The steps of the counterexample are marked, and so is the step that would have made the claim true."""
    graph = graph_of(LAMP)

    assert {each.text for each in graph.edges if each.is_taken} == {"hand.flip()", "hand.flip() (forever)"}
    assert [each.new_values for each in graph.nodes if each.is_way_out] == [("light = 1",)]
    assert (graph.cut_states, graph.constants) == (0, ("colour = white",))
    assert graph_of(STUCK).nodes[-1].marks == ("deadlock", "forever")


def test_a_step_that_only_postpones_the_violation_is_no_way_out() -> None:
    """Of two other steps, only the one that disarms the rest of the trace is green."""
    other = Component("other")

    @other.action
    def idle(s: Counts) -> None:
        s.of["b"] = 1

    @other.action
    def reset(s: Counts) -> None:
        s.of["a"] = 0

    graph = graph_of(System(Counts(of=Map({"a": 249, "b": 0})), components=[counter, other], properties=[small]))

    assert [each.new_values for each in graph.nodes if each.is_way_out] == [("of[a] = 0",)]


@pytest.mark.slow
def test_large_systems_and_long_traces_are_cut() -> None:
    """Nothing is refused: the end of the counterexample is drawn, and the rest is counted."""
    system = System(Counts(), components=[counter], properties=[small])
    around, beginning = graph_of(system), state_graph(Compiled(system), None)

    assert [each.new_values for each in around.nodes if each.is_in_trace and each.is_bad] == [("of[a] = 250",)]
    assert around.cut_states > 250 - MAX_TRACE
    assert (len(beginning.nodes), beginning.nodes[-1].cut_steps) == (MAX_BEGINNING, 1)
    assert "steps 1 to 50; the trace has all" in texts(trace_of(system))


def test_the_explorer_sees_a_loop() -> None:
    """A loop breaks its property although the claim is true at its end, and no earlier step says "holds"."""
    visits = Visits(Compiled(LAMP))
    monitor = StatusMonitor(visits.memo, visits.compiled.property_instances(settles))
    flips = visits.along((0, 0, 0, 0, 0))
    (last,) = monitor.of(flips)

    assert (last.state, last.at, last.found.loop_from) == ("broken", 3, 1)
    assert monitor.of(flips[:1], flips[1:])[0].state == "breaks later"
    assert monitor.of(flips[:1])[0].state == "true now"


def test_a_notebook_shows_verdicts_and_pictures() -> None:
    """A result displays its verdicts and the picture of its trace, in which markup stays text."""
    result = check_system(LAMP, engine="reference")
    html = result._repr_html_()
    svg = ET.fromstring(b64decode(re.search(r'base64,(.*?)"', html)[1]))

    assert html.startswith("<pre>settles: REFUTED")
    assert html.endswith(result.traces[0]._repr_html_())
    assert "<b>" not in html
    assert "expected: the light <b>follows</b>" in svg.itertext()
