"""Progress: one line that changes on a terminal, one line per minute elsewhere."""

from __future__ import annotations

import io
import threading
import time

import pytest

from clusterproof.checker.reports.terminal import progress
from clusterproof.checker.reports.terminal.progress import ProgressLine
from clusterproof.checker.results.result import PropertyResult
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.search.shared.search_options import Progress
from clusterproof.checker.stages import stage


class Screen(io.StringIO):
    """A stream that claims to be a terminal."""

    def isatty(self) -> bool:
        """Return True."""
        return True


def step(states: int) -> Progress:
    """Return a progress report of a search."""
    return Progress(states=states, rate=1234.5, frontier=17, depth=9, elapsed_seconds=1.0)


@pytest.fixture
def clock(monkeypatch: pytest.MonkeyPatch) -> list[float]:
    """Return a clock that the test can set."""
    now = [0.0]
    monkeypatch.setattr(progress.work_clock, "now", lambda: now[0])
    return now


def test_a_terminal_shows_one_line(clock: list[float]) -> None:
    """On a terminal, progress is one line that is overwritten, and removed at the end."""
    screen = Screen()
    line = ProgressLine(screen)
    for second in (1, 2):
        clock[0] = second
        line.search(step(1000 * second))
    line.close()

    assert screen.getvalue() == (
        "\r\x1b[Ksearching: 1,000 states found, 17 of them still to explore, 1 s"
        "\r\x1b[Ksearching: 2,000 states found, 17 of them still to explore, 2 s"
        "\r\x1b[K"
    )


def test_a_file_gets_a_line_per_minute(clock: list[float]) -> None:
    """In a file, progress is one line per minute, and nothing for a short check."""
    file = io.StringIO()
    line = ProgressLine(file)
    for second in range(125):
        clock[0] = second
        line.search(step(second))
    line.close()

    assert [text.rpartition(", ")[2] for text in file.getvalue().splitlines()] == ["60 s", "120 s"]


def test_a_terminal_shows_what_is_refuted_before_the_search_ends(clock: list[float]) -> None:
    """A refuted property is shown above the changing line until the report replaces it, and never in a file."""
    refuted = PropertyResult(name="converges", object_name="Deployment/web", doc="It does.", verdict=Verdict.REFUTED)
    screen, file = Screen(), io.StringIO()
    for stream in (screen, file):
        line = ProgressLine(stream)
        clock[0] += 3
        if line.on_refuted is not None:
            line.on_refuted([refuted])
        line.close()

    assert screen.getvalue() == (
        "REFUTED     converges   Deployment/web\n"
        "  expected  It does.\n"
        "\n"
        "\r\x1b[Ksearching whether the other properties hold, 3 s (Ctrl-C ends the search)"
        "\r\x1b[K\x1b[3A\x1b[J"
    )
    assert file.getvalue() == ""


def test_initial_states_count_too(clock: list[float]) -> None:
    """Progress is also shown during the search for initial states."""
    file = io.StringIO()
    line = ProgressLine(file)
    clock[0] = 61
    line.initial_states(128)

    assert file.getvalue() == "deploying: 128 states looked at, 61 s\n"


def test_time_is_really_looked_at() -> None:
    """Without a minute of real time, no progress is written."""
    file = io.StringIO()
    ProgressLine(file).search(step(1))

    assert (file.getvalue(), time.monotonic() > 0) == ("", True)


def test_a_stage_is_shown_while_nothing_else_happens(clock: list[float]) -> None:
    """A terminal shows the latest stage without further calls, and no thread is left afterwards."""
    written, threads = threading.Event(), threading.active_count()
    screen = Screen()
    screen.flush = written.set  # type: ignore[method-assign]

    with ProgressLine(screen).stages():
        stage("rendering 3 of 40")
        clock[0] = 1
        assert written.wait(60)

    assert screen.getvalue() == "\r\x1b[Krendering 3 of 40, 1 s"
    assert threading.active_count() == threads


@pytest.mark.usefixtures("clock")
def test_a_log_gets_long_stages_at_once() -> None:
    """Outside a terminal, only what is known to take long is announced before a minute has passed."""
    log = io.StringIO()
    line = ProgressLine(log)

    with line.stages():
        stage("reading 25 MiB", is_long=True)
        stage("planning")
    line.tasks("simulations", 0, 9)

    assert log.getvalue() == "reading 25 MiB, 0 s\n"
