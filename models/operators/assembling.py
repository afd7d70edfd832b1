"""Starts the operator of a scenario, and takes its reference run."""

from collections.abc import Sequence
from functools import partial
from typing import Any, NamedTuple

from clusterproof.models.kubernetes.api.rest.values import Body
from clusterproof.models.operators.assumptions import assumptions_of_the_start
from clusterproof.models.operators.building import Setup, kind_named, script_of
from clusterproof.models.operators.calibration import calibrated
from clusterproof.models.operators.claims import may_read_pods
from clusterproof.models.operators.definitions import Definitions
from clusterproof.models.operators.guessing import with_accepted_start
from clusterproof.models.operators.model import Model
from clusterproof.models.operators.oracle.oracle import Oracle
from clusterproof.models.operators.running.container import SCRATCH, Container, new_scratch_path
from clusterproof.models.operators.running.guesses import Guesses
from clusterproof.models.operators.running.loading import existing_path
from clusterproof.models.operators.running.replacing import functions_in, services_in
from clusterproof.models.operators.scenario import Apply, Scenario, definitions_in, objects_in
from clusterproof.models.operators.starting import Loader
from clusterproof.models.operators.world import World
from clusterproof.notices import Notice


class Assembled(NamedTuple):
    """An operator after its reference run."""

    oracle: Oracle
    assumptions: list[str | Notice]
    """Those about its start."""


def assembled(scenario: Scenario, corrections: Sequence[Body] = ()) -> Assembled:
    """Raises SpecError or UserCodeError. corrections: the definitions that an earlier attempt has found."""
    start = partial(_started, scenario, corrections)
    loader, kopf = with_accepted_start(start) if scenario.is_imported_anew else start(Guesses())
    definitions = loader.setup.definitions

    def corrected() -> Assembled | None:
        new = [each for each in definitions.corrections if each not in corrections]
        return assembled(scenario, [*corrections, *new]) if new and scenario.is_imported_anew else None

    definitions.correct_plurals(kopf.unmatched_resources if kopf else ())
    if again := corrected():
        return again
    m = calibrated(_model(scenario, loader, kopf), definitions, kopf, scenario.workers)
    if again := corrected():
        return again
    oracle = Oracle(m)
    oracle.reference_run.rest_after(len(m.script))
    assumptions = [*assumptions_of_the_start(loader)]
    assumptions += ["kopf has no cache, so handlers read from the API server"] * bool(kopf and scenario.cached)
    return Assembled(oracle, assumptions)


def _started(scenario: Scenario, corrections: Sequence[Body], guesses: Guesses) -> tuple[Loader, Any]:
    """The loaded operator, and its kopf handlers if it has any."""
    here, outside = scenario.here, scenario.outside
    present = [*objects_in(scenario.existing, here)]
    applied = [body for each in scenario.user if isinstance(each, Apply) for body in objects_in(each.manifests, here)]
    definitions, stand_ins = Definitions(), functions_in(outside, guesses)
    kinds_only, crds = definitions_in(scenario.crds, here)
    definitions.read(crds, [*present, *applied, *kinds_only], corrections)
    setup = Setup(definitions, services_in(stand_ins))
    script = tuple(script_of(setup.server, scenario.user, present, here))
    setup.create(present, script)
    mounts = {
        inside: new_scratch_path(inside) if local == SCRATCH else existing_path(local, here).resolve()
        for inside, local in scenario.files.items()
    }
    loader = Loader(setup, Container(here, mounts), stand_ins, scenario.without)
    loader.runner.inventions.undescribed = [name for name, each in outside.items() if isinstance(each, str)]
    loader.runner.inventions.guesses, loader.program.replaced_names = guesses, {*stand_ins}
    given = [(each["kind"] == "Secret", each) for each in present] + [(e.key[0] == "secrets", e.body) for e in script]
    public = [each.get("metadata", {}).get("name") if is_secret else each for is_secret, each in given]
    kinds = [each.kind for each in setup.server.kinds]
    loader.program.masks.add((each for is_secret, each in given if is_secret), repr((public, kinds, "default")))
    loader.load(scenario.operator)
    return loader, None if loader.registry is None else loader.use_kopf()


def _model(scenario: Scenario, loader: Loader, kopf: Any) -> Model:
    setup, server = loader.setup, loader.setup.server
    present = [*objects_in(scenario.existing, scenario.here)]
    script = tuple(script_of(server, scenario.user, present, scenario.here))  # the operator may have defined kinds
    if kopf is None:
        kinds = [*(each.kind for each in script if each.kind), *(kind_named(server, each["kind"]) for each in present)]
        main = kind_named(server, scenario.kind) if scenario.kind else min(kinds, key=lambda each: not each.is_custom)
        loader.use_function(main, scenario.owns, scenario.watches)
    loader.runner.memory.ignore(scenario.ignore)
    return Model(
        server=server,
        runner=loader.runner,
        start=World(setup.objects, tuple(each.fields_at_start() for each in setup.services)),
        script=script,
        services=setup.services,
        lag=0 if kopf else int(scenario.cached),
        is_kopf=kopf is not None,
        has_invariants=bool(scenario.invariants),
        makes_pods=any(map(may_read_pods, scenario.invariants)),
        ignored=scenario.ignore,
        may_stay=scenario.may_stay,
        may_rebuild=scenario.may_rebuild,
        random_at_import=tuple(each for each in loader.random_variables if each not in scenario.ignore),
        handler_ids=kopf.handler_ids if kopf else {},
    )
