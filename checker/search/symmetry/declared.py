"""Verifies declared symmetry: renaming interchangeable ids must not change what actions do.

A random permutation of the ids is applied to some reachable states. The steps from the renamed state must be the
renamed steps. Pools hand out ids in the renamed order, because it does not matter which of several equal ids is taken.
"""

import math
import random
from collections.abc import Iterable, Sequence
from itertools import takewhile
from typing import Any

from clusterproof.checker import work_clock
from clusterproof.checker.search.symmetry.renaming import Renamer
from clusterproof.errors import SpecError
from clusterproof.processes.states import processes_in
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.instances import Instance, text_of

MAX_EVALUATIONS = 20_000
"""The approximate limit on evaluations of actions. A system with many instances is tested on fewer states."""


def check_symmetry(compiled: Compiled, *, samples: int = 24, until: float = math.inf) -> None:
    """Test the declared symmetry on some reachable states. Raises SpecError with the action and the ids.

    samples: the number of states.
    until: the deadline, by `work_clock.now`.
    """
    universes = {hint: _universe(compiled, hint) for hint in compiled.system.symmetric}
    if not any(len(ids) > 1 for ids in universes.values()):
        return
    rng = random.Random(0)  # noqa: S311  (a sample, not a secret)
    affordable = 1 + MAX_EVALUATIONS // (1 + len(compiled.instances))
    for row in sampled_rows(compiled, min(samples, affordable), rng, until):
        renaming = {hint: _shuffled(ids, rng) for hint, ids in universes.items()}
        check_renaming(Renamer(compiled, renaming), row)


def _universe(compiled: Compiled, hint: Any) -> tuple[Any, ...]:
    ids = compiled.schema.universes.get(hint)
    if ids is None or hint in compiled.schema.ambiguous:
        name = getattr(hint, "__name__", hint)
        message = f"symmetric={name}: the state has no collection, or different ones, over its ids.\n"
        raise SpecError(message + "  declare only id types that are keys of a Map, Table or SetOf")
    return ids


def _shuffled(ids: Sequence[Any], rng: random.Random) -> dict[Any, Any]:
    to = list(ids)
    while len(ids) > 1 and to == list(ids):
        rng.shuffle(to)
    return dict(zip(ids, to, strict=True))


def sampled_rows(compiled: Compiled, count: int, rng: random.Random, until: float = math.inf) -> Iterable[str]:
    """Reachable rows from random walks of growing length, beginning with the initial ones.

    until: the deadline, by `work_clock.now`, after which no more rows follow.
    """
    return takewhile(lambda _: work_clock.now() < until, _walked_rows(compiled, count, rng))


def _walked_rows(compiled: Compiled, count: int, rng: random.Random) -> Iterable[str]:
    starts = compiled.initial_rows()
    yield from starts[:count]
    row, length, walked = starts[0], 8, 0
    for _ in range(count - len(starts)):
        steps = compiled.steps(row).steps
        if not steps or walked >= length:
            row, length, walked = rng.choice(starts), length * 2, 0
            steps = compiled.steps(row).steps
            if not steps:
                return
        row, walked = rng.choice(steps).row, walked + 1
        yield row


def check_renaming(renamer: Renamer, row: str) -> None:
    """Compare the steps of a row with those of the renamed row. Raises SpecError if they differ."""
    compiled, there = renamer.compiled, renamer.row(row)
    if compiled.is_beyond(row) or compiled.is_beyond(there):  # a constraint may treat ids differently
        return
    steps = _steps_by_instance(compiled, row)
    with renamer.handing_out():
        renamed = _steps_by_instance(compiled, there)
    for instance in (*compiled.instances, compiled.clock):
        expected = {renamer.row(reached) for reached in steps.get(instance, ())}
        if expected != renamed.get(renamer.instance(instance), set()) and not _is_sampled(compiled, row, instance):
            raise SpecError(asymmetry_message(f"{instance}", renamer))


def _is_sampled(compiled: Compiled, row: str, instance: Instance) -> bool:
    """Whether only some steps of an instance are known. Which ones these are depends on the order of the ids."""
    return instance is not compiled.clock and compiled.evaluate_with(row, instance).is_partial


def _steps_by_instance(compiled: Compiled, row: str) -> dict[Instance, set[str]]:
    found: dict[Instance, set[str]] = {}
    for step in compiled.steps(row).steps:
        found.setdefault(step.instance, set()).add(step.row)
    return found


def asymmetry_message(who: str, renamer: Renamer) -> str:
    """The error message for a function that distinguishes ids which are declared symmetric."""
    renaming, processes = renamer.renaming, processes_in(renamer.compiled.system.components)
    names = ", ".join(getattr(hint, "__name__", str(hint)) for hint in renaming)
    swapped = ", ".join(f"{text_of(a)} -> {text_of(b)}" for to in renaming.values() for a, b in to.items() if a != b)
    message = (
        f"{who} treats ids differently that are declared symmetric ({names}): renaming {swapped} changes its result.\n"
    )
    if loops := [line for each in processes for hint in renaming for line in each.loops_over(hint)]:
        message += f"  a `for` takes them in a fixed order ({', '.join(loops)}); choose(...) from those that are left\n"
    return message + f"  do not compare or sort ids, or remove the type from System(symmetric=[{names}])"
