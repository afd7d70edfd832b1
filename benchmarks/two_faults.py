"""Benchmark of hello-server under an event and a second fault, in units of its check under all events."""

from __future__ import annotations

import argparse
import math
import statistics
import sys
from contextlib import suppress
from itertools import product

from events import cost, run
from measuring import TooSlowError, stay_on_one_core

CHECK = ("check", "hello-server")
EVENTS = ("control-plane-away", "container-crash", "worker-lost", "drain", "rollout")
FAULTS = ("crash-container", "stop-control-plane", "kill-process", "crash-node", "reboot-node", "partition-node")
MAX_UNITS = 4
"""A pair counts as decided if it gets PROVED or REFUTED within this time."""


def print_pairs(python: str, unit: float) -> None:
    """Print the cost of each pair, and how many are decided."""
    decided, limit = 0, MAX_UNITS * unit
    for event, fault in product(EVENTS, FAULTS):
        answer = "no answer"
        with suppress(TooSlowError):
            done = run(*CHECK, f"--event={event}", f"--fault={fault}=1", python=python, cpu_seconds=math.ceil(limit))
            answer = f"exit code {done.exit_code} in {cost(done, unit)}"
            decided += done.exit_code in (0, 1) and done.cpu_seconds <= limit
        print(f"  {event} and {fault}: {answer}", flush=True)
    print(f"{python}: {decided} of {len(EVENTS) * len(FAULTS)} pairs decided within {MAX_UNITS} units")


def main() -> None:
    """Print the measurements."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--before", metavar="PYTHON", help="the Python of another build")
    options = parser.parse_args()
    stay_on_one_core()
    unit = statistics.median(run(*CHECK, "--event=all").cpu_seconds for _ in range(3))
    print(f"unit: {unit:.1f} s. Targets: 22 pairs, and 2 units and 200 MiB for control-plane-away and reboot-node")
    print_pairs(sys.executable, unit)
    if options.before:
        print_pairs(options.before, unit)


if __name__ == "__main__":
    main()
