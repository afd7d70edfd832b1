"""Benchmark of the answer about capacity: its time beside that of loading the dump, and of the whole check."""

from __future__ import annotations

import argparse
import sys

from measuring import Measured, measured, stay_on_one_core

SECONDS = 900
LOAD = "import sys; from clusterproof.models.kubernetes.manifests import load_manifests; load_manifests(sys.argv[1:])"
CHECK = "import sys; from clusterproof.checker.cli import main; sys.exit(main(sys.argv[1:]))"
END_AT_THE_ANSWER = (
    "import os; from clusterproof.checker.reports.terminal.progress import ProgressLine; "
    "ProgressLine.capacity = lambda _, found: (print(found.worst.fit.value, flush=True), os._exit(0)); "
)


def run(program: str, *arguments: str) -> Measured:
    """Measure a whole Python process."""
    return measured([sys.executable, "-c", program, *arguments], seconds=SECONDS)


def main() -> None:
    """Print a line for each dump."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("dumps", nargs="+", help="files with Nodes, workloads and Pods")
    options = parser.parse_args()
    stay_on_one_core()
    for dump in options.dumps:
        words = ["check", "-f", dump, "--event=worker-lost", "--cores=1", "--try-fixes=off"]
        load, answer = run(LOAD, dump), run(END_AT_THE_ANSWER + CHECK, *words)
        assert load.exit_code == answer.exit_code == 0, load.errors + answer.errors
        fit, ratio = answer.output.strip(), answer.cpu_seconds / load.cpu_seconds
        print(f"{dump}: {fit} after {answer.cpu_seconds:.1f} CPU s, in {answer.peak_mib:.0f} MiB (target: 1536)")
        print(f"  {ratio:.1f} times the {load.cpu_seconds:.1f} s of loading it (target: 3)")
        if fit == "does not fit":
            seconds = run(CHECK, *words).cpu_seconds
            print(f"  with its trace: {seconds:.1f} s, or {seconds / answer.cpu_seconds:.1f} answers (target: 5)")


if __name__ == "__main__":
    main()
