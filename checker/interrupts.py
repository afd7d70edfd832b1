"""Decides what the first Ctrl-C does. It is recorded once for all nested blocks, so no later stage misses it.

A command defers it from beginning to end, so that it cannot lose the report. Work whose partial result counts, such as
a search, polls the record. All other long work runs in a block of `immediate_interrupts`, and is dropped.
A test searches in a block of `raised_interrupts`, so that Ctrl-C ends the test run, and not only the search.
"""

import signal
import threading
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from types import FrameType
from typing import Any

from clusterproof.deadlines import Overdue, deadline

POLL_SECONDS = 0.1


class Interrupts:
    """The handler of SIGINT inside these blocks."""

    def __init__(self, before: Any = signal.default_int_handler) -> None:
        self.before = before
        """The handler that it has replaced, and that gets each Ctrl-C which is not deferred."""
        self.received: list[bool] = []
        self.is_deferring = True

    def __call__(self, number: int, frame: FrameType | None) -> None:
        """Record the signal, and pass it on unless it is the first and is deferred."""
        is_deferred = self.is_deferring and not self.received
        self.received.append(True)
        if not is_deferred:
            (self.before if callable(self.before) else signal.default_int_handler)(number, frame)

    @contextmanager
    def deferring(self, *, is_deferring: bool) -> Iterator[None]:
        """Defer the first Ctrl-C inside a block, or do not."""
        outside = self.is_deferring
        try:
            self.is_deferring = is_deferring
            yield
        finally:
            self.is_deferring = outside


def _installed() -> Interrupts | None:
    """The handler of an outer block. Only the main thread gets signals."""
    handler = signal.getsignal(signal.SIGINT)
    return handler if isinstance(handler, Interrupts) and _is_main_thread() else None


def _is_main_thread() -> bool:
    return threading.current_thread() is threading.main_thread()


def was_interrupted() -> bool:
    """Whether an outer block has recorded Ctrl-C."""
    handler = _installed()
    return handler is not None and bool(handler.received)


@contextmanager
def deferred_interrupts() -> Iterator[list[bool]]:
    """Record the first Ctrl-C in the list, which outer blocks share. The second one raises KeyboardInterrupt."""
    if handler := _installed():
        with handler.deferring(is_deferring=True):
            yield handler.received
    elif _is_main_thread():
        handler = Interrupts(signal.getsignal(signal.SIGINT))
        signal.signal(signal.SIGINT, handler)
        try:
            yield handler.received
        finally:
            signal.signal(signal.SIGINT, handler.before)
    else:
        yield []


@contextmanager
def immediate_interrupts() -> Iterator[None]:
    """Let Ctrl-C raise KeyboardInterrupt, whatever outer blocks say. After an earlier one, the block does not begin."""
    if handler := _installed():
        with handler.deferring(is_deferring=False):
            if handler.received:
                raise KeyboardInterrupt
            try:
                yield
            except KeyboardInterrupt:  # a callback may raise it without any signal
                handler.received.append(True)
                raise
    else:
        yield


@contextmanager
def raised_interrupts() -> Iterator[None]:
    """Raise KeyboardInterrupt at the end if Ctrl-C came, even if an inner block has made a partial result of it."""
    with deferred_interrupts() as received, immediate_interrupts():
        try:
            yield
        finally:
            if received:
                raise KeyboardInterrupt


@contextmanager
def dropped_when(is_overdue: Callable[[], bool]) -> Iterator[None]:
    """Like `immediate_interrupts`, and raise Overdue wherever the block is when the time is over.

    As after Ctrl-C, the caller must drop all that the block was building. The timer counts CPU time, so that it
    interrupts no system call, and leaves SIGALRM to others. Without it, only `stop_if_overdue` ends the block.
    """

    def poll(_number: int, _frame: FrameType | None) -> None:
        if is_overdue():
            raise Overdue

    with immediate_interrupts(), deadline(is_overdue), ExitStack() as stack:
        if hasattr(signal, "setitimer") and _is_main_thread() and signal.getsignal(signal.SIGVTALRM) is signal.SIG_DFL:
            stack.callback(signal.signal, signal.SIGVTALRM, signal.signal(signal.SIGVTALRM, poll))
            stack.callback(signal.setitimer, signal.ITIMER_VIRTUAL, 0)
            signal.setitimer(signal.ITIMER_VIRTUAL, POLL_SECONDS, POLL_SECONDS)
        yield
