"""Continues a run that was cut before a timer ended, because the timeout may meet or break a property."""

import random
from collections.abc import Iterator, Sequence
from contextlib import suppress
from itertools import pairwise

from clusterproof.checker.search.shared.answers import Counterexample
from clusterproof.checker.search.shared.breadth_first import Path
from clusterproof.checker.search.walks.context import WalkContext
from clusterproof.checker.search.walks.fair_suffix import (
    MAX_STATES,
    MAX_WAITING_STEPS,
    fair_suffix,
    is_pending_on,
    liveness_violations,
    may_violate,
    waiting_steps,
)
from clusterproof.claims import RESPONSES
from clusterproof.errors import ImpureError, UserCodeError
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
    suffix, max_steps = _beyond_timers(context, path)
    run, instances = path.joined(suffix), context.property_instances
    found = [*safety_violations(context, run, instances), *liveness_violations(context, path, suffix)]
    if not found and len(suffix.steps) == max_steps and max_steps >= MAX_WAITING_STEPS and counts_down(context, run):
        context.unended |= dict.fromkeys(each.prop.name for each in instances)
    return found


def broken_at_the_end(context: WalkContext, walked: Path, rng: random.Random, max_steps: int) -> list[Counterexample]:
    """Counterexamples for the liveness properties that a run from an initial state violates if it continues fairly."""
    suffix = fair_suffix(context, walked.rows[-1], rng, max_steps)
    return liveness_violations(context, walked, outlasting(context, walked, suffix, max_steps))


def outlasting(context: WalkContext, walked: Path, suffix: Path, max_steps: int) -> Path:
    """The suffix, continued beyond its longest timer if `max_steps` ended it while a property was unmet.

    If it has to be cut again, the context records the property.
    """
    if not _unmet_at_cut(context, walked, suffix, max_steps):
        return suffix
    assert len(suffix.steps) == max_steps
    further, more_steps = _beyond_timers(context, suffix)
    suffix = suffix.joined(further)
    context.unended |= dict.fromkeys(_unmet_at_cut(context, walked, suffix, max_steps + more_steps))
    return suffix


def _beyond_timers(context: WalkContext, cut: Path) -> tuple[Path, int]:
    """A fair path from the end of a run that was cut, and the number of steps that it was allowed.

    It may wait for the longest timer at the pace of that run, and then take as many steps again. It may take none if
    there is no timer to wait for.
    """
    waits = sum(instance is context.compiled.clock for instance, _ in cut.steps)  # each takes at least a second
    waiting = waiting_steps(context, cut.rows[-1], len(cut.steps) / waits) if waits else 0
    if not waiting:
        return Path(steps=(), rows=cut.rows[-1:]), 0
    max_steps = waiting + len(cut.steps)
    rng = random.Random(0)  # noqa: S311  (a sample, not a secret)
    return fair_suffix(context, cut.rows[-1], rng, max_steps), max_steps


def _unmet_at_cut(context: WalkContext, walked: Path, suffix: Path, max_steps: int) -> list[str]:
    """The names of the properties that wait in all last states of a suffix, if it neither rests nor repeats them."""
    last, names = suffix.rows[-MAX_STATES:], list[str]()
    if len(suffix.steps) < max_steps or len(set(last)) < len(last):
        return names
    run = walked.joined(suffix)
    for instance in (each.instance for each in context.monitor.open_endings() if each.kind != "promise"):
        with suppress(UserCodeError, ImpureError):  # `liveness_violations` reports it
            # For `eventually_always`, `is_unmet` alone would also be true of a run that has only just settled.
            waits = not any(context.memo.judge(instance, row).good for row in last)
            if waits and is_unmet(context, instance, run, len(last)):
                names.append(instance.prop.name)
    return names


def is_unmet(context: WalkContext, instance: PropertyInstance, run: Path, last_states: int) -> bool:
    """Whether a run that was cut breaks a liveness property if it goes on as in its last states."""
    is_owed = instance.prop.kind not in RESPONSES or is_pending_on(context, instance, run.rows)
    return is_owed and may_violate(context, instance, run.rows[-last_states:])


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
                yield Counterexample(instance=instance, says=says, path=before)
                break
