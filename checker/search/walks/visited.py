"""The states that random walks have visited, and a path to each."""

from array import array

from attrs import field

from clusterproof.checker.search.shared.breadth_first import Path, StepName
from clusterproof.data_classes import define

MAX_BYTES = 1 << 30
BYTES_PER_STATE = 350  # besides the row: its entries in dicts, lists and arrays


@define(eq=False)
class VisitedStates:
    """The visited states of a system, numbered in the order of their first visit."""

    limit: int
    """The limit on stored states. Beyond it only initial states are added, because every path begins in one."""
    rows: list[str] = field(init=False, factory=list)
    _numbers: dict[str, int] = field(init=False, factory=dict)
    _parents: array[int] = field(init=False, factory=lambda: array("i"))
    _taken: list[StepName | None] = field(init=False, factory=list)

    @classmethod
    def for_rows_like(cls, row: str) -> VisitedStates:
        """An empty store with room for a gigabyte of rows of this length."""
        return cls(limit=MAX_BYTES // (BYTES_PER_STATE + len(row)))

    def __contains__(self, row: str) -> bool:
        return row in self._numbers

    def visit(self, row: str, before: int, taken: StepName | None) -> tuple[int, bool]:
        """Record a visit. Returns the number of the state, -1 if it is not stored, and whether it is new.

        before: the number of the previous state; -1 for an initial state, or if the previous one is not stored.
        """
        number = self._numbers.get(row)
        if number is not None:
            return number, False
        if taken is not None and (before < 0 or len(self.rows) >= self.limit):
            return -1, True
        number = self._numbers[row] = len(self.rows)
        self.rows.append(row)
        self._parents.append(before)
        self._taken.append(taken)
        return number, True

    def is_start(self, number: int) -> bool:
        """Whether a state first occurred as an initial one."""
        return self._taken[number] is None

    def path(self, number: int) -> Path:
        """The path on which a state first occurred, from a start."""
        steps: list[StepName] = []
        rows = [self.rows[number]]
        while (taken := self._taken[number]) is not None:
            steps.append(taken)
            number = self._parents[number]
            rows.append(self.rows[number])
        return Path(steps=tuple(reversed(steps)), rows=tuple(reversed(rows)))
