"""Takes the rounds of a random search in several processes, and returns their reports in sequential order.

So the number of cores changes no result, except how far a search gets within its time limit. The other processes are
forked, because systems cannot be pickled. Where forking is not possible (see `processes`), one core is used.
"""

import multiprocessing
import os
import threading
import time
from collections import defaultdict, deque
from collections.abc import Iterator
from contextlib import suppress
from itertools import islice
from multiprocessing.connection import Connection, wait
from multiprocessing.process import BaseProcess
from typing import NoReturn

from attrs import field

from clusterproof.checker import work_clock
from clusterproof.checker.explore.rounds import Rounds, WalkReport
from clusterproof.checker.search.processes.children import forking, ignore_ctrl_c
from clusterproof.checker.search.processes.tasks import processes_for, start_method
from clusterproof.checker.search.shared.memory import free_bytes, resident_bytes
from clusterproof.data_classes import define
from clusterproof.errors import SpecError

EVERY_SECONDS = 0.05
"""The time between two batches of reports from a process."""

MAX_UNSENT = 2_000
"""A process waits while it has so many reports that the first one has not accepted. Many can outrun the first one."""

BYTES_PER_PROCESS = 1 << 29
"""The approximate memory of a long round. With less free memory, fewer processes work."""

Numbered = tuple[int, WalkReport | None]
"""The number of a round, and its next report; None at its end."""


@define(eq=False)
class Workers:
    """The processes of a search. Each of n processes takes every n-th round; this process is the first."""

    rounds: Rounds
    max_processes: int
    """The maximum number of processes."""
    has_refuted: bool = field(init=False, default=False)
    """Whether any report has a counterexample, even one that is still waiting for its turn."""
    _children: list[BaseProcess] = field(init=False, factory=list)
    _pipes: dict[int, Connection] = field(init=False, factory=dict)
    _bytes: dict[int, int] = field(init=False, factory=dict)
    _latest: dict[int, int] = field(init=False, factory=dict)
    """The round of the last report from each process."""
    _waiting: dict[int, deque[WalkReport | None]] = field(init=False, factory=lambda: defaultdict(deque))
    _round: int = field(init=False, default=0)
    _returned: int = field(init=False, default=0)
    """The number of reports of the current round that were returned."""

    @property
    def other_bytes(self) -> int:
        """The memory of the other processes."""
        return sum(self._bytes.values())

    def reports(self) -> Iterator[WalkReport | None]:
        """All reports in order. None means that the next one is not there yet."""
        max_processes = int(min(self.max_processes, free_bytes() / BYTES_PER_PROCESS))
        count = processes_for(len(self.rounds.planned), max_processes) if start_method() == "fork" else 1
        if count > 1:
            with suppress(OSError, SpecError):  # this process repeats the round, and meets an error in its turn
                yield from self._together(count)
            self.close()
            self._waiting.clear()
        for number in range(self._round, len(self.rounds.planned)):
            yield from islice(self.rounds.take(number), self._returned if number == self._round else 0, None)

    def ahead(self) -> list[WalkReport]:
        """The reports that are still waiting for their turn, for a search whose time is over."""
        self._receive(0.0)
        return [report for _, waiting in sorted(self._waiting.items()) for report in waiting if report is not None]

    def close(self) -> None:
        """End the other processes."""
        for child in self._children:
            child.kill()
            child.join()
        for pipe in self._pipes.values():
            pipe.close()
        self._children, self._pipes, self._bytes = [], {}, {}

    def _together(self, count: int) -> Iterator[WalkReport | None]:
        """The reports, up to the first one that a process has failed to send."""
        for number in range(1, count):
            self._pipes[number], sending = multiprocessing.Pipe(duplex=False)
            child = multiprocessing.get_context("fork").Process(target=self._serve, args=(number, count, sending))
            with sending, forking():
                child.start()
            self._children.append(child)
        own, due = self._share(0, count), 0.0
        while self._round < len(self.rounds.planned):
            if waiting := self._waiting[self._round]:
                report = waiting.popleft()
                self._round, self._returned = (
                    (self._round + 1, 0) if report is None else (self._round, self._returned + 1)
                )
                yield report
                continue
            if self._round % count and self._round % count not in self._pipes:
                return
            if (numbered := next(own, None)) is not None:
                self._queue(*numbered)
            if numbered is None or work_clock.now() > due:
                self._receive(EVERY_SECONDS if numbered is None else 0.0)
                due = work_clock.now() + EVERY_SECONDS
                yield None

    def _queue(self, number: int, report: WalkReport | None) -> None:
        self._waiting[number].append(report)
        self.has_refuted = self.has_refuted or (report is not None and report.refutes)

    def _share(self, first: int, count: int) -> Iterator[Numbered]:
        for number in range(first, len(self.rounds.planned), count):
            for report in self.rounds.take(number):
                yield number, report
            yield number, None

    def _receive(self, seconds: float) -> None:
        """Read the reports of the other processes. Wait up to `seconds` if there are none."""
        while (pipes := self._not_ahead()) and (ready := wait(pipes, seconds)):
            seconds = 0.0
            for child, pipe in [(child, pipe) for child, pipe in self._pipes.items() if pipe in ready]:
                try:
                    sent, self._bytes[child] = pipe.recv()
                except EOFError, OSError:
                    self._pipes.pop(child).close()
                    continue
                for number, report in sent:
                    self._queue(number, report)
                    self._latest[child] = number

    def _not_ahead(self) -> list[Connection]:
        """The pipes of the processes whose reports are needed soon. So about one round of each waits in memory."""
        needed = self._round + len(self._children)
        return [pipe for child, pipe in self._pipes.items() if self._latest.get(child, 0) <= needed]

    # ---------------------------------------------------------------- in the other processes
    def _serve(self, first: int, count: int, pipe: Connection) -> NoReturn:
        """Take some rounds. A thread sends the reports, so that the runs go on while the first process is busy."""
        ignore_ctrl_c()
        for other in self._pipes.values():
            other.close()
        unsent, is_done = deque[Numbered](), threading.Event()
        sender = threading.Thread(target=_send, args=(unsent, is_done, pipe))
        try:
            sender.start()
            for numbered in self._share(first, count):
                unsent.append(numbered)
                while len(unsent) >= MAX_UNSENT:
                    time.sleep(EVERY_SECONDS)
        finally:  # without a traceback: the first process repeats what is missing
            is_done.set()
            with suppress(RuntimeError):  # it could not be started
                sender.join()
            os._exit(0)


def _send(unsent: deque[Numbered], is_done: threading.Event, pipe: Connection) -> NoReturn:
    """Send the reports. End the process after the last one, or as soon as nobody listens."""
    try:
        was_last = False
        while not was_last:
            was_last = is_done.wait(EVERY_SECONDS)
            pipe.send(([unsent.popleft() for _ in range(len(unsent))], resident_bytes()))
    finally:
        os._exit(0)
