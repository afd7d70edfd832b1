"""Measure how busy commands keep the cores: see README.md next to this file."""

from __future__ import annotations

import argparse
import json
import tempfile
from pathlib import Path
from typing import Any

import keeping
import tables
from cores import fastest_of, numbers_of_cores, rows
from engines import CLUSTERPROOF

WORKLOADS = 10


def workload(number: int) -> list[dict[str, Any]]:
    """Return a Deployment with a Service. No two are alike, because a drill looks at equal ones only once."""
    name, labels = f"app{number}", {"app": f"app{number}"}
    container = {
        "name": name,
        "image": name,
        "readinessProbe": {"tcpSocket": {"port": 80}, "periodSeconds": 2 + number},
    }
    template = {"metadata": {"labels": labels}, "spec": {"containers": [container]}}
    pods = {"replicas": 1 + number % 3, "selector": {"matchLabels": labels}, "template": template}
    service = {"selector": labels, "ports": [{"port": 80}]}
    return [
        {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": name}, "spec": pods},
        {"apiVersion": "v1", "kind": "Service", "metadata": {"name": name}, "spec": service},
    ]


COMMANDS = {
    "the built-in check": ["check"],
    "the same with three container crashes": ["check", "--fault", "crash-container=3"],
    "a drill of ten workloads": ["drill", "-f", "workloads.yaml"],
}


def main() -> None:
    """Measure, print the table, and save the results if asked to."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--repeat", metavar="N", type=int, default=3, help="how often; the fastest run counts (3)")
    keeping.add_options(parser)
    options = parser.parse_args()
    found = []
    with tempfile.TemporaryDirectory() as folder:
        documents = (json.dumps(each) for number in range(WORKLOADS) for each in workload(number))
        Path(folder, "workloads.yaml").write_text("\n---\n".join(documents), encoding="utf-8")
        for name, words in COMMANDS.items():
            commands = {number: [*CLUSTERPROOF, *words, "--cores", str(number)] for number in numbers_of_cores()}
            fastest = fastest_of(commands, options.repeat, 600.0, Path(folder))
            failed = [run.errors or run.output for run in fastest.values() if run.exit_code > 1]
            if failed:
                raise SystemExit(failed[0])
            found += rows("clusterproof", name, fastest)
    print(tables.as_text(tables.cores(found)))
    keeping.keep(options, "commands.csv", found)


if __name__ == "__main__":
    main()
