"""Lets a function that computes for long, such as the oracle of an operator, stop at the time limit of a search."""

from collections.abc import Callable
from contextvars import ContextVar

IS_OVERDUE: ContextVar[Callable[[], bool]] = ContextVar("clusterproof deadline", default=bool)


class Overdue(BaseException):
    """The search is over, so it needs no result. It passes the code that reports the exceptions of users' functions."""


def stop_if_overdue() -> None:
    """Raise Overdue if the search that called this function has reached its time limit, or was interrupted."""
    if IS_OVERDUE.get()():
        raise Overdue
