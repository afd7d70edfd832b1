"""Benchmark of `check --event all` on rendered charts, which it takes as arguments, and on large workloads."""

from __future__ import annotations

import argparse
import json
import statistics
import tempfile
from pathlib import Path
from typing import Any

import yaml
from events import cost, run
from measuring import Measured, stay_on_one_core
from platforms import application


def workload(kind: str, replicas: int, *, apart: bool = False, most: int = 0) -> list[dict[str, Any]]:
    """A workload with a probe, a Service and a budget. A StatefulSet has disks. most: the limit of its autoscaler."""
    first, *others = application("app")
    spec, pod = first["spec"], first["spec"]["template"]["spec"]
    first["kind"], spec["replicas"] = kind, replicas
    pod["containers"][0] |= {"readinessProbe": {"tcpSocket": {"port": 443}}, "resources": {"requests": {"cpu": "1"}}}
    if kind == "StatefulSet":
        disk = {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}
        spec |= {"serviceName": "app", "volumeClaimTemplates": [{"metadata": {"name": "data"}, "spec": disk}]}
    if apart:
        term = {"labelSelector": spec["selector"], "topologyKey": "kubernetes.io/hostname"}
        pod["affinity"] = {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [term]}}
    if most:
        target = {"apiVersion": "apps/v1", "kind": kind, "name": "app"}
        scaling = {"scaleTargetRef": target, "minReplicas": replicas, "maxReplicas": most}
        others.append({**first, "apiVersion": "autoscaling/v2", "kind": "HorizontalPodAutoscaler", "spec": scaling})
    return [first, *others]


WORKLOADS = {
    "a Deployment of ten (target: 4)": workload("Deployment", 10),
    "a StatefulSet of ten with anti-affinity (target: 4)": workload("StatefulSet", 10, apart=True),
    "an autoscaled StatefulSet of three (target: 2)": workload("StatefulSet", 3, most=10),
}


def checked(name: str, path: Path, unit: float, scratch: Path) -> Measured:
    """Check one file, and print its line."""
    result = scratch / "result.json"
    done = run("check", "-f", str(path), "--event", "all", "--json", str(result))
    undecided = sum(each["verdict"] == "UNDETERMINED" for each in json.loads(result.read_bytes())["cells"])
    result.unlink()
    print(f"{name}: exit code {done.exit_code}, {undecided} cells undecided, {cost(done, unit)}", flush=True)
    return done


def main() -> None:
    """Print the measurements."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("charts", nargs="*", type=Path)
    parser.add_argument("--unit", required=True, help="the rendered chart of Grafana")
    parser.add_argument("--before", required=True, metavar="PYTHON", help="the Python of release 0.4.0")
    options = parser.parse_args()
    stay_on_one_core()
    units = (run("check", "-f", options.unit, "--event", "all", python=options.before) for _ in range(3))
    unit = statistics.median(each.cpu_seconds for each in units)
    print(f"unit: {unit:.1f} s")
    with tempfile.TemporaryDirectory() as folder:
        scratch = Path(folder)
        for name, objects in WORKLOADS.items():
            (scratch / "app.yaml").write_text(yaml.safe_dump_all(objects), encoding="utf-8")
            checked(name, scratch / "app.yaml", unit, scratch)
        charts = [checked(each.stem, each, unit, scratch) for each in options.charts]
    if times := [each.cpu_seconds / unit for each in charts]:
        print(f"median: {statistics.median(times):.2f} units (target: 1); slowest: {max(times):.2f} (target: 4)")
        print(f"most memory: {max(each.peak_mib for each in charts):.0f} MiB (target: 300)")


if __name__ == "__main__":
    main()
