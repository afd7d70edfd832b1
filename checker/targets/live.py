"""Reads a running cluster with the user's kubectl."""

from __future__ import annotations

import json
import shutil
import subprocess
import sys
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from clusterproof.checker.targets.errors import UsageError, shown

LIVE = "--live"
LIVE_NODES = "--live: nodes"
CONTEXT = " --context "

KINDS = (
    "deployments.apps",
    "statefulsets.apps",
    "daemonsets.apps",
    "replicasets.apps",
    "cronjobs.batch",
    "jobs.batch",
    "pods",
    "services",
    "poddisruptionbudgets.policy",
    "horizontalpodautoscalers.autoscaling",
    "resourcequotas",
    "limitranges",
    "persistentvolumeclaims",
    "persistentvolumes",
    "storageclasses.storage.k8s.io",
    "priorityclasses.scheduling.k8s.io",
    "namespaces",
    "mutatingwebhookconfigurations.admissionregistration.k8s.io",
    "validatingwebhookconfigurations.admissionregistration.k8s.io",
)
"""The kinds that are read from a cluster. Secrets are never read, and ConfigMaps only with their names and keys."""

CONFIG_MAP_KEYS = (
    "{{range .items}}{{.metadata.namespace}} {{.metadata.name}}"
    '{{range $key, $value := .data}} {{$key}}{{end}}{{"\\n"}}{{end}}'
)
TIMEOUT = "--request-timeout=60s"


def cluster_texts(name: str, namespace: str, *, with_nodes: bool) -> dict[str, str]:
    """The objects of a cluster and, if wanted, its nodes, by their names in a request."""
    context = name.partition(CONTEXT)[2]
    texts = {name: _objects(context, namespace)}
    if with_nodes:
        texts[LIVE_NODES] = _kubectl(context, "nodes", "-o", "json")
    return texts


def _objects(context: str, namespace: str) -> str:
    """The objects of a cluster, as a List."""
    where = ["-n", namespace] if namespace else ["-A"]
    found = json.loads(_kubectl(context, ",".join(KINDS), *where, "-o", "json"))
    lines = _kubectl(context, "configmaps", *where, "-o", f"go-template={CONFIG_MAP_KEYS}").splitlines()
    found["items"] = [*filter(_is_written, found["items"]), *_config_maps(lines)]
    return json.dumps(found, indent=1)


def _is_written(item: Mapping[str, Any]) -> bool:
    """Whether no controller created an object. Most pods and ReplicaSets need not be read."""
    from clusterproof.models.kubernetes.manifests.stored import WORKLOADS

    owners = [each["kind"] for each in item["metadata"].get("ownerReferences", ()) if each.get("controller")]
    return not owners or (item["kind"] != "Pod" and owners[0] not in WORKLOADS)


def _config_maps(lines: Sequence[str]) -> Iterator[dict[str, Any]]:
    """ConfigMaps whose keys have no values, from lines with namespace, name and keys."""
    for namespace, name, *keys in filter(None, map(str.split, lines)):
        metadata = {"name": name, "namespace": namespace}
        yield {"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "data": dict.fromkeys(keys, "")}


def _kubectl(context: str, *words: str) -> str:
    """The output of `kubectl get`, the only command that is used on a cluster."""
    if not shutil.which("kubectl"):
        raise UsageError(
            "--live: kubectl is not installed; install it, or write -f FILE with what kubectl get -o yaml prints"
        )
    return _output(["kubectl", *(["--context", context] if context else []), "get", *words, TIMEOUT])


def _output(words: Sequence[str]) -> str:
    """The output of a program. If kubectl may not read some kinds, this is reported, and the others are used."""
    ran = subprocess.run(words, stdin=subprocess.DEVNULL, capture_output=True, check=False)
    said = ran.stderr.decode(errors="replace").strip().splitlines()
    if ran.returncode and not ran.stdout.strip():
        raise UsageError(f"{' '.join(words[:2])}: {said[-1] if said else f'exit code {ran.returncode}'}")
    if ran.returncode:
        for line in said:
            print(f"clusterproof: {shown(line)}", file=sys.stderr)
    return ran.stdout.decode(errors="replace")
