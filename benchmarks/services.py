"""Benchmark of `service-available` under an event and an outage of the control plane: see README.md in this folder."""

from __future__ import annotations

import argparse
import json
import math
import statistics
import tempfile
from collections.abc import Sequence
from contextlib import chdir
from itertools import product
from pathlib import Path
from typing import Any

import keeping
import yaml
from events import cost, run
from measuring import TICK_ERROR, TooSlowError, stay_on_one_core
from platforms import PROGRAM

EXAMPLE = "hello-server"
EVENTS = ("rollout", "container-crash", "drain", "worker-lost")
QUESTION = ("--fault=stop-control-plane=1", "--property=service-available")
MAX_UNITS = 6
"""A cell counts as decided if its command ends within this time. A longer run is stopped soon after."""
DECIDED = ("PROVED", "REFUTED")


def application(
    replicas: int, *, kind: str = "Deployment", pre_stop: int = 5, placement: str = "", surges: bool = True
) -> list[dict[str, Any]]:
    """A workload with a probe, a preStop hook, a Service, and a budget that allows one eviction at a time.

    placement: "apart" for a required anti-affinity, or "spread" for a required spread over the nodes.
    surges: whether a rollout of a Deployment may start a new pod before it stops an old one.
    """
    labels = {"app": "web"}
    selector = {"matchLabels": labels}
    container = {
        "name": "web",
        "image": "web:1",
        "ports": [{"containerPort": 8080}],
        "readinessProbe": {"httpGet": {"path": "/ready", "port": 8080}, "initialDelaySeconds": 5, "periodSeconds": 5},
        "lifecycle": {"preStop": {"sleep": {"seconds": pre_stop}}},
    }
    pod: dict[str, Any] = {"containers": [container]}
    near = {"labelSelector": selector, "topologyKey": "kubernetes.io/hostname"}
    if placement == "apart":
        pod["affinity"] = {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [near]}}
    elif placement == "spread":
        pod["topologySpreadConstraints"] = [near | {"maxSkew": 1, "whenUnsatisfiable": "DoNotSchedule"}]
    workload = {"replicas": replicas, "selector": selector, "template": {"metadata": {"labels": labels}, "spec": pod}}
    if kind == "StatefulSet":
        workload["serviceName"] = "web"
    if not surges:
        workload["strategy"] = {"rollingUpdate": {"maxSurge": 0, "maxUnavailable": 1}}
    budget = {"minAvailable": 1} if replicas == 2 else {"maxUnavailable": 1}
    specs = {
        ("apps/v1", kind): workload,
        ("v1", "Service"): {"selector": labels, "ports": [{"port": 80, "targetPort": 8080}]},
        ("policy/v1", "PodDisruptionBudget"): budget | {"selector": selector},
    }
    return [
        {"apiVersion": api, "kind": each, "metadata": {"name": "web"}, "spec": spec}
        for (api, each), spec in specs.items()
    ]


APPLICATIONS = {
    "two": application(2, placement="apart", surges=False),
    "three": application(3, placement="spread"),
    "five": application(5, pre_stop=10),
    "set": application(3, kind="StatefulSet", placement="apart"),
}
"""Each is written to a file of its name."""


def verdict_of(program: Path, unit: float, *words: str) -> str:
    """Ask the question with a command, and print its cost. Return the verdict, or nothing if it was not decided."""
    limit, python, title = MAX_UNITS * unit, str(program.with_name("python")), " ".join(words)
    try:
        done = run(*words, *QUESTION, "--json=-", python=python, cpu_seconds=math.ceil(TICK_ERROR * limit))
    except TooSlowError:
        print(f"  {title}: no answer in {MAX_UNITS} units", flush=True)
        return ""
    if not done.output:
        raise SystemExit(f"{title} has given no report, and the exit code {done.exit_code}. {done.errors}")
    (cell,) = json.loads(done.output)["cells"]
    print(f"  {title}: {cell['shown']} in {cost(done, unit)}", flush=True)
    return str(cell["verdict"]) if cell["verdict"] in DECIDED and done.cpu_seconds <= limit else ""


def verdicts_of(program: Path, unit: float, cells: Sequence[tuple[str, str]]) -> dict[tuple[str, str], str]:
    """Print the measurements of one build. Return the verdict of each application and event that it has decided."""
    print(program)
    for name, event in cells:
        if name == EXAMPLE and event in ("rollout", "drain"):
            verdict_of(program, unit, "check", EXAMPLE, f"--event={event}")
    found = {(name, event): verdict_of(program, unit, "prove", name, f"--event={event}") for name, event in cells}
    decided = {cell: verdict for cell, verdict in found.items() if verdict}
    print(f"  => {len(decided)} of {len(cells)} cells decided within {MAX_UNITS} units")
    return decided


def main() -> None:
    """Print the measurements. The exit code is 1 if two builds give a cell different verdicts."""
    names = [EXAMPLE, *APPLICATIONS]
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--before", type=Path, metavar="PROGRAM", help="the program clusterproof of another build")
    parser.add_argument("--applications", metavar="A,B", type=keeping.names(names), default=names, help="which")
    parser.add_argument("--events", metavar="A,B", type=keeping.names(list(EVENTS)), default=EVENTS, help="which")
    options = parser.parse_args()
    before, cells = options.before and options.before.absolute(), [*product(options.applications, options.events)]
    stay_on_one_core()
    with tempfile.TemporaryDirectory() as scratch, chdir(scratch):
        for name, objects in APPLICATIONS.items():
            Path(name).write_text(yaml.safe_dump_all(objects), encoding="utf-8")
        unit = statistics.median(run("prove", EXAMPLE).cpu_seconds for _ in range(3))
        print(f"unit: {unit:.1f} s. Targets: PROVED in 2 units and 200 MiB for each check, and 19 of 20 cells")
        now = verdicts_of(PROGRAM, unit, cells)
        then = verdicts_of(before, unit, cells) if before else {}
    if changed := [" ".join(cell) for cell in then if now.get(cell, then[cell]) != then[cell]]:
        raise SystemExit(f"These verdicts differ: {', '.join(changed)}")


if __name__ == "__main__":
    main()
