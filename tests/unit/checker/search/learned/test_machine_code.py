"""Compiled functions: their arguments and results, and the storage of compiled code on disk."""

import os
import time
from collections.abc import Callable, Iterator
from importlib import metadata
from pathlib import Path
from typing import NamedTuple

import numpy as np
import pytest
from numpy.typing import NDArray

from clusterproof.checker import work_clock
from clusterproof.checker.search.engines.learned.machine_code import code_store, compiling, machine_code
from clusterproof.checker.search.engines.learned.machine_code.machine_code import compiled, subroutine
from clusterproof.checker.search.processes.pool import ProcessPool

pytestmark = pytest.mark.skipif(not code_store.has_compiler(), reason="numba is missing")


class Sums(NamedTuple):
    """Numbers in rows, and an array for their sums."""

    numbers: NDArray[np.uint8]
    sums: NDArray[np.int64]


@subroutine
def twice(number: int) -> int:
    """Return twice the number; another function uses it."""
    return 2 * number


def add_up(given: Sums, start: int) -> tuple[int, int]:
    """Return twice the sum of everything, and the number of rows; store the sum of each row."""
    total = start
    for row in range(given.numbers.shape[0]):
        for column in range(given.numbers.shape[1]):
            given.sums[row] += given.numbers[row, column]
        total += given.sums[row]
    return twice(total), given.numbers.shape[0]


def clear(sums: NDArray[np.int64]) -> None:
    """Set everything to zero."""
    for index in range(sums.size):
        sums[index] = 0


@pytest.fixture
def folders(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> Iterator[tuple[Path, Path]]:
    """Return two empty folders for compiled code."""
    monkeypatch.setattr(work_clock, "_uncounted", [0.0, 0.0])
    monkeypatch.setattr(code_store, "_folders", lambda: (tmp_path / "one", tmp_path / "two"))
    return tmp_path / "one", tmp_path / "two"


@pytest.fixture
def made(monkeypatch: pytest.MonkeyPatch) -> list[str]:
    """Return the names of the functions that were compiled, in order."""
    names: list[str] = []
    make: Callable[..., str] = compiling.llvm_code

    def noting(function: Callable[..., object], *others: object) -> str:
        names.append(function.__name__)
        return make(function, *others)

    monkeypatch.setattr(compiling, "llvm_code", noting)
    return names


@pytest.mark.slow
def test_arguments_and_results(folders, made):
    """Named tuples, arrays of several types and integers can be arguments and results, with separate code for each
    type.
    """
    function = compiled(add_up)
    for kind in (np.uint8, np.uint16, np.uint8):
        given = Sums(np.arange(6, dtype=kind).reshape(2, 3), np.zeros(2, np.int64))
        assert function(given, -5) == (20, 2)
        assert given.sums.tolist() == [3, 12]
    assert compiled(clear)(given.sums) is None

    assert given.sums.tolist() == [0, 0]
    assert made == ["add_up", "add_up", "clear"]


@pytest.mark.slow
def test_code_is_kept(folders, made):
    """Compiled code is loaded from disk the next time, and compiled again if the file is damaged."""
    numbers = np.ones(3, np.int64)
    for _ in range(2):
        compiled(clear)(numbers)
    assert made == ["clear"]
    (file,) = folders[0].iterdir()
    file.write_bytes(file.read_bytes()[:-1])
    for _ in range(2):
        compiled(clear)(numbers)

    assert made == ["clear", "clear"]


@pytest.mark.slow
def test_a_folder_that_cannot_be_written(folders, made):
    """If the first folder cannot be written, the second one is used."""
    folders[0].write_text("no folder")
    for _ in range(2):
        compiled(clear)(np.ones(3, np.int64))

    assert made == ["clear"]
    assert [file.suffix for file in folders[1].iterdir()] == [".o"]


@pytest.mark.slow
def test_code_by_what_a_function_is_made_of(folders, made, monkeypatch):
    """If a function that a compiled one uses changes, the code is compiled again."""
    given = Sums(np.ones((1, 1), np.uint8), np.zeros(1, np.int64))
    compiled(add_up)(given, 0)
    names = {file.name for file in folders[0].iterdir()}
    monkeypatch.setattr(machine_code, "SUBROUTINES", [*machine_code.SUBROUTINES, thrice])
    monkeypatch.setitem(add_up.__globals__, "twice", thrice)
    assert compiled(add_up)(given, 0) == (6, 1)

    assert len({file.name for file in folders[0].iterdir()} - names) == 1


def thrice(number: int) -> int:
    """Return three times the number."""
    return 3 * number


def test_what_it_cannot_take():
    """An array that is not contiguous is refused, because compiled code would read wrong values."""
    with pytest.raises(TypeError, match="contiguous"):
        compiled(clear)(np.zeros(4, np.int64)[::2])


def compile_for_a_minute(name: str) -> bytes:
    """Make some code, while the clock of this process jumps ahead."""
    with pytest.MonkeyPatch.context() as patch:
        later = time.monotonic() + 60
        return code_store.cached(name, lambda: patch.setattr(time, "monotonic", lambda: later) or b"code")


@pytest.mark.skipif(not hasattr(os, "fork"), reason="the child needs the folders of this test")
@pytest.mark.filterwarnings("ignore:.*fork:DeprecationWarning")
def test_compiling_is_announced_once_and_not_counted(folders, capfd):
    """The clock of time limits leaves out what this process compiles, and what a child does."""
    list(ProcessPool(compile_for_a_minute, 1, lambda: None, "fork").run(iter(["first"])))
    for name in ("first", "second"):
        compile_for_a_minute(name)

    assert round((time.monotonic() - work_clock.now()) / 60) == 2
    assert capfd.readouterr().err == f"clusterproof: {code_store.COMPILING}\n"


def test_equal_environments_share_their_code(monkeypatch, tmp_path):
    """The code is in the user's cache, under a name that changes with the versions and not with the install."""
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path))
    here = code_store._folders.__wrapped__()[0]
    monkeypatch.setattr(code_store, "__file__", str(tmp_path / "other" / "code_store.py"))
    monkeypatch.setattr(code_store, "find_spec", lambda _: None)
    elsewhere = code_store._folders.__wrapped__()[0]
    monkeypatch.setattr(metadata, "version", lambda _: "0.1")

    assert here.parent == tmp_path / "clusterproof"
    assert here == elsewhere != code_store._folders.__wrapped__()[0]
