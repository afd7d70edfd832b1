"""Benchmark of large clusters: time and memory for a dump of 100 and of 1,000 Deployments, and the ratio of both."""

from __future__ import annotations

import json
import random
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import yaml
from measuring import measured, stay_on_one_core

SIZES = (100, 1000)
"""Deployments. There are half as many nodes."""
HOSTNAME, ZONE = "kubernetes.io/hostname", "topology.kubernetes.io/zone"
SECONDS = 900

PLAN = """
import sys
from clusterproof.checker.k8s.drill.planning import planned_drill
from clusterproof.checker.request.request import Request
planned_drill(Request(manifests=(sys.argv[1],), nodes=sys.argv[2]))
"""

Object = dict[str, Any]


def stored(api_version: str, kind: str, name: str, namespace: str, owner: Object | None = None, **body: Any) -> Object:
    """Return an object with the metadata and the status that a cluster adds."""
    metadata: Object = {"name": name, "uid": f"{kind}-{name}", "resourceVersion": "1"}
    metadata |= {"namespace": namespace} if namespace else {}
    if owner is not None:
        names = {key: owner["metadata"][key] for key in ("name", "uid")}
        metadata["ownerReferences"] = [{"apiVersion": "apps/v1", "kind": owner["kind"], "controller": True, **names}]
    conditions = [
        {"type": f"Step{n}", "status": "True", "lastTransitionTime": "2026-01-01T00:00:00Z"} for n in range(5)
    ]
    status = {"conditions": conditions} | body.pop("status", {})
    return {"apiVersion": api_version, "kind": kind, "metadata": metadata, "status": status, **body}


def node(number: int) -> Object:
    """Return a worker in one of three zones. Every tenth is in a tainted pool."""
    name = f"node-{number}"
    images = [{"names": [f"example.com/image-{n}@sha256:{n:064x}"], "sizeBytes": n} for n in range(50)]
    status = {"allocatable": {"cpu": "8", "memory": "32Gi", "pods": "110"}, "images": images}
    taints = [] if number % 10 else [{"key": "batch", "effect": "NoSchedule"}]
    found = stored("v1", "Node", name, "", spec={"taints": taints}, status=status)
    found["metadata"]["labels"] = {HOSTNAME: name, ZONE: f"zone-{number % 3}"}
    return found


def application(number: int, nodes: int) -> Iterator[Object]:
    """Return a Deployment with its Service, five ReplicaSets and its pods. Some keep apart or spread over zones."""
    draw = random.Random(number)
    name, namespace, replicas = f"app-{number}", f"team-{number // 50}", draw.randint(1, 4)
    labels = {"app": name}
    selector = {"matchLabels": labels}
    container = {
        "name": "main",
        "image": f"example.com/{name}:1",
        "env": [{"name": f"OPTION_{n}", "value": str(draw.random())} for n in range(12)],
        "ports": [{"containerPort": 8000}],
        "readinessProbe": {"tcpSocket": {"port": 8000}, "periodSeconds": draw.choice((5, 10))},
        "resources": {"requests": {"cpu": "250m", "memory": f"{draw.choice((256, 512, 1024))}Mi"}},
    }
    apart = {"requiredDuringSchedulingIgnoredDuringExecution": [{"topologyKey": HOSTNAME, "labelSelector": selector}]}
    spread = {"maxSkew": 1, "topologyKey": ZONE, "whenUnsatisfiable": "DoNotSchedule", "labelSelector": selector}
    rules = draw.choice(({}, {}, {"affinity": {"podAntiAffinity": apart}}, {"topologySpreadConstraints": [spread]}))
    pod = {"containers": [container], **rules}
    spec = {"replicas": replicas, "selector": selector, "template": {"metadata": {"labels": labels}, "spec": pod}}
    deployment = stored("apps/v1", "Deployment", name, namespace, spec=spec)
    yield deployment
    yield stored("v1", "Service", name, namespace, spec={"selector": labels, "ports": [{"port": 8000}]})
    sets = [stored("apps/v1", "ReplicaSet", f"{name}-{n}", namespace, deployment, spec=spec) for n in range(5)]
    yield from sets
    for n in range(replicas):
        placed = pod | {"nodeName": f"node-{draw.randrange(nodes)}"}
        yield stored("v1", "Pod", f"{name}-4-{n}", namespace, sets[-1], spec=placed, status={"phase": "Running"})


def write_list(path: Path, items: list[Object]) -> None:
    """Write objects as `kubectl get -o yaml` does: with sorted keys, and without aliases."""
    unshared = json.loads(json.dumps({"apiVersion": "v1", "kind": "List", "items": items}))
    path.write_text(yaml.dump(unshared, Dumper=getattr(yaml, "CSafeDumper", yaml.SafeDumper)))


def figures(deployments: int, folder: Path) -> list[float]:
    """Return the MiB of the input, and CPU seconds and peak MiB for the plan alone and for a drill of one event."""
    dump, nodes, workers = folder / "dump.yaml", folder / "nodes.yaml", deployments // 2
    write_list(dump, [each for number in range(deployments) for each in application(number, workers)])
    write_list(nodes, list(map(node, range(workers))))
    clusterproof = str(Path(sys.executable).with_name("clusterproof"))
    drill = [
        clusterproof,
        "drill",
        "-f",
        str(dump),
        "--nodes",
        str(nodes),
        "--event",
        "container-crash",
        "--cores",
        "1",
    ]
    found = [(dump.stat().st_size + nodes.stat().st_size) / 2**20]
    for command, exit_code in (([sys.executable, "-c", PLAN, str(dump), str(nodes)], 0), (drill, 1)):
        ran = measured(command, seconds=SECONDS)
        if ran.exit_code != exit_code:
            raise SystemExit(ran.errors)
        found += [ran.cpu_seconds, ran.peak_mib]
    return found


def main() -> None:
    """Print the table."""
    stay_on_one_core()
    print("| Deployments | nodes | MiB of YAML | read and plan: CPU s | peak MiB | drill: CPU s | peak MiB |")
    print("|---" * 7 + "|")
    rows = []
    for size in SIZES:
        with tempfile.TemporaryDirectory() as folder:
            rows.append(figures(size, Path(folder)))
        print(f"| {size:,} | {size // 2} | {' | '.join(f'{each:.1f}' for each in rows[-1])} |", flush=True)
    ratios = (f"{large / small:.1f} x" for small, large in zip(rows[0], rows[-1], strict=True))
    print(f"| ratio | {SIZES[-1] // SIZES[0]} x | {' | '.join(ratios)} |")


if __name__ == "__main__":
    main()
