"""Turns the trace of one object into that of another: the same steps with exchanged ids, as they really happen.

A renaming does not determine which id a pool uses. If another free id is used, the rest of the trace continues with
that one; both are free, so nothing else changes.
"""

from collections.abc import Sequence
from itertools import combinations
from typing import Any

from clusterproof.checker.search.engines.learned.orbits.classes import Classes
from clusterproof.checker.search.shared.breadth_first import Path, StepName
from clusterproof.checker.search.symmetry.renaming import Renamer, Renaming
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.instances import Step


def renamed_trace(compiled: Compiled, path: Path, renaming: Renaming, classes: Classes) -> tuple[Path, Renaming] | None:
    """A path with renamed ids, and the renaming at its end; None if the system has no such path.

    classes: the ids that may replace each other when a pool uses them. Every row of the returned path is reached by
    steps of the system from one of its initial rows.
    """
    renamer = Renamer(compiled, renaming)
    rows = [renamer.row(path.rows[0])]
    if rows[0] not in compiled.initial_rows():
        return None
    steps: list[StepName] = []
    for (instance, _), row in zip(path.steps, path.rows[1:], strict=True):
        wanted = renamer.instance(instance)
        enabled = [step for step in compiled.steps(rows[-1]).steps if step.instance is wanted]
        found = _matching_step(renamer, rows[-1], row, enabled, classes)
        if found is None:
            return None
        step, renamer = found
        steps.append((step.instance, step.label))
        rows.append(step.row)
    return Path(steps=tuple(steps), rows=tuple(rows)), renamer.renaming


def _matching_step(
    renamer: Renamer, here: str, row: str, enabled: Sequence[Step], classes: Classes
) -> tuple[Step, Renamer] | None:
    """The step that leads to the renamed row, perhaps after exchanging ids that are both free in `here`."""
    there = renamer.row(row)
    for step in enabled:
        if step.row == there:
            return step, renamer
    free = _free_exchanges(renamer.compiled, here, classes)
    for step in enabled:
        met = _exchanged(renamer, row, step.row, free)
        if met is not None:
            return step, met
    return None


def _free_exchanges(compiled: Compiled, here: str, classes: Classes) -> list[Renaming]:
    """The exchanges of two ids of a pool that change nothing in a row."""
    pairs = [each.exchange(*pair) for each in classes.of if each.pooled for pair in combinations(each.ids, 2)]
    return [exchange for exchange in pairs if Renamer(compiled, exchange).row(here) == here]


def _exchanged(renamer: Renamer, row: str, target: str, free: Sequence[Renaming]) -> Renamer | None:
    """Extend a renaming with exchanges until it turns a row into the target. Each exchange must reduce the distance."""
    distance = _differences(renamer.row(row), target)
    while distance:
        options = [Renamer(renamer.compiled, _composed(renamer.renaming, exchange)) for exchange in free]
        best = min(options, key=lambda option: _differences(option.row(row), target), default=renamer)
        left = _differences(best.row(row), target)
        if left >= distance:
            return None
        renamer, distance = best, left
    return renamer


def _differences(one: str, other: str) -> int:
    return sum(a != b for a, b in zip(one, other, strict=True))


def _composed(renaming: Renaming, exchange: Renaming) -> Renaming:
    """One renaming after the other."""
    found: dict[Any, dict[Any, Any]] = {hint: dict(to) for hint, to in renaming.items()}
    for hint, to in exchange.items():
        before = found.setdefault(hint, {})
        sources = {*before, *to}
        found[hint] = {i: to.get(before.get(i, i), before.get(i, i)) for i in sources}
    return found
