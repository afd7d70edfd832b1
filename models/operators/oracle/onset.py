"""Finds the step of a counterexample from which on it goes wrong. That is often long before a property can tell."""

from collections.abc import Callable, Sequence

from clusterproof.deadlines import Overdue
from clusterproof.errors import SpecError
from clusterproof.models.operators.model import Model
from clusterproof.models.operators.oracle.fault_free import FaultFreeRun, Plan
from clusterproof.models.operators.world import World


def step_that_changes_the_end(
    m: Model, worlds: Sequence[World], violations_of: Callable[[World], Sequence[str]]
) -> int:
    """The last step before which the run ends well if it goes on as a fault-free run does; 0 if there is none."""

    def ends_well(w: World) -> bool:
        rest = FaultFreeRun(m, Plan(), w._replace(losses=())).rest_after(worlds[-1].done)
        return rest is not None and not violations_of(rest)

    try:
        first = next((at + 1 for at in reversed(range(len(worlds) - 1)) if ends_well(worlds[at])), 0)
    except SpecError, Overdue:  # no search may have met that end, so it must not cost the verdict
        return 0
    # The cluster does nothing wrong, so the mark passes to the operator's write that comes too late.
    changing = [at for at in range(first, len(worlds)) if first and worlds[at].objects != worlds[at - 1].objects]
    own = (at for at in changing if _progress(worlds[at]) != _progress(worlds[at - 1]))
    return next(own, first) if first in changing else first


def _progress(w: World) -> object:
    """What the steps of the user and the operator change, but not those of the cluster."""
    return w.done, [each.replies for each in w.runs]


def first_repeated_step(run: FaultFreeRun, worlds: Sequence[World]) -> int:
    """The first step of the first task whose calls an endless run still makes at its end; 0 if it is not shown."""
    tasks: list[tuple[World, list[str]]] = []
    for before, move in run.steps():
        if move.task and not move.call:
            tasks.append((before, []))
        if move.task:
            tasks[-1][1].append(move.label)
    late = [calls for _, calls in tasks[len(tasks) // 2 :]]
    first = next((before for before, calls in tasks if before.done == run.world.done and calls in late), None)
    return worlds.index(first) + 1 if run.is_endless and first and first in worlds[:-1] else 0
