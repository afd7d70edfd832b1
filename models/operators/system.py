"""`operator_system`: an operator, its cluster and its user as an ordinary system."""

from __future__ import annotations

import sys
import weakref
from collections.abc import Callable, Mapping, Sequence
from functools import partial
from itertools import pairwise
from pathlib import Path
from types import ModuleType
from typing import Any

from clusterproof import Component, System
from clusterproof.errors import SpecError, UnsupportedStep, UserCodeError
from clusterproof.models.operators.actions import (
    OperatorState,
    Resource,
    Stepper,
    operator_component,
    other_components,
    state_of,
)
from clusterproof.models.operators.assumptions import assumptions_of, assumptions_of_the_start, errors_without_faults
from clusterproof.models.operators.building import Setup, checked_steps, kind_named, script_of
from clusterproof.models.operators.calibration import calibrated
from clusterproof.models.operators.claims import Invariant, Properties, may_read_pods
from clusterproof.models.operators.definitions import Definitions
from clusterproof.models.operators.model import Model
from clusterproof.models.operators.narration import objects_shown, worth_showing
from clusterproof.models.operators.oracle.counting import what_is_counted
from clusterproof.models.operators.oracle.fault_free import FaultFreeRun
from clusterproof.models.operators.oracle.oracle import Oracle
from clusterproof.models.operators.oracle.waiting import ends_in_errors
from clusterproof.models.operators.pasting import Additions, joined, with_later_advice
from clusterproof.models.operators.running.container import Container
from clusterproof.models.operators.running.guesses import Guesses
from clusterproof.models.operators.running.loading import existing_path
from clusterproof.models.operators.running.replacing import functions_in, services_in
from clusterproof.models.operators.scenario import Apply, GivenManifests, UserStep, objects_in
from clusterproof.models.operators.starting import Loader
from clusterproof.models.operators.steps.faults import start_process
from clusterproof.models.operators.steps.reconciling import canonical
from clusterproof.models.operators.world import CannotFollowError, World
from clusterproof.system import Narration

USUAL_FAULTS = {"crash": 1, "lose-request": 1, "lose-reply": 1}
SHOWN_TASKS = 3
"""The number of tasks that a trace shows of an operator that never rests."""

STEPPERS = weakref.WeakKeyDictionary[Component, Callable[[], Stepper | None]]()
"""A weak reference to the Stepper of each operator's component."""


def operator_system(
    operator: str | Path | ModuleType | Callable[..., object],
    *,
    user: Sequence[UserStep],
    crds: GivenManifests = (),
    existing: GivenManifests = (),
    kind: str = "",
    owns: Sequence[str] = (),
    watches: Sequence[str] = (),
    cached: bool | int = False,
    workers: int | None = None,
    outside: Mapping[str, Callable[..., object] | str] | None = None,
    files: Mapping[str, str | Path] | None = None,
    faults: Mapping[str, int] | None = None,
    invariants: Sequence[Invariant] = (),
    ignore: Sequence[str] = (),
    without: Sequence[str] = (),
) -> System[OperatorState]:
    """A system that runs an operator's own code. docs/operators.md explains the arguments. Raises SpecError.

    Paths are relative to the file that calls this function, or else to the current folder.
    """
    here = Path(sys._getframe(1).f_globals.get("__file__") or "-").resolve().parent  # noqa: SLF001  # pyright: ignore[reportPrivateUsage]
    given: dict[str, Any] = {"crds": crds, "existing": existing, "files": files, "outside": outside}
    given |= {"ignore": ignore, "without": without}
    build = partial(_built, operator, here, user, (kind, owns, watches), cached, workers, tuple(invariants))

    def stop_with(additions: Additions) -> str:
        try:
            return _obstacle(build(**given | {name: joined(given[name], each) for name, each in additions.items()})[0])
        except (SpecError, UserCodeError) as error:
            return str(error)

    def advised(message: str) -> str:
        is_imported_anew = isinstance(operator, str | Path)
        return with_later_advice(message, stop_with) if is_imported_anew and message else message

    try:
        oracle, assumptions = build(**given)
    except (SpecError, UserCodeError) as error:
        error.args = (advised(str(error)),)
        raise
    obstacle = _obstacle(oracle)
    budgets = USUAL_FAULTS if faults is None else faults
    return _system(oracle, budgets, invariants, assumptions, type(obstacle)(advised(obstacle)))


def _built(
    operator: object,
    here: Path,
    user: Sequence[UserStep],
    triggers: tuple[str, Sequence[str], Sequence[str]],
    cached: bool | int,
    workers: int | None,
    invariants: Sequence[Invariant],
    *,
    crds: GivenManifests,
    existing: GivenManifests,
    files: Mapping[str, str | Path] | None,
    outside: Mapping[str, Callable[..., object] | str] | None,
    ignore: Sequence[str],
    without: Sequence[str],
) -> tuple[Oracle, list[str]]:
    """The oracle of the model after its reference run, and the assumptions about the start."""
    kind, owns, watches = triggers
    steps, present = checked_steps(user), [*objects_in(existing, here)]
    applied = [body for each in steps if isinstance(each, Apply) for body in objects_in(each.manifests, here)]
    definitions, guesses = Definitions(), Guesses()
    stand_ins = functions_in(outside or {}, guesses)
    definitions.read([*objects_in(crds, here)], [*present, *applied])
    server, setup = definitions.server, Setup(definitions, services_in(stand_ins))
    setup.create(present, tuple(script_of(server, steps, here)))
    mounts = {inside: existing_path(local, here).resolve() for inside, local in (files or {}).items()}
    loader = Loader(setup, Container(here, mounts), stand_ins, _as_tuple(without))
    loader.runner.inventions.undescribed = [name for name, each in (outside or {}).items() if isinstance(each, str)]
    loader.runner.inventions.guesses, loader.program.replaced_names = guesses, {*stand_ins}
    loader.load(operator)
    kopf = None if loader.registry is None else loader.use_kopf()
    script = tuple(script_of(server, steps, here))  # the operator may have defined kinds
    if kopf is None:
        kinds = [each.kind for each in script if each.kind] + [kind_named(server, each["kind"]) for each in present]
        main = kind_named(server, kind) if kind else min(kinds, key=lambda each: not each.is_custom)
        loader.use_function(main, _as_tuple(owns), _as_tuple(watches))
    loader.runner.memory.ignore(_as_tuple(ignore))
    m = Model(
        server=server,
        runner=loader.runner,
        start=World(setup.objects, tuple(each.fields_at_start() for each in setup.services)),
        script=script,
        services=setup.services,
        lag=0 if kopf else int(cached),
        is_kopf=kopf is not None,
        has_invariants=bool(invariants),
        makes_pods=any(map(may_read_pods, invariants)),
        ignored=_as_tuple(ignore),
        random_at_import=tuple(each for each in loader.random_variables if each not in _as_tuple(ignore)),
        handler_ids=kopf.handler_ids if kopf else {},
    )
    oracle = Oracle(calibrated(m, definitions, kopf, workers))
    oracle.reference_run.rest_after(len(script))
    assumptions = [*assumptions_of_the_start(loader)]
    assumptions += ["kopf has no cache, so handlers read from the API server"] * bool(kopf and cached)
    return oracle, assumptions


def _as_tuple(names: Sequence[str]) -> tuple[str, ...]:
    return (names,) if isinstance(names, str) else tuple(names)


def _system(
    oracle: Oracle, faults: Mapping[str, int], invariants: Sequence[Invariant], assumed: list[str], obstacle: str
) -> System[OperatorState]:
    m, stepper = oracle.model, Stepper(oracle.model)
    first = _first_world(m)
    endless_world = _restrict_to_run(stepper, first, oracle.reference_run) if oracle.reference_run.is_endless else None
    endless_world = None if oracle.awaited else endless_world
    properties = Properties(oracle, endless_world, oracle.reference_run.loop_length() if endless_world else 0)
    operator, known = operator_component(stepper)
    wanted = {name.replace("_", "-"): budget for name, budget in faults.items()}
    if unknown := [name for name in wanted if name not in known]:
        raise SpecError(
            f"there is no fault {unknown[0]}.\n  write some of {', '.join(known)}; for a lagging cache, cached=True"
        )
    STEPPERS[operator] = weakref.ref(stepper)
    components = [operator, *other_components(stepper)]
    return System(
        state_of(m, first),
        opaque=True,
        stepwise=True,
        reduction_switch="is_reduced",
        calm_switch=("is_calm", "the user waits for the operator after each step and no handlers overlap"),
        to_shrink="assume that handlers never overlap: write workers=1" * _may_overlap(m, oracle.reference_run),
        obstacle=obstacle,
        components=components,
        properties=[*properties.built_in(), *map(properties.from_invariant, invariants)],
        budgets={action: wanted.get(name, 0) for name, action in known.items()},
        domains={
            Resource: [*dict.fromkeys(each.resource for each in m.server.kinds if m.operator.watches(each.resource))]
        },
        assumptions=[*errors_without_faults(oracle.reference_run), *assumed, *assumptions_of(m, oracle.reference_run)],
        narration=Narration(
            describe=lambda s: [", ".join(m.title(each.key) for each in s.packed.world.objects) or "an empty cluster"],
            machinery=[action for each in components for action in each.actions if not action.fault],
            tidy=worth_showing,
            diagnose=properties.diagnose,
            show=lambda s: objects_shown(m, s.packed.world),
        ),
    )


def _may_overlap(m: Model, run: FaultFreeRun) -> bool:
    tasks = {(move.task.key, move.task.timer) for move in run.moves if move.task and move.task.reason != "startup"}
    return m.workers > 1 and len(tasks) > 1


def _obstacle(oracle: Oracle) -> str:
    """What stops the reference run. No property can be proved without that run."""
    failure = oracle.reference_run.failure or next(map(CannotFollowError, oracle.awaited.values()), "")
    failure = failure or next(map(CannotFollowError, ends_in_errors(oracle.model, oracle.reference_run)), "")
    return UnsupportedStep(failure) if isinstance(failure, CannotFollowError) else str(failure)


def _first_world(m: Model) -> World:
    try:
        return canonical(m, start_process(m, m.start))
    except CannotFollowError:
        return start_process(m, m.start)


def _restrict_to_run(stepper: Stepper, first: World, run: FaultFreeRun) -> World | None:
    """Restrict the search to the start of an endless fault-free run, because the state space may be infinite.

    Return the last world of that start, or None if the run is endless only because it counts.
    """
    ends = [at for at, move in enumerate(run.moves) if move.world.done == run.world.done and move.ended]
    worlds = [first, *(move.world for move in run.moves[: ends[SHOWN_TASKS] + 1])]
    stepper.allowed_steps = dict(reversed([*pairwise(worlds)]))
    counting = what_is_counted(stepper.model, run)
    stepper.restriction_reason = counting or "the operator goes on working even without faults; mend that first"
    return None if counting else worlds[-1]
