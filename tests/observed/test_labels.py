"""No cell passes that was stuck on a real control plane. The labels are stored, so this needs no server."""

from __future__ import annotations

from collections import Counter
from pathlib import Path

import pytest
import yaml
from observed.judge.draw import draw
from observed.judge.labels import STORED, Cell, Label, passes_wrongly
from support.harness.commands import run_command

pytestmark = pytest.mark.slow

RUN = yaml.load(STORED.read_text(), yaml.CSafeLoader)


def hanging_cells(number: int) -> dict[Cell, Label]:
    """Return the cells of an application that were stuck or waited."""
    rows = RUN["applications"][number]["labels"]
    labels = {(row, event): Label(text) for row, events in rows.items() for event, text in events.items()}
    return {cell: label for cell, label in labels.items() if label in (Label.STUCK, Label.WAITS)}


def test_the_draw_is_the_one_that_was_played() -> None:
    """The labels belong to exactly the manifests that their seed gives today."""
    drifted = [n for n, played in RUN["applications"].items() if draw(RUN["seed"], n).digest != played["digest"]]

    assert not drifted, f"play them again: cd tests && python -m observed.judge FOLDER --seed {RUN['seed']} --store"


def test_each_event_has_stuck_cells() -> None:
    """The stored labels can refute a pass under each event, and a missing `may wait`."""
    kinds = Counter((event, label) for n in RUN["applications"] for (_, event), label in hanging_cells(n).items())

    assert len(kinds) == 4
    assert min(kinds.values()) >= 5


@pytest.mark.parametrize("setting", ["", "large_searches: simulate"], ids=["default", "simulate"])
@pytest.mark.parametrize("number", [*filter(hanging_cells, RUN["applications"])])
def test_no_stuck_cell_passes(number: int, setting: str, tmp_path: Path) -> None:
    """A stuck cell does not pass, and one that waited for its worker reads `may wait` or worse."""
    labels, file = hanging_cells(number), tmp_path / "clusterproof.yaml"
    events = ", ".join(sorted({event for _, event in labels}))
    draw(RUN["seed"], number).write(tmp_path)
    file.write_text(f"manifests: [app.yaml]\nnodes: nodes.yaml\nevents: [{events}]\n{setting}\n")

    cells = run_command("check", str(file), "--cores=1", "--try-fixes=off", f"--json={tmp_path}/check.json").cells

    assert {key: cells[key]["shown"] for key, label in labels.items() if passes_wrongly(cells[key], label)} == {}
