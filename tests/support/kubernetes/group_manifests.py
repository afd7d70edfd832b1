"""Manifests of several workloads, for tests of the independent groups in a cluster."""

from __future__ import annotations

import yaml
from support.kubernetes import builder

_MAIN = {"name": "main", "image": "main", **builder.NO_PROBE}


def workload(
    name: str, *, replicas: int = 1, cpu: str = "", spec: str = "", container: str = "", **fields: object
) -> str:
    """Return a Deployment; `spec` and `container` are further fields of its pods and their container (flow YAML)."""
    main = _MAIN | (builder.requests(cpu=cpu) if cpu else {}) | _flow(container)
    fields = {"labels": {"tier": "any"}, **fields}
    return _text(builder.workload(name, main, pod=_flow(spec), replicas=replicas, **fields))


def service(name: str, selector: str = "{}") -> str:
    """Return a Service that selects the pods of the workload of its name, or others (flow YAML)."""
    return _text(builder.service(name, yaml.safe_load(selector)))


def budget(name: str, selector: str = "{}") -> str:
    """Return a PodDisruptionBudget over the pods of the workload of its name, or others (flow YAML)."""
    return _text(builder.budget(name, yaml.safe_load(selector), minAvailable=1))


def autoscaler(name: str) -> str:
    """Return a HorizontalPodAutoscaler of the Deployment of its name."""
    target = {"apiVersion": "apps/v1", "kind": "Deployment", "name": name}
    return _text(builder.with_metadata(builder.autoscaler(1, 2, scaleTargetRef=target), name=name))


def daemon_set(name: str) -> str:
    """Return a DaemonSet."""
    return _text(builder.workload(name, _MAIN, kind="DaemonSet"))


def _flow(fields: str) -> builder.Object:
    return yaml.safe_load(f"{{{fields}}}")


def _text(manifest: builder.Object) -> str:
    return f"\n{yaml.safe_dump(manifest, sort_keys=False)}"


AWAY_FROM = (
    "affinity: {{podAntiAffinity: {{requiredDuringSchedulingIgnoredDuringExecution: "
    "[{{topologyKey: kubernetes.io/hostname, labelSelector: {{matchLabels: {{app: {0}}}}}}}]}}}}"
)
"""Required anti-affinity to the pods of a workload, as flow YAML."""
