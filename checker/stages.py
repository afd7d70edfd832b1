"""Tells a waiting user what happens before a search begins, such as `rendering 3 of 40`."""

from collections.abc import Callable, Iterator
from contextlib import contextmanager

Listener = Callable[[str, bool], None]
"""Shows stages; see `stage` for the arguments."""

_listeners: list[Listener] = []


def stage(text: str, *, is_long: bool = False) -> None:
    """Announce the stage that begins now, from any thread. An empty text leaves the terminal to another program.

    is_long: the input is so large that a log gets the line at once, too.
    """
    for listener in _listeners:
        listener(text, is_long)


@contextmanager
def listening(listener: Listener) -> Iterator[None]:
    """Pass the stages of this block to a listener."""
    _listeners.append(listener)
    try:
        yield
    finally:
        _listeners.remove(listener)
