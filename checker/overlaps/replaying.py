"""Takes the steps of a saved overlap again, for `replay`, `kubectl` and `serve`."""

from __future__ import annotations

from collections.abc import Mapping

from clusterproof.checker.drill import traces as drill_traces
from clusterproof.checker.drill.model.outcome import Placement, Source
from clusterproof.checker.drill.outcomes.player import SPARE_NAMES, Player
from clusterproof.checker.drill.simulate.cluster import DrilledCluster
from clusterproof.checker.drill.simulate.subjects import subjects_of
from clusterproof.checker.drill.simulate.world import World
from clusterproof.checker.inputs.targets.request import Request, is_number
from clusterproof.checker.inputs.targets.resolving import expanded
from clusterproof.checker.overlaps.clusters import cluster_of, cluster_of_older_trace, size_of
from clusterproof.checker.overlaps.run import planned_overlaps
from clusterproof.checker.overlaps.traces import MAX_SIZE, WITH_NEEDS, compiled_from, trace_of_path
from clusterproof.checker.render.itf_reading import Reader, TraceFileError
from clusterproof.checker.reports.acceptance import OVERLAP
from clusterproof.checker.results.trace import DRILL, Trace
from clusterproof.checker.search.replay.building import shown_steps
from clusterproof.checker.search.replay.replay import ReplayError, step_text, steps_named
from clusterproof.checker.search.replay.whole_run import Run
from clusterproof.checker.search.shared.breadth_first import Path, StepName
from clusterproof.checker.search.simulator import LimitError
from clusterproof.runtime.compiled import Compiled

_CHANGED = "probably because the manifests have changed"


def played_again(recorded: Trace, request: Request) -> tuple[Trace, Run]:
    """Play a simulated run again, of an overlap or of a drill. Raises ReplayError and TraceFileError."""
    if not isinstance(recorded.run[DRILL], Mapping) or OVERLAP not in recorded.run[DRILL]:
        return drill_traces.played_again(recorded, request)
    name = recorded.object_name
    is_older = Reader(recorded.run[DRILL], repr(DRILL)).inner(OVERLAP).get(WITH_NEEDS) is None
    try:
        world, placement = first_state_of(recorded, _cluster_with(name, request, is_older=is_older))
    except LimitError:
        raise ReplayError(f"{name} cannot be deployed, {_CHANGED}") from None
    compiled = compiled_from(world)
    try:
        steps = steps_named(compiled, [(str(step), str(label)) for step, label in recorded.run["steps"]])
    except (TypeError, ValueError):
        raise TraceFileError("'steps' should be a list of pairs; write the trace again") from None
    rows = compiled.initial_rows()
    for step in steps:
        rows.append(_after(compiled, rows[-1], step))
    trace = trace_of_path(world, placement, compiled, Path(steps=tuple(steps), rows=tuple(rows)), name)
    return trace, Run(compiled=compiled, steps=steps, rows=rows, shown=[0, *shown_steps(compiled, steps, None)])


def first_state_of(trace: Trace, cluster: DrilledCluster) -> tuple[World, Placement]:
    """The quiet cluster in which a trace begins. Raises LimitError and TraceFileError."""
    start = Reader(trace.run[DRILL], repr(DRILL)).inner(OVERLAP)
    placement = Placement(Source.WORST, start.count("placement"))
    spare_names = min(start.count("spare_names"), SPARE_NAMES[-1])
    return Player(cluster).deployed(placement, spare_names=spare_names), placement


def _cluster_with(name: str, request: Request, *, is_older: bool) -> DrilledCluster:
    whole = planned_overlaps(expanded(request)).facts.cluster
    for application in whole.applications:
        if any(each.name == name and not each.is_address for each in subjects_of(application)):
            cluster = (cluster_of_older_trace if is_older else cluster_of)(application, Player(whole))
            if size_of(cluster) <= MAX_SIZE:
                return cluster
    raise ReplayError(f"{name} is gone or too large for a trace, {_CHANGED}")


def _after(compiled: Compiled, row: str, step: StepName) -> str:
    """The row after a step. In a simulation, the clock may stop between two timers."""
    instance, label = step
    possible = compiled.steps(row).steps
    found = {each.label: each.row for each in possible if each.instance is instance}
    seconds = label.strip("+s")
    is_busy = any(each.instance is not instance and compiled.is_awaited(row, each) for each in possible)
    if instance is compiled.clock and is_number(seconds) and not is_busy:
        found.update(filter(None, [compiled.advance_clock(row, int(seconds))]))
    if label not in found:
        raise ReplayError(f"{step_text(instance, label)} is no longer possible, {_CHANGED}")
    return found[label]
