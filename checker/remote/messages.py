"""What a check and the process that talks to Ray tell each other."""

from __future__ import annotations

import enum
from collections.abc import Mapping

from clusterproof.checker.searching.options import Progress
from clusterproof.data_classes import frozen

EVERY_SECONDS = 0.25
"""How often running searches report their progress."""


@frozen(kw_only=True)
class Task:
    """A search for Ray.

    number: unique within a check. search: a pickled function that takes a function for its progress. Workers unpickle
    it only if they have the same clusterproof.
    """

    number: int
    search: bytes
    cores: int


class Stop(enum.Enum):
    """Ends all running searches."""

    INTERRUPT = enum.auto()
    """They return what they have found, as after Ctrl-C."""
    CANCEL = enum.auto()
    """Nobody needs their results."""


@frozen
class Connected:
    """The cluster can take searches. cores: those of each node that has some."""

    cores: tuple[int, ...]


@frozen
class Running:
    """The tasks that have reported since the last message, with their progress if they have any."""

    progress: Mapping[int, Progress | None]


@frozen
class Done:
    """A task has ended. result: pickled."""

    number: int
    result: bytes


@frozen
class Failed:
    """A task has no result. Without a number, the connection has failed."""

    why: str
    number: int | None = None


Reply = Connected | Running | Done | Failed
