"""Turns the outcomes of plays into a label for each cell, and says which answers a label forbids."""

from collections.abc import Iterable, Iterator
from enum import StrEnum
from pathlib import Path

from observed.judge.events import BLOCKED
from observed.judge.reasons import WAITS
from support.kubernetes.builder import Object

STORED = Path(__file__).with_name("labels.yaml")
STORED_WRITTEN = Path(__file__).with_name("written_labels.yaml")

Cell = tuple[str, str]
"""A workload and an event."""


class Label(StrEnum):
    """What Kubernetes did. Of several plays, the one whose label comes last counts."""

    NOT_INSTALLED = "not installed"
    RECOVERED = "recovered"
    WAITS = "waits for its worker"
    STUCK = "stuck"


def without_namespace(workload: str) -> str:
    """Return a row of `check` as plays name it."""
    kind, *_, name = workload.split("/")
    return f"{kind}/{name}"


def labels_of(outcomes: Iterable[Object]) -> dict[Cell, Label]:
    """Return the labels. A cell has none if no loss met its pods, or if a neighbour blocked the drain."""
    labels: dict[Cell, Label] = {}
    for outcome in outcomes:
        for row, label in _labels_of_play(outcome):
            cell = row, outcome["event"]
            labels[cell] = max(label, labels.get(cell, label), key=[*Label].index)
    return labels


def _labels_of_play(outcome: Object) -> Iterator[tuple[str, Label]]:
    stuck, struck = outcome["stuck"], outcome["struck"]
    if stuck.get("update"):
        yield from ((row, Label.STUCK) for row in struck)
    elif "event" not in stuck:
        yield from ((row, Label.NOT_INSTALLED) for row in stuck["install"])
    elif outcome["event"] == "rollout":  # this cell also answers for the neighbours
        yield struck[0], Label.STUCK if stuck["event"] else Label.RECOVERED
    else:
        codes = {row: code for row, (code, _) in stuck["event"].items()}
        if BLOCKED not in codes.values():
            yield from ((row, Label.RECOVERED) for row in struck)
        yield from ((row, Label.WAITS if code == WAITS else Label.STUCK) for row, code in codes.items())
        yield from ((row, Label.STUCK) for row in stuck.get("return", ()))


def passes_wrongly(cell: Object, label: Label, caveat: str = "") -> bool:
    """Return whether a cell of the JSON of `check` promises more than Kubernetes did. caveat: as in `Application`."""
    if cell["shown"] in ("REFUTED", "UNDETERMINED"):
        return False
    if caveat and cell["shown"] != "simulated" and any(caveat in each["text"] for each in cell["limits"]):
        return False
    return label == Label.STUCK or (label == Label.WAITS and not cell["excuse"])
