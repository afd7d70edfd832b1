"""Independent tasks in several processes."""

import os
import signal
import subprocess
import sys
import time
from pathlib import Path

import pytest

from clusterproof.checker.search.processes import tasks as processes
from clusterproof.checker.search.processes.tasks import MAX_PROCESSES, Processes, processes_for

PROGRAM = """
import os, signal, time
from multiprocessing import parent_process
from pathlib import Path
from clusterproof.checker.interrupts import deferred_interrupts
from clusterproof.checker.search.processes import tasks as processes
from clusterproof.checker.search.processes.tasks import Processes

def square(number):
    return number * number, parent_process() is None

def share(number):
    return 12 // number

def fragile(number):
    if number == 1 and parent_process():
        os.kill(os.getpid(), signal.SIGKILL)
    return number

def patient(number):
    noted = []
    signal.signal(signal.SIGINT, lambda *_: noted.append(True))
    Path(f"began-{number}-{os.getpid()}").touch()
    while not noted:
        time.sleep(0.01)
    return "interrupted"

def answer(work, most, tasks):
    run = Processes(work=work, max_processes=most)
    print(sorted(run.run(tasks)), run.interrupted)
"""


@pytest.fixture(params=["fork", "spawn"])
def method(request: pytest.FixtureRequest) -> str:
    """How processes start: as copies of the first one, or anew as on macOS and Windows."""
    if request.param == "fork" and sys.platform != "linux":
        pytest.skip("processes are copied on Linux only")
    return str(request.param)


def started(directory: Path, method: str, line: str) -> subprocess.Popen[str]:
    """Start a program whose last line is this one."""
    guarded = f"\nif __name__ == '__main__':\n    processes.start_method = lambda: {method!r}\n    {line}\n"
    (directory / "program.py").write_text(PROGRAM + guarded)
    command = [sys.executable, "program.py"]
    return subprocess.Popen(command, cwd=directory, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)


def said(directory: Path, method: str, line: str) -> tuple[str, str]:
    """Return what the program prints, and its errors."""
    out, errors = started(directory, method, line).communicate(timeout=60)
    return out.strip(), errors


@pytest.mark.slow
def test_every_task_has_its_result(tmp_path: Path, method: str) -> None:
    """Each result belongs to its task, and comes from another process."""
    expected = [(n, (n * n, False)) for n in range(5)]

    assert said(tmp_path, method, "answer(square, 2, range(5))") == (f"{expected} False", "")


@pytest.mark.slow
def test_an_exception_is_raised_here(tmp_path: Path, method: str) -> None:
    """If a task fails in another process, the caller gets its exception."""
    _, errors = said(tmp_path, method, "answer(share, 2, (1, 0))")

    assert errors.strip().endswith("ZeroDivisionError: division by zero")


@pytest.mark.slow
def test_a_process_that_dies(tmp_path: Path, method: str) -> None:
    """If a process dies, its task and the remaining ones are done by the first process, and none is lost."""
    expected = [(n, n) for n in range(5)]

    assert said(tmp_path, method, "answer(fragile, 2, range(5))") == (f"{expected} False", "")


@pytest.mark.slow
@pytest.mark.skipif(sys.platform == "win32", reason="Windows tells all processes by itself")
@pytest.mark.parametrize("call", ["answer", "deferred_interrupts()(answer)"])
def test_an_interruption_reaches_all_processes(tmp_path: Path, method: str, call: str) -> None:
    """After one Ctrl-C, also a deferred one, running tasks return what they have, and no other task begins."""
    program = started(tmp_path, method, f"{call}(patient, 2, range(5))")
    wait_for(tmp_path, 2)
    program.send_signal(signal.SIGINT)

    assert program.communicate(timeout=60) == ("[(0, 'interrupted'), (1, 'interrupted')] True\n", "")


@pytest.mark.slow
@pytest.mark.skipif(sys.platform != "linux", reason="looks at processes in /proc")
def test_processes_end_with_the_first_one(tmp_path: Path, method: str) -> None:
    """If the first process is killed, no other one remains."""
    program = started(tmp_path, method, "answer(patient, 2, range(5))")
    others = wait_for(tmp_path, 2)
    program.kill()
    program.communicate(timeout=60)

    deadline = time.monotonic() + 20
    while any(is_running(each) for each in others) and time.monotonic() < deadline:
        time.sleep(0.01)
    assert [each for each in others if is_running(each)] == []


def wait_for(directory: Path, count: int) -> list[str]:
    """Wait until this many tasks have begun, and return their processes."""
    deadline = time.monotonic() + 60
    while len(found := list(directory.glob("began-*"))) < count and time.monotonic() < deadline:
        time.sleep(0.01)
    return [each.name.rpartition("-")[2] for each in found]


def is_running(process: str) -> bool:
    """Whether a process exists that has not ended yet."""
    status = Path("/proc", process, "stat")
    return status.exists() and status.read_text().rpartition(")")[2].split()[0] != "Z"


def test_one_at_a_time_needs_no_other_process() -> None:
    """With one process, all tasks run in this one, in order."""
    run = Processes[int, tuple[int, int]](work=lambda n: (n, os.getpid()), max_processes=1)

    assert list(run.run(range(3))) == [(n, (n, os.getpid())) for n in range(3)]


@pytest.mark.parametrize(
    ("limit", "expected"),
    [("max 100000", 8), ("250000 100000", 3), ("50000 100000", 1), ("6400000 100000", 8), ("", 8)],
)
def test_cores_of_a_container(limit: str, expected: int, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """A container uses no more cores than its limit allows, rounded up, however many the machine has."""
    (tmp_path / "cpu.max").write_text(limit)
    monkeypatch.setattr(processes, "CPU_LIMIT", tmp_path / "cpu.max")
    monkeypatch.setattr(os, "sched_getaffinity", lambda _: range(8), raising=False)

    assert processes.cores() == expected


def test_how_many_processes(monkeypatch: pytest.MonkeyPatch) -> None:
    """There is at least one process, and at most one for each task, as many as are allowed, and what Windows allows."""
    monkeypatch.setattr("clusterproof.checker.search.processes.tasks.start_method", lambda: "spawn")

    assert [processes_for(*each) for each in ((0, 4), (3, 4), (9, 4), (999, 999))] == [1, 3, 4, MAX_PROCESSES]


@pytest.mark.slow
def test_a_foreign_thread_is_no_error() -> None:
    """Children start although warnings are errors and a thread waits, as in a worker of pytest-xdist."""
    program = (
        "import _thread, time\n"
        "from clusterproof.checker.search.processes.tasks import Processes\n"
        "_thread.start_new_thread(time.sleep, (600,))\n"
        "print(sorted(Processes(work=abs, max_processes=2).run([-1, -2])))"
    )

    printed = subprocess.check_output([sys.executable, "-W", "error", "-c", program], text=True, timeout=120)

    assert printed == "[(-2, 2), (-1, 1)]\n"
