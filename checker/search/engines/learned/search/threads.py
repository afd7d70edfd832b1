"""Runs the parts of compiled loops on threads, which run in parallel because the loops release the GIL."""

from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from attrs import field

from clusterproof.checker.search.engines.learned.machine_code.machine_code import with_arguments
from clusterproof.data_classes import define

PARTS = 16
"""The number of parts for each thread, for load balancing: some parts take longer, and some cores are busy."""


@define(eq=False)
class Threads:
    """The threads of one search, which start on demand."""

    count: int
    """The limit on threads, including the calling one."""
    _others: ThreadPoolExecutor | None = field(init=False, default=None)

    def parts(self, size: int, min_size: int) -> int:
        """The number of parts for work of some size. Less than `min_size` is not worth a thread."""
        return max(min(PARTS * self.count, size // min_size), 1) if self.count > 1 else 1

    def run(self, parts: int, loop: Callable[..., Any], *arguments: Any) -> list[Any]:
        """Call a loop once for each part, with its number as the last argument; returns the results in any order."""
        do_part = with_arguments(loop, *arguments)
        if parts == 1 or self.count == 1:
            return [do_part(number) for number in range(parts)]
        if self._others is None:
            self._others = ThreadPoolExecutor(self.count - 1, "search")
        left = iter(range(parts))

        def do_parts() -> list[Any]:
            return [do_part(number) for number in left]

        others = [self._others.submit(do_parts) for _ in range(min(self.count, parts) - 1)]
        return do_parts() + [result for other in others for result in other.result()]

    def __enter__(self) -> None:
        """Begin a block at whose end the threads stop."""

    def __exit__(self, *_: object) -> None:
        """Stop the threads, because a process with threads cannot be forked safely."""
        if self._others is not None:
            self._others.shutdown()
            self._others = None
