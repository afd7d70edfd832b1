"""Finds enabled instances during a walk, and evaluates as few as possible.

An instance is evaluated only when the schedule wants to take it. If it is disabled, it is no candidate until a step
changes a slot that it has read. Instances about the same object form a group, whose candidates are cached for each
combination of values in these slots.
"""

from collections.abc import Iterator, Sequence

from attrs import Factory, field

from clusterproof.checker.search.shared.memo import Memo, Projection
from clusterproof.data_classes import define
from clusterproof.runtime.evaluation import Evaluation
from clusterproof.runtime.instances import Instance
from clusterproof.runtime.outcomes import ActionOutcome

Possible = tuple[Instance, Evaluation]


@define(eq=False)
class _Group:
    """The instances about one object, by number."""

    members: frozenset[int]
    seen: Projection = Factory(Projection)
    """The slots that have ever disabled a member."""
    readers: dict[int, set[int]] = Factory(dict)
    """The members that each slot has disabled."""
    candidates: dict[object, set[int]] = Factory(dict)
    """For each key of `seen`, the members that are not known to be disabled."""


@define(eq=False)
class Disabled:
    """A cache of disabled instances, which all walks of one search share."""

    memo: Memo
    groups: list[_Group] = field(init=False)
    group_of: dict[int, int] = field(init=False)
    """The index of each instance's group."""
    of_slot: dict[int, set[int]] = field(init=False, factory=dict)
    """The groups that depend on each slot."""
    _slots: dict[int, set[int]] = field(init=False, factory=dict)
    """The slots that have disabled each instance."""

    def __attrs_post_init__(self) -> None:
        self.groups = [_Group(frozenset(i.number for i in group.instances)) for group in self.memo.groups]
        self.group_of = {number: place for place, group in enumerate(self.groups) for number in group.members}

    def add(self, number: int, slots: Sequence[int]) -> bool:
        """Record that these slots disable an instance. Returns whether the cache of its group was cleared."""
        known = self._slots.get(number)
        if known is not None and known.issuperset(slots):
            return False
        self._slots.setdefault(number, set()).update(slots)
        place = self.group_of[number]
        group = self.groups[place]
        for slot in slots:
            group.readers.setdefault(slot, set()).add(number)
            self.of_slot.setdefault(slot, set()).add(place)
        if group.seen.slots.issuperset(slots):
            return False
        group.seen.widen(slots)
        group.candidates.clear()
        return True


@define(eq=False)
class Enabled:
    """The instances that may be enabled in the current row of a walk. Only one walk at a time may use the cache."""

    disabled: Disabled
    row: str
    candidates: set[int]
    """The instances that are not known to be disabled in this row."""
    _of_groups: list[set[int]] = field(init=False, factory=list)
    """The candidates of each group. These sets belong to the cache, so later walks profit from this one."""

    def __attrs_post_init__(self) -> None:
        for group in self.disabled.groups:
            key = group.seen.of(self.row)
            if key not in group.candidates:
                group.candidates[key] = set(group.members)
            self._of_groups.append(group.candidates[key])
        self.candidates.update(*self._of_groups)

    def moved(self, row: str, changed: Sequence[int]) -> None:
        """Continue with a row that differs only in these slots."""
        self.row = row
        groups, candidates = self.disabled.groups, self.candidates
        for place in set[int]().union(*filter(None, map(self.disabled.of_slot.get, changed))):
            group, before = groups[place], self._of_groups[place]
            key = group.seen.of(row)
            now = group.candidates.get(key)
            if now is None:
                now = group.candidates[key] = before.union(*filter(None, map(group.readers.get, changed)))
            if now is not before:
                self._of_groups[place] = now
                candidates -= before
                candidates |= now

    def possible(self, number: int, evaluation: Evaluation | None = None) -> Possible | None:
        """An instance with its evaluation; None if it is disabled, or obviously changes nothing.

        evaluation: one in this row that the caller has made.
        """
        disabled = self.disabled
        instance = disabled.memo.compiled.instances[number]
        evaluation = evaluation or disabled.memo.evaluate(self.row, instance)
        outcomes, slots = evaluation.outcomes, evaluation.reads
        if evaluation.is_partial or evaluation.exhausted or (outcomes and not _is_idle(self.row, outcomes)):
            return instance, evaluation
        if outcomes:
            slots = (*slots, *[slot for slot, _ in outcomes[0].writes])
        place = disabled.group_of[number]
        if disabled.add(number, slots):
            group = disabled.groups[place]
            group.candidates[group.seen.of(self.row)] = self._of_groups[place]
        self._of_groups[place].discard(number)
        self.candidates.discard(number)
        return None

    def among(self, numbers: frozenset[int]) -> Iterator[Possible]:
        """The enabled instances among these. Each is evaluated when the iteration reaches it."""
        return filter(None, map(self.possible, self.candidates & numbers))


def _is_idle(row: str, outcomes: Sequence[ActionOutcome]) -> bool:
    """Whether an enabled instance only writes the values that the row already has. Many do."""
    if len(outcomes) != 1 or outcomes[0].fresh_slots:
        return False
    for slot, character in outcomes[0].writes:  # noqa: SIM110  (a generator takes longer, on every step)
        if row[slot] != character:
            return False
    return True
