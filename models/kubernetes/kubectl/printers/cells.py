"""The cells that are calculated from several fields, except those of pods.

Source: pkg/printers/internalversion/printers.go
"""

from collections.abc import Mapping, Sequence
from datetime import datetime
from typing import Any

from clusterproof.models.kubernetes.api.rest.values import value_at
from clusterproof.models.kubernetes.api.versions import has
from clusterproof.models.kubernetes.kubectl.printers.durations import UNKNOWN, human_duration, seconds_between
from clusterproof.models.kubernetes.kubectl.printers.labels import NONE
from clusterproof.models.kubernetes.kubectl.printers.table import ApiObject, Options

MAX_ENDPOINTS, MAX_TARGETS = 3, 2
LOAD_BALANCER_WIDTH = 16
ROLE_PREFIX, ROLE_LABEL = "node-role.kubernetes.io/", "kubernetes.io/role"
SOURCES = {
    "External": "external",
    "Pods": "pods",
    "Object": "object",
    "Resource": "resource",
    "ContainerResource": "containerResource",
}
"""A metric's type -> the field that holds it."""

Metric = Mapping[str, Any]


def ready_replicas(workload: ApiObject, _: Options) -> str:
    """The ready replicas of the desired ones."""
    return f"{value_at(workload, 'status.readyReplicas') or 0}/{value_at(workload, 'spec.replicas') or 0}"


def job_status(job: ApiObject, _: Options) -> str:
    """Complete, Failed, Terminating, Suspended, FailureTarget or Running; the first that is true."""
    conditions = (job.get("status") or {}).get("conditions") or ()
    true = {condition["type"] for condition in conditions if condition["status"] == "True"}
    deleting = bool(job["metadata"].get("deletionTimestamp"))
    words = {
        "Complete": "Complete" in true,
        "Failed": "Failed" in true,
        "Terminating": deleting,
        "Suspended": "Suspended" in true,
        "FailureTarget": "FailureTarget" in true,
    }
    return next((word for word, holds in words.items() if holds), "Running")


def job_completions(job: ApiObject, _: Options) -> str:
    """Succeeded pods of the wanted number. A work queue wants one success, by any of its parallel pods."""
    succeeded = (job.get("status") or {}).get("succeeded") or 0
    wanted, parallelism = job["spec"].get("completions"), job["spec"].get("parallelism") or 0
    if wanted is not None:
        return f"{succeeded}/{wanted}"
    return f"{succeeded}/1" + (f" of {parallelism}" if parallelism > 1 else "")


def job_duration(job: ApiObject, options: Options) -> str:
    """How long a Job has run."""
    status = job.get("status") or {}
    started, completed = status.get("startTime"), status.get("completionTime")
    if not started:
        return ""
    return human_duration(seconds_between(started, datetime.fromisoformat(completed) if completed else options.now))


def last_schedule(cron_job: ApiObject, options: Options) -> str:
    """How long ago a CronJob last started a Job."""
    last = value_at(cron_job, "status.lastScheduleTime")
    return human_duration(seconds_between(last, options.now)) if last else NONE


def autoscaler_targets(autoscaler: ApiObject, options: Options) -> str:
    """`current/target` of the metrics. A status belongs to the metric at its place in the list."""
    statuses, texts = value_at(autoscaler, "status.currentMetrics") or (), list[str]()
    for number, metric in enumerate(autoscaler["spec"].get("metrics") or ()):
        source = SOURCES.get(metric["type"])
        current = statuses[number] if number < len(statuses) else {}
        texts.append("<unknown type>" if source is None else _target(source, metric, current, options.version))
    return _first(texts, MAX_TARGETS, ", ") or NONE


def _target(source: str, metric: Metric, status: Metric, version: str) -> str:
    wanted = metric[source]["target"]
    current = (status.get(source) or {}).get("current") or {}
    if source in ("resource", "containerResource"):
        named = f"{metric[source]['name']}: " if has(version, "MetricNames") else ""
        if wanted.get("averageValue") is not None:
            return f"{named}{current.get('averageValue', UNKNOWN)}/{wanted['averageValue']}"
        percent = wanted.get("averageUtilization")
        seen = current.get("averageUtilization")
        return f"{named}{UNKNOWN if seen is None else f'{seen}%'}/{'<auto>' if percent is None else f'{percent}%'}"
    if wanted.get("averageValue") is not None:
        average = "" if source == "pods" else " (avg)"
        return f"{current.get('averageValue', UNKNOWN)}/{wanted['averageValue']}{average}"
    return f"{current.get('value', UNKNOWN)}/{wanted.get('value')}"


def node_status(node: ApiObject, _: Options) -> str:
    """A node whose Ready condition is Unknown prints NotReady, too."""
    conditions = {c.get("type"): c.get("status") for c in (node.get("status") or {}).get("conditions") or ()}
    words = ["Unknown"]
    if "Ready" in conditions:
        words = ["Ready" if conditions["Ready"] == "True" else "NotReady"]
    if (node.get("spec") or {}).get("unschedulable"):
        words.append("SchedulingDisabled")
    return ",".join(words)


def node_roles(node: ApiObject, _: Options) -> str:
    """The roles that the labels of a node give it, in order."""
    labels = node["metadata"].get("labels") or {}
    roles = {key.removeprefix(ROLE_PREFIX) for key in labels if key.startswith(ROLE_PREFIX)}
    return ",".join(sorted({*roles, labels.get(ROLE_LABEL, "")} - {""})) or NONE


def node_address(kind: str, node: ApiObject, _: Options) -> str:
    """The first address of a kind, such as InternalIP."""
    return next((each["address"] for each in value_at(node, "status.addresses") or () if each["type"] == kind), NONE)


def external_ip(service: ApiObject, options: Options) -> str:
    """Where a Service is reached from outside, by its type."""
    spec = service["spec"]
    external = list(spec.get("externalIPs") or ())
    if spec.get("type") in ("ClusterIP", "NodePort"):
        return ",".join(external) or NONE
    if spec.get("type") == "LoadBalancer":
        balancer = _load_balancer(service, wide=options.wide)
        return ",".join(([balancer] if balancer else []) + external) or "<pending>"
    if spec.get("type") == "ExternalName":
        return str(spec.get("externalName") or "")
    return UNKNOWN


def _load_balancer(service: ApiObject, *, wide: bool) -> str:
    """The addresses of the load balancer in order, cut short unless wide."""
    ingress = ((service.get("status") or {}).get("loadBalancer") or {}).get("ingress") or ()
    text = ",".join(sorted({each.get("ip") or each.get("hostname") or "" for each in ingress} - {""}))
    if not wide and len(text) > LOAD_BALANCER_WIDTH:
        return text[: LOAD_BALANCER_WIDTH - 3] + "..."
    return text


def service_ports(service: ApiObject, _: Options) -> str:
    """`port/protocol`, or `port:nodePort/protocol`, of each port."""
    texts = []
    for port in service["spec"].get("ports") or ():
        node_port = f":{port['nodePort']}" if port.get("nodePort") else ""
        texts.append(f"{port['port']}{node_port}/{port.get('protocol') or ''}")
    return ",".join(texts) or NONE


def slice_ports(endpoint_slice: ApiObject, _: Options) -> str:
    """The ports of an EndpointSlice."""
    ports = [str(each.get("port") or each.get("name") or "*") for each in endpoint_slice.get("ports") or ()]
    return _first(ports, MAX_ENDPOINTS, ",") or "<unset>"


def slice_addresses(endpoint_slice: ApiObject, _: Options) -> str:
    """The addresses of an EndpointSlice, whatever their conditions."""
    addresses = [one for each in endpoint_slice.get("endpoints") or () for one in each.get("addresses") or ()]
    return _first(addresses, MAX_ENDPOINTS, ",") or "<unset>"


def _first(items: Sequence[str], shown: int, separator: str) -> str:
    return separator.join(items[:shown]) + (f" + {len(items) - shown} more..." if len(items) > shown else "")
