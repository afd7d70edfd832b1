"""Keeps CPython from allocating and freeing a block of its stack of frames over and over.

CPython keeps frames in blocks of 16 KiB, and frees a block as soon as it is empty (Python/pystate.c, push_chunk). Below
the frames of pytest, the inner loops of a search often lie at the end of a block, where each call costs an mmap, a page
fault and a munmap. A larger frame gets a block of the next power of two, and later frames use the rest of it.
"""

from collections.abc import Callable


def call_in_a_large_block(function: Callable[[], None]) -> None:
    """Call a function with half a MiB of room for its frames."""
    function()


call_in_a_large_block.__code__ = call_in_a_large_block.__code__.replace(co_stacksize=2**16)
