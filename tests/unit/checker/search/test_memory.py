"""How much memory a search may take, as Linux reports it."""

import sys
from pathlib import Path

import pytest

from clusterproof import Bounds
from clusterproof.checker.search.shared import memory, stopping
from clusterproof.checker.search.shared.options import Options

MIB = 1 << 20


@pytest.fixture
def system(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """Return a folder that stands for the files of the machine and the container."""
    monkeypatch.setattr(memory, "MACHINE", tmp_path / "meminfo")
    monkeypatch.setattr(memory, "CONTAINER", tmp_path)
    monkeypatch.setattr(memory, "MEMBERSHIP", tmp_path / "cgroup")
    return tmp_path


@pytest.mark.parametrize(("most", "free"), [("max", 2048 * MIB), (str(512 * MIB), 232 * MIB)])
def test_free_memory(system: Path, most: str, free: int) -> None:
    """The smaller of what the machine has left and what the container may take counts, without cached files."""
    (system / "meminfo").write_text("MemTotal: 4194304 kB\nMemFree: 1 kB\nMemAvailable: 2097152 kB\n")
    (system / "memory.max").write_text(f"{most}\n")
    (system / "memory.current").write_text(f"{300 * MIB}\n")
    (system / "memory.stat").write_text(f"anon 5\ninactive_file {20 * MIB}\nactive_file 7\n")

    assert memory.free_bytes() == free


@pytest.mark.parametrize(
    ("line", "folder", "limit", "usage"),
    [
        ("0::/jobs/7", "jobs/7", "memory.max", "memory.current"),
        ("0::/jobs/7", "jobs", "memory.max", "memory.current"),
        ("4:memory:/jobs/7", "memory/jobs/7", "memory.limit_in_bytes", "memory.usage_in_bytes"),
        ("4:memory:/docker/a1", "memory", "memory.limit_in_bytes", "memory.usage_in_bytes"),
    ],
)
def test_nested_cgroups(system: Path, line: str, folder: str, limit: str, usage: str) -> None:
    """The limit of the own cgroup or of one above it counts, in both versions."""
    (system / "cgroup").write_text(f"5:cpu,cpuacct:/other\n{line}\n")
    (system / folder).mkdir(parents=True)
    (system / folder / limit).write_text("500\n")
    (system / folder / usage).write_text("300\n")
    (system / folder / "memory.stat").write_text("anon 5\ninactive_file 20\ntotal_inactive_file 20\n")

    assert memory.free_bytes() == 220


def test_a_fifth_stays_free(monkeypatch: pytest.MonkeyPatch) -> None:
    """Only a bound of the user lets a search take the last fifth."""
    monkeypatch.setattr(stopping, "free_bytes", lambda: 900 * MIB)
    monkeypatch.setattr(stopping, "resident_bytes", lambda: 100 * MIB)
    by_default, bounded = (stopping.Watchdog(Options(bounds=Bounds(memory_bytes=each)), []) for each in (None, 1 << 30))

    by_default.reserve(690 * MIB)
    bounded.reserve(710 * MIB)
    with pytest.raises(stopping.Cut, match="no memory left"):
        by_default.reserve(710 * MIB)


def test_unknown_memory(system: Path) -> None:
    """Where the system reports nothing, nothing is limited."""
    assert (system.exists(), memory.free_bytes()) == (True, sys.maxsize)
