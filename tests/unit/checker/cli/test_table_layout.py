"""The table of events fits the terminal, and cuts no name."""

import pytest

from clusterproof.checker.reports.terminal.layout import Terminal
from clusterproof.checker.reports.terminal.table_layout import table_lines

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
    return [*table_lines(EVENTS, workloads, [CELLS] * len(workloads), Terminal(width))]


@pytest.mark.parametrize("width", [80, 100])
@pytest.mark.parametrize("workloads", LONG_NAMES.values(), ids=LONG_NAMES)
def test_a_long_name_gets_a_line(workloads: list[str], width: int) -> None:
    """A name that does not fit beside its cells stands whole above them."""
    lines = rows_of(workloads, width)

    assert [line.strip() for line in lines[2::2]] == workloads
    assert max(map(len, lines)) <= width


def test_a_name_that_fits_stays_beside_its_cells() -> None:
    """Only the long name takes a second line."""
    long = f"Deployment/{CHART}-grafana"
    cells = " ".join(CELLS).split()

    lines = rows_of(["Deployment/web", long])

    assert [line.split() for line in lines[2:]] == [["Deployment/web", *cells], [long], cells]
