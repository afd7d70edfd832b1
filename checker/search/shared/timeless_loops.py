"""Lets time pass in a *timeless* loop: one that is unfair only because time could pass, and never does.

The clock can advance in one of its states, or the loop stalls a timer (see `graphs/stalling.py`).
Such a loop refutes nothing. But it may lie beside a real counterexample, in which the same steps take some time. Random
walks meet timeless loops because they serve the clock last.
"""

from collections.abc import Hashable, Iterator, Sequence
from itertools import islice
from typing import Any

import attrs

from clusterproof.checker.search.shared.answers import Counterexample, fairness_of
from clusterproof.checker.search.shared.breadth_first import Path, StepName
from clusterproof.checker.search.shared.endless_runs import breaks_property, starved_by, undecided_in, unfair_to
from clusterproof.checker.search.shared.monitor import LIVENESS
from clusterproof.checker.search.shared.slow_steps import SlowSteps
from clusterproof.claims import Property
from clusterproof.data_classes import define
from clusterproof.fairness import Fairness
from clusterproof.runtime.clock import JUMPS, LAST_SECONDS, step_length
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.single_steps import steps_labelled


@define(eq=False)
class Tries:
    """What earlier tries to let time pass have shown."""

    ended: dict[Hashable, set[str]] = attrs.Factory(dict)
    """For each loop and stride, the rows from which time ends the loop. Many tries count down the same timer."""
    cut: int = 0
    """The number of tries that ran out of steps."""


def fairness_with_weak_clock(compiled: Compiled, prop: Property[Any]) -> dict[int, Fairness]:
    """The fairness under which timeless loops are fair, too."""
    return fairness_of(compiled, prop) | {compiled.clock.number: Fairness.WEAK}


def is_timeless(compiled: Compiled, found: Counterexample) -> bool:
    """Whether a run would be a counterexample if its loop did not have to let time pass."""
    return (
        found.instance.prop.kind in LIVENESS
        and not _is_fair(compiled, found)
        and not unfair_to(compiled, found, fairness_with_weak_clock(compiled, found.instance.prop))
        and breaks_property(compiled, found)
    )


def _is_fair(compiled: Compiled, found: Counterexample) -> bool:
    fairness = fairness_of(compiled, found.instance.prop)
    return not unfair_to(compiled, found, fairness) and not SlowSteps(compiled).stalls(found)


def with_time_passing(
    compiled: Compiled,
    timeless: Counterexample,
    max_steps: int,
    *,
    pending: bool = False,
    tries: Tries | None = None,
) -> Counterexample | None:
    """A counterexample that repeats the steps of a timeless loop, and waits once in each round.

    None proves nothing, because only some waits are tried.
    max_steps: how long each try may go on until a state recurs.
    pending: see `breaks_property`.
    """
    # A timer that each round starts again would run out in a jump. Only a user's specification has shorter waits.
    strides = [JUMPS, LAST_SECONDS] if compiled.schema.is_own and not compiled.ticks else [JUMPS]
    rounds = [*_from_each_pause(compiled, timeless)] or [*_from_a_detour(compiled, timeless, max_steps)]
    for stride in strides:
        for stem, loop in rounds:
            if (repeated := _repeated(compiled, stem, loop, stride, max_steps, tries or Tries())) is None:
                continue
            path, loop_from = repeated
            found = attrs.evolve(timeless, path=path, loop_from=loop_from)
            is_fair = _is_fair(compiled, found) and undecided_in(compiled, found) is None
            if is_fair and breaks_property(compiled, found, pending=pending):
                return attrs.evolve(found, starved=starved_by(compiled, found))
    return None


def _from_each_pause(compiled: Compiled, timeless: Counterexample) -> Iterator[tuple[Path, Sequence[StepName]]]:
    """For each state of the loop in which time can pass: the path to that state, and one round from there."""
    steps, rows, first = timeless.path.steps, timeless.path.rows, timeless.loop_from
    assert first is not None
    for pause in range(first, len(steps)):
        if _can_wait(compiled, rows[pause]):
            yield Path(steps=steps[:pause], rows=rows[: pause + 1]), (*steps[pause:], *steps[first:pause])


def _from_a_detour(
    compiled: Compiled, timeless: Counterexample, max_states: int
) -> Iterator[tuple[Path, Sequence[StepName]]]:
    """The same for a loop without such a state, if another order of its steps leads to one and back."""
    steps, rows, first = timeless.path.steps, timeless.path.rows, timeless.loop_from
    assert first is not None
    stem, loop = Path(steps=steps[:first], rows=rows[: first + 1]), steps[first:]
    for there in islice(_paths_by(compiled, loop, rows[first]), max_states):
        if _can_wait(compiled, there.rows[-1]):
            for back in islice(_paths_by(compiled, loop, there.rows[-1]), max_states):
                if back.rows[-1] == rows[first]:
                    yield stem.joined(there), (*back.steps, *loop, *there.steps)
                    return


def _paths_by(compiled: Compiled, names: Sequence[StepName], start: str) -> Iterator[Path]:
    """A shortest path to each row that these steps reach in any order, the nearest first."""
    paths, seen = [Path(steps=(), rows=(start,))], {start}
    for path in paths:  # it grows during the iteration
        yield path
        for name in dict.fromkeys(names):
            for step in steps_labelled(compiled, path.rows[-1], *name):
                if step.row not in seen:
                    seen.add(step.row)
                    paths.append(path.then(name, step.row))


def _repeated(
    compiled: Compiled,
    stem: Path,
    loop: Sequence[StepName],
    stride: int | None,
    max_steps: int,
    tries: Tries,
) -> tuple[Path, int] | None:
    """The run that waits before each round, and where its loop begins. None if a step fails, or no state recurs."""
    steps, rows = [*stem.steps], [*stem.rows]
    rounds: dict[str, int] = {}
    ended = tries.ended.setdefault((*loop, stride), set())
    while rows[-1] not in rounds:
        if rows[-1] in ended:
            ended.update(rounds)
            return None
        if len(steps) - len(stem.steps) >= max_steps:
            tries.cut += 1
            return None
        rounds[rows[-1]] = len(steps)
        seconds = step_length(stride, compiled.seconds_until_due(rows[-1]))
        if _can_wait(compiled, rows[-1]) and (later := compiled.advance_clock(rows[-1], seconds)):
            steps.append((compiled.clock, later[0]))
            rows.append(later[1])
        for name in loop:
            step = next(iter(steps_labelled(compiled, rows[-1], *name)), None)
            if step is None:
                ended.update(rounds)
                return None
            steps.append(name)
            rows.append(step.row)
    return Path(steps=tuple(steps), rows=tuple(rows)), rounds[rows[-1]]


def _can_wait(compiled: Compiled, row: str) -> bool:
    return any(step.instance is compiled.clock for step in compiled.steps(row).steps)
