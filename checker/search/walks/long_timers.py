"""Continues a run that was cut while it counted down a timer. A property that holds so far may break at the timeout."""

from __future__ import annotations

import random
from collections.abc import Iterator, Sequence
from itertools import pairwise

from clusterproof.checker.search.shared.answers import Counterexample
from clusterproof.checker.search.shared.breadth_first import Path
from clusterproof.checker.search.walks.context import WalkContext
from clusterproof.checker.search.walks.fair_suffix import (
    MAX_WAITING_STEPS,
    fair_suffix,
    liveness_violations,
    waiting_steps,
)
from clusterproof.runtime.clock import seconds_left
from clusterproof.runtime.instances import PropertyInstance

MIN_WAITS = 5
"""With fewer waits, an ordinary run reaches the end of the timer, too."""


def counts_down(context: WalkContext, path: Path) -> bool:
    """Whether one timer has run through the second half of a path, in many short waits, and still runs."""
    compiled, half = context.compiled, len(path.steps) // 2
    if sum(instance is compiled.clock for instance, _ in path.steps[half:]) < MIN_WAITS:
        return False
    for slot in compiled.clock_slots:
        left = [seconds_left(compiled.schema.value_at(row, slot)) for row in path.rows[half:]]
        if left[0] > left[-1] > 0 and all(before >= after for before, after in pairwise(left)):
            return True
    return False


def broken_after_timers(context: WalkContext, path: Path) -> list[Counterexample]:
    """What a path that counts down breaks if it goes on fairly. If it is cut again, the context records that."""
    waits = sum(instance is context.compiled.clock for instance, _ in path.steps)  # each takes at least a second
    max_steps = len(path.steps) + waiting_steps(context, path.rows[-1], len(path.steps) / waits)
    rng = random.Random(0)  # noqa: S311  (a sample, not a secret)
    suffix = fair_suffix(context, path.rows[-1], rng, max_steps)
    run, instances = path.joined(suffix), context.property_instances
    found = [*safety_violations(context, run, instances), *liveness_violations(context, path, suffix)]
    if not found and len(suffix.steps) == max_steps and max_steps >= MAX_WAITING_STEPS and counts_down(context, run):
        context.unended |= dict.fromkeys(each.prop.name for each in instances)
    return found


def safety_violations(
    context: WalkContext, path: Path, instances: Sequence[PropertyInstance]
) -> Iterator[Counterexample]:
    """For each invariant and each property of steps, the path up to its first false claim."""
    for instance in (each for each in instances if each.prop.kind in ("always", "step")):
        for number, row in enumerate(path.rows):
            if instance.prop.kind == "always":
                judgement = context.memo.judge(instance, row)
            elif number and (step := context.step_named(path.rows[number - 1], path.steps[number - 1])):
                info = step.instance.info if instance.prop.wants_step else None
                judgement = context.memo.judge(instance, path.rows[number - 1], step.raw, info)
            else:
                continue
            if not judgement.holds:
                says = next(made.says for made, _ in judgement.claims if not made.holds)
                before = Path(steps=path.steps[:number], rows=path.rows[: number + 1])
                yield Counterexample(instance=instance, says=says, path=before, shortest=False)
                break
