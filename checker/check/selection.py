"""Selects the property instances to check, and turns their answers into results."""

import difflib
from collections.abc import Callable, Iterable, Sequence
from typing import Any

import attrs

from clusterproof.checker.results.evidence import Kind, Source
from clusterproof.checker.results.reasons import NEVER_GIVEN
from clusterproof.checker.results.reductions import Reduction
from clusterproof.checker.results.result import PropertyResult, limited
from clusterproof.checker.results.trace import Trace
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.search.replay.building import build_trace
from clusterproof.checker.search.replay.replay import ReplayError
from clusterproof.checker.search.replay.violation import claims_at_the_end
from clusterproof.checker.search.shared.answers import Counterexample, EngineAnswer, alternatives
from clusterproof.checker.search.shared.breadth_first import Path, StepName
from clusterproof.checker.search.shared.monitor import NO_DEADLOCK
from clusterproof.claims import Property
from clusterproof.errors import ImpureError, SpecError, UserCodeError
from clusterproof.groups import grouped
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.instances import PropertyInstance
from clusterproof.runtime.single_steps import steps_labelled
from clusterproof.system import Representatives, System
from clusterproof.wording import dashed

OnRefuted = Callable[[Sequence[PropertyResult]], object]
"""A callback that gets refuted properties before the check has ended."""

MAX_STEPS = 100
"""The maximum length of the new counterexample."""


def report_refuted(results: Iterable[PropertyResult], on_refuted: OnRefuted | None) -> None:
    """Call `on_refuted` with the refuted results, if there are any."""
    if on_refuted is None:
        return
    refuted = [result for result in results if result.verdict is Verdict.REFUTED]
    if refuted:
        on_refuted(refuted)


def selected(system: System[Any], chosen: Sequence[str] | None) -> list[Property[Any]]:
    """The properties with these names. Raises SpecError for an unknown name, with a similar one."""
    has_deadlocks = system.deadlock == "forbidden" or (system.forbids_circular_waits and chosen is not None)
    implied = [NO_DEADLOCK] if has_deadlocks else []
    # Properties with the same name are parts of one property.
    known = grouped((prop.name, prop) for prop in (*implied, *system.properties))
    if chosen is None:
        return [prop for parts in known.values() for prop in parts]
    for name in chosen:
        if dashed(name) not in known:
            near = difflib.get_close_matches(dashed(name), known, 1, 0.5)
            hint = f"did you mean {near[0]}?" if near else f"there are {', '.join(known) or 'none'}"
            raise SpecError(f"there is no property {name!r}.\n  {hint}")
    names = set(map(dashed, chosen))
    return [prop for name, parts in known.items() if name in names for prop in parts]


def instances_of(compiled: Compiled, properties: Iterable[Property[Any]]) -> list[PropertyInstance]:
    """The instances of the properties: one for each object."""
    return [
        instance
        for prop in properties
        for instance in ([PropertyInstance(prop=prop)] if prop is NO_DEADLOCK else compiled.property_instances(prop))
    ]


def out_of_scope(compiled: Compiled, instance: PropertyInstance) -> PropertyResult | None:
    """The result for a property that does not apply to this scope; None for one that has to be checked."""
    prop = instance.prop
    if prop.timed_only and not compiled.system.is_timed:
        return attrs.evolve(skipped_for(instance, "not applicable in untimed scope"), needs="timing: timed")
    names = set(map(dashed, compiled.action_names))
    missing = [need for need in prop.needs if names.isdisjoint(alternatives(need))]
    if missing:
        return attrs.evolve(skipped_for(instance, f"needs {', '.join(missing)}"), needs=", ".join(missing))
    return None


def result_for(instance: PropertyInstance) -> PropertyResult:
    """The result for one property and object, without evidence so far."""
    prop = instance.prop
    return PropertyResult(name=prop.name, object_name=instance.object_name, kind=prop.kind, doc=prop.doc)


def skipped_for(instance: PropertyInstance, reason: str) -> PropertyResult:
    """The result for a property that does not apply."""
    return result_for(instance).with_evidence(Kind.OUT_OF_SCOPE, Source.INPUT, reason)


def with_traces(
    part: Compiled, answer: EngineAnswer, states_seen: int, *, fewer_faults: bool = False
) -> PropertyResult:
    """The result for an answer, with its traces. It is an ERROR if a counterexample does not replay.

    fewer_faults: remove the faults that only make a trace shorter.
    """
    if answer.reason == NEVER_GIVEN and answer.instance.prop.allow_vacuous:
        answer = answer.answered_instead(Kind.PROOF, Source.SEARCH)
    result = attrs.evolve(result_for(answer.instance), evidence=answer.evidence)
    try:
        traces = tuple(_trace(part, found, states_seen, fewer_faults=fewer_faults) for found in answer.counterexamples)
    except (ReplayError, ImpureError, UserCodeError) as error:
        return result.with_evidence(Kind.FAILURE, Source.REPLAY, f"the counterexample cannot be replayed: {error}")
    result = limited(result, answer.limits)
    used = answer.reductions | _reductions_of(part)
    return attrs.evolve(result, needs=answer.needs, traces=traces, reductions=used)


def _reductions_of(part: Compiled) -> set[Reduction]:
    """The reductions that were applied to a system before its search."""
    used = {
        Reduction.DEPLOYMENT_ORDER: isinstance(part.system.initial, Representatives),
        Reduction.PLACEMENT_SYMMETRY: part.system.exchanged,
    }
    return {reduction for reduction, is_used in used.items() if is_used}


def _trace(part: Compiled, found: Counterexample, states_seen: int, *, fewer_faults: bool) -> Trace:
    shown = _with_fewer_faults(part, found) if fewer_faults else found
    return build_trace(part, shown, states_seen, marks=True)


# ---------------------------------------------------------------- fewer faults
# Readers take every fault for a cause, so faults that only make a counterexample shorter are removed.
# For example, fewer steps follow a crash while the control plane is down, so the shortest trace has both faults.
def _with_fewer_faults(compiled: Compiled, found: Counterexample) -> Counterexample:
    """A counterexample to the same claim with fewer different faults; the given one if none is found."""
    if found.instance.prop.kind not in ("always", "step"):
        return found
    kept_steps = [one for one in found.path.steps if not (one[0].urgent or one[0] is compiled.clock)]
    faults = {instance for instance, _ in kept_steps if instance.fault}
    for fault in sorted(faults, key=lambda each: each.number):
        others = [kept for kept in kept_steps if kept[0] is not fault]
        path = _path_with(compiled, found, others) if len(faults) > 1 else None
        if path is not None:
            found, kept_steps, faults = attrs.evolve(found, path=path, shortest=False), others, faults - {fault}
    return found


def _path_with(compiled: Compiled, found: Counterexample, kept_steps: Sequence[StepName]) -> Path | None:
    """A path from the same initial state to the violation; None if there is none.

    The path takes each given step as soon as it is enabled. In between it takes urgent steps and lets time pass.
    """
    path = Path(steps=(), rows=found.path.rows[:1])
    left = list(kept_steps)
    for _ in range(MAX_STEPS):
        row = path.rows[-1]
        kept = next(iter(steps_labelled(compiled, row, *left[0])), None) if left else None
        steps = [] if kept else compiled.steps(row).steps
        step = kept or next((s for s in steps if s.instance is compiled.clock or compiled.is_awaited(row, s)), None)
        if step is None:
            return None
        if kept is not None:
            left.pop(0)
        path = path.then((step.instance, step.label), step.row)
        if found.says in claims_at_the_end(compiled, found.instance, path, holds=False):
            return path
    return None
