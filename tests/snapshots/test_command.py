"""The output of the command compared with golden files; times and memory are masked."""

import re
import sys
from collections.abc import Callable
from pathlib import Path

import pytest

from clusterproof.checker.cli import main
from clusterproof.checker.reports.terminal.layout import Terminal

HERE = Path(__file__).parent


DRAWN = ("--seed", "1", "--examples", "60", "--steps", "40", "--database", "none")
"""Enough for these small systems: only the masked counts depend on the random choices."""


def masked(text: str) -> str:
    """Replace everything that differs from run to run."""
    text = re.sub(r" in [0-9.]+ s\b", " in T s", text)
    text = re.sub(r"[0-9.]+ s, [0-9]+ MiB", "T s, M MiB", text)
    text = re.sub(r"(?m)^  (actions|marks) .*(\n {12}.*)*", r"  \1   COUNTS", text)
    return re.sub(r"[0-9,]+ random runs?, [0-9,]+ states", "N random runs, N states", text)


@pytest.fixture(autouse=True)
def _beside_the_bridge(monkeypatch: pytest.MonkeyPatch) -> None:
    """Run in the folder of bridge_system.py, so that no absolute path is printed."""
    monkeypatch.chdir(HERE)
    monkeypatch.setattr(sys, "path", list(sys.path))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "words"),
    [
        ("command-proved.txt", ["check", "philosophers", "--set", "n=3"]),
        ("command-undetermined.txt", ["check", "mini-cluster", "--bound", "states=500"]),
        ("command-refuted.txt", ["check", "bridge_system.py:system"]),
        ("command-footprint.txt", ["footprint", "two-phase-commit"]),
        ("command-explored.txt", ["explore", "bridge_system.py:system", *DRAWN]),
        ("command-covered.txt", ["explore", "philosophers", "--set", "n=2..3", *DRAWN]),
        ("command-story.txt", ["story", "hello-server", "--fault", "stop-control-plane"]),
    ],
)
def test_what_users_read(
    name: str,
    words: list[str],
    snapshot: Callable[[str, str], None],
    capsys: pytest.CaptureFixture[str],
) -> None:
    """The output of the command is as in its golden file."""
    main(words)

    snapshot(name, masked(capsys.readouterr().out))


def test_a_narrow_terminal_in_colour(
    snapshot: Callable[[str, str], None], capsys: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    """On a terminal of 80 columns, verdicts are coloured and no line of prose is cut."""
    monkeypatch.setattr(Terminal, "of", classmethod(lambda _cls, _stream: Terminal(80, coloured=True)))
    main(["check", "bridge_system.py:system", "--property", "one-at-a-time"])

    snapshot("command-narrow.txt", masked(capsys.readouterr().out))
