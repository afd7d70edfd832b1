"""Which instances read and change which slots in some states of the whole system: the first guess for slices."""

from __future__ import annotations

import math
import random
import time
from collections.abc import Iterable
from contextlib import suppress
from copy import copy
from itertools import islice
from typing import Any

from attrs import field

from clusterproof.checker.searching.memo import Memo
from clusterproof.checker.slicing.names import interchangeable
from clusterproof.checker.slicing.shared_calls import Recall
from clusterproof.checker.symmetry.alike import Pools, instance_alike, slots_alike
from clusterproof.claims import StepInfo
from clusterproof.compiled import Compiled
from clusterproof.data_classes import define, frozen
from clusterproof.errors import ImpureError, UserCodeError
from clusterproof.evaluation import Evaluation, Judgement
from clusterproof.instances import Instance, PropertyInstance

WALK_LENGTH = 75
JUDGED = 100
"""In how many states, or steps, the reads of a property are recorded."""


@frozen(kw_only=True)
class Limits:
    """How much work to spend on a slice before and after its search.

    sampled_states: how many states of the whole system are used, a third from a breadth-first search and the others
    from random walks. sampled_calls: how often functions are called for that, at most. rehearsed_states: how many
    states of a slice are searched to see whether it must grow. evaluations: how many ways of reading slots outside the
    slice are tried for each instance; an instance that needs more is kept. values: how many combinations of values an
    object outside the slice may have. until: when to give up before the search, by `time.monotonic`.
    """

    sampled_states: int = 900
    sampled_calls: int = 20_000
    rehearsed_states: int = 1500
    evaluations: int = 3_000
    values: int = 2_000
    until: float = math.inf

    @classmethod
    def within(cls, seconds: float | None) -> Limits:
        """The usual limits, with so many seconds from now; None for any time."""
        return cls(until=math.inf if seconds is None else time.monotonic() + seconds)


@define(eq=False)
class Footprints:
    """What each instance (by number) was seen to read, to read only for a free id, and to change.

    hurried: the steps that time waits for, as (row, next row, instance number). rows: the states that were used. steps:
    some of the steps between them, as (row, next row before renumbering, who). slots_alike, instances_alike: for each
    slot and instance a key that is equal if they differ only by interchangeable ids, from the last call of
    `interchangeable`. recall: the known results of functions, for all slices. vetted: the id types by which the first
    search of the whole system merged states; None if there was none.
    """

    whole: Compiled
    reads: list[set[int]] = field(init=False)
    soft_reads: list[set[int]] = field(init=False)
    changes: list[set[int]] = field(init=False)
    hurried: set[tuple[str, str, int]] = field(init=False, factory=set)
    rows: dict[str, None] = field(init=False, factory=dict)
    steps: list[tuple[str, str, StepInfo]] = field(init=False, factory=list)
    slots_alike: list[object] = field(init=False, factory=list)
    instances_alike: list[object] = field(init=False, factory=list)
    recall: Recall = field(init=False, factory=Recall)
    vetted: frozenset[Any] | None = field(init=False, default=None)
    _read_by: dict[PropertyInstance, set[int]] = field(init=False, factory=dict)
    _declared: set[tuple[str, Any, tuple[Any, ...]]] = field(init=False)
    _pools: Pools = field(init=False, factory=dict)
    _pools_seen: frozenset[object] = field(init=False, default=frozenset())

    def __attrs_post_init__(self) -> None:
        count = len(self.whole.instances)
        self.reads = [set() for _ in range(count)]
        self.soft_reads = [set() for _ in range(count)]
        self.changes = [set() for _ in range(count)]
        self._declared = {
            (shape.path, shape.key_type, tuple(shape.kids))
            for shape in self.whole.schema.root.walk()
            if shape.kind == "table" and shape.key_type in self.whole.system.symmetric
        }

    def copied(self) -> Footprints:
        """A copy that can learn more about instances."""
        other = copy(self)
        for name in ("reads", "soft_reads", "changes"):
            setattr(other, name, [set(slots) for slots in getattr(self, name)])
        return other

    def interchangeable(self) -> Pools:
        """The pools with interchangeable ids, among those that actions have used so far.

        A Table over an id type that is declared symmetric counts as used.
        """
        seen = frozenset(self.whole.evaluator.recorder.pools | self._declared)
        if seen != self._pools_seen:
            found = interchangeable(self._everything(), seen)
            self._pools, self._pools_seen = {h: ids for h, ids in found.items() if self._is_vetted(h)}, seen
            self.slots_alike = slots_alike(self.whole, self._pools)
            self.instances_alike = [instance_alike(instance, self._pools) for instance in self.whole.instances]
        return self._pools

    def _is_vetted(self, hint: Any) -> bool:
        """If a more thorough search was made than this sample, a pool counts only if that search agrees."""
        return self.vetted is None or hint in self.vetted or hint in self.whole.system.symmetric

    def touches(self, instance: Instance) -> set[int]:
        """All slots that an instance was seen to read or change."""
        number = instance.number
        return self.reads[number] | self.soft_reads[number] | self.changes[number]

    def read_by(self, about: PropertyInstance, memo: Memo) -> set[int]:
        """The slots that a property was seen to read, in some of the states.

        Exceptions are ignored here, because the search meets them again.
        """
        if about in self._read_by:
            return self._read_by[about]
        reads = self._read_by[about] = set[int]()
        slots = len(self.whole.schema.slots)
        with suppress(UserCodeError, ImpureError):
            if about.judged.kind != "step":
                for row in islice(self.rows, 0, None, max(1, len(self.rows) // JUDGED)):
                    reads.update(memo.judge(about, row).reads)
            else:
                for row, raw, info in self.steps[:: max(1, len(self.steps) // JUDGED)]:
                    by = info if about.judged.wants_step else None
                    reads.update(slot % slots for slot in memo.judge(about, row, raw, by).reads)
        return reads

    def sample(self, limits: Limits) -> None:
        """Evaluate some states of the whole system. Exceptions are ignored here: the search meets them again."""
        everything = self._everything()
        everything.observe = self.note
        memo = Memo(everything)
        everything.evaluate_with, everything.enabled_with = memo.evaluate, memo.enabled
        with suppress(UserCodeError, ImpureError):
            self._sample(everything, memo, limits)

    def _everything(self) -> Compiled:
        """The whole system, with what a search of it has learned."""
        everything = self.whole.sliced(range(len(self.whole.schema.slots)), self.whole.instances)
        everything.recall = self.recall
        return everything

    def _sample(self, everything: Compiled, memo: Memo, limits: Limits) -> None:
        frontier = everything.initial_rows()
        self.rows |= dict.fromkeys(frontier)
        for row in frontier:  # it grows during the iteration
            if len(self.rows) > limits.sampled_states // 3 or memo.calls > limits.sampled_calls:
                break
            for reached in self._expand(everything, row):
                if reached not in self.rows:
                    self.rows[reached] = None
                    frontier.append(reached)
        chance = random.Random(0)  # noqa: S311  (a sample, not a secret)
        starts = list(self.rows)
        for _ in range(2 * limits.sampled_states // 3 // WALK_LENGTH):
            row = chance.choice(starts)
            for _ in range(WALK_LENGTH):
                reached_rows = self._expand(everything, row)
                if not reached_rows or memo.calls > limits.sampled_calls:
                    break
                row = chance.choice(reached_rows)
                self.rows[row] = None

    def note(self, row: str, who: Instance | PropertyInstance, found: Evaluation | Judgement) -> None:
        """Record what an instance reads and would change on a row of the whole system: see Compiled.observe."""
        if isinstance(who, Instance) and isinstance(found, Evaluation):
            self.reads[who.number].update(set(found.reads) - found.soft_reads)
            self.soft_reads[who.number] |= found.soft_reads
            for outcome in found.outcomes:
                changed = {slot for slot, character in outcome.writes if row[slot] != character}
                self.changes[who.number] |= changed | set(outcome.issues)

    def _expand(self, everything: Compiled, row: str) -> list[str]:
        for instance, evaluation in everything.enabled_with(row):
            self.note(row, instance, evaluation)
        steps = everything.steps(row).steps
        if steps:  # one step of each row, in turn
            step = steps[len(self.steps) % len(steps)]
            self.steps.append((row, step.raw, step.instance.info))
        if everything.evaluator.timed:
            self.hurried |= {(row, step.row, step.instance.number) for step in steps if step.instance.urgent}
        return [step.row for step in steps]

    def livelocked(self, left_out: Iterable[int]) -> set[int]:
        """The instances that were seen to repeat in a cycle while the clock stands still."""
        numbers = set(left_out)
        edges = {edge for edge in self.hurried if edge[2] in numbers and edge[0] != edge[1]}
        while True:  # a step that is not between two such steps is in no cycle
            sources, targets = {edge[0] for edge in edges}, {edge[1] for edge in edges}
            inner = {edge for edge in edges if edge[0] in targets and edge[1] in sources}
            if inner == edges:
                return {number for _, _, number in edges}
            edges = inner
