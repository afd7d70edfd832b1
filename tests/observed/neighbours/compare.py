"""Compares the table of a drill, cell by cell, with what a real control plane did.

    cd tests && N=observed/neighbours
    clusterproof drill -f $N/applications.yaml --nodes $N/nodes.yaml --set delays=off --twice all --json /tmp/drill.json
    python -m observed.neighbours.play $N/applications.yaml $N/nodes.yaml /tmp/new-folder
    python -m observed.neighbours.compare /tmp/drill.json /tmp/new-folder/played.json

For the drill's changes, add `--write-fixes`, build the result with kustomize, and do the same with it.
The exit code is 1 if a cell is worse in reality.
"""

import argparse
import json
import math
from collections import Counter
from pathlib import Path
from typing import Any, NamedTuple

GRADES = ("ok", "some", "down", "unfinished", "never")
NOISE_SECONDS = 4
"""The drill lets controllers act at once. Real ones need a moment, so shorter failures do not count."""
TOLERANCE_SECONDS = 20
"""Durations agree if they differ by no more: a heartbeat comes every 10 seconds, and is looked at every 5."""


class Cell(NamedTuple):
    """What an event does to a Service."""

    rank: int
    """Its place in GRADES."""
    seconds: float = 0

    def __str__(self) -> str:
        return GRADES[self.rank] + (f" {self.seconds:.0f}s" if 0 < self.seconds < math.inf else "")


def foretold(cell: dict[str, Any]) -> Cell:
    """Return a cell of the drill's JSON."""
    seconds = {"some": cell["partly_seconds"], "down": cell["seconds"]}.get(cell["outcome"], 0)
    return Cell(GRADES.index(cell["outcome"]), math.inf if seconds is None else seconds)


def longest(answers: list[tuple[float, str]], run: dict[str, Any], during: set[str]) -> float:
    """Return the longest time of a run with these answers; infinite if it lasts until the end."""
    found, since = 0.0, None
    for at, answer in answers:
        if at > run["ends"]:
            break
        if answer in during:
            since = max(at, run["begins"]) if since is None else since
        elif since is not None:
            found, since = max(found, at - since), None
    return found if since is None else math.inf


def seen(answers: list[tuple[float, str]], run: dict[str, Any], name: str) -> Cell:
    """Return what happened to a Service in one run."""
    down, failing = longest(answers, run, {"down"}), longest(answers, run, {"down", "some"})
    if down == math.inf:
        return Cell(GRADES.index("never"))
    if down > NOISE_SECONDS and name not in run["stuck"]:
        return Cell(GRADES.index("down"), down)
    if name in run["stuck"]:
        return Cell(GRADES.index("unfinished"))
    return Cell(GRADES.index("some"), failing) if failing > NOISE_SECONDS else Cell(GRADES.index("ok"))


def worst_cells(played: dict[str, Any]) -> dict[tuple[str, str], tuple[Cell, str]]:
    """Return for each Service and event the worst of all runs, and the copy in which it was seen."""
    cells: dict[tuple[str, str], tuple[Cell, str]] = {}
    for run in played["runs"]:
        for service, answers in played["answers"].items():
            if service.startswith(f"{run['copy']}-") and not run["void"]:
                name = service.partition("/")[2]
                found = seen(answers, run, name), run["copy"]
                cells[name, run["event"]] = max(found, cells.get((name, run["event"]), found))
    return cells


def verdict(drill: Cell, real: Cell) -> str:
    """Return whether reality agrees, or is better or worse."""
    if drill.rank == real.rank and math.isclose(drill.seconds, real.seconds, abs_tol=TOLERANCE_SECONDS):
        return "agree"
    return "worse" if real > drill else "better"


def main() -> int:
    """Print the cells that differ, and count all."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("drill", type=Path)
    parser.add_argument("played", type=Path)
    options = parser.parse_args()
    drill, played = (json.loads(path.read_text()) for path in (options.drill, options.played))
    rows = {row["name"].rpartition("/")[2]: row["events"] for row in drill["services"]}
    counts, lines = Counter[str](), []
    for (name, event), (real, copy) in sorted(worst_cells(played).items()):
        cell = rows[name][event]
        word = verdict(foretold(cell), real)
        counts[word] += 1
        if word != "agree":
            share = " in {placements} of {of}".format(**cell["likelihood"]) if cell["likelihood"] else ""
            lines.append(f"{word:7}{name:12}{event:15}drill: {foretold(cell)}{share}; real: {real} in {copy}")
    void = sum(run["void"] for run in played["runs"])
    print(*lines, f"{dict(counts)}; {void} of {len(played['runs'])} runs are void", sep="\n")  # noqa: T201
    return int("worse" in counts)


if __name__ == "__main__":
    raise SystemExit(main())
