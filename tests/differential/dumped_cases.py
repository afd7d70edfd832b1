"""Finds the dumps in ../shared/cases. Each folder there has an expected.txt, whose lines begin with a command."""

from __future__ import annotations

import re
import shlex
from collections.abc import Iterator
from itertools import pairwise
from pathlib import Path

DIRECTORY = Path(__file__).resolve().parents[3] / "shared" / "cases"

_FILE_OPTIONS = ("-f", "--nodes")
_POD = re.compile(rb'\bkind"?: *"?Pod(List)?\b')


def dumped_cases() -> dict[str, list[str]]:
    """Return the options that give each dump to a command, by a name such as `case:file`."""
    found = {}
    for expected in sorted(DIRECTORY.glob("*/expected.txt")):
        folder = expected.parent
        for options in _inputs(expected):
            if any(_has_placed_pods(folder / value) for option, value in options if option in _FILE_OPTIONS):
                name = ":".join((folder.name, *(value for _, value in options)))
                whole = ((option, folder / value if option in _FILE_OPTIONS else value) for option, value in options)
                found[name] = [str(word) for pair in whole for word in pair]
    return found


def _inputs(expected: Path) -> Iterator[list[tuple[str, str]]]:
    """Yield the options of each command that say which cluster it is about, unless it is to be refused."""
    for line in expected.read_text().splitlines():
        if line.startswith(("check ", "drill ")) and not line.endswith("| exit 2"):
            words = shlex.split(line.partition(" | ")[0])
            yield [each for each in pairwise(words) if each[0] in (*_FILE_OPTIONS, "-n")]


def _has_placed_pods(path: Path) -> bool:
    texts = (each.read_bytes() for each in (path, *path.rglob("*")) if each.is_file())
    return any(b"nodeName" in each and _POD.search(each) for each in texts)
