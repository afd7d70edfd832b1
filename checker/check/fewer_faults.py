"""Removes faults that only make a counterexample shorter, because readers take every fault for a cause.

For example, fewer steps follow a crash while the control plane is down, so the shortest trace has both faults.
"""

from __future__ import annotations

from collections.abc import Sequence

import attrs

from clusterproof.checker.search.shared.answers import Counterexample
from clusterproof.checker.search.shared.breadth_first import Path, StepName
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.instances import Step

MAX_STEPS = 100
"""The maximum length of the new counterexample."""


def with_fewer_faults(compiled: Compiled, found: Counterexample) -> Counterexample:
    """A counterexample to the same claim with fewer different faults; the given one if none is found."""
    if found.instance.prop.kind not in ("always", "step"):
        return found
    kept_steps = [one for one in found.path.steps if not (one[0].urgent or one[0] is compiled.clock)]
    faults = {instance for instance, _ in kept_steps if instance.fault}
    for fault in sorted(faults, key=lambda each: each.number):
        others = [kept for kept in kept_steps if kept[0] is not fault]
        path = _path_with(compiled, found, others) if len(faults) > 1 else None
        if path is not None:
            found, kept_steps, faults = attrs.evolve(found, path=path), others, faults - {fault}
    return found


def _path_with(compiled: Compiled, found: Counterexample, kept_steps: Sequence[StepName]) -> Path | None:
    """A path from the same initial state to the violation; None if there is none.

    The path takes each given step as soon as it is enabled. In between it takes urgent steps and lets time pass.
    """
    path = Path(steps=(), rows=found.path.rows[:1])
    left = list(kept_steps)
    for _ in range(MAX_STEPS):
        row = path.rows[-1]
        steps = compiled.steps(row).steps
        kept = next((step for step in steps if left and (step.instance, step.label) == left[0]), None)
        step = kept or next((s for s in steps if s.instance is compiled.clock or compiled.is_awaited(row, s)), None)
        if step is None:
            return None
        if kept is not None:
            left.pop(0)
        path = path.then((step.instance, step.label), step.row)
        if _is_broken(compiled, found, row, step):
            return path
    return None


def _is_broken(compiled: Compiled, found: Counterexample, before: str, step: Step) -> bool:
    """Whether the claim is false for a step, or in the state after it."""
    instance = found.instance
    if instance.prop.kind == "step":
        info = step.instance.info if instance.prop.wants_step else None
        claims = compiled.judge(instance, before, step.raw, info).claims
    else:
        claims = compiled.judge(instance, step.row).claims
    return any(not made.holds and made.says == found.says for made, _ in claims)
