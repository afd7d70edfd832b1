"""Rows of the API server's table printers, of durations, and of kubectl's errors.

The tables have objects as Go has them, which are converted to what the API sends: names of Go constants become their
values, `lastTerminationState` becomes `lastState`, and an empty list of containers becomes one container for each
status. Layouts are those of the release that the tables come from.
"""

import re
from collections.abc import Mapping
from datetime import UTC, datetime, timedelta
from typing import Any

from support.kubernetes.clusters import running_cluster, service

from clusterproof.models.kubernetes.kubectl.api_objects.instant import Instant
from clusterproof.models.kubernetes.kubectl.client.client import REFUSED
from clusterproof.models.kubernetes.kubectl.client.get import get
from clusterproof.models.kubernetes.kubectl.client.request import request
from clusterproof.models.kubernetes.kubectl.printers.durations import human_duration
from clusterproof.models.kubernetes.kubectl.printers.kinds import (
    DAEMON_SET,
    DEPLOYMENT,
    ENDPOINT_SLICE,
    HORIZONTAL_POD_AUTOSCALER,
    JOB,
    NODE,
    POD,
    POD_DISRUPTION_BUDGET,
    REPLICA_SET,
    SERVICE,
    STATEFUL_SET,
)
from clusterproof.models.kubernetes.kubectl.printers.table import Options, Printer

from .conversion import Adapter, Expect, Given, not_modelled, seconds

NOW = datetime(2026, 7, 1, tzinfo=UTC)
VERSION = "1.28"

NANOSECONDS_PER_SECOND = 1e9
"""Creation times in the tables are offsets in nanoseconds, like durations in Go, although they end in s."""

CREATED = "creationTimestamp"

RENAMED = {"lastTerminationState": "lastState"}
"""The name of a field in Go -> its name in JSON, if they differ."""

CONSTANTS = {
    "MetricSourceType": "Resource",
    "ContainerResourceMetricSourceType": "ContainerResource",
    "PodsMetricSourceType": "Pods",
    "ObjectMetricSourceType": "Object",
    "ExternalMetricSourceType": "External",
    "ContainerRestartPolicyAlways": "Always",
    **{f"ServiceType{name}": name for name in ("ClusterIP", "NodePort", "LoadBalancer", "ExternalName")},
    **{f"AddressType{name}": name for name in ("IPv4", "IPv6", "FQDN")},
}
"""The name of a constant in Go -> its value in the API."""


def as_api(given: Any, field: str = "") -> Any:
    """Return the value as the API sends it; field: the name of its field."""
    if isinstance(given, Mapping):
        return {RENAMED.get(key, key): as_api(value, key) for key, value in given.items()}
    if isinstance(given, list):
        return [as_api(item) for item in given]
    if isinstance(given, str) and re.fullmatch(r"now([+-]\d+s)?", given):
        offset = seconds(given) or 0
        return (NOW + timedelta(seconds=offset / (NANOSECONDS_PER_SECOND if field == CREATED else 1))).isoformat()
    return CONSTANTS.get(given, given) if isinstance(given, str) else given


def cells_of(printer: Printer, given: Any, expect: list[Any]) -> list[dict[str, Any]]:
    """Return the row that a printer makes, in wide format if the expected row has all columns."""
    wide = len(expect[0]["cells"]) == len(printer.columns(Options(version=VERSION)))
    return [{"cells": printer.cells(as_api(given), Options(now=NOW, wide=wide, version=VERSION))}]


def table(printer: Printer, key: str) -> Adapter:
    """Return the adapter of a printer, whose object is stored under this key."""

    def adapter(given: Given, expect: Expect) -> object:
        return {"expected": cells_of(printer, given[key], expect["expected"])}

    return adapter


def pods(given: Given, expect: Expect) -> object:
    """Return a pod in API shape, with as many containers as it has statuses."""
    pod = given["pod"]
    spec, status = dict(pod["spec"]), pod["status"]
    for field, statuses in (("containers", "containerStatuses"), ("initContainers", "initContainerStatuses")):
        if field in spec and not spec[field]:
            spec[field] = [{} for _ in status.get(statuses, ())]
    return {"expect": cells_of(POD, {**pod, "spec": spec}, expect["expect"])}


def pod_summary(given: Given, _: Expect) -> object:
    """Return the three computed cells of a pod in short form."""
    spec = {key: [{}] * given.get(key, 0) for key in ("containers", "initContainers")}
    status = {
        "phase": given["phase"],
        "reason": given.get("reason"),
        "conditions": given.get("conditions"),
        "containerStatuses": [_status(each) for each in given.get("statuses", ())],
        "initContainerStatuses": [_status(each) for each in given.get("initStatuses", ())],
    }
    metadata = {"name": "x", **({"deletionTimestamp": "now"} if given.get("deleting") else {})}
    _, ready, reason, restarts, _ = POD.cells(
        as_api({"metadata": metadata, "spec": spec, "status": status}), Options(now=NOW)
    )
    return {"READY": ready, "STATUS": reason, "RESTARTS": restarts}


def _status(short: Mapping[str, Any]) -> dict[str, Any]:
    """Return a container's status; in the table, its state is next to the other fields."""
    states = ("running", "waiting", "terminated")
    rest = {key: value for key, value in short.items() if key not in states}
    return {**rest, "state": {key: value for key, value in short.items() if key in states}}


def kubectl_errors(given: Given, _: Expect) -> object:
    """Return kubectl's last message and its exit code; the names are those of the table's page."""
    address = str(given.get("server", "...")).removeprefix("https://")
    if "apiserver" in given:
        if given["apiserver"] != "port closed":
            not_modelled("an API server that does not answer at all")
        return {"stderrLast": REFUSED.format(address), "exitCode": 1}
    words = ["pods", "x"] if given.get("object") == "missing" else ["pods"]
    answer = get(Instant(cluster=running_cluster(service())), request(words))
    return {"stderrLast": answer.err.splitlines()[-1], "exitCode": answer.code}


def age(given: Given, _: Expect) -> object:
    return {"text": human_duration(given["seconds"])}


ADAPTERS: dict[str, Adapter] = {
    "age formatting (HumanDuration)": age,
    "kubectl errors": kubectl_errors,
    "kubectl get deployments": table(DEPLOYMENT, "deployment"),
    "kubectl get ds": table(DAEMON_SET, "daemonSet"),
    "kubectl get endpointslices": table(ENDPOINT_SLICE, "endpointSlice"),
    "kubectl get hpa": table(HORIZONTAL_POD_AUTOSCALER, "hpa"),
    "kubectl get jobs": table(JOB, "job"),
    "kubectl get nodes": table(NODE, "node"),
    "kubectl get pdb": table(POD_DISRUPTION_BUDGET, "pdb"),
    "kubectl get pods": pods,
    "kubectl get pods (READY,STATUS,RESTARTS)": pod_summary,
    "kubectl get rs": table(REPLICA_SET, "replicaSet"),
    "kubectl get sts": table(STATEFUL_SET, "statefulSet"),
    "kubectl get svc": table(SERVICE, "service"),
}
