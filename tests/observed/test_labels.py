"""No cell passes that was stuck on a real control plane. The labels are stored, so this needs no server."""

from pathlib import Path

import pytest
import yaml
from observed.judge.draw import draw
from observed.judge.labels import STORED, Cell, Label, passes_wrongly
from observed.judge.plays import EVENTS
from support.harness.commands import run_command
from support.harness.effort import all_if_full, every_fourth

pytestmark = pytest.mark.slow

RUN = yaml.load(STORED.read_text(), yaml.CSafeLoader)
HANGING = (Label.STUCK, Label.WAITS)


def cells_with(number: int, *wanted: Label) -> dict[Cell, Label]:
    """Return the cells of an application that have some labels."""
    rows = RUN["applications"][number]["labels"]
    labels = {(row, event): Label(text) for row, events in rows.items() for event, text in events.items()}
    return {cell: label for cell, label in labels.items() if label in wanted}


def test_the_draw_is_the_one_that_was_played() -> None:
    """The labels belong to exactly the manifests that their seed gives today."""
    drifted = [n for n, played in RUN["applications"].items() if draw(RUN["seed"], n).digest != played["digest"]]

    assert not drifted, f"play them again: cd tests && python -m observed.judge FOLDER --seed {RUN['seed']} --store"


def test_each_event_has_stuck_cells() -> None:
    """The stored labels can refute a pass under each event, and a missing `may wait`."""
    kinds = {(event, label) for n in RUN["applications"] for (_, event), label in cells_with(n, *HANGING).items()}

    assert kinds == {("worker-lost", Label.WAITS), *((event, Label.STUCK) for event in EVENTS)}


def wrong_passes(number: int, labels: dict[Cell, Label], large_searches: str, folder: Path) -> dict[Cell, str]:
    """Check only the events of some cells, and return what those read that promise too much."""
    file, events = folder / "clusterproof.yaml", ", ".join(sorted({event for _, event in labels}))
    draw(RUN["seed"], number).write(folder)
    file.write_text(f"manifests: [app.yaml]\nnodes: nodes.yaml\nevents: [{events}]\nlarge_searches: {large_searches}")
    cells = run_command("check", str(file), "--cores=1", "--try-fixes=off", f"--json={folder}/check.json").cells
    return {key: cells[key]["shown"] for key, label in labels.items() if passes_wrongly(cells[key], label)}


@pytest.mark.parametrize("number", [n for n in RUN["applications"] if cells_with(n, Label.STUCK)])
def test_no_stuck_cell_passes(number: int, tmp_path: Path) -> None:
    """With the default bounds, a stuck cell is REFUTED or UNDETERMINED."""
    assert wrong_passes(number, cells_with(number, Label.STUCK), "search", tmp_path) == {}


WITH_HANGING_CELLS = [n for n in RUN["applications"] if cells_with(n, *HANGING)]


@pytest.mark.parametrize("number", all_if_full(WITH_HANGING_CELLS, always=every_fourth(WITH_HANGING_CELLS)))
def test_the_allowance_hides_nothing(number: int, tmp_path: Path) -> None:
    """With `large_searches: simulate`, no stuck cell passes, and one that waited reads `may wait` or worse.

    Cells that waited are checked only here, because a few of their whole searches take minutes.
    """
    assert wrong_passes(number, cells_with(number, *HANGING), "simulate", tmp_path) == {}
