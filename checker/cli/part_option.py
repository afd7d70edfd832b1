"""The option that divides a check among several machines."""

from __future__ import annotations

import argparse

from clusterproof.checker.inputs.targets.errors import UsageError
from clusterproof.checker.inputs.targets.request import is_number
from clusterproof.checker.inputs.targets.subject import Part


def add_part_option(parser: argparse._ActionsContainer) -> None:
    """Add the option; `part_of` reads it."""
    parser.add_argument(
        "--part", metavar="N/COUNT", help="check only this part, such as 2/4; other machines check the others"
    )


def part_of(options: argparse.Namespace) -> Part | None:
    """The part to check, None for everything. Raises UsageError."""
    text = options.part
    if text is None:
        return None
    number, _, count = text.partition("/")
    if not (is_number(number) and is_number(count) and int(count)):
        raise UsageError(f"--part {text}: {text!r} is not a part; write 2/4 for the second of four, for example")
    if not 0 < int(number) <= int(count):
        raise UsageError(f"--part {text}: there is no such part; write 1/{int(count)} to {int(count)}/{int(count)}")
    return Part(number=int(number), count=int(count))
