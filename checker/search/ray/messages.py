"""The messages between a check and the process that talks to Ray."""

import enum
from collections.abc import Mapping

from clusterproof.checker.search.shared.search_options import Progress
from clusterproof.data_classes import frozen

EVERY_SECONDS = 0.25
"""The time between two progress reports of a running search."""


@frozen(kw_only=True)
class Task:
    """A search for Ray."""

    number: int
    """Identifies the task within a check."""
    search: bytes
    """A pickled function that takes a progress callback. Workers unpickle it only if they have the same clusterproof.
    """
    cores: int


class Stop(enum.Enum):
    """Ends all running searches."""

    INTERRUPT = enum.auto()
    """The searches return what they have found, as after Ctrl-C."""
    CANCEL = enum.auto()
    """The results are not needed."""


@frozen
class Connected:
    """The cluster can take searches."""

    cores: tuple[int, ...]
    """The number of cores of each node that has any."""


@frozen
class Running:
    """The tasks that have reported since the last message, with their progress if they have any."""

    progress: Mapping[int, Progress | None]


@frozen
class Done:
    """A task has ended."""

    number: int
    result: bytes
    """The pickled result."""


@frozen
class Failed:
    """A task has no result. Without a number, the connection has failed."""

    why: str
    number: int | None = None


Reply = Connected | Running | Done | Failed
