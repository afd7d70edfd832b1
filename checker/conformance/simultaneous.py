"""Makes several calls of one driver at once: in threads, or in tasks if the methods are `async`."""

from __future__ import annotations

import asyncio
import contextlib
import inspect
import itertools
import random
import sys
import threading
import time
from collections.abc import Callable, Iterator, Sequence
from functools import partial
from typing import Any

from attrs import Factory

from clusterproof.checker.conformance.session import CallResult, Hang, Session
from clusterproof.data_classes import define

MAX_SWITCHES = 100
"""The number of lines at the beginning of a call at which its thread may yield to the others."""


@define(eq=False)
class Attempt:
    """One of the concurrent calls."""

    method: str
    arguments: Sequence[Any]
    start: int = 0
    """The logical time at which the call began."""
    end: int = 0
    """The logical time at which the call ended."""
    value: Any = None
    error: BaseException | None = Factory(Hang)
    """The exception of the call; a Hang until it has ended."""

    def answer(self, session: Session) -> CallResult:
        """The outcome of the call."""
        return session.returned(self.value) if self.error is None else session.raised(self.error)


def make_at_once(session: Session, attempts: Sequence[Attempt], rng: random.Random) -> None:
    """Make the calls, and wait until they have ended or the timeout has passed."""
    calls = {each: partial(getattr(session.driver, each.method), *each.arguments) for each in attempts}
    moments = itertools.count(1)
    if any(map(inspect.iscoroutinefunction, calls.values())):
        with contextlib.suppress(Hang):  # the attempts that have not ended say so
            session.finished(lambda: _in_tasks(calls, moments))
        return
    together = threading.Barrier(len(attempts))

    def work(attempt: Attempt, switches: list[bool]) -> None:
        together.wait()
        attempt.start = next(moments)
        try:
            attempt.value, attempt.error = _with_switches(calls[attempt], iter(switches)), None
        except BaseException as error:  # noqa: BLE001  (the report shows it)
            attempt.error = error
        attempt.end = next(moments)

    switches = [rng.choices((False, True), k=MAX_SWITCHES) for _ in attempts]
    threads = [threading.Thread(target=work, args=each, daemon=True) for each in zip(attempts, switches, strict=True)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join(session.timeout)
        if thread.is_alive():
            return


def _with_switches(call: Callable[[], Any], switches: Iterator[bool]) -> Any:
    """The result of a call that pauses at some lines. Python alone would hardly ever interrupt a short one."""

    def trace(*_: object) -> Any:
        switch = next(switches, None)
        if switch:
            time.sleep(1e-6)
        return None if switch is None else trace

    before = sys.gettrace()
    sys.settrace(trace)
    try:
        return call()
    finally:
        sys.settrace(before)


async def _in_tasks(calls: dict[Attempt, Any], moments: Iterator[int]) -> None:
    async def work(attempt: Attempt) -> None:
        attempt.start = next(moments)
        try:
            value = calls[attempt]()
            attempt.value, attempt.error = await value if inspect.isawaitable(value) else value, None
        except (Exception, Hang) as error:  # noqa: BLE001  (the report shows it)
            attempt.error = error
        attempt.end = next(moments)

    await asyncio.gather(*map(work, calls))
