"""Benchmark of `check --event all` for 21 workloads with 31 pods, with and without a quota of 50 pods."""

from __future__ import annotations

import json
import tempfile
from pathlib import Path
from typing import Any

from events import options_for, run
from measuring import stay_on_one_core
from own_nodes import words_of

REPLICAS = [2] * 10 + [1] * 11
QUOTA = {"apiVersion": "v1", "kind": "ResourceQuota", "metadata": {"name": "team"}, "spec": {"hard": {"pods": "50"}}}


def deployment(name: str, replicas: int) -> dict[str, Any]:
    """A Deployment with a readiness probe."""
    container = {"name": name, "image": f"{name}:1", "readinessProbe": {"tcpSocket": {"port": 80}}}
    template = {"metadata": {"labels": {"app": name}}, "spec": {"containers": [container]}}
    spec = {"replicas": replicas, "selector": {"matchLabels": {"app": name}}, "template": template}
    return {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": name}, "spec": spec}


def checked(title: str, objects: list[dict[str, Any]]) -> float:
    """Print the measurements of one check, and return its CPU seconds."""
    with tempfile.TemporaryDirectory() as folder:
        path, report = Path(folder, "app.yaml"), Path(folder, "report.json")
        path.write_text("\n---\n".join(map(json.dumps, objects)), encoding="utf-8")
        done = run("check", *options_for(str(path)), "--json", str(report))
        cells = json.loads(report.read_text(encoding="utf-8"))["cells"]
    print(f"{title}: {words_of(cells)} in {done.cpu_seconds:.1f} s and {done.peak_mib:.0f} MiB", flush=True)
    return done.cpu_seconds


def main() -> None:
    """Print the measurements."""
    stay_on_one_core()
    workloads = [deployment(f"app{number}", replicas) for number, replicas in enumerate(REPLICAS)]
    unit = checked("without the quota", workloads)
    seconds = checked("with the quota", [*workloads, QUOTA])
    print(f"{seconds / unit:.2f} times as long (target: all cells proved, at most 2, and below 500 MiB)")


if __name__ == "__main__":
    main()
