"""The steps of a trace with all states between them, also those that the trace does not show."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from clusterproof.checker.search.replay.building import shown_steps
from clusterproof.checker.search.replay.replay import replay_steps, start_of, steps_named
from clusterproof.checker.search.shared.breadth_first import StepName
from clusterproof.data_classes import frozen
from clusterproof.runtime.compiled import Compiled


@frozen(kw_only=True)
class Run:
    """An execution with all its states."""

    compiled: Compiled
    steps: Sequence[StepName]
    rows: Sequence[str]
    """The initial row, and the row after each step."""
    shown: Sequence[int]
    """The indexes of the rows that the trace shows."""


def run_of(compiled: Compiled, run: Mapping[str, Any]) -> Run:
    """The run of a trace. Raises ReplayError if it does not replay."""
    steps = steps_named(compiled, run["steps"])
    rows = replay_steps(compiled, start_of(compiled, run), steps)
    return Run(
        compiled=compiled, steps=steps, rows=rows, shown=[0, *shown_steps(compiled, steps, run.get("loop_from"))]
    )
