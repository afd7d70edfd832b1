"""Turns the logs of the compiled walk into paths, and repeats their steps with the functions themselves."""

from collections.abc import Iterable, Iterator

from clusterproof.checker.search.native_walks.arrays import END, INSTANCE, PARENT, Log
from clusterproof.checker.search.shared.breadth_first import Path, StepName
from clusterproof.checker.search.walks.context import WalkContext
from clusterproof.checker.search.walks.summaries import WideRangeMet
from clusterproof.errors import impure
from clusterproof.runtime.evaluation import Evaluation
from clusterproof.runtime.instances import Instance, Step
from clusterproof.runtime.schema import patch


def complete(evaluation: Evaluation) -> Evaluation:
    """An evaluation with all outcomes, which the compiled walk needs. Raises WideRangeMet for any other."""
    if evaluation.is_partial:
        raise WideRangeMet
    return evaluation


def visited_path(context: WalkContext, visited: Log, state: int) -> Path:
    """The path on which a state first occurred, without labels."""
    entries = [state]
    while parent := visited.states.item(entries[-1], PARENT):
        entries.append(parent)
    path = continued(context, Path(steps=(), rows=(context.starts[0],)), visited, reversed(entries))
    return Path(steps=path.steps[1:], rows=path.rows[1:])  # the first entry leads to the initial row


def continued(context: WalkContext, path: Path, log: Log, entries: Iterable[int]) -> Path:
    """A path with the steps to these entries of a log at its end, without labels."""
    steps, rows, fact = [*path.steps], [*path.rows], log.states.item
    for entry in entries:
        changes = log.changes[fact(entry - 1, END) : fact(entry, END)].tolist()
        steps.append((context.instances[fact(entry, INSTANCE)], ""))
        rows.append(patch(rows[-1], tuple([(slot, chr(code)) for slot, _, code in changes])))
    return Path(steps=tuple(steps), rows=tuple(rows))


def labelled(context: WalkContext, path: Path) -> Path:
    """A path with the labels that its steps lack. Raises ImpureError if a function does not take its step again."""
    steps = [
        (instance, label) if label else step_between(context, instance, before, after)
        for (instance, label), before, after in zip(path.steps, path.rows, path.rows[1:], strict=False)
    ]
    return Path(steps=tuple(steps), rows=path.rows)


def step_between(context: WalkContext, instance: Instance, before: str, after: str, raw: str | None = None) -> StepName:
    """The step of an instance from one row to another. Raises ImpureError if there is none.

    raw: the row that step properties have to see.
    """
    for step in _steps(context, instance, before):
        if step is not None and step.row == after and raw in (None, step.raw):
            return instance, step.label
    raise impure(str(instance))


def _steps(context: WalkContext, instance: Instance, row: str) -> Iterator[Step | None]:
    if instance is context.compiled.clock:
        found = context.clock_step(row, ())
        yield None if found is None else found[0]
    else:
        for outcome in complete(context.memo.evaluate(row, instance)).outcomes:
            yield context.compiled.step(row, instance, outcome)
