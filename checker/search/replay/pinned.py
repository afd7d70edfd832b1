"""Runs pinned tests: replays steps that once violated a property, on a system that may have changed since."""

from __future__ import annotations

from collections.abc import Sequence

import attrs

from clusterproof.checker.results.trace import Trace
from clusterproof.checker.search.replay.building import build_trace
from clusterproof.checker.search.replay.replay import ReplayError, replay_steps, steps_written
from clusterproof.checker.search.replay.sliced_steps import completed
from clusterproof.checker.search.replay.violation import claims_at_the_end, require_violation
from clusterproof.checker.search.shared.answers import Counterexample
from clusterproof.checker.search.shared.breadth_first import Path, StepName
from clusterproof.checker.search.shared.memo import remember
from clusterproof.checker.search.shared.monitor import LIVENESS, NO_DEADLOCK
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.instances import PropertyInstance


def properties_named(whole: Compiled, name: str, object_name: str) -> list[PropertyInstance]:
    """The parts of a property for one object. Raises ReplayError if there are none."""
    if name == NO_DEADLOCK.name:
        return [PropertyInstance(prop=NO_DEADLOCK)]
    found = [
        instance
        for prop in whole.system.properties
        if prop.name == name
        for instance in whole.property_instances(prop)
        if instance.object_name == object_name
    ]
    if not found:
        shown = f"{name} [{object_name}]".removesuffix(" []")
        raise ReplayError(f"the system no longer has a property {shown}")
    return found


def broken_along(
    whole: Compiled,
    instance: PropertyInstance,
    texts: Sequence[str],
    *,
    says: str = "",
    loop_from: int | None = None,
    sliced: bool = False,
) -> Trace | None:
    """The trace in which the steps break a property, from any initial state; None if they do not.

    says, loop_from, sliced: see `assert_fixed`. Raises ReplayError if the system does not know a step.
    """
    found = found_along(whole, instance, steps_written(whole, texts), says=says, loop_from=loop_from, sliced=sliced)
    return None if found is None else attrs.evolve(build_trace(whole, found), shortest=False)


def found_along(
    whole: Compiled,
    instance: PropertyInstance,
    steps: Sequence[StepName],
    *,
    says: str,
    loop_from: int | None,
    sliced: bool,
) -> Counterexample | None:
    """The counterexample that these steps form from any initial state; None if they violate nothing."""
    endless = instance.prop.kind in LIVENESS or instance.prop is NO_DEADLOCK
    if sliced:
        remember(whole)
    for row in whole.initial_rows():
        for taken, loop in completed(whole, row, steps, loop_from, endless=endless) if sliced else [(steps, loop_from)]:
            found = _found(whole, instance, row, taken, says, loop)
            if found is not None:
                return found
    return None


def _found(
    compiled: Compiled,
    instance: PropertyInstance,
    start: str,
    steps: Sequence[StepName],
    says: str,
    loop_from: int | None,
) -> Counterexample | None:
    """The counterexample that the steps form from one initial row, if any."""
    rows = _taken(compiled, start, steps)
    if instance.prop.kind in LIVENESS or instance.prop is NO_DEADLOCK:
        if len(rows) <= len(steps) or (loop_from is not None and rows[loop_from] != rows[-1]):
            return None
        path = Path(steps=tuple(steps), rows=tuple(rows))
        stutters = loop_from is None and instance.prop is not NO_DEADLOCK
        found = Counterexample(instance=instance, says=says, path=path, loop_from=loop_from, stutters=stutters)
        try:
            require_violation(compiled, found)
        except ReplayError:
            return None
        return found
    for length in range(len(rows)):  # it may fail earlier than before
        path = Path(steps=tuple(steps[:length]), rows=tuple(rows[: length + 1]))
        witness = instance.prop.kind == "reachable"
        broken = claims_at_the_end(compiled, instance, path, holds=witness)
        if says in broken or (broken and not witness):
            return Counterexample(instance=instance, says=says if says in broken else broken[0], path=path)
    return None


def _taken(compiled: Compiled, start: str, steps: Sequence[StepName]) -> list[str]:
    """The rows that the steps lead through, up to the first step that is not enabled."""
    rows = [start]
    for step_name in steps:
        try:
            rows.append(replay_steps(compiled, rows[-1], [step_name])[-1])
        except ReplayError:
            break
    return rows
