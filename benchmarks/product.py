"""Run a command of clusterproof on one core."""

import json
import sys
from pathlib import Path
from typing import Any

from measuring import AN_HOUR, Measured, measured

BY_CPU_TIME = (
    "import sys, time; time.monotonic = time.process_time; from clusterproof.checker.cli import main; sys.exit(main())"
)
"""The program with time limits that count CPU seconds, so that other work on the machine changes no answer."""
ANSWERS = (0, 1, 3)
"""The exit codes of a run that has worked: it passes, fails or is undetermined."""


def prove(scratch: Path, *words: str, cpu_seconds: int = AN_HOUR) -> tuple[Measured, dict[str, Any]]:
    """Return the resources of `prove` and its JSON report. Raises TooSlowError."""
    done = _run(scratch, ["prove", *words, "--json=-"], cpu_seconds)
    return done, json.loads(done.output)


def drill(scratch: Path, *words: str) -> Measured:
    """Return the resources of `drill`."""
    return _run(scratch, ["drill", *words], AN_HOUR)


def _run(scratch: Path, words: list[str], cpu_seconds: int) -> Measured:
    done = measured([sys.executable, "-c", BY_CPU_TIME, *words, "--cores=1"], scratch, cpu_seconds=cpu_seconds)
    if done.exit_code not in ANSWERS or not done.output:
        raise SystemExit(f"clusterproof {' '.join(words)} ended with exit code {done.exit_code}:\n{done.errors}")
    return done
