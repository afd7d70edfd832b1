"""The pieces for what no function of the user does: the clock, and the serial numbers and deadlines after a step.

Each timer and each deadline has a piece of its own, so no tree depends on all of them. They follow `Compiled.step` and
`Compiled.advance_clock`, with which a sample of the steps is compared.
"""

from collections.abc import Callable, Sequence

import numpy as np
from attrs import field
from numpy.typing import NDArray

from clusterproof.checker.search.engines.learned.loops.kernel_pieces import ANSWER, FIRST_WRITE, ROOT, STEP
from clusterproof.checker.search.engines.learned.pieces.batches import Learned
from clusterproof.checker.search.engines.learned.pieces.cache import PieceCache
from clusterproof.checker.search.engines.learned.pieces.following import Followed
from clusterproof.checker.search.engines.learned.trees.effects import AWAITED, RENUMBERS
from clusterproof.checker.search.engines.learned.trees.transitions import footprint
from clusterproof.checker.search.shared.memo import Memo
from clusterproof.data_classes import define, frozen
from clusterproof.errors import ImpureError, SpecError, UserCodeError, impure
from clusterproof.runtime.clock import seconds_left, step_length
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.evaluation import Evaluation
from clusterproof.runtime.instances import Instance
from clusterproof.values import Timer

AT_ONCE = 1 << 13
"""The number of steps whose rows are in memory together."""

Follow = Callable[[NDArray[np.int32], int, NDArray[np.int64], NDArray[np.int64]], Followed]
"""Follows some rows from a piece. It also gets the effect of each, and the index of the row before that."""


@define(eq=False)
class Consequences:
    """Completes the effects that statements have computed."""

    compiled: Compiled
    cache: PieceCache
    clock: int = field(init=False)
    """The first piece of the clock. It has an outcome, without writes, if something is running."""
    _after_action: int = field(init=False, default=STEP)
    _after_clock: int = field(init=False)
    _own: dict[int, tuple[int, int, int, int]] = field(init=False, factory=dict)
    """For each instance: the slot of its deadline, the codes for none and for due, and its `_Blocked`."""

    def __attrs_post_init__(self) -> None:
        compiled, cache, memo = self.compiled, self.cache, Memo(self.compiled)
        cache.width = max(cache.width, cache.first_variable + 1)
        timed = [instance for instance in compiled.instances if instance.deadline_slot >= 0]
        for instance in reversed(timed):
            self._after_action = cache.add(_Deadline(memo, instance, self._after_action), str(instance))
        slots, passing = [*compiled.timer_slots, *(each.deadline_slot for each in timed)], self._after_action
        if compiled.schema.serial_slots:
            self._after_action = cache.add(_Renumber(compiled, self._after_action), "renumbering")
        for slot in slots:
            passing = cache.add(_Pass(compiled, cache, slot, passing), "clock")
        self.clock, self._after_clock = self._earliest(slots, STEP), self._earliest(slots, passing)

    def _earliest(self, slots: Sequence[int], following: int) -> int:
        for number, slot in enumerate(slots):
            is_first = number == len(slots) - 1
            piece = _Earliest(self.compiled, self.cache, slot, following, is_first, not number)
            following = self.cache.add(piece, "clock")
        return following

    def add(self, instance: Instance) -> None:
        """Prepare for the steps of an instance."""
        slot, encode = instance.deadline_slot, self.compiled.schema.encode
        none, due = (ord(encode(slot, left)) if slot >= 0 else -1 for left in (None, 0))
        self._own[instance.number] = slot, none, due, self.cache.add(_Blocked(self.compiled, instance), str(instance))

    def completed(
        self, found: Followed, before: NDArray[np.int32], instances: Sequence[Instance], follow: Follow
    ) -> tuple[Followed, NDArray[np.int32]]:
        """The effects with all their writes, and the flags of each.

        before: the rows of `found`.
        instances: its roots.
        """
        effects, flags = found.effects.copy(), np.zeros(len(found.effects), np.int32)
        is_clock = np.array([each is self.compiled.clock for each in instances])[effects[:, ROOT]]
        if self._after_action == STEP and not is_clock.any():
            return found, flags
        own, all_writes = np.array([self._own[each.number] for each in instances], np.int32), [found.writes[:0]]
        row_of, written = found.rows_of_effects(), 0
        for start in range(0, len(effects), AT_ONCE):
            numbers = np.arange(start, min(start + AT_ONCE, len(effects)))
            rows, (slot, none, due, blocked) = before[row_of[numbers]], own[effects[numbers, ROOT]].T
            after = found.applied(rows, numbers)
            has_moved = (after != rows).any(axis=1)
            timed = np.flatnonzero(has_moved & (slot >= 0))
            flags[numbers[timed]] = AWAITED * (rows[timed, slot[timed]] == due[timed])
            after[timed, slot[timed]] = none[timed]  # so the deadline of the step itself starts again
            for mask, piece in ((has_moved, self._after_action), (is_clock[numbers], self._after_clock)):
                some = np.flatnonzero(mask if piece != STEP else ())
                more = follow(after[some], piece, numbers[some], row_of[numbers[some]])
                done, failed = some[more.rows_of_effects()], some[more.results[:, 0] < 0]
                after[done] = more.applied(after[done], np.arange(len(done)))
                for index in failed.tolist():
                    follow(rows[[index]], int(blocked[index]), numbers[[index]], row_of[numbers[[index]]])
            flags[numbers[has_moved & (after == rows).all(axis=1)]] |= RENUMBERS
            changed, slots = np.nonzero(after != rows)
            effects[numbers, FIRST_WRITE] = written + np.searchsorted(changed, numbers - start)
            all_writes.append(np.stack([slots, after[changed, slots]], axis=1).astype(np.int32))
            written += len(slots)
        return found._replace(effects=effects, writes=np.concatenate(all_writes)), flags


@frozen(eq=False)
class _Earliest:
    """Keeps the shortest time left so far in the first variable. In the end, that is the jump of the clock."""

    compiled: Compiled
    cache: PieceCache
    slot: int
    following: int
    is_first: bool
    is_last: bool

    def learn(self, row: str, _after: str, registers: Sequence[int]) -> Learned:
        compiled, variables, register = self.compiled, self.cache.variables, self.cache.first_variable
        left = step_length(compiled.schema.stride, seconds_left(compiled.schema.value_at(row, self.slot)))
        reads = (self.slot,) if self.is_first else (self.slot, register)
        jump = min(filter(None, (left, 0 if self.is_first else variables.stored[registers[register]])), default=0)
        if self.is_last and not jump:
            return reads, None, (0,)
        return reads, None, (1, self.following, 1, register, variables.number(jump))


@frozen(eq=False)
class _Pass:
    """Takes the jump from one timer or deadline."""

    compiled: Compiled
    cache: PieceCache
    slot: int
    following: int

    def learn(self, row: str, _after: str, registers: Sequence[int]) -> Learned:
        compiled, slot, register = self.compiled, self.slot, self.cache.first_variable
        if not (left := seconds_left(compiled.schema.value_at(row, slot))):
            return (slot,), None, (1, self.following, 0)
        left -= self.cache.variables.stored[registers[register]]
        code = compiled.schema.encode(slot, Timer(left) if slot in compiled.timer_slots else left)
        return (slot, register), None, (1, self.following, 1, slot, ord(code))


@frozen(eq=False)
class _Renumber:
    """Replaces the serial numbers by their ranks."""

    compiled: Compiled
    following: int

    def learn(self, row: str, _after: str, _registers: Sequence[int]) -> Learned:
        slots, after = sorted(self.compiled.schema.serial_slots), self.compiled.renumber(row)
        writes = [each for slot in slots if after[slot] != row[slot] for each in (slot, ord(after[slot]))]
        return slots, None, (1, self.following, len(writes) // 2, *writes)


@frozen(eq=False)
class _Deadline:
    """Starts or stops the deadline of one instance. It answers instead if the action raises an exception."""

    memo: Memo
    instance: Instance
    following: int

    def learn(self, row: str, _after: str, _registers: Sequence[int]) -> Learned:
        compiled, slot, reads = self.memo.compiled, self.instance.deadline_slot, dict[int, None]()

        def evaluate(row: str, instance: Instance) -> Evaluation:
            evaluation = self.memo.evaluate(row, instance)
            reads.update(dict.fromkeys(footprint(evaluation)))
            return evaluation

        try:
            code = compiled.deadline_in(row, self.instance, evaluate)
        except ImpureError:
            raise
        except SpecError, UserCodeError:
            return reads | dict.fromkeys(compiled.evaluator.recorder.all_reads()), None, (1, ANSWER, 0)
        return (*reads, slot), None, (1, self.following, 1, slot, ord(code))


@frozen(eq=False)
class _Blocked:
    """Raises the exception that follows a step, unless the step has to wait for urgent ones and so is not taken."""

    compiled: Compiled
    instance: Instance

    def learn(self, row: str, _after: str, _registers: Sequence[int]) -> Learned:
        if any(step.instance.number == self.instance.number for step in self.compiled.steps(row).steps):
            raise impure(str(self.instance))
        return range(len(row)), None, (0,)
