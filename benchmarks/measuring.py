"""Measure a whole process: CPU seconds, wall seconds and peak memory."""

from __future__ import annotations

import math
import os
import re
import resource
import signal
import subprocess
import tempfile
import threading
import time
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path

from attrs import frozen

POLL_SECONDS = 0.002
TICK_ERROR = 1.2
"""The kernel applies a limit on CPU time by counting ticks. On a busy machine, it may overcount by this factor."""


class TooSlowError(Exception):
    """A process was stopped because it took longer than allowed."""


@frozen(kw_only=True)
class Measured:
    """The resources, exit code and output of one process."""

    cpu_seconds: float
    """User and system time."""
    wall_seconds: float
    peak_mib: float
    """The largest resident memory."""
    exit_code: int
    output: str
    errors: str


def stay_on_one_core() -> None:
    """Keep this process and its children on one core, if the system supports this."""
    if hasattr(os, "sched_setaffinity"):
        os.sched_setaffinity(0, {max(os.sched_getaffinity(0))})


@contextmanager
def on_cores(count: int) -> Iterator[None]:
    """Keep the threads and processes that start inside the block on some cores, if the system supports this."""
    if not hasattr(os, "sched_setaffinity"):
        yield
        return
    allowed = os.sched_getaffinity(0)
    os.sched_setaffinity(0, sorted(allowed)[-count:])
    try:
        yield
    finally:
        os.sched_setaffinity(0, allowed)


def measured(command: Sequence[str], *, seconds: float, directory: Path | None = None) -> Measured:
    """Run a command to its end and measure it; raise TooSlowError if it takes longer than `seconds` of wall time."""
    with tempfile.TemporaryFile("w+") as output, tempfile.TemporaryFile("w+") as errors:
        began = time.perf_counter()
        process = subprocess.Popen(command, stdout=output, stderr=errors, cwd=directory)
        clock = threading.Timer(seconds, process.kill)
        clock.start()
        usage, peak_mib = _ended(process)
        wall_seconds = time.perf_counter() - began
        clock.cancel()
        if wall_seconds > seconds and process.returncode == -signal.SIGKILL:
            raise TooSlowError(f"over {seconds:g} s")
        output.seek(0)
        errors.seek(0)
        return Measured(
            cpu_seconds=usage.ru_utime + usage.ru_stime,
            wall_seconds=wall_seconds,
            peak_mib=peak_mib,
            exit_code=process.returncode,
            output=output.read(),
            errors=errors.read(),
        )


def measured_within(command: Sequence[str], *, cpu_seconds: int, directory: Path | None = None) -> Measured:
    """Like `measured`, with a limit on CPU seconds, which other programs on the machine do not use up."""
    limited = ["sh", "-c", f'ulimit -t {cpu_seconds} && exec "$@"', "sh", *command]
    done = measured(limited, seconds=20 * cpu_seconds, directory=directory)
    if done.exit_code in (-signal.SIGKILL, -signal.SIGXCPU) and done.cpu_seconds > cpu_seconds / TICK_ERROR - 1:
        raise TooSlowError(f"over {cpu_seconds}")
    return done


def _ended(process: subprocess.Popen[bytes]) -> tuple[resource.struct_rusage, float]:
    """Wait for a process; return what it used, and its peak memory in MiB.

    A child starts as a copy of this process, so the peak that the system reports at the end is at least the memory of
    this process. While the child is smaller than this process, its memory is therefore read every few milliseconds.
    """
    own_mib = resource.getrusage(resource.RUSAGE_SELF).ru_maxrss / 1024
    seen_mib = 0.0
    pid = 0
    while pid == 0 and seen_mib <= own_mib:
        time.sleep(POLL_SECONDS)
        seen_mib = max(seen_mib, _peak_mib_so_far(process.pid))
        pid, status, usage = os.wait4(process.pid, os.WNOHANG)
    if pid == 0:
        _, status, usage = os.wait4(process.pid, 0)
    process.returncode = os.waitstatus_to_exitcode(status)
    return usage, seen_mib if seen_mib <= own_mib else usage.ru_maxrss / 1024


def _peak_mib_so_far(pid: int) -> float:
    """Return the peak memory of a running process: infinite if it is not reported, 0 if the process has ended."""
    try:
        status = Path(f"/proc/{pid}/status").read_text(encoding="ascii")
    except OSError:
        return math.inf
    found = re.search(r"^VmHWM:\s+([0-9]+) kB", status, re.MULTILINE)
    return 0.0 if found is None else int(found[1]) / 1024
