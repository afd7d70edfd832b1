"""The steps of a trace with all states between them, also those that the trace does not show."""

from collections.abc import Mapping, Sequence
from typing import Any

from clusterproof.checker.results.trace import ERROR_KIND, Trace
from clusterproof.checker.search.replay.building import RUN, shown_steps
from clusterproof.checker.search.replay.pinned import properties_named
from clusterproof.checker.search.replay.replay import replay_steps, start_of, steps_named, waits_of
from clusterproof.checker.search.shared.answers import Counterexample
from clusterproof.checker.search.shared.breadth_first import Path, StepName
from clusterproof.data_classes import frozen
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.instances import PropertyInstance


@frozen(kw_only=True)
class Run:
    """An execution with all its states."""

    compiled: Compiled
    steps: Sequence[StepName]
    rows: Sequence[str]
    """The initial row, and the row after each step."""
    shown: Sequence[int]
    """The indexes of the rows that the trace shows."""


def counterexample_of(compiled: Compiled, trace: Trace) -> Counterexample:
    """The execution and the property of a trace that was just made of this system."""
    run = run_of(compiled, trace.run)
    instance = PropertyInstance(prop=RUN)
    if trace.kind not in (RUN.name, ERROR_KIND):
        parts = properties_named(compiled, trace.property_name, trace.object_name, trace.kind)
        instance = next((each for each in parts if each.prop.doc == trace.doc), parts[0])
    path = Path(steps=tuple(run.steps), rows=tuple(run.rows))
    return Counterexample(
        instance=instance, says=trace.says, path=path, loop_from=trace.run["loop_from"], stutters=trace.stutters
    )


def run_of(compiled: Compiled, run: Mapping[str, Any]) -> Run:
    """The run of a trace. Raises ReplayError if it does not replay."""
    steps = steps_named(compiled, run["steps"])
    rows = replay_steps(compiled, start_of(compiled, run), steps)
    shown = shown_steps(compiled, steps, (run.get("loop_from"), *waits_of(run)))
    return Run(compiled=compiled, steps=steps, rows=rows, shown=[0, *shown])
