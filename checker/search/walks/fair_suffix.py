"""Checks liveness on a random walk, by extending it with a fair suffix.

A finite walk alone says nothing about liveness. The suffix has no faults and no user actions, and always takes the fair
step that has waited longest. Its states, with all their steps, form a small graph. The same search for fair lassos as
in an exhaustive check finds true counterexamples there.
"""

from __future__ import annotations

import random
from collections.abc import Sequence

from attrs import evolve, field

from clusterproof.checker.search.graphs import liveness
from clusterproof.checker.search.graphs.graph import Graph
from clusterproof.checker.search.shared.answers import Counterexample, statement_of, still_starved
from clusterproof.checker.search.shared.breadth_first import Path, StepName
from clusterproof.checker.search.shared.monitor import LIVENESS, is_pending
from clusterproof.checker.search.walks.context import WalkContext
from clusterproof.checker.search.walks.enabled import Enabled
from clusterproof.checker.search.walks.walk import Walk
from clusterproof.claims import RESPONSES
from clusterproof.data_classes import define
from clusterproof.errors import ImpureError, UserCodeError
from clusterproof.runtime.instances import PropertyInstance, Step

MAX_STATES = 300
"""The number of last states that form the graph, if the suffix does not reach a stable state."""


def fair_suffix(walk: Walk, rng: random.Random, max_steps: int) -> Path:
    """A fair path from the end of a walk.

    It ends in a stable state, outside the constraint, after `max_steps`, or when it only repeats its states.
    """
    context = walk.context
    row = walk.rows[-1]
    rows, steps = [row], list[StepName]()
    enabled = context.enabled_at(row)
    taken_at = [-1] * len(context.instances)
    seen = {row}
    recurred = 0
    for now in range(max_steps):
        found = None if context.compiled.is_beyond(row) else _fair_step(context, enabled, taken_at, rng)
        if found is None:
            break
        step, changed = found
        taken_at[step.instance.number] = now
        row = step.row
        rows.append(row)
        steps.append((step.instance, step.label))
        recurred = recurred + 1 if row in seen else 0
        if recurred > len(seen):
            break
        seen.add(row)
        enabled.moved(row, changed)
    return Path(steps=tuple(steps), rows=tuple(rows))


def _fair_step(
    context: WalkContext, enabled: Enabled, taken_at: Sequence[int], rng: random.Random
) -> tuple[Step, list[int]] | None:
    """The fair step that has waited longest, or else a step of the clock."""
    for number in sorted(enabled.candidates & context.promised, key=taken_at.__getitem__):
        found = context.step_of(enabled, number, rng)
        if found is not None and found[0].row != enabled.row:
            return found
    return context.step_of(enabled, context.compiled.clock.number, rng)


@define(eq=False)
class SuffixGraph:
    """The last states of a path, as a graph with all their steps."""

    context: WalkContext
    suffix: Path
    rows: list[str] = field(init=False)
    graph: Graph = field(init=False, factory=Graph)
    _step_name: dict[tuple[int, int, int], StepName] = field(init=False, factory=dict)
    """The step for each edge (source, label, target)."""

    def __attrs_post_init__(self) -> None:
        kept = self.suffix.rows[-MAX_STATES:]
        self.rows = list(dict.fromkeys(kept))
        numbers = {row: number for number, row in enumerate(self.rows)}
        for number in range(len(self.rows)):
            self.graph.add_state(initial=number == 0)
        for source, row in enumerate(self.rows):
            self.graph.expand(source, self._edges(source, row, numbers))

    def _edges(self, source: int, row: str, numbers: dict[str, int]) -> list[tuple[int, int]]:
        found = self.context.compiled.steps(row)
        if found.beyond:  # as in an exhaustive search: a run may go on from here, with unknown steps
            return [(self.context.compiled.clock.number, self.graph.add_state())]
        edges: list[tuple[int, int]] = []
        for step in found.steps:
            if step.row != row:
                target = numbers.get(step.row)
                if target is None:
                    target = numbers[step.row] = self.graph.add_state()
                for label in self.context.compiled.fairness_labels(step.instance):
                    self._step_name[source, label, target] = (step.instance, step.label)
                    edges.append((label, target))
        if found.exhausted:
            unknown = self.graph.add_state()
            hits = [i for i in self.context.compiled.instances if self.context.memo.evaluate(row, i).exhausted]
            edges += [(label, unknown) for hit in hits for label in self.context.compiled.fairness_labels(hit)]
        return edges

    def violation(self, instance: PropertyInstance, *, pending: bool = False) -> Counterexample | None:
        """A fair run among these states that violates a liveness property; its path begins with the first state.

        pending: `given` was true before the first state, and `then` has not been true since.
        """
        promises = self.context.promises
        judgements = [self.context.memo.judge(instance, row) for row in self.rows]
        if instance.prop.kind in RESPONSES:
            responses = [judgement.response for judgement in judgements]
            given = [response is not None and response.given for response in responses]
            then = [response is not None and response.then for response in responses]
            given[0] = given[0] or pending
            if instance.prop.kind == "leads_to":
                found = liveness.find_leads_to_violation(self.graph, promises, given, then)
            else:
                found = liveness.find_again_and_again_violation(self.graph, promises, given, then)
        else:
            good = [judgement.holds for judgement in judgements]
            search = {
                "eventually_always": liveness.find_eventually_always_violation,
                "always_eventually": liveness.find_always_eventually_violation,
            }[instance.prop.kind]
            found = search(self.graph, promises, good)
        return None if found is None else self._counterexample(instance, found)

    def _counterexample(self, instance: PropertyInstance, found: liveness.FairLoop) -> Counterexample:
        stem = self._path_to(found.stem_state)
        path = Path(steps=(), rows=(self.rows[0],))
        at = 0
        for label, target in (*stem, *found.path, *found.loop):
            path = path.then(self._step_name[at, label, target], self.rows[target])
            at = target
        return Counterexample(
            instance=instance,
            says=statement_of(instance),
            path=path,
            loop_from=len(stem) + len(found.path) if found.loop else None,
            stutters=not found.loop,
            starved=still_starved(self.context.compiled, found.starved, path.steps[len(stem) + len(found.path) :]),
        )

    def _path_to(self, state: int) -> list[tuple[int, int]]:
        """The shortest path inside the graph from its first state."""
        parents: dict[int, tuple[int, int]] = {0: (-1, -1)}
        queue = [0]
        for here in queue:  # it grows during the iteration
            if here == state:
                break
            for label, target in self.graph.edges(here):
                if target < len(self.rows) and target not in parents:
                    parents[target] = here, label
                    queue.append(target)
        steps: list[tuple[int, int]] = []
        while state != 0:
            before, label = parents[state]
            steps.append((label, state))
            state = before
        return steps[::-1]


def liveness_violations(context: WalkContext, walked: Path, suffix: Path) -> list[Counterexample]:
    """Counterexamples for the liveness properties that a path from an initial state violates with this suffix."""
    at_rest = len(set(suffix.rows)) == len(suffix.rows)
    tail = suffix.rows[-1:] if at_rest else _recurring(suffix.rows)
    last = suffix.rows[-1:] if at_rest else suffix.rows[-MAX_STATES:]
    graph: SuffixGraph | None = None
    found: list[Counterexample] = []
    for status in context.monitor.statuses:
        if status.kind == "promise":  # only a complete search follows the abstract system
            continue
        if status.kind not in LIVENESS or status.broken or status.error is not None:
            continue
        if not status.claims:
            status.claims.add(statement_of(status.instance))
        violation: Counterexample | None = None
        try:
            if may_violate(context, status.instance, tail):
                before = (*walked.rows, *suffix.rows[1 : suffix.rows.index(last[0]) + 1])
                pending = status.kind == "leads_to" and is_pending_on(context, status.instance, before)
                if pending or _may_owe(context, status.instance, last):
                    graph = graph or SuffixGraph(context, Path(steps=(), rows=last))
                    violation = graph.violation(status.instance, pending=pending)
        except (UserCodeError, ImpureError) as error:
            whole = walked.joined(suffix)
            raised = path_to_error(context, whole, status.instance)
            if raised is None:
                raise  # raised by an action, not by the property
            status.error = error
            found.append(raised)
        if violation is not None:
            status.broken.add(violation.says)
            first = suffix.rows.index(violation.path.rows[0])
            lead = Path(steps=suffix.steps[:first], rows=suffix.rows[: first + 1])
            found.append(with_prefix(walked.joined(lead), violation))
    return found


def path_to_error(context: WalkContext, path: Path, instance: PropertyInstance) -> Counterexample | None:
    """The path to the first state in which a property raises an exception, as a counterexample without a claim."""
    steps, rows = path.steps, path.rows
    for number, row in enumerate(rows):
        try:
            context.memo.judge(instance, row)
        except (UserCodeError, ImpureError):
            return Counterexample(instance=instance, says="", path=Path(steps=steps[:number], rows=rows[: number + 1]))
    return None


def _recurring(rows: Sequence[str]) -> list[str]:
    """The recurring states."""
    seen: set[str] = set()
    again: dict[str, None] = {}
    for row in rows:
        if row in seen:
            again[row] = None
        seen.add(row)
    return list(again) or list(rows[-1:])


def may_violate(context: WalkContext, instance: PropertyInstance, tail: Sequence[str]) -> bool:
    """Whether a run that stays in these states may violate a liveness property."""
    judgements = [context.memo.judge(instance, row) for row in tail]
    if instance.prop.kind in RESPONSES:
        return not any(judgement.response is not None and judgement.response.then for judgement in judgements)
    if instance.prop.kind == "always_eventually":
        return not any(judgement.holds for judgement in judgements)
    return not all(judgement.holds for judgement in judgements)


def _may_owe(context: WalkContext, instance: PropertyInstance, rows: Sequence[str]) -> bool:
    """False for a response whose `given` is false in all these states, so that they need no graph."""
    responses = (context.memo.judge(instance, row).response for row in rows)
    return any(response is None or response.given for response in responses)


def is_pending_on(context: WalkContext, instance: PropertyInstance, rows: Sequence[str]) -> bool:
    """Whether `given` was true on the path and `then` has not been true since."""
    return is_pending(context.memo.judge(instance, row).response for row in rows)


def with_prefix(before: Path, violation: Counterexample) -> Counterexample:
    """The counterexample, with a path to its first state in front."""
    loop_from = None if violation.loop_from is None else violation.loop_from + len(before.steps)
    return evolve(violation, path=before.joined(violation.path), loop_from=loop_from)
