"""Runs a check of events with any build of clusterproof, and prints the options, the cost and the cells."""

from __future__ import annotations

import json
import shlex
import tempfile
from collections import Counter
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any, Literal

from attrs import asdict, frozen
from measuring import Measured, measured, on_cores

BY_CPU_TIME = """
import sys, time
time.monotonic = time.process_time
from clusterproof.checker.cli import main
sys.exit(main())
"""
"""The program with limits that count CPU seconds, so that a build which shares its core loses no time."""
PATIENCE_SECONDS = 7200


@frozen
class Check:
    """One command."""

    program: Path
    """The file bin/clusterproof of a virtual environment."""
    path: Path
    options: Sequence[str] = ()
    cores: int = 1
    event: str | None = "all"
    """None if the path is a check file, or if `prove` asks its default questions."""
    report: Path | None = None
    """Where to keep the JSON report."""
    command: Literal["check", "prove"] = "check"

    @property
    def words(self) -> list[str]:
        """The arguments."""
        asked = ["-f", str(self.path), "--event", self.event] if self.event else [str(self.path)]
        return [self.command, *asked, "--cores", str(self.cores), *self.options]


@frozen(kw_only=True)
class Checked(Measured):
    """A finished check with the cells of its JSON report."""

    all_cells: Sequence[dict[str, Any]]

    @property
    def cells(self) -> list[dict[str, Any]]:
        """Those that have a verdict."""
        return [each for each in self.all_cells if each["verdict"]]

    @property
    def decided_share(self) -> float:
        """The share of the cells that are PROVED or REFUTED."""
        return sum(each["verdict"] in ("PROVED", "REFUTED") for each in self.cells) / max(len(self.cells), 1)

    def workloads_with(self, verdict: str) -> list[str]:
        """The workload of each cell with a verdict."""
        return [each["workload"] for each in self.cells if each["verdict"] == verdict]


def at_once(*checks: Check) -> list[Checked]:
    """Run some checks on one core at the same time, so that the varying speed of the machine affects all alike."""

    def by_cpu_time(check: Check) -> Checked:
        return _checked([str(check.program.with_name("python")), "-P", "-c", BY_CPU_TIME, *check.words], check.report)

    with on_cores(1), ThreadPoolExecutor(len(checks)) as threads:
        results = [*threads.map(by_cpu_time, checks)]
    for check, done in zip(checks, results, strict=True):
        _print(check, done, f"{done.cpu_seconds:.1f} CPU s")
    return results


def by_wall_clock(check: Check) -> Checked:
    """Run a check on its number of cores. Nothing else should run on the machine."""
    with on_cores(check.cores):
        done = _checked([str(check.program), *check.words], check.report)
    _print(check, done, f"{done.wall_seconds:.1f} wall s, {done.cpu_seconds:.1f} CPU s")
    return done


def _checked(command: Sequence[str], kept: Path | None) -> Checked:
    with tempfile.TemporaryDirectory() as folder:
        report = kept or Path(folder, "report.json")
        report.unlink(missing_ok=True)
        done = measured([*command, "--json", str(report)], seconds=PATIENCE_SECONDS)
        cells = json.loads(report.read_bytes()).get("cells", []) if report.exists() else []
    return Checked(**asdict(done), all_cells=cells)


def _print(check: Check, done: Checked, time: str) -> None:
    verdicts = Counter(each["verdict"] for each in done.cells)
    told = ", ".join(f"{count} {verdict}" for verdict, count in verdicts.items()) or f"no cells: {done.errors.strip()}"
    print(f"  $ {shlex.join([str(check.program), *check.words])}")
    print(f"    exit code {done.exit_code} in {time}, {done.peak_mib:.0f} MiB; {told}", flush=True)
