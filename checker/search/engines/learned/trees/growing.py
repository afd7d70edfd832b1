"""Numpy arrays that grow at the end."""

from typing import Any

import numpy as np
from attrs import field
from numpy.typing import NDArray

from clusterproof.data_classes import define


@define(eq=False)
class Growing:
    """An array with amortised appending."""

    kind: Any
    """The numpy type of the items."""
    width: int = 1
    """The number of columns; 1 gives a one-dimensional array."""
    size: int = field(init=False, default=0)
    """The number of items."""
    _array: NDArray[Any] = field(init=False)
    _appended: list[Any] = field(init=False, factory=list)
    """The last items. numpy stores many at once far faster than one by one."""

    def __attrs_post_init__(self) -> None:
        self._array = np.zeros(64 if self.width == 1 else (64, self.width), self.kind)

    @property
    def array(self) -> NDArray[Any]:
        """The items and the spare capacity, for compiled code. Do not keep it: growing replaces it."""
        if self._appended:
            self.reserve(0)
            self._array[self.size - len(self._appended) : self.size] = np.array(self._appended, self.kind)
            self._appended.clear()
        return self._array

    def reserve(self, more: int) -> None:
        """Make room for `more` further items."""
        if self.size + more > len(self._array):
            # A power of two, so that the capacity is the same whenever items were stored: checkpoints compare it.
            larger = np.zeros((1 << (self.size + more - 1).bit_length(), *self._array.shape[1:]), self.kind)
            larger[: len(self._array)] = self._array
            self._array = larger

    def append(self, item: Any) -> int:
        """Add one item, which has a value for each column, and return its index."""
        self._appended.append(item)
        self.size += 1
        return self.size - 1

    def extend(self, items: NDArray[Any]) -> None:
        """Add many items."""
        self.put_behind(items)
        self.size += len(items)

    def put_behind(self, items: NDArray[Any]) -> None:
        """Store items in the spare capacity, where they stay until the array grows."""
        self.reserve(len(items))
        self.array[self.size : self.size + len(items)] = items

    @property
    def items(self) -> NDArray[Any]:
        """The items without the spare capacity."""
        return self.array[: self.size]
