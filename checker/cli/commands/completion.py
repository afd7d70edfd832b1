"""`clusterproof completion`: the script that completes commands, options and files in a shell."""

import argparse
import re
from collections.abc import Iterator

import shtab

from clusterproof.checker.cli.arguments import command_parser


def run(options: argparse.Namespace) -> int:
    """Print the script."""
    parser = command_parser()
    for action in _actions(parser):
        words = re.sub("TRACE|TARGET|PATH", "FILE", f"{action.metavar or ''}")
        completed = shtab.FILE if "FILE" in words else shtab.DIRECTORY if "DIR" in words else None
        if completed and action.nargs != argparse.REMAINDER:
            action.complete = completed  # type: ignore[attr-defined]  # shtab reads it
    print(shtab.complete(parser, options.shell))
    return 0


def _actions(parser: argparse.ArgumentParser) -> Iterator[argparse.Action]:
    """The options and arguments of all commands."""
    for action in parser._actions:  # noqa: SLF001  (argparse has no other way to list them)
        yield action
        if isinstance(action, argparse._SubParsersAction):  # noqa: SLF001
            for command in action.choices.values():
                yield from _actions(command)
