"""Benchmark of the drill: CPU seconds and memory with all events and fixes, beside an earlier release if asked to."""

from __future__ import annotations

import argparse
import sys
import tempfile
from pathlib import Path

from large_clusters import application, node, write_list
from measuring import Measured, measured, stay_on_one_core

SIZES = ((120, 60), (300, 60))
LARGEST = (1000, 200)
"""Deployments and nodes."""
SECONDS = 7200


def generated(deployments: int, nodes: int, folder: Path) -> list[str]:
    """Write the manifests of a cluster and its nodes, and return the arguments that name them."""
    manifests, listed = folder / f"{deployments}.yaml", folder / f"nodes-{nodes}.yaml"
    objects = (each for number in range(deployments) for each in application(number, nodes))
    write_list(manifests, [each for each in objects if each["kind"] in ("Deployment", "Service")])
    large = {"cpu": "32", "memory": "128Gi", "pods": "234"}
    write_list(listed, [each | {"status": {"allocatable": large}} for each in map(node, range(nodes))])
    return ["-f", str(manifests), "--nodes", str(listed)]


def drilled(program: str, words: list[str]) -> Measured:
    """Measure a drill on one core."""
    ran = measured([program, "drill", *words, "--cores", "1"], seconds=SECONDS)
    if ran.exit_code not in (0, 1):
        raise SystemExit(ran.errors or ran.output)
    return ran


def main() -> None:
    """Print the table."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("earlier", nargs="?", help="the program clusterproof of the release to compare with")
    parser.add_argument("-f", dest="folders", action="append", default=[], help="also these manifests")
    parser.add_argument("--largest", action="store_true", help=f"also {LARGEST[0]:,} Deployments")
    options = parser.parse_args()
    stay_on_one_core()
    program = str(Path(sys.executable).with_name("clusterproof"))
    print("| input | CPU seconds | peak MiB | earlier: CPU seconds | ratio |\n|---|---|---|---|---|")
    with tempfile.TemporaryDirectory() as folder:
        inputs = {"the built-in shop": [], **{Path(each).name: ["-f", each] for each in options.folders}}
        for size in (*SIZES, *([LARGEST] if options.largest else [])):
            inputs["{:,} Deployments on {} nodes".format(*size)] = generated(*size, Path(folder))
        for name, words in inputs.items():
            now, compared = drilled(program, words), "- | -"
            if options.earlier:
                then = drilled(options.earlier, words)
                compared = f"{then.cpu_seconds:.1f} | {now.cpu_seconds / then.cpu_seconds:.2f}"
            print(f"| {name} | {now.cpu_seconds:.1f} | {now.peak_mib:.0f} | {compared} |", flush=True)


if __name__ == "__main__":
    main()
