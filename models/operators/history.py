"""Recovers the requests and objects behind the steps of a trace, to repeat it on a real server."""

from collections.abc import Sequence
from typing import Any, NamedTuple

from clusterproof import System
from clusterproof.errors import SpecError
from clusterproof.models.operators.actions import Stepper
from clusterproof.models.operators.api_server import Objects
from clusterproof.models.operators.model import Model
from clusterproof.models.operators.narration import line_of
from clusterproof.models.operators.steps.move import Actor, Exchange, Move
from clusterproof.models.operators.system import STEPPERS
from clusterproof.models.operators.world import World
from clusterproof.runtime.compiled import Compiled


class RecordedStep(NamedTuple):
    """One step of a trace."""

    actor: Actor
    line: str
    exchanges: tuple[Exchange, ...]
    """The requests to the API server or a cache. Calls of services outside the cluster are not included."""
    objects: Objects
    """The objects after the step."""


def _stepper(system: System[Any]) -> Stepper | None:
    return next((STEPPERS[each]() for each in system.components if each in STEPPERS), None)


def operator_model(system: System[Any]) -> Model | None:
    """The model behind a system that `operator_system` has made; None for other systems."""
    stepper = _stepper(system)
    return stepper.model if stepper else None


def history_of(system: System[Any], steps: Sequence[Sequence[str]]) -> list[RecordedStep] | None:
    """Replay steps given as [instance, label], and record their effects. None if the system has no operator."""
    stepper = _stepper(system)
    if stepper is None:
        return None
    compiled, history, seen = Compiled(system), list[RecordedStep](), list[tuple[World, Move]]()
    row, instances = compiled.initial_rows()[0], {str(each): each for each in compiled.instances}
    stepper.on_move = lambda before, move: seen.append((before, move))
    try:
        for name, label in steps:
            seen.clear()
            outcomes = compiled.evaluate(row, instances[name]).outcomes if name in instances else ()
            at = next((number for number, each in enumerate(outcomes) if each.label == label), None)
            step = None if at is None else compiled.step(row, instances[name], outcomes[at])
            if at is None or step is None:
                raise SpecError(f"step {len(history) + 1}, {name}, is not possible any more.\n  check again")
            (before, move), row = seen[at], step.row
            history.append(
                RecordedStep(move.actor, line_of(stepper.model, before, move), move.exchanges, move.world.objects)
            )
    finally:
        stepper.on_move = None
    return history
