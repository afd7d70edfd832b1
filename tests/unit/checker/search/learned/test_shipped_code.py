"""The machine code that comes with the package: it is complete, and serves only the functions that it was made from."""

import ast
import importlib.util
import inspect
import pkgutil
import subprocess
import sys
from annotationlib import Format, get_annotations
from collections import defaultdict
from collections.abc import Callable
from importlib import import_module
from numbers import Number
from pathlib import Path
from textwrap import dedent
from types import FunctionType

import numpy as np
import pytest
from support.systems.all_loops import run_all_loops

import clusterproof.checker.search.engines.learned as engine
from clusterproof.checker.cli import main
from clusterproof.checker.search import native_walks
from clusterproof.checker.search.engines.learned.loops import kernel_table
from clusterproof.checker.search.engines.learned.machine_code import code_store, shipped_code, sources
from clusterproof.checker.search.engines.learned.machine_code.machine_code import MachineCode

pytestmark = pytest.mark.skipif(not shipped_code.LIBRARY.exists(), reason="no machine code for this kind of machine")

LOADED_BY_A_SEARCH = """
import sys
from clusterproof.checker.check import check_system
from clusterproof.models import two_phase_commit
check_system(two_phase_commit.system(3), engine="learned")
print({"numba", "llvmlite"} & {*sys.modules})
"""

LOOP = """
def loop(number: int) -> int:
    total = 0
    for each in range(number):
        total += part(each) * FACTOR
    return total

def part(each: int) -> int:
    return each + 1

FACTOR = 2
"""


def compiled_functions() -> set[MachineCode]:
    """Return every compiled function of the learned engine and the walks."""
    found = [each for one in (engine, native_walks) for each in pkgutil.walk_packages(one.__path__, f"{one.__name__}.")]
    names = [each.name for each in found if not each.ispkg]
    modules = [import_module(name) for name in names if not name.endswith(".compiling")]  # this one needs numba
    return {value for module in modules for value in vars(module).values() if isinstance(value, MachineCode)}


@pytest.mark.slow
def test_every_loop_is_there(monkeypatch: pytest.MonkeyPatch) -> None:
    """Each library has every compiled function as it is now, for all types of arguments; else run .ci/compile.py."""
    monkeypatch.setattr(MachineCode, "_entry", asked := Asked())
    for function in compiled_functions():
        monkeypatch.setattr(function, "_entries", {})
    run_all_loops()

    assert asked.missing == set(), "changed since the last .ci/compile.py"
    assert set(asked.shapes) == {each.function.__name__ for each in compiled_functions()}, "add it to all_loops.py"
    for function in compiled_functions():
        hints = get_annotations(function.function, format=Format.STRING)
        optional = sum(each.endswith("| None") for each in hints.values())
        # Once, or for values of 8, 16 and 32 bits; with and without each optional argument.
        assert len(asked.shapes[function.function.__name__]) in {2**optional, 3 * 2**optional}, function.function


class Asked:
    """Notes what is asked for in place of `MachineCode._entry`."""

    def __init__(self) -> None:
        self.libraries = {file.name: file.read_bytes() for file in shipped_code.LIBRARY.parent.glob("*.bin")}
        self.shapes: dict[str, set[str]] = defaultdict(set)
        self.missing: set[tuple[str, str]] = set()
        self.entry = MachineCode._entry

    def __get__(self, function: MachineCode, _: type) -> Callable[..., object]:
        def entry(shape: str, arguments: tuple[object, ...]) -> object:
            self.shapes[function.function.__name__].add(shape)
            name = function.name_for(shape, arguments)
            self.missing |= {(name, file) for file, held in self.libraries.items() if name.encode() not in held}
            return self.entry(function, shape, arguments)

        return entry


@pytest.mark.slow
def test_a_search_needs_no_compiler() -> None:
    """A search loads neither numba nor llvmlite."""
    done = subprocess.run([sys.executable, "-c", LOADED_BY_A_SEARCH], capture_output=True, text=True, check=True)

    assert done.stdout == "set()\n"


@pytest.mark.slow
def test_without_machine_code_the_search_is_slow(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture
) -> None:
    """Without machine code and numba, the reference engine answers, and the report says how to make it faster."""
    monkeypatch.setattr(shipped_code, "address_of", lambda _: None)
    monkeypatch.setattr(code_store, "has_compiler", lambda: False)
    for function in compiled_functions():
        monkeypatch.setattr(function, "_entries", {})

    assert main(["check", "two-phase-commit", "--set", "n=3", "--engine", "learned"]) == 0
    assert "search many times faster: pip install numba" in capsys.readouterr().out


@pytest.mark.parametrize(
    ("before", "after"),
    [("total = 0", "total = 1"), ("each + 1", "each + 2"), ("FACTOR = 2", "FACTOR = 3")],
    ids=["itself", "a function that it calls", "a constant"],
)
def test_a_changed_function_has_another_name(tmp_path: Path, before: str, after: str) -> None:
    """After a function, one that it calls or a constant was edited, the name of its machine code is another one."""

    def symbol(file: str, text: str) -> str:
        (tmp_path / file).write_text(text)
        spec = importlib.util.spec_from_file_location("loops", tmp_path / file)
        module = importlib.util.module_from_spec(spec)
        spec.loader.exec_module(module)
        return MachineCode(module.loop).symbol

    assert symbol("same.py", LOOP) == symbol("moved.py", LOOP.replace("\ndef", "\n# here\ndef", 1))
    assert symbol("same.py", LOOP) != symbol("edited.py", LOOP.replace(before, after))


def test_compiled_functions_use_what_their_names_depend_on() -> None:
    """Compiled functions use numbers, functions, named tuples and numpy: other changes would not be noticed."""
    functions = [part for each in compiled_functions() for part in sources.functions_of(each.function)]
    used = [value for function in functions for value in sources.named(function) if not hasattr(value, "_fields")]

    assert [value for value in used if not (value in {None, np} or isinstance(value, (Number, FunctionType)))] == []


def test_changed_code_is_not_served(monkeypatch: pytest.MonkeyPatch) -> None:
    """The library has no machine code for a function whose constants were changed."""
    names = f"{kernel_table.look_up.symbol}_".encode()
    monkeypatch.setattr(kernel_table, "BLOCK", kernel_table.BLOCK + 1)

    assert names in shipped_code.LIBRARY.read_bytes()
    assert f"{MachineCode(kernel_table.look_up.function).symbol}_".encode() not in shipped_code.LIBRARY.read_bytes()


@pytest.mark.slow
def test_no_index_counts_from_the_end() -> None:
    """No compiled function has an index such as `rows[-1]`, which would read what stands in memory before the array."""
    for function in {each for one in compiled_functions() for each in sources.functions_of(one.function)}:
        for found in ast.walk(ast.parse(dedent(inspect.getsource(function)))):
            if isinstance(found, ast.Subscript):
                indices = found.slice.elts if isinstance(found.slice, ast.Tuple) else [found.slice]
                assert not any(isinstance(index, ast.UnaryOp) for index in indices), ast.unparse(found)
