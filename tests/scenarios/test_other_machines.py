"""New syntax, other operating systems and notebooks give the same answers.

`.ci/run` also runs these tests on the oldest Python, with a wheel whose files have the line ends of Windows.
"""

import asyncio
import ntpath
import os
import sys

import pytest
from support.operators.checking import answers, new, system_of

from clusterproof.checker.cli import main
from clusterproof.checker.search.engines.learned.machine_code import machine_code
from clusterproof.checker.search.shared import memory
from clusterproof.paths import relative_path

IMPORTS = "from clusterproof import Claims, Component, System, always, claim, state\n"
STATE = """
@state
class Line:
    waiting: tuple[bool, ...] = (True, False)
"""
FUNCTIONS = """
clerk = Component("clerk")

@clerk.action
def serve(s: Line) -> None:
    s.waiting = rest(s.waiting) if s.waiting else (True,)

@always
def is_short(s: Line) -> Claims:
    yield claim(len(rest(s.waiting)) < 2, "at most two wait")
"""
OPERATOR = """
async def reconcile(api, name):
    api.apply({"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": name}}, owner=api.get("Thing", name))
"""
SYSTEM = "system = System(Line(), components=[clerk], properties=[is_short])\n"
GENERIC = "def rest[T](items: tuple[T, ...]) -> tuple[T, ...]:\n    return items[1:]\n"
LAZY = "def rest(items: OnlyForTypeCheckers) -> OnlyForTypeCheckers:\n    return items[1:]\n"


@pytest.mark.parametrize("engine", ["reference", "learned"])
@pytest.mark.parametrize(
    "source",
    [STATE + GENERIC + FUNCTIONS, LAZY + FUNCTIONS + STATE],
    ids=["generic function", "lazy annotations"],
)
def test_new_syntax(tmp_path, capsys, source, engine):
    """A specification may use what its Python offers."""
    (tmp_path / "line.py").write_text(IMPORTS + source + SYSTEM)

    assert main(["check", f"{tmp_path / 'line.py'}:system", "--engine", engine]) == 0
    assert capsys.readouterr().out.startswith("PROVED")


def test_an_operator_inside_an_event_loop(tmp_path):
    """A correct asynchronous operator is proved while another loop runs, as in Jupyter, and that loop goes on."""
    (tmp_path / "maker.py").write_text(OPERATOR)

    async def cell():
        found = answers(system_of(tmp_path / "maker.py", [new()], faults={}))
        await asyncio.sleep(0)
        return found

    assert asyncio.run(cell()) == {}


def twice(number: int) -> int:
    return 2 * number


def test_line_ends_do_not_rename_machine_code(tmp_path, monkeypatch):
    """The shipped machine code is found in a checkout with either kind of line ends."""
    text = machine_code.COMPILER.read_text(encoding="utf-8")
    monkeypatch.setattr(machine_code, "COMPILER", tmp_path / "compiling.py")
    symbols = set()
    for newline in ("\n", "\r\n"):
        machine_code.COMPILER.write_text(text, encoding="utf-8", newline=newline)
        symbols.add(machine_code.MachineCode(twice).symbol)

    assert len(symbols) == 1


def test_a_path_on_another_drive(monkeypatch):
    """On Windows, a file on another drive keeps its whole path."""
    with monkeypatch.context() as windows:
        windows.setattr(os.path, "relpath", ntpath.relpath)
        paths = [relative_path(path, r"C:\app") for path in (r"C:\app\web.yaml", r"D:\web.yaml")]

    assert paths == ["web.yaml", r"D:\web.yaml"]


def test_memory_is_bounded_without_proc(tmp_path, monkeypatch):
    """A system without /proc still knows its free memory, which is the default bound of a check."""
    total = pytest.importorskip("psutil").virtual_memory().total
    monkeypatch.setattr(memory, "MACHINE", tmp_path / "missing")
    monkeypatch.setattr(memory, "CONTAINER", tmp_path / "missing")
    monkeypatch.setattr(sys, "platform", "darwin")

    assert 0 < memory.free_bytes() <= total
    assert 0 < memory.resident_bytes() <= total
