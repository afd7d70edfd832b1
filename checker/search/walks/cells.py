"""Groups states into cells, so that walks can restart in cells where few have started (Go-Explore).

The states of a cell are equal in all slots that the properties read, and in the remaining budgets of faults. Most walks
use up their faults early, so a deep state with a fault left is valuable. Slots that no property reads do not count,
because their many values would look like progress.

Source: Ecoffet and others, "First return, then explore" (Nature 2021), with footprints as the cells.
"""

import random
from collections.abc import Iterable, Sequence

from attrs import field

from clusterproof.checker.search.shared.memo import Projection
from clusterproof.data_classes import define

MAX_MEMBERS = 64
TRIED = 6
"""The number of random cells from which the one with the fewest restarts is chosen."""

FEW_STATES = 1000
"""Up to this many states are regrouped whenever another slot distinguishes cells."""


@define(eq=False)
class _Cell:
    """The states with equal values in the relevant slots."""

    members: list[int] = field(factory=list)
    """A random sample of the states, by number."""
    size: int = 0
    """The number of states that were added."""
    restarts: int = 0
    """The number of walks that restarted here."""


@define(eq=False)
class Cells:
    """The cells of the visited states."""

    rows: Sequence[str]
    """The visited states, by number."""
    _seen: Projection = field(init=False, factory=Projection)
    _cells: dict[object, _Cell] = field(init=False, factory=dict)
    _keys: list[object] = field(init=False, factory=list)
    _grouped_at: int = field(init=False, default=0)
    """The number of states at the last regrouping."""

    def add_slots(self, slots: Iterable[int]) -> None:
        """Add slots that distinguish cells. If some are new, regroup the states.

        Regrouping takes time, so with many states it waits until their number has doubled.
        """
        if len(self.rows) < 2 * self._grouped_at and self._grouped_at > FEW_STATES:
            return
        if self._seen.widen(slots):
            self._cells, self._keys, self._grouped_at = {}, [], len(self.rows)
            rng = random.Random(0)  # noqa: S311  (a sample, not a secret)
            for number in range(len(self.rows)):
                self.add(number, rng)

    def add(self, number: int, rng: random.Random) -> None:
        """Add a new state. A cell keeps a random sample of its members (reservoir sampling)."""
        key = self._seen.of(self.rows[number])
        cell = self._cells.get(key)
        if cell is None:
            cell = self._cells[key] = _Cell()
            self._keys.append(key)
        cell.size += 1
        if len(cell.members) < MAX_MEMBERS:
            cell.members.append(number)
        elif rng.random() * cell.size < MAX_MEMBERS:
            cell.members[int(rng.random() * MAX_MEMBERS)] = number

    def restart_state(self, rng: random.Random) -> int:
        """A state in a cell where few walks have restarted."""
        tried = [self._cells[self._keys[int(rng.random() * len(self._keys))]] for _ in range(TRIED)]
        cell = min(tried, key=lambda one: one.restarts)
        cell.restarts += 1
        return cell.members[int(rng.random() * len(cell.members))]
