"""The rows on which pieces have to run, in a form in which one loop can take many of them."""

from collections.abc import Callable, Collection, Sequence

import numpy as np
from numpy.typing import NDArray

from clusterproof.data_classes import define
from clusterproof.runtime.folds import Folds

PAUSE_EVERY = 16

Learned = tuple[Collection[int], Folds | None, Sequence[int]]
"""The result of a piece: the registers that it read, in order; its folds, if any; and its leaf (see `PieceTrees`)."""


Pause = Callable[[int], None]
"""Is called before a function runs, with the index of the row. It may raise Cut."""


@define(eq=False)
class Results:
    """The parts of `Learned` for each row that has run."""

    reads: list[Collection[int]]
    leaves: list[Sequence[int]]
    folds: dict[int, Folds]
    new_branches: list[int]
    """The runs that took a branch for the first time, which may depend on the order of a set."""


@define(eq=False)
class Batch:
    """Some rows of registers, by column, and their results so far."""

    rows: list[str]
    afters: list[str]
    column: Callable[[int], list[int]]
    """Returns the values of a register."""
    pause: Pause
    """As for `PieceCache.learn`, with an index into this batch."""
    results: Results

    @staticmethod
    def of(registers: NDArray[np.int32], slots: int, pause: Pause) -> Batch:
        """A batch without results. registers: [rows, registers]."""
        rows, afters = _as_rows(registers[:, :slots]), _as_rows(registers[:, slots : 2 * slots])
        return Batch(rows, afters, lambda register: registers[:, register].tolist(), pause, Results([], [], {}, []))


def _as_rows(values: NDArray[np.int32]) -> list[str]:
    """The rows with these values. Those after a step are mostly all 0, because only step properties have them."""
    count, slots = values.shape
    if not values.any():
        return ["\0" * slots] * count
    text = values.tobytes().decode("utf-32-le", "surrogatepass")
    return [text[at : at + slots] for at in range(0, len(text), slots)]


class BatchPiece:
    """A piece that runs on many rows at once. It raises no error of the specification, so their order is free."""

    __slots__ = ()

    def learn_all(self, batch: Batch) -> None:
        """Run on each row of a batch, and add the results to it."""
        raise NotImplementedError
