"""Every name of docs/api.md in 0.2.0.dev2 can be imported, and still takes the arguments that it took, in their order."""

import importlib
import inspect
from pathlib import Path

import pytest

LINES = [line.split() for line in Path(__file__).with_name("names.txt").read_text().splitlines() if line[0] != "#"]


@pytest.mark.parametrize("line", LINES, ids=lambda line: line[0])
def test_name(line):
    module, _, path = line[0].partition(":")
    found = importlib.import_module(module)
    for name in path.split("."):
        found = getattr(found, name)
    if len(line) > 1:
        positional, keywords = line[1 : line.index("*")], line[line.index("*") + 1 :]
        signature = inspect.signature(found)
        signature.bind(*positional, **dict.fromkeys(keywords))
        names = [each.lstrip("/") for each in positional]
        assert all(old[0] == "/" or name == new for old, name, new in zip(positional, names, signature.parameters))
