"""How much memory a search may take, as Linux reports it."""

from __future__ import annotations

import sys
from pathlib import Path

import pytest

from clusterproof.checker.search.shared import memory

MIB = 1 << 20


@pytest.fixture
def system(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """Return a folder that stands for the files of the machine and the container."""
    monkeypatch.setattr(memory, "MACHINE", tmp_path / "meminfo")
    monkeypatch.setattr(memory, "CONTAINER", tmp_path)
    return tmp_path


@pytest.mark.parametrize(("most", "free"), [("max", 2048 * MIB), (str(512 * MIB), 232 * MIB)])
def test_free_memory(system: Path, most: str, free: int) -> None:
    """The smaller of what the machine has left and what the container may take counts, without cached files."""
    (system / "meminfo").write_text("MemTotal: 4194304 kB\nMemFree: 1 kB\nMemAvailable: 2097152 kB\n")
    (system / "memory.max").write_text(f"{most}\n")
    (system / "memory.current").write_text(f"{300 * MIB}\n")
    (system / "memory.stat").write_text(f"anon 5\ninactive_file {20 * MIB}\nactive_file 7\n")

    assert memory.free_bytes() == free


def test_unknown_memory(system: Path) -> None:
    """Where the system reports nothing, nothing is limited."""
    assert (system.exists(), memory.free_bytes()) == (True, sys.maxsize)
