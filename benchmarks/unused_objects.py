"""Benchmark of `check --event all` for one Deployment beside 5,000 ConfigMaps that no pod reads."""

from __future__ import annotations

import json
import time

from measuring import stay_on_one_core
from quotas import checked, deployment

from clusterproof.models.kubernetes.manifests.load import load_objects

UNUSED = [
    {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": f"old-{number}"}, "data": {"mode": "live"}}
    for number in range(5000)
]


def main() -> None:
    """Print the measurements."""
    stay_on_one_core()
    text, began = "\n---\n".join(map(json.dumps, UNUSED)), time.process_time()
    load_objects(["app.yaml"], {}, texts={"app.yaml": text})
    reading = time.process_time() - began
    alone = checked("alone", [deployment("web", 2)])
    beside = checked("beside them", [deployment("web", 2), *UNUSED])
    print(f"reading them takes {reading:.1f} s, and they add {(beside - alone) / reading:.1f} times that")


if __name__ == "__main__":
    main()
