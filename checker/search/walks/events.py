"""Events: the faults and the actions of users that a system allows by a budget. All other steps react to them."""

from __future__ import annotations

from collections.abc import Iterable

from clusterproof.checker.search.shared.answers import Counterexample
from clusterproof.checker.search.shared.breadth_first import StepName
from clusterproof.checker.search.walks.candidates import stem_of
from clusterproof.checker.search.walks.context import WalkContext
from clusterproof.checker.search.walks.schedule import is_disturbance
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.instances import Instance, Step

Events = frozenset[str]
"""Some events, each as `component.action`."""

MAX_REACTIONS = 150
"""The number of steps that may be added to a counterexample from which an event was removed."""


def is_event(context: WalkContext, instance: Instance) -> bool:
    """Whether the steps of an instance are events."""
    return is_disturbance(instance) and instance.action in context.compiled.system.budgets


def events_among(context: WalkContext, instances: Iterable[Instance]) -> Events:
    """The events of some instances."""
    return frozenset(f"{each.component}.{each.name}" for each in instances if is_event(context, each))


def all_events(context: WalkContext) -> list[str]:
    """The events of a system. Those of users come first, because they happen far more often than faults."""
    faults = events_among(context, (each for each in context.instances if each.fault))
    return [*sorted(events_among(context, context.instances) - faults), *sorted(faults)]


def events_of(context: WalkContext, example: Counterexample) -> Events:
    """The events that happen in a counterexample."""
    return events_among(context, (instance for instance, _ in example.path.steps))


def without_event(context: WalkContext, example: Counterexample, position: int) -> list[StepName]:
    """The steps of a counterexample without one event, and with the reactions that this event has prevented.

    A stopped control plane saves many steps. Without it, time passes only after the controllers have taken them.
    """
    stem = stem_of(example)
    steps = list(stem[:position])
    row = example.path.rows[position]
    added = 0
    for wanted in stem[position + 1 :]:
        while (
            wanted[0] is context.compiled.clock
            and added < MAX_REACTIONS
            and (reaction := reaction_in(context.compiled, row))
        ):
            steps.append((reaction.instance, reaction.label))
            row = reaction.row
            added += 1
        if step := context.step_named(row, wanted):
            steps.append(wanted)
            row = step.row
    while added < MAX_REACTIONS:
        step = reaction_in(context.compiled, row) or context.step_named(row, (context.compiled.clock, ""))
        if step is None:
            break
        steps.append((step.instance, step.label))
        row = step.row
        added += 1
    return steps


def reaction_in(compiled: Compiled, row: str) -> Step | None:
    """The first step for which the clock has to wait."""
    steps = (step for step in compiled.steps(row).steps if step.instance is not compiled.clock)
    return next((step for step in steps if compiled.is_awaited(row, step)), None)
