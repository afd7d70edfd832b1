"""The names and the set-up that all modules with child processes share."""

from __future__ import annotations

import os
import signal
import sys

WATCHER = "ends with the first process"
"""The name of the thread that ends a child with its parent. It only waits, so its process can fork safely."""


def ignore_ctrl_c() -> None:
    """Ignore Ctrl-C from the terminal in a child process. The parent passes it on."""
    signal.signal(signal.SIGINT, signal.SIG_IGN)
    signal.signal(signal.SIGTERM, signal.SIG_DFL)  # a pool ends its children with it
    if sys.platform != "win32":
        os.setpgid(0, 0)
