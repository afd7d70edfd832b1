"""Answers `choose` in a simulation: with a drawn option, and with the others if that one leads to no step."""

from collections.abc import Callable, Iterable, Sequence
from typing import Any, cast

from clusterproof.runtime.recorder import Recorder


class Choices(Recorder):
    """The recorder of a simulator."""

    first: Callable[[Sequence[Any], int], int]
    """Returns the index of the option to try first, given the options and the number of earlier choices."""
    share: Callable[[Callable[[Any, Any], Any], Any, Any], Any]
    """Implements `shared`."""
    _options: Sequence[Any] = ()

    def list_options[T](self, options: Iterable[T]) -> Sequence[T]:
        """The options of a choice."""
        self._options = options if isinstance(options, range) else tuple(options)
        return cast("Sequence[T]", self._options)

    def pick(self, count: int) -> int:
        """The option for the next choice of this run."""
        begin = self.first(self._options, len(self.option_counts)) if count > 1 else 0
        return (begin + super().pick(count)) % count

    def clear(self) -> None:
        """Forget the choices of a run."""
        self.option_counts, self.labels, self.chosen, self.branches, self.runs = [], [], [], 1, 0
