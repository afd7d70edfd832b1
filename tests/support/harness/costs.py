"""Reads and writes tests/costly.txt, the list of the slow tests that take the most CPU time.

The list decides only when a test runs. A new or renamed test is not in it, and so runs in `.ci/run quick`, too.
"""

import os
from collections import Counter
from collections.abc import Generator, Mapping
from pathlib import Path

import pytest

FILE = Path(__file__).parents[2] / "costly.txt"
HEAD = "# CPU seconds of the tests that `.ci/run quick` leaves out. To renew: .ci/run costs"

CHEAP_SHARE = 0.25
"""The cheapest tests that together take this share of the time are not costly. A share suits any speed of machine."""


def function_of(node_id: str) -> str:
    """Return the name of a test without the parameters of its case."""
    return node_id.partition("[")[0]


def file_of(node_id: str) -> str:
    """Return the file of a test, as seen from the root of the checkout."""
    return node_id.partition("::")[0]


def recorded_costs() -> dict[str, float]:
    """Return the CPU seconds of all cases of each costly test."""
    lines = (line.split() for line in FILE.read_text(encoding="utf-8").splitlines()[1:])
    return {name: float(seconds) for name, seconds in lines}


def costly_among(seconds: Mapping[str, float]) -> dict[str, float]:
    """Return the costly tests, given the seconds of each case. Many cheap cases do not make a test costly."""
    cases, totals = Counter(map(function_of, seconds)), Counter()
    for node_id, own in seconds.items():
        totals[function_of(node_id)] += own
    left, costly = CHEAP_SHARE * totals.total(), {}
    for name in sorted(totals, key=lambda name: totals[name] / cases[name]):
        left -= totals[name]
        if left < 0:
            costly[name] = totals[name]
    return costly


def renewed(earlier: Mapping[str, float], seconds: Mapping[str, float]) -> dict[str, float]:
    """Return the new list, given the seconds of each case that ran.

    It keeps the entries of the other files, as long as these exist, because CI divides the tests among two runs.
    """
    measured = set(map(file_of, seconds))
    others = {file for file in map(file_of, earlier) if file not in measured and (FILE.parents[1] / file).is_file()}
    return {name: own for name, own in earlier.items() if file_of(name) in others} | costly_among(seconds)


def _cpu_seconds() -> float:
    """Return those of this process, and of its children that have ended."""
    return sum(os.times()[:4])


class CostRecorder:
    """The plugin of `--rewrite-costs`."""

    def __init__(self) -> None:
        self._began = 0.0
        self._seconds: dict[str, float] = {}

    def pytest_runtest_logstart(self) -> None:
        """Begin before the fixtures of a test."""
        self._began = _cpu_seconds()

    @pytest.hookimpl(wrapper=True)
    def pytest_runtest_makereport(self) -> Generator[None, pytest.TestReport, pytest.TestReport]:
        """Put the time into the report, which xdist sends to the main process."""
        report = yield
        report.cpu_seconds = _cpu_seconds() - self._began
        return report

    def pytest_runtest_logreport(self, report: pytest.TestReport) -> None:
        """Keep the time of a slow test with its teardown, because the time of a server counts only once it ends."""
        if report.when == "teardown" and "slow" in report.keywords:
            self._seconds[report.nodeid] = report.cpu_seconds

    def pytest_sessionfinish(self, session: pytest.Session) -> None:
        """Write the list, unless the run was cut short or this is a worker of xdist."""
        has_ended = session.exitstatus in (pytest.ExitCode.OK, pytest.ExitCode.TESTS_FAILED)
        if has_ended and not hasattr(session.config, "workerinput"):
            costs = renewed(recorded_costs(), self._seconds)
            lines = (f"{name} {seconds:.1f}" for name, seconds in sorted(costs.items()))
            FILE.write_text("\n".join((HEAD, *lines, "")), encoding="utf-8")
