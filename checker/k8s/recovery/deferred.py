"""A part of a plan that is computed only if something reads it."""

from collections.abc import Callable


class Deferred[T]:
    """A value that all copies of a group share. It can be sent to another process if its function can."""

    _value: T

    def __init__(self, make: Callable[[], T]) -> None:
        self._make: Callable[[], T] | None = make

    def get(self) -> T:
        """The value. After an error or Ctrl-C, the next call tries again."""
        if self._make is not None:
            self._value = self._make()
            self._make = None
        return self._value
