"""Benchmark of `--event all` on flawed and sound applications, whose manifests it takes as arguments."""

from __future__ import annotations

import argparse
import sys
from pathlib import Path

from applications import COMMAND, PROPERTIES, VERDICTS
from measuring import Measured, measured_within, stay_on_one_core

EXPLORE = ("explore", "--seed", "1", "--database", "none")


def run(*words: str, python: str = sys.executable, cpu_seconds: int = 700) -> Measured:
    """Measure a command on one core, whose clock is its CPU time. Raises TooSlowError."""
    program = f"import sys, time; time.monotonic = time.process_time\n{COMMAND}"
    return measured_within([python, "-P", "-c", program, *words], cpu_seconds=cpu_seconds)


def options_for(argument: str) -> list[str]:
    """The options for PATH or PATH:WORKERS."""
    path, _, workers = argument.partition(":")
    return ["-f", path, "--event", "all", "--try-fixes", "off", *(["--workers", workers] if workers else [])]


def cost(done: Measured, unit: float) -> str:
    """The time and the memory of a command."""
    return f"{done.cpu_seconds:.1f} s = {done.cpu_seconds / unit:.2f} units, {done.peak_mib:.0f} MiB"


def main() -> None:
    """Print the measurements."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("unit", help="the manifests of Online Boutique")
    parser.add_argument("--before", metavar="PYTHON", help="the Python of a release without events")
    parser.add_argument("--flawed", nargs="*", default=[], metavar="PATH[:WORKERS]")
    parser.add_argument("--sound", nargs="*", default=[], metavar="PATH[:WORKERS]")
    options = parser.parse_args()
    stay_on_one_core()
    plain = ("check", "-f", options.unit)
    named = (f"--property={name}" for name in PROPERTIES)
    unit = run(*plain, *named, python=options.before or sys.executable).cpu_seconds
    print(f"unit: {unit:.1f} s; all events: {cost(run('check', *options_for(options.unit)), unit)} (target: 4)")
    if options.before:
        ratio = run(*plain).cpu_seconds / run(*plain, python=options.before).cpu_seconds
        print(f"a plain check: {ratio:.2f} times as long as before (target: 1.3)")
    for argument in (*options.flawed, *options.sound):
        is_flawed = argument in options.flawed
        words = [*options_for(argument), *(["--stop-at-first"] if is_flawed else [])]
        checked, explored = run("check", *words), run(*EXPLORE, *words)
        print(
            f"{Path(argument).stem}: {VERDICTS.get(checked.exit_code, 'error')} in {cost(checked, unit)};",
            f"explore exits with {explored.exit_code} in {cost(explored, unit)}",
            "(target: REFUTED and 1 in 0.5)" if is_flawed else "(target: PROVED and 0 in 2048 MiB)",
            flush=True,
        )


if __name__ == "__main__":
    main()
