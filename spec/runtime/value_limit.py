"""Limits the values of one slot, because a row has a single character for it."""

import sys
from collections.abc import Generator
from contextlib import contextmanager
from contextvars import ContextVar

MAX_VALUES = 1_000_000
"""A search ends when a slot needs more values."""

SPARE_VALUES = sys.maxunicode + 1 - MAX_VALUES
"""The other characters are kept for the counterexamples that it has found, whose explanations try further steps."""

_spare: ContextVar[int] = ContextVar("clusterproof spare values", default=SPARE_VALUES)


class TooManyValuesError(Exception):
    """A slot has no character left. This is a limit of the checker, and no error of the specification."""


def new_character(known: int, path: str) -> str:
    """The character for the next value of a slot that has had this many. Raises TooManyValuesError."""
    if known >= MAX_VALUES and known >= MAX_VALUES + _spare.get():
        raise TooManyValuesError(f"{path} has taken {MAX_VALUES:,} values, the limit of clusterproof for one field")
    return chr(known)


@contextmanager
def value_limit(spare: int = 0) -> Generator[None]:
    """A block that may use only this many of the spare values of each slot."""
    token = _spare.set(spare)
    try:
        yield
    finally:
        _spare.reset(token)
