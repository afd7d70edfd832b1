"""No cell passes that was stuck with a webhook, an autoscaler or a Job, unless a caveat names the cause.

The labels are stored, so only a full run starts a server.
"""

from __future__ import annotations

from pathlib import Path

import pytest
import yaml
from observed.control_plane import missing_programs
from observed.judge.__main__ import play_all
from observed.judge.cluster import PROGRAMS
from observed.judge.folders import Folder
from observed.judge.labels import STORED_WRITTEN, Cell, Label, passes_wrongly, without_namespace
from observed.judge.written import WRITTEN
from support.harness.commands import run_command
from support.harness.effort import only_if_full

pytestmark = pytest.mark.slow

PLAYED = yaml.load(STORED_WRITTEN.read_text(), yaml.CSafeLoader)["applications"]
AT_ONCE = 40


def hanging(labels: dict[Cell, Label]) -> dict[Cell, Label]:
    """Return the cells that were stuck, or have waited for their worker."""
    return {cell: label for cell, label in labels.items() if label in (Label.STUCK, Label.WAITS)}


def stored(name: str) -> dict[Cell, Label]:
    """Return the labels of an application."""
    rows = PLAYED[name]["labels"]
    return {(row, event): Label(text) for row, events in rows.items() for event, text in events.items()}


def wrong_passes(name: str, labels: dict[Cell, Label], folder: Path) -> dict[Cell, str]:
    """Check only the events of some cells, and return what those read that promise too much."""
    application, events = WRITTEN[name], sorted({f"--event={event}" for _, event in labels})
    application.write(folder)
    files = f"{folder}/app.yaml", f"--nodes={folder}/nodes.yaml", f"--json={folder}/check.json"
    ran = run_command("prove", *files, *events, "--cores=1", "--try-fixes=off")
    cells = {(without_namespace(row), event): each for (row, event), each in ran.cells.items()}
    wrong = (key for key, label in labels.items() if passes_wrongly(cells[key], label, application.caveat))
    return {key: cells[key]["shown"] for key in wrong}


def test_the_applications_are_those_that_were_played() -> None:
    """The labels belong to exactly today's manifests."""
    digests = {name: each["digest"] for name, each in PLAYED.items()}

    again = "play them again: cd tests && python -m observed.judge FOLDER --written --store"
    assert digests == {name: each.digest for name, each in WRITTEN.items()}, again


@pytest.mark.parametrize("name", [name for name in PLAYED if hanging(stored(name))])
def test_no_stuck_cell_passes(name: str, tmp_path: Path) -> None:
    """A stuck cell is REFUTED or UNDETERMINED, or has the caveat that its application names."""
    assert wrong_passes(name, hanging(stored(name)), tmp_path) == {}


@pytest.mark.skipif(not only_if_full(True), reason="only a full run plays them again")
@pytest.mark.skipif(bool(missing_programs(*PROGRAMS)), reason="needs the servers of Kubernetes on the PATH")
def test_a_new_play_refutes_no_pass(tmp_path: Path) -> None:
    """A cell that hangs only in this play does not pass either, and most of those that have hung do so again."""
    folders = {name: Folder(tmp_path / name, each) for name, each in WRITTEN.items()}
    for folder in folders.values():
        folder.prepare()

    wanted = [(each, None) for each in folders.values()]
    assert play_all(wanted, AT_ONCE) or play_all(wanted, AT_ONCE)  # the second repeats the plays without an answer

    now = {name: hanging(folder.labels() or {}) for name, folder in folders.items()}
    new = {name: dict(now[name].items() - stored(name).items()) for name in now}
    wrong = {name: wrong_passes(name, labels, folders[name].path) for name, labels in new.items() if labels}
    assert not any(wrong.values()), wrong
    again = [cell in now[name] for name in now for cell in hanging(stored(name))]
    assert sum(again) > 0.75 * len(again)  # on a busy machine, a race may end well
