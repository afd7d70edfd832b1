"""Benchmark of `check --event all` on a whole platform: rendered charts, which it takes as arguments, together."""

from __future__ import annotations

import argparse
import json
import shutil
import statistics
import subprocess
import tempfile
from collections import Counter
from collections.abc import Sequence
from contextlib import chdir
from pathlib import Path
from typing import Any

import yaml
from events import run
from measuring import stay_on_one_core

ROWS = ("singly", "folder", "webhook", "from", "workloads", "bound")
TARGETS = {
    ("folder", "singly"): 1,
    ("webhook", "singly"): 3,
    ("from", "folder"): 0.1,
    ("120 workloads", "12 workloads"): 12,
}
"""The largest ratios of CPU times."""


def application(name: str) -> list[dict[str, Any]]:
    """A Deployment of two pods with a Service and a budget, in a namespace of its own."""
    metadata, labels = {"name": name, "namespace": name}, {"app": name}
    container = {"name": "main", "image": f"{name}:1", "ports": [{"containerPort": 443}]}
    template = {"metadata": {"labels": labels}, "spec": {"containers": [container]}}
    specs = {
        ("apps/v1", "Deployment"): {"replicas": 2, "selector": {"matchLabels": labels}, "template": template},
        ("v1", "Service"): {"selector": labels, "ports": [{"port": 443}]},
        ("policy/v1", "PodDisruptionBudget"): {"selector": {"matchLabels": labels}, "maxUnavailable": 1},
    }
    return [
        {"apiVersion": api, "kind": kind, "metadata": metadata, "spec": spec} for (api, kind), spec in specs.items()
    ]


def webhook(name: str) -> list[dict[str, Any]]:
    """An application whose webhook fails closed for the pods of all other namespaces."""
    others = {"key": "kubernetes.io/metadata.name", "operator": "NotIn", "values": [name]}
    hook = {
        "name": "pods.example.com",
        "clientConfig": {"service": {"namespace": name, "name": name}},
        "rules": [{"apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["pods"]}],
        "namespaceSelector": {"matchExpressions": [others]},
        "failurePolicy": "Fail",
        "sideEffects": "None",
        "admissionReviewVersions": ["v1"],
    }
    kind = {"apiVersion": "admissionregistration.k8s.io/v1", "kind": "ValidatingWebhookConfiguration"}
    return [*application(name), {**kind, "metadata": {"name": name}, "webhooks": [hook]}]


def write_folders(charts: Sequence[Path]) -> None:
    """Write a folder for each input into the current directory."""
    for folder in ("folder", "webhook", "from"):
        Path(folder).mkdir()
        for chart in charts:
            shutil.copy(chart, folder)
    Path("webhook/guard.yaml").write_text(yaml.safe_dump_all(webhook("guard")))
    for count in (12, 120):
        Path(f"{count} workloads").mkdir()
        for number in range(count):
            Path(f"{count} workloads/app{number}.yaml").write_text(yaml.safe_dump_all(application(f"app{number}")))


def change_a_budget(folder: Path) -> None:
    """Commit a folder, and then let its first budget with a maxUnavailable of 1 allow 2."""
    author = ("-c", "user.name=benchmark", "-c", "user.email=benchmark@example.com")
    for words in (("init", "-q"), ("add", "."), (*author, "commit", "-qm", "Add the charts")):
        subprocess.run(["git", *words], check=True)
    for file in sorted(folder.iterdir()):
        objects = [*filter(None, yaml.safe_load_all(file.read_text()))]
        for each in objects:
            if each["kind"] == "PodDisruptionBudget" and each["spec"].get("maxUnavailable") == 1:
                each["spec"]["maxUnavailable"] = 2
                file.write_text(yaml.safe_dump_all(objects, sort_keys=False))
                return
    raise SystemExit("no chart has a budget with maxUnavailable: 1")


def checked(path: str, *options: str) -> float:
    """Check a path, print a line, and return the CPU seconds."""
    report = Path("report.json")
    report.unlink(missing_ok=True)
    patient = ("--bound", "seconds=600")  # otherwise a check ends a minute after its first finding
    done = run("check", "-f", path, "--event", "all", "--json", str(report), *patient, *options)
    cells = json.loads(report.read_text()).get("cells", []) if report.exists() else []
    verdicts = Counter(each["verdict"] for each in cells if each["verdict"])
    told = ", ".join(f"{count} {verdict}" for verdict, count in verdicts.items()) or f"no cells: {done.errors.strip()}"
    cost = f"{done.cpu_seconds:.1f} s, {done.peak_mib:.0f} MiB"
    print(f"{' '.join([Path(path).stem, *options])}: exit code {done.exit_code} in {cost}; {told}", flush=True)
    return done.cpu_seconds


def measure(charts: Sequence[Path], rows: Sequence[str]) -> dict[str, float]:
    """The CPU seconds of the inputs of some rows."""
    write_folders(charts)
    seconds = {name: checked(name) for name in ("folder", "webhook") if name in rows}
    if "singly" in rows:
        singly = [checked(str(each)) for each in charts]
        seconds["singly"] = sum(singly)
        print(f"singly: {sum(singly):.1f} s together, median {statistics.median(singly):.1f} s")
    if "from" in rows:
        change_a_budget(Path("from"))
        seconds["from"] = checked("from", "--from", "HEAD")
    if "workloads" in rows:
        seconds |= {name: checked(name) for name in ("12 workloads", "120 workloads")}
    if "bound" in rows:
        slowest = max(checked(name, "--bound", "seconds=10") for name in ("folder", "webhook", "120 workloads"))
        print(f"the last report under a bound of 10 s: after {slowest:.1f} s (target: 15)")
    return seconds


def main() -> None:
    """Print the measurements."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("charts", nargs="+", type=lambda text: Path(text).resolve(), metavar="FILE")
    parser.add_argument("--rows", nargs="+", choices=ROWS, default=ROWS)
    options = parser.parse_args()
    stay_on_one_core()
    with tempfile.TemporaryDirectory() as scratch, chdir(scratch):
        seconds = measure(options.charts, options.rows)
    for (name, other), target in TARGETS.items():
        if name in seconds and other in seconds:
            print(f"{name} / {other}: {seconds[name] / seconds[other]:.2f} (target: {target})")


if __name__ == "__main__":
    main()
