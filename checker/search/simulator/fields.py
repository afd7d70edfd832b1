"""Stores plain values, serial numbers and timers in cells, and loads them again."""

import enum
import typing
from typing import Any

from clusterproof.checker.search.simulator.memory import Cell, Live, Memory, SerialCell, frozen_value
from clusterproof.runtime.ordered_sets import ordered
from clusterproof.runtime.records import SIMPLE, parts_of, rebuilt, types_in
from clusterproof.values import HeldSerial, Serial, Timer, fresh

OFF, DUE = Timer(), Timer(0)


class Field:
    """A type of field, which stores values in cells and loads them. This base class is for plain values."""

    def __init__(self, hint: Any) -> None:
        self.hint = hint
        self.contents: frozenset[Any] = frozenset(part for part in types_in(hint) if isinstance(part, typing.NewType))
        """The types of the ids and serial numbers in its values."""

    def cell(self, memory: Memory, owner: Live, value: Any) -> Cell:  # noqa: ARG002
        """A new cell with a value."""
        return Cell(value if value.__class__ in SIMPLE else _storable(value), owner)

    def load(self, memory: Memory, cell: Cell) -> Any:
        """The value of a cell, as functions see it."""
        cell.readers.add(memory.reader)
        return cell.value

    def store(self, memory: Memory, cell: Cell, value: Any) -> None:
        """Assign a value to a cell."""
        memory.write(cell, value if value.__class__ in SIMPLE else _storable(value))

    def is_blank(self, _value: Any) -> bool:
        """Whether the value has no timer, serial number or id, so that its cells can be made when they are needed."""
        return _value.__class__ in SIMPLE and not (self.contents and _value is not None)


def _storable(value: Any) -> Any:
    return value if isinstance(value, enum.Enum) else ordered(_plain(value))


def _plain(value: Any) -> Any:
    if isinstance(value, Live):
        return frozen_value(value)
    parts = list(parts_of(value) or ())
    inner = [_plain(part) for part in parts]
    return value if all(one is other for one, other in zip(inner, parts, strict=True)) else rebuilt(value, inner)


class SerialField(Field):
    """A Serial or a HeldSerial."""

    def __init__(self, hint: Any) -> None:
        self.hint, self.contents = hint, frozenset((Serial, hint))

    def is_blank(self, _value: Any) -> bool:
        """Whether the cell of this value can be made later."""
        return False

    def cell(self, memory: Memory, owner: Live, value: Any) -> Cell:
        """A new cell with a value."""
        cell = SerialCell(value, owner)
        cell.held = self.hint == HeldSerial
        if value is fresh:
            memory.issued.append(cell)
        return cell

    def store(self, memory: Memory, cell: Cell, value: Any) -> None:
        """Assign a value to a cell."""
        memory.write(cell, value)


class _RunningTimer(Timer):
    """A timer that is not due. A function depends on the clock only if it reads the seconds."""

    __slots__ = ("_due", "_memory")
    _due: int
    _memory: Memory
    armed = True

    @property
    def seconds(self) -> int:
        self._memory.read(self._memory.clock)
        return self._due - self._memory.now

    def due(self, *, cause: bool = True) -> bool:  # noqa: ARG002  (without a clock no timer is running)
        return False


class TimerField(Field):
    """A Timer. Its cell holds the time at which it is due."""

    def cell(self, memory: Memory, owner: Live, value: Any) -> Cell:
        """A new cell with a value."""
        cell = Cell(self._due(memory, value), owner)
        if cell.value is not None and cell.value > memory.now:
            memory.start_timer(cell)
        return cell

    def load(self, memory: Memory, cell: Cell) -> Timer:
        """The value of a cell, as functions see it."""
        cell.readers.add(memory.reader)
        due = cell.value
        if due is None:
            return OFF
        if due <= memory.now:
            return DUE
        timer = object.__new__(_RunningTimer)
        object.__setattr__(timer, "_due", due)
        object.__setattr__(timer, "_memory", memory)
        return timer

    def store(self, memory: Memory, cell: Cell, value: Any) -> None:
        """Assign a value to a cell."""
        due, before = self._due(memory, value), memory.written.get(cell, cell.value)
        if due is not None and before is not None and due == max(before, memory.now):
            memory.write(cell, before)
            if due > memory.now:  # later the same assignment starts the timer again
                memory.read(memory.clock)
            return
        memory.write(cell, due)
        if due is not None and due > memory.now:
            memory.start_timer(cell)

    @staticmethod
    def _due(memory: Memory, timer: Timer) -> int | None:
        seconds = timer.seconds
        return None if seconds is None else memory.now + (seconds if memory.timed else 0)

    def is_blank(self, _value: Any) -> bool:
        """Whether the cell of this value can be made later."""
        return not _value.armed


def frozen_field(value: Any) -> Any:
    """The plain value of a field that a function has read."""
    return Timer(value.seconds) if type(value) is _RunningTimer else frozen_value(value)
