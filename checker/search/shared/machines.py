"""The resources of one of several independent searches, and the interface to remote machines that run them."""

from collections.abc import Callable, Generator, Iterator
from typing import Protocol

from clusterproof.checker.search.shared.search_options import Progress
from clusterproof.checker.search.shared.time_left import TimeLeft
from clusterproof.data_classes import frozen
from clusterproof.system import Bounds

ShowProgress = Callable[[Progress], None]


@frozen(kw_only=True)
class Share:
    """The resources that one of the searches may use."""

    number: int
    """The index of the search, from 0."""
    bounds: Bounds
    workers: int
    """The number of threads."""


class RemoteTask(Protocol):
    """A task for another machine."""

    @property
    def workers(self) -> int:
        """The number of cores that it needs."""


class Machines(Protocol):
    """Remote machines that run searches."""

    cores: tuple[int, ...]
    """The number of cores of each machine; empty after the connection was lost."""
    interrupted: bool
    """Whether Ctrl-C has stopped the searches."""

    def run[Work: RemoteTask, Result](
        self,
        run: Callable[[Work, ShowProgress], Result],
        tasks: Iterator[Work],
        max_running: int,
        limit: TimeLeft,
        progress: Callable[[Work, Progress], None],
    ) -> Generator[tuple[Work, Result]]:
        """Yield each task with its result as soon as it is done, and skip failed ones. Closing cancels the rest.

        run: a picklable function.
        tasks: is asked again after each result, even if it had no task before.
        max_running: the maximum number of tasks at a time.
        limit: the time limit of all tasks together.
        progress: a callback that gets a task and its progress.
        """
