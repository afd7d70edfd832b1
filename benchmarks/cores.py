"""Measure one search on one core and on several, beside Spin's: see README.md next to this file."""

from __future__ import annotations

import argparse
import os
import tempfile
from collections.abc import Sequence
from pathlib import Path

import engines
import keeping
import spin
import tables
from anchors import ANCHORS, Anchor
from counts import Counts, WrongCountsError
from keeping import names
from measuring import Measured, measured
from rows import CoresRow

MODELS = ("Phil10", "L", "2PC9", "2PC10")
PEERS = ("clusterproof", "Spin BFS")

MOST_FOR_SPIN = 20_000_000
"""With more states, each run of Spin takes minutes."""


def runs(peer: str, anchor: Anchor, cores: Sequence[int], repeat: int, seconds: float) -> dict[int, Measured]:
    """Return the fastest run on each number of cores. They take turns, so that all meet the same other processes."""
    found: dict[int, list[Measured]] = {number: [] for number in cores}
    with tempfile.TemporaryDirectory() as place:
        directory = Path(place)
        commands = {
            number: spin.on_cores(anchor, directory, number)
            if peer == "Spin BFS"
            else [*engines.command("learned", anchor), "--cores", str(number)]
            for number in cores
        }
        for _ in range(repeat):
            for number, command in commands.items():
                run = measured(command, seconds=seconds, directory=directory)
                counted = (spin if peer == "Spin BFS" else engines).counted(run.output, anchor)
                if counted != Counts(states=anchor.states, generated=anchor.generated):
                    raise WrongCountsError(f"{peer} on {anchor.name}: {counted}")
                found[number].append(run)
    return {number: min(each, key=lambda run: run.wall_seconds) for number, each in found.items()}


def rows(peer: str, anchor: Anchor, fastest: dict[int, Measured]) -> list[CoresRow]:
    """Return a row for each number of cores."""
    one = next(iter(fastest.values()))
    is_own = peer == "clusterproof"
    return [
        CoresRow(
            model=anchor.name,
            peer=peer,
            cores=number,
            cpu_seconds=run.cpu_seconds if is_own or number == 1 else None,
            wall_seconds=run.wall_seconds,
            times_faster=one.wall_seconds / run.wall_seconds,
        )
        for number, run in fastest.items()
    ]


def main() -> None:
    """Measure, print the table, and save the results if asked to."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--models", metavar="A,B", type=names(MODELS), default=list(MODELS), help="which")
    parser.add_argument("--peers", metavar="A,B", type=names(PEERS), default=list(PEERS), help="which programs")
    parser.add_argument("--repeat", metavar="N", type=int, default=3, help="how often; the fastest run counts (3)")
    parser.add_argument("--seconds", metavar="N", type=float, default=600.0, help="the limit of each run")
    keeping.add_options(parser)
    options = parser.parse_args()
    most = os.cpu_count() or 1
    cores = [1 << power for power in range(most.bit_length())]
    found: list[CoresRow] = []
    for model in options.models:
        for peer in options.peers:
            if peer == "Spin BFS" and ANCHORS[model].states > MOST_FOR_SPIN:
                continue
            missing = spin.absent() if peer == "Spin BFS" else ""
            if missing:
                found.append(CoresRow(model=model, peer=peer, cores=1, note=missing))
                continue
            fastest = runs(peer, ANCHORS[model], cores, options.repeat, options.seconds)
            found += rows(peer, ANCHORS[model], fastest)
            print(tables.as_text(tables.cores(found)), flush=True)
    keeping.keep(options, "cores.csv", found)


if __name__ == "__main__":
    main()
