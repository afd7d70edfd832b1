"""Judges how one run ends: whether it breaks a liveness property, is fair, or may be a deadlock."""

from collections import Counter
from collections.abc import Mapping
from itertools import pairwise

from attrs import evolve

from clusterproof.checker.search.graphs.fairness import FairnessConstraints
from clusterproof.checker.search.graphs.liveness import Starved
from clusterproof.checker.search.shared.answers import Counterexample, fairness_of, still_starved
from clusterproof.checker.search.shared.monitor import is_pending
from clusterproof.fairness import Fairness
from clusterproof.runtime.branches import Undecided
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.instances import Steps


def breaks_property(compiled: Compiled, found: Counterexample, *, pending: bool = False) -> bool:
    """Whether a run breaks its liveness property, be it fair or not.

    pending: `given` was true before the first state, and `then` has not been true since.
    """
    instance, kind = found.instance, found.instance.prop.kind
    loop = [compiled.judge(instance, row) for row in _loop(found)]
    good = [each.good for each in loop]
    if kind == "leads_to":
        whole = [compiled.judge(instance, row) for row in found.path.rows]
        stays_pending = pending and not any(each.good for each in whole)
        return (stays_pending or is_pending(whole)) and not any(good)
    if kind == "again_and_again":
        return any(each.given for each in loop) and not any(good)
    holds = all(good) if kind == "eventually_always" or instance.prop.strong else any(good)
    return not holds and not (kind == "promise" and _keeps_promise(compiled, found))


def _keeps_promise(compiled: Compiled, found: Counterexample) -> bool:
    """Whether the loop takes the fair step of an abstract system."""
    steps = () if found.loop_from is None else pairwise(found.path.rows[found.loop_from :])
    kept_by = found.instance.prop.kept_by
    return kept_by is None or any(compiled.evaluator.judge(kept_by, (), *step).holds for step in steps)


def unfair_to(compiled: Compiled, found: Counterexample, fairness: Mapping[int, Fairness]) -> int:
    """The labels whose fairness a run breaks, as a bitmask."""
    enabled = [sum(1 << number for number in _enabled(compiled, row)) for row in _loop(found)]
    steps = () if found.loop_from is None else found.path.steps[found.loop_from :]
    taken = 0
    for instance, _ in steps:
        taken |= sum(1 << label for label in compiled.fairness_labels(instance))
    weak, strong = FairnessConstraints.of(fairness).broken(enabled, taken)
    return weak | strong


def undecided_in(compiled: Compiled, found: Counterexample) -> Undecided | None:
    """A wide choice that may make a run unfair, although `unfair_to` knows no step of it."""
    steps = () if found.loop_from is None else found.path.steps[found.loop_from :]
    taken = {label for instance, _ in steps for label in compiled.fairness_labels(instance)}
    for row in _loop(found) if compiled.max_runs else ():
        for instance, evaluation in compiled.enabled_with(row):
            may_be_starved = compiled.is_fair(instance) and not taken.issuperset(compiled.fairness_labels(instance))
            if evaluation.undecided is not None and (instance.urgent or may_be_starved):
                return evaluation.undecided
    return None


def undecided_deadlock(compiled: Compiled, row: str, steps: Steps) -> Undecided | None:
    """A wide choice that leaves open whether a row with these steps is a deadlock, because it has no other way out."""
    undecided = steps.undecided
    return undecided if undecided is not None and compiled.is_deadlock(row, evolve(steps, hiding_progress=())) else None


def starved_by(compiled: Compiled, found: Counterexample) -> tuple[Starved, ...]:
    """The fair actions that are possible in a loop and never happen, for an execution that no search has found."""
    rows, fairness = {*_loop(found)}, fairness_of(compiled, found.instance.prop)
    enabled = Counter(label for row in rows for label in _enabled(compiled, row) if label in fairness)
    starved = [Starved(label=n, fairness=fairness[n], enabled_in=enabled[n], loop_states=len(rows)) for n in enabled]
    return still_starved(compiled, sorted(starved, key=lambda one: one.label), found.path.steps[found.loop_from :])


def _loop(found: Counterexample) -> tuple[str, ...]:
    rows = found.path.rows
    return rows[-1:] if found.loop_from is None else rows[found.loop_from : -1] or rows[-1:]


def _enabled(compiled: Compiled, row: str) -> set[int]:
    steps = compiled.steps(row).steps
    return {label for step in steps if step.row != row for label in compiled.fairness_labels(step.instance)}
