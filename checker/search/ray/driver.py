"""The process that talks to Ray for a check.

Ray ends a driver that loses its cluster, replaces its signal handlers, and starts threads. In a process of its own,
none of this reaches the check.
"""

import os
import queue
import threading
import time
from contextlib import suppress
from multiprocessing.connection import Connection
from typing import Any

import ray
from attrs import field

from clusterproof.checker.search.ray import worker
from clusterproof.checker.search.ray.messages import EVERY_SECONDS, Connected, Done, Failed, Running, Stop, Task
from clusterproof.data_classes import define

RETRIES = 3
"""The number of retries for a task whose worker died, and for an aborted connection."""

GOODBYE_SECONDS = 5.0
"""The timeout for disconnecting after the check has ended."""

Requests = queue.SimpleQueue[Task | Stop | None]
"""The requests of the check; None means that it has ended."""


def serve(address: str, check: Connection) -> None:
    """Connect to a cluster, and run tasks there until the check ends or the connection fails."""
    requests = Requests()
    threading.Thread(target=_receive, args=(check, requests), daemon=True).start()
    try:
        _connect(address, check)
        check.send(_connected())
        _Driver(check).run(requests)
    except Exception as error:  # noqa: BLE001  (Ray raises many kinds, and the check says it in one line)
        check.send(Failed(_why(error)))
    finally:
        ray.shutdown()


def _receive(check: Connection, requests: Requests) -> None:
    """Read requests at once, so that the check never waits to send one. Ends the process after the check."""
    with suppress(EOFError, OSError):
        while True:
            requests.put(check.recv())
    requests.put(None)
    time.sleep(GOODBYE_SECONDS)
    os._exit(1)


def _connect(address: str, check: Connection) -> None:
    """Connect, with several attempts: https://github.com/ray-project/ray/issues/63202 aborts some at random."""
    for left in range(RETRIES, -1, -1):
        try:
            ray.init(address=address, log_to_driver=False)
        except ConnectionAbortedError:
            if not left:
                raise
            ray.shutdown()
            check.send(Running({}))  # so that the check goes on waiting
        else:
            return


def _connected() -> Connected | Failed:
    """Wait for a free core, and find out whether its node has this clusterproof."""

    def source_there() -> str:  # Ray sends a nested function as code, so it also runs without clusterproof
        try:
            from clusterproof.checker.search.ray.worker import source_hash  # noqa: PLC0415
        except ImportError:
            return ""
        return source_hash()

    if ray.get(ray.remote(source_there).remote()) != worker.source_hash():
        return Failed("a node does not have this version of clusterproof")
    cores = (int(node["Resources"].get("CPU", 0)) for node in ray.nodes() if node["Alive"])
    return Connected(tuple(filter(None, cores)))


@define(eq=False)
class _Driver:
    """The tasks of one check."""

    check: Connection
    running: dict[Any, int] = field(factory=dict)
    """The number of each running task, by Ray's reference to its result."""
    interrupted: bool = False
    function: Any = field(factory=lambda: ray.remote(max_retries=RETRIES)(worker.run))
    board: Any = field(factory=lambda: ray.remote(num_cpus=0, max_restarts=-1)(worker.ProgressBoard).remote())

    def run(self, requests: Requests) -> None:
        """Serve the requests of the check until it ends."""
        while True:
            while self.running and requests.empty():
                self._send_results()
            request = requests.get()
            if request is None:
                return
            if isinstance(request, Task):
                start = self.function.options(num_cpus=request.cores).remote
                self.running[start(worker.source_hash(), request.number, request.search, self.board)] = request.number
            elif request is Stop.INTERRUPT:
                self.interrupted = True
            else:
                while self.running:
                    ray.cancel(self.running.popitem()[0], force=True)

    def _send_results(self) -> None:
        """Wait a moment for a task to end; then send its result, and the progress of the others."""
        for ended in ray.wait([*self.running], timeout=EVERY_SECONDS)[0]:
            number = self.running.pop(ended)
            try:
                self.check.send(Done(number, ray.get(ended)))
            except ray.exceptions.RayError as error:
                self.check.send(Failed(_why(error), number))
        with suppress(ray.exceptions.RayError):  # the board is restarting
            if progress := ray.get(self.board.collect.remote(self.interrupted), timeout=1):
                self.check.send(Running(progress))


def _why(error: BaseException) -> str:
    """The first sentence of an error, without the traceback that Ray adds to those of other processes."""
    cause = getattr(error, "cause", None) or error
    text = str(cause).strip()
    text = text.splitlines()[-1] if "Traceback" in text else " ".join(text.split())
    return text.partition(". ")[0].rstrip(".") or type(cause).__name__
