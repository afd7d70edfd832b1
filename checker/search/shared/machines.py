"""The resources of one of several independent searches, and the interface to remote machines that run them."""

from __future__ import annotations

from collections.abc import Callable, Generator, Iterator
from typing import Protocol, TypeVar

from clusterproof.checker.search.shared.search_options import Progress
from clusterproof.checker.search.shared.time_left import TimeLeft
from clusterproof.data_classes import frozen
from clusterproof.system import Bounds

Result = TypeVar("Result")

ShowProgress = Callable[[Progress], None]


@frozen(kw_only=True)
class Share:
    """The resources that one of the searches may use."""

    number: int
    """The index of the search, from 0."""
    bounds: Bounds
    workers: int
    """The number of threads."""


class Machines(Protocol):
    """Remote machines that run searches."""

    cores: tuple[int, ...]
    """The number of cores of each machine; empty after the connection was lost."""
    interrupted: bool
    """Whether Ctrl-C has stopped the searches."""

    def run(
        self,
        search: Callable[[Share, ShowProgress], Result],
        shares: Iterator[Share],
        max_running: int,
        limit: TimeLeft,
        progress: Callable[[int, Progress], None],
    ) -> Generator[tuple[Share, Result]]:
        """Yield each share with its result as soon as it is done, and skip failed ones. Closing cancels the rest.

        search: a picklable function.
        max_running: the maximum number of searches at a time.
        limit: the time limit of all searches together.
        progress: a callback that gets the number of a share and its progress.
        """
