"""The prefetch instruction for compiled functions. `compiling.py` implements it."""

from typing import Any

from numpy.typing import NDArray


def prefetch(array: NDArray[Any], index: int) -> None:
    """Load an item of an array into the processor's cache in advance. In Python, this does nothing."""
