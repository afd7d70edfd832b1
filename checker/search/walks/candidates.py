"""Tries a changed list of steps for a counterexample, to see whether it still violates the claim."""

import contextlib
from collections.abc import Sequence

import attrs
from attrs import Factory

from clusterproof.checker.search.shared.answers import Counterexample
from clusterproof.checker.search.shared.breadth_first import Path, StepName
from clusterproof.checker.search.shared.monitor import LIVENESS, NO_DEADLOCK
from clusterproof.checker.search.walks.context import MAX_RUNS_IN_WALKS, WalkContext
from clusterproof.checker.search.walks.fair_suffix import SuffixGraph, is_pending_on, with_prefix
from clusterproof.data_classes import define
from clusterproof.errors import ImpureError, UserCodeError
from clusterproof.runtime.branches import FirstStep
from clusterproof.runtime.instances import Instance, PropertyInstance, Step
from clusterproof.runtime.schema import differing_slots


def stem_of(example: Counterexample) -> tuple[StepName, ...]:
    """The steps of a counterexample before its loop, or all of them without a loop."""
    return example.path.steps if example.loop_from is None else example.path.steps[: example.loop_from]


def try_steps(
    context: WalkContext, example: Counterexample, steps: Sequence[StepName], start: str | None = None
) -> Counterexample | None:
    """The counterexample with other steps; None if they do not violate the claim. Disabled steps are skipped.

    steps: the steps before the loop.
    start: the initial state; by default that of the example.
    """
    first = example.path.rows[0] if start is None else start
    if is_broken_in(context, example.instance, example.says, first):
        return attrs.evolve(example, path=Path(steps=(), rows=(first,)))
    return try_steps_after(context, example, Path(steps=(), rows=(first,)), steps, [example.instance])


def try_steps_after(
    context: WalkContext,
    example: Counterexample,
    begun: Path,
    steps: Sequence[StepName],
    property_instances: Sequence[PropertyInstance],
    *,
    any_choice: bool = False,
) -> Counterexample | None:
    """Like `try_steps`, but after a prefix that has not violated the claim.

    property_instances: the instances for which the claim may be false.
    any_choice: if the choice of a step is not possible, take the first one that is.
    """
    at_end = depends_on_ending(example.instance)
    taken, rows = [*begun.steps], [*begun.rows]
    suspects = _Suspects(context, property_instances)
    for step_name in steps:
        step = context.step_named(rows[-1], step_name)
        if step is None and any_choice and step_name[1]:
            step = _first_choice(context, rows[-1], step_name[0])
        if step is None:
            continue
        for instance in () if at_end else suspects.after(rows[-1], step.row):
            if is_broken_by(context, instance, example.says, rows[-1], step):
                path = Path(steps=(*taken, (step.instance, step.label)), rows=(*rows, step.row))
                return attrs.evolve(example, instance=instance, path=path)
        if step.row != rows[-1]:
            taken.append((step.instance, step.label))
            rows.append(step.row)
    return try_ending(context, example, Path(steps=tuple(taken), rows=tuple(rows))) if at_end else None


def _first_choice(context: WalkContext, row: str, instance: Instance) -> Step | None:
    if instance is context.compiled.clock or context.compiled.is_beyond(row):
        return None
    outcomes = context.memo.evaluate_branches(row, instance, FirstStep(MAX_RUNS_IN_WALKS)).outcomes
    labels = (outcome.label for outcome in outcomes)
    return next(filter(None, (context.step_named(row, (instance, label)) for label in labels)), None)


@define(eq=False)
class _Suspects:
    """Tracks which instances of a property must be evaluated again along a path."""

    context: WalkContext
    property_instances: Sequence[PropertyInstance]
    _reads: dict[PropertyInstance, tuple[int, ...]] = Factory(dict)

    def after(self, before: str, row: str) -> Sequence[PropertyInstance]:
        """The instances that have read a slot which the step between these rows changes."""
        if len(self.property_instances) == 1 or self.property_instances[0].prop.kind == "step":
            return self.property_instances
        suspects = self.property_instances
        if self._reads:
            is_untouched = set(differing_slots(before, row)).isdisjoint
            suspects = [instance for instance, reads in self._reads.items() if not is_untouched(reads)]
        for instance in suspects:
            self._reads[instance] = self.context.memo.judge(instance, row).reads
        return suspects


def depends_on_ending(instance: PropertyInstance) -> bool:
    """Whether a property is about how a run ends, and not about one of its states or steps."""
    return instance.prop.kind in LIVENESS or instance.prop is NO_DEADLOCK


def path_until_error(context: WalkContext, example: Counterexample) -> Path:
    """The path along the steps of a counterexample, up to the one at which a function raises an exception."""
    path = Path(steps=(), rows=example.path.rows[:1])
    with contextlib.suppress(UserCodeError, ImpureError):
        for step_name in example.path.steps:
            step = context.step_named(path.rows[-1], step_name)
            if step is not None:
                path = path.then((step.instance, step.label), step.row)
    return path


def is_broken_in(context: WalkContext, instance: PropertyInstance, says: str, row: str) -> bool:
    """Whether a claim about states is false in a state (or, for `reachable`, true)."""
    if instance.prop.kind not in ("always", "reachable") or instance.prop is NO_DEADLOCK:
        return False
    wanted = instance.prop.kind == "reachable"
    for made, _ in context.memo.judge(instance, row).claims:  # noqa: SIM110  (a generator takes longer, on every step)
        if made.holds is wanted and made.says == says:
            return True
    return False


def is_broken_by(context: WalkContext, instance: PropertyInstance, says: str, before: str, step: Step) -> bool:
    """Whether a claim is false for a step, or in the state after it."""
    if instance.prop.kind != "step":
        return is_broken_in(context, instance, says, step.row)
    info = step.instance.info if instance.prop.wants_step else None
    claims = context.memo.judge(instance, before, step.raw, info).claims
    return any(not made.holds and made.says == says for made, _ in claims)


def try_ending(context: WalkContext, example: Counterexample, path: Path) -> Counterexample | None:
    """The counterexample for a path that ends in a deadlock, or from which a fair run violates liveness; else None."""
    instance = example.instance
    if instance.prop is NO_DEADLOCK:
        return attrs.evolve(example, path=path) if context.is_stuck(path.rows[-1]) else None
    loop, clock = example.path.steps[len(stem_of(example)) :], context.compiled.clock
    pending = instance.prop.kind == "leads_to" and is_pending_on(context, instance, path.rows)
    # If a jump of the clock leaves the loop, the graph finds shorter waits for the loop without its waits.
    jumping = tuple((taken, "" if taken is clock else label) for taken, label in loop)
    for steps in dict.fromkeys([jumping, tuple(each for each in loop if each[0] is not clock)]):
        graph = _graph_along(context, path.rows[-1], steps)
        if (violation := graph.violation(instance, pending=pending)) is not None:
            return with_prefix(path, violation)
    return None


def _graph_along(context: WalkContext, start: str, names: Sequence[StepName]) -> SuffixGraph:
    """The graph of the path that takes those of the steps that are possible and change the state."""
    rows, steps = [start], list[Step]()
    for name in names:
        step = context.step_named(rows[-1], name)
        if step is not None and step.row != rows[-1]:
            steps.append(step)
            rows.append(step.row)
    return SuffixGraph(context, rows, zip(rows, steps, strict=False))
