"""`operator_system`: an operator, its cluster and its user as an ordinary system."""

import sys
import weakref
from collections.abc import Callable, Mapping, Sequence
from itertools import chain, pairwise
from pathlib import Path
from types import ModuleType

from clusterproof import Component, System, evolve
from clusterproof.errors import SpecError, UnsupportedStep, UserCodeError
from clusterproof.models.operators.actions import (
    OperatorState,
    Resource,
    Stepper,
    operator_component,
    other_components,
    state_of,
)
from clusterproof.models.operators.advice import as_stop
from clusterproof.models.operators.assembling import assembled
from clusterproof.models.operators.assumptions import assumptions_of, errors_without_faults
from clusterproof.models.operators.building import checked_steps
from clusterproof.models.operators.claims import Invariant, Properties
from clusterproof.models.operators.model import Model
from clusterproof.models.operators.narration import objects_shown, worth_showing
from clusterproof.models.operators.oracle.counting import what_is_counted
from clusterproof.models.operators.oracle.fault_free import FaultFreeRun
from clusterproof.models.operators.oracle.oracle import Oracle
from clusterproof.models.operators.oracle.waiting import ends_in_errors, misled_loop
from clusterproof.models.operators.pasting import Trial, with_later_advice
from clusterproof.models.operators.scenario import GivenManifests, Scenario, UserStep
from clusterproof.models.operators.steps.faults import start_process
from clusterproof.models.operators.steps.reconciling import canonical
from clusterproof.models.operators.world import ArgumentError, CannotFollowError, World
from clusterproof.notices import Notice
from clusterproof.system import Narration

USUAL_FAULTS = {"crash": 1, "lose-request": 1, "lose-reply": 1}
SHOWN_TASKS = 3
"""The number of tasks that a trace shows of an operator that never rests."""

STEPPERS = weakref.WeakKeyDictionary[Component, Callable[[], Stepper | None]]()
"""A weak reference to the Stepper of each operator's component."""


def operator_system(
    operator: str | Path | Sequence[str | Path] | ModuleType | Callable[..., object],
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
    may_stay: Sequence[str] = (),
    may_rebuild: Sequence[str] = (),
) -> System[OperatorState]:
    """Return a system that runs an operator's own code against a model of the API server. Raises SpecError.

    Manifests are as for `apply`. Paths start at the calling file, or else at the current folder.

    Args:
        operator: a file or module with kopf handlers or a function `reconcile`; a list of files, as for `kopf run`;
            "FILE.py:FUNCTION"; or the function itself, which may be async, and gets `name` and `namespace`.
        user: the steps `apply`, `edit`, `delete` and `wait`, in order. The user may stop after any of them.
        crds: your CustomResourceDefinitions; those that the operator writes at its start count, too. A kind that the
            user applies, or that you give as only {"apiVersion": ..., "kind": ...}, gets a permissive one with status.
        existing: the objects at the start, with their status. An owner reference finds its owner by name.
        kind: the kind that a function reconciles; default: the custom kind that the user applies.
        owns: kinds whose changes call a function for the owner with `controller: true`, which `owner=` sets.
        watches: kinds whose changes call a function for every object.
        cached: by how many events the cache of each of these kinds may lag; True is 1. Lag is no fault.
        workers: how many objects are handled at the same time; default: 1 for a function, 2 for kopf.
        outside: stand-ins for services, programs and functions; see `help(clusterproof.operators)`.
        files: a local file or folder for each path that the operator reads in its container. "<scratch>" is an empty
            place to write, as is that of `tempfile`. Its contents are not part of the state, and survive a crash.
        faults: how often crash, lose-request, lose-reply, refuse-write, stale-restart and two-leaders may happen;
            default: the first three once each. For a function, stale-restart needs `cached`.
        invariants: functions that return a bool or use `assert`. They get the objects, and in a parameter `outside`
            the fields of the services. An object outside the namespace of the first step is "Secret/default/db", and
            one of a custom kind whose name is in use is "Secret.example.com/db".
        ignore: what the properties ignore: "Namespace", "Secret/backup-*", "Secret/other-namespace/copy",
            "Database/*.status.attempts"; also global variables, keys of a memo, and local variables of daemons.
        without: the ids of handlers, daemons and background tasks to leave out.
        may_stay: objects and fields that are meant to outlast a deletion or an edit. A fault must not change them.
        may_rebuild: objects that the operator deletes and makes again on purpose, to recover from a fault.
    """
    scenario = Scenario(
        operator=operator,
        here=Path(sys._getframe(1).f_globals.get("__file__") or "-").resolve().parent,  # noqa: SLF001  # pyright: ignore[reportPrivateUsage]
        user=checked_steps(user),
        crds=crds,
        existing=existing,
        kind=kind,
        owns=owns,
        watches=watches,
        cached=cached,
        workers=workers,
        outside=outside or {},
        files=files or {},
        invariants=tuple(invariants),
        ignore=ignore,
        without=without,
        may_stay=may_stay,
        may_rebuild=may_rebuild,
    )
    return _advised_system(scenario, faults)


def _advised_system(scenario: Scenario, faults: Mapping[str, int] | None) -> System[OperatorState]:
    """The system of a scenario. An error or an obstacle names all that the scenario lacks."""
    try:
        oracle, assumptions = assembled(scenario)
    except (SpecError, UserCodeError) as error:
        error.args = (with_later_advice(as_stop(error), scenario, _trial),)
        raise
    obstacle = _obstacle(oracle)
    advised = with_later_advice(as_stop(obstacle), scenario, _trial)
    advised = UnsupportedStep(advised) if isinstance(obstacle, CannotFollowError) else advised
    system = _system(oracle, USUAL_FAULTS if faults is None else faults, scenario.invariants, assumptions, advised)
    return evolve(system, named_faults=tuple(faults or ()))


def _trial(scenario: Scenario) -> Trial:
    try:
        oracle = assembled(scenario).oracle
    except (SpecError, UserCodeError) as error:
        return Trial(as_stop(error), is_refused=isinstance(error, ArgumentError))
    return Trial(as_stop(_obstacle(oracle)), oracle.model.runner.replays)


def _system(
    oracle: Oracle,
    faults: Mapping[str, int],
    invariants: Sequence[Invariant],
    assumed: list[str | Notice],
    obstacle: str,
) -> System[OperatorState]:
    m, stepper = oracle.model, Stepper(oracle.model)
    first = _first_world(m)
    endless_world = _restrict_to_run(stepper, first, oracle.reference_run) if oracle.reference_run.is_endless else None
    endless_world = None if obstacle else endless_world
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
        late_assumptions=lambda: [evolve(e, text=m.masked(e.text)) for e in oracle.blind_spots.assumptions()],
        narration=Narration(
            describe=lambda s: [", ".join(m.title(each.key) for each in s.packed.world.objects) or "an empty cluster"],
            machinery=[action for each in components for action in each.actions if not action.fault],
            tidy=worth_showing,
            diagnose=properties.diagnose,
            onset=properties.onset,
            show=lambda s: objects_shown(m, s.packed.world),
        ),
    )


def _may_overlap(m: Model, run: FaultFreeRun) -> bool:
    tasks = {(move.task.key, move.task.timer) for move in run.moves if move.task and move.task.reason != "startup"}
    return m.workers > 1 and len(tasks) > 1


def _obstacle(oracle: Oracle) -> Exception | str:
    """What stops the reference run. No property can be proved without that run."""
    m, run = oracle.model, oracle.reference_run
    reasons = () if run.failure else chain(oracle.awaited.values(), ends_in_errors(m, run), misled_loop(m, run))
    return run.failure or next(map(CannotFollowError, reasons), "")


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
