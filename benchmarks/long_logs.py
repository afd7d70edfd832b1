"""Validate a log and one that is ten times as long: the time should grow tenfold, and the memory not at all."""

from __future__ import annotations

import json
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any, Literal

from measuring import measured

from clusterproof import Component, System, Timer, require, state

LINES = (10_000, 100_000)
Client = Literal["ann", "bob"]


@state
class Lock:
    """A lock with a lease, whose tokens never repeat."""

    holder: Client | None = None
    lease: Timer = Timer()
    token: int = 0


clients, server = Component("clients", urgent=False), Component("server")


@clients.action
def acquire(s: Lock, c: Client) -> int:
    """Take the free lock."""
    require(s.holder is None)
    s.holder, s.lease, s.token = c, Timer(3), s.token + 1
    return s.token


@server.action
def expire(s: Lock) -> None:
    """End a lease."""
    require(s.lease.due())
    s.holder, s.lease = None, Timer()


system = System(Lock(), components=[clients, server])


def events(lines: int) -> Iterator[dict[str, Any]]:
    """Ann takes the lock again and again, and Bob is refused in between."""
    for token in range(1, lines // 2 + 1):
        yield {
            "time": 3 * token,
            "action": "acquire",
            "args": {"c": "ann"},
            "result": token,
            "after": {"holder": "ann"},
        }
        yield {"time": 3 * token + 1, "action": "acquire", "args": {"c": "bob"}, "ok": False}


def main() -> None:
    """Print the measurements and their ratios."""
    runs = []
    for lines in LINES:
        with tempfile.TemporaryDirectory() as folder:
            log = Path(folder) / "lock.jsonl"
            with log.open("w") as file:
                file.writelines(json.dumps(event) + "\n" for event in events(lines))
            command = [sys.executable, "-m", "clusterproof", "validate", f"{__file__}:system", str(log)]
            runs.append(run := measured([*command, "--hidden", "expire"], seconds=600))
        if run.exit_code:
            sys.exit(run.output + run.errors)
        print(f"{lines:>7,} lines: {run.cpu_seconds:5.1f} CPU seconds, {run.peak_mib:4.0f} MiB")
    short, long = runs
    print(f"ratios: time {long.cpu_seconds / short.cpu_seconds:.1f}, memory {long.peak_mib / short.peak_mib:.2f}")


if __name__ == "__main__":
    main()
