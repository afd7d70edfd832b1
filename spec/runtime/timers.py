"""The timers of a user's untimed specification: the steps by which they run out, and whether their lengths count."""

import inspect
import random
from collections.abc import Iterator
from contextlib import suppress
from typing import Any

from clusterproof.components import Action, Component
from clusterproof.errors import SpecError, UserCodeError
from clusterproof.fairness import Fairness
from clusterproof.runtime.schema import Schema
from clusterproof.runtime.shapes import Shape
from clusterproof.values import Timer, unwatched

Path = tuple[tuple[Shape, Any], ...]
"""The way from the state to a field: each record or collection, with the name or the id of its part."""

TRIAL_STEPS = 200


def reads_time_left(trial: Any) -> bool:
    """Whether a random run reads the time left on a timer. A check needs no such guess, because it can start again.

    trial: a new `Compiled` with a cache, which this uses up.
    """
    trial.evaluator.purity.is_needed = False
    chance, row = random.Random(0), None  # noqa: S311  (a sample, not a secret)
    with suppress(SpecError, UserCodeError):  # whoever takes these steps reports it
        applying = (prop for prop in trial.system.properties if not prop.timed_only)
        properties = [each for prop in applying for each in trial.property_instances(prop)]
        for _ in range(TRIAL_STEPS):
            row = row or chance.choice(trial.initial_rows())
            step = chance.choice((not trial.is_beyond(row) and trial.steps(row).steps) or [None])
            for each in properties:
                if each.prop.kind != "step":
                    trial.judge(each, row)
                elif step:
                    trial.judge(each, row, step.raw, step.instance.info)
            row = step and step.row
    return bool(trial.ticks)


def refuse_timers_without_expiry(schema: Schema) -> None:
    """Raise SpecError for a user's timer in an untimed built-in model, where no step would ever see it running."""
    for slot in () if schema.is_own else schema.slots:
        if slot.is_own_timer:
            message = f"{slot.path} is a Timer, which an untimed cluster would end as soon as it starts.\n"
            raise SpecError(message + "  leave out timing=untimed, or let the process choose to give up")


def expiries(schema: Schema) -> Iterator[tuple[Action[Any], tuple[Any, ...]]]:
    """For each timer of an untimed system: the action by which it runs out, and its arguments, which are ids."""
    clock, actions = Component("clock", fair=Fairness.WEAK), dict[str, Action[Any]]()
    for path in _paths_of_timers(schema, schema.root, ()):
        name = "_".join([*(key for shape, key in path if shape.kind == "object"), "runs_out"])
        if name not in actions:
            actions[name] = clock.action(_running_out(name, path))
        yield actions[name], tuple(key for shape, key in path if shape.kind != "object")


def _paths_of_timers(schema: Schema, shape: Shape, path: Path) -> Iterator[Path]:
    if shape.kind == "scalar" and schema.slots[shape.slot].role == "timer":
        yield path
    for key, child in shape.children.items():
        yield from _paths_of_timers(schema, child, (*path, (shape, key)))


def _running_out(name: str, path: Path) -> Any:
    """The function of the action for all timers whose paths differ from this one only in their ids."""

    def run_out(state: Any, *ids: Any) -> None:
        """A timer runs out."""
        keys, value = iter(ids), state
        for shape, field in path:
            parent, key = value, field if shape.kind == "object" else next(keys)
            value = getattr(parent, key) if shape.kind == "object" else parent.get(key)
            if value is None:
                return
        if (left := unwatched(value).seconds) and shape.kind == "object":
            setattr(parent, key, Timer(left - 1))
        elif left:
            parent[key] = Timer(left - 1)

    function: Any = run_out
    id_types = [shape.key_type for shape, _ in path if shape.kind != "object"]
    function.__name__ = name
    function.__annotations__ = {"state": Any} | {f"id{number}": hint for number, hint in enumerate(id_types)}
    function.__signature__ = inspect.Signature(
        [inspect.Parameter(each, inspect.Parameter.POSITIONAL_ONLY) for each in function.__annotations__]
    )
    return function
