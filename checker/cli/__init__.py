"""The command line: its options, and commands that parse them, call one job and print the report.

A command loads its job late, so that `--help` stays quick. A mistake of the user is
one line without a traceback.
"""

import atexit
import gc
import os
import sys
from collections.abc import Callable, Sequence
from functools import partial
from typing import Any

from clusterproof.checker import work_clock


def main(argv: Sequence[str] | None = None) -> int:
    """Run one command and return its exit code.

    argv: the arguments after the program's name, default: those of the process.
    """
    began, hook = work_clock.now(), sys.unraisablehook
    sys.unraisablehook = partial(_keep_interrupts, hook)
    try:
        return _run(argv, began)
    except KeyboardInterrupt:  # while the program is still being loaded
        print("clusterproof: interrupted", file=sys.stderr)
        return 3
    finally:
        sys.unraisablehook = hook


def _keep_interrupts(hook: Callable[[Any], object], ignored: Any) -> None:
    """Repeat a Ctrl-C that Python ignores because it arrived in a callback, as during an import. hook: for others."""
    if ignored.exc_type is not KeyboardInterrupt:
        hook(ignored)
        return
    import _thread
    import threading

    threading.Timer(0.01, _thread.interrupt_main).start()  # without a delay, it would be ignored again


def _run(argv: Sequence[str] | None, began: float) -> int:
    gc.set_threshold(1_000_000)  # programs and searches keep their memory, so garbage collection seldom finds any
    atexit.register(gc.freeze)  # skips the collection at the end of the process
    os.environ.setdefault("OPENBLAS_NUM_THREADS", "1")  # more threads would cost time and bring nothing
    os.environ.setdefault("NUMBA_OPT", "0")  # code from numba is optimised as a whole, see machine_code/compiling.py
    from clusterproof.checker.cli.command_line import run

    return run(argv, began)
