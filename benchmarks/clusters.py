"""Measure the manual's table of clusters: `prove` and `drill` on charts and dumps. See README.md next to this file."""

from __future__ import annotations

import argparse
import lzma
import statistics
import tempfile
from collections.abc import Iterator
from contextlib import chdir
from pathlib import Path

import capacity
from drill import drilled
from measuring import Measured, stay_on_one_core
from platform_checks import Check, Checked, at_once
from platforms import PROGRAM
from varied_dumps import DUMPS


def proved(path: Path, *options: str) -> Checked:
    """Measure `prove` with its default questions."""
    (done,) = at_once(Check(PROGRAM, path, options, event=None, command="prove"))
    if not done.cells:
        raise SystemExit(f"{path} has given no cell: {done.errors}")
    return done


def unpacked(name: str) -> Path:
    """Write a dump of dumps/ into the current folder."""
    Path(name).write_bytes(lzma.decompress((DUMPS / f"{name}.xz").read_bytes()))
    return Path(name)


def row(title: str, done: Measured) -> str:
    """A line of the table."""
    return f"| {title} | {done.cpu_seconds:.1f} | {done.peak_mib:.0f} |"


def rows_of_charts(charts: list[Path]) -> Iterator[str]:
    """The median and the slowest of the charts, each of which is checked alone."""
    found = {each.stem: proved(each) for each in charts}
    seconds = statistics.median(each.cpu_seconds for each in found.values())
    mib = statistics.median(each.peak_mib for each in found.values())
    yield f"| prove: the median of {len(found)} charts | {seconds:.1f} | {mib:.0f} |"
    slowest = max(found, key=lambda name: found[name].cpu_seconds)
    yield row(f"prove: the slowest chart, {slowest}", found[slowest])


def rows_of_dumps() -> Iterator[str]:
    """The proofs and the drills of the two generated dumps."""
    small, large = unpacked("pods-300.yaml"), unpacked("pods-3000.yaml")
    yield row("prove --bound states=20000: 300 pods", proved(small, "--bound", "states=20000"))
    answer = capacity.run(capacity.END_AT_THE_ANSWER + capacity.CHECK, "prove", str(large), *capacity.OPTIONS)
    assert answer.exit_code == 0, answer.errors
    yield row("prove, until its answer about capacity: 3,000 pods", answer)
    yield row("drill: 300 pods", drilled(str(PROGRAM), ["-f", str(small)]))
    yield row("drill --drain: 3,000 pods", drilled(str(PROGRAM), ["-f", str(large), "--drain", "w-3"]))


def main() -> None:
    """Print each check when it ends, and then the table."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("charts", nargs="+", type=Path, help="rendered charts")
    parser.add_argument("--boutique", type=Path, required=True, metavar="PATH", help="the manifests of Online Boutique")
    options = parser.parse_args()
    charts, boutique = [each.absolute() for each in options.charts], options.boutique.absolute()
    stay_on_one_core()
    with tempfile.TemporaryDirectory() as scratch, chdir(scratch):
        proved(Path("hello-server"))  # fills the caches of compiled code
        rows = [*rows_of_charts(charts), row("drill: Online Boutique", drilled(str(PROGRAM), ["-f", str(boutique)]))]
        rows += rows_of_dumps()
    print("| what | CPU seconds | peak MiB |", "|---|---:|---:|", *rows, sep="\n")


if __name__ == "__main__":
    main()
