"""Small manifests for tests of `drill --from`."""

from __future__ import annotations

import json
from collections.abc import Mapping
from typing import Any

SAFE_STOP = {"lifecycle": {"preStop": {"sleep": {"seconds": 5}}}, "readinessProbe": {"tcpSocket": {"port": 80}}}


def thing(kind: str, name: str, api: str = "v1", marks: Mapping[str, str] | None = None, **fields: object) -> Any:
    """Return an object. marks: its annotations."""
    return {"apiVersion": api, "kind": kind, "metadata": {"name": name, "annotations": marks or {}}, **fields}


def workload(
    name: str = "web",
    *,
    kind: str = "Deployment",
    labels: Mapping[str, str] | None = None,
    selector: Mapping[str, str] | None = None,
    marks: Mapping[str, str] | None = None,
    container: Mapping[str, object] | None = None,
    pod: Mapping[str, object] | None = None,
    **spec: object,
) -> Any:
    """Return a workload of two pods, which answers during a rollout. container, pod, spec: further fields."""
    selector = selector or {"app": name}
    containers = [{"name": "main", "image": "main:1", **SAFE_STOP, **(container or {})}]
    template = {
        "metadata": {"labels": {**selector, **(labels or {})}},
        "spec": {"containers": containers, **(pod or {})},
    }
    whole = {"replicas": 2, "selector": {"matchLabels": selector}, "template": template, **spec}
    return thing(kind, name, "apps/v1", marks, spec=whole)


def service(name: str = "web", marks: Mapping[str, str] | None = None, **selector: str) -> Any:
    """Return a Service, by default for the workload of its name."""
    return thing("Service", name, marks=marks, spec={"selector": selector or {"app": name}, "ports": [{"port": 80}]})


def ingress(backend: str = "web", host: str = "shop.example.com") -> Any:
    """Return an Ingress for one Service."""
    path = {"path": "/", "pathType": "Prefix", "backend": {"service": {"name": backend, "port": {"number": 80}}}}
    return thing("Ingress", "web", "networking.k8s.io/v1", spec={"rules": [{"host": host, "http": {"paths": [path]}}]})


def claim(name: str, size: str = "1Gi", marks: Mapping[str, str] | None = None, **spec: object) -> Any:
    """Return a claim that all nodes can mount."""
    whole = {"accessModes": ["ReadWriteMany"], "resources": {"requests": {"storage": size}}, **spec}
    return thing("PersistentVolumeClaim", name, marks=marks, spec=whole)


def mounting(name: str) -> Any:
    """Return the workload `web` with a claim."""
    return workload(pod={"volumes": [{"name": "data", "persistentVolumeClaim": {"claimName": name}}]})


def as_text(*objects: object) -> str:
    """Return objects as a file, with one line for each."""
    return "".join(f"---\n{json.dumps(each)}\n" for each in objects)
