"""Benchmark of `check --event all` for Online Boutique on three described nodes, beside assumed nodes."""

from __future__ import annotations

import argparse
import json
import tempfile
from collections import Counter
from pathlib import Path
from typing import Any

from events import options_for, run
from measuring import stay_on_one_core

from clusterproof.models.kubernetes.decisions.scheduling.requests import pod_requests
from clusterproof.models.kubernetes.manifests import load_manifests
from clusterproof.models.kubernetes.setup.workloads import replicas_of, template_of, workloads_of

NODES = 3
LOADS = {40: "", 85: " (target: all)"}
"""The requests at rest, in percent of the CPU and the memory of the nodes, and the target for the refuted rollouts."""


def requests_at_rest(path: str) -> Counter[str]:
    """The requests of all replicas."""
    total = Counter[str]()
    for workload in workloads_of(load_manifests([path])):
        for _ in range(replicas_of(workload) or 0):
            total.update(pod_requests(template_of(workload).spec))
    return total


def node(number: int, requests: Counter[str], load: int) -> dict[str, Any]:
    """A worker with its share of the room. The workers differ by a few KiB and by a label, as real ones do."""
    name, share = f"ip-10-0-1-{number + 100}", 100 / load / NODES
    labels = {
        "kubernetes.io/hostname": name,
        "kubernetes.io/os": "linux",
        "topology.kubernetes.io/zone": "zone-a",
        "example.com/instance": f"i-{number}",
    }
    cpu, memory = requests["cpu"] * share, requests["memory"] * share / 1024 + 4 * number
    status = {"allocatable": {"cpu": f"{cpu:.0f}m", "memory": f"{memory:.0f}Ki", "pods": "110"}}
    return {"apiVersion": "v1", "kind": "Node", "metadata": {"name": name, "labels": labels}, "status": status}


def checked(path: str, folder: Path, *options: str) -> tuple[float, list[dict[str, Any]]]:
    """The CPU seconds of a check, and its cells."""
    report = folder / "report.json"
    report.unlink(missing_ok=True)
    done = run("check", *options_for(path), *options, "--json", str(report))
    return done.cpu_seconds, json.loads(report.read_text(encoding="utf-8"))["cells"]


def words_of(cells: list[dict[str, Any]]) -> str:
    """How many cells are decided, and how many have each word."""
    decided = sum(each["verdict"] in ("PROVED", "REFUTED") for each in cells)
    words = "; ".join(f"{number} {word}" for word, number in Counter(each["shown"] for each in cells).most_common())
    return f"{decided} of {len(cells)} cells decided ({words})"


def main() -> None:
    """Print the measurements."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("manifests", help="the manifests of Online Boutique")
    path = parser.parse_args().manifests
    stay_on_one_core()
    requests = requests_at_rest(path)
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        unit, cells = checked(path, folder)
        print(f"assumed nodes: {words_of(cells)} in {unit:.1f} s", flush=True)
        for load, target in LOADS.items():
            nodes = {"apiVersion": "v1", "kind": "List", "items": [node(n, requests, load) for n in range(NODES)]}
            (folder / "nodes.json").write_text(json.dumps(nodes), encoding="utf-8")
            seconds, cells = checked(path, folder, "--nodes", str(folder / "nodes.json"))
            rollouts = [each["verdict"] for each in cells if each["event"] == "rollout"]
            print(
                f"{NODES} nodes at {load}%: {words_of(cells)} in {seconds:.1f} s,",
                f"{seconds / unit:.2f} times as long (target: all, and 2);",
                f"{rollouts.count('REFUTED')} of {len(rollouts)} rollouts REFUTED{target}",
                flush=True,
            )


if __name__ == "__main__":
    main()
