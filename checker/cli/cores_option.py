"""The option that limits how many cores a command uses. `--workers` is the number of nodes."""

from __future__ import annotations

import argparse

from clusterproof.checker.inputs.targets.errors import UsageError
from clusterproof.checker.inputs.targets.request import is_number
from clusterproof.checker.search.processes.tasks import cores


def add_cores_option(parser: argparse._ActionsContainer) -> None:
    """Add the option; `cores_of` reads it."""
    parser.add_argument("--cores", metavar="N", help="use at most N cores; default: all that this process may use")


def cores_of(options: argparse.Namespace) -> int:
    """How many processes or threads may work at a time. Raises UsageError."""
    text = options.cores
    if text is None:
        return cores()
    if not is_number(text) or not int(text):
        raise UsageError(f"--cores {text}: {text!r} is not a number of cores; write 2, for example")
    return int(text)
