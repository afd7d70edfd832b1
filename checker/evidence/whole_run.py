"""Runs the steps of a trace in the whole system, even if the trace was found in a slice."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from clusterproof.checker.evidence.building import shown_steps
from clusterproof.checker.evidence.replay import ReplayError, replay_steps, start_of, steps_named
from clusterproof.checker.searching.memo import remember
from clusterproof.checker.searching.search import Stepped
from clusterproof.compiled import Compiled
from clusterproof.data_classes import frozen
from clusterproof.instances import Instance, Step

MOST_IN_BETWEEN = 10_000
"""The most steps outside the slice that are added to a run."""
_NUMBERS = ("serial", "held serial")


@frozen(kw_only=True)
class Run:
    """An execution. rows: one more than steps. shown: the indexes of the rows that are in the trace."""

    compiled: Compiled
    steps: Sequence[Stepped]
    rows: Sequence[str]
    shown: Sequence[int]


def run_of(compiled: Compiled, run: Mapping[str, Any]) -> Run:
    """The run of a trace in the system or slice where it was found. Raises ReplayError if it does not replay."""
    steps = steps_named(compiled, run["steps"])
    rows = replay_steps(compiled, start_of(compiled, run), steps)
    return Run(
        compiled=compiled, steps=steps, rows=rows, shown=[0, *shown_steps(compiled, steps, run.get("loop_from"))]
    )


def whole_run(compiled: Compiled, part: Compiled, run: Mapping[str, Any]) -> Run:
    """The run of a trace in the whole system. part: where it was found. Raises ReplayError if it does not replay.

    Actions outside the slice cannot change the trace, but some are due before time passes. These are added to the run.
    """
    if not part.cut:
        return run_of(compiled, run)
    remember(compiled)
    steps = steps_named(compiled, run["steps"])
    shown = [0, *shown_steps(compiled, steps, run.get("loop_from"))]
    problem = ReplayError("the trace begins in no initial state")
    for start in _starts(compiled, part, part.initial_rows()[run.get("initial", 0)]):
        try:
            return _taken(compiled, part, start, steps, shown)
        except ReplayError as error:
            problem = error
    raise problem


def _starts(compiled: Compiled, part: Compiled, start: str) -> Iterator[str]:
    """The initial rows that equal the start of the trace in everything that the slice keeps."""
    slots = [s.number for s in compiled.schema.slots if s.number not in part.cut and s.role not in _NUMBERS]
    yield from (row for row in compiled.initial_rows() if all(row[slot] == start[slot] for slot in slots))


def _taken(compiled: Compiled, part: Compiled, start: str, steps: Sequence[Stepped], shown: Sequence[int]) -> Run:
    kept = {str(instance) for instance in part.instances}
    others = frozenset(instance for instance in compiled.instances if str(instance) not in kept)
    taken: list[Stepped] = []
    rows, after = [start], [0]
    for instance, label in steps:
        while (row := _row_after(compiled, rows[-1], instance, label)) is None:
            between = _awaited_step(compiled, rows[-1], others)
            if between is None or len(rows) > MOST_IN_BETWEEN:
                raise ReplayError(f"{instance} is not possible")
            taken.append((between.instance, between.label))
            rows.append(between.row)
        taken.append((instance, label))
        rows.append(row)
        after.append(len(rows) - 1)
    return Run(compiled=compiled, steps=taken, rows=rows, shown=[after[number] for number in shown])


def _row_after(compiled: Compiled, row: str, instance: Instance, label: str) -> str | None:
    """The row after a step, None if the step is not possible."""
    found = compiled.steps(row).steps
    return next((step.row for step in found if step.instance is instance and step.label == label), None)


def _awaited_step(compiled: Compiled, row: str, instances: frozenset[Instance]) -> Step | None:
    """A step of one of these instances that is due before time passes."""
    found = compiled.steps(row).steps
    return next((s for s in found if s.instance in instances and compiled.is_awaited(row, s)), None)
