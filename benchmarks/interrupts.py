"""Benchmark of Ctrl-C: the CPU seconds from the signal to the exit, with those of child processes. It needs Linux."""

from __future__ import annotations

import argparse
import os
import shlex
import signal
import subprocess
import tempfile
import time
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path

from measuring import POLL_SECONDS

MOMENTS = (2.0, 5.0, 12.0, 30.0)
PATIENCE_SECONDS = 20
"""A command that goes on for more CPU seconds has lost the signal."""


def cpu_seconds(pid: int) -> float:
    """What a process and its descendants have used so far."""
    with suppress(OSError):
        ticks = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[11:15]
        children = (each for file in Path(f"/proc/{pid}/task").glob("*/children") for each in file.read_text().split())
        return sum(map(int, ticks)) / os.sysconf("SC_CLK_TCK") + sum(cpu_seconds(int(each)) for each in children)
    return 0.0


def runs_until(process: subprocess.Popen[bytes], seconds: float) -> bool:
    """Wait until a process has used some CPU seconds; False if it ends first. Its times stay readable."""
    while cpu_seconds(process.pid) < seconds:
        if os.waitid(os.P_PID, process.pid, os.WEXITED | os.WNOHANG | os.WNOWAIT):
            return False
        time.sleep(10 * POLL_SECONDS)
    return True


def interrupted(command: Sequence[str], moment: float) -> str:
    """Send Ctrl-C after some CPU seconds, and say what followed."""
    with tempfile.TemporaryDirectory() as folder:
        report, quiet = Path(folder, "report.json"), subprocess.DEVNULL
        with subprocess.Popen([*command, "--json", str(report)], stdout=quiet, stderr=quiet) as process:
            if not runs_until(process, moment):
                return "it had ended"
            before = cpu_seconds(process.pid)
            process.send_signal(signal.SIGINT)
            if runs_until(process, before + PATIENCE_SECONDS):
                process.kill()
                return f"over {PATIENCE_SECONDS} s"
            seconds = cpu_seconds(process.pid) - before
        return f"{seconds:.1f} s, exit code {process.returncode}, {'a' if report.exists() else 'no'} report"


def print_latencies(command: Sequence[str], moments: Sequence[float]) -> None:
    """Run a command once for each moment."""
    signal.signal(signal.SIGINT, signal.default_int_handler)  # the children of a background job would ignore it
    print(f"  $ {shlex.join(command)}")
    for moment in moments:
        print(f"    Ctrl-C after {moment:g} CPU s: {interrupted(command, moment)} (target: 2 s)", flush=True)


def main() -> None:
    """Print the measurements."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--moments", nargs="+", type=float, default=MOMENTS, metavar="SECONDS")
    parser.add_argument("command", nargs="+", help="after --, such as: clusterproof drill -f k8s/")
    options = parser.parse_args()
    print_latencies(options.command, options.moments)


if __name__ == "__main__":
    main()
