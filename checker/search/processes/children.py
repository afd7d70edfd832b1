"""The names and the set-up that all modules with child processes share."""

import os
import signal
import sys
import warnings
from collections.abc import Iterator
from contextlib import contextmanager

WATCHER = "ends with the first process"
"""The name of the thread that ends a child with its parent. It only waits, so its process can fork safely."""


@contextmanager
def forking() -> Iterator[None]:
    """A context for starting children, in which Python does not warn about other threads.

    `processes_for` has ruled out the threads of `threading`. Python also counts the others, such as the one with which
    a worker of pytest-xdist waits for its master. Where warnings are errors, the fork would fail after it has happened.
    """
    with warnings.catch_warnings():
        warnings.filterwarnings("ignore", r"This process .* is multi-threaded", DeprecationWarning)
        yield


def ignore_ctrl_c() -> None:
    """Ignore Ctrl-C from the terminal in a child process. The parent passes it on."""
    signal.signal(signal.SIGINT, signal.SIG_IGN)
    signal.signal(signal.SIGTERM, signal.SIG_DFL)  # a pool ends its children with it
    if sys.platform != "win32":
        os.setpgid(0, 0)
