"""Runs independent tasks, in several processes if possible."""

import os
import sys
import threading
from collections.abc import Callable, Iterable, Iterator
from itertools import chain
from math import ceil
from pathlib import Path
from typing import TYPE_CHECKING

from attrs import field

from clusterproof.checker.search.processes.children import WATCHER
from clusterproof.data_classes import define

if TYPE_CHECKING:
    from clusterproof.checker.search.processes.pool import ProcessPool


MAX_PROCESSES = 61
"""Windows can wait for no more processes."""

CPU_LIMIT = Path("/sys/fs/cgroup/cpu.max")
"""The file with this container's CPU quota and its period, in microseconds: see cgroups(7)."""


def cores() -> int:
    """The number of cores that this process may use. A container may have a limit, such as `limits.cpu` of a pod."""
    affinity = getattr(os, "sched_getaffinity", None)
    available = len(affinity(0)) if affinity else os.cpu_count() or 1
    try:
        quota, period = CPU_LIMIT.read_text().split()
        return max(min(available, ceil(int(quota) / int(period))), 1)
    except OSError, ValueError:  # there is no such file, or it says "max"
        return available


def start_method() -> str:
    """The start method for `multiprocessing`: fork on Linux, spawn elsewhere."""
    return "fork" if sys.platform == "linux" else "spawn"


def processes_for(tasks: int, workers: int) -> int:
    """The number of processes for some tasks: at most `workers`, and 1 if other threads make a fork unsafe."""
    threads = [each for each in threading.enumerate() if each.name != WATCHER]
    if start_method() == "fork" and len(threads) > 1:
        return 1
    return max(min(tasks, workers, MAX_PROCESSES), 1)


@define(eq=False, kw_only=True)
class Processes[Task, Result]:
    """Runs independent tasks in child processes, or in this process if only one may run."""

    work: Callable[[Task], Result]
    """Runs one task. It must be picklable unless processes are forked; tasks and results always must."""
    max_processes: int
    """The maximum number of processes."""
    while_waiting: Callable[[], None] = lambda: None
    """A callback that runs about twice a second while children work."""
    _pool: ProcessPool[Task, Result] | None = field(init=False, default=None)

    @property
    def interrupted(self) -> bool:
        """Whether Ctrl-C stopped other processes."""
        return self._pool is not None and self._pool.interrupted

    def run(self, tasks: Iterable[Task]) -> Iterator[tuple[Task, Result]]:
        """Yield each task with its result as soon as it is done. `tasks` is consumed only as processes become free.

        `tasks` is asked again after each result, even if it had no task before.
        An exception of a task is raised here. If a process dies, for example because memory has run out, this process
        runs the remaining tasks. After Ctrl-C, running tasks can return partial results; a second one kills them.
        """
        tasks = iter(tasks)
        if self.max_processes > 1:
            from clusterproof.checker.search.processes.pool import BrokenProcessPool, ProcessPool  # noqa: PLC0415  (slow to load)

            self._pool = ProcessPool(self.work, self.max_processes, self.while_waiting, start_method())
            try:
                yield from self._pool.run(tasks)
            except BrokenProcessPool:
                tasks = chain(self._pool.begun, tasks)
        if not self.interrupted:
            yield from ((task, self.work(task)) for task in tasks)
