"""Run Spin's breadth-first search on a system of promela.py."""

import math
import re
import shutil
from pathlib import Path

import promela
from measuring import Measured, measured
from specifications import Specification

COMPILE = ("gcc", "-O3", "-w", "-DBFS", "-DSAFETY", "-DNOREDUCE", "-DMEMLIM=16000", "-o", "pan", "pan.c")
"""Only safety, without partial-order reduction, which costs time and cannot reduce a single process."""


def is_installed() -> bool:
    """Return whether Spin and the compiler of its verifiers are there."""
    return all(shutil.which(program) for program in ("spin", "gcc"))


def has(specification: Specification) -> bool:
    """Return whether a specification is written in Promela too."""
    return hasattr(promela, specification.name)


def searched(specification: Specification, scratch: Path, cpu_seconds: int) -> tuple[Measured, int]:
    """Return the resources and the states of the search, without compiling its verifier. Raises TooSlowError."""
    (scratch / "system.pml").write_text(getattr(promela, specification.name)(**specification.parameters))
    for command in (("spin", "-a", "system.pml"), COMPILE):
        if (done := measured(command, scratch)).exit_code:
            raise SystemExit(done.output + done.errors)
    table_bits = math.ceil(math.log2(specification.states))  # a bucket for each state
    done = measured(["./pan", f"-w{table_bits}", "-E"], scratch, cpu_seconds=cpu_seconds)  # -E: a run may end anywhere
    states = re.search(r"^ *([0-9]+) states, stored", done.output, re.MULTILINE)
    if states is None or "errors: 0" not in done.output or "error:" in done.output:
        raise SystemExit(done.output + done.errors)
    return done, int(states[1])
