"""Manifests of workloads that need each other."""

from __future__ import annotations

import json
from collections.abc import Mapping
from typing import Any

from support.kubernetes.clusters import manifests, topology

from clusterproof import System
from clusterproof.checker.inputs.clusters.dependencies.checks import with_dependencies
from clusterproof.checker.inputs.clusters.inputs import Inputs
from clusterproof.checker.inputs.targets.request import Request
from clusterproof.checker.search.shared.memo import remember
from clusterproof.models.kubernetes.cluster import Scope, cluster_system
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.properties.catalogue import CATALOGUE

READY = {"readinessProbe": {"tcpSocket": {"port": 80}}}


def app(
    name: str,
    container: Mapping[str, object] = READY,
    *,
    needs: str = "",
    namespace: str = "default",
    kind: str = "Deployment",
    pod: Mapping[str, object] | None = None,
    service: Mapping[str, object] | None = None,
    **spec: object,
) -> str:
    """Return a workload and its Service, on one line each. container, pod, service, spec: further fields."""
    labels, metadata = {"app": name}, {"name": name, "namespace": namespace}
    containers = [{"name": name, "image": f"{name}:1", **READY, **container}]
    workload = {
        "apiVersion": "apps/v1",
        "kind": kind,
        "metadata": {**metadata, "annotations": {"clusterproof/needs": needs} if needs else {}},
        "spec": {
            "selector": {"matchLabels": labels},
            "template": {"metadata": {"labels": labels}, "spec": {"containers": containers, **(pod or {})}},
            **spec,
        },
    }
    ports = {"selector": labels, "ports": [{"port": 80}], **(service or {})}
    served = {"apiVersion": "v1", "kind": "Service", "metadata": metadata, "spec": ports}
    return f"{json.dumps(workload)}\n---\n{json.dumps(served)}"


def env(**variables: str) -> dict[str, object]:
    """Return the fields of a container with these variables."""
    return {"env": [{"name": name, "value": value} for name, value in variables.items()]}


def probe(kind: str, *command: str) -> dict[str, object]:
    """Return the fields of a container with a probe that runs a command."""
    return {f"{kind}Probe": {"exec": {"command": list(command)}}}


def init(script: str, **fields: object) -> dict[str, object]:
    """Return the fields of a pod with an init container that runs a script."""
    return {"initContainers": [{"name": "first", "image": "busybox", "command": ["sh", "-c", script], **fields}]}


def inputs_of(*documents: str, switch: str = "on") -> Inputs:
    """Return the inputs of a check on one worker."""
    inputs = Inputs(applied=(manifests(*documents),), topology=topology(mapped=False))
    return with_dependencies(inputs, Request(settings={"dependencies": switch}))


def system_with_needs(*documents: str, switch: str = "on", named: str = "", **scope: Any) -> System[Cluster]:
    """Return a system without default faults, with the named property."""
    inputs, properties = inputs_of(*documents, switch=switch), CATALOGUE.get(named, ())
    return cluster_system(
        inputs.applied, inputs.topology, Scope(default_faults=False, **scope), properties=properties, remember=remember
    )[0]
