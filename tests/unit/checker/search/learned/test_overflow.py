"""Temporary files for searches that run out of memory: what happens if the disk is full, and where they are."""

import itertools
import os
from errno import ENOSPC
from pathlib import Path
from types import SimpleNamespace
from typing import Any
from unittest import mock

import numpy as np
import pytest
from support.harness.little_memory import BOUND, little_memory
from support.harness.resuming import facts

from clusterproof import Bounds, Claims, Component, System, always, choose, claim, require, state
from clusterproof.checker.check import check_system
from clusterproof.checker.cli import main
from clusterproof.checker.results.result import CheckResult
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.search.engines.learned import array_files
from clusterproof.checker.search.engines.learned.array_files import ArrayFile, check_room, folder
from clusterproof.checker.search.shared.checkpoints import Checkpoints
from clusterproof.models import philosophers


def checked(**options: Any) -> CheckResult:
    """Return the result of the learned engine for five philosophers, who have 1,364 states."""
    bounds = Bounds(memory_bytes=BOUND, depth=options.pop("depth", None))
    return check_system(philosophers.system(5), engine="learned", sliced=False, bounds=bounds, **options)


@pytest.fixture(scope="module")
def expected() -> CheckResult:
    """Return the result with enough memory."""
    return checked()


@pytest.mark.slow
def test_the_result_says_how_much_was_in_files(expected: CheckResult) -> None:
    """A search whose states do not fit into memory proves the same, and its result says how much was in files."""
    with little_memory():
        found = checked()

    assert [one.verdict for one in found.properties] == [one.verdict for one in expected.properties]
    assert found.verdict is Verdict.PROVED
    assert found.states == expected.states
    assert found.to_json()["explorations"][0]["disk_bytes"] == found.disk_bytes > 10_000
    assert "disk_bytes" not in expected.to_json()["explorations"][0]


@pytest.mark.slow
def test_the_report_says_how_much_was_in_files(capsys: pytest.CaptureFixture[str]) -> None:
    """The first screen says in one line that memory ran out, and how large the temporary files were."""
    words = ["check", "philosophers", "--set", "n=5", "--engine", "learned", "--bound", f"memory={BOUND}"]
    with little_memory():
        assert main(words) == 0

    assert "  no memory was left, so 1 MiB went to temporary files\n" in capsys.readouterr().out


@state
class Job:
    """A job whose field `excused` never changes."""

    number: int = 0
    done: bool = False
    excused: bool = False


@pytest.mark.slow
def test_states_in_files_get_a_late_column() -> None:
    """Properties see the right value in a slot that got its column after the last new state had moved to a file."""
    worker = Component("worker")

    @worker.action
    def pick(job: Job) -> None:
        require(job.number == 0)
        job.number = choose(range(1, 400))

    @worker.action
    def finish(job: Job) -> None:
        require(job.number in (1, 4))
        job.done = True

    @worker.action
    def reset(job: Job) -> None:
        require(job.number == 399)  # in the last chunk of its level
        job.excused = False  # adds a column, but no state

    @always
    def first_is_never_done(job: Job) -> Claims:
        yield claim(job.excused or not job.done or job.number != 1, "job 1 is not done")

    system = System(Job(), components=[worker], properties=[first_is_never_done])
    with little_memory():
        found = check_system(system, engine="learned", sliced=False, bounds=Bounds(memory_bytes=BOUND, seconds=60))

    assert found.disk_bytes
    assert found.verdict is Verdict.REFUTED


@pytest.mark.slow
def test_room_is_only_needed_for_what_is_written() -> None:
    """What is already in a file needs no more room on the disk."""
    written, write = 0, ArrayFile.write

    def counted(self: ArrayFile, array: Any, start: int) -> None:
        nonlocal written
        written += array.nbytes
        write(self, array, start)

    with little_memory() as needed, mock.patch.object(ArrayFile, "write", counted):
        checked()

    assert len(needed) > 10
    assert 0 < sum(needed) <= written


@pytest.mark.slow
@pytest.mark.parametrize("failing", [0, 1, 5, 20, 21, 22, 23, 24, 25, 26, 27, 28, 29, 30, 200])
def test_a_full_disk_proves_nothing(failing: int) -> None:
    """If some write to a temporary file fails, the check ends without an answer and with the reason."""
    writes, write = itertools.count(), ArrayFile.write

    def full(self: ArrayFile, array: Any, start: int) -> None:
        if next(writes) >= failing:
            raise OSError(ENOSPC, "No space left on device")
        write(self, array, start)

    with little_memory(), mock.patch.object(ArrayFile, "write", full):
        found = checked()

    assert {one.verdict for one in found.properties} == {Verdict.UNDETERMINED}
    assert "no space for temporary files: No space left on device" in found.properties[0].reason


@pytest.mark.slow
@pytest.mark.parametrize("depth", [1, 4, 9])
def test_a_search_resumes_without_enough_memory(depth: int, tmp_path: Path, expected: CheckResult) -> None:
    """A checkpoint that does not fit into memory is read into files, and the result is the same."""
    checked(depth=depth, checkpoints=Checkpoints(directory=tmp_path, every_seconds=0))

    with little_memory():
        found = checked(checkpoints=Checkpoints(directory=tmp_path, resume=True))

    assert facts(found) == facts(expected)


def test_some_room_stays_free(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    """Files may fill a disk up to 85 %, and a folder in memory is refused."""
    monkeypatch.setenv("TMPDIR", str(tmp_path))
    monkeypatch.setattr(array_files.tempfile, "tempdir", None)
    monkeypatch.setattr(array_files, "disk_usage", lambda _: SimpleNamespace(total=1000, free=200))
    monkeypatch.setattr(array_files, "MOUNTS", tmp_path / "mounts")

    check_room(50)
    with pytest.raises(OSError, match=f"the disk of {tmp_path} is almost full"):
        check_room(51)
    device = tmp_path.stat().st_dev
    (tmp_path / "mounts").write_text(f"30 24 {os.major(device)}:{os.minor(device)} / /tmp rw - tmpfs tmpfs rw\n")
    with pytest.raises(OSError, match=f"{tmp_path} is in memory, too: set TMPDIR to a folder on a disk"):
        check_room(50)


def test_files_have_no_names(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    """Files are in TMPDIR, but have no names there, so nothing stays behind if the process is killed."""
    monkeypatch.setenv("TMPDIR", str(tmp_path))
    monkeypatch.setattr(array_files.tempfile, "tempdir", None)

    file = ArrayFile()
    arrays = [file.add([np.arange(size, dtype=kind)]) for size, kind in ((3, np.uint8), (0, np.uint32), (5, np.uint64))]

    assert folder() == str(tmp_path)
    assert list(tmp_path.iterdir()) == []
    del file
    assert [each.tolist() for each in arrays] == [[0, 1, 2], [], [0, 1, 2, 3, 4]]
    with pytest.raises(ValueError, match="read-only"):
        arrays[0][0] = 1


def test_a_system_without_a_table_of_mounts(monkeypatch, tmp_path):
    """On Windows, which also lacks the numbers of devices, no folder counts as memory."""
    monkeypatch.setattr(array_files, "MOUNTS", tmp_path / "mounts")
    monkeypatch.delattr("os.major")

    assert not array_files._is_in_memory(str(tmp_path))
