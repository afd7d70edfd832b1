"""The longest explained prefix of a log, as a trace."""

from typing import Any

import attrs

from clusterproof.checker.logs.nodes import Node
from clusterproof.checker.results.trace import Trace
from clusterproof.checker.search.replay.building import build_run
from clusterproof.checker.search.replay.replay import ReplayError
from clusterproof.checker.search.shared.breadth_first import Path, StepName
from clusterproof.runtime.compiled import Compiled
from clusterproof.stepping import State, Step
from clusterproof.system import System


def trace_of(end: Node, system: System[Any]) -> tuple[Trace, Compiled]:
    """The steps that led to a node and changed something, as far back as the search kept them, and their system.

    The trace can be replayed only if a check of the system could take its steps, too. Otherwise its `run` is empty.
    A long prefix keeps its last 1,000 to 2,000 lines.
    """
    steps: list[Step[Any]] = []
    node = end
    while node.parent is not None:
        if node.step is not None and (node.step.after != node.step.before or node.step.seconds):
            steps.append(node.step)
        node = node.parent
    steps.reverse()
    states = [node.state, *(step.after for step in steps)]
    compiled = Compiled(system)
    try:
        return build_run(compiled, _replayed(compiled, states, steps)), compiled
    except ReplayError:
        compiled = end.state.tables.compiled
        path = Path(rows=tuple(each.row for each in states), steps=tuple(_step_name(compiled, each) for each in steps))
        return attrs.evolve(build_run(compiled, path, is_replayed=False), run={}), compiled


def _replayed(compiled: Compiled, states: list[State[Any]], steps: list[Step[Any]]) -> Path:
    """The same steps with the system's own budgets and constraint. Raises ReplayError."""
    rows = [row for row in compiled.initial_rows() if compiled.schema.state(row) == states[0].value][:1]
    taken = tuple(_step_name(compiled, step) for step in steps)
    for step_name, state in zip(taken, states[1:], strict=True):
        if rows:
            fitting = [each.row for each in compiled.steps(rows[-1]).steps if (each.instance, each.label) == step_name]
            same = [row for row in fitting if compiled.schema.state(row) == state.value]
            rows = [*rows, same[0]] if same else []
    if not rows:
        raise ReplayError("a check cannot take these steps")
    return Path(rows=tuple(rows), steps=taken)


def _step_name(compiled: Compiled, step: Step[Any]) -> StepName:
    return (compiled.clock if step.action is None else compiled.instances[step.call.instance.number]), step.label
