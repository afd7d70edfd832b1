"""Benchmark of the answer about capacity: its time beside that of loading the dump, and of the whole check."""

from __future__ import annotations

import argparse
import sys
import tempfile
from itertools import count
from pathlib import Path

from large_clusters import application, node, write_list
from measuring import Measured, measured, stay_on_one_core

SECONDS = 900
NODES, PODS_PER_NODE = (100, 300), 12
OPTIONS = ("--event=worker-lost", "--cores=1", "--try-fixes=off")
LOAD = "import sys; from clusterproof.models.kubernetes.manifests import load_manifests; load_manifests(sys.argv[1:])"
CHECK = "import sys; from clusterproof.checker.cli import main; sys.exit(main(sys.argv[1:]))"
END_AT_THE_ANSWER = (
    "import os; from clusterproof.checker.reports.terminal.progress import ProgressLine; "
    "ProgressLine.capacity = lambda _, found: (print(found.worst.fit.value, flush=True), os._exit(0)); "
)


def run(program: str, *arguments: str) -> Measured:
    """Measure a whole Python process."""
    return measured([sys.executable, "-c", program, *arguments], seconds=SECONDS)


def write_dump(path: Path, nodes: int) -> None:
    """Write evenly loaded workers with Deployments, of which half keep apart or spread over zones."""
    ready = {"conditions": [{"type": "Ready", "status": "True"}]}
    items = [node(number) | {"spec": {}} for number in range(nodes)]
    for each in items:
        each["status"] |= {**ready, "images": []}
    numbers, placed = count(), 0
    while placed < PODS_PER_NODE * nodes:
        deployment, *others = application(next(numbers), nodes)
        deployment["spec"]["template"]["spec"]["containers"][0].pop("env")
        items.append(deployment)
        for pod in (each for each in others if each["kind"] == "Pod"):
            pod["metadata"]["labels"] = deployment["spec"]["selector"]["matchLabels"] | {"pod-template-hash": "4"}
            pod["spec"]["nodeName"] = f"node-{placed % nodes}"
            pod["status"] |= ready
            items.append(pod)
            placed += 1
    write_list(path, items)


def print_growth() -> None:
    """Print the time of the answer for a small and a large cluster, and their ratio."""
    seconds = []
    for nodes in NODES:
        with tempfile.TemporaryDirectory() as folder:
            write_dump(dump := Path(folder, "dump.yaml"), nodes)
            answer = run(END_AT_THE_ANSWER + CHECK, "check", "-f", str(dump), *OPTIONS)
        assert answer.exit_code == 0, answer.errors
        seconds.append(answer.cpu_seconds)
        print(f"{nodes} nodes: {answer.output.strip()} after {seconds[-1]:.1f} CPU s, in {answer.peak_mib:.0f} MiB")
    print(f"ratio: {seconds[-1] / seconds[0]:.1f} (target: 3.5)")


def main() -> None:
    """Print a line for each dump."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument(
        "dumps", nargs="*", help="files with Nodes, workloads and Pods; without any, measure the growth"
    )
    options = parser.parse_args()
    stay_on_one_core()
    if not options.dumps:
        print_growth()
    for dump in options.dumps:
        words = ["check", "-f", dump, *OPTIONS]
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
