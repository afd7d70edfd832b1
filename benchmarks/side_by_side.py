"""Compare clusterproof with other checkers, in one run on one core: see README.md next to this file."""

from __future__ import annotations

import argparse
import tempfile
from collections.abc import Sequence
from pathlib import Path

import keeping
import tables
from anchors import ANCHORS, TINY, Anchor
from attrs import define, evolve, field
from counts import WrongCountsError
from keeping import names
from measuring import Measured, TooSlowError, measured, stay_on_one_core
from peers import PEERS
from rows import Number, Row

MODELS = ("2PC5", "2PC7", "2PC8", "2PC9", "XS", "S", "L", "Phil10")
QUICK = ("2PC5", "XS")
MIN_STATES = 100_000
TITLES = {name: peer.title for name, peer in PEERS.items()}


@define(kw_only=True)
class Bench:
    """Runs the measured programs on the models."""

    seconds: float
    """The time limit of a run."""
    repeat: int
    """The best of this many runs counts."""
    slow: bool
    """Whether to include runs that take many minutes."""
    scratch: Path
    """A directory for the files of the programs."""
    tiny_mib: dict[tuple[str, str], float] = field(factory=dict)
    """The memory on the smallest model, by program and system."""
    prepared: dict[tuple[str, str], tuple[list[str], float]] = field(factory=dict)
    """The command and the CPU seconds of compiling it, by program and model."""

    def rows(self, anchor: Anchor, peers: Sequence[str]) -> list[Row]:
        """Return one row per program, measured directly after each other."""
        best: dict[str, Row] = {}
        for _ in range(self.repeat):
            for name in peers:
                row = best.get(name)
                if row is None or not row.note:
                    best[name] = min((one for one in (row, self.row(anchor, name)) if one), key=_cpu_seconds)
        return list(best.values())

    def row(self, anchor: Anchor, name: str) -> Row:
        """Run a program on a model and return its row; a note says why numbers are missing."""
        peer = PEERS[name]
        bare = Row(model=anchor.name, peer=name, states=anchor.states, generated=anchor.generated)
        note = peer.why_unavailable()
        if not note and anchor.states > peer.max_states and not self.slow:
            note = f"left out: over {peer.max_states:,} states"
        if note:
            return evolve(bare, note=note)
        try:
            tiny = self._tiny_mib(name, anchor)
            run = self.run(name, anchor)
        except TooSlowError as error:
            return evolve(bare, note=str(error))
        return evolve(
            bare,
            cpu_seconds=run.cpu_seconds,
            wall_seconds=run.wall_seconds,
            peak_mib=run.peak_mib,
            bytes_per_state=bytes_per_state(run.peak_mib - tiny, anchor.states),
            compile_cpu_seconds=self.prepared[name, anchor.name][1],
        )

    def run(self, name: str, anchor: Anchor) -> Measured:
        """Prepare a program if needed, and run it once. Raises TooSlowError, and exits if a count is wrong."""
        peer, key = PEERS[name], (name, anchor.name)
        if key not in self.prepared:
            directory = self.scratch / name / anchor.name
            directory.mkdir(parents=True)
            self.prepared[key] = peer.prepare(anchor, directory)
        run = measured(self.prepared[key][0], seconds=self.seconds, directory=self.scratch)
        try:
            peer.counted(run.output, anchor).check(anchor)
        except WrongCountsError as error:
            message = f"{error}\n{run.errors}".strip()
            raise SystemExit(f"{peer.title} on {anchor.name}: {message}") from None
        return run

    def _tiny_mib(self, name: str, anchor: Anchor) -> float:
        """Return the memory on the smallest model; the first of two runs fills the caches of compiled code."""
        key = (name, anchor.system)
        if key not in self.tiny_mib:
            self.tiny_mib[key] = min(self.run(name, TINY[anchor.system]).peak_mib for _ in range(2))
        return self.tiny_mib[key]


def bytes_per_state(mib: float, states: int) -> Number:
    """Return the memory per state, or None if there are too few states for a useful number."""
    return None if states < MIN_STATES else mib * (1 << 20) / states


def _cpu_seconds(row: Row) -> float:
    return 0.0 if row.cpu_seconds is None else row.cpu_seconds


def main() -> None:
    """Measure, print the table, and save the results if asked to."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--models", metavar="A,B", type=names(list(ANCHORS)), default=list(MODELS), help="which models")
    parser.add_argument("--peers", metavar="A,B", type=names(list(PEERS)), default=list(PEERS), help="which peers")
    parser.add_argument("--quick", action="store_true", help=f"only {' and '.join(QUICK)}")
    parser.add_argument("--slow", action="store_true", help="also the searches that take many minutes")
    parser.add_argument("--repeat", metavar="N", type=int, default=1, help="the best of N runs counts (1)")
    parser.add_argument("--seconds", metavar="N", type=float, default=600.0, help="give up a run after N s (600)")
    parser.add_argument("--out", metavar="DIR", type=Path, help="write side_by_side.csv there")
    parser.add_argument("--docs", action="store_true", help="keep the numbers in results/, and renew the tables")
    options = parser.parse_args()
    stay_on_one_core()
    rows: list[Row] = []
    with tempfile.TemporaryDirectory() as scratch:
        bench = Bench(seconds=options.seconds, repeat=options.repeat, slow=options.slow, scratch=Path(scratch))
        for name in QUICK if options.quick else options.models:
            found = bench.rows(ANCHORS[name], options.peers)
            rows += found
            print(tables.as_text(tables.side_by_side(found, TITLES)), end="\n\n", flush=True)
    keeping.keep(options, "side_by_side.csv", rows)


if __name__ == "__main__":
    main()
