"""Divides the work of compiled loops among threads, which run at the same time because they need nothing of Python."""

from __future__ import annotations

from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from attrs import field

from clusterproof.checker.engines.learned.machine_code.machine_code import of_number
from clusterproof.data_classes import define

PARTS = 16
"""How many parts of a loop there are for each thread: some parts take longer, and some cores are busy."""


@define(eq=False)
class Threads:
    """The threads of one search, which start when they are needed. most: how many there may be, with the caller's."""

    most: int
    _others: ThreadPoolExecutor | None = field(init=False, default=None)

    def parts(self, size: int, fewest: int) -> int:
        """Into how many parts to divide work of some size. fewest: what is worth the time to call a thread."""
        return max(min(PARTS * self.most, size // fewest), 1) if self.most > 1 else 1

    def run(self, parts: int, loop: Callable[..., Any], *arguments: Any) -> list[Any]:
        """Call a loop once for each part, with its number as the last argument; returns the results in any order."""
        do_part = of_number(loop, *arguments)
        if parts == 1 or self.most == 1:
            return [do_part(number) for number in range(parts)]
        if self._others is None:
            self._others = ThreadPoolExecutor(self.most - 1, "search")
        left = iter(range(parts))

        def do_parts() -> list[Any]:
            return [do_part(number) for number in left]

        others = [self._others.submit(do_parts) for _ in range(min(self.most, parts) - 1)]
        return do_parts() + [result for other in others for result in other.result()]

    def __enter__(self) -> None:
        """The threads are used from here on."""

    def __exit__(self, *_: object) -> None:
        """End them, because a process with threads cannot be copied safely."""
        if self._others is not None:
            self._others.shutdown()
            self._others = None
