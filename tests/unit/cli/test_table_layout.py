"""The table of events has one line for each workload, and no two of its rows read the same."""

import pytest

from clusterproof.checker.reports.terminal.layout import Terminal
from clusterproof.checker.reports.terminal.table_layout import table_layout

EVENTS = ["rollout", "container-crash", "upgrade", "worker-lost", "control-plane-away"]
CELLS = ["PROVED, but", "PROVED, but", "PROVED, but", "may wait", "PROVED, but"]
CHART = "observability-for-the-platform"
LONG_NAMES = {
    "one namespace": [f"StatefulSet/monitoring/alerts-{CHART}-alerts", f"Deployment/monitoring/{CHART}-state-metrics"],
    "equal ends": [f"Deployment/{CHART}-{each}-config-reloader" for each in ("a", "b")],
    "equal names": [f"Deployment/platform-{each}/{CHART}" for each in ("blue", "green")],
    "a prefix": [f"Deployment/{CHART}-api", f"Deployment/{CHART}-api-api"],
}


def rows_of(workloads: list[str], width: int = 100) -> list[str]:
    return [*table_layout(EVENTS, workloads, [CELLS] * len(workloads), Terminal(width)).lines]


@pytest.mark.parametrize("workloads", LONG_NAMES.values(), ids=LONG_NAMES)
def test_long_names_lose_their_middle(workloads: list[str]) -> None:
    """Each row fits one line, keeps its kind, and shows a start and an end that only its own name has."""
    lines = rows_of(workloads)

    assert len(lines) == 2 + len(workloads)
    assert max(map(len, lines)) <= 100
    for name, line in zip(workloads, lines[2:], strict=True):
        kind, start, end = line.split()[0].replace("/", "...", 1).split("...")
        fitting = [e for e in workloads if e.startswith(f"{kind}/") and f"/{start}" in e and e.endswith(end)]
        assert fitting == [name]


def test_a_name_that_fits_stays_whole() -> None:
    """Only the long name is abbreviated, and the layout knows its full name."""
    long = f"Deployment/{CHART}-grafana"

    layout = table_layout(EVENTS, ["Deployment/web", long], [CELLS] * 2, Terminal(100))

    assert layout.lines[2].split()[0] == "Deployment/web"
    assert layout.abbreviated == [(layout.lines[3].split()[0], long)]


@pytest.mark.parametrize(
    ("workloads", "width"),
    [([f"Deployment/{CHART}-{each}-{CHART}" for each in "ab"], 100), (LONG_NAMES["a prefix"], 80)],
)
def test_a_name_that_cannot_be_abbreviated_gets_a_line(workloads: list[str], width: int) -> None:
    """Names stay whole if they differ only in the middle, or if the terminal leaves too few letters."""
    assert [line.strip() for line in rows_of(workloads, width)[2::2]] == workloads
