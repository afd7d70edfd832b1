"""What the pytest plugin knows about the running test. The plugin loads this in every project, so it imports little."""

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import NamedTuple


class CurrentTest(NamedTuple):
    """A test, and the options of its run. The defaults stand for code that pytest does not run."""

    name: str = ""
    """Its node id."""
    out: Callable[[], Path | None] = lambda: None
    """Gives the folder for the traces of all tests, if there is one."""
    seed: str | None = None
    """The value of --hypothesis-seed."""
    note_statistics: Callable[[str], None] = lambda _: None
    """Adds a text to what --hypothesis-show-statistics prints for it."""


_RUNNING = [CurrentTest()]  # no ContextVar, because a test may start threads


def current_test() -> CurrentTest:
    """The test that is running."""
    return _RUNNING[-1]


@contextmanager
def running(test: CurrentTest) -> Iterator[None]:
    """Make a test the current one."""
    _RUNNING.append(test)
    try:
        yield
    finally:
        _RUNNING.remove(test)
