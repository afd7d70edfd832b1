"""No cell passes that was stuck with a webhook, an autoscaler or a Job, unless a caveat names the cause.

The labels are stored, so only a full run starts a server.
"""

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
from support.harness.effort import all_if_full, skip_unless_full
from support.kubernetes.builder import Object

pytestmark = pytest.mark.slow

PLAYED = yaml.load(STORED_WRITTEN.read_text(), yaml.CSafeLoader)["applications"]
AT_ONCE = 40
STATES_TO_REFUTE = 2_000
"""Without a bound, the searches for further counterexamples would take most of the time."""


def hanging(labels: dict[Cell, Label]) -> dict[Cell, Label]:
    """Return the cells that were stuck, or have waited for their worker."""
    return {cell: label for cell, label in labels.items() if label in (Label.STUCK, Label.WAITS)}


def stored(name: str) -> dict[Cell, Label]:
    """Return the labels of an application."""
    rows = PLAYED[name]["labels"]
    return {(row, event): Label(text) for row, events in rows.items() for event, text in events.items()}


def checked(name: str, labels: dict[Cell, Label], folder: Path, *options: str) -> dict[Cell, Object]:
    """Check only the workloads and events of some cells, and return these cells."""
    WRITTEN[name].write(folder)
    files = f"{folder}/app.yaml", f"--nodes={folder}/nodes.yaml", f"--json={folder}/check.json"
    chosen = {each for row, event in labels for each in (f"--workload={row.partition('/')[2]}", f"--event={event}")}
    ran = run_command("prove", *files, *sorted(chosen), "--cores=1", "--try-fixes=off", *options)
    cells = {(without_namespace(row), event): each for (row, event), each in ran.cells.items()}
    return {key: cells[key] for key in labels}


def wrong_passes(name: str, labels: dict[Cell, Label], cells: dict[Cell, Object]) -> dict[Cell, str]:
    """Return what those cells read that promise too much."""
    wrong = (key for key, label in labels.items() if passes_wrongly(cells[key], label, WRITTEN[name].caveat))
    return {key: cells[key]["shown"] for key in wrong}


def test_the_applications_are_those_that_were_played() -> None:
    """The labels belong to exactly today's manifests."""
    digests = {name: each["digest"] for name, each in PLAYED.items()}

    again = "play them again: cd tests && python -m observed.judge FOLDER --written --store"
    assert digests == {name: each.digest for name, each in WRITTEN.items()}, again


WITH_HANGING_CELLS = [name for name in PLAYED if hanging(stored(name))]
IN_EVERY_RUN = ["kyverno-guards-itself", "istio-quota", "condition-of-kubelets", "scaler-below-budget", "job-stays"]


@pytest.mark.parametrize("name", all_if_full(WITH_HANGING_CELLS, always=IN_EVERY_RUN))
def test_no_stuck_cell_passes(name: str, tmp_path: Path) -> None:
    """A stuck cell is REFUTED, or has the caveat that its application names."""
    labels = hanging(stored(name))
    needs_a_proof = WRITTEN[name].caveat or Label.WAITS in labels.values()

    cells = checked(name, labels, tmp_path, *(() if needs_a_proof else [f"--bound=states={STATES_TO_REFUTE}"]))

    assert wrong_passes(name, labels, cells) == {}
    assert [key for key, cell in cells.items() if cell["shown"] == "UNDETERMINED"] == []


@skip_unless_full()
@pytest.mark.skipif(bool(missing_programs(*PROGRAMS)), reason="needs the servers of Kubernetes on the PATH")
def test_a_new_play_refutes_no_pass(tmp_path: Path) -> None:
    """A cell that hangs only in this play does not pass either, and most of those that have hung do so again."""
    folders = {name: Folder(tmp_path / name, each) for name, each in WRITTEN.items()}
    for folder in folders.values():
        folder.prepare()

    wanted = [(each, None) for each in folders.values()]
    assert play_all(wanted, AT_ONCE) or play_all(wanted, AT_ONCE)  # the second repeats the plays without an answer

    now = {name: hanging(folder.labels() or {}) for name, folder in folders.items()}
    for name, folder in folders.items():
        if new := dict(now[name].items() - stored(name).items()):
            assert wrong_passes(name, new, checked(name, new, folder.path)) == {}, name
    again = [cell in now[name] for name in now for cell in hanging(stored(name))]
    assert sum(again) > 0.75 * len(again)  # on a busy machine, a race may end well
