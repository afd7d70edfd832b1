"""A check's connection to a Ray cluster, which takes searches and returns the results of those that succeed."""

import itertools
import multiprocessing
import os
import pickle
import socket
from collections.abc import Callable, Generator, Iterator
from contextlib import contextmanager, suppress
from functools import partial
from multiprocessing.connection import Connection

from attrs import field

from clusterproof.checker import work_clock
from clusterproof.checker.interrupts import deferred_interrupts
from clusterproof.checker.search.processes.children import ignore_ctrl_c
from clusterproof.checker.search.ray.messages import EVERY_SECONDS, Connected, Done, Failed, Reply, Running, Stop, Task
from clusterproof.checker.search.shared.machines import RemoteTask, ShowProgress
from clusterproof.checker.search.shared.search_options import Progress
from clusterproof.checker.search.shared.time_left import TimeLeft
from clusterproof.data_classes import define

CONNECT_SECONDS = 90.0
"""The timeout for a connection and a free core. Ray may take a minute to abort an attempt."""

SILENT_SECONDS = 60.0
"""The timeout for a cluster in which none of the check's searches is running."""

LAST_SECONDS = 5.0
"""The shorter timeout after Ctrl-C or the time limit."""


class ConnectError(Exception):
    """The cluster cannot be used."""


@contextmanager
def connected(address: str, warn: Callable[[str], object]) -> Iterator[RayCluster]:
    """Connect to the cluster at an address. Raises ConnectError.

    warn: a callback that gets the reason when a search fails there.
    """
    _require_listener(address)
    context = multiprocessing.get_context("spawn")
    here, there = context.Pipe()
    driver = context.Process(target=_drive, args=(address, there), daemon=True)
    driver.start()
    there.close()
    try:
        while isinstance(reply := _reply(here, CONNECT_SECONDS), Running):
            pass
        if not isinstance(reply, Connected):
            silent = f"no answer, or no free core, within {CONNECT_SECONDS:.0f} seconds"
            raise ConnectError(reply.why if isinstance(reply, Failed) else silent)
        yield RayCluster(here, reply.cores, warn)
    finally:
        here.close()
        with suppress(KeyboardInterrupt):  # the results are there, and still have to be shown
            driver.join(LAST_SECONDS)
        driver.kill()


def _require_listener(address: str) -> None:
    """Raise ConnectError if nobody listens at an address. Ray would try for minutes."""
    host, _, port = address.removeprefix("ray://").rpartition(":")
    try:
        if host:
            socket.create_connection((host.strip("[]"), int(port)), timeout=10).close()
    except (OSError, UnicodeError) as error:
        raise ConnectError(getattr(error, "strerror", None) or str(error)) from None


def _drive(address: str, check: Connection) -> None:
    """Run the driver in this process. It prints nothing, and gets Ctrl-C only as a message from the check."""
    ignore_ctrl_c()
    nowhere = os.open(os.devnull, os.O_WRONLY)
    os.dup2(nowhere, 1)
    if not os.environ.get("CLUSTERPROOF_DEBUG"):
        os.dup2(nowhere, 2)
    from clusterproof.checker.search.ray.driver import serve  # noqa: PLC0415  (only this process loads Ray)

    serve(address, check)


def _reply(driver: Connection, seconds: float) -> Reply | None:
    """The next message of the driver; None if there is none in time."""
    try:
        return driver.recv() if driver.poll(seconds) else None
    except EOFError, OSError:
        return Failed("the connection has ended")


@define(eq=False)
class RayCluster:
    """The nodes of a Ray cluster, as an implementation of `Machines`."""

    _driver: Connection
    cores: tuple[int, ...]
    _warn: Callable[[str], object]
    interrupted: bool = field(init=False, default=False)
    done: int = field(init=False, default=0)
    """The number of results that the nodes have returned."""
    _numbers: Iterator[int] = field(init=False, factory=itertools.count)

    def run[Work: RemoteTask, Result](
        self,
        run: Callable[[Work, ShowProgress], Result],
        tasks: Iterator[Work],
        max_running: int,
        limit: TimeLeft,
        progress: Callable[[Work, Progress], None],
    ) -> Generator[tuple[Work, Result]]:
        """See `Machines`."""
        running: dict[int, Work] = {}
        try:
            with deferred_interrupts() as interrupts:
                while self.cores:
                    for task in () if interrupts else itertools.islice(tasks, max_running - len(running)):
                        running[self._start(partial(run, task), task.workers)] = task
                    if not running:
                        break
                    match self._wait(limit, interrupts):
                        case Running(reported):
                            for number, latest in reported.items():
                                if number in running and latest is not None:
                                    progress(running[number], latest)
                        case Done(number, result) if number in running:
                            self.done += 1
                            yield running.pop(number), pickle.loads(result)  # noqa: S301  (from the user's own cluster)
                        case Failed(why, None):
                            self.cores = ()
                            self._report_failure(why)
                        case Failed(why, int(number)) if running.pop(number, None):
                            self._report_failure(why)
        finally:
            self.interrupted = self.interrupted or bool(interrupts)
            self._send(Stop.CANCEL)

    def _start(self, search: Callable[[ShowProgress], object], cores: int) -> int:
        """Send a task, and return its number."""
        task = Task(number=next(self._numbers), search=pickle.dumps(search), cores=cores)
        self._send(task)
        return task.number

    def _wait(self, limit: TimeLeft, interrupts: list[bool]) -> Reply:
        """The next message, or the failure of a cluster that stays silent. Passes Ctrl-C on."""
        since = work_clock.now()
        while True:
            if interrupts and not self.interrupted:
                self.interrupted = True
                self._send(Stop.INTERRUPT)
            reply, now = _reply(self._driver, EVERY_SECONDS), work_clock.now()
            if reply is not None:
                return reply
            if now - since > (LAST_SECONDS if interrupts or limit.left() == 0 else SILENT_SECONDS):
                return Failed(f"no search has run for {now - since:.0f} seconds")

    def _send(self, request: Task | Stop) -> None:
        with suppress(OSError):  # the next reply says that the connection has ended
            self._driver.send(request)

    def _report_failure(self, why: str) -> None:
        if not self.interrupted:
            self._warn(why)
