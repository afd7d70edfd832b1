"""Writes the body of a process to a file, because `@process` reads its source."""

import importlib.util
import sys
import textwrap
from itertools import count
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from pathlib import Path

HEAD = """\
import copy, random, typing
from contextlib import suppress
import clusterproof
from clusterproof import *
@state
class Box:
    n: int = 0
@state
class World:
    x: int = 0
    log: int = 0
    box: Box = Box()
    members: SetOf[str] = SetOf("ab", "ab")
    counts: Map[str, int] = Map({"a": 0, "b": 0})
@always
def anything(s: World): yield claim(s.x >= 0, "x is a count")
async def other(s): ...
def labelled(): label("inner")
"""
FIRST_LINE = HEAD.count("\n") + 2
"""The line of the first statement of the body."""

_NUMBERS = count()


def module_with(folder: Path, body: str, parameters: str = "s: World", below: str = "") -> Any:
    """Return a module in which `p` is an `async def` with this body. below: further definitions."""
    path = folder / f"program{next(_NUMBERS)}.py"
    path.write_text(
        f"{HEAD}async def p({parameters}) -> None:\n{textwrap.indent(body, '    ')}\n{below}\n", encoding="utf-8"
    )
    found = importlib.util.spec_from_file_location(path.stem, path)
    assert found is not None
    assert found.loader is not None
    module = sys.modules[path.stem] = importlib.util.module_from_spec(found)
    found.loader.exec_module(module)
    return module
