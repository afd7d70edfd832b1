"""The code that runs on the nodes of a Ray cluster."""

import _thread
import gc
import hashlib
import pickle
import signal
import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from functools import cache
from importlib import import_module
from pathlib import Path
from typing import Any

import ray

from clusterproof.checker.search.ray.messages import EVERY_SECONDS
from clusterproof.checker.search.shared.memory import GC_THRESHOLD, return_freed
from clusterproof.checker.search.shared.search_options import Progress

PACKAGES = ("clusterproof", "clusterproof.checker", "clusterproof.models", "clusterproof.properties")


class ProgressBoard:
    """An actor that collects the progress of all tasks, and tells them about Ctrl-C. It may restart at any time."""

    def __init__(self) -> None:
        self._progress: dict[int, Progress | None] = {}
        self._interrupted = False

    def report(self, number: int, progress: Progress | None) -> bool:
        """Note that a task is running. Returns whether it has to stop."""
        self._progress[number] = progress
        return self._interrupted

    def collect(self, interrupted: bool) -> dict[int, Progress | None]:
        """The progress that was reported since the last call.

        interrupted: whether all tasks have to stop.
        """
        collected, self._progress, self._interrupted = self._progress, {}, interrupted
        return collected


@cache
def source_hash() -> str:
    """A hash of clusterproof's source. Two checkouts with one version number may model Kubernetes differently."""
    files = {path for name in PACKAGES for path in Path(import_module(name).__path__[0]).rglob("*.py")}
    return hashlib.sha256("\0".join(sorted(path.read_text(encoding="utf-8") for path in files)).encode()).hexdigest()


def run(source: str, number: int, search: bytes, board: Any) -> bytes:
    """Run a task, and return its pickled result.

    source: the `source_hash` of the check. Raises ImportError if it differs on this node.
    """
    if source != source_hash():
        raise ImportError("a node has another version of clusterproof")
    gc.set_threshold(GC_THRESHOLD)  # as in every command
    try:
        with _reporting(number, board) as note:
            return pickle.dumps(pickle.loads(search)(note))  # noqa: S301  (from the user's own check)
    finally:
        gc.collect()  # the next task has the same limit on the memory of this process
        return_freed()


@contextmanager
def _reporting(number: int, board: Any) -> Iterator[Callable[[Progress], None]]:
    """Report the latest progress from time to time, and pass Ctrl-C on to the search."""
    latest: Progress | None = None
    ended = threading.Event()

    def note(progress: Progress) -> None:
        nonlocal latest
        latest = progress

    def report() -> None:
        interrupted = False
        while not ended.wait(EVERY_SECONDS):
            with suppress(ray.exceptions.RayError):  # the board is restarting
                if ray.get(board.report.remote(number, latest), timeout=2) and not interrupted:
                    interrupted = True
                    _thread.interrupt_main()

    # This thread also keeps the search from forking, which Ray does not support.
    reporter = threading.Thread(target=report, daemon=True)
    before = signal.signal(signal.SIGINT, signal.default_int_handler)
    reporter.start()
    try:
        yield note
    finally:
        signal.signal(signal.SIGINT, lambda *_: None)  # the result is there, so an interruption would only lose it
        ended.set()
        reporter.join()
        signal.signal(signal.SIGINT, before)
