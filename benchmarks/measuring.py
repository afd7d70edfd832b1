"""Measure a whole process: its CPU seconds and its peak memory."""

import math
import os
import re
import resource
import signal
import subprocess
import tempfile
import time
from collections.abc import Sequence
from pathlib import Path

from attrs import frozen

AN_HOUR = 3600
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
    peak_mib: float
    """The largest resident memory."""
    exit_code: int
    output: str
    errors: str


def measured(command: Sequence[str], directory: Path, *, cpu_seconds: int = AN_HOUR) -> Measured:
    """Run a command to its end and measure it; raise TooSlowError if it needs more CPU seconds than allowed."""
    limited = ["sh", "-c", f'ulimit -t {cpu_seconds} && exec "$@"', "sh", *command]
    with tempfile.TemporaryFile("w+") as output, tempfile.TemporaryFile("w+") as errors:
        process = subprocess.Popen(limited, stdout=output, stderr=errors, cwd=directory)
        usage, peak_mib = _ended(process)
        taken = usage.ru_utime + usage.ru_stime
        if process.returncode in (-signal.SIGKILL, -signal.SIGXCPU) and taken > cpu_seconds / TICK_ERROR - 1:
            raise TooSlowError(f"over {cpu_seconds} s")
        output.seek(0)
        errors.seek(0)
        return Measured(
            cpu_seconds=taken,
            peak_mib=peak_mib,
            exit_code=process.returncode,
            output=output.read(),
            errors=errors.read(),
        )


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
