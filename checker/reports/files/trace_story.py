"""Turns a trace into a story for browsers: pictures of a cluster, or the fields of any other system."""

import sys
from collections.abc import Mapping, Sequence
from contextlib import suppress
from typing import Any

from attrs import evolve

from clusterproof.checker.render.html.document import Facts, Frame, Story
from clusterproof.checker.render.layouts import trace_layout
from clusterproof.checker.render.phrases import (
    RUN_KIND,
    WITNESS_KINDS,
    change_cells,
    ending,
    flag_of,
    loop_steps,
    reasons,
    starved_text,
    summary_rows,
)
from clusterproof.checker.results.trace import ERROR_KIND, Trace, TraceStep
from clusterproof.checker.search.replay.differences import HIDDEN
from clusterproof.checker.search.replay.replay import ReplayError
from clusterproof.checker.search.replay.whole_run import run_of
from clusterproof.checker.search.replay.whole_states import Serials, serial_names
from clusterproof.runtime.compiled import Compiled
from clusterproof.system import System

BEFORE, TIME_PASSES = "start", "Time passes."

States = Sequence[Mapping[str, Any]]


def trace_story(trace: Trace, replay: str, whole: Compiled) -> Story:
    """The story of a trace. replay: the command that replays it. whole: its system."""
    pictures = _pictures(trace, whole)
    states = pictures or visible_fields(trace.states, whole, _serials(trace, whole))
    start = 0 if any(step.at_seconds is not None for step in trace.steps) else None
    frames = [Frame(text=BEFORE, doc="" if pictures else "; ".join(trace.initial), seconds=start, state=states[0])]
    frames += [frame_of(step, state) for step, state in zip(trace.steps, states[1:], strict=True)]
    for number in loop_steps(trace) if trace.is_whole else ():
        frames[number] = evolve(frames[number], who=f"{frames[number].who} (repeats forever)".lstrip())
    flagged, flag = flag_of(trace)
    if flagged:
        frames[flagged] = evolve(frames[flagged], who=f"{frames[flagged].who} ({flag})".lstrip())
    facts: Facts = tuple(
        (heading.capitalize(), tuple(lines)) for heading, lines in (*summary_rows(trace), *reasons(trace))
    )
    starved = tuple(map(starved_text, trace.starved))
    return Story(
        title=_title(trace),
        about=trace.object_name,
        frames=tuple(frames),
        facts=(*facts, ("Never happens", starved)) if starved else facts,
        ending=ending(trace),
        replay=replay,
        shown=len(frames) - 1,
        picture=trace_layout(trace),
    )


def _title(trace: Trace) -> str:
    if trace.kind == RUN_KIND:
        return "A run that breaks nothing"
    if trace.kind == ERROR_KIND:
        return f"{trace.property_name} raises an exception"
    happens = "can be reached" if trace.kind in WITNESS_KINDS else "does not hold"
    return f"{trace.property_name} {happens}{f' for {trace.object_name}' if trace.object_name else ''}"


def frame_of(step: TraceStep, state: Mapping[str, Any]) -> Frame:
    """A step as a frame."""
    name = step.action.replace("_", "-") if step.fault else step.action
    call = f"{name}({', '.join(step.arguments)})" if step.arguments else name
    if step.component == "clock":
        call = f"{step.choices.removeprefix('+')} pass"
    elif step.line:
        call = step.line
    elif step.choices:
        call = f"{call} (choice: {step.choices})"
    cells = [change_cells(change) for change in step.changes]
    return Frame(
        text=f"{call} at {step.place}" if step.place else call,
        doc=TIME_PASSES if step.component == "clock" else step.doc,
        who="" if step.fault or step.line or step.component == "clock" else step.lane,
        seconds=step.at_seconds,
        struck=step.fault,
        changes=tuple((cell.object_name, cell.path, cell.value) for cell in cells),
        state=state,
    )


def is_cluster(system: System[Any]) -> bool:
    """Whether the states of a system are those of a Kubernetes cluster."""
    states = sys.modules.get("clusterproof.models.kubernetes.state")  # no cluster exists before the model is loaded
    return states is not None and isinstance(system.sampled_initial_states[0], states.Cluster)


def visible_fields(states: States, whole: Compiled, serials: Sequence[Serials]) -> States:
    """The states without internal fields, such as the faults that are left, and with the names of serial numbers."""
    slots = whole.schema.slots
    named = [{slots[slot].path: name for slot, name in each.items()} for each in serials]
    hidden = {slot.path for slot in slots if slot.role in HIDDEN}.difference(*named)
    return [
        {path: names.get(path, value) for path, value in state.items() if path not in hidden}
        for state, names in zip(states, named, strict=True)
    ]


def _serials(trace: Trace, whole: Compiled) -> list[Serials]:
    """The names of the serial numbers in each state of a trace; none for steps of a log that do not replay."""
    if trace.is_whole and whole.schema.serial_slots:
        with suppress(ReplayError):
            run = run_of(whole, trace.run)
            names = serial_names(whole, run.steps, run.rows)
            return [names[number] for number in run.shown]
    return [{} for _ in trace.states]


def _pictures(trace: Trace, whole: Compiled) -> States | None:
    """The pictures of a cluster, or None for other systems."""
    if not is_cluster(whole.system):
        return None
    from clusterproof.checker.reports.files.cluster_run import ClusterRun  # loads the model

    try:
        run = ClusterRun(run_of(whole, trace.run))
    except ReplayError:
        return None
    return [run.picture(number) for number in range(len(trace.steps) + 1)]
