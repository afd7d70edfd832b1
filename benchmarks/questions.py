"""Measure everyday questions about one Deployment, with and without `--orders all`: see README.md in this folder."""

from __future__ import annotations

import argparse
import json
import tempfile
from pathlib import Path
from typing import Any

import keeping
import tables
from growth import COMMANDS, checked
from measuring import stay_on_one_core
from rows import GrowthRow

NO_FAULTS = {"stop-control-plane": 0, "crash-container": 0}
LOST = {"faults": NO_FAULTS | {"crash-node": 1}}
DRAIN, ROLLOUT = {"drain": "kind-worker"}, {"rollout": "deployment/web"}
AVAILABLE = {"properties": ["service-available"]}

QUESTIONS: dict[str, tuple[dict[str, Any], tuple[int, ...]]] = {
    "a worker is lost": (LOST, (2, 10)),
    "a worker is lost (service-available)": (LOST | AVAILABLE, (5,)),
    "a drain": ({"actions": [DRAIN]}, (2, 10)),
    "a rollout": ({"actions": [ROLLOUT]}, (2, 5)),
    "a drain, with the default faults": ({"actions": [DRAIN], "faults": {}}, (2,)),
    "a rollout, with the default faults": ({"actions": [ROLLOUT], "faults": {}}, (2,)),
    "a drain and a rollout": ({"actions": [DRAIN, ROLLOUT]}, (2,)),
}
"""The keys of a check file for each question, and the numbers of replicas."""


def rows(question: str, replicas: int, repeat: int) -> list[GrowthRow]:
    """Return the fastest run of each command. They take turns, and one without an answer is not repeated."""
    keys = {"manifests": str(Path(__file__).with_name("web.yaml")), "scope": {"deployment/web.replicas": replicas}}
    found: dict[str, list[GrowthRow]] = {command: [] for command in COMMANDS}
    with tempfile.TemporaryDirectory() as folder:
        path = Path(folder, "check.yaml")
        path.write_text(json.dumps({"faults": NO_FAULTS, **keys, **QUESTIONS[question][0]}), encoding="utf-8")
        for command in COMMANDS * repeat:
            if not any(row.undetermined for row in found[command]):
                found[command].append(checked(question, replicas, command, [str(path)]))
    return [min(own, key=lambda row: row.cpu_seconds) for own in found.values()]


def main() -> None:
    """Measure, print the table, and save the results if asked to."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--repeat", metavar="N", type=int, default=3, help="how often; the fastest run counts (3)")
    keeping.add_options(parser)
    options = parser.parse_args()
    stay_on_one_core()
    sizes = [(question, replicas) for question, (_, numbers) in QUESTIONS.items() for replicas in numbers]
    found = [row for size in sizes for row in rows(*size, options.repeat)]
    print(tables.as_text(tables.growth(found, tables.QUESTIONS)))
    keeping.keep(options, "questions.csv", found)


if __name__ == "__main__":
    main()
