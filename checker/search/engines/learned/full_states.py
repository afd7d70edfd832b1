"""The rows behind merged states, for liveness."""

from collections.abc import Iterable, Iterator
from functools import cached_property
from itertools import islice
from math import factorial, prod

import numpy as np
from attrs import field
from numpy.typing import NDArray

from clusterproof.checker.search.engines.learned.loops.kernel import Table
from clusterproof.checker.search.engines.learned.loops.kernel_table import home, upper_half
from clusterproof.checker.search.engines.learned.orbits.arrays import OrbitArrays
from clusterproof.checker.search.engines.learned.orbits.classes import Classes
from clusterproof.checker.search.engines.learned.orbits.merging import all_renamings
from clusterproof.checker.search.engines.learned.search.breadth_first import LearnedSearch
from clusterproof.checker.search.shared.memo import Memo, remember
from clusterproof.checker.search.shared.monitor import Finding
from clusterproof.checker.search.symmetry.renaming import Renamer
from clusterproof.data_classes import define
from clusterproof.runtime.compiled import Compiled

MIN_ROWS, STATES_PER_ROW = 2_000, 100
"""Each property may unfold this many rows, or one for every STATES_PER_ROW states, which take as long to search."""

MAX_RENAMINGS = 720
"""The limit on the renamings of a state that is unfolded."""

UNKNOWN = ""
"""The state behind a step that needed an id from an exhausted pool."""


class TooManyStatesError(Exception):
    """Too many merged states would have to be distinguished."""


@define(eq=False, slots=False)
class FullRows:
    """The `FullStates` of a search, with rows as keys."""

    search: LearnedSearch
    classes: Classes
    orbits: OrbitArrays
    finding: Finding
    commutes: bool = field(init=False)
    _max_rows: int = field(init=False)
    _used_rows: int = field(init=False, default=0)
    _memoized: Compiled = field(init=False)
    _memo: Memo = field(init=False)
    _successors: dict[str, list[tuple[int, str]]] = field(init=False, factory=dict)
    _numbers: dict[str, int] = field(init=False, factory=dict)
    _rows: dict[int, str] = field(init=False, factory=dict)

    def __attrs_post_init__(self) -> None:
        compiled = self.search.compiled
        self.commutes = not any(each.pooled for each in self.classes.of)
        self._max_rows = max(MIN_ROWS, (self.search.full_states or self.search.states) // STATES_PER_ROW)
        if any(instance.queued for instance in compiled.instances):  # which one is the first depends on names
            self._max_rows = 0
        self._memoized = compiled.with_instances(compiled.instances)
        self._memo = remember(self._memoized)

    def orbit(self, number: int) -> Iterator[str]:
        """The renamings of a state, itself first."""
        row = self.reached(number)
        yield row
        if self.commutes:
            return
        for renamer in self._renamers:
            self._spend()
            yield renamer.row(row)

    def reached(self, number: int) -> str:
        """The row that was kept; it was reached by real steps."""
        return UNKNOWN if number == self.search.states else self.search.trail.row(number, self._rows)

    def successors(self, state: str) -> Iterable[tuple[int, str]]:
        """All steps from a row, including those to the unknown state."""
        known = self._successors.get(state)
        if known is None:
            self._spend()
            known = self._successors[state] = [] if state == UNKNOWN else self._steps(state)
            self._look_up([target for _, target in known])
        return known

    def number(self, state: str) -> int:
        """The number of the state that represents a row, or -1."""
        if state not in self._numbers:
            self._look_up([state])
        return self._numbers[state]

    def good(self, state: str) -> bool:
        """Whether a row satisfies the goal of the property."""
        return state == UNKNOWN or self._memo.judge(self.finding.instance, state).good

    def given(self, state: str) -> bool:
        """Whether `given` holds in a row."""
        return state != UNKNOWN and self._memo.judge(self.finding.instance, state).given

    # ---------------------------------------------------------------- helpers
    def _spend(self) -> None:
        """Count a row. Raises TooManyStatesError if there are too many."""
        self._used_rows += 1
        if self._used_rows > self._max_rows:
            raise TooManyStatesError(f"more than {self._max_rows:,} states would have to be distinguished")

    def _steps(self, row: str) -> list[tuple[int, str]]:
        found = self._memoized.steps(row)
        steps = [(step.instance.number, step.row) for step in found.steps if step.row != row]
        if found.exhausted:
            exhausting = (i for i in self._memoized.instances if self._memo.evaluate(row, i).exhausted)
            steps += [(instance.number, UNKNOWN) for instance in exhausting]
        return steps

    def _look_up(self, rows: list[str]) -> None:
        new = [row for row in dict.fromkeys(rows) if row not in self._numbers]
        if UNKNOWN in new:
            new.remove(UNKNOWN)
            self._numbers[UNKNOWN] = self.search.states if self.search.exhausted else -1
        if not new:
            return
        table, keys = self.search.output.table, self.orbits.fingerprints(new)
        bucket = find(table, nonzero(keys[:, 0]), keys[:, 1])
        numbers = np.where(table.first[bucket] == 0, -1, table.state[bucket].astype(np.int64))
        self._numbers.update(zip(new, numbers.tolist(), strict=True))

    @cached_property
    def _renamers(self) -> list[Renamer]:
        """All renamings except the one that changes nothing."""
        classes = self.classes.of
        if prod(factorial(len(each.ids)) for each in classes) > MAX_RENAMINGS:
            raise TooManyStatesError(f"a state has more than {MAX_RENAMINGS} renamings")
        return [Renamer(self._memoized, renaming) for renaming in islice(all_renamings(classes), 1, None)]


def nonzero(first: NDArray[np.uint64]) -> NDArray[np.uint64]:
    """Fingerprints as the table stores them, because 0 marks a free bucket."""
    return np.maximum(first, np.uint64(1))


def find(table: Table, first: NDArray[np.uint64], second: NDArray[np.uint64]) -> NDArray[np.int64]:
    """The bucket of each state with these fingerprints, or a free bucket if it is not in the table."""
    size, wide = len(table.first), len(table.second) > 1
    bucket = home(first, np.uint64(size)).astype(np.int64)
    searching = np.arange(len(first))
    while len(searching):
        here = bucket[searching]
        there = table.first[here]
        same = there == first[searching]
        if wide:
            same &= table.second[here] == upper_half(second[searching])
        searching = searching[~same & (there != 0)]
        bucket[searching] = (bucket[searching] + 1) % size
    return bucket
