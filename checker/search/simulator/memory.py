"""The cells of a mutable state, with their readers, the writes of the running function, and the timers."""

import heapq
from bisect import bisect_left
from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager
from typing import Any

from clusterproof.errors import SpecError
from clusterproof.values import Serial, fresh


class Reader:
    """A computation that runs again when a cell that it has read changes."""

    __slots__ = ("woken",)

    def __init__(self, *, woken: bool = False) -> None:
        self.woken = woken
        """Whether it is waiting for its turn."""


class Cell:
    """One field or entry: a plain value, the time at which a timer is due, or a live record or collection."""

    __slots__ = ("owner", "readers", "value")

    def __init__(self, value: Any, owner: Live | None = None) -> None:
        self.value = value
        self.owner = owner
        self.readers: set[Any] = set()


class SerialCell(Cell):
    """The cell of a serial number."""

    __slots__ = ("held",)
    held: bool
    """Whether the number is kept to be compared later."""


class SummaryCell(Cell):
    """A cell that summarizes others, so that one read is enough. It changes only when one of them does."""

    __slots__ = ()


class Live:
    """A record or a collection of the mutable state. Cells hold it by reference, as Python's variables do."""

    __slots__ = ()
    _memory: Memory
    _holders: list[Cell]
    """Every cell that has ever held it. Nothing is removed, so nothing has to be undone."""

    def _frozen(self) -> Any:
        """Its present value."""
        raise NotImplementedError


def frozen_value(value: Any) -> Any:
    """The plain value of the content of a cell."""
    return value._frozen() if isinstance(value, Live) else value


class Memory:
    """The data that the cells of one state share."""

    def __init__(self, *, timed: bool) -> None:
        self.timed = timed
        self.now = 0
        self.clock = Cell(None)
        """A cell that a function reads if it depends on the remaining seconds of a timer."""
        self.no_reader = Reader(woken=True)
        self.reader = self.no_reader
        self.may_write = False
        self.written: dict[Cell, Any] = {}
        """The cells that the running function has assigned to, with their earlier values."""
        self.replaced = False
        """Whether the running function has deleted or replaced a record or a collection."""
        self.issued: list[Cell] = []
        """The cells to which the running function has assigned `fresh`."""
        self.timers: list[tuple[int, int, Cell]] = []
        """A heap. It also has timers that were stopped or deleted."""
        self.presences: defaultdict[tuple[Any, Any], list[Cell]] = defaultdict(list)
        """The cells of each id in Tables and sets, by id type and id."""
        self.cells_with: Callable[[Any], Iterable[Any]] = lambda _: ()
        """Returns the cells of the state that may contain a value of an id type, or a `Serial`."""
        self.holds_serials = False
        self._started = 0

    def read(self, cell: Cell) -> Any:
        """The value of a cell. The running function depends on it from now on."""
        cell.readers.add(self.reader)
        return cell.value

    def write(self, cell: Cell, value: Any) -> None:
        """Assign to a cell. Raises SpecError outside an action."""
        if not self.may_write:
            raise SpecError("the state is assigned to outside an action.\n  only actions change the state")
        self.written.setdefault(cell, cell.value)
        cell.value = value
        if value is fresh:
            self.issued.append(cell)
        else:
            cell.readers.add(self.reader)  # a write that changes nothing now may change something later

    def roll_back(self) -> None:
        """Undo the writes of the running function."""
        for cell, value in self.written.items():
            cell.value = value
        self.forget_writes()

    def forget_writes(self) -> None:
        """Keep the writes of the running function, and clear their record."""
        self.written.clear()
        self.issued.clear()
        self.replaced = False

    def is_in_state(self, cell: Cell, *, unmoved: bool = False) -> bool:
        """Whether a cell is part of the state. unmoved: it must also have been there before the running function."""
        owner = cell.owner
        if owner is None:
            return True
        holders = [holder for holder in owner._holders if self.read(holder) is owner]
        holders = [holder for holder in holders if not unmoved or self.written.get(holder, owner) is owner]
        return any(self.is_in_state(holder, unmoved=unmoved) for holder in holders)

    # ---------------------------------------------------------------- what counts as a change
    def changed_cells(self) -> list[Cell]:
        """The cells to which the running function has given another value."""
        return [
            cell
            for cell, old in self.written.items()
            if old is not (new := cell.value) and (type(old) is not type(new) or isinstance(old, Live) or old != new)
        ]

    def differs(self, cells: list[Cell]) -> bool:
        """Whether the state has another value because of these changed cells."""
        if not self.replaced:
            return bool(cells)
        return any(self.is_in_state(cell, unmoved=True) and self._has_other_value(cell) for cell in cells)

    def _has_other_value(self, cell: Cell) -> bool:
        if not (isinstance(cell.value, Live) and isinstance(self.written[cell], Live)):
            return True
        now = frozen_value(cell.value)
        with self._as_before():
            return bool(frozen_value(cell.value) != now)

    def only_renumbers(self, cells: list[Cell]) -> bool:
        """Whether only serial numbers have changed, and none in its order to a held one: see docs/adr/language.md."""
        if any(type(cell) is not SerialCell for cell in cells):
            return False
        if not self.holds_serials:
            return True
        now = self._ranks()
        with self._as_before():
            return self._ranks() == now

    def _ranks(self) -> list[tuple[int, bool] | None]:
        cells = list(self.cells_with(Serial))
        numbers = [float("inf") if self.read(cell) is fresh else cell.value for cell in cells]
        held = {number for cell, number in zip(cells, numbers, strict=True) if cell.held and number is not None}
        in_order = sorted(held)
        return [None if n is None else (bisect_left(in_order, n), n in held) for n in numbers]

    @contextmanager
    def _as_before(self) -> Iterator[None]:
        now = {cell: cell.value for cell in self.written}
        for cell, value in self.written.items():
            cell.value = value
        try:
            yield
        finally:
            for cell, value in now.items():
                cell.value = value

    # ---------------------------------------------------------------- timers
    def start_timer(self, cell: Cell) -> None:
        """Note that a cell holds a time in the future."""
        self._started += 1
        heapq.heappush(self.timers, (cell.value, self._started, cell))

    def next_due(self) -> int | None:
        """The time at which the next timer runs out; None if none is running."""
        while self.timers:
            due, _, cell = self.timers[0]
            if cell.value == due and self.is_in_state(cell):
                return due
            heapq.heappop(self.timers)
        return None

    def seconds_left(self) -> tuple[int, ...]:
        """The time until each running timer runs out, in order."""
        running = {cell for due, _, cell in self.timers if cell.value == due and self.is_in_state(cell)}
        return tuple(sorted(cell.value - self.now for cell in running))

    def go_to(self, time: int) -> list[Cell]:
        """Set the clock, and return the cells that read differently now."""
        self.now, changed = time, [self.clock]
        while self.timers and self.timers[0][0] <= time:
            due, _, cell = heapq.heappop(self.timers)
            if cell.value == due:
                changed.append(cell)
        return changed
