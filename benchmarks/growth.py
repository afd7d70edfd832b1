"""Measure how long checks of larger clusters and of more faults take: see README.md next to this file."""

from __future__ import annotations

import argparse
import json
from collections.abc import Iterator

import keeping
import tables
from engines import CLUSTERPROOF
from measuring import measured, stay_on_one_core
from rows import GrowthRow

REPLICAS = "--set deployment/hello-server.replicas={}"
ONLY_A_LOST_WORKER = "--fault stop-control-plane=0 --fault crash-container=0 --fault crash-node=1"

CURVES = {
    "replicas": (REPLICAS, (1, 2, 3, 5, 10, 20)),
    "replicas (a worker is lost, too)": (f"{REPLICAS} --fault crash-node=1", (1, 2, 3, 5, 10, 20)),
    "replicas (only a worker is lost)": (f"{REPLICAS} {ONLY_A_LOST_WORKER}", (1, 2, 3, 5, 10, 20)),
    "workers": ("--workers {}", (1, 2, 3, 5, 10)),
    "container crashes": ("--fault crash-container={}", (0, 1, 2, 3)),
}
"""The options in which a number grows, and its values. All other options have their default values."""

COMMANDS = ("check", "check --orders all")


def checked(curve: str, value: int, command: str, arguments: list[str]) -> GrowthRow:
    """Check a cluster once, for at most a minute."""
    words = [*command.split(), *arguments, "--bound", "seconds=60", "--json", "-"]
    run = measured([*CLUSTERPROOF, *words], seconds=300)
    if not run.output:
        raise SystemExit(run.errors)
    return GrowthRow(
        curve=curve,
        value=value,
        command=command,
        cpu_seconds=run.cpu_seconds,
        peak_mib=run.peak_mib,
        undetermined=sum(one["verdict"] == "UNDETERMINED" for one in json.loads(run.output)["properties"]),
    )


def rows(curve: str) -> Iterator[GrowthRow]:
    """Yield a row for each command and value, up to the first value with an UNDETERMINED answer."""
    for command in COMMANDS:
        for value in CURVES[curve][1]:
            found = checked(curve, value, command, CURVES[curve][0].format(value).split())
            yield found
            if found.undetermined:
                break


def main() -> None:
    """Measure, print the tables, and save the results if asked to."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--curves", metavar="A,B", type=keeping.names(list(CURVES)), default=list(CURVES), help="which")
    keeping.add_options(parser)
    options = parser.parse_args()
    stay_on_one_core()
    found: list[GrowthRow] = []
    for curve in options.curves:
        found += rows(curve)
        print(tables.as_text(tables.growth([one for one in found if one.curve == curve])), end="\n\n", flush=True)
    keeping.keep(options, "growth.csv", found)


if __name__ == "__main__":
    main()
