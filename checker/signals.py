"""Lets SIGTERM, with which CI ends a job that takes too long, act as Ctrl-C does. So does SIGHUP."""

import math
import signal
import threading
import time
from collections.abc import Generator
from contextlib import contextmanager
from types import FrameType

ENDING = tuple(getattr(signal, name) for name in ("SIGTERM", "SIGHUP") if hasattr(signal, name))
ECHO_SECONDS = 1.0
"""timeout(1) signals a command and then its process group. That is no second Ctrl-C, which would lose the report."""


@contextmanager
def interrupted_by_signals() -> Generator[None]:
    """Pass these signals on to the handler of Ctrl-C inside the block. Other handlers stay."""
    last = -math.inf

    def interrupt(_number: int, frame: FrameType | None) -> None:
        nonlocal last
        if time.monotonic() - last < ECHO_SECONDS:
            return
        last, handler = time.monotonic(), signal.getsignal(signal.SIGINT)
        if not callable(handler):  # a job in the background ignores Ctrl-C
            raise KeyboardInterrupt
        handler(signal.SIGINT, frame)

    is_main = threading.current_thread() is threading.main_thread()
    changed = [each for each in ENDING if is_main and signal.getsignal(each) == signal.SIG_DFL]
    try:
        for each in changed:
            signal.signal(each, interrupt)
        yield
    finally:
        for each in changed:
            signal.signal(each, signal.SIG_DFL)
