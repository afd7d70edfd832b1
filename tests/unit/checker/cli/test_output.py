"""The verdict is reported even if files or streams cannot be written, and no file is left incomplete."""

import os
import signal
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest

from clusterproof.checker.atomic_files import write_atomically

COMMAND = [sys.executable, "-m", "clusterproof"]
FULL = Path("/dev/full")
needs_full = pytest.mark.skipif(not FULL.exists(), reason="this system has no /dev/full")


@pytest.mark.slow
@needs_full
def test_a_full_disk_does_not_hide_the_verdict(bridge: Path) -> None:
    """If standard output cannot be written, the report goes to standard error
    with the reason, and the exit code stays.
    """
    with FULL.open("w") as full:
        ran = subprocess.run(
            [*COMMAND, "check", "bridge.py:system"], cwd=bridge.parent, stdout=full, stderr=-1, text=True, check=False
        )

    assert ran.returncode == 1
    assert "REFUTED     one-at-a-time" in ran.stderr
    assert ran.stderr.endswith("clusterproof: standard output cannot be written: No space left on device\n")


@pytest.mark.slow
def test_a_closed_output_does_not_hide_the_verdict(bridge: Path) -> None:
    """If standard output is closed, the report goes to standard error; if both are closed, the exit code is still
    right.
    """
    words = f"{sys.executable} -m clusterproof check bridge.py:good"
    out = subprocess.run(f"{words} >&-", shell=True, cwd=bridge.parent, stderr=-1, text=True, check=False)
    both = subprocess.run(f"{words} >&- 2>&-", shell=True, cwd=bridge.parent, check=False)

    assert (out.returncode, both.returncode) == (0, 0)
    assert out.stderr.startswith("PROVED")
    assert out.stderr.endswith("clusterproof: standard output is closed\n")


@pytest.mark.slow
def test_a_closed_pipe_costs_no_file(bridge: Path) -> None:
    """If nobody reads the report, the files are still written."""
    reading, writing = os.pipe()
    os.close(reading)
    ran = subprocess.run(
        [*COMMAND, "check", "bridge.py:good", "--json", "run.json"], cwd=bridge.parent, stdout=writing, check=False
    )
    os.close(writing)

    assert (ran.returncode, (bridge.parent / "run.json").is_file()) == (141, True)


@pytest.mark.slow
@needs_full
def test_files_that_cannot_be_written_are_named(command: Any, bridge: Path) -> None:
    """The verdict is printed, followed by the files that could not be written."""
    ran = command("check", "bridge.py:system", "--json", str(FULL), "--out", str(bridge / "traces"))

    assert ran.code == 1
    assert "REFUTED     one-at-a-time" in ran.out
    assert f"{bridge / 'traces'} could not be written: " in " ".join(ran.out.split())
    assert ran.err == f"clusterproof: {FULL} could not be written: No space left on device\n"


def test_a_file_is_written_whole_or_not_at_all(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """If the disk is full, the old file stays, and no partial file is left."""
    file = tmp_path / "run.json"
    write_atomically(file, "old")

    def refuse(*_: object) -> None:
        raise OSError(28, "No space left on device")

    monkeypatch.setattr(Path, "replace", refuse)
    with pytest.raises(OSError, match="No space left on device") as raised:
        write_atomically(file, "new")

    assert raised.value.filename == str(file)
    assert [*tmp_path.iterdir()] == [file]
    assert file.read_text() == "old"


IN_A_CALLBACK = """
import signal, sys, time
from clusterproof.checker.cli import command_line, main

class Interrupted:
    def __del__(self):
        raise KeyboardInterrupt

def run(*_):
    Interrupted()
    for _ in range(1000):
        time.sleep(0.01)

signal.signal(signal.SIGINT, signal.default_int_handler)
command_line.run = run
sys.exit(main([]))
"""


@pytest.mark.slow
def test_an_interrupt_in_a_callback_is_not_lost() -> None:
    """Ctrl-C ends a command even if it arrives where Python ignores exceptions."""
    ran = subprocess.run([sys.executable, "-c", IN_A_CALLBACK], capture_output=True, text=True, check=False)

    assert (ran.returncode, ran.stderr) == (3, "clusterproof: interrupted\n")


@pytest.mark.slow
@pytest.mark.parametrize("seconds", [0.15, 0.4])
def test_an_interrupt_at_the_start_is_one_line(here: Path, seconds: float) -> None:
    """Ctrl-C while the program is loading prints no traceback."""
    with subprocess.Popen([*COMMAND, "check", "shop"], cwd=here, stdout=-1, stderr=-1, text=True) as running:
        try:
            running.wait(seconds)
        except subprocess.TimeoutExpired:
            running.send_signal(signal.SIGINT)
        out, err = running.communicate(timeout=60)

    if running.returncode == -signal.SIGINT:
        pytest.skip("Python itself had not started yet")
    assert running.returncode == 3
    assert err == "clusterproof: interrupted\n" or "interrupted" in out
    assert "Traceback" not in err


@pytest.mark.slow
def test_too_little_memory_is_one_line(here: Path) -> None:
    """If `ulimit -v` leaves too little memory, one line says so and nothing is proved."""
    resource = pytest.importorskip("resource")

    def limit() -> None:
        resource.setrlimit(resource.RLIMIT_AS, (200 << 20, 200 << 20))

    words = [*COMMAND, "check", "philosophers", "--engine", "learned"]
    ran = subprocess.run(words, cwd=here, preexec_fn=limit, capture_output=True, text=True, check=False)

    assert ran.returncode == 3
    assert ran.stderr.startswith("clusterproof: no memory left: ulimit -v allows 204800 KiB")
    assert len(ran.stderr.splitlines()) == 1


@pytest.mark.slow
def test_a_search_that_cannot_end_names_what_makes_the_states_many(command):
    """The fields with the most values are named on the first screen and with -v, but not after a complete search."""
    stopped = [command("check", "raft", "--bound", "states=200", *more).out for more in ((), ("-v",))]

    assert all("the states differ most in sent (" in " ".join(out.split()) for out in stopped)
    assert "differ most" not in command("check", "two-phase-commit").out
