"""Compares builds on large inputs: their CPU time side by side, and their cells. See README.md next to this file."""

from __future__ import annotations

import argparse
import json
import statistics
import sys
import tempfile
from collections.abc import Sequence
from contextlib import chdir
from pathlib import Path

from measuring import Measured, measured, on_cores
from platform_checks import BY_CPU_TIME, PATIENCE_SECONDS, Check, Checked, at_once
from platforms import PROGRAM, print_ratio

UNTIL_THE_FIRST_CELL = """
import os
from clusterproof.checker.k8s.recovery import proving
progress_of = proving._progress_of
def leaving(searches, progress):
    count = progress_of(searches, progress)
    def on_found(*found):
        count(*found)
        if progress.cells[0]:
            print("first cell", flush=True)
            os._exit(0)
    return on_found
proving._progress_of = leaving
"""


def differing_cells(one: Checked, other: Checked) -> list[str]:
    """A line for each cell that is not the same in two reports, with the fields that differ."""
    first, second = ({(e["workload"], e["event"]): e for e in each.all_cells} for each in (one, other))
    lines = []
    for key in sorted(first.keys() | second.keys()):
        a, b = first.get(key, {}), second.get(key, {})
        if fields := {name: (a.get(name), b.get(name)) for name in a | b if a.get(name) != b.get(name)}:
            lines.append(f"{' '.join(key)}: {json.dumps(fields)}")
    return lines


def compare(path: Path, event: str | None, earlier: Sequence[Path], out: Path) -> bool:
    """Check one input with all builds. Return whether this one has the cells of the first of the others."""
    programs = enumerate((PROGRAM, *earlier))
    name = path.stem if event else path.parent.name
    now, *others = at_once(*(Check(each, path, event=event, report=out / f"{name}-{n}.json") for n, each in programs))
    for program, then in zip(earlier, others, strict=True):
        print_ratio(f"CPU time, beside {program}", now.cpu_seconds, then.cpu_seconds)
        lines = differing_cells(now, then)
        print(f"  => {len(lines)} of {len(now.all_cells)} cells differ", *lines[:10], sep="\n     ", flush=True)
    return bool(now.all_cells) and not (others and differing_cells(now, others[0]))


def compare_charts(charts: Sequence[Path], earlier: Sequence[Path], out: Path) -> bool:
    """Run `prove` on each chart with all builds. Return whether this one has the cells of the first of the others."""

    def proved(chart: Path) -> list[Checked]:
        reports = ((each, out / f"{chart.stem}-{n}.json") for n, each in enumerate((PROGRAM, *earlier)))
        return at_once(*(Check(each, chart, event=None, report=report, command="prove") for each, report in reports))

    now, *others = zip(*map(proved, charts), strict=True)
    differences = []
    for program, then in zip(earlier, others, strict=True):
        print_ratio(f"CPU time, beside {program}", *(sum(each.cpu_seconds for each in own) for own in (now, then)))
        pairs = zip(charts, now, then, strict=True)
        lines = [f"{chart.stem}: {line}" for chart, one, other in pairs for line in differing_cells(one, other)]
        print(f"  => {len(lines)} of {sum(len(each.all_cells) for each in now)} cells differ", *lines, sep="\n     ")
        differences.append(lines)
    return all(each.all_cells for each in now) and not (differences and differences[0])


def until_the_first_cell(program: Path, dump: Path) -> Measured:
    """Check the loss of a worker until one cell is done."""
    words = Check(program, dump, event="worker-lost").words
    command = [str(program.with_name("python")), "-P", "-c", UNTIL_THE_FIRST_CELL + BY_CPU_TIME, *words]
    with on_cores(1):
        done = measured(command, seconds=PATIENCE_SECONDS)
    if done.output != "first cell\n":
        raise SystemExit(f"{dump} has given no cell: {done.errors}")
    print(f"  {program}, {dump.name}: first cell in {done.cpu_seconds:.1f} CPU s, {done.peak_mib:.0f} MiB", flush=True)
    return done


def print_growth(program: Path, small: Path, large: Path) -> None:
    """The small dump runs before and after the large one, because the speed of a machine varies."""
    before, done, after = (until_the_first_cell(program, each).cpu_seconds for each in (small, large, small))
    print_ratio(f"CPU time, beside {small.name}", done, statistics.mean((before, after)))


def main() -> None:
    """Print the measurements. The exit code is 1 if cells are missing or differ."""

    def path(text: str) -> Path:
        return Path(text).absolute()

    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--before", nargs="+", type=path, default=[], metavar="PROGRAM", help="the other builds")
    parser.add_argument("--folders", nargs="+", type=path, default=[], metavar="DIR", help="for --event all")
    parser.add_argument("--dumps", nargs="+", type=path, default=[], metavar="FILE", help="for --event worker-lost")
    parser.add_argument("--check-files", nargs="+", type=path, default=[], metavar="FILE", help="with their events")
    parser.add_argument("--charts", nargs="+", type=path, default=[], metavar="FILE", help="for prove, one by one")
    parser.add_argument("--first-cell", nargs=2, type=path, metavar=("SMALL", "LARGE"), help="two dumps")
    parser.add_argument("--out", type=path, required=True, metavar="DIR", help="where to keep the JSON reports")
    options = parser.parse_args()
    options.out.mkdir(parents=True, exist_ok=True)
    rows = {"all": options.folders, "worker-lost": options.dumps, None: options.check_files}
    with tempfile.TemporaryDirectory() as scratch, chdir(scratch):
        are_equal = [compare(each, event, options.before, options.out) for event in rows for each in rows[event]]
        if options.charts:
            are_equal.append(compare_charts(options.charts, options.before, options.out))
        for program in (PROGRAM, *options.before) if options.first_cell else ():
            print_growth(program, *options.first_cell)
    sys.exit(0 if all(are_equal) else 1)


if __name__ == "__main__":
    main()
