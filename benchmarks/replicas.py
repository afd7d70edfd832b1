"""Benchmark of many replicas, beside an earlier release. The unit is its check of 3 replicas on 3 workers."""

from __future__ import annotations

import argparse
import sys
import tempfile
from pathlib import Path

from measuring import Measured, TooSlowError, measured_within, stay_on_one_core

WORKLOAD = """
apiVersion: apps/v1
kind: KIND
metadata: {name: NAME}
spec:
  replicas: REPLICAS
  selector: {matchLabels: {app: NAME}}
  MORE
  template:
    metadata: {labels: {app: NAME}}
    spec:
      RULE
      containers:
      - name: main
        image: example.com/NAME:1
        ports: [{containerPort: 8080}]
        readinessProbe: {httpGet: {path: /ready, port: 8080}}
        resources: {requests: {cpu: 50m, memory: 64Mi}}
---
{apiVersion: v1, kind: Service, metadata: {name: NAME}, spec: {selector: {app: NAME}, ports: [{port: 8080}]}}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: NAME}
spec: {maxUnavailable: 1, selector: {matchLabels: {app: NAME}}}
---
"""
NODE = """
apiVersion: v1
kind: Node
metadata: {name: NAME, labels: {kubernetes.io/hostname: NAME, topology.kubernetes.io/zone: zone-NAME}}
status: {allocatable: {cpu: "4", memory: 6Gi, pods: "110"}}
---
"""
OWN = "labelSelector: {matchLabels: {app: NAME}}"
SPREAD = (
    "topologySpreadConstraints: "
    f"[{{maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: DoNotSchedule, {OWN}}}]"
)
APART = (
    "affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: "
    f"[{{topologyKey: kubernetes.io/hostname, {OWN}}}]}}}}"
)
MORE = {"Deployment": "strategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}", "StatefulSet": "serviceName: NAME"}
HUNGRY = [f"app{number}" for number in range(5)]


def workload(replicas: int, rule: str, kind: str = "Deployment", name: str = "web") -> str:
    """Return a workload with its Service and its budget."""
    text = WORKLOAD
    for key, value in {"REPLICAS": str(replicas), "RULE": rule, "KIND": kind, "MORE": MORE[kind], "NAME": name}.items():
        text = text.replace(key, value)
    return text


def check_file(workers: int) -> str:
    """Return the check of the two main properties."""
    properties = "[replicas-converge, running-workloads-survive-control-plane-loss]"
    return f"scope: {{workers: {workers}, zones: 3}}\nproperties: {properties}"


CONVERGE = "--property replicas-converge --try-fixes off"
RUNS = {
    "3 replicas on 3 workers": (workload(3, SPREAD), check_file(3), "check"),
    "10 replicas on 6 workers": (workload(10, SPREAD), check_file(6), "check"),
    "30 replicas on 3 workers": (workload(30, SPREAD), check_file(3), "check"),
    "24 pods apart on 20 workers": (workload(24, APART), "scope: {workers: 20}", f"check {CONVERGE}"),
    "a StatefulSet of 40 loses one of 30 workers": (
        workload(40, "", "StatefulSet"),
        "scope: {workers: 30, zones: 3}\nfaults: {crash-node: 1}",
        f"explore {CONVERGE}",
    ),
    "15 pods that evict each other": (
        "".join(workload(3, SPREAD.replace("DoNotSchedule", "ScheduleAnyway"), name=name) for name in HUNGRY),
        f"nodes: nodes.yaml\nscope: {{{', '.join(f'deployment/{name}.memory: 1Gi' for name in HUNGRY)}}}",
        "drill --event worker-lost --placements 0",
    ),
}
"""The manifests, the rest of the check file, and the command."""


def ran(program: str, title: str, cpu_seconds: int) -> Measured | None:
    """Measure one run; None if it takes too long."""
    manifests, rest, command = RUNS[title]
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, "app.yaml").write_text(manifests)
        Path(folder, "nodes.yaml").write_text("".join(NODE.replace("NAME", f"w{number}") for number in range(3)))
        Path(folder, "check.yaml").write_text(f"manifests: app.yaml\n{rest}\n")
        words = [program, *command.split(), "--cores", "1", "check.yaml"]
        try:
            return measured_within(words, cpu_seconds=cpu_seconds, directory=Path(folder))
        except TooSlowError:
            return None


def main() -> None:
    """Print the table."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("earlier", help="the program clusterproof of the release to compare with")
    parser.add_argument("--seconds", type=int, default=80, help="the limit of CPU seconds for each run")
    options = parser.parse_args()
    stay_on_one_core()
    programs, unit = (options.earlier, str(Path(sys.executable).with_name("clusterproof"))), 0.0
    print("| what | earlier | now |\n|---|---|---|")
    for title in RUNS:
        cells = []
        for found in (ran(program, title, options.seconds) for program in programs):
            if found is None or found.exit_code < 0:
                cells.append(f"over {options.seconds} s")
            else:
                unit = unit or found.cpu_seconds
                time = f"{found.cpu_seconds:.1f} s, {found.cpu_seconds / unit:.1f} units"
                cells.append(f"{time}, {found.peak_mib:.0f} MiB, exit code {found.exit_code}")
        print(f"| {title} | {' | '.join(cells)} |", flush=True)


if __name__ == "__main__":
    main()
